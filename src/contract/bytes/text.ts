/**
 * Decodes strings. Almost every packet and record holds the same few names, so recent strings are interned by hash. A
 * lookup is faster than creating a string, and maps need not hash a cached string again.
 */
import { byteAt } from './byte-at.ts';

const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Longer texts rarely repeat. */
const longestCached = 48;
const cache: string[] = new Array(16_384).fill('');

/** Decodes `from` (inclusive) to `to` (exclusive) as Latin-1: one character per byte. */
export function latinText(bytes: Uint8Array, from: number, to: number): string {
  const length = to - from;
  if (length > longestCached) return decodeLatin(bytes, from, to);
  let hash = length;
  for (let offset = from; offset < to; offset++) hash = Math.imul(hash ^ byteAt(bytes, offset), 0x01000193);
  const slot = (hash ^ (hash >>> 15)) & (cache.length - 1);
  const cached = cache[slot];
  if (cached?.length === length && matchesLatin(cached, bytes, from)) return cached;
  const text = decodeLatin(bytes, from, to);
  cache[slot] = text;
  return text;
}

/** Decodes `from` (inclusive) to `to` (exclusive); undefined for invalid UTF-8. */
export function utf8Text(bytes: Uint8Array, from: number, to: number): string | undefined {
  if (isAscii(bytes, from, to)) return latinText(bytes, from, to);
  try {
    return utf8.decode(bytes.subarray(from, to));
  } catch {
    return undefined;
  }
}

function isAscii(bytes: Uint8Array, from: number, to: number): boolean {
  let bits = 0;
  for (let offset = from; offset < to; offset++) bits |= byteAt(bytes, offset);
  return bits < 0x80;
}

function matchesLatin(text: string, bytes: Uint8Array, from: number): boolean {
  for (let i = 0; i < text.length; i++) if (text.charCodeAt(i) !== bytes[from + i]) return false;
  return true;
}

function decodeLatin(bytes: Uint8Array, from: number, to: number): string {
  let text = '';
  for (let offset = from; offset < to; offset++) text += String.fromCharCode(byteAt(bytes, offset));
  return text;
}
