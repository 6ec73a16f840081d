/**
 * Allocates small byte arrays from larger buffers, as Node does for its Buffers: about 20 times as fast as an
 * array of its own. `array.buffer` therefore holds other arrays, too; use `byteOffset`. No part of a buffer is
 * used twice, and every array begins with zeros. A buffer is freed once none of its arrays is in use.
 */

const arenaBytes = 64 * 1024;
/** Larger arrays have their own buffer. */
const largestInArena = arenaBytes / 8;

let arena = new ArrayBuffer(arenaBytes);
let usedBytes = 0;

/**
 * An array of zeros.
 *
 * @example
 * newBytes(2); // Uint8Array.of(0, 0)
 */
export function newBytes(length: number): Uint8Array {
  if (length > largestInArena) return new Uint8Array(length);
  if (usedBytes + length > arenaBytes) newArena();
  const bytes = new Uint8Array(arena, usedBytes, length);
  // Aligned to 8 bytes, for views with larger elements.
  usedBytes = (usedBytes + length + 7) & ~7;
  return bytes;
}

/**
 * Copies the bytes between the offsets `from` (inclusive, by default 0) and `to` (exclusive, by default the end).
 *
 * @example
 * copyOf(Uint8Array.of(1, 2, 3), 1); // Uint8Array.of(2, 3)
 */
export function copyOf(bytes: Uint8Array, from = 0, to = bytes.length): Uint8Array {
  const copy = newBytes(Math.max(0, to - from));
  copy.set(from === 0 && to === bytes.length ? bytes : bytes.subarray(from, to));
  return copy;
}

/**
 * Begins a new buffer, so that a run's allocations do not depend on earlier runs.
 *
 * @example
 * newArena();
 * newBytes(8).byteOffset; // 0
 */
export function newArena(): void {
  arena = new ArrayBuffer(arenaBytes);
  usedBytes = 0;
}
