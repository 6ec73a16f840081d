/** Shrinks in a worker thread, so that the main thread can end it at once and keep the smallest failure so far. */

import { Worker } from 'node:worker_threads';
import type { Deadline } from '../deadline.ts';
import type { ShrinkProgress } from './index.ts';

export interface ShrinkTask {
  /** The failure file. */
  readonly file: string;
  /** The content of that file. */
  readonly text: string;
  /** The value of `--protocol`. */
  readonly protocol: string | undefined;
  /** The most runs that shrinking may take. */
  readonly runs: number | undefined;
}

/** `text` is the file of the smaller failure. */
export type Improvement = Omit<ShrinkProgress, 'failure'> & { readonly text: string };

/** The last message has the text of the result, unless the run no longer fails. */
export type ShrinkMessage = { readonly improvement: Improvement } | { readonly text: string | undefined };

const deadlinePollMs = 100;

/** The text of the shrunk failure file. Undefined if the run no longer fails, or at the deadline without a reduction. */
export function shrinkInWorker(
  { deadline, ...task }: ShrinkTask & { readonly deadline: Deadline },
  onImprovement: (improvement: Improvement) => void,
): Promise<string | undefined> {
  const worker = new Worker(new URL('./worker.js', import.meta.url), { workerData: task, stdout: false });
  const poll = setInterval(() => deadline.hasPassed && void worker.terminate(), deadlinePollMs);
  let smallest: string | undefined;
  return new Promise((resolve, reject) => {
    worker.on('message', (message: ShrinkMessage) => {
      if ('text' in message) return resolve(message.text);
      smallest = message.improvement.text;
      onImprovement(message.improvement);
    });
    worker.on('error', reject);
    worker.on('exit', (code) => {
      clearInterval(poll);
      if (deadline.hasPassed) resolve(smallest);
      else reject(new Error(`the worker that shrinks ended with exit code ${code}`));
    });
  });
}
