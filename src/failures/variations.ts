/**
 * Variations test whether a bug is fixed. One replay is not enough, because any code change can shift the timing so
 * that the recorded run misses the race. A variation is the failure's scenario with another seed: the same faults, but
 * other latencies and thread orders. Harder variations run after these, and also change the scenario.
 *
 * Variations start from the original run, not the shrunk one. A shrunk run has only the one message that hit the race,
 * so it easily misses the race after a code change.
 */

import { assert } from '../base/assert.ts';
import type { FindingKey } from '../contract/finding-key.ts';
import { type Deadline, unlessAborted } from '../harness/deadline.ts';
import {
  type ExecutedRun,
  type ExtraRunOptions,
  executePrepared,
  type PreparedScenario,
  prepareWith,
  withLeadingKey,
} from '../harness/prepare.ts';
import { countsOfVariations, type Finding, type Judgement, judgementOf, judgeRecordedRun } from '../judge/index.ts';
import type { RunResult } from '../run/index.ts';
import { isOfFault, type Schedule, seedOf } from '../simulator/random/index.ts';
import { asFound, type Failure } from './failure.ts';
import { harderScenariosOf } from './harder-variations.ts';

export const variationCount = 8;

/**
 * Judges a run of the failure as a test of whether the bug is fixed. If the run is a variation, `varied` is the failure
 * from which it was derived.
 */
export function asRecordedRun(
  { result, details }: Pick<ExecutedRun, 'result' | 'details'>,
  failure: Failure,
  { scenario }: PreparedScenario,
  varied?: Failure,
): RunResult {
  const { schedule, violation, injectedRules = [], otherKeys = [] } = varied ?? failure;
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
    isVariation: varied !== undefined,
    key: failure.violation.key,
    test: violation.test,
    otherKeys,
    shownBefore: failure.expect === 'passed' ? [] : keysShownBefore(failure),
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

/**
 * The keys of the other findings that occurred before any fix: in the recorded run, the unshrunk run and variations.
 */
export function keysShownBefore({ otherKeys = [], found, variations }: Failure): readonly FindingKey[] {
  const ofVariations = variations?.others.map(({ key }) => key) ?? [];
  return [...otherKeys, ...(found?.otherKeys ?? []), ...ofVariations];
}

/** Whether all variations were run before any fix, so that there are counts to compare a fix with. */
export function hasBaseline({ variations, harderKeys }: Failure): boolean {
  return variations?.tried === variationCount && harderKeys !== undefined;
}

/** Returns the seed of variation `nth` (from 1), such as `7-v2` for seed `7`. An existing suffix is replaced. */
export function variationSeed(failure: Failure, nth: number): string {
  const seed = seedOf(asFound(failure).schedule) ?? 'defaults';
  return `${seed.replace(/-v\d$/, '')}-v${nth}`;
}

export interface VariationRun extends ExecutedRun {
  readonly schedule: Schedule;
  /** How a harder variation differs from the failure. */
  readonly change?: string;
}

/** Reruns the failure with its nth variation seed. `prepared` supplies the system under test. @throws SetupError */
export function runVariation(
  failure: Failure,
  prepared: PreparedScenario,
  nth: number,
  extra: ExtraRunOptions = {},
): VariationRun {
  const [varied, own] = toVary(failure, prepared);
  const schedule: Schedule = {
    ...varied.schedule,
    base: { seed: variationSeed(failure, nth) },
    overrides: varied.schedule.overrides.filter(({ decision }) => isOfFault(decision)),
  };
  const options = { ...extra, keepGoing: keepsGoing(varied, own) };
  const ran = executePrepared(withLeadingKey(own, varied.violation), schedule, options);
  const result = asRecordedRun(ran, failure, own, varied);
  return { ...ran, result, schedule };
}

/** Runs the harder variations lazily, one per iteration, with the failure's own seed. @throws SetupError */
export function* harderRuns(
  failure: Failure,
  prepared: PreparedScenario,
  extra: ExtraRunOptions = {},
): Generator<VariationRun, void> {
  const [varied, own] = toVary(failure, prepared);
  const { schedule } = varied;
  const options = { ...extra, keepGoing: keepsGoing(varied, own) };
  const measure = (changed: PreparedScenario) => executePrepared(changed, schedule, { ...options, keepsTrace: true });
  // In these runs, also tolerate the findings that the unfixed code already had in its harder variations.
  const judged = {
    ...failure,
    otherKeys: [failure.otherKeys ?? [], failure.harderKeys ?? []].flat(),
  };
  for (const { change, prepared: changed } of harderScenariosOf(varied, failure.injectedRules ?? [], own, measure)) {
    const ran = executePrepared(withLeadingKey(changed, varied.violation), schedule, options);
    yield { ...ran, result: asRecordedRun(ran, judged, own, varied), schedule, change };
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

/** Whether a rerun continues after a violation. It must if a known finding could end it before the recorded one. */
export function keepsGoing({ keepGoing }: Failure, { scenario }: PreparedScenario): boolean {
  return keepGoing === true || scenario.known.length > 0;
}

/**
 * Runs the variations of an unfixed failure and adds their counts to it. At the deadline, it adds the counts so far.
 *
 * @throws SetupError
 */
export function withVariationCounts(
  failure: Failure,
  prepared: PreparedScenario,
  { deadline, onProgress }: { readonly deadline?: Deadline | undefined; readonly onProgress?: (nth: number) => void },
): Failure {
  // A missing digest means that the run exceeded a limit, such as on wall time. Each variation could take as long.
  if (hasBaseline(failure) || failure.digest === undefined) return failure;
  const all: Judgement[] = [];
  const harder: Judgement[] = [];
  const poll = () => {
    onProgress?.(all.length + harder.length + 1);
    deadline?.abortIfPassed();
  };
  const isComplete = unlessAborted(() => {
    for (let nth = 1; nth <= variationCount; nth++) {
      poll();
      all.push(judgementOf(runVariation(failure, prepared, nth, { onProgress: poll }).result));
    }
    for (const { result } of harderRuns(failure, prepared, { onProgress: poll })) harder.push(judgementOf(result));
    return true;
  });
  assert(harder.length === 0 || all.length === variationCount, 'harder variations follow all ordinary ones');
  if (!isComplete && all.length <= (failure.variations?.tried ?? 0)) return failure;
  // Keep `checkpoints` as the last key in the failure file.
  const { checkpoints, ...fields } = failure;
  const { key } = failure.violation;
  const harderKeys = countsOfVariations(harder, key).others.map((other) => other.key);
  const variations = countsOfVariations(all, key);
  // `readFailure` rejects a file in which more variations failed than were counted.
  assert(variations.failed <= variations.counted, 'each failed variation is counted');
  return {
    ...fields,
    variations,
    ...(isComplete && { harderKeys }),
    ...(checkpoints && { checkpoints }),
  };
}
