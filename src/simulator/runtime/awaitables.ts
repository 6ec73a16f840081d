/**
 * The functions of Node's modules that return a promise, but need no I/O. Node's own versions would return a real
 * promise. These run only inside protocol code, where `Promise` is the simulated one.
 */
import { Queue } from '../../base/queue.ts';
import { delayUsOf, Timeout, timerFunctions, timerNameOf, turnUs } from './timers.ts';

type Listener = (...values: unknown[]) => void;
type Emitter =
  | { on(name: unknown, listener: Listener): unknown; removeListener(name: unknown, listener: Listener): unknown }
  | EventTarget;

export interface AbortOptions {
  readonly signal?: AbortSignal | undefined;
}

/** Starts an activity, and returns the function that stops it. */
type Start = (onValue: (value: unknown) => void, onEnd: (...errors: unknown[]) => void) => () => void;

function abortErrorOf({ reason }: AbortSignal): Error {
  return Object.assign(new Error('The operation was aborted', { cause: reason }), {
    name: 'AbortError',
    code: 'ABORT_ERR',
  });
}

/** Returns the function that stops both the activity and the wait for the signal. */
function startAbortable(start: Start, onValue: Listener, onError: Listener, signal?: AbortSignal): () => void {
  const stop = start(onValue, onError);
  if (signal === undefined) return stop;
  const stopListening = listen(signal, 'abort', () => onError(abortErrorOf(signal)));
  return () => {
    stop();
    stopListening();
  };
}

function firstOf(start: Start, { signal }: AbortOptions): Promise<unknown> {
  if (signal?.aborted) return Promise.reject(abortErrorOf(signal));
  return new Promise((resolve, reject) => {
    const settleWith = (settle: Listener) => (outcome: unknown) => {
      stop();
      settle(outcome);
    };
    const stop = startAbortable(start, settleWith(resolve), settleWith(reject), signal);
  });
}

/** Values that arrive before they are asked for wait in a queue. An error comes after them. */
function allOf(start: Start, { signal }: AbortOptions): AsyncIterableIterator<unknown> {
  if (signal?.aborted) throw abortErrorOf(signal);
  const values = new Queue<unknown>();
  const readers = new Queue<PromiseWithResolvers<IteratorResult<unknown>>>();
  let end: { errors: unknown[] } | undefined;
  const serveReaders = () => {
    while (readers.length > 0 && (values.length > 0 || end !== undefined)) {
      const reader = readers.shift();
      if (values.length > 0) reader?.resolve({ value: values.shift(), done: false });
      else if (end?.errors.length) reader?.reject(end.errors.pop());
      else reader?.resolve({ value: undefined, done: true });
    }
  };
  const onValue = (value: unknown) => {
    values.push(value);
    serveReaders();
  };
  const close = (...errors: unknown[]) => {
    end ??= { errors };
    stop();
    serveReaders();
  };
  const stop = startAbortable(start, onValue, close, signal);
  return {
    next() {
      const reader = Promise.withResolvers<IteratorResult<unknown>>();
      readers.push(reader);
      serveReaders();
      return reader.promise;
    },
    return() {
      close();
      return Promise.resolve({ value: undefined, done: true });
    },
    [Symbol.asyncIterator]() {
      return this;
    },
  };
}

function listen(emitter: Emitter, name: string, listener: Listener): () => void {
  if ('on' in emitter) {
    emitter.on(name, listener);
    return () => emitter.removeListener(name, listener);
  }
  emitter.addEventListener(name, listener);
  return () => emitter.removeEventListener(name, listener);
}

function eventsOf(emitter: Emitter, name: string, closingNames: readonly string[] = []): Start {
  return (onValue, onEnd) => {
    const stops = [listen(emitter, name, (...values) => onValue(values))];
    if (name !== 'error' && 'on' in emitter) stops.push(listen(emitter, 'error', (error) => onEnd(error)));
    for (const closing of closingNames) stops.push(listen(emitter, closing, () => onEnd()));
    return () => {
      for (const stop of stops) stop();
    };
  };
}

function timerOf(name: string, delayUs: number, repeats: boolean, value: unknown): Start {
  return (onValue) => {
    const timer = new Timeout(name, delayUs, repeats, onValue, [value]);
    return () => timer.close();
  };
}

export const eventFunctions = {
  /** Node's version is an async function that returns a promise, which takes two more jobs. */
  once: (emitter: Emitter, name: string, options: AbortOptions = {}) =>
    new Promise((resolve) => resolve(firstOf(eventsOf(emitter, name), options))),
  on: (emitter: Emitter, name: string, options: AbortOptions & { close?: string[] } = {}) =>
    allOf(eventsOf(emitter, name, options.close), options),
};

function afterDelay(ms?: number, value?: unknown, options: AbortOptions = {}): Promise<unknown> {
  return firstOf(timerOf(timerNameOf(afterDelay), delayUsOf(ms), false, value), options);
}

function afterTurn(value?: unknown, options: AbortOptions = {}): Promise<unknown> {
  return firstOf(timerOf(timerNameOf(afterTurn), turnUs, false, value), options);
}

function atIntervals(ms?: number, value?: unknown, options: AbortOptions = {}): AsyncIterableIterator<unknown> {
  return allOf(timerOf(timerNameOf(atIntervals), delayUsOf(ms), true, value), options);
}

export const timerPromises = { setTimeout: afterDelay, setImmediate: afterTurn, setInterval: atIntervals };

export const scheduler = {
  wait: (ms?: number, options?: AbortOptions) => timerPromises.setTimeout(ms, undefined, options),
  yield: () => timerPromises.setImmediate(),
};

export function timeoutSignal(ms: number): AbortSignal {
  const controller = new AbortController();
  const abort = () => controller.abort(new DOMException('The operation was aborted due to timeout', 'TimeoutError'));
  new Timeout(timerNameOf(timeoutSignal), delayUsOf(ms), false, abort, []);
  return controller.signal;
}

const promisifySymbol = Symbol.for('nodejs.util.promisify.custom');

export function promisify(original: unknown): unknown {
  if (typeof original !== 'function') throw new TypeError('The "original" argument must be of type function');
  if (original === globalThis.setTimeout || original === timerFunctions.setTimeout) return timerPromises.setTimeout;
  if (original === globalThis.setImmediate || original === timerFunctions.setImmediate)
    return timerPromises.setImmediate;
  return (
    Reflect.get(original, promisifySymbol) ??
    function (this: unknown, ...values: unknown[]) {
      return new Promise((resolve, reject) => {
        original.call(this, ...values, (error: unknown, value: unknown) => (error ? reject(error) : resolve(value)));
      });
    }
  );
}
