/**
 * Lets a signal end a run that blocks the main thread, even in the middle of one event. Signal listeners
 * cannot, because Node calls them only from the event loop. `node:vm` can end a script, but only at SIGINT.
 */

import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { Deadline } from '../search/load/deadline.ts';
import { runInterruptible } from '../simulator/sandbox/time-limit.ts';
import { type Interrupts, stopSignals, watchClosedOutput, watchInterrupts } from './terminal.ts';

export interface InterruptibleRuns extends Interrupts {
  /**
   * Runs synchronous code so that a signal aborts it at once. Returns undefined if a signal arrives during the call, or
   * has arrived before.
   */
  withInterrupts<Value>(action: () => Value): Value | undefined;
}

/**
 * The SIGINT handler of `node:vm`. Like Node's REPL, we keep it installed between scripts. If we did not, each script
 * would swap the handler twice, and a signal during a swap would be lost or kill the process. With short runs, that
 * happened to one signal in eight.
 */
interface SigintWatchdog {
  startSigintWatchdog(): void;
  /** Whether a SIGINT has arrived since the last `node:vm` script ran. */
  watchdogHasPendingSigint(): boolean;
  /** Returns whether a signal is pending. */
  stopSigintWatchdog(): boolean;
}

/**
 * The code of a worker thread that turns the other stop signals into SIGINT. libuv delivers a signal to each event loop
 * that has a handle for it, but a worker thread can open such a handle only through an internal binding.
 */
const forwardSignals = `
  const { Signal } = require('internal/test/binding').internalBinding('signal_wrap');
  const onsignal = () => process.kill(process.pid, 'SIGINT');
  for (const name of ${JSON.stringify(stopSignals.filter((name) => name !== 'SIGINT'))})
    Object.assign(new Signal(), { onsignal }).start(require('node:os').constants.signals[name]);
  require('node:worker_threads').parentPort.postMessage('ready');`;

const pollMs = 100;

/** Without worker threads, the runs block the main thread, so an ordinary signal listener would not see Ctrl-C. */
export async function watchInterruptsOfSearch(workers: number): Promise<Interrupts & Partial<InterruptibleRuns>> {
  return workers === 0 ? watchInterruptsDuringRuns() : watchInterrupts(stopSignals);
}

/**
 * Starts to watch for the stop signals and for a closed output. If Node lacks the internal binding, SIGTERM and SIGHUP
 * end the process without a report.
 */
export async function watchInterruptsDuringRuns(deadline = new Deadline()): Promise<InterruptibleRuns> {
  const watchdog = (process as unknown as { binding(name: string): SigintWatchdog }).binding('contextify');
  const unwatchOutput = watchClosedOutput(() => deadline.interrupt());
  watchdog.startSigintWatchdog();
  const thread = new Worker(forwardSignals, { eval: true, env: {}, execArgv: ['--expose-internals', '--no-warnings'] });
  await once(thread, 'message').catch(() => undefined);
  const checkSignal = () => {
    if (watchdog.watchdogHasPendingSigint()) deadline.interrupt();
  };
  // A signal between two runs reaches no listener, for example while the base revision works in its own process.
  const poll = setInterval(checkSignal, pollMs).unref();
  let isWatching = true;
  return {
    deadline,
    withInterrupts(action) {
      const done = runInterruptible(() => {
        checkSignal();
        return deadline.isInterrupted ? undefined : action();
      });
      if (done === undefined) deadline.interrupt();
      return done?.value;
    },
    stop() {
      unwatchOutput();
      clearInterval(poll);
      void thread.terminate();
      if (isWatching && watchdog.stopSigintWatchdog()) deadline.interrupt();
      isWatching = false;
    },
  };
}
