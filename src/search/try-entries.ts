/** Tries the entries that the base's report does not cover: first on the base, and then on the change. */

import { defined } from '../base/assert.ts';
import { type NoCount, needsChangeCount, needsTrial, type Trial } from '../judge/gate.ts';
import type { Base } from './base-revision.ts';
import type { FailureCount } from './failures/trial.ts';
import type { Deadline } from './load/deadline.ts';
import type { OpenEntry, SeedLoop } from './seed-loop.ts';
import { onEachWorker, type Pool } from './workers/pool.ts';
import type { TaskResult } from './workers/tasks.ts';

interface TrialOptions {
  readonly deadline: Deadline;
  readonly timeoutMs?: number | undefined;
  readonly listener: { onTrials?(count: number): void };
}

/** `firstSuite` is the index of the first scenario among the suites. */
export async function tryEntries(
  base: Base,
  loop: SeedLoop,
  pool: Pool,
  firstSuite: number,
  { deadline, timeoutMs, listener }: TrialOptions,
): Promise<void> {
  const queue = loop.searches.flatMap(({ report }, suite) =>
    report.entries.filter((entry) => needsTrial(entry, report.base)).map((entry) => ({ suite, entry })),
  );
  listener.onTrials?.(queue.length);
  const trialOf = async ({ suite, entry }: OpenEntry, worker: number): Promise<Trial> => {
    const { failure } = entry;
    const ofBase = await base.tryFailure(suite - firstSuite, failure, deadline);
    if (ofBase.outcome !== 'counted') return ofBase;
    const { outcome, variations, failed, attacks } = ofBase;
    if (!needsChangeCount(entry, failed)) return { outcome, variations, base: failed, change: null };
    const reply = await pool.run({ kind: 'trial', suite, failure, attacks, deadline, timeoutMs }, worker);
    if (reply.kind === 'bug') loop.bug = reply;
    const ofChange = countIn(reply);
    // The change has run this case before, so it can never be excused as a side that cannot run it.
    if (ofChange.outcome !== 'counted') return { ...ofChange, outcome: 'unfinished' };
    return { outcome, variations, base: failed, change: ofChange.failed };
  };
  const tryNext = async (worker: number) => {
    const open = defined(queue.shift(), 'an entry to try');
    open.entry.trial = await trialOf(open, worker);
  };
  await onEachWorker(pool.size, (worker) => (queue.length === 0 ? undefined : tryNext(worker)));
}

function countIn(reply: TaskResult): FailureCount | NoCount {
  if (reply.kind === 'tried') return reply.count;
  return { outcome: 'unfinished', reason: reply.kind === 'no-result' ? reply.why : 'the search has ended' };
}
