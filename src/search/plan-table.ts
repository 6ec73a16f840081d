/** What a scenario under `chaos` has been through: each situation of its plan, and its random runs. */
import { kindNames, type PlanEntry } from '../chaos/index.ts';
import type { Guarantees } from '../contract/index.ts';
import { isFailed, type RunResult } from '../run/index.ts';
import { kindOfFailed, resultsByFinding } from './failure-groups.ts';
import type { Cell, PlanResults, SituationOutcome, TestCase } from './results.ts';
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
}

/** `fileOf` gives the name of the failure file for a kind of finding, in a cell or else among the random runs. */
export function planTableOf(
  testCase: TestCase,
  { entries, outcomes, size }: PlanResults,
  runs: readonly RunResult[],
  fileOf: (kind: string, cell?: Cell) => string | undefined,
): PlanTable {
  const notRun = { state: 'not run', findings: [], reason: null, slowestDeliveryUs: 0, wallMs: 0 } as const;
  const situations = entries.map((entry): TriedSituation => {
    const { state, findings, reason, slowestDeliveryUs, wallMs } =
      outcomes.find(({ name }) => name === entry.name) ?? notRun;
    const files = findings.flatMap((kind) => fileOf(kind, entry) ?? []);
    return { ...entry, state, findings, reason, slowestDeliveryUs, wallMs, files };
  });
  const randomRuns = runs.filter(({ planned }) => planned.length === 0);
  const hasFailed = ({ verdict }: RunResult) => isFailed(verdict);
  const kinds = randomRuns.filter(hasFailed).flatMap((run) => resultsByFinding(run).map(kindOfFailed));
  const randomFindings = [...new Set(kinds)].map((kind) => ({
    kind,
    runs: kinds.filter((other) => other === kind).length,
    file: fileOf(kind) ?? null,
  }));
  return {
    testCase,
    runs,
    kinds: kindNames,
    situations,
    size,
    randomRuns,
    randomFindings,
    weakerGuarantees: weakerGuarantees(runs.filter(hasFailed)),
  };
}
