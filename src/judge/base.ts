/**
 * Judges a finding of a change against its base, as CIFuzz does. Both sides run the same script, and the judge compares
 * how much of its symptom each has (`symptom.ts`).
 *
 * The judge asks for each run when it needs it, and stops when further runs cannot change the result.
 * `scenarios/manual/pull-requests.md` gives the error rates of these thresholds.
 */
import type { BaseComparison, SideCounts } from './comparison.ts';
import { isMoreFrequent } from './samples.ts';
import type { Finding, OpenQuestion } from './verdict.ts';

/** A run of the change is worse if it has more than so many times the affected messages of the base's run. */
export const worseFactor = 2;

const variationCount = 10;
const minWorseVariations = 8;

/** A rare bug of the base would otherwise count as new. */
const maxBaseVariations = 30;

/**
 * An old bug may reach one of many tests by rare luck. If the base has its key elsewhere, the finding fails the build
 * only if more runs of the change have it than this, the original one included.
 */
const maxRareHits = 2;

/** A search makes dozens of comparisons, and a single wrong one fails the build. */
const errorPercent = 0.1;

/** The count of the symptom in one run. Null if the run could not show it. */
export type Observed = number | null;

/** One script for each side. `nth` is the number of the variation, from 1. */
export interface Experiment {
  onChange(nth: number): Observed;
  onBase(nth: number): Observed;
}

export interface Experiments {
  /** The run that has found it, and the same script and seed on the base. */
  readonly first: { readonly change: number; readonly base: Observed };
  /** Its test alone, or the whole run if that has no other tests. */
  readonly alone: Experiment;
  /** The whole run, if that has further tests. They may be a part of the cause. */
  readonly whole: Experiment | undefined;
  /** For a fault at a step: the base gets it at the worst of its own steps. Undefined if that would add nothing. */
  atOwnStep(): Experiment | undefined;
  /** Whether `known` accepts the finding. */
  isKnown(): boolean;
  /** Whether the runs of the base so far have the keys of the finding, in any test. */
  hasBaseItsKeys(): boolean;
  /** Another finding of the run fails the build, so this one gets only the cheap variations of its own test. */
  readonly failsAnyway: boolean;
}

export function failsBuild({ result }: BaseComparison): boolean {
  return result === 'new' || result === 'worse' || result === 'maybe-new';
}

export function failsClearly({ result }: BaseComparison): boolean {
  return result === 'new' || result === 'worse';
}

/** Whether the first runs differ so much that variations must decide. */
export function needsVariations({ change, base }: Experiments['first']): boolean {
  return base === null || isWorse(change, base);
}

export function compareWithBase(experiments: Experiments): BaseComparison {
  const { first } = experiments;
  if (!needsVariations(first)) return comparisonOf('existing', first);
  const { series, deciding } = vary(experiments);
  const counts = comparisonOf('existing', first, series);
  if (counts.base.hits > 0) return deciding.isClearlyWorse ? { ...counts, result: 'worse' } : counts;
  if (deciding.isClearlyWorse) return { ...counts, result: 'new' };
  if (experiments.isKnown()) return { ...counts, result: 'rare' };
  if (counts.base.runs === 0) return { ...counts, result: 'unknown' };
  if (experiments.failsAnyway || !experiments.hasBaseItsKeys()) return { ...counts, result: 'maybe-new' };
  deciding.completeChange();
  const all = comparisonOf('rare', first, series);
  return all.change.hits <= maxRareHits ? all : { ...all, result: 'maybe-new' };
}

/** Goes from the cheapest experiment to the most expensive one, until one has a clear result. */
function vary(experiments: Experiments): { readonly series: readonly Series[]; readonly deciding: Series } {
  const decidedBy = (deciding: Series) => ({ series: [deciding], deciding });
  const alone = new Series(experiments.alone);
  // If the base never comes near the damage of the original run, the other tests may be a part of the cause.
  const exempts = ({ base }: Series) => !isWorse(experiments.first.change, countsOf(base).messages);
  if (exempts(alone) && !alone.isClearlyWorse) return decidedBy(alone);
  const atOwnStep = experiments.atOwnStep();
  const ofStep = atOwnStep && new Series(atOwnStep);
  const nearest = ofStep?.isConclusive ? ofStep : alone;
  if (nearest.isClearlyWorse || exempts(nearest) || experiments.failsAnyway) return decidedBy(nearest);
  const whole = experiments.whole && new Series(experiments.whole);
  if (whole?.isConclusive) return decidedBy(whole);
  if (nearest.hasBaseHit) return decidedBy(nearest);
  if (!experiments.first.base) alone.searchBase(maxBaseVariations);
  return { series: whole === undefined ? [alone] : [alone, whole], deciding: alone };
}

/** The variations of one experiment. The constructor runs them. */
class Series {
  readonly change: Observed[] = [];
  readonly base: Observed[] = [];
  readonly #experiment: Experiment;
  #worseCount = 0;

  constructor(experiment: Experiment) {
    this.#experiment = experiment;
    const canBecomeWorse = () => this.#worseCount + variationCount - this.change.length >= minWorseVariations;
    while (this.#worseCount < minWorseVariations && canBecomeWorse()) this.#addPair();
    if (!this.isClearlyWorse) this.searchBase(variationCount);
  }

  get hasBaseHit(): boolean {
    return countsOf(this.base).hits > 0;
  }

  get isClearlyWorse(): boolean {
    if (this.#worseCount >= minWorseVariations) return true;
    return isMoreFrequent(countsOf(this.change), countsOf(this.base), errorPercent);
  }

  get isConclusive(): boolean {
    return this.hasBaseHit || this.isClearlyWorse;
  }

  /** Runs further variations on the base alone, until one has the finding. It gives up on a base that has run none. */
  searchBase(maxCount: number): void {
    if (countsOf(this.base).runs === 0) return;
    while (!this.hasBaseHit && this.base.length < maxCount)
      this.base.push(this.#experiment.onBase(this.base.length + 1));
  }

  /** Runs the variations of the change that an early stop has left out. */
  completeChange(): void {
    while (this.change.length < variationCount) this.change.push(this.#experiment.onChange(this.change.length + 1));
  }

  #addPair(): void {
    const nth = this.change.length + 1;
    const change = this.#experiment.onChange(nth);
    const base = this.#experiment.onBase(nth);
    this.change.push(change);
    this.base.push(base);
    if (change !== null && base !== null && isWorse(change, base)) this.#worseCount++;
  }
}

function isWorse(change: number, base: number): boolean {
  return change > worseFactor * base;
}

/** With the counts of the first runs, and of these variations. */
export function comparisonOf(
  result: BaseComparison['result'],
  first: Experiments['first'],
  series: readonly Record<'change' | 'base', readonly Observed[]>[] = [],
): BaseComparison {
  return {
    result,
    change: countsOf([first.change, ...series.flatMap(({ change }) => change)]),
    base: countsOf([first.base, ...series.flatMap(({ base }) => base)]),
  };
}

function countsOf(observed: readonly Observed[]): SideCounts {
  const counts = observed.filter((count) => count !== null);
  return { runs: counts.length, hits: counts.filter((count) => count > 0).length, messages: Math.max(0, ...counts) };
}

/** The question that the result `unknown` leaves open. `obstacle` says why the base has no answer. */
export function notCompared({ description, test }: Finding, obstacle: string): OpenQuestion {
  return {
    kind: 'base',
    reason: `${description}${test === null ? '' : `, in ${test}`}; the base gives no answer (${obstacle})`,
    remedy: 'search without --base for its failure file, and fix or accept the finding',
    ...(test !== null && { test }),
  };
}
