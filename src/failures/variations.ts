/**
 * Variations test a fix. One replay cannot, because any edit can move a race out of the recorded run. A variation is the
 * failure's scenario with another seed: the same faults, but other latencies and thread orders.
 *
 * It varies the run as it was found. A shrunk run has only the one message that hit the race, and misses it after an edit.
 */

import { type Deadline, unlessAborted } from '../harness/deadline.ts';
import {
  type ExecutedRun,
  type ExtraRunOptions,
  executePrepared,
  type PreparedScenario,
  prepareWith,
  withLeadingSignature,
} from '../harness/prepare.ts';
import {
  type JudgedFinding,
  type Judgement,
  judgeRecordedRun,
  kindOfFinding,
  knownWaiver,
  type Waiver,
} from '../judge/index.ts';
import type { RunResult } from '../run/index.ts';
import type { RunViolation } from '../run/result.ts';
import { isOfFault, type Schedule, seedOf } from '../simulator/random/index.ts';
import { asFound, type Failure, type FailureViolation, type VariationCounts } from './failure.ts';

export const variationCount = 8;

/**
 * The result of a run of the failure, judged as a test of its fix. A finding has a waiver if the scenario knows it, or
 * the recorded run had it too. `struckFaults` must happen again.
 */
export function asRecordedRun(
  { result, execution }: Pick<ExecutedRun, 'result' | 'execution'>,
  failure: Failure,
  { scenario }: PreparedScenario,
  struckFaults: readonly string[] = [],
): RunResult {
  const { schedule } = failure;
  const { faultCounts, labels } = execution.nemesis;
  const recordedKinds = result.violations.filter((each) => isRecorded(each, failure.violation)).map(kindOfFinding);
  const waiverOf = (finding: JudgedFinding): Waiver | null => {
    const { kind } = finding;
    if (recordedKinds.includes(kind)) return null;
    const known = knownWaiver(scenario.known, finding);
    if (known !== null) return known;
    const wasRecorded = failure.expect === undefined && failure.otherKinds?.includes(kind) === true;
    return wasRecorded ? { by: 'recorded' } : null;
  };
  const isShrunk = seedOf(schedule) === undefined;
  const hasMessages = schedule.operations?.some(({ operation }) => operation.kind === 'broadcast') !== false;
  const ofShrunk = hasMessages ? 'shrunk' : 'shrunk to probes';
  const plannedFaults = schedule.faults?.length ?? (isShrunk ? 0 : faultCounts.length);
  const judgement = judgeRecordedRun(result, {
    schedule: isShrunk ? ofShrunk : 'seed',
    lacksFaults: plannedFaults > 0 && faultCounts.every((count) => count === 0),
    missedFault: labels.find((label, rule) => struckFaults.includes(label) && faultCounts[rule] === 0),
    waiverOf,
  });
  return { ...result, ...judgement };
}

export function hasRecordedFinding({ violations }: Pick<RunResult, 'violations'>, { violation }: Failure): boolean {
  return violations.some((each) => isRecorded(each, violation));
}

export function isRecorded({ signature }: RunViolation, recorded: FailureViolation): boolean {
  return signature === recorded.signature;
}

/** `nth` counts from 1. A failure of a variation has the same variations as the failure that it came from. */
export function variationSeed(failure: Failure, nth: number): string {
  const seed = seedOf(asFound(failure).schedule) ?? 'defaults';
  return `${seed.replace(/-v\d$/, '')}-v${nth}`;
}

export interface VariationRun extends ExecutedRun {
  readonly schedule: Schedule;
  readonly hasRecordedFinding: boolean;
}

/** `prepared` is the scenario of the failure, or any other with the same system. @throws SetupError */
export function runVariation(
  failure: Failure,
  prepared: PreparedScenario,
  nth: number,
  extra: ExtraRunOptions = {},
): VariationRun {
  const found = asFound(failure);
  // A value of `--set` may fit only the shrunk scenario.
  const asFoundScenario = prepareWith(prepared, found.scenario, prepared.sets);
  const [varied, own] = asFoundScenario === undefined ? [failure, prepared] : [found, asFoundScenario];
  const schedule: Schedule = {
    ...varied.schedule,
    base: { seed: variationSeed(failure, nth) },
    overrides: varied.schedule.overrides.filter(({ decision }) => isOfFault(decision)),
  };
  const options = { ...extra, keepGoing: keepsGoing(varied, own) };
  const ran = executePrepared(withLeadingSignature(own, varied.violation), schedule, options);
  const result = asRecordedRun(ran, varied, own, varied.struckFaults);
  return { ...ran, result, schedule, hasRecordedFinding: hasRecordedFinding(result, varied) };
}

/** Whether a run of the failure continues after a violation. A known finding must not hide the recorded one. */
export function keepsGoing({ keepGoing }: Failure, { scenario }: PreparedScenario): boolean {
  return keepGoing === true || scenario.known.length > 0;
}

/** One variation that has run. */
export interface CountedVariation {
  readonly result: Judgement;
  readonly hasRecordedFinding: boolean;
}

export function countsOf(all: readonly CountedVariation[]): VariationCounts {
  const failed = all.filter((variation) => variation.hasRecordedFinding).length;
  const held = all.filter(({ result }) => result.verdict === 'held').length;
  return { counted: failed + held, failed };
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
  // Without a digest, each run would last until a limit of real time.
  if (failure.variations !== undefined || failure.digest === undefined) return failure;
  const all: CountedVariation[] = [];
  for (let nth = 1; nth <= variationCount && !deadline?.hasPassed; nth++) {
    const poll = () => {
      onProgress?.(nth);
      deadline?.abortIfPassed();
    };
    const ran = unlessAborted(() => runVariation(failure, prepared, nth, { onProgress: poll }));
    if (ran !== undefined) all.push({ result: ran.result, hasRecordedFinding: ran.hasRecordedFinding });
  }
  if (all.length === 0) return failure;
  // `checkpoints` stay the last key of the failure file.
  const { checkpoints, ...fields } = failure;
  return { ...fields, variations: countsOf(all), ...(checkpoints && { checkpoints }) };
}

/**
 * Whether `countedNow` variations without the finding could well be luck: the one-sided p-value of Fisher's exact test
 * exceeds 5%. With eight variations before and after, at least four must have failed before.
 */
export function isWeakEvidence(before: VariationCounts | undefined, countedNow: number): boolean {
  if (before === undefined) return true;
  // The probability that all failures fall among the earlier runs, if the change has no effect.
  let pValue = 1;
  for (let nth = 0; nth < before.failed; nth++) pValue *= (before.counted - nth) / (before.counted + countedNow - nth);
  return pValue > 0.05;
}
