/**
 * Decides whether a code change has introduced the findings of one run, by comparing the change with its base revision,
 * as CIFuzz does. Both revisions run the same script, and the judge compares how strongly each shows a finding's
 * symptom, for example how many messages each loses (`symptom.ts`). A run is requested only when its result is needed.
 */
import { type FindingKey, includesKey } from '../contract/finding-key.ts';
import type { BaseComparison, SideCounts } from './comparison.ts';
import {
  type Experiment,
  firstRecurrence,
  isWorse,
  maxVariations,
  type Observations,
  type Observed,
  runSeries,
  type Series,
} from './series.ts';
import { type Finding, type Judgement, type OpenQuestion, waive } from './verdict.ts';

/** The ways to compare one symptom. Invariant: runs are cached, so asking for a result again is free. */
export interface Experiments {
  /** The symptom counts of the run that found the problem, and of the same script and seed on the base revision. */
  readonly first: { readonly change: number; readonly base: Observed };
  /** Runs only the test in which the finding occurred, or the entire run if it has no other tests. */
  readonly alone: Experiment;
  /** Repeats the entire run. Undefined if it has no other tests. */
  readonly whole: Experiment | undefined;
  /** If the test injects a fault at one step, such as a write: `alone`, with the fault at each step of the base. */
  atStepsOfBase(): readonly Experiment[];
  /** Whether the scenario's `known` list accepts the finding. */
  readonly isKnown: boolean;
  /** Whether the base halts in the test alone, and the change does not. */
  isHaltFixed(): boolean;
  /** The symptom's largest count in any test of the base's runs so far. 0 unless they have shown the finding's key. */
  countInAnyTest(): number;
}

/** The numbers of the variations for a short trial of the base, such as whether it halts in a test. */
export const trialVariations = [1, 2];

/** From the cheapest to the most expensive. A stage returns undefined to leave the decision to the next one. */
const stages = [byFirstRuns, byFixedHalt, byTestAlone, byWholeRun, bySearchOfBase];

/**
 * Yields each symptom of a run with its comparison, as soon as that is decided. Ends at the first symptom that is new
 * or worse, because the run then fails anyway, and one new bug often causes many later findings.
 */
export function* compareWithBase<Compared extends Experiments>(
  symptoms: readonly Compared[],
): Generator<readonly [Compared, BaseComparison]> {
  const open = new Set(symptoms);
  for (const stage of stages) {
    for (const symptom of open) {
      const comparison = stage(symptom);
      if (comparison === undefined) continue;
      yield [symptom, comparison];
      if (isNewOrWorse(comparison)) return;
      open.delete(symptom);
    }
  }
}

function byFirstRuns({ first }: Experiments): BaseComparison | undefined {
  return isMatched(first.change, first.base) ? comparisonOf('existing', first) : undefined;
}

function byFixedHalt({ first, alone, isHaltFixed }: Experiments): BaseComparison | undefined {
  const hasAnswer = first.base !== null || trialVariations.some((nth) => alone.onBase(nth) !== null);
  return !hasAnswer && isHaltFixed() ? comparisonOf('uncovered', first) : undefined;
}

function byTestAlone(experiments: Experiments): BaseComparison | undefined {
  return bySeries(experiments, runSeries(atMatchingStep(experiments)));
}

/**
 * A bug may need the earlier tests of its run, for example to fill a cache. A series of whole runs is expensive, so the
 * base first gets a few runs to do as much damage, in any test.
 */
function byWholeRun(experiments: Experiments): BaseComparison | undefined {
  const { first, whole } = experiments;
  if (whole === undefined) return undefined;
  const base: Observed[] = [];
  const isOld = () => isMatched(first.change, experiments.countInAnyTest());
  for (const nth of trialVariations) if (!isOld()) base.push(whole.onBase(nth));
  const { hits, runs } = countsOf(base);
  if (isOld() && hits > 0) return comparisonOf('existing', first, { change: [], base });
  if (!isOld() && runs === 0) return undefined;
  // Damage in another test explains a finding that occurs by chance, but not one that recurs in its own test.
  if (isOld() && !trialVariations.every((nth) => whole.onChange(nth))) return undefined;
  return bySeries(experiments, runSeries(whole));
}

