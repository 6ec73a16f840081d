/**
 * Variations test whether a bug is fixed. One replay is not enough, because any code change can shift the timing so
 * that the recorded run misses the race. A variation is the failure's scenario with another seed: the same faults, but
 * other latencies and thread orders. Harder variations run after these, and also change the scenario.
 *
 * Variations start from the original run, not the shrunk one. A shrunk run has only the one message that hit the race,
 * so it easily misses the race after a code change.
 */

import { defined } from '../../base/assert.ts';
import { itemAt } from '../../base/lists.ts';
import { withExplanations } from '../../explain/index.ts';
import {
  type Finding,
  isUnwaived,
  type Judgement,
  judgeInvalidVariation,
  judgementOf,
  judgeRecordedRun,
  occursIn,
} from '../../judge/index.ts';
import {
  type FailureReport,
  type FinishedRun,
  findingToShow,
  type RunResult,
  withRecordedExit,
} from '../../run/index.ts';
import { isOfFault, type Schedule, scheduleOfSeed, seedOf } from '../../simulator/random/index.ts';
import {
  type ExecutedRun,
  type ExtraRunOptions,
  executePrepared,
  type PreparedScenario,
  prepareWith,
} from '../load/prepare.ts';
import { withRecordedClaims } from './current-scenario.ts';
import { asFound, type ExplainedFailure, type Failure, failureOfRun, isFoundByAdversary } from './failure.ts';
import { harderScenariosOf } from './harder-variations.ts';

export const variationCount = 8;

/**
 * Judges a run of the failure as a test of whether the bug is fixed. If the run is a variation, `varied` is the failure
 * from which it was derived.
 */
export function asRecordedRun(
  run: FinishedRun,
  failure: Failure,
  { scenario }: PreparedScenario,
  varied?: Failure,
): RunResult {
  const { schedule, violation, injectedRules = [], otherKeys = [] } = varied ?? failure;
  const { result, details } = withRecordedExit(run, failure.violation);
  const { faultRules } = details;
  const isShrunk = seedOf(schedule) === undefined;
  const hasMessages = schedule.operations?.some(({ operation }) => operation.kind === 'broadcast') !== false;
  const ofShrunk = hasMessages ? 'shrunk' : 'shrunk to probes';
  const plannedFaults = schedule.faults?.length ?? (isShrunk ? 0 : faultRules.length);
  const judgement = judgeRecordedRun(result, {
    schedule: isShrunk ? ofShrunk : 'seed',
    lacksFaults: plannedFaults > 0 && faultRules.every(({ count }) => count === 0),
    missedFault: faultRules.find(({ label, count }) => injectedRules.includes(label) && count === 0)?.label,
    isMessageUntested: isMessageUntested(violation, { result, details }),
    recorded: failure.violation,
    test: violation.test,
    otherKeys,
    known: scenario.known,
  });
  return { ...result, ...judgement };
}

function isMessageUntested(
  { kind, messageId }: Finding,
  { result, details }: Pick<ExecutedRun, 'result' | 'details'>,
): boolean {
  if (messageId === undefined) return false;
  const isUnread = kind === 'lost' && result.finalReads?.isHistoryUnchecked === true;
  return isUnread || !details.arrivedMessages.includes(messageId);
}

const seedSuffix = /-v\d+$/;

export function isVariationSeed(seed: string): boolean {
  return seedSuffix.test(seed);
}

/** Returns the seed of variation `nth` (from 1), such as `7-v2` for seed `7`. An existing suffix is replaced. */
export function variationSeed(failure: Failure, nth: number): string {
  const seed = seedOf(asFound(failure).schedule) ?? 'defaults';
  return `${seed.replace(seedSuffix, '')}-v${nth}`;
}

/** The faults of `varied`, with the failure's nth variation seed for all other decisions. */
export function variationSchedule(failure: Failure, nth: number, varied = failure): Schedule {
  return {
    ...varied.schedule,
    base: { seed: variationSeed(failure, nth) },
    overrides: varied.schedule.overrides.filter(({ decision }) => isOfFault(decision)),
  };
}

interface VariationRun extends ExecutedRun {
  readonly schedule: Schedule;
}

/** Reruns the failure with its nth variation seed. `prepared` supplies the system under test. @throws SetupError */
export function runVariation(
  failure: Failure,
  prepared: PreparedScenario,
  nth: number,
  extra: ExtraRunOptions = {},
): VariationRun {
  const [varied, own] = toVary(failure, prepared);
  const schedule = variationSchedule(failure, nth, varied);
  const ran = executePrepared(own, schedule, extra);
  const result = asRecordedRun(ran, failure, own, varied);
  return { ...ran, result, schedule };
}

