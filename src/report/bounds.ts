/** Describes the most extreme values that the runs tested, such as the largest message and the longest fault. */
import { type Counterexample, describeRung, type Failure } from '../search/failures/failure.ts';
import type { Counters } from '../search/totals/counters.ts';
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

/** Such as `1,100 members, 280 rooms, 1,100 missed messages, 70 senders at once, 1MB, 1h offline`. */
export function reachedLines({ bounds }: Counters): string[] {
  const { members, rooms, missedMessages, sendersAtOnce, messageBytes, offlineUs } = bounds;
  const parts = [
    pluralize(members, 'member'),
    pluralize(rooms, 'room'),
    pluralize(missedMessages, 'missed message'),
    `${pluralize(sendersAtOnce, 'sender')} at once`,
    wholeAmount(messageBytes, sizeUnits),
    offlineUs === 0 ? 'nobody offline' : `${wholeAmount(offlineUs, timeUnits)} offline`,
  ];
  return rooms === 0 ? [] : [parts.join(', ')];
}

/** Says at which count a large world begins to fail, if the shrinker has found that. */
export function sizeFacts({ bisection }: Pick<Failure, 'bisection'>): Fact[] {
  if (bisection?.passesWith === undefined) return [];
  const { size, failsWith, passesWith } = bisection;
  const line = `the test passes with ${describeRung({ size, count: passesWith })}, and fails with ${formatCount(failsWith)}`;
  return fact('Size', [line]);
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
