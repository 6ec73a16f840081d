/**
 * Finds a message by its id in packets, files, and observations. Masked WebSocket frames are unmasked first. A message
 * in compressed or encrypted bytes is not found.
 */
import { itemAt } from '../../base/lists.ts';
import type { AnyPacket, Message, MessageId } from '../../contract/index.ts';
import type { TraceEntry } from '../../simulator/index.ts';

/** After an id, this pattern shows that the id is only the start of a longer one, such as `c1-1.2`. */
const restOfId = String.raw`[\w~+-]|\.\d`;
const continuesId = new RegExp(`^(?:${restOfId})`);

export function mentions(value: unknown, messageId: MessageId): boolean {
  if (typeof value === 'string') return value === messageId || value.includes(`${messageId} `);
  if (typeof value !== 'object' || value === null) return false;
  if (value instanceof Uint8Array) return [value, ...maskedPayloads(value)].some((bytes) => contains(bytes, messageId));
  return Object.values(value).some((inner) => mentions(inner, messageId));
}

/** A packet of the simulated TCP. */
export interface TcpPacket extends AnyPacket {
  readonly connection: string;
  readonly sequence: number;
  readonly summary: string;
}

interface Segment extends TcpPacket {
  readonly bytes: Uint8Array;
}

export function isTcpPacket(packet: AnyPacket): packet is TcpPacket {
  return 'connection' in packet && typeof packet.connection === 'string' && 'sequence' in packet;
}

export function isSegment(packet: AnyPacket): packet is Segment {
  return isTcpPacket(packet) && 'bytes' in packet && packet.bytes instanceof Uint8Array;
}

/** Returns a function that lists the messages in some bytes, in order. It finds only those sent in `entries`. */
export function messageFinder(entries: readonly TraceEntry[]): (bytes: Uint8Array) => readonly Message[] {
  const messages = new Map<MessageId, Message>();
  for (const { what, detail } of entries) {
    if (what === 'operation' && detail.kind === 'broadcast') messages.set(detail.message.id, detail.message);
  }
  const idsIn = idFinder(messages.keys());
  return (bytes) => idsIn(bytes).flatMap((id) => messages.get(id) ?? []);
}

/** Returns a function that lists which of these ids occur in the strings and bytes of a value, in order. */
export function idFinder(ids: Iterable<MessageId>): (value: unknown) => readonly MessageId[] {
  const escaped = Array.from(ids, (id) => id.replace(/[^\w-]/g, '\\$&'));
  if (escaped.length === 0) return () => [];
  const anyId = new RegExp(`(?:${escaped.join('|')})(?!${restOfId})`, 'g');
  const idsIn = (value: unknown): readonly MessageId[] => {
    if (typeof value === 'string') return value.match(anyId) ?? [];
    if (typeof value !== 'object' || value === null) return [];
    if (!(value instanceof Uint8Array)) return Object.values(value).flatMap(idsIn);
    return [value, ...maskedPayloads(value)].flatMap((bytes) => idsIn(Buffer.from(bytes).toString('latin1')));
  };
  return idsIn;
}

function contains(bytes: Uint8Array, messageId: MessageId): boolean {
  return indexOfId(bytes, messageId) >= 0;
}

/** `c1-12` and `c1-1.2` do not contain `c1-1`. Any byte may precede an id, such as its length in a binary format. */
export function indexOfId(bytes: Uint8Array, messageId: MessageId): number {
  const codes = Array.from(messageId, (character) => character.charCodeAt(0));
  const [first = -1] = codes;
  for (let offset = bytes.indexOf(first); offset >= 0; offset = bytes.indexOf(first, offset + 1)) {
    if (!codes.every((code, nth) => bytes[offset + nth] === code)) continue;
    const next = bytes.subarray(offset + codes.length, offset + codes.length + 2);
    if (!continuesId.test(String.fromCharCode(...next))) return offset;
  }
  return -1;
}

/** The payloads of the masked frames at the start of the bytes (RFC 6455, section 5.2). */
function maskedPayloads(bytes: Uint8Array): readonly Uint8Array[] {
  const payloads: Uint8Array[] = [];
  for (
    let offset = 0;
    offset + 6 <= bytes.length && (itemAt(bytes, offset) & 0x70) === 0 && itemAt(bytes, offset + 1) >= 0x80;
  ) {
    const shortLength = itemAt(bytes, offset + 1) & 0x7f;
    const maskOffset = offset + (shortLength < 126 ? 2 : shortLength === 126 ? 4 : 10);
    const length =
      shortLength < 126
        ? shortLength
        : bytes.subarray(offset + 2, maskOffset).reduce((sum, byte) => sum * 256 + byte, 0);
    offset = maskOffset + 4 + length;
    payloads.push(
      bytes.subarray(maskOffset + 4, offset).map((byte, nth) => byte ^ itemAt(bytes, maskOffset + (nth & 3))),
    );
  }
  return payloads;
}
