/** Splits bytes into WebSocket frames, removes a client's mask, and writes frames without one. */
import { itemAt } from '../base/lists.ts';

const bits = { final: 0x80, compressed: 0x40, control: 0x08, masked: 0x80 };
export const opcodes = { continuation: 0, text: 1, binary: 2, close: 8, ping: 9, pong: 10 };
const { continuation, text, binary, close, ping, pong } = opcodes;
const validOpcodes = [continuation, text, binary, close, ping, pong];
const maskBytes = 4;

/** A WebSocket frame. The `end` of the last frame may lie beyond the end of the stream. */
export interface Frame {
  readonly start: number;
  readonly end: number;
  readonly opcode: number;
  readonly isFinal: boolean;
  readonly isControl: boolean;
  readonly isCompressed: boolean;
  readonly isMasked: boolean;
  readonly payloadStart: number;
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
  const isFinal = (firstByte & bits.final) !== 0;
  const isControl = (firstByte & bits.control) !== 0;
  const isCompressed = (firstByte & bits.compressed) !== 0;
  return { start, end, opcode, isFinal, isControl, isCompressed, isMasked, payloadStart };
}

export function framesFrom(bytes: Uint8Array, firstOffset: number): readonly Frame[] {
  const frames: Frame[] = [];
  for (let frame = frameAt(bytes, firstOffset); frame !== undefined; frame = frameAt(bytes, frame.end))
    frames.push(frame);
  return frames;
}

/** A whole message as one frame, without compression or a mask. */
export function plainFrame(opcode: number, content: Buffer): Buffer {
  return Buffer.concat([Buffer.from([bits.final | opcode, ...encodeLength(content.length)]), content]);
}

function encodeLength(length: number): readonly number[] {
  if (length < 126) return [length];
  const bytes = Buffer.alloc(8);
  bytes.writeUInt32BE(length, 4);
  return length < 65_536 ? [126, ...bytes.subarray(6)] : [127, ...bytes];
}

export function payloadOf({ isMasked, payloadStart, end }: Frame, bytes: Uint8Array): Uint8Array {
  const payload = bytes.subarray(payloadStart, end);
  if (!isMasked) return payload;
  return payload.map((byte, nth) => byte ^ itemAt(bytes, payloadStart - maskBytes + (nth % maskBytes)));
}

/** The payloads of the uncompressed frames at the start of the bytes, if a client has masked them. */
export function maskedPayloads(bytes: Uint8Array): readonly Uint8Array[] {
  const frames = (bytes[1] ?? 0) >= bits.masked ? framesFrom(bytes, 0) : [];
  return frames.filter((frame) => frame.isMasked && !frame.isCompressed).map((frame) => payloadOf(frame, bytes));
}
