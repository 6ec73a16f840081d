/** The byte at an offset that must be in range. In loops over bytes, the check takes no measurable time. */
export function byteAt(bytes: Uint8Array, at: number): number {
  const byte = bytes[at];
  if (byte === undefined) throw new RangeError(`offset ${at} is outside of ${bytes.length} bytes`);
  return byte;
}
