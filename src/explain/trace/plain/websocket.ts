/**
 * Parses WebSocket frames, and undoes permessage-deflate (RFC 7692): each message becomes one plain frame without a
 * mask. A reader with the largest window and context takeover can read all negotiated settings.
 */
import { itemAt } from '../../../base/lists.ts';
import { noBytes, type Range, type Replacement, type Section, type WrittenStream } from './section.ts';

const bits = { final: 0x80, compressed: 0x40, control: 0x08, masked: 0x80 };
export const opcodes = { continuation: 0, text: 1, binary: 2, close: 8, ping: 9, pong: 10 };
const { continuation, text, binary, close, ping, pong } = opcodes;
const validOpcodes = [continuation, text, binary, close, ping, pong];
const maskBytes = 4;
const windowBytes = 32_768;

/** In permessage-deflate, the sender removes these bytes from the end of each compressed message. */
const flushMarker = Buffer.from([0, 0, 0xff, 0xff]);

/** A WebSocket frame. The `end` of the last frame may lie beyond the end of the stream. */
interface Frame extends Range {
  readonly firstByte: number;
  readonly opcode: number;
  readonly isMasked: boolean;
  readonly payloadStart: number;
}

/**
 * Whether the stream consists only of complete WebSocket frames. This detects WebSocket traffic when the trace of a
 * long run lacks the handshake.
 */
export function consistsOfFrames(bytes: Buffer): boolean {
  const isMessageStart = (bytes[0] ?? 0) > bits.final && frameAt(bytes, 0)?.opcode !== continuation;
  return isMessageStart && framesFrom(bytes, 0).at(-1)?.end === bytes.length;
}

export function readFrames(stream: WrittenStream, start: number): Section | undefined {
  const frames = framesFrom(stream.bytes, start);
  const last = frames.at(-1);
  if (last === undefined) return undefined;
  const dataFrames = frames.filter(({ firstByte }) => (firstByte & bits.control) === 0);
  // A message id is not searchable in a compressed frame, or if it is split between two fragments.
  const hidesIds = (frame: Frame) => isCompressed(frame) || (frame.firstByte & bits.final) === 0;
  if (dataFrames.some(hidesIds)) return { end: last.end, replacements: inflateMessages(stream, dataFrames) };

  return {
    end: last.end,
    replacements: [],
    unmaskFrames: () => dataFrames.flatMap((frame) => unmask(frame, stream.bytes)),
  };
}

/** The payloads of the uncompressed frames at the start of the bytes, if a client has masked them. */
export function maskedPayloads(bytes: Uint8Array): readonly Uint8Array[] {
  const frames = (bytes[1] ?? 0) >= bits.masked ? framesFrom(bytes, 0) : [];
  return frames.filter((frame) => frame.isMasked && !isCompressed(frame)).map((frame) => payloadOf(frame, bytes));
}

function unmask(frame: Frame, bytes: Buffer): readonly Replacement[] {
  const start = frame.payloadStart;
  const end = Math.min(frame.end, bytes.length);
  return frame.isMasked && start < end ? [{ start, end, plain: payloadOf(frame, bytes), isVerbatim: true }] : [];
}

export function isCompressed({ firstByte }: Frame): boolean {
  return (firstByte & bits.compressed) !== 0;
}

/** RFC 6455, section 5.2. */
export function frameAt(bytes: Uint8Array, start: number): Frame | undefined {
  if (start + 2 > bytes.length) return undefined;
  const firstByte = itemAt(bytes, start);
  const opcode = firstByte & ~(bits.final | bits.compressed);
  if (!validOpcodes.includes(opcode)) return undefined;
  const isMasked = (itemAt(bytes, start + 1) & bits.masked) !== 0;
  const shortLength = itemAt(bytes, start + 1) & ~bits.masked;
  const lengthEnd = start + 2 + ({ 126: 2, 127: 8 }[shortLength] ?? 0);
  const longLength = bytes.subarray(start + 2, lengthEnd).reduce((sum, byte) => sum * 256 + byte, 0);
  const payloadStart = lengthEnd + (isMasked ? maskBytes : 0);
  const end = payloadStart + (shortLength < 126 ? shortLength : longLength);
  return { start, end, firstByte, opcode, isMasked, payloadStart };
}

function framesFrom(bytes: Uint8Array, firstOffset: number): readonly Frame[] {
  const frames: Frame[] = [];
  for (let frame = frameAt(bytes, firstOffset); frame !== undefined; frame = frameAt(bytes, frame.end))
    frames.push(frame);
  return frames;
}

function inflateMessages({ bytes, inflater }: WrittenStream, frames: readonly Frame[]): readonly Replacement[] {
  let window = noBytes;
  const inflate = (payload: Buffer) => {
    const output = inflater.inflateBlocks(Buffer.concat([payload, flushMarker]), window);
    // After a failure, the compression window is unknown. Clear it, so that a message that refers to it fails instead
    // of decoding to stale bytes.
    window = output === undefined ? noBytes : Buffer.concat([window, output]).subarray(-windowBytes);
    return output;
  };
  const unreadable = (frame: Frame) => ({ ...frame, end: Math.min(frame.end, bytes.length), plain: undefined });
  const pending: Frame[] = [];
  const replacements = frames.flatMap((frame): readonly Replacement[] => {
    pending.push(frame);
    if ((frame.firstByte & bits.final) === 0 || frame.end > bytes.length) return [];
    const fragments = pending.splice(0);
    const first = itemAt(fragments, 0);
    const payload = Buffer.concat(fragments.map((fragment) => payloadOf(fragment, bytes)));
    const content = isCompressed(first) ? inflate(payload) : payload;
    if (content === undefined) return fragments.map(unreadable);
    const earlier = fragments.slice(0, -1).map((fragment) => ({ ...fragment, plain: noBytes, isFragment: true }));
    const isVerbatim = fragments.length === 1 && !isCompressed(first);
    return [...earlier, { ...frame, isVerbatim, plain: plainFrame(first.opcode, content) }];
  });
  return [...replacements, ...pending.map(unreadable)];
}

export function payloadOf({ isMasked, payloadStart, end }: Frame, bytes: Uint8Array): Uint8Array {
  const payload = bytes.subarray(payloadStart, end);
  if (!isMasked) return payload;
  return payload.map((byte, nth) => byte ^ itemAt(bytes, payloadStart - maskBytes + (nth % maskBytes)));
}

function plainFrame(opcode: number, content: Buffer): Buffer {
  return Buffer.concat([Buffer.from([bits.final | opcode, ...encodeLength(content.length)]), content]);
}

function encodeLength(length: number): readonly number[] {
  if (length < 126) return [length];
  const bytes = Buffer.alloc(8);
  bytes.writeUInt32BE(length, 4);
  return length < 65_536 ? [126, ...bytes.subarray(6)] : [127, ...bytes];
}
