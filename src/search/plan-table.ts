/** What a scenario under `chaos` has been through: each situation of its plan, and its random runs. */
import { kindNames, type PlanEntry } from '../chaos/index.ts';
import type { Guarantees } from '../contract/index.ts';
import { type Judgement, notRun } from '../judge/index.ts';
import type { RunResult } from '../run/index.ts';
import { type FoundFailure, isNewWith, type KnownEntry } from './entries.ts';
import { withoutFigures } from './group-runs.ts';
import type { JobId, PlanResults, SituationOutcome, TestCase } from './results.ts';
import { weakerGuarantees } from './weaker-guarantees.ts';

export interface TriedSituation extends PlanEntry, Omit<SituationOutcome, keyof JobId> {
  readonly hasRun: boolean;
}

export interface PlanTable extends Pick<PlanResults, 'size'> {
  readonly testCase: TestCase;
  /** All runs, of the plan and random. */
  readonly runs: readonly RunResult[];
  /** The kinds of situations, in the order of the rows. */
  readonly kinds: readonly string[];
  readonly situations: readonly TriedSituation[];
  readonly randomRuns: readonly RunResult[];
  /** The cells have the numbers of these entries. */
  readonly failures: readonly FoundFailure[];
  readonly known: readonly KnownEntry[];
  readonly weakerGuarantees: Partial<Guarantees> | undefined;
}

export function planTableOf(
  testCase: TestCase,
  { entries, outcomes, size }: PlanResults,
  runs: readonly RunResult[],
  { failures, known }: Pick<PlanTable, 'failures' | 'known'>,
): PlanTable {
  const situations = entries.map((entry): TriedSituation => {
    const outcome = outcomes.find(({ name }) => name === entry.name);
    return { ...entry, ...(outcome ?? withoutFigures(entry.name, notRun)), hasRun: outcome !== undefined };
  });
  return {
    testCase,
    runs,
    kinds: kindNames,
    situations,
    size,
    randomRuns: runs.filter(({ planned }) => planned.length === 0),
    failures: failures.filter((found) => found.testCase === testCase),
    known: known.filter((entry) => entry.testCase === testCase),
    weakerGuarantees: weakerGuarantees(runs.filter(({ verdict }) => verdict === 'violated')),
  };
}

/** The entries of the report that these findings belong to, by number. */
export function entriesOf({ failures }: PlanTable, { findings }: Judgement): readonly FoundFailure[] {
  return failures.filter(({ signature }) => findings.some(isNewWith(signature)));
}