/** The finding does not recur. It may be a rare old bug, so the base gets more variations to show it. */
function bySearchOfBase(experiments: Experiments): BaseComparison {
  const { first, isKnown } = experiments;
  const alone = atMatchingStep(experiments);
  const series = runSeries(alone);
  const base = [...series.base];
  const hasSymptom = () => countsOf([first.base, ...base]).hits > 0;
  const isRare = () => isKnown || experiments.countInAnyTest() > 0;
  while (!hasSymptom() && !isRare() && base.length < maxVariations) base.push(alone.onBase(base.length + 1));
  const withoutSymptom = isRare() ? 'rare' : 'maybe-new';
  return comparisonOf(hasSymptom() ? 'existing' : withoutSymptom, first, { ...series, base });
}

function bySeries(experiments: Experiments, series: Series): BaseComparison | undefined {
  const { first, isKnown } = experiments;
  const counts = comparisonOf('existing', first, series);
  switch (series.outcome) {
    case 'worse':
      return { ...counts, result: counts.base.hits > 0 ? 'worse' : 'new' };
    case 'unclear':
      return { ...counts, result: 'unknown' };
    case 'no-answer':
      return { ...counts, result: isKnown ? 'rare' : 'unknown' };
    case 'not-worse':
      return isMatched(first.change, counts.base.messages) ? counts : undefined;
  }
}

/**
 * Step numbers shift between revisions: one added query moves a bug from a server's second send to its third. So this
 * looks for a step at which the fault harms the base as much as the change, or else one that the base has at all.
 */
function atMatchingStep({ alone, atStepsOfBase }: Experiments): Experiment {
  const nth = firstRecurrence(alone) ?? 1;
  const matches = ({ onChange, onBase }: Experiment) => isMatched(onChange(nth) ?? 0, onBase(nth));
  if (matches(alone)) return alone;
  const steps = [alone, ...atStepsOfBase()];
  return steps.find(matches) ?? steps.find(({ onBase }) => onBase(nth) !== null) ?? alone;
}

/** Whether the base is affected about as badly as the change, or more. */
function isMatched(change: number, base: Observed): boolean {
  return base !== null && !isWorse(change, base);
}

export function isNewOrWorse({ result }: BaseComparison): boolean {
  return result === 'new' || result === 'worse';
}

export function comparisonOf(
  result: BaseComparison['result'],
  first: Experiments['first'],
  { change, base }: Observations = { change: [], base: [] },
): BaseComparison {
  return { result, change: countsOf([first.change, ...change]), base: countsOf([first.base, ...base]) };
}

function countsOf(observed: readonly Observed[]): SideCounts {
  const counts = observed.filter((count) => count !== null);
  return { runs: counts.length, hits: counts.filter((count) => count > 0).length, messages: Math.max(0, ...counts) };
}

/** Waives each compared finding unless it `fails`. These waivers replace those of `known`. */
export function withBaseWaivers<Judged extends Judgement>(judged: Judged, fails = isNewOrWorse): Judged {
  const findings = judged.findings.map((each) => (each.waiver?.by === 'expect' ? each : { ...each, waiver: null }));
  return waive({ ...judged, findings }, ({ comparison }) =>
    comparison === undefined || fails(comparison) ? null : { by: 'base' },
  );
}

/**
 * Decides about the findings that did not recur, which are waived until the search has ended. `keysOfBase` has the keys
 * from all runs of the base. A finding with one of them is a rare old bug, and any other fails.
 */
export function judgeRareFindings<Judged extends Judgement>(judged: Judged, keysOfBase: readonly FindingKey[]): Judged {
  const findings = judged.findings.map((finding): Finding => {
    const { comparison, key } = finding;
    const isOld = comparison?.result === 'maybe-new' && includesKey(keysOfBase, key);
    return isOld ? { ...finding, comparison: { ...comparison, result: 'rare' } } : finding;
  });
  if (findings.every(({ comparison }) => comparison?.result !== 'maybe-new')) return { ...judged, findings };
  return withBaseWaivers({ ...judged, findings }, (each) => isNewOrWorse(each) || each.result === 'maybe-new');
}

/** The reason for an inconclusive verdict if a finding could not be compared. */
export function notCompared(
  { description, test }: Finding,
  { reason, remedy }: Pick<OpenQuestion, 'reason' | 'remedy'>,
): OpenQuestion {
  return {
    kind: 'base',
    reason: `${description}${test === null ? '' : `, in ${test}`}; ${reason}`,
    remedy,
    ...(test !== null && { test }),
  };
}
