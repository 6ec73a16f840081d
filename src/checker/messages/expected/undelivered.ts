/**
 * Lists the messages of a room that a receiver has not got. A run asks many times per second, so each call visits only
 * the result of the previous call, and the messages that were sent since.
 */
import type { MessageRecord, Receiver, RoomRecord } from '../records.ts';

interface Known {
  /** Invariant: the receiver has got all other messages below `messageCount`. No delivery is ever taken back. */
  undelivered: readonly MessageRecord[];
  messageCount: number;
}

export class UndeliveredMessages {
  readonly #byReceiver = new Map<Receiver, Known>();

  /** In the order of `room.messages`. */
  of(receiver: Receiver, { messages }: RoomRecord): readonly MessageRecord[] {
    const known = this.#byReceiver.getOrInsertComputed(receiver, () => ({ undelivered: [], messageCount: 0 }));
    const candidates = known.undelivered.concat(messages.slice(known.messageCount));
    known.undelivered = candidates.filter((message) => !receiver.deliveries.has(message));
    known.messageCount = messages.length;
    return known.undelivered;
  }
}
