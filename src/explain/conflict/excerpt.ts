/** Shortens states for the table of a conflict. A list keeps the rival messages and its length. */

import { shorten } from '../../base/cut.ts';
import { printable } from '../../base/escape.ts';
import { isStateRecord, placeholder } from '../../simulator/index.ts';
import { omittedCountOf, pathTo, tailOf } from '../trace/state-changes.ts';

/** Whether the value names a rival message. */
export type RivalTest = (value: unknown) => boolean;

/** A list whose text is at most this long is shown completely. */
const maxListLength = 14;
/** A record with more keys is a collection, such as a log by slot number. */
const maxKeys = 6;
const maxValueLength = 100;

/** Returns the text of each field of a state, by path. */
export function fieldsOf(value: unknown, hasRival: RivalTest, path = ''): readonly (readonly [string, string])[] {
  const entries = isStateRecord(value) ? Object.entries(value) : [];
  const hasNamedFields = entries.length > 0 && entries.every(([key]) => !/\d/.test(key));
  const isSplit = path === '' ? isStateRecord(value) : hasNamedFields;
  if (!isSplit) return [[printable(path), printable(shorten(excerptOf(value, hasRival), maxValueLength))]];
  return entries.flatMap(([key, item]) => fieldsOf(item, hasRival, pathTo(path, key)));
}

function excerptOf(value: unknown, hasRival: RivalTest): string {
  if (Array.isArray(value)) {
    const items = tailOf(value).map((item) => excerptOf(item, hasRival));
    return `[${shortened(items, hasRival, omittedCountOf(value)).join(' ')}]`;
  }
  if (!isStateRecord(value)) return value === '' ? '""' : String(value);
  const fields = Object.entries(value).map(([key, item]) => `${key} ${excerptOf(item, hasRival)}`);
  return `{${(fields.length > maxKeys ? shortened(fields, hasRival) : fields).join(', ')}}`;
}

/** Keeps the items that name a rival, or else the last item. Each series of other items becomes its length: `‹3›`. */
function shortened(items: readonly string[], hasRival: RivalTest, omittedCount = 0): readonly string[] {
  if (omittedCount === 0 && items.join(' ').length <= maxListLength) return items;
  const keepsLast = !items.some(hasRival);
  const parts: string[] = [];
  let count = omittedCount;
  for (const [nth, item] of items.entries()) {
    if (keepsLast ? nth === items.length - 1 : hasRival(item)) {
      parts.push(...gapOf(count), item);
      count = 0;
    } else count++;
  }
  return [...parts, ...gapOf(count)];
}

function gapOf(count: number): readonly string[] {
  return count === 0 ? [] : [placeholder(String(count))];
}
