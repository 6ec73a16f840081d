/**
 * Shrinks a failure to the few elements that it needs, deterministically and in a bounded number of runs. It can be
 * stopped at any time: each smaller run is a complete failure, and shrinking that failure continues the work.
 */

import { assert } from '../../../base/assert.ts';
import { explainFinding } from '../../../explain/index.ts';
import { endsAtRealLimit, type System, traceOf } from '../../../run/index.ts';
import { withoutPercentiles } from '../../../scenario/deadlines.ts';
import type { Case } from '../../../scenario/index.ts';
import type { PreparedScenario } from '../../load/prepare.ts';
import { type ExplainedFailure, type Failure, lastEventOf, missesPercentile, withNeedsOf } from '../failure.ts';
import { withRoomsInCase } from '../migration.ts';
import { type CandidateLimits, CandidateRunner, type FailingRun } from './candidate-runner.ts';
import { withFewerFaults } from './fewer-faults.ts';
import { withFewerTests } from './fewer-tests.ts';
import { runsWithFewerUsers } from './fewer-users.ts';
import { isSimpler } from './measure.ts';
import { Results, type ShrinkProgress } from './results.ts';
import { shorterAttacks } from './shorter-attack.ts';
import { withShorterWorkload } from './shorter-workload.ts';
import { Shrinker } from './shrinker.ts';
import { smallClusters } from './smaller-cluster.ts';
import { withSmallerWorld } from './smaller-world.ts';

export type { ShrinkProgress };

export interface ShrinkOptions {
  /** The maximum number of runs. Default: 2,000. */
  readonly runs?: number | undefined;
  /** Called for each smaller failure. */
  readonly progress?: ((input: ShrinkProgress) => void) | undefined;
}

interface ShrinkSettings extends ShrinkOptions, CandidateLimits {
  /** Called for each failure with fewer tests, a smaller world or a shorter workload. Those come first, and list no elements yet. */
  readonly onShorter?: ((failure: Failure) => void) | undefined;
}

/**
 * Returns the shrunk failure, or undefined if the run no longer fails in the same way. Returns `failure` itself if
 * shrinking has found no simpler case that fits into a file.
 */
export function shrink(system: PreparedScenario, failure: Failure, settings: ShrinkSettings = {}): Failure | undefined {
  return shrinkRun(system, failure, settings)?.failure ?? (settings.deadline?.hasPassed ? failure : undefined);
}

/** Only a failure that was shrunk has a `report`. */
export type ShrinkResult = Pick<ExplainedFailure, 'failure'> & Partial<ExplainedFailure>;

/**
 * Like `shrink`, but also returns a report from the trace of the last candidate. `describeFailures` adds states and
 * source lines. Undefined if no run failed in the same way.
 */
export function shrinkAndExplain(
  system: PreparedScenario,
  given: Failure,
  settings: ShrinkSettings,
): ShrinkResult | undefined {
  const shrunk = shrinkRun(system, given, settings);
  if (shrunk?.run === undefined) return shrunk;
  const { failure } = shrunk;
  const { result, details, violation } = shrunk.run;
  return { failure, report: withNeedsOf(failure, explainFinding(traceOf(details), result, violation)) };
}

function shrinkRun(
  system: PreparedScenario,
  stored: Failure,
  settings: ShrinkSettings,
): ReturnType<Results['final']> | undefined {
  const whole = withRoomsInCase(stored, system);
  const runner = new CandidateRunner(system, whole, settings);
  if (missesPercentile(whole.finding)) {
    const failure = withFewerFaults(system, whole, runner, settings.onShorter);
    return failure && { failure };
  }
  const given = whole.case.deadlines.percentiles ? { ...whole, case: withoutPercentiles(whole.case) } : whole;
  const started = start(system, given, runner, settings);
  if (started === undefined) return undefined;
  const { shrinker, results } = started;
  if (shrinker === undefined) return results.final();
  const rules = (given.attack ?? given.case).faults;
  for (const attack of shorterAttacks(shrinker.best, rules, runner))
    shrinker.consider(runner.reproduce({ case: attack }));
  const isMinimal = shrinker.run();
  results.finish(shrinker, isMinimal);
  if (endsAtRealLimit(given.finding)) {
    const { handlerMs } = given.case.limits;
    results.repeat((saved) =>
      new CandidateRunner(system, given, settings).reproduce({ case: withHandlerLimit(saved, handlerMs) }),
    );
  }
  return results.final();
}

/**
 * The time limit of a handler while a failure with an endless handler is shrunk. Each of its candidates takes this
 * long.
 */
const shortHandlerMs = 400;

/**
 * Finds the first run, with as few tests and clients as possible. Returns undefined if the failure does not occur, and
 * no shrinker if it does not occur with recorded actions.
 */
function start(
  system: PreparedScenario,
  given: Failure,
  runner: CandidateRunner,
  { progress, onShorter }: ShrinkSettings,
) {
  const isEndless = endsAtRealLimit(given.finding);
  const fewer = isEndless ? undefined : withFewerTests(system, given, runner);
  if (fewer !== undefined) onShorter?.(fewer.failure);
  const bisected = () =>
    withShorterWorkload(system, withSmallerWorld(system, given, runner, onShorter), runner, onShorter);
  const failure = fewer?.failure ?? (isEndless ? given : bisected());
  const { handlerMs } = failure.case.limits;
  const whole = isEndless ? withHandlerLimit(failure.case, Math.min(handlerMs, shortHandlerMs)) : failure.case;
  const results = new Results(system, failure, runner, progress);
  let first: FailingRun | undefined;
  for (first of runsOfFewerClients(system, whole, lastEventOf(failure), runner)) results.add(first);
  if (first === undefined) {
    const found = fewer?.run ?? runner.reproduceAsGiven({ case: whole });
    if (found === undefined) return failure.case === given.case ? undefined : { results, shrinker: undefined };
    results.startAt(found);
    first = runner.asRecorded(found);
  }
  return { results, shrinker: first && new Shrinker(first, runner, (simpler) => results.add(simpler)) };
}

/** A run with more events than this takes most of a minute. */
const hugeRunEvents = 200_000;

/**
 * The cost of every later run grows with the number of clients. Most failures of a huge cluster need few of them, so small
 * clusters are tried first, for at most as many events as the whole one has.
 */
function* runsOfFewerClients(
  system: System,
  whole: Case,
  events: number,
  runner: CandidateRunner,
): Generator<FailingRun> {
  if (system.scenario.programs?.some(({ users }) => users !== undefined)) {
    return yield* runsWithFewerUsers(system, whole, runner);
  }
  for (const small of events > hugeRunEvents ? smallClusters(system, whole) : []) {
    if (runner.events > events || runner.hasUsed(0.5)) return;
    assert(isSimpler(system, small, whole), 'a smaller cluster is simpler');
    const run = runner.reproduce({ case: small });
    if (run !== undefined) return yield run;
  }
}

function withHandlerLimit(given: Case, handlerMs: number): Case {
  return { ...given, limits: { ...given.limits, handlerMs } };
}
