/** The Redis serialization protocol, versions 2 and 3: https://redis.io/docs/latest/develop/reference/protocol-spec */
import { type Decoder, latin1Of, maxBytes, textOrSize, toLine, type WireProtocol } from './decoder.ts';

/**
 * Each bulk string is truncated to this length, because long Lua scripts and their hashes would hide the arguments
 * after them.
 */
const maxWordCharacters = 32;
const maxDepth = 16;
const firstLine = /^(?:([+\-:,(#_])([^\r\n]*)|([$=!*~>%|])(-1|\d+))\r\n/;
/** `PING` and its replies, also on a subscribed connection. */
const ping = /^\*\d\r\n\$4\r\nping\r\n/i;
const pong = /^(\+PONG|\*2\r\n\$4\r\npong)\r\n/;

export const resp: WireProtocol = (bytes) => (/^\*\d+\r\n\$\d+\r\n[A-Za-z]/.test(bytes) ? decoder : undefined);

const decoder: Decoder = {
  lengthOf: (bytes) => readValue(bytes, 0)?.length,
  describe(message, isClient) {
    const text = readValue(message, 0)?.text() ?? '';
    if (!isClient) return { text, isHeartbeat: pong.test(message) };
    return { text: message.startsWith('*') ? text.slice(1, -1) : text, isHeartbeat: ping.test(message) };
  },
};

interface Value {
  readonly length: number;
  text(): string;
}

function readValue(bytes: string, depth: number): Value | undefined {
  const [line, simpleType, simple = '', type = '', digits] = firstLine.exec(bytes) ?? [];
  if (line === undefined) return bytes.includes('\n') ? undefined : { length: Number.NaN, text: () => '' };
  let { length } = line;
  const size = Number(digits);
  if (simpleType === '_' || size < 0) return { length, text: () => 'nil' };
  if (simpleType !== undefined) return { length, text: () => (simpleType === '-' ? `error ${simple}` : simple) };
  if ('$=!'.includes(type)) {
    const text = () => describeString(type, textOrSize(bytes.slice(length, length + size)));
    return { length: length + size + '\r\n'.length, text };
  }
  const items: Value[] = [];
  // If a long array is cut within a string, its other items will be read as values of their own.
  while (items.length < ('%|'.includes(type) ? 2 * size : size) && length <= bytes.length) {
    const item = depth < maxDepth ? readValue(bytes.slice(length), depth + 1) : undefined;
    if (item === undefined) return undefined;
    items.push(item);
    length += item.length;
  }
  return {
    length,
    text: () =>
      `[${items
        .slice(0, maxBytes / 2)
        .map((item) => item.text())
        .join(' ')}]`,
  };
}

/** Binary data is shown as its size, `<12 bytes>`, which gets no quotes. */
function describeString(type: string, content: string): string {
  if (type === '!') return `error ${content}`;
  const word = latin1Of(Buffer.from(toLine(content, maxWordCharacters)));
  return /^$|^[^<].* /.test(word) ? `"${word}"` : word;
}
