/**
 * Checks the values that come from the user's code, which may be plain JavaScript, and turns deliveries into reports.
 */
import {
  type ClientDefinition,
  changeKinds,
  type Incoming,
  type IncomingList,
  type IncomingMessage,
  type ListOptions,
  minDelayMs,
} from './definition.ts';
import { errorTextOf } from './error-text.ts';
import { misused } from './simulation.ts';

const definitionTypes = new Map([
  ['setup', 'function'],
  ['connect', 'function'],
  ['send', 'function'],
  ['edit', 'function'],
  ['delete', 'function'],
  ['kick', 'function'],
  ['receive', 'function'],
  ['command', 'function'],
  ['close', 'function'],
  ['reconnect', 'boolean'],
  ['retry', 'boolean'],
  ['pipeline', 'boolean'],
  ['timeoutMs', 'number'],
  ['maxReconnectDelayMs', 'number'],
]);

/** Returns the end of the sentence "The program calls defineClient …", or undefined if the definition is valid. */
export function mistakeInClient<Connection, Cursor>(
  definition: ClientDefinition<Connection, Cursor> = {},
): string | undefined {
  for (const [key, value] of Object.entries(definition)) {
    const type = definitionTypes.get(key);
    if (type === undefined) return `with the unknown key \`${key}\`; use ${[...definitionTypes.keys()].join(', ')}`;
    if (value !== undefined && typeof value !== type) return `with a ${typeof value} as \`${key}\`; pass a ${type}`;
  }
  const { connect, send, receive, reconnect, retry, timeoutMs, maxReconnectDelayMs } = definition;
  if (maxReconnectDelayMs !== undefined && !(maxReconnectDelayMs >= 2 * minDelayMs))
    return `with ${maxReconnectDelayMs} as \`maxReconnectDelayMs\`; pass at least ${2 * minDelayMs} milliseconds`;
  if (reconnect === false && (retry || timeoutMs !== undefined))
    return 'with `reconnect: false` and `retry` or `timeoutMs`; leave retries and time limits to the connection';
  if (send?.length === 1 || (receive?.length === 1 && connect === undefined))
    return 'with a `send` or `receive` of one parameter; the first is the connection, as in `send(_, { text })`';
  const short = changeKinds.find((kind) => definition[kind]?.length === 1);
  if (short !== undefined) return `with \`${short}\` of one parameter; the first is the connection`;
  return send || receive ? undefined : 'without `send` and `receive`; define at least one';
}

export function hasMethod<Name extends PropertyKey>(value: unknown, name: Name): value is Record<Name, () => unknown> {
  return typeof Object(value)[name] === 'function';
}

export function isList<Cursor>(incoming: Incoming<Cursor>): incoming is IncomingList<Cursor> {
  return 'list' in Object(incoming);
}

export function isIncomingMessage<Cursor>(incoming: Incoming<Cursor>): incoming is IncomingMessage<Cursor> {
  return !isList(incoming) && typeof Object(incoming).text === 'string';
}

/** Any other key may be a misspelled `text`. */
export function isCursorAlone<Cursor>(incoming: Incoming<Cursor>): boolean {
  return Object.keys(Object(incoming)).join() === 'cursor';
}

/** Builds the report `delivered`. For an invalid message, it reports the misuse and returns undefined. */
export function reportOfMessage(room: string, message: Partial<IncomingMessage<unknown>> & ListOptions) {
  if (message?.state !== undefined) {
    misused('receives a `state` without a `list`; yield or deliver `{ list, state }`');
    return undefined;
  }
  if (typeof message?.text === 'string')
    return { type: 'delivered', room, text: message.text, position: message.position };
  misused('receives a message without a string as `text`; yield or deliver `{ text: String(body), cursor }`');
  return undefined;
}

/**
 * Builds the report `shows` from a copy of the list, because the application may change the list later. For an invalid
 * list, it reports the misuse and returns undefined.
 */
export function reportOfList(room: string, { list, fromStart, state }: IncomingList<unknown>) {
  const texts = Array.isArray(list) && Array.from(list, (entry) => (typeof entry === 'string' ? entry : entry?.text));
  if (!texts || texts.some((text) => typeof text !== 'string')) {
    misused('shows a list that is no array of texts; each entry is a string, or `{ text, pending }`');
    return undefined;
  }
  const pending = list.flatMap((entry, index) => (typeof entry !== 'string' && entry.pending ? index : []));
  const report = { type: 'shows', room, texts, pending, fromStart: Boolean(fromStart) };
  return state === undefined ? report : { ...report, state: copyOfJson(state, 'shows a `state`') };
}

/**
 * Returns a deep copy of a JSON value. For any other value, it reports a misuse and returns undefined. Maps and sets
 * are invalid because JSON turns each into `{}`, so they would all compare as equal.
 */
export function copyOfJson(value: unknown, subject: string): unknown {
  const check = (_key: string, part: unknown) => {
    if (part instanceof Map || part instanceof Set) throw new Error(`it has a ${part.constructor.name}`);
    return part;
  };
  try {
    return value === undefined ? value : JSON.parse(JSON.stringify(value, check));
  } catch (error) {
    misused(`${subject} that is no JSON (${errorTextOf(error)}); use plain objects, arrays, strings and numbers`);
    return undefined;
  }
}
