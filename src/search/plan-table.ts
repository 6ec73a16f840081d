/** What a scenario under `chaos` has been through: each situation of its plan, and its random runs. */
import { kindNames, type PlanEntry } from '../chaos/index.ts';
import type { Guarantees } from '../contract/index.ts';
import { notRun, unwaivedKinds } from '../judge/index.ts';
import type { RunResult } from '../run/index.ts';
import type { KnownFinding } from '../scenario/index.ts';
import type { Cell, JobId, PlanResults, RecordedFailure, SituationOutcome, TestCase } from './results.ts';
import { weakerGuarantees } from './weaker-guarantees.ts';

export interface TriedSituation extends PlanEntry, Omit<SituationOutcome, keyof JobId> {
  readonly hasRun: boolean;
  /** The names of the failure files with its findings. Situations in one cell of the table share them. */
  readonly files: readonly string[];
}

export interface RandomFinding {
  readonly kind: string;
  readonly runs: number;
  readonly isWaived: boolean;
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
}

/** A failure that has a file. */
interface SavedFailure {
  readonly name: string;
  readonly recorded: RecordedFailure;
}

const withoutOutcome = { ...notRun, needsOthers: false, refused: 0, slowestDeliveryUs: 0, wallMs: 0 };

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
  const situations = entries.map((entry): TriedSituation => {
    const outcome = outcomes.find(({ name }) => name === entry.name);
    const files = outcome === undefined ? [] : unwaivedKinds(outcome).flatMap((kind) => fileOf(kind, entry) ?? []);
    return { ...entry, ...(outcome ?? withoutOutcome), hasRun: outcome !== undefined, files };
  });
  const randomRuns = runs.filter(({ planned }) => planned.length === 0);
  const randomFindings = [false, true].flatMap((isWaived) => {
    const kindsIn = ({ findings }: RunResult) =>
      new Set(findings.flatMap(({ kind, waiver }) => ((waiver !== null) === isWaived ? kind : [])));
    const kinds = randomRuns.flatMap((run) => [...kindsIn(run)]);
    return [...new Set(kinds)].map((kind) => ({
      kind,
      runs: kinds.filter((other) => other === kind).length,
      isWaived,
      file: isWaived ? null : (fileOf(kind) ?? null),
    }));
  });
  return {
    testCase,
    runs,
    kinds: kindNames,
    situations,
    size,
    randomRuns,
    randomFindings,
    weakerGuarantees: weakerGuarantees(runs.filter(({ verdict }) => verdict === 'violated')),
    staleEntries: [],
  };
}
