/**
 * Evaluates a batch against what the scenario expects. An expected event (a delivery, a fault, a code path that the
 * protocol marks, a violation) must by default happen in at least one run. No run may have an unexpected violation.
 */
import type { Expectation, Scenario } from '../../scenario/index.ts';
import { isFailed, labelOfRun, type RunResult, type UnmetExpectation, type Verdict } from '../result.ts';
import { describeNonDeterminism, type SelfCheck } from '../self-check.ts';
import type { BatchProblem } from './batch-problem.ts';
import { nameOfFinding, showsFinding, unexpectedFindings } from './expected-findings.ts';
import { describeUnmet, isUndecided, provesNothing } from './verdict.ts';

/** All runs of one scenario with one protocol. */
export interface Batch {
  readonly scenario: string;
  readonly protocol: string;
  readonly mutant: string | null;
  /** Such as `held` or `violated by persisted`. */
  readonly expected: string;
  readonly verdict: Verdict;
  readonly asExpected: boolean;
  /** Empty if everything is as expected. */
  readonly problems: readonly BatchProblem[];
  /** Checks of determinism: one for each run that was executed again, in order of execution. */
  readonly selfChecks: readonly SelfCheck[];
  readonly unit: BatchDimension;
  /** At least one, in order of execution. */
  readonly runs: readonly RunResult[];
}

/** The runs of a batch differ by their `seed`, or by the disk `sync` after which a node loses power. `run`: some are of a plan. */
export type BatchDimension = 'seed' | 'sync' | 'run';

export interface BatchOptions {
  readonly unit?: BatchDimension;
  readonly isPartial?: boolean;
  readonly selfChecks?: readonly SelfCheck[];
  /** Copies of a run with each finding first that it counts under. By default it counts under its first finding. */
  readonly byFinding?: (run: RunResult) => readonly RunResult[];
}

type BatchExpectation = Pick<Scenario, 'expect' | 'seed'>;

/**
 * A partial batch was interrupted, or is only one part of the seeds. Then the missing seeds may still show what
 * these runs did not.
 */
export function evaluateBatch(
  scenario: BatchExpectation,
  runs: readonly RunResult[],
  { isPartial = false, selfChecks = [], unit = 'seed', byFinding = (run) => [run] }: BatchOptions = {},
): Batch {
  const [first] = runs;
  if (first === undefined) throw new Error('a batch has at least one run, not 0');
  const unmet = [...describeUndecidedRuns(runs, unit), ...(isPartial ? [] : unmetByBatch(runs, unit))];
  const isSingle = runs.length === 1 && !isPartial;
  const problems = isSingle
    ? singleRunProblems(scenario, first)
    : batchProblems(scenario, runs, { unmet, isPartial, unit, byFinding });
  problems.unshift(...divergenceProblems(selfChecks));
  return {
    scenario: first.scenario,
    protocol: first.protocol,
    mutant: first.mutant,
    expected: describeExpectation(scenario.expect),
    verdict: batchVerdict(runs, unmet),
    asExpected: problems.length === 0,
    problems,
    selfChecks,
    unit,
    runs,
  };
}

/** Whether the scenario forbids this result for every seed. */
export function isFailure(expect: Expectation, run: RunResult): boolean {
  return unexpectedFindings(expect, run).length > 0 || (isFailed(run.verdict) && expect.kind === 'held');
}

/** One problem for the whole batch: all diverging seeds show the same bug of the protocol. */
function divergenceProblems(selfChecks: readonly SelfCheck[]): BatchProblem[] {
  const diverging = selfChecks.filter(({ divergence }) => divergence !== undefined);
  const [first] = diverging;
  if (first?.divergence === undefined) return [];
  const others = diverging.length === 1 ? '' : ` (and ${diverging.length - 1} more of ${selfChecks.length} seeds)`;
  return [{ kind: 'diverged', description: `${describeNonDeterminism(first, first.divergence)}${others}` }];
}

function singleRunProblems(scenario: BatchExpectation, run: RunResult): BatchProblem[] {
  if (run.asExpected) return [];
  if (isUndecided(run)) return [{ kind: 'vacuous', description: `proved nothing: ${run.reason}` }];
  const description = `expected ${describeExpectation(scenario.expect)}, but ${describeVerdict(run)}`;
  return [{ kind: provesNothing(run) ? 'vacuous' : 'verdict', description }];
}

