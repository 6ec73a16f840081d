/**
 * Masks the secrets in a trace, before anything decodes or shortens its content. A secret may be split over writes,
 * segments or pieces of output, so each stream is masked as a whole.
 */

import { groupBy } from '../../base/lists.ts';
import { masked, type Secrets } from '../../base/secrets.ts';
import { isSegment } from '../../run/mentions.ts';
import { isObservation, isPacketEntry, type TraceEntry } from '../../simulator/index.ts';
import { isTcpPacket } from '../../simulator/network/tcp-packet.ts';
import { Inflater } from './plain/inflater.ts';
import { decodeStream } from './plain/plain-writes.ts';
import { segmentFollower } from './traffic/summary.ts';

/** Returns the entries as they may be shown: with secrets masked, at unchanged indices, and with decoded segments. */
export function maskedEntries(entries: readonly TraceEntry[], secrets: Secrets | undefined): readonly TraceEntry[] {
  const shown = secrets === undefined ? entries : withoutSecrets(entries, secrets);
  shown.forEach(segmentFollower());
  return shown;
}

/** Most bytes are never shown, so getters mask them lazily. */
function withoutSecrets(entries: readonly TraceEntry[], secrets: Secrets): readonly TraceEntry[] {
  const inflater = new Inflater();
  const maskTraffic: MaskBytes = (bytes, ends) => decodeStream(bytes, ends, inflater, secrets).bytes;
  const writes = new Streams(maskTraffic);
  const segments = new Streams(maskTraffic);
  const files = new Streams((bytes) => masked(secrets, bytes));
  const outputs = maskedOutputs(entries, secrets);
  // The send and receive entries of a packet are matched by their shared `detail` object, so mask each packet only
  // once.
  const packets = new Map<object, object>();
  const detailOf = (entry: TraceEntry): unknown => {
    const { what, name, node, other, detail } = entry;
    if (outputs.has(entry)) return what === 'output' ? outputs.get(entry) : [outputs.get(entry)];
    if (what === 'socket')
      return name === 'write'
        ? withGetter(detail, 'bytes', writes.add(`${detail.connection} ${node}`, detail.bytes))
        : detail;
    if (!isPacketEntry(entry)) return masked(secrets, detail);
    const packet = entry.detail;
    if (what === 'corrupt' || !isTcpPacket(packet))
      return packets.getOrInsertComputed(packet, () => masked(secrets, packet));
    if (!isSegment(packet)) return packet;
    const stream = `${packet.connection} ${packet.epoch} ${what === 'receive' ? other : node}`;
    return packets.getOrInsertComputed(packet, () =>
      withGetter(packet, 'bytes', segments.add(stream, packet.bytes, packet.sequence)),
    );
  };
  const maskedNames = new Map<string, string>();
  return entries.map((entry) => {
    if (entry.what === 'disk') {
      const diskArguments = entry.diskArguments.map((each) =>
        typeof each === 'string' ? maskedNames.getOrInsertComputed(each, () => masked(secrets, each)) : each,
      );
      const [file, offset, bytes] = diskArguments;
      if (!(bytes instanceof Uint8Array)) return { ...entry, diskArguments };
      const read = files.add(`${entry.node} ${file}`, bytes);
      return withGetter(entry, 'diskArguments', () => [file, offset, read()]);
    }
    const detail = detailOf(entry);
    return detail === entry.detail ? entry : Object.assign({ ...entry }, { detail });
  });
}

function withGetter<Value extends object>(value: Value, field: keyof Value, get: () => unknown): Value {
  return Object.defineProperty({ ...value }, field, { get });
}

function maskedOutputs(entries: readonly TraceEntry[], secrets: Secrets): ReadonlyMap<TraceEntry, string> {
  const all = entries.flatMap<{ entry: TraceEntry; text: string }>((entry) => {
    if (entry.what === 'output') return { entry, text: entry.detail };
    return isObservation(entry, 'printed') ? { entry, text: entry.detail[0] } : [];
  });
  const outputs = new Map<TraceEntry, string>();
  for (const pieces of groupBy(all, ({ entry }) => `${entry.node} ${entry.name ?? 'printed'}`)) {
    let first = 0;
    for (const [nth, { text }] of pieces.entries()) {
      if (!text.endsWith('\n') && nth < pieces.length - 1) continue;
      const ofLines = pieces.slice(first, nth + 1);
      let rest = masked(secrets, ofLines.map((piece) => piece.text).join(''));
      for (const piece of ofLines) {
        outputs.set(piece.entry, rest.slice(0, piece.text.length));
        rest = rest.slice(piece.text.length);
      }
      first = nth + 1;
    }
  }
  return outputs;
}

/** `ends` has the end offset of each piece of the stream, in ascending order. */
type MaskBytes = (bytes: Buffer, ends: readonly number[]) => Uint8Array;

interface Stream {
  readonly pieces: { readonly offset: number; readonly bytes: Uint8Array }[];
  start: number;
  end: number;
  masked?: Uint8Array;
}

/**
 * Joins pieces of bytes into one stream per key, for masking. All pieces must be added before the first one is read.
 */
class Streams {
  readonly #streams = new Map<string, Stream>();
  readonly #mask: MaskBytes;

  constructor(mask: MaskBytes) {
    this.#mask = mask;
  }

  /** Adds a piece at `position`, or at the end by default. Returns a function that gives the masked piece. */
  add(key: string, bytes: Uint8Array, position?: number): () => Uint8Array {
    const stream = this.#streams.getOrInsertComputed(key, (): Stream => ({ pieces: [], start: Infinity, end: 0 }));
    const offset = position ?? stream.end;
    stream.pieces.push({ offset, bytes });
    stream.start = Math.min(stream.start, offset);
    stream.end = Math.max(stream.end, offset + bytes.length);
    return () => {
      stream.masked ??= this.#join(stream);
      return new Uint8Array(stream.masked.buffer, stream.masked.byteOffset + offset - stream.start, bytes.length);
    };
  }

  #join({ pieces, start, end }: Stream): Uint8Array {
    const whole = Buffer.alloc(end - start);
    for (const { offset, bytes } of pieces) whole.set(bytes, offset - start);
    const ends = pieces.map(({ offset, bytes }) => offset - start + bytes.length).sort((one, other) => one - other);
    return this.#mask(whole, ends);
  }
}
