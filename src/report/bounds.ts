/** Describes the most extreme values that the runs tested, such as the largest message and the longest fault. */
import type { Bounds, RunResult } from '../run/index.ts';
import { pluralize } from './format.ts';

const sizeUnits = { MB: 1e6, kB: 1e3, bytes: 1 };
const timeUnits = { d: 86_400e6, h: 3_600e6, min: 60e6, s: 1e6, ms: 1e3, us: 1 };

/** Formats a value with a unit. Rounds down, so that the report never claims more than was tested. */
function amount(value: number, units: Record<string, number>): string {
  const [unit, size] = Object.entries(units).find(([, size]) => value >= size) ?? ['', 1];
  return `${Math.floor((10 * value) / size) / 10} ${unit}`;
}

export function triedLines(runs: readonly RunResult[]): string[] {
  if (runs.length === 0) return [];
  const most = (of: (run: RunResult) => number) => runs.reduce((max, run) => Math.max(max, of(run)), 0);
  const bound = (key: keyof Bounds, units: Record<string, number>, words: (amount: string) => string) => {
    const value = most(({ bounds }) => Number(bounds[key]));
    return value === 0 ? [] : words(amount(value, units));
  };
  const has = (key: keyof Bounds, what: string) => `${runs.some(({ bounds }) => bounds[key]) ? '' : 'no '}${what}`;
  const messages = most(({ broadcasts }) => broadcasts);
  const texts = [
    `up to ${pluralize(
      most(({ bounds }) => bounds.clients),
      'client',
    )} and ${pluralize(messages, 'message')}`,
    bound('messageBytes', sizeUnits, (size) => `the largest ${size}`),
    `with ${has('hasQuotes', 'quotes')} and ${has('hasLineBreaks', 'line breaks')}`,
  ];
  const times = [
    bound('offlineUs', timeUnits, (time) => `clients offline for ${time}`),
    bound('faultUs', timeUnits, (time) => `faults of ${time}`),
    bound('silenceUs', timeUnits, (time) => `idle periods of ${time}`),
    bound('clockStepUs', timeUnits, (time) => `clock steps of ${time}`),
  ];
  return [texts, times].map((parts) => parts.flat().join(', ')).filter((line) => line !== '');
}
