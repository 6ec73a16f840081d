/** The largest values of runs in words: all that was tried, and the extreme ones of a failure. */
import type { Bounds, RunResult } from '../run/index.ts';
import { pluralize } from './format.ts';
import { wrapItems } from './sections.ts';

const sizeUnits = { MB: 1e6, kB: 1e3, bytes: 1 };
const timeUnits = { d: 86_400e6, h: 3_600e6, min: 60e6, s: 1e6, ms: 1e3, us: 1 };

/** Rounded down, because a bound must not claim more than was tried. */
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
    `up to ${pluralize(messages, 'message')}`,
    bound('messageBytes', sizeUnits, (size) => `the largest ${size}`),
    `with ${has('hasQuotes', 'quotes')} and ${has('hasLineBreaks', 'line breaks')}`,
  ];
  const times = [
    bound('offlineUs', timeUnits, (time) => `clients away for ${time}`),
    bound('faultUs', timeUnits, (time) => `faults of ${time}`),
    bound('silenceUs', timeUnits, (time) => `silences of ${time}`),
    bound('clockStepUs', timeUnits, (time) => `clock steps of ${time}`),
  ];
  return [texts, times].map((parts) => parts.flat().join(', ')).filter((line) => line !== '');
}

/** Services commonly have deliberate limits beyond these. */
const ordinary = { us: 60_000_000, bytes: 50_000 };

/** Each value with the key that limits it. Empty if the run has no extreme value. */
export function extremeLines(title: string, bounds: Bounds): string[] {
  const { faultUs, silenceUs, clockStepUs, messageBytes, hasQuotes, hasLineBreaks } = bounds;
  const [first, ...others] = [
    faultUs > ordinary.us && `a fault of ${amount(faultUs, timeUnits)} (limits.absence)`,
    // A long fault is often a silence too.
    silenceUs > ordinary.us + faultUs && `a silence of ${amount(silenceUs, timeUnits)} (limits.absence)`,
    clockStepUs > ordinary.us && `a clock step of ${amount(clockStepUs, timeUnits)} (limits.clock-step)`,
    messageBytes > ordinary.bytes && `a message of ${amount(messageBytes, sizeUnits)} (workload.size)`,
    (hasQuotes || hasLineBreaks) && `${hasLineBreaks ? 'line breaks' : 'quotes'} (workload.alphabet)`,
  ].filter((each) => each !== false);
  if (first === undefined) return [];
  return [
    ...wrapItems([`${title} ${first}`, ...others]),
    'If the system need not survive such a value, limit `chaos` with that key.',
  ];
}
