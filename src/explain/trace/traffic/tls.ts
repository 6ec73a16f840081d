/** Recognizes the records of TLS by their header (RFC 8446, section 5.1). tutti has no keys to read them. */
import type { Decoder } from './decoder.ts';

const headerBytes = 5;
const contentTypes = [20, 21, 22, 23];
const versions = [0x0301, 0x0302, 0x0303];
const maxPayloadBytes = 16_384 + 2_048;

/** Returns the record's length including its header, or undefined if the bytes do not begin with a TLS record. */
export function tlsRecordLength(bytes: Uint8Array): number | undefined {
  if (bytes.length < headerBytes || !contentTypes.includes(bytes[0] ?? 0)) return undefined;
  const header = new DataView(bytes.buffer, bytes.byteOffset, headerBytes);
  const length = header.getUint16(3);
  return versions.includes(header.getUint16(1)) && length <= maxPayloadBytes ? headerBytes + length : undefined;
}

export const decodeTls: Decoder = (bytes) => {
  if (tlsRecordLength(Buffer.from(bytes.slice(0, headerBytes), 'latin1')) === undefined) return undefined;
  return { text: 'TLS (encrypted, unreadable)', length: bytes.length };
};
