import type { Message } from '../../contract/index.ts';
import { hashText, mix32 } from '../random/index.ts';

/**
 * 32-bit hashes of plain values, salted by type. Equal content has equal hashes on every machine. Unequal content
 * collides with probability 2^-32.
 */

const INTEGER = 0x1b873593;
const DOUBLE = 0x4cf5ad43;
const TEXT = 0x2127599b;
const KEY = 0x5bd1e995;
const NOT_A_NUMBER = 0x7b1699b3;
const BIGINT = 0x38495ab5;
const BYTES = 0x6c62272e;
const LIST = 0x3243f6a9;
const RECORD = 0x6a09e667;
export const UNDEFINED = 0x510e527f;
export const NULL = 0x1f83d9ab;
export const TRUE = 0x5be0cd19;
export const FALSE = 0x428a2f98;

const double = new DataView(new ArrayBuffer(8));

/** -0 is not 0; NaN is one value. */
export function hashNumber(value: number): number {
  if (value === (value | 0) && (value !== 0 || 1 / value > 0)) return mix32(value + INTEGER);
  // Engines may keep any of the bit patterns of NaN.
  if (Number.isNaN(value)) return NOT_A_NUMBER;
  double.setFloat64(0, value);
  return mix32(mix32(double.getInt32(0) ^ DOUBLE) ^ double.getInt32(4));
}

export function hashString(value: string): number {
  return hashText(value) ^ TEXT;
}

export function hashBigint(value: bigint): number {
  return hashText(value.toString(16)) ^ BIGINT;
}

/** Combined with the value's hash by `addPropertyHash`. */
export function hashKey(key: string): number {
  return mix32(hashText(key) ^ KEY);
}

export function hashBytes(bytes: Uint8Array): number {
  const wholeWordsEnd = bytes.length & ~3;
  let h = bytes.length ^ BYTES;
  let i = 0;
  for (; i < wholeWordsEnd; i += 4) {
    const word =
      (bytes[i] as number) |
      ((bytes[i + 1] as number) << 8) |
      ((bytes[i + 2] as number) << 16) |
      ((bytes[i + 3] as number) << 24);
    h = Math.imul(h ^ word, 0x21f0aaad);
    h ^= h >>> 15;
  }
  for (; i < bytes.length; i++) {
    h = Math.imul(h ^ (bytes[i] as number), 0x735a2d97);
    h ^= h >>> 15;
  }
  return mix32(h);
}

/** Begins the hash of a list. Then {@link hashAppend} each item. */
export function beginListHash(length: number): number {
  return length ^ LIST;
}

export function hashAppend(list: number, item: number): number {
  return mix32((list + 0x3c6ef372) ^ item);
}

/** The hash of a record is a sum, so that the order of its properties does not matter. */
export function addPropertyHash(sum: number, key: number, value: number): number {
  return (sum + mix32(key + value)) | 0;
}

export function finishRecordHash(sum: number, properties: number): number {
  return mix32(sum ^ (RECORD + properties));
}

/**
 * These tags precede the details of a disk operation or of a violation in the digest. They differ from all its other
 * tags.
 */
export const DigestTag = { disk: 47, violation: 48 } as const;

/** Hashes the message id and the bytes. Bytes from a packet were already hashed when it was sent. */
export function hashMessage({ id: messageId, bytes }: Message): number {
  return hashAppend(hashString(messageId), sealedHashOf(bytes) ?? hashBytes(bytes));
}

export function hashMessages(messages: readonly Message[]): number {
  let contentHash = beginListHash(messages.length);
  for (const message of messages) contentHash = hashAppend(contentHash, hashMessage(message));
  return contentHash;
}

/** Hashes an argument or a result of a disk operation: names, counts, bytes, or undefined. */
export function hashDiskValue(value: unknown): number {
  if (typeof value === 'string') return hashString(value);
  if (typeof value === 'number') return hashNumber(value);
  if (value instanceof Uint8Array) return hashBytes(value);
  if (!Array.isArray(value)) return UNDEFINED;
  let contentHash = beginListHash(value.length);
  for (const item of value) contentHash = hashAppend(contentHash, hashDiskValue(item));
  return contentHash;
}

/** A constructor that returns its argument, so that a subclass adds its private field to that object. */
function returnObject(object: object): object {
  return object;
}

/**
 * Marks an object as sealed, with its content hash in a private field of the object itself. No other code can see, copy
 * or remove the mark. It costs a few nanoseconds; a WeakMap costs hundreds.
 */
class SealMark extends (returnObject as unknown as new (object: object) => object) {
  readonly #contentHash: number;

  constructor(object: object, contentHash: number) {
    super(object);
    this.#contentHash = contentHash;
  }

  static of(object: object): number | undefined {
    return #contentHash in object ? object.#contentHash : undefined;
  }
}

/** Call it before the object is frozen. */
export function markSealed(object: object, contentHash: number): void {
  try {
    new SealMark(object, contentHash);
  } catch {
    // Some engines refuse this for a frozen object. It is then hashed again each time.
  }
}

/** The content hash of a sealed object; undefined for any other. */
export const sealedHashOf: (object: object) => number | undefined = SealMark.of;
