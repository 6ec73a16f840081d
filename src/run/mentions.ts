/**
 * Finds a message by its id in packets, files, and observations. In bytes, the id may be escaped as in a form, a URL or
 * JSON, encoded in base64, or masked in a WebSocket frame. A message in compressed or encrypted bytes is not found.
 */
import { assert } from '../base/assert.ts';
import { itemAt } from '../base/lists.ts';
import type { AnyPacket, MessageId } from '../contract/index.ts';
import { isTcpPacket, type TcpPacket } from '../simulator/network/tcp-packet.ts';
import { maskedPayloads } from '../wire/websocket-frames.ts';

/**
 * If this pattern matches right after a message id, the id is only a prefix of a longer one, as `c1-1` is of `c1-1.2`.
 */
const restOfId = String.raw`[\w~-]|\.\d`;

/**
 * Matches where an id would be the end of a word in a text, as `c1-1` is of `host dc1-1`. Elsewhere a letter before an
 * id may be a binary length, or the end of another field, such as an MQTT topic.
 */
const insideWord = /(?<=(?:[ =]|:")[a-z]{1,20})/y;

/**
 * Matches a character that is escaped for a URL or JSON, such as `%2D`, `\u002d` or `\/`. JSON within JSON has more
 * backslashes.
 */
const escapedCharacter = /%([2-7][\da-f])|\\{1,8}(?:u00([2-7][\da-f])|\/)/gi;

/**
 * An id can start at byte 0, 1 or 2 of a base64 group. `characters` is how many base64 characters depend on the bytes
 * before the id.
 */
const alignments = [
  { bytes: 0, characters: 0 },
  { bytes: 1, characters: 2 },
  { bytes: 2, characters: 3 },
];

/**
 * Message ids outside these length bounds are not searched for. A shorter id would match almost everywhere, and the
 * regular expression for a much longer id is too large for V8. Such ids occur when a message is garbled, because its
 * first word is taken as its id.
 */
const idLength = { min: 2, max: 1_000 };

/** `offset` refers to the encoded bytes. It can be too small if escape sequences precede the id. */
interface Occurrence {
  readonly id: MessageId;
  readonly offset: number;
}

export function mentions(value: unknown, messageId: MessageId): boolean {
  if (typeof value === 'string') return value === messageId || value.includes(`${messageId} `);
  if (typeof value !== 'object' || value === null) return false;
  if (value instanceof Uint8Array)
    return [value, ...maskedPayloads(value)].some((bytes) => indexOfId(bytes, messageId) >= 0);
  return Object.values(value).some((inner) => mentions(inner, messageId));
}

interface Segment extends TcpPacket {
  readonly epoch: number;
  readonly sequence: number;
  readonly bytes: Uint8Array;
}

export function isSegment(packet: AnyPacket): packet is Segment {
  return isTcpPacket(packet) && 'bytes' in packet && packet.bytes instanceof Uint8Array;
}

/** Returns a function that lists which of these ids occur in the strings and bytes of a value, in order. */
export function idFinder(ids: Iterable<MessageId>): (value: unknown) => readonly MessageId[] {
  const all = [...ids].filter(isSearchable);
  if (all.length === 0) return () => [];
  const search = new IdSearch(all);
  const idsIn = (value: unknown): readonly MessageId[] => {
    if (typeof value === 'string') return search.inText(value);
    if (typeof value !== 'object' || value === null) return [];
    if (!(value instanceof Uint8Array)) return Object.values(value).flatMap(idsIn);
    return [value, ...maskedPayloads(value)].flatMap((bytes) => search.inBytes(bytes).map(({ id }) => id));
  };
  return idsIn;
}

/** Like `idFinder`, but only tells whether one of the ids occurs. It is fast enough for each packet of a run. */
export function idTester(ids: readonly MessageId[]): (value: unknown) => boolean {
  const idsIn = idFinder(ids);
  const isNamedIn = (value: unknown): boolean => {
    if (typeof value === 'string') return ids.some((id) => value.includes(id)) && idsIn(value).length > 0;
    if (typeof value !== 'object' || value === null) return false;
    if (value instanceof Uint8Array) return idsIn(value).length > 0;
    // A message has plain text. The search for encoded ids in it took a tenth of a run with 10,000 messages.
    if ('id' in value && 'bytes' in value && value.bytes instanceof Uint8Array && Object.keys(value).length === 2)
      return isNamedIn(value.id) || isNamedIn(bufferOf(value.bytes).toString('latin1'));
    return (Array.isArray(value) ? value : Object.values(value)).some(isNamedIn);
  };
  return isNamedIn;
}

/** Caches the last search, because callers look for the same id throughout a trace. */
let latest: { readonly id: MessageId; readonly search: IdSearch } | undefined;

/** Returns the offset of the id's first occurrence in the bytes, or -1 if there is none. */
export function indexOfId(bytes: Uint8Array, id: MessageId): number {
  if (!isSearchable(id)) return -1;
  if (latest?.id !== id) latest = { id, search: new IdSearch([id]) };
  return latest.search.inBytes(bytes)[0]?.offset ?? -1;
}

function isSearchable({ length }: MessageId): boolean {
  return idLength.min <= length && length <= idLength.max;
}

/** Searches for message ids. `c1-1` does not match within `c1-12` or `c1-1.2`. */
class IdSearch {
  readonly #anyId: RegExp;
  /** The characters that occur in the ids or in base64. Only these are unescaped, so that offsets rarely shift. */
  readonly #characters: ReadonlySet<string>;
  /** For each of `alignments`, a pattern that matches where a base64-encoded id may begin. */
  readonly #base64Starts: readonly RegExp[];
  /** How many base64 characters to decode: enough for the longest id and the characters around it. */
  readonly #windowCharacters: number;

  constructor(ids: readonly MessageId[]) {
    assert(ids.length > 0 && ids.every(isSearchable), 'no match is empty, so each search advances');
    const escaped = ids.map(RegExp.escape);
    this.#anyId = new RegExp(`(?:${escaped.join('|')})(?!${restOfId})`, 'g');
    this.#characters = new Set(`${ids.join('')}+/=`);
    const prefixes = [...new Set(ids.map((id) => id.slice(0, 3)))];
    this.#base64Starts = alignments.map(({ bytes, characters }) => {
      const starts = prefixes.map((prefix) => {
        const encoded = Buffer.from(' '.repeat(bytes) + prefix).toString('base64');
        const certain = encoded.slice(characters, Math.floor(((bytes + prefix.length) * 8) / 6));
        return certain.replaceAll('+', '[+-]').replaceAll('/', '[/_]');
      });
      return new RegExp(starts.join('|'), 'g');
    });
    this.#windowCharacters = 2 * ids.reduce((longest, id) => Math.max(longest, id.length), 0) + 8;
  }

  inText(text: string): readonly MessageId[] {
    return this.#inPlain(text).map(({ id }) => id);
  }

  inBytes(bytes: Uint8Array): readonly Occurrence[] {
    const text = bufferOf(bytes)
      .toString('latin1')
      .replace(escapedCharacter, (sequence, percent = '', unicode = '') => {
        const character = String.fromCharCode(Number.parseInt(percent || unicode || '2f', 16));
        return this.#characters.has(character) ? character : sequence;
      });
    return [...this.#inPlain(text), ...this.#inBase64(text)].sort((a, b) => a.offset - b.offset);
  }

  /** Uses `exec`, because `matchAll` copies the pattern on each call. For a run with 5,700 ids, that took 20 s. */
  #inPlain(text: string): readonly Occurrence[] {
    const found: Occurrence[] = [];
    for (let match = this.#anyId.exec(text); match !== null; match = this.#anyId.exec(text)) {
      insideWord.lastIndex = match.index;
      if (!insideWord.test(text)) found.push({ id: match[0], offset: match.index });
    }
    return found;
  }

  #inBase64(text: string): readonly Occurrence[] {
    return alignments.flatMap(({ bytes, characters }, nth) =>
      indicesOfMatches(text, itemAt(this.#base64Starts, nth)).flatMap((index) => {
        const offset = index - characters;
        const [encoded = ''] = /^[\w+/-]*/.exec(text.slice(offset, offset + this.#windowCharacters)) ?? [];
        const decoded = Buffer.from(encoded, 'base64').toString('latin1', bytes);
        const [first] = this.#inPlain(decoded);
        return first?.offset === 0 ? { id: first.id, offset } : [];
      }),
    );
  }
}

/**
 * Returns the offsets of all matches, including overlapping ones. A lookahead would also find them, but is slower
 * because it tests every position.
 */
function indicesOfMatches(text: string, pattern: RegExp): readonly number[] {
  const indices: number[] = [];
  pattern.lastIndex = 0;
  for (let match = pattern.exec(text); match !== null; match = pattern.exec(text)) {
    indices.push(match.index);
    pattern.lastIndex = match.index + 1;
  }
  return indices;
}

/** Whether the bytes contain the complete text: verbatim, escaped as a JSON string, or masked in a WebSocket frame. */
export function hasText(bytes: Uint8Array, text: Uint8Array): boolean {
  const forms = [bufferOf(text), JSON.stringify(bufferOf(text).toString()).slice(1, -1)];
  return [bytes, ...maskedPayloads(bytes)].some((each) => forms.some((form) => bufferOf(each).includes(form)));
}

function bufferOf({ buffer, byteOffset, length }: Uint8Array): Buffer {
  return Buffer.from(buffer, byteOffset, length);
}
