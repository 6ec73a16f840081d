/**
 * Decides whether a code change has introduced a finding, by comparing the change with its base revision, as CIFuzz
 * does. Both revisions run the same test script, and the judge compares how strongly each shows the finding's symptom,
 * for example how many messages each loses (`symptom.ts`).
 *
 * The judge requests each run only when it needs the result, and stops when further runs cannot change the decision.
 * `scenarios/manual/pull-requests.md` gives the error rates of these thresholds.
 */
import type { BaseComparison, SideCounts } from './comparison.ts';
import { isMoreFrequent } from './samples.ts';
import type { Finding, OpenQuestion } from './verdict.ts';

/**
 * The changed code counts as worse if its run has more than `worseFactor` times as many affected messages as the base
 * revision's run.
 */
export const worseFactor = 2;

const variationCount = 10;
const minWorseVariations = 8;

/** The base revision is tried with up to this many seeds, so that a rare old bug is not mistaken for a new one. */
const maxBaseVariations = 30;

/**
 * A rare old bug may show up in any test by coincidence. So if the base revision has the same finding in another test,
 * the changed code may show the finding in this many runs (including the original run) without failing the build.
 */
const maxRareHits = 2;

/**
 * The significance level in percent. It is low because a search makes dozens of comparisons, and one false alarm fails
 * the build.
 */
const errorPercent = 0.1;

/**
 * How often the symptom occurred in one run, such as the number of lost messages. Null if the run could not test it.
 */
export type Observed = number | null;

/** Runs one test script on the changed code or on the base revision. `nth` selects the seed, and counts from 1. */
export interface Experiment {
  onChange(nth: number): Observed;
  onBase(nth: number): Observed;
}

export interface Experiments {
  /** The symptom counts of the run that found the problem, and of the same script and seed on the base revision. */
  readonly first: { readonly change: number; readonly base: Observed };
  /** Runs only the test in which the finding occurred, or the entire run if it has no other tests. */
  readonly alone: Experiment;
  /**
   * Repeats the entire run, because its other tests may contribute to the finding. Undefined if it has no other tests.
   */
  readonly whole: Experiment | undefined;
  /**
   * For a fault injected at a specific I/O step, such as a write. The base revision may have different steps, so this
   * experiment injects the fault at the step that harms the base most. Returns undefined if that would add no
   * information.
   */
  atOwnStep(): Experiment | undefined;
  /** Whether an entry in the scenario's `known` list accepts the finding. */
  isKnown(): boolean;
  /** Whether the base revision's runs so far have shown each key of the compared findings, in any test. */
  hasBaseItsKeys(): boolean;
  /** Whether another finding of the run already fails the build. If so, the expensive experiments are skipped. */
  readonly failsAnyway: boolean;
}

export function failsBuild({ result }: BaseComparison): boolean {
  return result === 'new' || result === 'worse' || result === 'maybe-new';
}

export function failsClearly({ result }: BaseComparison): boolean {
  return result === 'new' || result === 'worse';
}

/**
 * Whether more seeds are needed to compare the revisions. They are if the base revision's first run gave no result, or
 * was much less affected than the changed code's.
 */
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

/** Runs the experiments from the cheapest to the most expensive, until one of them has a clear result. */
function vary(experiments: Experiments): { readonly series: readonly Series[]; readonly deciding: Series } {
  const decidedBy = (deciding: Series) => ({ series: [deciding], deciding });
  const alone = new Series(experiments.alone);
  // The base revision exempts the finding only if it does nearly as much damage as the original run. If it never does
  // so in the isolated test, the other tests of the original run may contribute to the finding.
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

/** The results of one experiment with a series of seeds. The constructor executes the runs. */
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

  /**
   * Runs further seeds on the base revision only, until a run shows the finding. Does nothing if no run of the base has
   * had a result so far.
   */
  searchBase(maxCount: number): void {
    if (countsOf(this.base).runs === 0) return;
    while (!this.hasBaseHit && this.base.length < maxCount)
      this.base.push(this.#experiment.onBase(this.base.length + 1));
  }

  /** Runs the changed code with the remaining seeds, which the constructor skipped when it stopped early. */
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

/** Builds a comparison whose counts cover the first run of each revision and all runs in `series`. */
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

/** The reason for an inconclusive verdict if the base revision could not test a finding. `obstacle` says why not. */
export function notCompared({ description, test }: Finding, obstacle: string): OpenQuestion {
  return {
    kind: 'base',
    reason: `${description}${test === null ? '' : `, in ${test}`}; the base revision could not be tested (${obstacle})`,
    remedy: 'search without --base to get a failure file, then fix or accept the finding',
    ...(test !== null && { test }),
  };
}
