/**
 * Undoes permessage-deflate (RFC 7692): each message becomes one plain frame without a
 * mask. A reader with the largest window and context takeover can read all negotiated settings.
 */
import { itemAt } from '../../../base/lists.ts';
import { type Frame, frameAt, framesFrom, opcodes, payloadOf, plainFrame } from '../../../wire/websocket-frames.ts';
import { noBytes, type Replacement, type Section, type WrittenStream } from './section.ts';

const windowBytes = 32_768;

/** In permessage-deflate, the sender removes these bytes from the end of each compressed message. */
const flushMarker = Buffer.from([0, 0, 0xff, 0xff]);

/**
 * Whether the stream consists only of complete WebSocket frames. This detects WebSocket traffic when the trace of a
 * long run lacks the handshake.
 */
export function consistsOfFrames(bytes: Buffer): boolean {
  const first = frameAt(bytes, 0);
  const isMessageStart = first?.isFinal === true && first.opcode !== opcodes.continuation;
  return isMessageStart && framesFrom(bytes, 0).at(-1)?.end === bytes.length;
}

export function readFrames(stream: WrittenStream, start: number): Section | undefined {
  const frames = framesFrom(stream.bytes, start);
  const last = frames.at(-1);
  if (last === undefined) return undefined;
  const dataFrames = frames.filter(({ isControl }) => !isControl);
  // A message id is not searchable in a compressed frame, or if it is split between two fragments.
  const hidesIds = (frame: Frame) => frame.isCompressed || !frame.isFinal;
  if (dataFrames.some(hidesIds)) return { end: last.end, replacements: inflateMessages(stream, dataFrames) };

  return {
    end: last.end,
    replacements: [],
    unmaskFrames: () => dataFrames.flatMap((frame) => unmask(frame, stream.bytes)),
  };
}

function unmask(frame: Frame, bytes: Buffer): readonly Replacement[] {
  const start = frame.payloadStart;
  const end = Math.min(frame.end, bytes.length);
  return frame.isMasked && start < end ? [{ start, end, plain: payloadOf(frame, bytes), isVerbatim: true }] : [];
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
    if (!frame.isFinal || frame.end > bytes.length) return [];
    const fragments = pending.splice(0);
    const first = itemAt(fragments, 0);
    const payload = Buffer.concat(fragments.map((fragment) => payloadOf(fragment, bytes)));
    const content = first.isCompressed ? inflate(payload) : payload;
    if (content === undefined) return fragments.map(unreadable);
    const earlier = fragments.slice(0, -1).map((fragment) => ({ ...fragment, plain: noBytes, isFragment: true }));
    const isVerbatim = fragments.length === 1 && !first.isCompressed;
    return [...earlier, { ...frame, isVerbatim, plain: plainFrame(first.opcode, content) }];
  });
  return [...replacements, ...pending.map(unreadable)];
}
