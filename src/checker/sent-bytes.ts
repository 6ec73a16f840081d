/** Identifies the bytes that nodes report: which message they are, and with which content. */
import { digest, messageIdOf } from '../contract/bytes/index.ts';
import type { Message, MessageId } from '../contract/index.ts';
import type { MessageCopy } from './messages/events.ts';

/** How many byte arrays are cached for each message: about one per server. */
const maxEqualArrays = 8;

const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

interface Sent {
  readonly copy: MessageCopy;
  readonly digest: number;
  /** Arrays known to have these bytes. Most deliveries share the array of a packet, so they need no hashing. */
  readonly equalArrays: Uint8Array[];
  replacedCount: number;
}

export class SentBytes {
  readonly #sent = new Map<MessageId, Sent>();

  add({ bytes }: Message): MessageCopy {
    const copy = copyOf(bytes);
    this.#sent.set(copy.message, { copy, digest: digest(bytes), equalArrays: [bytes], replacedCount: 0 });
    return copy;
  }

  /** Identifies the message by the id inside its bytes, and not by the id that the protocol claims. */
  identify({ id, bytes }: Message): MessageCopy {
    const sent = this.#sent.get(id);
    if (sent === undefined) return copyOf(bytes);
    const { copy, equalArrays } = sent;
    for (let nth = 0; nth < equalArrays.length; nth++) if (equalArrays[nth] === bytes) return copy;
    if (digest(bytes) !== sent.digest) return copyOf(bytes);
    if (equalArrays.length < maxEqualArrays) equalArrays.push(bytes);
    else equalArrays[sent.replacedCount++ % maxEqualArrays] = bytes;
    return copy;
  }

  /**
   * Returns the messages whose bytes were modified in place. Protocol code shares the arrays, which cannot be frozen.
   */
  mutated(): readonly MessageId[] {
    const isMutated = (sent: Sent) => sent.equalArrays.some((bytes) => digest(bytes) !== sent.digest);
    return [...this.#sent.values()].filter(isMutated).map(({ copy }) => copy.message);
  }
}

function copyOf(bytes: Uint8Array): MessageCopy {
  return { message: messageIdOf(bytes), content: decoder.decode(bytes) };
}
