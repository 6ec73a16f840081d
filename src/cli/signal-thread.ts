/**
 * Notices SIGTERM while a run blocks the main thread. Node calls signal listeners only from the event loop of the main
 * thread. But libuv delivers a signal to each loop that has a handle for it, so a thread opens such a handle with
 * Node's internal binding. It interrupts a deadline and sends SIGINT, the only signal at which `node:vm` ends a script.
 * The thread must not listen for SIGINT: `node:vm` replaces that handler, and libuv would not install its own again.
 */

import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import type { Deadline } from '../failures/deadline.ts';

const threadSource = `
  const { parentPort, workerData: interruptFlag } = require('node:worker_threads');
  const { Signal } = require('internal/test/binding').internalBinding('signal_wrap');
  const onsignal = () => {
    Atomics.store(interruptFlag, 0, 1);
    process.kill(process.pid, 'SIGINT');
  };
  Object.assign(new Signal(), { onsignal }).start(require('node:os').constants.signals.SIGTERM);
  parentPort.postMessage('ready');`;

/**
 * Resolves once the thread listens, with a function that ends it. The listeners of the main thread get the signal too,
 * after the run. If this version of Node lacks the binding, only they get it.
 */
export async function startSignalThread({ interruptFlag }: Deadline): Promise<() => void> {
  const worker = new Worker(threadSource, {
    eval: true,
    workerData: interruptFlag,
    env: {},
    execArgv: ['--expose-internals', '--no-warnings'],
  });
  await once(worker, 'message').catch(() => undefined);
  return () => void worker.terminate();
}
