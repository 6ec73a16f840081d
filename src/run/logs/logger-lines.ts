/**
 * Finds the events among the lines that a logger writes, such as pino, winston or bunyan. The application's other lines
 * are skipped. A line that may be a damaged or misspelled event is a mistake, because it may hide a violation.
 */

import editDistance from 'damerau-levenshtein';
import { visit } from 'jsonc-parser';
import { withoutColors } from '../../base/escape.ts';
import { JsonLimitError, walkBrackets } from '../../base/json-text.ts';
import { isMapping } from '../../scenario/values/fields.ts';
import { didYouMean, quoteValue } from '../../scenario/values/wording.ts';
import {
  eventKinds,
  exampleLine,
  type HistoryLine,
  type LineFields,
  type LineMistake,
  parseEvent,
  parseKeepingIntegers,
} from './line.ts';

export type LoggedLine =
  | { readonly kind: 'event'; readonly event: HistoryLine; readonly fields: LineFields }
  | { readonly kind: 'mistake'; readonly mistake: LineMistake }
  /** A line of plain text has no fields. */
  | { readonly kind: 'other'; readonly fields: LineFields };

const kinds: ReadonlySet<unknown> = new Set(eventKinds);

const ownLineRemedy = "if this is the application's own line, filter it out, for example with grep -v";

/** `text` is one line, without white space at its ends. */
export function readLine(text: string): LoggedLine {
  let data: LineFields | undefined;
  try {
    data = objectIn(text);
  } catch (error) {
    if (!(error instanceof JsonLimitError)) throw error;
    return mistakeOf(error.message, 'log a smaller value, or a hash of it');
  }
  if (data === undefined) return readPlainText(text);
  const fields = withoutNulls(unwrapped(data));
  if (!kinds.has(fields.event)) return findDisguisedEvent(fields) ?? { kind: 'other', fields };
  const parsed = parseEvent(fields);
  if (!('event' in parsed)) {
    // An application may have its own event `joined` or `stopped`.
    const remedy = fields.level === undefined ? parsed.remedy : `${parsed.remedy}; ${ownLineRemedy}`;
    return { kind: 'mistake', mistake: { ...parsed, remedy } };
  }
  if ('message' in parsed && hasTwoMessages(text))
    return mistakeOf('"message" appears twice', "the second is the logger's own text, so log the event without a text");
  return { kind: 'event', event: parsed, fields };
}

function mistakeOf(message: string, remedy: string): LoggedLine {
  return { kind: 'mistake', mistake: { message, remedy } };
}

/** Undefined if the text is not one JSON object. @throws JsonLimitError */
function objectIn(text: string): LineFields | undefined {
  if (!text.startsWith('{')) return undefined;
  try {
    return parseKeepingIntegers(text) as LineFields;
  } catch (error) {
    if (error instanceof JsonLimitError) throw error;
    return undefined;
  }
}

function fieldsOf(value: unknown): LineFields | undefined {
  if (isMapping(value)) return value as LineFields;
  try {
    return typeof value === 'string' ? objectIn(value.trim()) : undefined;
  } catch {
    return undefined;
  }
}

/**
 * The fields into which loggers put what they are given. winston puts an object without a `message` of its own into
 * `message`, and `format.metadata()` moves fields to `metadata`. `log.info(JSON.stringify(event))` gives a text.
 * Rust's tracing has `fields`.
 */
const wrappers = ['metadata', 'fields', 'message', 'msg'];

function unwrapped(data: LineFields): LineFields {
  if (data.event !== undefined) return data;
  let fields = data;
  for (const key of wrappers) {
    const inner = fieldsOf(data[key]);
    if (inner !== undefined) fields = { ...fields, [key]: undefined, ...inner };
  }
  return fields;
}

/** Many languages write a missing field as null. Only `state` may be any JSON, so there null is a value. */
function withoutNulls(fields: LineFields): LineFields {
  if (!Array.isArray(fields.messages) && !Object.values(fields).includes(null)) return fields;
  const present = (entries: object) =>
    Object.fromEntries(Object.entries(entries).filter(([key, value]) => value !== null || key === 'state'));
  const kept = present(fields);
  if (Array.isArray(kept.messages))
    kept.messages = kept.messages.map((item: unknown) => (isMapping(item) ? present(item) : item));
  return kept;
}

/** pino with `messageKey: 'message'` appends its text as a second `message`, and `JSON.parse` keeps only that one. */
function hasTwoMessages(json: string): boolean {
  if (json.indexOf('"message"') === json.lastIndexOf('"message"')) return false;
  let count = 0;
  visit(json, {
    onObjectProperty(key, _offset, _length, _line, _column, pathOf) {
      if (key === 'message' && pathOf().length === 0) count++;
    },
  });
  return count > 1;
}

