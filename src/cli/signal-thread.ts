/**
 * Notices signals while a run blocks the main thread. Node calls signal listeners only from the event loop of the main
 * thread. But libuv delivers a signal to each loop that has a handle for it, so a thread opens such handles with Node's
 * internal binding, and interrupts a deadline.
 */

import { once } from 'node:events';
import { constants } from 'node:os';
import { Worker } from 'node:worker_threads';
import type { Deadline } from '../failures/deadline.ts';

/** Does what `Deadline.interrupt` does. */
const threadSource = `
  const { parentPort, workerData: { interruptedAtMs, numbers } } = require('node:worker_threads');
  const { Signal } = require('internal/test/binding').internalBinding('signal_wrap');
  const onsignal = () => Atomics.compareExchange(interruptedAtMs, 0, 0n, BigInt(Math.floor(process.uptime() * 1000)));
  for (const number of numbers) Object.assign(new Signal(), { onsignal }).start(number);
  parentPort.postMessage('ready');`;

/**
 * Resolves once the thread listens, with a function that ends it. The listeners of the main thread get the signal too,
 * after the run. If this version of Node lacks the binding, only they get it.
 */
export async function startSignalThread(
  signals: readonly NodeJS.Signals[],
  { interruptedAtMs }: Deadline,
): Promise<() => void> {
  const worker = new Worker(threadSource, {
    eval: true,
    workerData: { interruptedAtMs, numbers: signals.map((signal) => constants.signals[signal]) },
    env: {},
    execArgv: ['--expose-internals', '--no-warnings'],
  });
  await once(worker, 'message').catch(() => undefined);
  return () => void worker.terminate();
}
