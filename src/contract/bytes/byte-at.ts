/** The byte at an offset that must be in range. In loops over bytes, the check takes no measurable time. */
export function byteAt(bytes: Uint8Array, offset: number): number {
  const byte = bytes[offset];
  if (byte === undefined) throw new RangeError(`offset ${offset} is outside of ${bytes.length} bytes`);
  return byte;
}
