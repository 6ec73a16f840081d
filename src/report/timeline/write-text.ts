/**
 * The content of a request or response, short enough for one line. A cursor can be in the path, a header or the body of
 * an HTTP message, so all three are shown. For other traffic, shows the summary of the last write's first TCP segment.
 */
import type { Message } from '../../contract/index.ts';
import { printable } from '../../run/describe.ts';
import { bytesOf, type Write } from './connections.ts';

const httpMessage = /^(?:HTTP\/1\.[01] (\d{3})[^\r]*|([A-Z]+ \S+) HTTP\/1\.[01])(.*?)\r\n\r\n(.*)/s;

/** Headers that say nothing about messages, and credentials. */
const routineHeader =
  /^(host|connection|keep-alive|upgrade|origin|user-agent|te|pragma|cache-control|transfer-encoding|(accept|content|sec)\b[\w-]*|cookie|[\w-]*(authorization|api-key)):/i;

/** A long text keeps both ends: a response often lists its messages first, and has the next cursor last. */
const headCharacters = 64;
const tailCharacters = 28;

/** The `writes` are consecutive. The text of each of the `messages` is replaced by its id. */
export function describeWrites(writes: readonly Write[], messages: readonly Message[]): string {
  const text = messages.reduce((rest, { id, bytes }) => rest.replaceAll(utf8(bytes), id), utf8(bytesOf(writes)));
  const [, status, request, headers = '', body = ''] = httpMessage.exec(text) ?? [];
  if (request !== undefined) {
    const own = headers.split('\r\n').filter((header) => header !== '' && !routineHeader.test(header));
    const details = `${own.length === 0 ? '' : `(${own.join(', ')})`} ${bodyText(headers, body)}`;
    return `${shorten(request)} ${shorten(details)}`.trim();
  }
  if (status !== undefined && status !== '101') return `HTTP ${status} ${shorten(bodyText(headers, body))}`.trim();
  return writes.at(-1)!.segments[0]!.summary;
}

function bodyText(headers: string, body: string): string {
  if (body.includes('\ufffd')) return '(binary)';
  return /^transfer-encoding: *chunked/im.test(headers) ? body.replace(/(^|\r\n)[\da-f]+\r\n/gi, '') : body;
}

function shorten(text: string): string {
  const line = printable(text).replace(/ +/g, ' ').trim();
  if (line.length <= headCharacters + tailCharacters + 1) return line;
  return `${line.slice(0, headCharacters)}…${line.slice(-tailCharacters)}`;
}

function utf8(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString();
}
