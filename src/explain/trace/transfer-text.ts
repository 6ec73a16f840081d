/** The content of a transfer, short enough for one line. The text of each message is replaced by its id. */

import { defined } from '../../base/assert.ts';
import { cutText } from '../../base/cut.ts';
import { printable } from '../../base/escape.ts';
import type { Message, MessageId } from '../../contract/index.ts';
import type { Trace } from '../../run/trace.ts';
import { type Decoded, latin1Of, maxBytes, toLine } from '../../wire/decoder.ts';
import { describePacket } from './describe.ts';
import type { Transfer } from './transfers.ts';

/** Matches a masked secret, which is shortened because a masked token would fill the line. */
const longMask = /\*{4,}/g;
/** A UUID, a hash or a session id. */
const randomId = /(?<![\w-])(?=[\w-]*\d)(?=[\w-]*[a-z])[\w-]{20,}/gi;

interface Messages {
  readonly messages: ReadonlyMap<MessageId, Message>;
}

const commands = new WeakMap<Transfer, readonly Decoded[]>();

/** A read counts as prompt within this time after the write. A longer delay indicates a fault or backpressure. */
export const promptUs = 200_000;

/** The text of each protocol message is a printable line here, in which each broadcast's text is replaced by its id. */
export function commandsOf(graph: Messages, transfer: Transfer): readonly Decoded[] {
  const { content, ids } = transfer;
  return commands.getOrInsertComputed(transfer, () => {
    if (!(content instanceof Uint8Array)) return [{ text: describePacket(content) }];
    return transfer
      .decode()
      .flatMap((message) => (message.isPlain && transfer.isRequest ? splitRequests(graph, ids, message.text) : message))
      .map((message) => {
        const text = [...new Set(ids)]
          .reduce((rest, id) => withoutBody(rest, id, graph), toLine(message.text, maxBytes))
          .replace(longMask, '***')
          .replace(randomId, (token) =>
            ids.some((id) => token.includes(id))
              ? token
              : `${cutText(token, 0, 4)}…${cutText(token, token.length - 3)}`,
          );
        return { ...message, text };
      });
  });
}

/**
 * In text that no protocol has decoded, each line counts as a command, or each frame if the text ends with a NUL. The
 * line breaks of a message do not count.
 */
function splitRequests({ messages }: Messages, ids: readonly MessageId[], whole: string): readonly Decoded[] {
  const bodyOf = (id: MessageId) =>
    latin1Of(defined(messages.get(id), 'a mentioned message').bytes.subarray(0, maxBytes));
  const text = [...new Set(ids)].reduce((rest, id) => rest.replaceAll(bodyOf(id), () => id), whole);
  const parts = text.split(/\0\s*$/.test(text) ? /(?<=\0)(?!\0)/ : '\n').filter((part) => part.trim() !== '');
  return parts.length === 0 ? [{ text: '' }] : parts.map((part) => ({ text: part }));
}

export function textOf(graph: Messages, transfer: Transfer): string {
  return commandsOf(graph, transfer)
    .map(({ text }) => text)
    .join('; ');
}

/** A heartbeat is a packet of a kind that its protocol declares as one, or a write that its protocol defines as one. */
export function isHeartbeat(graph: Messages & { readonly trace: Trace }, transfer: Transfer): boolean {
  const { content } = transfer;
  if (!(content instanceof Uint8Array)) return graph.trace.heartbeats?.includes(content.kind) === true;
  return commandsOf(graph, transfer).every((command) => command.isHeartbeat);
}

/**
 * Removes the message's text after each occurrence of its id, even if the text is truncated, or escaped for JSON or a
 * URL.
 */
function withoutBody(text: string, id: MessageId, { messages }: Messages): string {
  if (!text.includes(id)) return text;
  const { bytes } = defined(messages.get(id), 'a mentioned message');
  const body = Buffer.from(bytes.subarray(id.length, maxBytes)).toString();
  const inJson = (form: string) => JSON.stringify(form).slice(1, -1);
  const inForm = new URLSearchParams({ '': body }).toString().slice('='.length);
  const forms = [body, inJson(body), inJson(inJson(body)), inForm, encodeURIComponent(body)].map((form) =>
    printable(form).replace(/ +/g, ' '),
  );
  const [before, ...rests] = text.split(id);
  const cut = (rest: string) => cutText(rest, Math.max(...forms.map((form) => commonPrefixLength(form, rest))));
  return [before, ...rests.map(cut)].join(id);
}

function commonPrefixLength(one: string, other: string): number {
  let length = 0;
  while (length < one.length && one[length] === other[length]) length++;
  return length > 1 ? length : 0;
}
