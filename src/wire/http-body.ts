/** Finds the body of an HTTP/1 message, and the data in its chunks (RFC 9112, sections 6 and 7). */
import type { OffsetRange } from '../base/value-search.ts';
import { type Head, headAt, startLine } from './http-head.ts';

/** It ends a chunked body that has no trailers. */
export const lastChunk = '0\r\n\r\n';
const maxChunkLineBytes = 100;

/** The ranges may end beyond the bytes, if the message is incomplete. */
export interface Body {
  readonly chunks: readonly OffsetRange[];
  readonly end: number;
}

/** `start` is the offset after the head. */
export function bodyAt(bytes: Buffer, start: number, head: Head): Body {
  const until = (end: number) => ({ chunks: [{ start, end }], end });
  // A response to HEAD has body headers but no body, so the next response follows immediately.
  if (lacksBody(head) || startLine.test(bytes.toString('latin1', start, start + 'HTTP/1.1 200'.length)))
    return until(start);
  if (head.isChunked) return chunkedBodyAt(bytes, start);
  const length = head.header('content-length');
  if (/^\d+$/.test(length)) return until(start + Number(length));
  return until(head.isRequest ? start : bytes.length);
}

export function lacksBody({ status, isInterim }: Head): boolean {
  return isInterim || status === 204 || status === 304;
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

/** The first response that is not interim. Undefined unless its head is complete. */
export function finalResponseIn(bytes: Buffer): { readonly status: number; readonly body: Buffer } | undefined {
  let start = 0;
  for (let head = headAt(bytes, start); head?.status !== undefined; head = headAt(bytes, start)) {
    start += head.length;
    if (head.isInterim) continue;
    const chunks = bodyAt(bytes, start, head).chunks.map((chunk) => bytes.subarray(chunk.start, chunk.end));
    return { status: head.status, body: Buffer.concat(chunks) };
  }
  return undefined;
}
