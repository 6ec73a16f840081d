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

/** How OpenSSL, Node, Go, Java and rustls reject the dates of a certificate, and how programs reject the clock. */
const dateErrors = [
  /not.?yet.?valid|not.?valid.?(yet|before|until)/i,
  /(cert|licen[cs]e).{0,60}expired|expired.{0,20}(cert|licen[cs]e)/i,
  /\b(date|time|timestamp)\b.{0,60}in the future|clock skew|system (clock|date|time) is/i,
];

/** The hint for a failed start, if one of its `errors` is about a date. Such an error rarely states the current date. */
export function startDateHints(startDateUs: number, errors: readonly string[]): readonly string[] {
  if (!errors.some((error) => dateErrors.some((pattern) => pattern.test(error)))) return [];
  return [
    `the simulated date is ${formatDate(startDateUs)}; if a certificate or a program needs another date, set \`start-date\``,
  ];
}
