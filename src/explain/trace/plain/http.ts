/** Decompresses the bodies of HTTP/1 messages, and removes the chunk framing. The headers are unchanged. */
import type { OffsetRange } from '../../../base/value-search.ts';
import { bodyAt } from '../../../wire/http-body.ts';
import { headAt } from '../../../wire/http-head.ts';
import { noBytes, type Replacement, type Section, type WrittenStream } from './section.ts';

/** A body in any other encoding, such as `none` or `utf-8`, is searched as it is. */
const compression = /\b(gzip|deflate|br|zstd|compress|dcb|dcz|snappy|lz4)\b/;

export function readHttpMessage(stream: WrittenStream, start: number): Section | undefined {
  const { bytes } = stream;
  const head = headAt(bytes, start);
  if (head === undefined) return undefined;
  const { chunks, end } = bodyAt(bytes, start + head.length, head);
  const declared = head.header('content-encoding');
  const encoding = compression.test(declared) ? declared : 'identity';
  return {
    end: Math.min(end, bytes.length),
    replacements: encoding === 'identity' && chunks.length <= 1 ? [] : inflateChunks(stream, encoding, chunks),
    upgradesToWebSocket: head.header('upgrade') === 'websocket',
  };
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