interface BatchFacts extends Required<Omit<BatchOptions, 'selfChecks'>> {
  readonly unmet: readonly string[];
}

function batchProblems(
  scenario: BatchExpectation,
  runs: readonly RunResult[],
  { unmet, isPartial, unit, byFinding }: BatchFacts,
): BatchProblem[] {
  const { expect } = scenario;
  const problems: BatchProblem[] = [];
  if (expect.kind === 'violated') {
    if (!isPartial) problems.push(...missingViolations(expect.names, runs, { unmet, unit }));
    problems.push(...unexpectedViolations(expect, runs, unit));
    const outOfResources = runs.filter(({ verdict, endedEarly }) => verdict === 'cut-short' && endedEarly);
    problems.push(...outOfResources.slice(0, 1).flatMap((run) => singleRunProblems(scenario, run)));
  } else {
    problems.push(...unexpectedVerdicts(expect, runs, { unit, byFinding }));
    for (const expectation of unmet) problems.push({ kind: 'vacuous', description: expectation });
  }
  // Other seeds may miss the expected violation, but the scenario's own `seed:` must show it.
  const own = expect.kind === 'violated' ? runs.find((run) => labelOfRun(run) === scenario.seed) : undefined;
  if (own !== undefined && problems.length === 0) {
    for (const { kind, description } of singleRunProblems(scenario, own)) {
      problems.push({ kind, description: `its own seed ${own.seed} alone: ${description}` });
    }
  }
  return problems;
}

/** Each seed must reach the expected verdict. Whether too little happened is decided for the whole batch. */
function unexpectedVerdicts(
  expect: Expectation,
  runs: readonly RunResult[],
  { unit, byFinding }: Pick<BatchFacts, 'unit' | 'byFinding'>,
): BatchProblem[] {
  const seedsByVerdict = new Map<string, { readonly vacuous: boolean; readonly seeds: string[] }>();
  for (const run of runs.flatMap(byFinding)) {
    const isExpected = run.asExpected || (run.verdict === 'vacuous' && expect.kind === 'held');
    if (isExpected) continue;
    const [violation] = run.violations;
    const name = violation === undefined ? describeVerdict(run) : `violated (${nameOfFinding(violation)})`;
    const group = seedsByVerdict.get(name) ?? { vacuous: provesNothing(run), seeds: [] };
    group.seeds.push(labelOfRun(run));
    seedsByVerdict.set(name, group);
  }
  return [...seedsByVerdict].map(([name, { vacuous, seeds }]) => ({
    kind: vacuous ? 'vacuous' : 'verdict',
    description: `expected ${describeExpectation(expect)}, but ${name} with ${describeSeeds(seeds, runs.length, unit)}`,
  }));
}

/** Some run must show each expected finding. */
function missingViolations(
  names: readonly string[],
  runs: readonly RunResult[],
  { unmet, unit }: Pick<BatchFacts, 'unmet' | 'unit'>,
): BatchProblem[] {
  const why = unmet.length === 0 ? '' : `: ${unmet.join('; ')}`;
  return names
    .filter((name) => !runs.some((run) => showsFinding(run, name)))
    .map((name) => ({
      kind: unmet.length === 0 ? 'verdict' : 'vacuous',
      description: `expected violated (${name}), but not with any of ${runs.length} ${unit}s${why}`,
    }));
}

function unexpectedViolations(expect: Expectation, runs: readonly RunResult[], unit: BatchDimension): BatchProblem[] {
  const namesIn = (run: RunResult) => unexpectedFindings(expect, run).map(nameOfFinding);
  return [...new Set(runs.flatMap(namesIn))].map((name) => {
    const seeds = runs.filter((run) => namesIn(run).includes(name)).map(labelOfRun);
    return {
      kind: 'verdict',
      description: `not expected: violated (${name}) with ${describeSeeds(seeds, runs.length, unit)}`,
    };
  });
}

