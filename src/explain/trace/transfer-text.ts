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

/** A long text keeps both ends: a command begins with its name, and often ends with a cursor. */
const headCharacters = 56;
const tailCharacters = 40;

/** The mask of a token would fill the line. */
const longMask = /\*{4,}/g;
/** A UUID, a hash or a session id. */
const randomId = /(?<![\w-])(?=[\w-]*\d)(?=[\w-]*[a-z])[\w-]{20,}/gi;

/** One message of a protocol. Its text is a printable line, in which ids stand for the texts of messages. */
export type Command = Omit<Decoded, 'length' | 'inner'>;

interface Messages {
  readonly messages: ReadonlyMap<MessageId, Message>;
}

const commands = new WeakMap<Transfer, readonly Command[]>();

/** A read that takes longer has met a fault or backpressure. */
export const promptUs = 200_000;

export function commandsOf(graph: Messages, transfer: Transfer): readonly Command[] {
  const { content, ids } = transfer;
  return getOrCreate(commands, transfer, () => {
    if (!(content instanceof Uint8Array))
      return [{ text: describePacket(content), isHeartbeat: soundsLikeHeartbeat(content.kind) }];
    return decodeBytes(withoutChunkSize(content), maxDecodedCharacters)
      .flatMap((message) => message.inner ?? message)
      .map((message) => {
        const line = toLine(
          message.http === undefined ? message.text : describeHttp(message.http),
          maxDecodedCharacters,
        );
        // The decoders read only the start of a long write, and may cut a character.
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

export function textOf(graph: Messages, transfer: Transfer): string {
  return commandsOf(graph, transfer)
    .map(({ text }) => text)
    .join('; ');
}

export function isHeartbeat(graph: Messages, transfer: Transfer): boolean {
  return commandsOf(graph, transfer).every((command) => command.isHeartbeat);
}

/** A key that is equal for texts that differ only in numbers, random ids and messages. */
export function shapeOf(text: string): string {
  return text.replace(/[\w-]*(\d|…)[\w…-]*|[\w-]{20,}|(?<==)[\w-]+/g, '#');
}

/** Headers that say nothing about messages, and credentials. */
const routineHeader =
  /^(host|connection|keep-alive|upgrade(-insecure-requests)?|origin|referer|user-agent|te|pragma|cache-control|transfer-encoding|(accept|content|sec)\b[\w-]*|cookie|[\w-]*(authorization|api-key))$/i;

/** Unlike a trace, shows the headers of a request, because one may hold the cursor. */
function describeHttp({ start, isRequest, headers, body }: NonNullable<Decoded['http']>): string {
  const own = headers.filter(([name]) => isRequest && !routineHeader.test(name)).map((header) => header.join(': '));
  const isChunked = headers.some(([name, value]) => /^transfer-encoding$/i.test(name) && /chunked/i.test(value));
  const content = isChunked ? body.replace(/(^|\r\n)[\da-f]+\r\n/gi, '') : body;
  return [start, own.length === 0 ? '' : `(${own.join(', ')})`, textOrSize(content)].join(' ');
}

/** A later chunk of an HTTP body begins with its size. */
function withoutChunkSize(bytes: Uint8Array): Uint8Array {
  const [line = ''] = /^[\da-f]+\r\n(?=.)/s.exec(Buffer.from(bytes.subarray(0, 12)).toString('latin1')) ?? [];
  return bytes.subarray(line.length);
}

/** Removes as much of the message's text as follows its id, also if it is cut, or escaped as in JSON or a form. */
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

/** With a `focus`, the second part is the text around it. */
export function shorten(text: string, focus?: string): string {
  if (text.length <= headCharacters + tailCharacters + 1) return text;
  const focusOffset = focus === undefined ? -1 : text.indexOf(focus, headCharacters);
  const tailOffset = Math.min(
    text.length - tailCharacters,
    focusOffset < 0 ? text.length : Math.max(headCharacters, focusOffset - 10),
  );
  const tail = text.slice(tailOffset, tailOffset + tailCharacters);
  const short = `${text.slice(0, headCharacters)}…${tail}${tailOffset + tailCharacters < text.length ? '…' : ''}`;
  // A cut may split a surrogate pair.
  return short.replace(/\p{Cs}/gu, '');
}
