/**
 * Parses HTTP/1 messages (RFC 9112). Decompresses their bodies, and removes the chunk framing. The headers are
 * unchanged.
 */
import type { OffsetRange } from '../../../base/value-search.ts';
import { type Head, headOf, maxHeadBytes } from '../../../wire/http-head.ts';
import { noBytes, type Replacement, type Section, type WrittenStream } from './section.ts';

const maxChunkLineBytes = 100;

/** A body in any other encoding, such as `none` or `utf-8`, is searched as it is. */
const compression = /\b(gzip|deflate|br|zstd|compress|dcb|dcz|snappy|lz4)\b/;

interface Body {
  readonly chunks: readonly OffsetRange[];
  readonly end: number;
}

export function readHttpMessage(stream: WrittenStream, start: number): Section | undefined {
  const { bytes } = stream;
  if (!/^(HTTP\/1\.|[A-Z]+ (\/|http))/.test(bytes.toString('latin1', start, start + 16))) return undefined;
  const headLength = bytes.subarray(start, start + maxHeadBytes).indexOf('\r\n\r\n') + '\r\n\r\n'.length;
  const head = headOf(bytes.toString('latin1', start, start + headLength));
  if (head === undefined) return undefined;
  const { chunks, end } = bodyOf(head, bytes, start + head.length);
  const declared = head.header('content-encoding');
  const encoding = compression.test(declared) ? declared : 'identity';
  return {
    end: Math.min(end, bytes.length),
    replacements: encoding === 'identity' && chunks.length <= 1 ? [] : inflateChunks(stream, encoding, chunks),
    upgradesToWebSocket: head.header('upgrade') === 'websocket',
  };
}

function bodyOf(head: Head, bytes: Buffer, start: number): Body {
  const until = (end: number) => ({ chunks: [{ start, end }], end });
  // A response to HEAD has body headers but no body, so the next response follows immediately.
  const lacksBody = /^(1|204|304)/.test(head.start) || bytes.toString('latin1', start, start + 7) === 'HTTP/1.';
  if (lacksBody) return until(start);
  if (head.header('transfer-encoding') === 'chunked') return chunkedBodyAt(bytes, start);
  const length = head.header('content-length');
  if (/^\d+$/.test(length)) return until(start + Number(length));
  return until(head.isRequest ? start : bytes.length);
}

function chunkedBodyAt(bytes: Buffer, start: number): Body {
  const chunks: OffsetRange[] = [];
  for (let offset = start; ;) {
    const text = bytes.toString('latin1', offset, offset + maxChunkLineBytes);
    const [line, digits = ''] = /^([\da-f]{1,8})(?:;.*)?\r\n/i.exec(text) ?? [];
    if (line === undefined) return { chunks, end: offset };
    const size = Number.parseInt(digits, 16);
    const end = offset + line.length + size;
    offset = end + '\r\n'.length;
    if (size === 0) return { chunks, end: offset };
    chunks.push({ start: end - size, end });
  }
}

/**
 * Decompresses an HTTP body piece by piece, and assigns each piece of output to the socket write that it came from. So
 * if a server flushes after each streamed event, each event stays in its own write.
 */
function inflateChunks(
  stream: WrittenStream,
  encoding: string,
  chunks: readonly OffsetRange[],
): readonly Replacement[] {
  const parts = chunks.flatMap((chunk) => splitAtWrites(stream, chunk));
  const inputs = parts.map(({ start, end }) => stream.bytes.subarray(start, end));
  const outputs = encoding === 'identity' ? inputs : stream.inflater.inflateBody(encoding, inputs);
  return parts.flatMap((part, nth) => {
    const framing = splitAtWrites(stream, { start: parts[nth - 1]?.end ?? part.start, end: part.start });
    return [
      ...framing.map((range) => ({ ...range, plain: noBytes })),
      { ...part, plain: outputs[nth], isVerbatim: encoding === 'identity' },
    ];
  });
}

function splitAtWrites({ bytes, endOfWriteAt }: WrittenStream, range: OffsetRange): readonly OffsetRange[] {
  const parts: OffsetRange[] = [];
  for (let { start } = range; start < Math.min(range.end, bytes.length); start = endOfWriteAt(start))
    parts.push({ start, end: Math.min(range.end, endOfWriteAt(start)) });
  return parts;
}
