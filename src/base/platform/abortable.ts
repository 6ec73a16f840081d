/**
 * Aborts synchronous code, which JavaScript cannot do by itself. Aborted code skips its `catch` and `finally`.
 *
 * `node:vm` has a timeout too, but starts and joins a thread for each call: 300 µs of CPU time, and a millisecond of wall
 * time on a busy machine. The inspector's timeout is a timer of V8's own threads, and costs 50 µs.
 */
import { Session } from 'node:inspector';
import { createContext, Script } from 'node:vm';
import { isMainThread } from 'node:worker_threads';
import { defined } from '../assert.ts';
import { Interrupted } from './platform.ts';

// Saved before the guard replaces them.
const nowMs = performance.now.bind(performance);
const exit = process.exit.bind(process);

/** The file name marks the frame at which a stack of protocol code ends. */
const callInBatch: (callback: () => void) => void = new Script('(callback) => callback()', {
  filename: 'tutti-batch',
}).runInThisContext();

/** A timer counts whole milliseconds, so it may be early. */
const timerErrorMs = 5;

/** A script reads `callback` once, so calls may nest. */
const globals: { callback: (() => void) | undefined } = { callback: undefined };
const expression = 'callback()';
let context: { readonly session: Session; readonly id: number } | undefined;

/** The main context would not do: Node removes it from the inspector when the process sends itself a signal. */
function openContext(): NonNullable<typeof context> {
  const session = new Session();
  session.connect();
  let id: number | undefined;
  session.post('Runtime.enable');
  session.once('Runtime.executionContextCreated', ({ params }) => {
    id = params.context.id;
  });
  createContext(globals, { name: 'tutti' });
  session.post('Runtime.disable');
  return { session, id: defined(id, 'the id of the context') };
}

export function runWithTimeout(callback: () => void, timeoutMs: number | undefined): void {
  if (timeoutMs === undefined) {
    callInBatch(callback);
    return;
  }
  context ??= openContext();
  const endMs = nowMs() + timeoutMs;
  let hasReturned = false;
  const runBatch = () => {
    callInBatch(callback);
    hasReturned = true;
  };
  globals.callback = runBatch;
  context.session.post('Runtime.evaluate', { expression, contextId: context.id, timeout: timeoutMs + timerErrorMs });
  globals.callback = undefined;
  if (hasReturned || nowMs() >= endMs) return;
  // The end of a worker and SIGINT must abort more than this call, but the inspector stops each abort here.
  if (!isMainThread) exit();
  throw new Interrupted('a signal has aborted the run');
}

const script = new Script(expression);

export function runUntilSigint(callback: () => void): boolean {
  context ??= openContext();
  globals.callback = callback;
  try {
    script.runInContext(globals, { displayErrors: false, breakOnSigint: true });
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException | undefined)?.code !== 'ERR_SCRIPT_EXECUTION_INTERRUPTED') throw error;
    return false;
  } finally {
    globals.callback = undefined;
  }
}
