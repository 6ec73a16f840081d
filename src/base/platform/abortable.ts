/**
 * Aborts synchronous code, which JavaScript cannot do by itself. Aborted code skips its `catch` and `finally`.
 *
 * `node:vm` has a timeout too, but starts and joins a thread for each call: 300 µs of CPU time, and a millisecond of wall
 * time on a busy machine. The inspector's timeout is a timer of V8's own threads, and costs 50 µs.
 */
import { Session } from 'node:inspector';
import { createContext, Script } from 'node:vm';
import { defined } from '../assert.ts';
import { Interrupted } from './platform.ts';

/** Saved before the guard replaces it. */
const exit = process.exit.bind(process);

/** The file name marks the frame at which a stack of protocol code ends. */
const callInBatch: (callback: () => void) => void = new Script('(callback) => callback()', {
  filename: 'tutti-batch',
}).runInThisContext();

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

/** Node runs no script in a worker that is being ended. */
const probe = new Script('true');
/** Only the innermost call of `runUntilSigint` gets the signal, and a caller may catch its `Interrupted`. */
let sigintScope: { hasSignal: boolean } | undefined;

/**
 * SIGINT and the end of a worker must also abort the callers. The inspector catches those aborts like its own timeout,
 * so this function passes them on.
 */
export function runWithTimeout(callback: () => void, timeoutMs: number | undefined): void {
  if (timeoutMs === undefined) {
    callInBatch(callback);
    return;
  }
  context ??= openContext();
  const { session, id } = context;
  let hasReturned = false;
  const runBatch = () => {
    callInBatch(callback);
    hasReturned = true;
  };
  const evaluate = () => {
    globals.callback = runBatch;
    session.post('Runtime.evaluate', { expression, contextId: id, timeout: timeoutMs });
    globals.callback = undefined;
  };
  if (sigintScope === undefined) evaluate();
  else if (!runUntilSigint(evaluate)) throw new Interrupted();
  if (!hasReturned && probe.runInThisContext() !== true) exit();
}

const script = new Script(expression);

export function runUntilSigint(callback: () => void): boolean {
  const outer = sigintScope;
  const scope = outer ?? { hasSignal: false };
  sigintScope = scope;
  context ??= openContext();
  globals.callback = callback;
  try {
    script.runInContext(globals, { displayErrors: false, breakOnSigint: true });
  } catch (error) {
    scope.hasSignal ||= (error as NodeJS.ErrnoException | undefined)?.code === 'ERR_SCRIPT_EXECUTION_INTERRUPTED';
    if (!scope.hasSignal) throw error;
  } finally {
    sigintScope = outer;
    globals.callback = undefined;
  }
  return !scope.hasSignal;
}
