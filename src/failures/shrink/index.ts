/**
 * Shrinks a failure to the few elements that it needs, deterministically and in a bounded number of runs. Every
 * decision becomes explicit in the schedule, and coarse passes remove categories of elements and spans of time. Then
 * halves and single elements are removed until each remaining one is needed, and the rest is simplified; if the result
 * stays long, other seeds and smaller scenarios are tried. Failures of programs begin with `programs/` instead.
 */

import {
  type PreparedScenario,
  scenarioForSchedule,
  withPreferredViolationKind,
  withShortTimeLimit,
} from '../../scenario/loader/prepare.ts';
import {
  type CounterexampleElement,
  type ExplainedFailure,
  type Failure,
  type FailureAsFound,
  lastEventOf,
  recordFailure,
} from '../failure.ts';
import { categoriesOf, reduceCoarsely } from './coarse.ts';
import { describeElements } from './describe-elements.ts';
import { countFaultsAndOperations, elementsOf, type ScheduleElement, withoutElements } from './elements.ts';
import { findOtherFailures, shrinkWithNewSeeds } from './new-seeds.ts';
import {
  isDiskFault,
  makeFaultTimesRelativeToEvents,
  mergePatterns,
  readFromStartOfHistory,
  renumber,
  simplify,
  splitPatterns,
} from './passes.ts';
import { reducePrograms } from './programs/index.ts';
import { dropScriptedOperations, dropUnusedLines } from './scenario-lines.ts';
import { Shrinker } from './shrinker.ts';
import { inSmallerCluster, reduceTopology } from './smaller-scenario.ts';
import { type FailingCandidate, type TrialLimits, Trials } from './trials.ts';

/** The size of the smallest failure so far, and the number of runs. */
export interface ShrinkProgress {
  readonly elements: number;
  /** The random choices that are no faults, such as latencies. For programs they count as one of the `elements`. */
  readonly choices: number;
  readonly events: number;
  readonly runs: number;
}

export interface ShrinkOptions {
  /** The most runs. Default: 6,000. */
  readonly runs?: number | undefined;
  /** Called for each smaller failure. */
  readonly progress?: ((input: ShrinkProgress) => void) | undefined;
}

interface ShrinkSettings extends ShrinkOptions, TrialLimits {
  /** Only removes faults and operations, and gives up early. Only the shrinker of programs has this mode. */
  readonly isQuick?: boolean;
}

const defaultRuns = 6_000;

/** The most runs for one attempt: the reduction of one candidate. */
const runsPerAttempt = 400;

/** The most runs for shrinking with new seeds. */
const newSeedRuns = 800;

/**
 * All trials together may simulate a limited number of events, and one attempt may use this fraction of them. Four
 * attempts leave enough to reduce the best candidate.
 */
const attemptFraction = 0.2;

/** A failure that needs more random decisions depends on their interplay, and they can hardly be removed one by one. */
const maxRemovableDecisions = 64;

/** With at most this many elements, no other seeds and scenarios are tried. */
const shortLength = 8;

/** Undefined if the run no longer fails in the same way. */
export function shrink(given: PreparedScenario, failure: Failure, options: ShrinkSettings = {}): Failure | undefined {
  return shrinkAndExplain(given, failure, options)?.failure;
}

/** Like `shrink`, with the report that a replay of the result would print. */
export function shrinkAndExplain(
  given: PreparedScenario,
  failure: Failure,
  options: ShrinkSettings,
): ExplainedFailure | undefined {
  const prepared = withPreferredViolationKind(scenarioForSchedule(given, failure.schedule), failure.violation);
  const { runs = defaultRuns, deadline, onRunProgress } = options;
  const strategy = prepared.scenario.programs === undefined ? protocolStrategy : programStrategy;
  const trialOptions = { runs, deadline, onRunProgress, tracesRuns: strategy.tracesRuns };
  let runsBefore = 0;
  for (const { healWithinUs, ...attempt } of shortLimitsFor(prepared, failure)) {
    const trials = new Trials(failure, { ...trialOptions, runsBefore, healWithinUs });
    const shrunk = shrinkWith(strategy, trials, attempt.prepared, failure, options);
    // `shrunk` comes from a run with the scenario's own limits. It must have the same signature.
    if (shrunk?.failure.violation.signature === failure.violation.signature) return shrunk;
    runsBefore = trials.runs;
  }
  return shrinkWith(strategy, new Trials(failure, { ...trialOptions, runsBefore }), prepared, failure, options);
}

