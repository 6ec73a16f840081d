/** Describes the most extreme values that the runs tested, such as the largest message and the longest fault. */
import { type Counterexample, type Failure, failingRungOf, sizesOf } from '../search/failures/failure.ts';
import { describeRung, type LargeSize, type SizeCount } from '../search/plan/index.ts';
import { type Counters, reachedCountOf } from '../search/totals/counters.ts';
import { formatCount, pluralize } from './format.ts';
import { type Fact, fact } from './summary.ts';

const sizeUnits = { MB: 1e6, kB: 1e3, bytes: 1 };
const timeUnits = { d: 86_400e6, h: 3_600e6, min: 60e6, s: 1e6, ms: 1e3, us: 1 };

/** Formats a value with a unit. Rounds down, so that the report never claims more than was tested. */
function amount(value: number, units: Record<string, number>): string {
  const [unit, size] = unitOf(value, units);
  return `${Math.floor((10 * value) / size) / 10} ${unit}`;
}

/** Like `amount`, but shorter: `4MB`. */
function wholeAmount(value: number, units: Record<string, number>): string {
  const [unit, size] = unitOf(value, units);
  return `${Math.floor(value / size)}${unit === 'bytes' ? 'B' : unit}`;
}

function unitOf(value: number, units: Record<string, number>): readonly [name: string, size: number] {
  return Object.entries(units).find(([, size]) => value >= size) ?? ['', 1];
}

/** The words for the value that a run has reached in each size. */
const reachedTexts: Readonly<Record<LargeSize, (count: number) => string>> = {
  members: (count) => pluralize(count, 'member'),
  rooms: (count) => pluralize(count, 'room'),
  missed: (count) => pluralize(count, 'missed message'),
  senders: (count) => `${pluralize(count, 'sender')} at once`,
  bytes: (count) => wholeAmount(count, sizeUnits),
  seconds: (count) => (count === 0 ? 'nobody offline' : `${wholeAmount(count * 1e6, timeUnits)} offline`),
};

/** Such as `samples up to 1,100 members, 280 rooms, … and 1h offline; together 280 members and 280 missed messages`. */
export function reachedLines({ bounds, largestPair }: Counters): string[] {
  if (bounds.rooms === 0) return [];
  const textOf = ({ size, count }: SizeCount) => reachedTexts[size](count);
  const sizes = ['members', 'rooms', 'missed', 'senders', 'bytes', 'seconds'] as const;
  const parts = sizes.map((size) => textOf({ size, count: reachedCountOf(size, bounds) }));
  const samples = `samples up to ${parts.slice(0, -1).join(', ')} and ${parts.at(-1)}`;
  return [largestPair === null ? samples : `${samples}; together ${largestPair.rung.map(textOf).join(' and ')}`];
}

/** Names the nearest runs of a large world that have passed and failed. Other counts may behave in any way. */
export function sizeFacts({ bisection }: Pick<Failure, 'bisection'>): Fact[] {
  if (bisection === undefined) return [];
  const failing = failingRungOf(bisection);
  const lines = sizesOf(bisection).flatMap(({ size, failsWith, passesWith }) => {
    if (passesWith === undefined) return [];
    const line = `a run with ${describeRung([{ size, count: passesWith }])} passed, and one with ${formatCount(failsWith)} failed`;
    const others = failing.filter((each) => each.size !== size);
    return others.length === 0 ? line : `${line}, both with ${describeRung(others)}`;
  });
  return fact('Size', lines);
}

/** Such as `from 40 elements to 3`. */
export function shrunkSizesText({ sizeBeforeShrinking, elements, size = elements.length }: Counterexample): string {
  return `from ${pluralize(sizeBeforeShrinking, 'element')} to ${formatCount(size)}`;
}

export function triedLines({ verdicts, bounds }: Counters): string[] {
  if (!verdicts.passed) return [];
  const bound = (key: keyof typeof bounds, units: Record<string, number>, words: (amount: string) => string) =>
    bounds[key] === 0 ? [] : words(amount(bounds[key], units));
  const has = (runs: number, what: string) => (runs > 0 ? what : `no ${what}`);
  const texts = [
    `up to ${pluralize(bounds.clients, 'client')} and ${pluralize(bounds.broadcasts, 'message')}`,
    bound('messageBytes', sizeUnits, (size) => `the largest ${size}`),
    `with ${has(bounds.runsWithQuotes, 'quotes')} and ${has(bounds.runsWithLineBreaks, 'line breaks')}`,
  ];
  const times = [
    bound('offlineUs', timeUnits, (time) => `clients offline for ${time}`),
    bound('faultUs', timeUnits, (time) => `faults of ${time}`),
    bound('silenceUs', timeUnits, (time) => `idle periods of ${time}`),
    bound('clockStepUs', timeUnits, (time) => `clock steps of ${time}`),
  ];
  return [texts, times].map((parts) => parts.flat().join(', ')).filter((line) => line !== '');
}
