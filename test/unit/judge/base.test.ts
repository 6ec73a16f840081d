import seedrandom from 'seedrandom';
import { describe, expect, it } from 'vitest';
import {
  compareWithBase,
  type Experiment,
  type Experiments,
  failsBuild,
  type Observed,
} from '../../../src/judge/base.ts';

/** The last value of each list repeats. */
function experiment(change: readonly Observed[], base: readonly Observed[]): Experiment {
  const at = (values: readonly Observed[], nth: number) => values[Math.min(nth, values.length) - 1] ?? null;
  return { onChange: (nth) => at(change, nth), onBase: (nth) => at(base, nth) };
}

const unneeded: Experiment = { onChange: () => expect.unreachable(), onBase: () => expect.unreachable() };

function compare(given: Partial<Experiments>) {
  const defaults = { first: { change: 1, base: 0 }, alone: unneeded, whole: undefined, failsAnyway: false };
  return compareWithBase({
    ...defaults,
    atOwnStep: () => undefined,
    isKnown: () => false,
    hasBaseItsKeys: () => false,
    ...given,
  });
}

const isKnown = () => true;
const hasBaseItsKeys = () => true;
const never = experiment([0], [0]);
const always = experiment([1], [0]);
const lateHit = [...Array<number>(25).fill(0), 1];

describe('a finding of the change', () => {
  it.each<[string, string, Partial<Experiments>]>([
    ['existing', 'the first runs agree', { first: { change: 4, base: 2 } }],
    ['existing', 'a variation of the base has it', { alone: experiment([1, 0], [0, 1, 0]), whole: unneeded }],
    ['existing', 'only a late variation of the base has it', { alone: experiment([0], lateHit) }],
    ['existing', 'it needs other tests on both sides', { alone: never, whole: experiment([0], [0, 1]) }],
    ['existing', 'the base has it at another step', { alone: always, atOwnStep: () => experiment([1], [1]) }],
    ['existing', "the base's first run ends early", { first: { change: 1, base: null }, alone: experiment([1], [1]) }],
    ['new', 'only the change has it', { alone: always, whole: unneeded }],
    ['new', 'only the change has it, although it is known', { alone: always, isKnown }],
    ['new', 'only the change has it, beside other tests', { alone: never, whole: always }],
    ['new', 'it needs a step that the base lacks', { alone: experiment([1], [null]), atOwnStep: () => always }],
    [
      'worse',
      'it affects far more messages',
      { first: { change: 20, base: 1 }, alone: experiment([20], [1]), isKnown },
    ],
    [
      'worse',
      'it affects far more messages only beside other tests',
      { first: { change: 12, base: 1 }, alone: experiment([1], [1]), whole: experiment([12], [1]) },
    ],
    ['worse', 'it is far more frequent', { alone: experiment([1], [0, 1, 0]) }],
    ['worse', 'it is frequent, and very rare in the base', { alone: experiment([1, 1, 1, 1, 1, 1, 0], lateHit) }],
    [
      'maybe-new',
      'it is unclear alone, and its run fails anyway',
      { alone: never, whole: unneeded, failsAnyway: true },
    ],
    ['maybe-new', 'neither side repeats it', { alone: never }],
    ['rare', 'neither side repeats it, and it is known', { alone: never, isKnown }],
    [
      'rare',
      'the change repeats it once, and the base has its key',
      { alone: experiment([1, 0], [0]), hasBaseItsKeys },
    ],
    [
      'maybe-new',
      'late variations repeat it, although the base has its key',
      { alone: experiment([0, 0, 0, 0, 1, 1, 0], [0]), hasBaseItsKeys },
    ],
    [
      'unknown',
      'the base cannot run it',
      { first: { change: 1, base: null }, alone: experiment([1], [null]), hasBaseItsKeys },
    ],
  ])('is %s if %s', (result, _, given) => {
    expect(compare(given).result).toBe(result);
  });

  it('has the counts of both sides', () => {
    expect(compare({ first: { change: 20, base: 1 }, alone: experiment([18], [2, 0]) })).toMatchObject({
      change: { runs: 9, hits: 9, messages: 20 },
      base: { runs: 9, hits: 2, messages: 2 },
    });
  });
});

describe('the error rates in the manual', () => {
  /** How often one test fails the build, if its runs have the finding with these probabilities. */
  function redPercent(baseRate: number, changeRate: number, given: Partial<Experiments> = {}): number {
    const random = seedrandom('1');
    const alone = { onChange: () => Number(random() < changeRate), onBase: () => Number(random() < baseRate) };
    const isRed = () =>
      alone.onChange() > 0 && failsBuild(compare({ first: { change: 1, base: alone.onBase() }, alone, ...given }));
    return Array.from({ length: 10_000 }).filter(isRed).length / 100;
  }

  it.each([
    [0.01, 1],
    [0.03, 1.5],
    [0.1, 0.5],
    [0.25, 0.1],
    [0.5, 0.1],
  ])('an unchanged rate of %d is red in less than %d percent', (rate, percent) => {
    expect(redPercent(rate, rate)).toBeLessThan(percent);
    expect(redPercent(rate, rate, { hasBaseItsKeys })).toBeLessThan(0.2);
  });

  it.each([
    [0, 1, 100],
    [0, 0.5, 50],
    [0.1, 1, 85],
    [0.25, 1, 40],
    [0.5, 1, 3],
  ])('a rate that grows from %d to %d is red in about %d percent', (baseRate, changeRate, percent) => {
    expect(Math.abs(redPercent(baseRate, changeRate) - percent)).toBeLessThan(2.5);
  });

  it.each([
    [0.5, 50],
    [0.25, 19],
    [0.1, 3],
  ])('a new rate of %d with an old key is red in about %d percent', (rate, percent) => {
    expect(Math.abs(redPercent(0, rate, { hasBaseItsKeys }) - percent)).toBeLessThan(1.5);
  });
});
