/** `start-date:`: the day on which the wall clocks of a run begin, at 00:00 UTC. */
import { scalar } from './values/fields.ts';
import { quoteValue } from './values/wording.ts';

/**
 * The range of start dates. It keeps a wall clock's value in microseconds a positive safe integer, even after a clock
 * jump.
 */
const earliest = '1980-01-01';
const latest = '2199-12-31';

export const startDateSchema = scalar<number>(
  (value) => {
    const us = typeof value === 'string' ? Date.parse(value) * 1_000 : Number.NaN;
    // Check that the date formats back to the same text, because `Date.parse` also accepts other formats, and dates
    // such as 30 February.
    if (Number.isNaN(us) || formatDate(us) !== value)
      return { problem: `expected a date such as 2027-03-31, found ${quoteValue(value)}` };
    if (value < earliest || value > latest)
      return { problem: `expected a date from ${earliest} to ${latest}, found ${value}` };
    return { value: us };
  },
  { type: 'string' },
);

/** Formats microseconds since the Unix epoch as YYYY-MM-DD. */
export function formatDate(us: number): string {
  return new Date(us / 1_000).toISOString().replace(/T.*/, '');
}

/**
 * Returns a hint to show when a program fails to start. The simulated date may be the cause, which the program's own
 * error often does not reveal.
 */
export function startDateHint(startDateUs: number): string {
  return `the simulated date is ${formatDate(startDateUs)}; if a certificate or a program needs another date, set \`start-date\``;
}
