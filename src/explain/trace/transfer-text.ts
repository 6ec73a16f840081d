/** The content of a transfer, short enough for one line. The text of each message is replaced by its id. */

import { defined } from '../../base/assert.ts';
import { printable } from '../../base/escape.ts';
import { getOrCreate } from '../../base/maps.ts';
import type { Message, MessageId } from '../../contract/index.ts';
import { describePacket } from './describe.ts';
import { type Decoded, soundsLikeHeartbeat, textOrSize } from './traffic/decoder.ts';
import { decodeBytes, toLine } from './traffic/describe-bytes.ts';
import type { Transfer } from './transfers.ts';

const maxDecodedCharacters = 4_096;

/** Matches a masked secret, which is shortened because a masked token would fill the line. */
const longMask = /\*{4,}/g;
/** A UUID, a hash or a session id. */
const randomId = /(?<![\w-])(?=[\w-]*\d)(?=[\w-]*[a-z])[\w-]{20,}/gi;

/** One decoded protocol message. Its text is a printable line, in which each broadcast's text is replaced by its id. */
export type Command = Omit<Decoded, 'length' | 'inner' | 'wholeText'>;

interface Messages {
  readonly messages: ReadonlyMap<MessageId, Message>;
}

const commands = new WeakMap<Transfer, readonly Command[]>();

/** A read counts as prompt within this time after the write. A longer delay indicates a fault or backpressure. */
export const promptUs = 200_000;

export function commandsOf(graph: Messages, transfer: Transfer): readonly Command[] {
  const { content, ids } = transfer;
  return getOrCreate(commands, transfer, () => {
    if (!(content instanceof Uint8Array))
      return [{ text: describePacket(content), isHeartbeat: soundsLikeHeartbeat(content.kind) }];
    return decodeBytes(withoutChunkSize(content), maxDecodedCharacters)
      .flatMap((message) => message.inner ?? splitLines(graph, transfer, message))
      .map((message) => {
        const line = toLine(
          message.http === undefined ? (message.wholeText ?? message.text) : describeHttp(message.http),
          maxDecodedCharacters,
        );
        // The decoders read only the start of a long write, so they may cut a UTF-8 character in half. Replace that
        // with `…`.
        const text = [...new Set(ids)]
          .reduce((rest, id) => withoutBody(rest, id, graph), line)
          .replace(/\ufffd(\.{3}|$)/g, '…')
          .replace(longMask, '***')
          .replace(randomId, (token) =>
            ids.some((id) => token.includes(id)) ? token : `${token.slice(0, 4)}…${token.slice(-3)}`,
          );
        return { ...message, text };
      });
  });
}

/** In a request that no decoder knows, each line counts as a command. The line breaks of a message do not count. */
function splitLines(
  { messages }: Messages,
  { ids, content, isRequest }: Transfer,
  decoded: Decoded,
): readonly Decoded[] {
  const latin1 = (bytes: Uint8Array) => Buffer.from(bytes.subarray(0, maxDecodedCharacters)).toString('latin1');
  if (!isRequest || !(content instanceof Uint8Array) || decoded.text !== latin1(content)) return [decoded];
  const text = [...new Set(ids)].reduce(
    (rest, id) => rest.replaceAll(latin1(defined(messages.get(id), 'a mentioned message').bytes), () => id),
    decoded.text,
  );
  const lines = text.split('\n').filter((line) => line.trim() !== '');
  return lines.length === 0 ? [{ ...decoded, text: '' }] : lines.map((line) => ({ ...decoded, text: line }));
}

export function textOf(graph: Messages, transfer: Transfer): string {
  return commandsOf(graph, transfer)
    .map(({ text }) => text)
    .join('; ');
}

export function isHeartbeat(graph: Messages, transfer: Transfer): boolean {
  return commandsOf(graph, transfer).every((command) => command.isHeartbeat);
}

/** Matches the headers that are not shown: credentials, and those that say nothing about messages. */
const routineHeader =
  /^(host|connection|keep-alive|upgrade(-insecure-requests)?|origin|referer|user-agent|te|pragma|cache-control|transfer-encoding|(accept|content|sec)\b[\w-]*|cookie|[\w-]*(authorization|api-key))$/i;

/**
 * Describes an HTTP message. Unlike `decodeHttp`, includes the request headers, because a header may contain the
 * cursor.
 */
function describeHttp({ start, isRequest, headers, body }: NonNullable<Decoded['http']>): string {
  const own = headers.filter(([name]) => isRequest && !routineHeader.test(name)).map((header) => header.join(': '));
  const isChunked = headers.some(([name, value]) => /^transfer-encoding$/i.test(name) && /chunked/i.test(value));
  const content = isChunked ? body.replace(/(^|\r\n)[\da-f]+\r\n/gi, '') : body;
  return [start.replace(/^HTTP /, ''), own.length === 0 ? '' : `(${own.join(', ')})`, textOrSize(content)].join(' ');
}

/** Removes the size line with which a later chunk of a chunked HTTP body begins. */
function withoutChunkSize(bytes: Uint8Array): Uint8Array {
  const [line = ''] = /^[\da-f]+\r\n(?=.)/s.exec(Buffer.from(bytes.subarray(0, 12)).toString('latin1')) ?? [];
  return bytes.subarray(line.length);
}

/**
 * Removes the message's text after each occurrence of its id, even if the text is truncated, or escaped for JSON or a
 * URL.
 */
function withoutBody(text: string, id: MessageId, { messages }: Messages): string {
  if (!text.includes(id)) return text;
  const { bytes } = defined(messages.get(id), 'a mentioned message');
  const body = Buffer.from(bytes.subarray(id.length, maxDecodedCharacters)).toString();
  const inJson = (form: string) => JSON.stringify(form).slice(1, -1);
  const inForm = new URLSearchParams({ '': body }).toString().slice('='.length);
  const forms = [body, inJson(body), inJson(inJson(body)), inForm, encodeURIComponent(body)].map((form) =>
    printable(form).replace(/ +/g, ' '),
  );
  const [before, ...rests] = text.split(id);
  const cut = (rest: string) => rest.slice(Math.max(...forms.map((form) => commonPrefixLength(form, rest))));
  return [before, ...rests.map(cut)].join(id);
}

function commonPrefixLength(one: string, other: string): number {
  let length = 0;
  while (length < one.length && one[length] === other[length]) length++;
  return length > 1 ? length : 0;
}
