/**
 * The statistical test of `--base`: is a symptom worse with the change than in the base revision? Both run one script
 * with the same series of seeds, for as long as the counts lean towards "worse", as in Wald's sequential test.
 * `scenarios/manual/pull-requests.md` gives the error rates of these thresholds.
 */
import { isMoreFrequent } from './samples.ts';

/** A symptom's count in one run, such as the number of lost messages. Null if the run could not test the symptom. */
export type Observed = number | null;

/** Runs one script on the changed code or on the base revision. `nth` selects the seed, and counts from 1. */
export interface Experiment {
  onChange(nth: number): Observed;
  onBase(nth: number): Observed;
}

export type Observations = Readonly<Record<'change' | 'base', readonly Observed[]>>;

export interface Series extends Observations {
  /** `unclear`: the counts still lean after the last variation. `no-answer`: the base cannot test the symptom. */
  readonly outcome: 'worse' | 'not-worse' | 'unclear' | 'no-answer';
}

/** A run is worse than another if its count is more than this many times as high. */
export const worseFactor = 2;

/** The fewest variations that can fail a build, or show that the base cannot test a symptom. */
const minVariations = 8;
export const maxVariations = 30;

/** The significance level is low because a search makes dozens of comparisons, and one false alarm fails the build. */
const errorPercent = 0.1;

/**
 * The counts lean towards "worse" while the weights of all pairs of runs have a positive sum. The original run counts
 * as a worse pair. So a series ends after one better pair, two alike ones, or four without the symptom.
 */
const weights = { worse: 4, unanswered: 0, absent: -1, alike: -3, better: -8 };

/**
 * Any change of timing widens or narrows the window of an old race, so a significant difference is not enough. There
 * must be this many worse pairs for each pair in which the base does as much damage.
 */
const worsePerMatched = 4;

type Pair = keyof typeof weights;

export function isWorse(count: number, other: number): boolean {
  return count > worseFactor * other;
}

export function runSeries(experiment: Experiment): Series {
  const { onChange, onBase } = experiment;
  if (!canBaseAnswer(experiment)) return { outcome: 'no-answer', change: [], base: [] };
  // If the change never shows the symptom, further runs of the base cannot alter the outcome.
  const needsBase = firstRecurrence(experiment) !== undefined;
  const change: Observed[] = [];
  const base: Observed[] = [];
  const pairs: Pair[] = [];
  for (let nth = 1; nth <= maxVariations; nth++) {
    change.push(onChange(nth));
    if (needsBase) base.push(onBase(nth));
    pairs.push(needsBase ? pairOf(onChange(nth), onBase(nth)) : 'absent');
    if (isClearlyWorse(pairs)) return { outcome: 'worse', change, base };
    if (!leansTowardsWorse(pairs)) return { outcome: 'not-worse', change, base };
  }
  return { outcome: base.every((count) => count === 0) ? 'worse' : 'unclear', change, base };
}

/**
 * The number of the first variation that shows the symptom, unless a series would end before that. The base is asked
 * only for its first variation, which every series needs.
 */
export function firstRecurrence({ onChange, onBase }: Experiment): number | undefined {
  if (onBase(1)) return 1;
  for (const pairs: Pair[] = []; leansTowardsWorse(pairs); pairs.push('absent'))
    if (onChange(pairs.length + 1)) return pairs.length + 1;
  return undefined;
}

function canBaseAnswer({ onBase }: Experiment): boolean {
  for (let nth = 1; nth <= minVariations; nth++) if (onBase(nth) !== null) return true;
  return false;
}

function pairOf(change: Observed, base: Observed): Pair {
  if (!change) return base ? 'better' : 'absent';
  if (base === null) return 'unanswered';
  if (isWorse(change, base)) return 'worse';
  return isWorse(base, change) ? 'better' : 'alike';
}

function leansTowardsWorse(pairs: readonly Pair[]): boolean {
  const mayBeLarge = Math.max(minVariations, countOf(pairs, 'worse')) >= requiredWorse(pairs);
  return mayBeLarge && pairs.reduce((sum, pair) => sum + weights[pair], weights.worse) > 0;
}

/** The original run is left out here, because it was chosen for being worse. */
function isClearlyWorse(pairs: readonly Pair[]): boolean {
  const runs = pairs.filter((pair) => pair !== 'unanswered').length;
  const sampleOf = (kind: Pair) => ({ runs, hits: countOf(pairs, kind) });
  if (runs < minVariations || countOf(pairs, 'worse') < requiredWorse(pairs)) return false;
  return isMoreFrequent(sampleOf('worse'), sampleOf('better'), errorPercent);
}

function requiredWorse(pairs: readonly Pair[]): number {
  return worsePerMatched * (countOf(pairs, 'alike') + countOf(pairs, 'better'));
}

function countOf(pairs: readonly Pair[], kind: Pair): number {
  return pairs.filter((pair) => pair === kind).length;
}