interface ShortLimits {
  readonly prepared: PreparedScenario;
  /** How long the system may take to recover once faults have ended. */
  readonly healWithinUs?: number;
}

/** Enough for a few exits in a crash loop, where each start of a program costs about 0.1 s. */
const minHealWithinUs = 2_000_000;

/** A run that fails at a time limit spends most of its time waiting. These limits are tried first, in order. */
function shortLimitsFor(prepared: PreparedScenario, { violation }: Failure): readonly ShortLimits[] {
  // `contract/limit-exceeded`: a handler never returns. `liveness/crash-loop`: a program exits again and again.
  if (violation.signature === 'contract/limit-exceeded') return [{ prepared: withShortTimeLimit(prepared) }];
  const { withinUs } = prepared.scenario.heal;
  const limitsUs = new Set<number>();
  if (violation.signature === 'liveness/crash-loop') limitsUs.add(minHealWithinUs);
  if (violation.atUs >= withinUs) limitsUs.add(Math.max(minHealWithinUs, Math.floor(withinUs / 10)));
  return [...limitsUs].filter((us) => 2 * us <= withinUs).map((healWithinUs) => ({ prepared, healWithinUs }));
}

/** One of the two ways to shrink a failure. */
interface Strategy {
  /** Its passes read the trace of each failing trial. */
  readonly tracesRuns: boolean;
  reduce(original: FailingCandidate, trials: Trials, onImprovement: OnImprovement, settings: ShrinkSettings): Reduction;
  /** The elements as they are counted and listed, unless each is known to be needed. */
  summarize(elements: readonly ScheduleElement[]): readonly ScheduleElement[];
}

type OnImprovement = (smaller: FailingCandidate) => void;

const protocolStrategy: Strategy = {
  tracesRuns: false,
  reduce: reduceFailureOfProtocol,
  summarize: (elements) => elements,
};

const programStrategy: Strategy = {
  tracesRuns: true,
  reduce: (original, trials, onImprovement, { isQuick }) =>
    reduceFailureOfPrograms(new Shrinker(original, trials, onImprovement), trials, isQuick),
  summarize: withTimingAsOne,
};

function shrinkWith(
  strategy: Strategy,
  trials: Trials,
  prepared: PreparedScenario,
  failure: Failure,
  settings: ShrinkSettings,
): ExplainedFailure | undefined {
  const original =
    inSmallerCluster(prepared, lastEventOf(failure), trials) ??
    trials.reproduce({ prepared, schedule: failure.schedule }, Number.POSITIVE_INFINITY);
  if (original === undefined) return undefined;
  const onImprovement = (smaller: FailingCandidate) =>
    settings.progress?.({
      elements: strategy.summarize(elementsOf(smaller.schedule)).length,
      choices: elementsOf(smaller.schedule).length - countFaultsAndOperations(smaller.schedule),
      events: smaller.result.events,
      runs: trials.runs,
    });
  return toFailure(strategy, strategy.reduce(original, trials, onImprovement, settings), trials, failure, original);
}

function reduceFailureOfProtocol(
  original: FailingCandidate,
  trials: Trials,
  onImprovement: OnImprovement,
  { runs = defaultRuns }: ShrinkSettings,
): Reduction {
  const coarse = new Shrinker(healedAtViolation(original, trials), trials, onImprovement);
  reduceCoarsely(coarse);
  const start = coarse.failing;
  const reduceFully = (failing: FailingCandidate, maxRuns: number, fractionOfEvents: number): Reduction => {
    const shrinker = new Shrinker(failing, trials, onImprovement);
    trials.allow(maxRuns, fractionOfEvents);
    reduceAll(shrinker, trials);
    return { shrinker, isMinimal: !trials.isOver };
  };

  let shortest: Reduction | undefined;
  /** The shortest candidate whose reduction ran out of runs. */
  let unfinished: Reduction | undefined;
  const shortestLength = () => (shortest === undefined ? Number.POSITIVE_INFINITY : lengthOf(shortest));
  const consider = (failing: FailingCandidate) => {
    const other = reduceFully(failing, runsPerAttempt, attemptFraction);
    if (!other.isMinimal) unfinished = shorterOf(unfinished, other);
    else shortest = shorterOf(shortest, other);
  };
  if (coarse.elements.filter(({ kind }) => kind === 'random').length <= maxRemovableDecisions) consider(start);
  if (shortestLength() > shortLength) {
    trials.allow(newSeedRuns, attemptFraction);
    const reproducible = shrinkWithNewSeeds(start, trials, onImprovement);
    // If the failure needs many faults and operations with any seed, another scenario may show it with fewer.
    if (reproducible !== undefined && countFaultsAndOperations(reproducible.schedule) <= 2 * shortLength)
      consider(reproducible);
    else if (reproducible !== undefined)
      unfinished = shorterOf(unfinished, {
        shrinker: new Shrinker(reproducible, trials, onImprovement),
        isMinimal: false,
      });
  }
  if (shortestLength() > shortLength) {
    trials.allow(runsPerAttempt, attemptFraction);
    for (const failing of findOtherFailures({ original: start, trials, shortestLength })) {
      consider(failing);
      if (shortestLength() <= shortLength) break;
      trials.allow(runsPerAttempt, attemptFraction);
    }
  }
  // No candidate became minimal within its budget, so the shortest one gets all that remains.
  if (shortest === undefined) {
    const last = reduceFully(unfinished?.shrinker.failing ?? start, runs, 1);
    shortest = last.isMinimal ? last : shorterOf(unfinished, last);
  }
  return withFewerLines(shortest, trials);
}