/** Finds an event with a misspelled name or key, or one that lies inside another field. */
function findDisguisedEvent(fields: LineFields): LoggedLine | undefined {
  const isValidAs = (event: unknown) => 'event' in parseEvent({ ...fields, event });
  const { event } = fields;
  if (typeof event === 'string') {
    const meant = eventKinds.find((kind) => isMisspelling(event, kind) && isValidAs(kind));
    if (meant !== undefined)
      return mistakeOf(`unknown event ${quoteValue(event)}; did you mean "${meant}"?`, ownLineRemedy);
  }
  for (const [key, value] of Object.entries(fields)) {
    if (typeof event !== 'string' && kinds.has(value) && isMisspelling(key, 'event'))
      return mistakeOf(`unknown field ${quoteValue(key)}; did you mean "event"?`, ownLineRemedy);
    if (holdsEvent(value, fields))
      return mistakeOf(
        `the event is inside the field ${quoteValue(key)}`,
        `log its fields at the top of the object, or unwrap it with \`jq -rc .FIELD\`; ${ownLineRemedy}`,
      );
  }
  return undefined;
}

/** Whether a valid event lies in the value, at any depth, or as JSON in a text. `outer` may have some of its fields. */
function holdsEvent(value: unknown, outer: LineFields): boolean {
  if (typeof value === 'string') {
    const json = value.slice(value.indexOf('{'), value.lastIndexOf('}') + 1);
    return json.includes('event') && holdsEvent(fieldsOf(json), outer);
  }
  if (typeof value !== 'object' || value === null) return false;
  const inner = value as LineFields;
  if (kinds.has(inner.event) && 'event' in parseEvent(withoutNulls({ ...outer, ...inner }))) return true;
  return Object.values(inner).some((each) => holdsEvent(each, outer));
}

/** Stricter than a suggestion, because applications have events of their own, such as `started` beside `restarted`. */
function isMisspelling(word: string, correct: string): boolean {
  const given = word.trim().toLowerCase();
  const maxEdits = given[0] === correct[0] ? 2 : 1;
  if (Math.abs(given.length - correct.length) > maxEdits) return false;
  // The distance is costly. If the only edit is at the start of the word, then the rest is equal.
  const mayBeNear = maxEdits === 2 || given.endsWith(correct.slice(2));
  return mayBeNear && editDistance(given, correct).steps <= maxEdits;
}

/** The mistake of a skipped line that has a `node`, and the id of a message as its `message`. */
export function mistakeOfUnknownEvent({ event }: LineFields): LineMistake {
  const message =
    event === undefined
      ? '"event" is missing'
      : `unknown event ${quoteValue(event)}${typeof event === 'string' ? didYouMean(event, eventKinds) : ''}`;
  return { message, remedy: `this line names a node and a message of the log; ${ownLineRemedy}` };
}

/** An event as JSON, as Node or Python print an object, as pino-pretty prints a field, or as logfmt. */
const eventInText = new RegExp(
  String.raw`(?:(?:^|["'{,] ?)event\\?["']? ?: ?\\?["']?|\bevent="?)(?:${eventKinds.join('|')})(?![\w.-])`,
);

function readPlainText(text: string): LoggedLine {
  const uncolored = withoutColors(text);
  const hasEvent = eventInText.test(uncolored);
  const start = text.indexOf('{');
  if (hasEvent && start > 0 && fieldsOf(text.slice(start)) !== undefined)
    return mistakeOf(
      `expected one JSON object, found ${quoteValue(text.slice(0, start))} before it`,
      'let the logger write only JSON',
    );
  // A line that has lost its end or its start need not show its event. A crash may leave zeros in place of lines.
  const isDamaged = /^\{\s*"/.test(text) || text.includes('\0') || isEndOfObject(text);
  if (!hasEvent && !isDamaged) return { kind: 'other', fields: {} };
  const isIncomplete = start === 0 && walkBrackets(uncolored) > 0;
  const message = isIncomplete ? 'the line ends inside of its JSON object' : describeInvalidJson(text);
  const remedy = isDamaged ? exampleLine : `${exampleLine}; ${ownLineRemedy}`;
  return { kind: 'mistake', mistake: { message, remedy, isIncomplete } };
}

/** The parser names the mistake, such as Python's `NaN`. The start of a logger's line would show only its level. */
function describeInvalidJson(text: string): string {
  try {
    if (text.startsWith('{')) JSON.parse(text);
  } catch (error) {
    return `the line is not valid JSON: ${(error as Error).message}`;
  }
  return `expected one JSON object, found ${quoteValue(text)}`;
}

function isEndOfObject(text: string): boolean {
  return text.endsWith('}') && text.includes('"') && !text.includes('{');
}
