/** What a scenario under `chaos` has been through: each situation of its plan, and its random runs. */
import { kindNames, type PlanEntry } from '../chaos/index.ts';
import type { Guarantees } from '../contract/index.ts';
import { isFailed, type RunResult } from '../run/index.ts';
import type { KnownFinding } from '../scenario/index.ts';
import { kindOfFailed, resultsByFinding } from './failure-groups.ts';
import { entriesFor, type SuggestedEntry, staleEntries, suggestedEntries } from './known-findings.ts';
import type { Cell, PlanResults, RecordedFailure, SituationOutcome, TestCase } from './results.ts';
import { weakerGuarantees } from './weaker-guarantees.ts';

export interface TriedSituation
  extends PlanEntry,
    Pick<SituationOutcome, 'findings' | 'reason' | 'slowestDeliveryUs' | 'wallMs'> {
  readonly state: SituationOutcome['state'] | 'not run';
  /** The names of the failure files with its findings. Situations in one cell of the table share them. */
  readonly files: readonly string[];
}

export interface RandomFinding {
  readonly kind: string;
  readonly runs: number;
  readonly isKnown: boolean;
  /** The name of a failure file. */
  readonly file: string | null;
}

export interface PlanTable extends Pick<PlanResults, 'size'> {
  readonly testCase: TestCase;
  /** All runs, of the plan and random. */
  readonly runs: readonly RunResult[];
  /** The kinds of situations, in the order of the rows. */
  readonly kinds: readonly string[];
  readonly situations: readonly TriedSituation[];
  readonly randomRuns: readonly RunResult[];
  readonly randomFindings: readonly RandomFinding[];
  readonly weakerGuarantees: Partial<Guarantees> | undefined;
  /** The entries of `known` that the whole plan did not need. */
  readonly staleEntries: readonly KnownFinding[];
  /** The entries that would accept the other findings. */
  readonly suggestedEntries: readonly SuggestedEntry[];
}

/** A failure that has a file. */
interface SavedFailure {
  readonly name: string;
  readonly recorded: RecordedFailure;
}

export function planTableOf(
  testCase: TestCase,
  { entries, outcomes, size }: PlanResults,
  runs: readonly RunResult[],
  saved: readonly SavedFailure[],
): PlanTable {
  const fileOf = (kind: string, cell?: Cell) =>
    saved.find(
      ({ recorded }) =>
        recorded.kind === kind && recorded.cell?.kind === cell?.kind && recorded.cell?.program === cell?.program,
    )?.name;
  const notRun = { state: 'not run', findings: [], reason: null, slowestDeliveryUs: 0, wallMs: 0 } as const;
  const situations = entries.map((entry): TriedSituation => {
    const { state, findings, reason, slowestDeliveryUs, wallMs } =
      outcomes.find(({ name }) => name === entry.name) ?? notRun;
    const files = state === 'known' ? [] : findings.flatMap((kind) => fileOf(kind, entry) ?? []);
    return { ...entry, state, findings, reason, slowestDeliveryUs, wallMs, files };
  });
  const randomRuns = runs.filter(({ planned }) => planned.length === 0);
  const hasFailed = ({ verdict }: RunResult) => isFailed(verdict);
  const isKnown = ({ knownFindings }: RunResult) => knownFindings !== undefined;
  const randomFindings = [false, true].flatMap((known) => {
    const failed = randomRuns.filter((run) => hasFailed(run) && isKnown(run) === known);
    const kinds = failed.flatMap((run) => resultsByFinding(run).map(kindOfFailed));
    const isListed = (kind: string) =>
      known || fileOf(kind) !== undefined || entriesFor(testCase.known, kind).length === 0;
    return [...new Set(kinds)].filter(isListed).map((kind) => ({
      kind,
      runs: kinds.filter((other) => other === kind).length,
      isKnown: known,
      file: known ? null : (fileOf(kind) ?? null),
    }));
  });
  const randomFailures = saved.flatMap(({ recorded: { kind, planned, report } }) =>
    planned.length === 0 ? { kind, faults: report.faults } : [],
  );
  return {
    testCase,
    runs,
    kinds: kindNames,
    situations,
    size,
    randomRuns,
    randomFindings,
    weakerGuarantees: weakerGuarantees(runs.filter((run) => hasFailed(run) && !isKnown(run))),
    staleEntries: entries.length === size ? staleEntries(testCase.known, situations, runs) : [],
    suggestedEntries: suggestedEntries(testCase, situations, randomFailures),
  };
}
