/**
 * Variations test a fix. One replay cannot, because any edit can move a race out of the recorded run. A variation is the
 * failure's scenario with another seed: the same faults, but other latencies and thread orders.
 *
 * It varies the run as it was found. A shrunk run has only the one message that hit the race, and misses it after an edit.
 */
import { isAbout } from '../chaos/index.ts';
import { type Deadline, unlessAborted } from '../harness/deadline.ts';
import {
  type ExecutedRun,
  type ExtraRunOptions,
  executePrepared,
  type PreparedScenario,
  prepareWith,
  withPreferredViolationKind,
} from '../harness/prepare.ts';
import { kindsOfFindings, nameOfKind, type RunResult, signatureOf } from '../run/index.ts';
import { withVerdictOfRecordedRun } from '../run/verdict/verdict.ts';
import { classOfFault } from '../scenario/fault-catalogue.ts';
import type { KnownFinding } from '../scenario/index.ts';
import { isOfFault, type Schedule, seedOf } from '../simulator/random/index.ts';
import { asFound, type Failure, type FailureViolation, type VariationCounts } from './failure.ts';

export const variationCount = 8;

/**
 * `same`: the run has the recorded kind of finding. `new`: it has another one, which is neither recorded nor known.
 * `gone`: it shows that the recorded finding is absent. `unproven`: it shows nothing, as when a fault has missed.
 */
export type Evidence = 'same' | 'new' | 'gone' | 'unproven';

export function evidenceOf(result: RunResult, failure: Failure, { scenario }: PreparedScenario): Evidence {
  if (hasRecordedFinding(result, failure.violation)) return 'same';
  if (result.verdict === 'held') return 'gone';
  if (result.verdict === 'vacuous' || result.verdict === 'cut-short') return 'unproven';
  const isOld = (kind: string) =>
    scenario.known.some((entry) => entry.finding === nameOfKind(kind) && isAboutRun(entry, failure, result)) ||
    (failure.expect === undefined && failure.otherKinds?.includes(kind) === true);
  if (!kindsOfFindings(result).every(isOld)) return 'new';
  // A failing run may end before all messages have had their time.
  const isDecided = result.counts.excused.every(({ reason }) => reason !== 'unfinished' && reason !== 'stuck');
  return isDecided && result.verdict === 'violated' ? 'gone' : 'unproven';
}

/** A run without situations has only classes of faults. */
function isAboutRun(entry: KnownFinding, { situations }: Failure, { faults }: RunResult): boolean {
  if (situations !== undefined) return situations.some((cell) => isAbout(entry, cell));
  const isOfClass = (fault: string) => entry.class !== undefined && classOfFault(fault) === entry.class;
  return entry.program === undefined && [...faults.keys()].some(isOfClass);
}

function hasRecordedFinding(result: RunResult, { signature, kind }: FailureViolation): boolean {
  if (signatureOf(result) === signature) return true;
  if (kind !== undefined) return kindsOfFindings(result).includes(kind);
  return result.violations.some(({ property, check }) => `${property}/${check}` === signature);
}

/** `nth` counts from 1. A failure of a variation has the same variations as the failure that it came from. */
export function variationSeed(failure: Failure, nth: number): string {
  const seed = seedOf(asFound(failure).schedule) ?? 'defaults';
  return `${seed.replace(/-v\d$/, '')}-v${nth}`;
}

export interface VariationRun extends ExecutedRun {
  readonly schedule: Schedule;
  readonly evidence: Evidence;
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
  const ran = executePrepared(
    withPreferredViolationKind({ ...own, situations: failure.situations }, varied.violation),
    schedule,
    options,
  );
  const result = withVerdictOfRecordedRun(ran.result, varied.schedule, ran.execution.nemesis, varied.struckFaults);
  return { ...ran, result, schedule, evidence: evidenceOf(result, varied, own) };
}

/** Whether a run of the failure continues after a violation. A known finding must not hide the recorded one. */
export function keepsGoing({ keepGoing }: Failure, { scenario }: PreparedScenario): boolean {
  return keepGoing === true || scenario.known.length > 0;
}

export function countsOf(all: readonly Evidence[]): VariationCounts {
  const failed = all.filter((evidence) => evidence === 'same').length;
  return { counted: failed + all.filter((evidence) => evidence === 'gone').length, failed };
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
  const all: Evidence[] = [];
  for (let nth = 1; nth <= variationCount && !deadline?.hasPassed; nth++) {
    const poll = () => {
      onProgress?.(nth);
      deadline?.abortIfPassed();
    };
    const ran = unlessAborted(() => runVariation(failure, prepared, nth, { keepsTrace: false, onProgress: poll }));
    if (ran !== undefined) all.push(ran.evidence);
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
