/**
 * Variations test a fix. One replay cannot, because any edit can move a race out of the recorded run. A variation is the
 * failure's scenario with another seed: the same faults, but other latencies and thread orders. Harder variations
 * follow them, and change the scenario.
 *
 * It varies the run as it was found. A shrunk run has only the one message that hit the race, and misses it after an edit.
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
 * The result of a run of the failure, judged as a test of its fix. For a variation, `varied` is the failure whose run it
 * varies.
 */
export function asRecordedRun(
  { result, details, controls }: Pick<ExecutedRun, 'result' | 'details' | 'controls'>,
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
    controls,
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

/** The other keys that the code with the bug has shown: in the recorded run, as found, and in variations. */
export function keysShownBefore({ otherKeys = [], found, variations }: Failure): readonly FindingKey[] {
  const ofVariations = variations?.others.map(({ key }) => key) ?? [];
  return [...otherKeys, ...(found?.otherKeys ?? []), ...ofVariations];
}

/** Whether all variations have run with the code that has the bug. */
export function hasBaseline({ variations, harderKeys }: Failure): boolean {
  return variations?.tried === variationCount && harderKeys !== undefined;
}

/** `nth` counts from 1. A failure of a variation has the same variations as the failure that it came from. */
export function variationSeed(failure: Failure, nth: number): string {
  const seed = seedOf(asFound(failure).schedule) ?? 'defaults';
  return `${seed.replace(/-v\d$/, '')}-v${nth}`;
}

export interface VariationRun extends ExecutedRun {
  readonly schedule: Schedule;
  /** How a harder variation differs from the failure. */
  readonly change?: string;
}

/** `prepared` is the scenario of the failure, or any other with the same system. @throws SetupError */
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
  const options = { ...extra, keepGoing: keepsGoing(varied, own), defersControls: true };
  const ran = executePrepared(withLeadingKey(own, varied.violation), schedule, options);
  const result = asRecordedRun(ran, failure, own, varied);
  return { ...ran, result, schedule };
}

/** Makes each run when it is asked for. They keep the failure's seed. @throws SetupError */
export function* harderRuns(
  failure: Failure,
  prepared: PreparedScenario,
  extra: ExtraRunOptions = {},
): Generator<VariationRun, void> {
  const [varied, own] = toVary(failure, prepared);
  const { schedule } = varied;
  const options = { ...extra, keepGoing: keepsGoing(varied, own), defersControls: true };
  const measure = (changed: PreparedScenario) => executePrepared(changed, schedule, { ...options, keepsTrace: true });
  // A finding that the old code had only in these runs exempts none in the others.
  const judged = {
    ...failure,
    otherKeys: [failure.otherKeys ?? [], failure.harderKeys ?? []].flat(),
  };
  for (const { change, prepared: changed } of harderScenariosOf(varied, failure.injectedRules ?? [], own, measure)) {
    const ran = executePrepared(withLeadingKey(changed, varied.violation), schedule, options);
    yield { ...ran, result: asRecordedRun(ran, judged, own, varied), schedule, change };
  }
}

/** The failure as it was found, with its scenario. A value of `--set` may fit only the shrunk one. */
function toVary(failure: Failure, prepared: PreparedScenario): readonly [Failure, PreparedScenario] {
  const found = asFound(failure);
  const asFoundScenario = prepareWith(prepared, found.scenario, prepared.sets);
  return asFoundScenario === undefined ? [failure, prepared] : [found, asFoundScenario];
}

/** Whether a run of the failure continues after a violation. A known finding must not hide the recorded one. */
export function keepsGoing({ keepGoing }: Failure, { scenario }: PreparedScenario): boolean {
  return keepGoing === true || scenario.known.length > 0;
}

/**
 * Adds the counts of variations to a failure whose bug is not fixed yet. At the deadline, it adds those so far.
 *
 * @throws SetupError
 */
export function withVariationCounts(
  failure: Failure,
  prepared: PreparedScenario,
  { deadline, onProgress }: { readonly deadline?: Deadline | undefined; readonly onProgress?: (nth: number) => void },
): Failure {
  // Without a digest, each run would last until a limit of wall time.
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
  // `checkpoints` stay the last key of the failure file.
  const { checkpoints, ...fields } = failure;
  const { key } = failure.violation;
  const harderKeys = countsOfVariations(harder, key).others.map((other) => other.key);
  const variations = countsOfVariations(all, key);
  // `readFailure` would reject the file otherwise.
  assert(variations.failed <= variations.counted, 'each failed variation is counted');
  return {
    ...fields,
    variations,
    ...(isComplete && { harderKeys }),
    ...(checkpoints && { checkpoints }),
  };
}
