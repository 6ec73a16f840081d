/**
 * Collects the results of a scenario with `chaos` for the report's table: each test of its plan, and its random runs.
 */

import type { Guarantees } from '../contract/index.ts';
import { type Judgement, merge, notRun, unreadAfterFinalCrash } from '../judge/index.ts';
import { finalCrashName, type RunResult } from '../run/index.ts';
import type { FoundFailure, KnownEntry } from './entries.ts';
import { withoutFigures } from './group-runs.ts';
import { type PlanEntry, rowNames } from './plan/index.ts';
import type { JobId, PlanResults, Suite, TestOutcome } from './results.ts';
import { weakerGuarantees } from './weaker-guarantees.ts';

export { roomsRow, type Stage, stages } from './plan/index.ts';

export interface TriedTest extends PlanEntry, Omit<TestOutcome, keyof JobId> {
  readonly hasRun: boolean;
}

export interface PlanTable extends Pick<PlanResults, 'totals' | 'omissions' | 'selection'> {
  readonly suite: Suite;
  /** All runs: those of the test plan and the random ones. */
  readonly runs: readonly RunResult[];
  /** The names of the table's rows, in order. */
  readonly rows: readonly string[];
  /** The tests that have run, and any smoke tests or selected tests that have not. */
  readonly tests: readonly TriedTest[];
  /** For each run of the test plan that ended by crashing all servers, the verdict and findings of that crash. */
  readonly finalCrashes: readonly Judgement[];
  readonly randomRuns: readonly RunResult[];
  /** The report entries to which the table's cells refer by number. */
  readonly failures: readonly FoundFailure[];
  readonly known: readonly KnownEntry[];
  readonly weakerGuarantees: Partial<Guarantees> | undefined;
}

export function planTableOf(
  suite: Suite,
  { entries, outcomes, totals, omissions, selection }: PlanResults,
  runs: readonly RunResult[],
  { failures, known }: Pick<PlanTable, 'failures' | 'known'>,
): PlanTable {
  const byName = new Map(outcomes.map((outcome) => [outcome.name, outcome]));
  const tests = entries.flatMap((entry): TriedTest[] => {
    const outcome = byName.get(entry.name);
    if (outcome === undefined && entry.stage !== 'smoke' && selection === undefined) return [];
    return [{ ...entry, ...(outcome ?? withoutFigures(entry.name, notRun)), hasRun: outcome !== undefined }];
  });
  return {
    suite,
    runs,
    rows: rowNames,
    tests,
    totals,
    omissions,
    selection,
    finalCrashes: runs.filter(({ planned }) => planned.length > 0).flatMap((run) => finalCrashOf(run) ?? []),
    randomRuns: runs.filter(({ planned }) => planned.length === 0),
    failures: failures.filter((found) => found.suite === suite),
    known: known.filter((entry) => entry.suite === suite),
    weakerGuarantees: weakerGuarantees(runs.filter(({ verdict }) => verdict === 'failed')),
  };
}

function finalCrashOf(run: RunResult): Judgement | undefined {
  const findings = run.findings.filter(({ test }) => test === finalCrashName);
  if (findings.length > 0) return merge({ findings });
  // A message lost in the final crash may be attributed to the test that sent it. So a run with a loss does not count
  // as a pass for the final crash.
  const hasLoss = run.findings.some(({ kind }) => kind === 'lost');
  if (!run.finalReads?.hasCrashedServers || hasLoss) return undefined;
  return merge({ questions: run.finalReads.isHistoryUnchecked ? [unreadAfterFinalCrash] : [] });
}

/** Returns the report entries that these findings belong to, in the order of their numbers. */
export function entriesOf({ failures }: PlanTable, { findings }: Judgement): readonly FoundFailure[] {
  return failures.filter((found) => findings.some(found.includes));
}
