/** Runs a function of the `fs` binding in Node's three modes: synchronously, with a callback, or with a promise. */
import { isUtf8 } from 'node:buffer';
import { type FailedCall, isFailure } from '../../../machine/failure.ts';
import { type Answer, type FileEvent, isPending, type PendingCall } from '../../../machine/files/calls.ts';
import { keepAlive, queueWork, subscribe, withAsyncContext } from '../event-loop.ts';
import { callFrom, sourceOfFileCall } from '../sources.ts';
import { binding, internal, type NodeInternal } from '../system.ts';
import { blockUntil } from '../time.ts';

/** Yields the system calls that wait for the disk, and gets their results. */
export type FsCoroutine<Value = void> = Generator<PendingCall, Value, unknown>;

export type FsPath = string | Uint8Array;

/** The name of a call and its paths, for errors. */
export type ErrorContext = readonly [syscall: string, path?: FsPath, dest?: FsPath];

type FileAnswer = Extract<FileEvent, { readonly type: 'file-answer' }>;

/** The functions that resume coroutines, by the id of the pending call. The process stays alive while there are any. */
const waiting = new Map<number, (result: unknown) => void>();

export function installDiskCompletions(): void {
  subscribe('file-answer', ({ pending, result }) => {
    const resume = waiting.get(pending);
    waiting.delete(pending);
    keepAlive(waiting, waiting.size > 0);
    resume?.(result);
  });
}

/** The high bytes of a name that is not UTF-8 become lone surrogates, as in Python (PEP 383). */
export function decodePath(path: FsPath): string {
  if (typeof path === 'string') return path;
  return Buffer.from(path)
    .toString('latin1')
    .replace(/[^/]+/g, (name) => {
      const bytes = Buffer.from(name, 'latin1');
      return isUtf8(bytes)
        ? bytes.toString()
        : String.fromCharCode(...[...bytes].map((byte) => (byte < 0x80 ? byte : 0xdc00 + byte)));
    });
}

export function errorNumberOf({ errno }: FailedCall): number {
  return binding('uv')[`UV_${errno}`];
}

/** Returns the value, or throws the error that Node's C++ code would throw for the failure. */
export function orThrow<Value>(result: Value | FailedCall, ...[syscall, ...paths]: ErrorContext): Value {
  if (!isFailure(result)) return result;
  const errno = errorNumberOf(result);
  const [code, description] = internal('internal/errors').uvErrmapGet(errno);
  const [path, dest] = paths.map((each) => each && decodePath(each));
  const where = (path === undefined ? '' : ` '${path}'`) + (dest === undefined ? '' : ` -> '${dest}'`);
  const error = new Error(`${code}: ${description}, ${syscall}${where}`);
  throw Object.assign(error, { errno, code, syscall }, path !== undefined && { path }, dest !== undefined && { dest });
}

export function* awaitFsAnswer<Value>(answer: Answer<Value>): FsCoroutine<Value | FailedCall> {
  return isPending(answer) ? ((yield answer) as Value | FailedCall) : answer;
}

/** A coroutine that never waits for the disk. */
// biome-ignore lint/correctness/useYield: The generator only defers the computation.
export function* withoutDiskWait<Value>(compute: () => Value): FsCoroutine<Value> {
  return compute();
}

export function runNow<Value>(work: FsCoroutine<Value>): Value {
  const source = sourceOfFileCall();
  let next = callFrom(source, () => work.next());
  while (!next.done) {
    const { pending } = next.value;
    const answer = blockUntil(
      (event): event is FileAnswer => event.type === 'file-answer' && event.pending === pending,
    );
    next = callFrom(source, () => work.next(answer.result));
  }
  return next.value;
}

/**
 * Stands in for libuv's thread pool. The work starts after a delay drawn from the seed, so concurrent calls reach the
 * simulated kernel in any order.
 */
export function runInPool<Value>(
  name: string,
  work: FsCoroutine<Value>,
  done: (error: unknown, value?: Value) => void,
): void {
  const source = sourceOfFileCall();
  const advance = (result?: unknown): void => {
    let next: IteratorResult<PendingCall, Value>;
    try {
      next = callFrom(source, () => work.next(result));
    } catch (error) {
      if (error instanceof Error) withoutFrames(error);
      done(error);
      return;
    }
    if (!next.done) {
      waiting.set(next.value.pending, withAsyncContext(advance));
      keepAlive(waiting, true);
    } else if (next.value === undefined) done(null);
    else done(null, next.value);
  };
  queueWork(`fs.${name}`, advance);
}

/** Errors from the thread pool have no stack. */
function withoutFrames(error: Error): void {
  error.stack = String(error);
}

export function runAsPromise<Value>(name: string, work: FsCoroutine<Value>): Promise<Value | undefined> {
  return new Promise((resolve, reject) => {
    runInPool(name, work, (error, value) => (error === null ? resolve(value) : reject(error)));
  });
}

export type FsOperation = (...args: NodeInternal[]) => FsCoroutine<unknown>;

/** A request argument makes the call asynchronous. `operation` may throw at once for invalid arguments. */
export function asBindingFunction(name: string, operation: FsOperation): (...args: NodeInternal[]) => unknown {
  const { FSReqCallback, kUsePromises } = binding('fs');
  const bindingFunction = (...args: NodeInternal[]) => {
    try {
      const work = operation(...args);
      if (args.includes(kUsePromises)) return runAsPromise(name, work);
      const request = args.find((each) => each instanceof FSReqCallback);
      return request ? runInPool(name, work, (...outcome) => request.oncomplete(...outcome)) : runNow(work);
    } catch (error) {
      if (error instanceof Error) Error.captureStackTrace(error, bindingFunction);
      throw error;
    }
  };
  return bindingFunction;
}
