import seedrandom from 'seedrandom';
import { describe, expect, it } from 'vitest';
import { getOrCreate } from '../../../src/base/maps.ts';
import { compareWithBase, type Experiments } from '../../../src/judge/base.ts';
import type { Experiment, Observed } from '../../../src/judge/series.ts';

/** The last value of each list repeats. */
function experiment(change: readonly Observed[], base: readonly Observed[]): Experiment {
  const at = (values: readonly Observed[], nth: number) => values[Math.min(nth, values.length) - 1] ?? null;
  return { onChange: (nth) => at(change, nth), onBase: (nth) => at(base, nth) };
}

const unneeded: Experiment = { onChange: () => expect.unreachable(), onBase: () => expect.unreachable() };

const defaults: Experiments = {
  first: { change: 1, base: 0 },
  alone: unneeded,
  whole: undefined,
  atStepsOfBase: () => [],
  isKnown: false,
  isHaltFixed: () => false,
  countInAnyTest: () => 0,
};

function compareAll(...symptoms: Partial<Experiments>[]) {
  return Array.from(
    compareWithBase(symptoms.map((given) => ({ ...defaults, ...given }))),
    ([, comparison]) => comparison,
  );
}

const compare = (given: Partial<Experiments>) => compareAll(given)[0]!;

const isKnown = true;
const isHaltFixed = () => true;
const countInAnyTest = () => 1;
const unanswered = { change: 1, base: null };
const never = experiment([0], [0]);
const always = experiment([1], [0]);
const lateHit = [...Array<number>(25).fill(0), 1];

describe('a finding of the change', () => {
  it.each<[string, string, Partial<Experiments>]>([
    ['existing', 'the first runs agree', { first: { change: 4, base: 2 } }],
    ['existing', 'a variation of the base has it', { alone: experiment([1, 0], [0, 1, 0]), whole: unneeded }],
    ['existing', 'only a late variation of the base has it', { alone: experiment([0], lateHit) }],
    ['existing', 'it needs other tests on both sides', { alone: never, whole: experiment([1], [0, 1]) }],
    [
      'existing',
      'the base has it at another step',
      { alone: always, atStepsOfBase: () => [always, experiment([1], [1]), unneeded] },
    ],
    ['existing', "the base's first run ends early", { first: { change: 1, base: null }, alone: experiment([1], [1]) }],
    ['existing', 'other timing has doubled its rate', { alone: { onChange: () => 1, onBase: (nth) => 1 - (nth % 2) } }],
    ['new', 'only the change has it', { alone: always, whole: unneeded }],
    ['new', 'only the change has it, although it is known', { alone: always, isKnown }],
    ['new', 'only the change has it, beside other tests', { alone: never, whole: always }],
    [
      'new',
      'it recurs beside other tests, in which the base has its key',
      { alone: never, whole: always, countInAnyTest },
    ],
    ['new', 'it needs a step that the base lacks', { alone: experiment([1], [null]), atStepsOfBase: () => [always] }],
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
    [
      'worse',
      'eight seeds show it, and the first of them in the base',
      { alone: experiment([1, 1, 1, 1, 1, 1, 1, 1, 0], [1, 0]), countInAnyTest },
    ],
    [
      'new',
      'every third variation has it, although the base has its key',
      { alone: { ...never, onChange: (nth) => Number(nth % 3 === 0) }, countInAnyTest },
    ],
    ['new', 'the base halts only with some seeds', { alone: experiment([1], [null, null, 0]), isHaltFixed }],
    ['maybe-new', 'neither side repeats it', { alone: never }],
    ['rare', 'neither side repeats it, and it is known', { alone: never, isKnown }],
    [
      'rare',
      'the change repeats it once, and the base has its key',
      { alone: experiment([1, 0], [0]), whole: never, countInAnyTest },
    ],
    ['uncovered', 'only the base halts', { first: unanswered, alone: experiment([1], [null]), isHaltFixed }],
    ['unknown', 'the base cannot run it', { first: unanswered, alone: experiment([1], [null]), countInAnyTest }],
    [
      'unknown',
      'the counts lean to the end',
      { alone: { onChange: (nth) => Number(nth % 3 === 1), onBase: (nth) => Number(nth === 20) } },
    ],
  ])('is %s if %s', (result, _, given) => {
    expect(compare(given).result).toBe(result);
  });

  it('gets no further variations once another finding of its run is new', () => {
    const comparisons = compareAll(
      { alone: never, whole: unneeded },
      { alone: always },
      {},
      { first: { change: 1, base: 1 } },
    );
    expect(comparisons.map(({ result }) => result)).toEqual(['existing', 'new']);
  });

  it('needs only two variations if both sides are alike in them', () => {
    expect(compare({ alone: experiment([1], [1]) })).toMatchObject({ change: { runs: 3 }, base: { runs: 3 } });
  });

  it('has the counts of both sides', () => {
    expect(compare({ first: { change: 20, base: 1 }, alone: experiment([18], [2, 0]) })).toMatchObject({
      change: { runs: 9, hits: 9, messages: 20 },
      base: { runs: 9, hits: 2, messages: 2 },
    });
  });
});

describe('the error rates in the manual', () => {
  /** How often one test fails or is inconclusive. Each side maps a random fraction to its count. */
  function redPercent(ofBase: Draw, ofChange: Draw, given: Partial<Experiments> = {}): number {
    const random = seedrandom('1');
    const runsOf = (draw: Draw) => {
      const counts = new Map<number, number>();
      return (nth: number) => getOrCreate(counts, nth, () => draw(random()));
    };
    const isRed = () => {
      const alone = { onChange: runsOf(ofChange), onBase: runsOf(ofBase) };
      const first = { change: alone.onChange(0), base: alone.onBase(0) };
      return first.change > 0 && !['existing', 'rare'].includes(compare({ first, alone, ...given }).result);
    };
    return Array.from({ length: 5_000 }).filter(isRed).length / 50;
  }

  type Draw = (fraction: number) => number;
  const withRate = (rate: number) => (fraction: number) => Number(fraction < rate);

  it.each([
    [0.01, 1.5],
    [0.03, 1.5],
    [0.1, 0.5],
    [0.25, 0.2],
    [0.5, 0.2],
  ])('an unchanged rate of %d is red in less than %d percent', (rate, percent) => {
    expect(redPercent(withRate(rate), withRate(rate))).toBeLessThan(percent);
    expect(redPercent(withRate(rate), withRate(rate), { countInAnyTest })).toBeLessThan(0.2);
  });

  it('an unchanged damage of 1 to 100 messages is red in less than 0.5 percent', () => {
    const damage = (fraction: number) => Math.round(100 ** fraction);
    expect(redPercent(damage, damage)).toBeLessThan(0.5);
  });

  it.each([
    [0, 0.1, 10, 0],
    [0, 0.25, 25, 11],
    [0, 0.5, 50, 47],
    [0, 1, 100, 100],
    [0.1, 1, 83, 83],
    [0.25, 1, 40, 40],
    [0.5, 1, 3, 3],
  ])(
    'a rate that grows from %d to %d is red in about %d percent, or %d with an old key',
    (from, to, percent, ifOld) => {
      expect(Math.abs(redPercent(withRate(from), withRate(to)) - percent)).toBeLessThan(2);
      expect(Math.abs(redPercent(withRate(from), withRate(to), { countInAnyTest }) - ifOld)).toBeLessThan(2);
    },
  );
});
