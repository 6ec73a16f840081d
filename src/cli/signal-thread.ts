/**
 * Notices signals while a run blocks the main thread. Node calls signal listeners only from the event loop of the main
 * thread. But libuv delivers a signal to each loop that has a handle for it, so a thread opens such handles with Node's
 * internal binding, and sets a shared flag.
 */
import { once } from 'node:events';
import { constants } from 'node:os';
import { Worker } from 'node:worker_threads';

export interface SignalThread {
  /** Polled during a run. The listeners of the main thread get the signal too, after the run. */
  hasSignal(): boolean;
  stop(): void;
}

const threadSource = `
  const { parentPort, workerData: { flag, numbers } } = require('node:worker_threads');
  const { Signal } = require('internal/test/binding').internalBinding('signal_wrap');
  for (const number of numbers) Object.assign(new Signal(), { onsignal: () => Atomics.store(flag, 0, 1) }).start(number);
  parentPort.postMessage('ready');`;

/** Resolves once the thread listens. If this version of Node lacks the binding, `hasSignal` stays false. */
export async function startSignalThread(signals: readonly NodeJS.Signals[]): Promise<SignalThread> {
  const flag = new Int32Array(new SharedArrayBuffer(4));
  const worker = new Worker(threadSource, {
    eval: true,
    workerData: { flag, numbers: signals.map((signal) => constants.signals[signal]) },
    env: {},
    execArgv: ['--expose-internals', '--no-warnings'],
  });
  await once(worker, 'message').catch(() => undefined);
  return { hasSignal: () => Atomics.load(flag, 0) !== 0, stop: () => void worker.terminate() };
}
