/** Shrinks in a worker thread, so that the main thread can handle an interrupt and keep the smallest failure so far. */
import { Worker } from 'node:worker_threads';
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
  /** One 32-bit word. A value other than 0 ends shrinking. */
  readonly stopFlag: SharedArrayBuffer;
}

/** From the worker: progress, and at the end the text of the failure file. Null if the run no longer fails. */
export type ShrinkMessage = { readonly progress: ShrinkProgress } | { readonly text: string | null };

export interface ShrinkJob {
  /** The text of the shrunk failure file. Undefined if the run no longer fails, or if `stop` came too early. */
  readonly text: Promise<string | undefined>;
  /** Ends shrinking with the smallest failure so far. Before the first reduction, ends at once without a result. */
  stop(): void;
}

export function shrinkInWorker(
  options: Omit<ShrinkTask, 'stopFlag'>,
  progress: (input: ShrinkProgress) => void,
): ShrinkJob {
  const stopFlag = new SharedArrayBuffer(4);
  const task: ShrinkTask = { ...options, stopFlag };
  const worker = new Worker(new URL('./worker.js', import.meta.url), { workerData: task, stdout: false });
  let hasReduced = false;
  let isTerminated = false;
  const text = new Promise<string | undefined>((resolve, reject) => {
    worker.on('message', (message: ShrinkMessage) => {
      if ('progress' in message) {
        hasReduced = true;
        progress(message.progress);
      } else resolve(message.text ?? undefined);
    });
    worker.on('error', reject);
    worker.on('exit', (code) => {
      if (isTerminated) resolve(undefined);
      else reject(new Error(`the worker that shrinks ended with exit code ${code}`));
    });
  });
  const stop = () => {
    Atomics.store(new Int32Array(stopFlag), 0, 1);
    if (hasReduced) return;
    isTerminated = true;
    void worker.terminate();
  };
  return { text, stop };
}
