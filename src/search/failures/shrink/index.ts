/**
 * Shrinks a failure to the few elements that it needs, deterministically and in a bounded number of runs. It can be
 * stopped at any time: each smaller run is a complete failure, and shrinking that failure continues the work.
 */

import { explainFinding, withExplanation, withExplanations } from '../../../explain/index.ts';
import { endsAtRealLimit, traceOf } from '../../../run/index.ts';
import { type PreparedScenario, scenarioForSchedule, withShortTimeLimit } from '../../load/prepare.ts';
import { isCodeChanged } from '../changes.ts';
import {
  type CounterexampleElement,
  type ExplainedFailure,
  type Failure,
  type FailureAsFound,
  failureOfRun,
  lastEventOf,
} from '../failure.ts';
import { describeElements } from './describe-elements.ts';
import { isChoice, type ScheduleElement } from './elements.ts';
import { runsWithFewerUsers } from './fewer-users.ts';
import { runsWithShorterAttack } from './shorter-attack.ts';
import { Shrinker } from './shrinker.ts';
import { smallClusters } from './smaller-scenario.ts';
import { withTestAlone } from './test-alone.ts';
import { type FailingRun, type TrialLimits, Trials } from './trials.ts';

/** The smallest failure so far. */
export interface ShrinkProgress {
  /** The number of remaining faults and operations, plus one if other random choices, such as latencies, remain. */
  readonly elements: number;
  readonly choices: number;
  readonly events: number;
  readonly runs: number;
  /** Returns the current failure, which can be saved, replayed and shrunk further. */
  failure(): Failure;
}

export interface ShrinkOptions {
  /** The maximum number of runs. Default: 2,000. */
  readonly runs?: number | undefined;
  /** Called for each smaller failure. */
  readonly progress?: ((input: ShrinkProgress) => void) | undefined;
}

type ShrinkSettings = ShrinkOptions & TrialLimits;

/**
 * Returns the shrunk failure, or undefined if the run no longer fails in the same way. If the deadline aborts the first
 * run, returns `failure` unchanged.
 */
export function shrink(given: PreparedScenario, failure: Failure, settings: ShrinkSettings = {}): Failure | undefined {
  return shrinkRun(given, failure, settings)?.failure ?? (settings.deadline?.hasPassed ? failure : undefined);
}

/**
 * Like `shrink`, but also returns a report from the trace of the last trial. `describeFailures` adds states and source
 * lines. Undefined if no run failed in the same way.
 */
export function shrinkAndExplain(
  given: PreparedScenario,
  failure: Failure,
  settings: ShrinkSettings,
): ExplainedFailure | undefined {
  const shrunk = shrinkRun(given, failure, settings);
  if (shrunk === undefined) return undefined;
  const { result, details, violation } = withExplanations(shrunk.run);
  const report = explainFinding(traceOf(details), result, violation, shrunk.failure.counterexample?.isMinimal);
  return { failure: shrunk.failure, report };
}

function shrinkRun(given: PreparedScenario, recorded: Failure, settings: ShrinkSettings) {
  const prepared = scenarioForSchedule(given, recorded.schedule);
  // Every run with a handler that never returns takes as long as the time limit.
  const isEndless = endsAtRealLimit(recorded.violation);
  const trials = new Trials(recorded, settings);
  const original = isEndless ? withShortTimeLimit(prepared) : prepared;
  const alone = withTestAlone(original, recorded, trials);
  const failure = alone?.failure ?? recorded;
  const smallerRuns = runsWithFewerUsers(alone?.run.prepared ?? original, failure.schedule, trials);
  const smallerStart = smallerRuns.next().value ?? alone?.run;
  let first = smallerStart ?? firstRun(original, failure, trials);
  if (first === undefined) return undefined;
  // Shrinking works on an explicit schedule, which does not check each test separately. It misses a finding if a later
  // test repairs the damage. In that case, return the failure unshrunk.
  const needsTests = first.result.tests.length > 1 && trials.reproduce(first) === undefined;
  if (needsTests) return { run: first, failure };
  const sizeBeforeShrinking = failure.counterexample?.sizeBeforeShrinking ?? withTimingAsOne(first.elements).length;
  const failureOf = (run: FailingRun, verdictWithout?: Shrinker['verdictWithout'], values: readonly string[] = []) =>
    shrunkFailureOf(run, failure, {
      sizeBeforeShrinking,
      runs: trials.runs,
      verdictWithout,
      ...(values.length > 0 && { values }),
    });
  const onImprovement = (run: FailingRun) =>
    settings.progress?.({
      elements: withTimingAsOne(run.elements).length,
      choices: run.elements.filter(isChoice).length,
      events: run.result.events,
      runs: trials.runs,
      failure: () => failureOf(run),
    });
  if (smallerStart !== undefined) onImprovement(smallerStart);
  for (const smaller of smallerRuns) {
    first = smaller;
    onImprovement(smaller);
  }
  const schedule = first.prepared === original ? failure.schedule : first.schedule;
  for (const smaller of runsWithShorterAttack(first, schedule, trials)) {
    first = smaller;
    onImprovement(smaller);
  }
  const shrinker = new Shrinker(first, trials, onImprovement);
  const isMinimal = shrinker.run();
  const run = isEndless ? withOwnTimeLimit(shrinker.best, failure, settings) : shrinker.best;
  if (run === undefined) return undefined;
  const verdictWithout = isMinimal ? (name: string) => shrinker.verdictWithout(name) : undefined;
  return { run, failure: failureOf(run, verdictWithout, shrinker.neededValues()) };
}

