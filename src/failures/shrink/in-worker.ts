/** Shrinks in a worker thread, so that the main thread can handle an interrupt and keep the smallest failure so far. */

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
  /** Ends shrinking with the smallest failure so far. */
  readonly deadline: Deadline;
}

/** From the worker: progress, and at the end the text of the failure file. Null if the run no longer fails. */
export type ShrinkMessage = { readonly progress: ShrinkProgress } | { readonly text: string | null };

const deadlinePollMs = 100;

/** The text of the shrunk failure file. Undefined if the run no longer fails, or at the deadline without a reduction. */
export function shrinkInWorker(
  task: ShrinkTask,
  progress: (input: ShrinkProgress) => void,
): Promise<string | undefined> {
  const worker = new Worker(new URL('./worker.js', import.meta.url), { workerData: task, stdout: false });
  let hasReduced = false;
  return new Promise((resolve, reject) => {
    const hasNothingToKeep = () => !hasReduced && task.deadline.hasPassed;
    // The first run ignores the deadline, and may take minutes.
    const poll = setInterval(() => {
      if (hasNothingToKeep()) void worker.terminate();
    }, deadlinePollMs);
    worker.on('message', (message: ShrinkMessage) => {
      if ('progress' in message) {
        hasReduced = true;
        progress(message.progress);
      } else resolve(hasNothingToKeep() ? undefined : (message.text ?? undefined));
    });
    worker.on('error', reject);
    worker.on('exit', (code) => {
      clearInterval(poll);
      if (task.deadline.hasPassed) resolve(undefined);
      else reject(new Error(`the worker that shrinks ended with exit code ${code}`));
    });
  });
}
