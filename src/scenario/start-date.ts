/** `start-date:`: the day on which the wall clocks of a run begin, at 00:00 UTC. */
import { scalar } from '../values/fields.ts';
import { quoteValue } from '../values/wording.ts';

/** Within these dates, a wall clock's microseconds stay a positive safe integer, also after a clock step. */
const earliest = '1980-01-01';
const latest = '2199-12-31';

export const startDateSchema = scalar<number>(
  (value) => {
    const us = typeof value === 'string' ? Date.parse(value) * 1_000 : Number.NaN;
    // `Date.parse` also accepts other formats, and 30 February.
    if (Number.isNaN(us) || formatDate(us) !== value)
      return { problem: `expected a date such as 2027-03-31, found ${quoteValue(value)}` };
    if (value < earliest || value > latest)
      return { problem: `expected a date from ${earliest} to ${latest}, found ${value}` };
    return { value: us };
  },
  { type: 'string' },
);

/** `us` counts from 1970. */
export function formatDate(us: number): string {
  return new Date(us / 1_000).toISOString().replace(/T.*/, '');
}

/** For a program that fails at its start. Its own error often does not show that the date is the cause. */
export function startDateHint(startDateUs: number): string {
  return `the simulated date is ${formatDate(startDateUs)}; if a certificate or a program needs another date, set \`start-date\``;
}