/** A run with more events than this takes most of a minute, and its recorded decisions may not fit into memory. */
const hugeRunEvents = 200_000;

/**
 * Finds the run from which shrinking starts. Most failures of a huge cluster need few clients, so small clusters are
 * tried first, for at most as many events as the original run had.
 */
function firstRun(prepared: PreparedScenario, failure: Failure, trials: Trials): FailingRun | undefined {
  const events = lastEventOf(failure);
  const hasUsers = prepared.scenario.programs?.some(({ users }) => users !== undefined) === true;
  for (const candidate of events > hugeRunEvents && !hasUsers ? smallClusters(prepared) : []) {
    if (trials.events > events) break;
    const run = trials.reproduce(candidate);
    if (run !== undefined) return run;
  }
  return trials.reproduce({ prepared, schedule: failure.schedule });
}

function withOwnTimeLimit({ prepared, schedule }: FailingRun, failure: Failure, limits: TrialLimits) {
  const { handlerMs: _, ...own } = prepared;
  return new Trials(failure, limits).reproduce({ prepared: own, schedule });
}

const exactTiming: ScheduleElement = { kind: 'random', category: 'timing', name: 'the exact timing of this run' };

/** Replaces the thousands of random choices of a run with one element that stands for all of them. */
function withTimingAsOne(all: readonly ScheduleElement[]): readonly ScheduleElement[] {
  const others = all.filter(({ kind }) => kind !== 'random');
  return others.length === all.length ? all : [...others, exactTiming];
}

interface Effort {
  readonly sizeBeforeShrinking: number;
  readonly runs: number;
  readonly values?: readonly string[];
  /** Returns how the run ends without a given element. Undefined unless every element is known to be needed. */
  readonly verdictWithout: Shrinker['verdictWithout'] | undefined;
}

function shrunkFailureOf(run: FailingRun, original: Failure, { verdictWithout, ...effort }: Effort): Failure {
  const describe = describeElements(run);
  const isMinimal = verdictWithout !== undefined;
  const counted = withTimingAsOne(run.elements);
  const elements = (isMinimal ? run.elements : counted).map((element): CounterexampleElement => {
    const resultWithout = verdictWithout?.(element.name);
    return {
      kind: element.kind,
      description: describe(element),
      ...(element.category === 'broadcast' && { isMessage: true }),
      ...(resultWithout !== undefined && { resultWithout }),
    };
  });
  const size = counted.length;
  const counterexample = { elements, ...(size !== elements.length && { size }), ...effort, isMinimal };
  const finding = withExplanation(run.trace, run.violation);
  // Keep `checkpoints` as the last key in the failure file.
  const { checkpoints, ...fields } = failureOfRun(run.prepared, run.schedule, original.toolVersion, run, finding);
  // Keep the original run's file hashes, because it may have read more files. Drop them if the code has changed since.
  const isSameCode = !isCodeChanged(original, run.prepared);
  const files = isSameCode && original.files ? { ...original.files, ...fields.files } : fields.files;
  const folders = isSameCode && original.folders ? { ...original.folders, ...fields.folders } : fields.folders;
  return {
    ...fields,
    ...(files && { files }),
    ...(folders && { folders }),
    counterexample,
    found: failureAsFound(original),
    ...(original.sharedRunDigest && { sharedRunDigest: original.sharedRunDigest }),
    ...(checkpoints && { checkpoints }),
  };
}

function failureAsFound(failure: Failure): FailureAsFound {
  const {
    found,
    scenario,
    schedule,
    violation,
    otherKeys,
    injectedRules,
    cluster,
    stoppedAt,
    events,
    cutOffEvent,
    digest,
  } = failure;
  if (found !== undefined) return found;
  return {
    scenario,
    schedule,
    violation,
    ...(otherKeys && { otherKeys }),
    ...(injectedRules && { injectedRules }),
    ...(cluster && { cluster }),
    ...(stoppedAt && { stoppedAt }),
    ...(events !== undefined && { events }),
    ...(cutOffEvent !== undefined && { cutOffEvent }),
    ...(digest !== undefined && { digest }),
  };
}