/** The properties that a run violates, and the one whose check was still open when it got stuck. */
export function violatedPropertiesOf({ violations, undecidedCheck }: RunResult): readonly string[] {
  const violated = violations.flatMap(({ property, consequences: alsoViolated = [] }) => [property, ...alsoViolated]);
  return undecidedCheck === null ? violated : [...violated, undecidedCheck.property];
}

/** One sentence for all undecided runs, with the reason of the first. */
function describeUndecidedRuns(runs: readonly RunResult[], unit: BatchDimension): string[] {
  const undecided = runs.filter(isUndecided);
  const [first] = undecided;
  if (first === undefined) return [];
  const seeds = undecided.map(labelOfRun);
  return [`proved nothing with ${describeSeeds(seeds, runs.length, unit)}: ${first.reason}`];
}

/** The expectations that the batch did not meet. Runs that ended early are left out. */
function unmetByBatch(all: readonly RunResult[], unit: BatchDimension): string[] {
  const runs = all.filter(({ endedEarly }) => !endedEarly);
  const seedsByExpectation = new Map<string, { readonly expectation: UnmetExpectation; readonly seeds: string[] }>();
  for (const { seed, unmet } of runs) {
    for (const expectation of unmet) {
      const { kind, name, wanted, ofPpm } = expectation;
      if (kind === 'undecided') continue;
      const key = kind === 'at-least' ? `${kind} ${name} ${wanted} ${ofPpm}` : `${kind} ${name}`;
      const group = seedsByExpectation.get(key) ?? { expectation, seeds: [] };
      group.seeds.push(seed);
      seedsByExpectation.set(key, group);
    }
  }
  const descriptions: string[] = [];
  for (const { expectation, seeds } of seedsByExpectation.values()) {
    if (expectation.kind !== 'at-least') {
      // `persistence`: a server restarted, but nothing showed whether messages survived. Another run must test that.
      const isUnmet =
        expectation.kind === 'persistence'
          ? runs.every(({ persistence }) => persistence !== 'tested') || runs.some(hasUnreadHistory)
          : seeds.length === runs.length;
      if (isUnmet) descriptions.push(describeUnmet(expectation));
      continue;
    }
    const { name, wanted } = expectation;
    const reached = runs.length - seeds.length;
    // With one run per sync, the added power loss may prevent the expected fault, so one run is enough.
    const needed = unit === 'sync' ? 1 : Math.ceil((runs.length * expectation.ofPpm) / 1_000_000);
    if (reached >= needed) continue;
    descriptions.push(
      runs.length === 1
        ? describeUnmet(expectation)
        : `"${name}" reached ${wanted} with ${reached} of ${runs.length} ${unit}s, ${needed} required`,
    );
  }
  return descriptions;
}

/** Known findings do not count. */
function batchVerdict(all: readonly RunResult[], unmet: readonly string[]): Verdict {
  const runs = all.filter(({ knownFindings }) => knownFindings === undefined);
  if (all.length === 1) return runs[0]?.verdict ?? 'held';
  const failed = (['violated', 'stuck', 'cut-short'] as const).find((each) => runs.some((run) => run.verdict === each));
  return failed ?? (unmet.length > 0 ? 'vacuous' : 'held');
}

function describeExpectation(expect: Expectation): string {
  return expect.kind === 'violated' ? `violated (${expect.names.join(', ')})` : expect.kind;
}

function describeVerdict({ verdict, violations }: RunResult): string {
  const names = [...new Set(violations.map(nameOfFinding))];
  if (names.length > 0) return `violated (${names.join(', ')})`;
  return verdict === 'cut-short' ? 'cut short by a limit' : verdict;
}

/** `2 of 20 seeds (4, 9)`, `12 of 20 seeds (1, 2, 3, 4, 5, …)`. */
function describeSeeds(seeds: readonly string[], of: number, unit: BatchDimension): string {
  const shown = seeds.slice(0, 5).join(', ');
  return `${seeds.length} of ${of} ${unit}s (${shown}${seeds.length > 5 ? ', …' : ''})`;
}

/** No other run makes up for this one: its restart may have wiped the history. */
function hasUnreadHistory({ verdict, persistence, audit }: RunResult): boolean {
  return verdict === 'vacuous' && persistence === 'untestable' && audit?.isHistoryUnchecked === true;
}