/**
 * Ends faults and operations at the violation. A run may go on, to see whether a missing message still comes, but the
 * failure seldom needs later faults and operations.
 */
function healedAtViolation(failing: FailingCandidate, trials: Trials): FailingCandidate {
  const { prepared, schedule, result } = failing;
  const healAtUs = result.violations[0]?.atUs ?? result.virtualUs;
  if (healAtUs >= Math.min(result.virtualUs, schedule.healAtUs ?? 0)) return failing;
  return trials.reproduce({ prepared, schedule: { ...schedule, healAtUs } }, Number.POSITIVE_INFINITY) ?? failing;
}

interface Reduction {
  readonly shrinker: Shrinker;
  /** Whether every element is needed. */
  readonly isMinimal: boolean;
}

const programPasses = {
  quick: { maxMisses: 8, splitsTiming: false },
  full: { maxMisses: 30, splitsTiming: true },
} as const;

/** The last passes take a few runs for each element, so they follow only if few elements are left. */
function reduceFailureOfPrograms(shrinker: Shrinker, trials: Trials, isQuick = false): Reduction {
  reducePrograms(shrinker, isQuick ? programPasses.quick : programPasses.full);
  if (shrinker.elements.length > (isQuick ? shortLength : maxRemovableDecisions)) return { shrinker, isMinimal: false };
  if (isQuick) {
    while (dropSingles(shrinker));
    return { shrinker, isMinimal: !trials.isOver };
  }
  dropScriptedOperations(shrinker);
  reduceTopology(shrinker);
  finish(shrinker);
  return withFewerLines({ shrinker, isMinimal: !trials.isOver }, trials);
}

/** Removes the lines of the scenario that the failure does not need. More elements may become needless then. */
function withFewerLines({ shrinker, isMinimal }: Reduction, trials: Trials): Reduction {
  const before = shrinker.failing;
  trials.allow(runsPerAttempt, 1);
  dropUnusedLines(shrinker);
  if (shrinker.failing === before) return { shrinker, isMinimal };
  while (dropSingles(shrinker));
  return { shrinker, isMinimal: isMinimal && !trials.isOver };
}

function shorterOf(one: Reduction | undefined, other: Reduction): Reduction {
  return one !== undefined && lengthOf(one) <= lengthOf(other) ? one : other;
}

function lengthOf({ shrinker }: Reduction): number {
  return shrinker.elements.length;
}

/** Repeats all passes until nothing changes. */
function reduceAll(shrinker: Shrinker, trials: Trials): void {
  dropScriptedOperations(shrinker);
  for (let size = Number.POSITIVE_INFINITY; !trials.isOver; ) {
    dropClasses(shrinker);
    readFromStartOfHistory(shrinker);
    mergePatterns(shrinker, 1, isDiskFault);
    shrinker.reduce(({ kind, link }) => kind === 'fault' && link === undefined);
    shrinker.reduce(({ kind }) => kind === 'operation');
    reduceTopology(shrinker);
    dropLinks(shrinker);
    shrinker.reduce(() => true);
    renumber(shrinker);
    mergePatterns(shrinker, 1, () => true);
    const isSmaller = dropSingles(shrinker) || dropPairs(shrinker);
    const now = shrinker.elements.length;
    if (!isSmaller && now >= size) break;
    size = now;
  }
  finish(shrinker);
}

