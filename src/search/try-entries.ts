/**
 * Runs the failures of a search on both sides of the gate. An entry that the base's report covers gets longer runs, and
 * any other entry gets a trial with variations.
 */

import { defined } from '../base/assert.ts';
import {
  type LongerRuns,
  type NoCount,
  needsAnotherRound,
  needsBaseRuns,
  needsChangeCount,
  needsLongerRuns,
  needsTrial,
  type Round,
  roundOf,
  type Trial,
} from '../judge/gate.ts';
import type { Base } from './base-revision.ts';
import { hasLongerRuns, longerTimeoutMs } from './failures/longer-runs.ts';
import type { Deadline } from './load/deadline.ts';
import { type Shard, searchedFindingsOf, unsharded } from './report.ts';
import type { OpenEntry, SeedLoop } from './seed-loop.ts';
import { onEachWorker, type Pool } from './workers/pool.ts';
import type { TaskResult, WorkerTask } from './workers/tasks.ts';

interface TrialOptions {
  readonly deadline: Deadline;
  readonly timeoutMs?: number | undefined;
  readonly shard?: Shard | undefined;
  readonly listener: { onTrials?(count: number): void };
}

/** The two sides of one scenario, as one worker uses them. */
interface Sides extends Pick<TrialOptions, 'deadline' | 'timeoutMs'> {
  readonly base: Base;
  /** The index of the scenario, for the base. */
  readonly scenario: number;
  onChange(task: WorkerTask): Promise<TaskResult>;
}

/** `firstSuite` is the index of the first scenario among the suites. */
export async function tryEntries(
  base: Base,
  loop: SeedLoop,
  pool: Pool,
  firstSuite: number,
  { deadline, timeoutMs, shard = unsharded, listener }: TrialOptions,
): Promise<void> {
  const queue = loop.searches.flatMap(({ report }, suite) =>
    report.entries.flatMap((entry) => {
      const isTried = needsTrial(entry, report.base);
      const isLengthened =
        hasLongerRuns(entry.failure) && needsLongerRuns(entry, searchedFindingsOf(report), report.base, shard.of > 1);
      return isTried || isLengthened ? { suite, entry, isTried, isLengthened } : [];
    }),
  );
  listener.onTrials?.(queue.length);
  const tryNext = async (worker: number) => {
    const open = defined(queue.shift(), 'an entry to try');
    const onChange = async (task: WorkerTask) => {
      const reply = await pool.run(task, worker);
      if (reply.kind === 'bug') loop.bug = reply;
      return reply;
    };
    const sides = { base, scenario: open.suite - firstSuite, onChange, deadline, timeoutMs };
    if (open.isTried) open.entry.trial = await trialOf(open, sides);
    if (open.isLengthened) open.entry.longerRuns = await longerRunsOf(open, sides);
  };
  await onEachWorker(pool.size, (worker) => (queue.length === 0 ? undefined : tryNext(worker)));
}

/** The base goes first, because an entry that it never shows is new. */
async function trialOf({ suite, entry }: OpenEntry, sides: Sides): Promise<Trial> {
  const { base, scenario, deadline, timeoutMs } = sides;
  const { failure } = entry;
  const ofBase = await base.tryFailure(scenario, failure, deadline);
  if (ofBase.outcome !== 'counted') return ofBase;
  const { outcome, variations, failed, attacks } = ofBase;
  if (!needsChangeCount(entry, failed)) return { outcome, variations, base: failed, change: null };
  const reply = await sides.onChange({ kind: 'trial', suite, failure, attacks, deadline, timeoutMs });
  const ofChange = reply.kind === 'tried' ? reply.count : noResultOf(reply);
  if (ofChange.outcome !== 'counted') return asUnfinished(ofChange);
  return { outcome, variations, base: failed, change: ofChange.failed };
}

/** The change goes first, because an entry that stays small there cannot be worse. */
async function longerRunsOf({ suite, entry: { failure } }: OpenEntry, sides: Sides): Promise<LongerRuns> {
  const { base, scenario, deadline } = sides;
  const timeoutMs = longerTimeoutMs(sides.timeoutMs);
  const rounds: Round[] = [];
  while (needsAnotherRound(rounds)) {
    const round = rounds.length;
    const reply = await sides.onChange({ kind: 'longer-runs', suite, failure, round, deadline, timeoutMs });
    const ofChange = reply.kind === 'measured' ? reply.damage : noResultOf(reply);
    if (ofChange.outcome !== 'measured') return asUnfinished(ofChange);
    const ofBase = needsBaseRuns(ofChange.runs)
      ? await base.measureDamage(scenario, failure, round, deadline)
      : undefined;
    if (ofBase !== undefined && ofBase.outcome !== 'measured') return ofBase;
    rounds.push(roundOf(ofChange.runs, ofBase?.runs));
  }
  return { outcome: 'measured', rounds };
}

function noResultOf(reply: TaskResult): NoCount {
  return { outcome: 'unfinished', reason: reply.kind === 'no-result' ? reply.why : 'the search has ended' };
}

/** The change has run this case before, so it can never be excused as a side that cannot run it. */
function asUnfinished({ reason }: NoCount): NoCount {
  return { outcome: 'unfinished', reason };
}
