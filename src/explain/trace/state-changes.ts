/**
 * Compares two snapshots of a process's `state()`, and describes the difference. A large snapshot has placeholders for
 * omitted parts. An item that might be in an omitted part is never reported as lost or gained.
 */
import { shorten } from '../../base/cut.ts';
import { printable } from '../../base/escape.ts';
import { isPlaceholder, isStateRecord, omittedKey } from '../../simulator/index.ts';

interface StateChange {
  /** The path of the field, such as `cursors.general`. Empty if the state is not an object. */
  readonly path: string;
  /** The field's value before and after the change. Undefined where the field does not exist. */
  readonly before: unknown;
  readonly after: unknown;
}

const maxChanges = 5;
const maxItems = 3;
const maxValueLength = 100;

/**
 * Returns the fields that differ between two state snapshots. `before` is undefined for a new process. A list counts as
 * one field.
 */
export function stateChanges(before: unknown, after: unknown): readonly StateChange[] {
  return changesAt('', before === undefined && isStateRecord(after) ? {} : before, after);
}

function changesAt(path: string, before: unknown, after: unknown): readonly StateChange[] {
  if (before === after) return [];
  if (!isStateRecord(before) || !isStateRecord(after))
    return JSON.stringify(before) === JSON.stringify(after) ? [] : [{ path, before, after }];
  const old = new Map(Object.entries(before));
  const current = new Map(Object.entries(after));
  const isKnown = (key: string) => [old, current].every((fields) => fields.has(key) || !fields.has(omittedKey));
  return [...new Set([...current.keys(), ...old.keys()])]
    .filter(isKnown)
    .flatMap((key) => changesAt(pathTo(path, key), old.get(key), current.get(key)));
}

export function pathTo(parent: string, key: string): string {
  return parent === '' ? key : `${parent}.${key}`;
}

/** Whether `id` was a value or a key before the change, and is known to be gone after it. */
export function dropsItem({ path, before, after }: StateChange, id: string): boolean {
  const hasId = (value: unknown) => contains(value, (part) => part === id);
  if (after === undefined) return hasId(before) || `.${path}`.endsWith(`.${id}`);
  if (hasId(after)) return false;
  if (Array.isArray(before) && Array.isArray(after)) return hasId(missingItems(before, after));
  return hasId(before) && !contains(after, isPlaceholder);
}

function contains(value: unknown, test: (part: unknown) => boolean): boolean {
  if (Array.isArray(value)) return value.some((item) => contains(item, test));
  return isStateRecord(value) ? contains(Object.entries(value), test) : test(value);
}

/**
 * Returns the items of `list` that `other` is known to lack. If the start of `other` is omitted, an item may be in that
 * omitted part:
 *
 * 1. `list` is `a b c d`, and `other` is `‹1 more› b d e`.
 * 2. Both have `b`, so `other` shows everything after `b`.
 * 3. So `c` is missing. Nothing is known about `a`.
 */
function missingItems(list: readonly unknown[], other: readonly unknown[]): readonly unknown[] {
  if (contains(tailOf(other), isPlaceholder)) return [];
  const items = tailOf(list);
  const texts = items.map((item) => JSON.stringify(item));
  const otherTexts = tailOf(other).map((item) => JSON.stringify(item));
  const start = omittedCountOf(other) === 0 ? 0 : startOfOverlap(texts, otherTexts);
  return items
    .slice(start)
    .filter((item) => !otherTexts.includes(JSON.stringify(item)) && !contains(item, isPlaceholder));
}

/**
 * Returns the index in `texts` of the first common item. Returns `texts.length` if there is none, or if repeated or
 * reordered items make it ambiguous.
 */
function startOfOverlap(texts: readonly string[], others: readonly string[]): number {
  const first = texts.find((text) => others.includes(text));
  if (first === undefined || first !== others.find((text) => texts.includes(text))) return texts.length;
  const isUnique = [texts, others].every((list) => list.indexOf(first) === list.lastIndexOf(first));
  return isUnique ? texts.indexOf(first) : texts.length;
}

export function omittedCountOf([first]: readonly unknown[]): number {
  return isPlaceholder(first) ? Number.parseInt(first.slice(1), 10) || 0 : 0;
}

export function tailOf(list: readonly unknown[]): readonly unknown[] {
  return omittedCountOf(list) > 0 ? list.slice(1) : list;
}

/** One line, such as `role follower → leader, term 2 → 3, log loses c1-3`. Only the first changes are named. */
export function describeStateChanges(changes: readonly StateChange[]): string {
  const phrases = changes.map((change) => `${change.path} ${describeChange(change)}`.trimStart());
  return printable(firstOf(phrases, maxChanges).join(', '));
}

function describeChange({ before, after }: StateChange): string {
  if (before === undefined || isPlaceholder(after)) return shortTextOf(after);
  if (after === undefined) return `${shortTextOf(before)} is removed`;
  const ofItems = Array.isArray(before) && Array.isArray(after) ? describeItems(before, after) : undefined;
  return ofItems ?? `${shortTextOf(before)} → ${shortTextOf(after)}`;
}

/**
 * Describes the items that a list lost and gained. Returns undefined if printing both lists is clearer, as for a vector
 * clock or a reordering.
 */
function describeItems(before: readonly unknown[], after: readonly unknown[]): string | undefined {
  const isWhole = omittedCountOf(before) + omittedCountOf(after) === 0;
  if (isWhole && [...before, ...after].every((item) => typeof item === 'number')) return undefined;
  const phraseOf = (verb: string, items: readonly unknown[]) =>
    items.length === 0 ? [] : [`${verb} ${firstOf(items.map(shortTextOf), maxItems).join(' ')}`];
  const phrases = [
    ...phraseOf('loses', missingItems(before, after)),
    ...phraseOf('gains', missingItems(after, before)),
  ];
  if (phrases.length > 0) return phrases.join(' and ');
  const lengthOf = (list: readonly unknown[]) => omittedCountOf(list) + tailOf(list).length;
  return isWhole ? undefined : `changes (${lengthOf(before)} → ${lengthOf(after)} items)`;
}

function firstOf(texts: readonly string[], count: number): readonly string[] {
  return texts.length > count ? [...texts.slice(0, count), '…'] : texts;
}

function shortTextOf(value: unknown): string {
  return shorten(textOf(value), maxValueLength);
}

function textOf(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(textOf).join(' ')}]`;
  if (!isStateRecord(value)) return value === '' ? '""' : String(value);
  const fields = Object.entries(value).map(([key, item]) => `${key}: ${textOf(item)}`);
  return `{${fields.join(', ')}}`;
}

/** Returns the path and the untruncated text of each field of a snapshot. */
export function stateFields(value: unknown, path = ''): readonly (readonly [path: string, text: string])[] {
  const entries = isStateRecord(value) ? Object.entries(value) : [];
  if (entries.length === 0) return [[printable(path), printable(textOf(value))]];
  return entries.flatMap(([key, item]) => stateFields(item, pathTo(path, key)));
}
