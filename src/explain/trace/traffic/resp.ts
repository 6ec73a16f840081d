/** The Redis serialization protocol, versions 2 and 3: https://redis.io/docs/latest/develop/reference/protocol-spec */
import { type Decoded, type Decoder, shorten, textOrSize } from './decoder.ts';

/**
 * Each bulk string is truncated to this length, because long Lua scripts and their hashes would hide the arguments
 * after them.
 */
const maxWordCharacters = 32;
const maxDepth = 8;
const simpleValue = /^(?:[+-]([A-Z][ -~]*)|[:,(](-?[\d.]+)|#([tf])|_|[$*]-1)\r\n/;
const header = /^([$=!*~>%])(\d+)\r\n/;
const commandStart = /^\*\d+\r\n\$\d+\r\n[A-Za-z][A-Za-z._]+\r\n/;
/** `PING` and its replies, also on a subscribed connection. */
const heartbeat = /^(\+|\*\d\r\n\$4\r\n)p[io]ng\r\n/i;

/** Does not convert a command's name to upper case: a reply that is a list of words looks just like a command. */
export const decodeResp: Decoder = (bytes) => {
  const value = readValue(bytes, 0);
  if (value === undefined) return undefined;
  const text = commandStart.test(bytes) ? value.text.slice(1, -1) : value.text;
  return { text, length: value.length, isHeartbeat: heartbeat.test(bytes) };
};

function readValue(bytes: string, depth: number): Decoded | undefined {
  const [line, status, number, flag] = simpleValue.exec(bytes) ?? [];
  if (line !== undefined) return { text: status ?? number ?? flag ?? 'nil', length: line.length };
  const [head, type = '', digits] = header.exec(bytes) ?? [];
  if (head === undefined || depth > maxDepth) return undefined;
  const size = Number(digits);
  if ('$=!'.includes(type)) {
    // Binary data is shown as its size, `<12 bytes>`, which gets no quotes.
    const word = shorten(textOrSize(bytes.slice(head.length, head.length + size)), maxWordCharacters);
    return { text: /^$|^[^<].* /.test(word) ? `"${word}"` : word, length: head.length + size + '\r\n'.length };
  }
  const items: string[] = [];
  let { length } = head;
  while (items.length < (type === '%' ? 2 * size : size)) {
    const item = readValue(bytes.slice(length), depth + 1);
    if (item === undefined) break;
    items.push(item.text);
    length += item.length;
  }
  return { text: `[${items.join(' ')}]`, length };
}