/** Runs the harder variations lazily, one per iteration, with the failure's own seed. @throws SetupError */
function* harderRuns(failure: Failure, prepared: PreparedScenario): Generator<TriedVariation, void> {
  const [varied, own] = toVary(failure, prepared);
  const { schedule } = varied;
  const measure = (changed: PreparedScenario) => executePrepared(changed, schedule, { keepsTrace: true });
  for (const { change, prepared: changed } of harderScenariosOf(varied, failure.injectedRules ?? [], own, measure)) {
    if ('errors' in changed) {
      yield { ...judgeInvalidVariation(itemAt(changed.errors, 0).message), change, found: undefined };
      continue;
    }
    const ran = executePrepared(changed, schedule);
    yield asTried({ ...ran, result: asRecordedRun(ran, failure, own, varied), schedule }, failure, change);
  }
}

/** New attacks end at either bound, which is about a minute. A deep flaw shows in one of a few hundred runs. */
const maxAttacks = 1_000;
const maxAttackEvents = 3_000_000;

/**
 * Lets the adversary attack the failure's scenario with new seeds. The recorded faults have fixed times, so they miss a
 * bug whose timeouts have changed.
 */
export function* attackRuns(failure: Failure, run: (schedule: Schedule) => ExecutedRun): Iterable<VariationRun> {
  let events = 0;
  for (let nth = 1; nth <= maxAttacks && events < maxAttackEvents; nth++) {
    const schedule = scheduleOfSeed(variationSeed(failure, variationCount + nth));
    const ran = run(schedule);
    yield { ...ran, schedule };
    events += ran.result.events;
  }
}

/** Ends when a run fails. @throws SetupError */
function* newAttacks(failure: Failure, prepared: PreparedScenario): Generator<TriedVariation, void> {
  const [varied, own] = toVary(failure, prepared);
  // Another attack need not send the recorded message, or inject the recorded faults.
  const { messageId: _, ...violation } = varied.violation;
  const expected = { ...varied, violation, injectedRules: [] };
  for (const ran of attackRuns(failure, (schedule) => executePrepared(own, schedule))) {
    const result = asRecordedRun(ran, failure, own, expected);
    yield asTried({ ...ran, result }, failure, 'a new attack of the adversary');
    if (result.verdict === 'failed') return;
  }
}

/**
 * Returns the failure and scenario from which variations start: the unshrunk ones, unless a `--set` value makes the
 * unshrunk scenario invalid.
 */
function toVary(failure: Failure, prepared: PreparedScenario): readonly [Failure, PreparedScenario] {
  const found = asFound(failure);
  const asFoundScenario = prepareWith(prepared, found.scenario, prepared.sets);
  return asFoundScenario === undefined ? [failure, prepared] : [found, asFoundScenario];
}

export interface TriedVariation extends Judgement {
  /** Describes a harder variation. Undefined for an ordinary one, which changes only the seed. */
  readonly change: string | undefined;
  /** Set if the variation failed: with the recorded finding if present, or else with another one. */
  readonly found: ExplainedFailure | undefined;
  /** Undefined if the variation could not run. */
  readonly result?: RunResult;
}

/**
 * Runs the failure's variations lazily, one per iteration: first other seeds, then harder scenarios. Ends as soon as one
 * has the recorded finding. If the scenario's claims were edited, all variations run again with the recorded claims.
 *
 * @throws SetupError
 */
export function* tryVariations(failure: Failure, prepared: PreparedScenario): Generator<TriedVariation, void> {
  for (const tried of allRuns(failure, prepared)) {
    yield tried;
    if (occursIn(tried, failure.violation)) return;
  }
  const recorded = withRecordedClaims(failure, prepared);
  if (recorded === undefined) return;
  // Only the recorded key counts here, because the scenario has given up the other old claims. It counts after any
  // faults, since no other run would report it.
  for (const tried of allRuns(recorded.failure, recorded.prepared)) {
    if (!occursIn(tried, { key: failure.violation.key, faults: 'any' })) continue;
    yield { ...tried, change: 'with the recorded guarantees and time limits' };
    return;
  }
}

function asTried(ran: VariationRun, failure: Failure, change?: string): TriedVariation {
  const { result } = ran;
  const found = result.verdict === 'failed' ? explain(ran, failure) : undefined;
  return { ...judgementOf(result), change, found, result };
}

function* allRuns(failure: Failure, prepared: PreparedScenario): Generator<TriedVariation, void> {
  for (let nth = 1; nth <= variationCount; nth++) yield asTried(runVariation(failure, prepared, nth), failure);
  yield* isFoundByAdversary(failure) ? newAttacks(failure, prepared) : harderRuns(failure, prepared);
}

function explain(ran: VariationRun, recorded: Failure): ExplainedFailure {
  const report = reportOfRerun(ran, recorded);
  return { failure: failureOfRun(ran.prepared, ran.schedule, recorded.toolVersion, ran, report.finding), report };
}

/** Describes a run that `asRecordedRun` has judged as failed: by the recorded finding, or else by another one. */
function reportOfRerun(ran: ExecutedRun, { violation }: Failure): FailureReport {
  const { result } = withExplanations(ran);
  const finding = findingToShow({ findings: result.findings.filter(isUnwaived) }, violation);
  return { ...ran.explain(defined(finding, 'the finding of a failed run')), ...judgementOf(result) };
}
