/** Rechecks failure files on all workers. */

import { assert } from '../base/assert.ts';
import type { FileToRecheck, Recheck, RecheckChoices } from './failures/recheck.ts';
import type { Deadline } from './load/deadline.ts';
import { onEachWorker, openPool, type PoolOptions } from './workers/pool.ts';
import type { TaskResult } from './workers/tasks.ts';

type Outcome =
  | Recheck
  | { readonly state: 'unfinished'; readonly why: string }
  | { readonly state: 'bug'; readonly message: string; readonly stack: string };

export type RecheckedFile = Outcome & { readonly file: string };

interface RecheckOptions extends PoolOptions {
  readonly choices: RecheckChoices;
  readonly deadline: Deadline;
  onProgress(done: number): void;
}

const interrupted: Outcome = { state: 'unfinished', why: 'interrupted' };

/** Returns one result for each file, in the given order, even after an interrupt. */
export async function recheckFiles(files: readonly FileToRecheck[], options: RecheckOptions): Promise<RecheckedFile[]> {
  const { choices, deadline } = options;
  const pool = openPool([], { ...options, workers: Math.min(options.workers, files.length) });
  const queue = [...files];
  const outcomes = new Map<FileToRecheck, Outcome>();
  const recheckOn = async (worker: number, file: FileToRecheck) => {
    options.onProgress(outcomes.size);
    outcomes.set(file, outcomeOf(await pool.run({ kind: 'recheck', file, choices, deadline }, worker)));
  };
  try {
    await onEachWorker(pool.size, (worker) => {
      const file = deadline.isInterrupted ? undefined : queue.shift();
      return file === undefined ? undefined : recheckOn(worker, file);
    });
  } finally {
    await pool.close();
  }
  return files.map((each) => ({ file: each.file, ...(outcomes.get(each) ?? interrupted) }));
}

function outcomeOf(reply: TaskResult): Outcome {
  if (reply.kind === 'rechecked') return reply.recheck;
  if (reply.kind === 'no-result') return { state: 'unfinished', why: reply.why };
  if (reply.kind === 'bug') return { state: 'bug', message: reply.message, stack: reply.stack };
  assert(reply.kind === 'given-up', 'a recheck has no other reply');
  return interrupted;
}
