/**
 * The checker identifies a message by the id at the start of its bytes, and by a digest of all bytes. It does
 * not trust the protocol's own ids. The digest protects against bugs, not against attackers.
 */

import type { Message, MessageId } from '../values.ts';
import { byteAt } from './byte-at.ts';
import { latinText } from './text.ts';

const space = 0x20;

/**
 * The message id: the bytes before the first space, or all bytes, as Latin-1. Never throws.
 *
 * @example
 * messageIdOf(new TextEncoder().encode('c1-7 hello')); // 'c1-7'
 */
export function messageIdOf(bytes: Uint8Array): MessageId {
  let end = 0;
  while (end < bytes.length && bytes[end] !== space) end++;
  return latinText(bytes, 0, end);
}

/**
 * An integer in [0, 2^53) that depends on every byte and on the length. Each step over a word of four bytes is
 * invertible, so bytes that differ in one word never collide.
 *
 * @example
 * const isIntact = digest(stored) === digest(message.bytes);
 */
export function digest(bytes: Uint8Array): number {
  const { length } = bytes;
  const whole = length & ~3;
  let a = length ^ 0x9e3779b9;
  let b = length ^ 0x243f6a88;
  for (let offset = 0; offset < length; offset += 4) {
    const word = offset < whole ? wordAt(bytes, offset) : lastWordAt(bytes, offset);
    a = Math.imul(a ^ word, 0x21f0aaad);
    a ^= a >>> 15;
    b = Math.imul(b + word, 0x735a2d97);
    b ^= b >>> 13;
  }
  // Only 21 of these 32 bits are kept. The last steps mix the others into them.
  b = Math.imul(b ^ (b >>> 16), 0x21f0aaad);
  b ^= b >>> 15;
  return (b & 0x1fffff) * 0x1_0000_0000 + (a >>> 0);
}

/**
 * The message with these bytes. They are not copied.
 *
 * @example
 * messageOf(new TextEncoder().encode('c1-7 hello')).id; // 'c1-7'
 */
export function messageOf(bytes: Uint8Array): Message {
  return { id: messageIdOf(bytes), bytes };
}

/** With `byteAt` this function is too large to be inlined. */
function wordAt(bytes: Uint8Array, offset: number): number {
  return (
    (bytes[offset] as number) |
    ((bytes[offset + 1] as number) << 8) |
    ((bytes[offset + 2] as number) << 16) |
    ((bytes[offset + 3] as number) << 24)
  );
}

/** The last word, of fewer than four bytes. The digest includes the length, so padding with zeros is safe. */
function lastWordAt(bytes: Uint8Array, offset: number): number {
  let word = 0;
  for (let index = bytes.length - 1; index >= offset; index--) word = (word << 8) | byteAt(bytes, index);
  return word;
}
