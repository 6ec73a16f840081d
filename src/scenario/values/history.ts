/** The syntax of `guarantees.history`, in scenarios, options and logs. */
import type { Guarantees } from '../../contract/index.ts';
import { scalar } from './fields.ts';
import { duration, formatDuration, type ReadResult, readQuantity } from './units.ts';
import { quoteValue } from './wording.ts';

type History = Guarantees['history'];

function readHistory(value: unknown): ReadResult<History> {
  if (value === 'all' || value === 'none') return { value };
  if (/^[1-9]\d{0,14}$/.test(String(value))) return { value: Number(value) };
  const age = readQuantity(duration, value);
  if ('value' in age && age.value > 0) return { value: { ageUs: age.value } };
  return { problem: `expected all, none, a number of messages or a duration such as 1d, found ${quoteValue(value)}` };
}

export function formatHistory(history: History): string | number {
  return typeof history === 'object' ? formatDuration(history.ageUs) : history;
}

export const historySchema = scalar(readHistory, {
  anyOf: [
    { enum: ['all', 'none'] },
    { type: 'integer', minimum: 1 },
    { type: 'string', pattern: `^[0-9.]+(${[...duration.units.keys()].join('|')})$` },
  ],
});
