/** The benchmark's use of tutti: the findings of one seed after another, and a second look at a finding. */
import { resolve } from 'node:path';
import { type RunResult, type ScenarioData, simulate } from '../../src/api/index.ts';
import { prepareScenario } from '../../src/api/inputs.ts';
import { executePrepared } from '../../src/harness/prepare.ts';
import { testCaseOf, unsharded } from '../../src/search/results.ts';
import { runsToLearnFrom, SeedOrder } from '../../src/search/seed-order.ts';
import { rowOf } from '../../src/search/survival.ts';
import { scheduleOfSeed } from '../../src/simulator/random/index.ts';
import type { Bug } from './catalogue.ts';

interface Attempt {
  readonly seed: number;
  /** The kind of each finding, or its property if it has no kind. */
  readonly kinds: readonly string[];
  /** Its row in the table of `explore`. */
  readonly row: string;
  readonly drawn: ScenarioData;
}

export function folderOf(bug: Bug): string {
  return `test/bugs/${bug.folder ?? bug.name}`;
}

/** The runs of `tutti explore --no-shrink`, in its order. Never ends. */
export function* attempts(bug: Bug, firstSeed: number): Generator<Attempt, never> {
  const prepared = prepareScenario(`${folderOf(bug)}/tutti.yaml`, { set: bug.buggy ?? [] });
  const testCase = testCaseOf(prepared);
  const order = new SeedOrder(testCase, firstSeed, unsharded);
  const results: RunResult[] = [];
  for (let learned = 0; ; ) {
    while (learned < runsToLearnFrom(results.length)) order.learn(results[learned++]!);
    const seed = order.next();
    const { result } = executePrepared(prepared, scheduleOfSeed(seed), { keepsTrace: false });
    results.push(result);
    yield {
      seed: Number(seed),
      kinds: kindsOf(result),
      row: rowOf(result, testCase),
      drawn: result.generatedScenario!,
    };
  }
}

/** The findings that the bug can cause, and that go away with its fix. */
export function findingsOf(bug: Bug, attempt: Attempt): readonly string[] {
  const { kinds, classes, fixed } = bug;
  if (classes?.every((row) => row !== attempt.row)) return [];
  const possible = attempt.kinds.filter((kind) => kinds?.some((each) => each === kind) ?? true);
  const remaining = fixed === undefined || possible.length === 0 ? [] : kindsWith(folderOf(bug), fixed, attempt);
  return possible.filter((kind) => !remaining.includes(kind));
}

/** The findings of the same drawn scenario and seed with other settings. */
function kindsWith(folder: string, set: readonly string[], { drawn, seed }: Attempt): readonly string[] {
  // The paths of a scenario without a file start at the working directory.
  const previous = resolve();
  process.chdir(folder);
  try {
    return kindsOf(simulate(drawn, { set, seed }));
  } finally {
    process.chdir(previous);
  }
}

function kindsOf({ verdict, violations }: RunResult): readonly string[] {
  return verdict === 'stuck' || verdict === 'cut-short'
    ? [verdict]
    : violations.map(({ kind, property }) => kind ?? property);
}
