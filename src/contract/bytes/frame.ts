/**
 * A frame: u32 length of the payload, u32 CRC-32C of length and payload, payload. The checksum covers the length, so
 * that neither a wrong length nor a run of zeros is a valid frame.
 */
import { continueCrc32c, crc32c } from './checksum.ts';
import { newBytes } from './slab.ts';

export const frameOverheadBytes = 8;

/**
 * A new frame with a copy of the payload.
 *
 * @example
 * writeFrame(Uint8Array.of(1, 2, 3)).length; // 11
 */
export function writeFrame(payload: Uint8Array): Uint8Array {
  const frame = newBytes(frameOverheadBytes + payload.length);
  putU32(frame, 0, payload.length);
  frame.set(payload, frameOverheadBytes);
  putU32(frame, 4, computedChecksum(frame, 0, frame.length));
  return frame;
}

/**
 * The payload of the frame at `offset`, as a view of `bytes`, and the offset of the next frame. Undefined if no
 * complete and valid frame begins there.
 *
 * @example
 * readFrame(writeFrame(Uint8Array.of(1, 2, 3)), 0); // { payload: Uint8Array.of(1, 2, 3), next: 11 }
 */
export function readFrame(bytes: Uint8Array, offset: number): { payload: Uint8Array; next: number } | undefined {
  const next = endOfFrame(bytes, offset);
  return next === undefined ? undefined : { payload: bytes.subarray(offset + frameOverheadBytes, next), next };
}

/**
 * The end of the frame at `offset`; undefined if no complete and valid frame begins there. The caller must decide from
 * the rest of the log whether that is a torn write or corruption.
 *
 * @example
 * const torn = writeFrame(Uint8Array.of(1, 2, 3)).subarray(0, 10);
 * endOfFrame(torn, 0); // undefined
 */
export function endOfFrame(bytes: Uint8Array, offset: number): number | undefined {
  const begin = offset + frameOverheadBytes;
  if (begin > bytes.length) return undefined;
  const end = begin + u32At(bytes, offset);
  return end > bytes.length || computedChecksum(bytes, offset, end) !== storedChecksum(bytes, offset) ? undefined : end;
}

/**
 * The end of a frame that is known to be valid, for example because it is inside another valid frame.
 *
 * @example
 * endOfValidFrame(writeFrame(Uint8Array.of(1, 2, 3)), 0); // 11
 */
export function endOfValidFrame(bytes: Uint8Array, offset: number): number {
  return offset + frameOverheadBytes + u32At(bytes, offset);
}

/**
 * The checksum stored in the frame at `offset`, not verified.
 *
 * @example
 * const isSameEntry = storedChecksum(log, offset) === storedChecksum(frame, 0);
 */
export function storedChecksum(bytes: Uint8Array, offset: number): number {
  return u32At(bytes, offset + 4);
}

/** The checksum that the frame from `from` (inclusive) to `to` (exclusive) should have. */
function computedChecksum(bytes: Uint8Array, from: number, to: number): number {
  return continueCrc32c(crc32c(bytes, from, from + 4), bytes, from + frameOverheadBytes, to);
}

/** Bytes past the end count as 0, so that a decoder does not throw on truncated input. */
function u32At(bytes: Uint8Array, offset: number): number {
  let value = 0;
  for (let i = 0; i < 4; i++) value |= (bytes[offset + i] ?? 0) << (8 * i);
  return value >>> 0;
}

function putU32(bytes: Uint8Array, offset: number, value: number): void {
  for (let i = 0; i < 4; i++) bytes[offset + i] = value >>> (8 * i);
}
