/** Makes the run that describes each entry of a search, and that checks its determinism. */

import { groupBy, itemAt } from '../base/lists.ts';
import { isShortRun } from '../run/index.ts';
import { describeFailures } from './failures/describe.ts';
import type { ExplainedFailure } from './failures/failure.ts';
import { Deadline, unlessAborted } from './load/deadline.ts';
import type { OpenEntry, SeedLoop } from './seed-loop.ts';
import { judgedEntryOf } from './verdicts.ts';
import { onEachWorker, type Pool } from './workers/pool.ts';

/** Recording slows a run, and a difference takes further runs. */
const timeoutFactor = 4;

/** A protocol's run keeps no trace, but takes only milliseconds. So its entries get this long after an interrupt. */
const afterInterruptMs = 500;

export interface DescribeListener {
  onDescribeProgress?(done: number, total: number): void;
}

/** Entries that share a run. */
type SharedRun = readonly [OpenEntry, ...OpenEntry[]];

/**
 * Reports list known, old and allowed entries in one line, and the short run has described its own entries. So these
 * need a run only if they have no evidence at all.
 */
function runsToDescribe({ searches }: SeedLoop): readonly SharedRun[] {
  const entries = searches.flatMap(({ report }, suite) =>
    report.entries.flatMap((entry) => {
      const isListed = ['known', 'old', 'allowed'].includes(judgedEntryOf(entry, report).status);
      return (isListed || isShortRun(entry.run)) && entry.report.evidence !== undefined ? [] : { suite, entry };
    }),
  );
  return groupBy(entries, ({ suite, entry: { run, failure } }) => {
    const { digest = failure.finding.description } = failure;
    return `${suite} ${run.job} ${digest}`;
  });
}

/** If a run does not end before the deadline, its entries keep the reports of the search or of the shrinker. */
export async function describeEntries(
  loop: SeedLoop,
  pool: Pool,
  deadline: Deadline,
  { listener, omitsEvidence }: { readonly listener: DescribeListener; readonly omitsEvidence?: boolean },
): Promise<void> {
  const queue = [...runsToDescribe(loop)];
  const total = queue.length;
  let done = 0;
  const describe = async (shared: SharedRun, worker: number) => {
    listener.onDescribeProgress?.(done, total);
    const [{ suite, entry }] = shared;
    const request = { suite, jobIndex: entry.run.job, seed: entry.run.seed, planned: entry.run.planned, deadline };
    const timeoutMs = timeoutFactor * (loop.timeoutMsOf(request) ?? Number.POSITIVE_INFINITY);
    const task = { ...request, timeoutMs, failures: failuresOf(shared), omitsEvidence };
    const reply = await pool.run({ kind: 'describe', ...task }, worker);
    listener.onDescribeProgress?.(++done, total);
    if (reply.kind === 'bug') loop.bug = reply;
    if (reply.kind !== 'described') return;
    adopt(loop, shared, reply.failures);
    if (reply.check !== undefined) loop.addSelfCheck(request, { seed: request.seed, ...reply.check });
  };
  await onEachWorker(pool.size, (worker) => {
    const shared = deadline.hasPassed || loop.bug !== null ? undefined : queue.shift();
    return shared && describe(shared, worker);
  });
  if (deadline.isInterrupted) describeAfterInterrupt(loop);
}

/** Runs in the main thread, because an interrupt has closed the pool to new tasks. */
function describeAfterInterrupt(loop: SeedLoop): void {
  const deadline = new Deadline().within(afterInterruptMs);
  for (const shared of runsToDescribe(loop)) {
    const [{ suite, entry }] = shared;
    // A failure without a digest may have a handler that never returns.
    if (deadline.hasPassed || entry.report.evidence !== undefined || entry.failure.digest === undefined) continue;
    const { prepared } = itemAt(loop.searches, suite);
    const described = unlessAborted(() =>
      describeFailures(prepared, failuresOf(shared), () => deadline.abortIfPassed()),
    );
    if (described !== undefined) adopt(loop, shared, described.failures);
  }
}

function failuresOf(shared: SharedRun): readonly ExplainedFailure[] {
  return shared.map(({ entry: { failure, report } }) => ({ failure, report }));
}

function adopt(loop: SeedLoop, shared: SharedRun, failures: readonly ExplainedFailure[]): void {
  for (const [index, { suite, entry }] of shared.entries()) {
    const { failure, report } = itemAt(failures, index);
    loop.announce(suite, Object.assign(entry, { failure, report }));
  }
}