/** Simplifies the details, and ends when each element is needed. */
function finish(shrinker: Shrinker): void {
  splitPatterns(shrinker);
  makeFaultTimesRelativeToEvents(shrinker);
  do simplify(shrinker);
  while (dropSingles(shrinker));
}

/** Removes all random decisions, then each category of elements, the largest first. */
function dropClasses(shrinker: Shrinker): void {
  shrinker.drop(shrinker.elements.filter(({ kind }) => kind === 'random'));
  for (const name of categoriesOf(shrinker, 'fault', 'random'))
    shrinker.drop(shrinker.elements.filter((element) => element.category === name));
}

/** Removes each category of elements of one link. */
function dropLinks(shrinker: Shrinker): void {
  const groups = new Map<string, (element: ScheduleElement) => boolean>();
  for (const { category: name, link } of shrinker.elements) {
    if (link !== undefined) groups.set(`${name} ${link}`, (other) => other.category === name && other.link === link);
  }
  for (const isMember of groups.values()) shrinker.drop(shrinker.elements.filter(isMember));
}

/** Removes single elements, without a limit on events. Returns whether it removed any. */
function dropSingles(shrinker: Shrinker): boolean {
  let isSmaller = false;
  for (const { name } of [...shrinker.elements].reverse()) {
    if (shrinker.isOver) break;
    if (shrinker.elements.every((element) => element.name !== name)) continue;
    if (shrinker.tryWithoutEventLimit(withoutElements(shrinker.failing.schedule, new Set([name])))) isSmaller = true;
  }
  return isSmaller;
}

/** With more elements, trying all pairs takes too long. */
const maxPairedElements = 16;

/** Removes two elements at once: one may be needed only to undo the other. Returns whether it removed any. */
function dropPairs(shrinker: Shrinker): boolean {
  const { elements } = shrinker;
  if (elements.length > maxPairedElements) return false;
  return elements.some((one, nth) => elements.slice(nth + 1).some((other) => shrinker.drop([one, other])));
}

const exactTiming: ScheduleElement = {
  kind: 'random',
  category: 'timing',
  name: 'the exact timing of this run',
};

/** A run of programs makes thousands of decisions. They count as one. */
function withTimingAsOne(all: readonly ScheduleElement[]): readonly ScheduleElement[] {
  const others = all.filter(({ kind }) => kind !== 'random');
  return others.length === all.length ? all : [...others, exactTiming];
}

function toFailure(
  { summarize }: Strategy,
  { shrinker: { failing }, isMinimal }: Reduction,
  trials: Trials,
  failure: Failure,
  original: FailingCandidate,
): ExplainedFailure | undefined {
  const { prepared, schedule } = failing;
  const describe = describeElements(failing);
  const all = elementsOf(schedule);
  const elements = (isMinimal ? all : summarize(all)).map((element): CounterexampleElement => {
    const { kind, category, name } = element;
    const verdict = isMinimal
      ? trials.verdict({ prepared, schedule: withoutElements(schedule, new Set([name])) })
      : undefined;
    return {
      kind,
      description: describe(element),
      ...(category === 'broadcast' && { isMessage: true }),
      ...(verdict !== undefined && { resultWithout: verdict }),
    };
  });
  // `handlerMs` is the short time limit of `withShortTimeLimit`.
  const { handlerMs: _, ...withOwnTimeLimit } = prepared;
  const shrunk = recordFailure(withOwnTimeLimit, schedule, failing.result, failure.toolVersion, () =>
    trials.limits.onRunProgress?.(trials.runs),
  );
  if (shrunk === undefined) return undefined;
  // `checkpoints` stay the last key of the failure file.
  const { checkpoints, ...fields } = shrunk.failure;
  const sizeBeforeShrinking = summarize(elementsOf(original.schedule)).length;
  const size = summarize(all).length;
  const counterexample = {
    elements,
    ...(size !== elements.length && { size }),
    sizeBeforeShrinking,
    runs: trials.runs,
    isMinimal,
  };
  const found = failureAsFound(failure);
  return { ...shrunk, failure: { ...fields, counterexample, found, ...(checkpoints && { checkpoints }) } };
}

/** The failure before shrinking. */
function failureAsFound(failure: Failure): FailureAsFound {
  const { found, scenario, schedule, violation, cluster, keepGoing, events, digest } = failure;
  if (found !== undefined) return found;
  return {
    scenario,
    schedule,
    violation,
    ...(cluster && { cluster }),
    ...(keepGoing && { keepGoing }),
    ...(events !== undefined && { events }),
    ...(digest !== undefined && { digest }),
  };
}
