/**
 * Finds the server restart that erased a message from a room's stored history. A long run has many restarts, and the
 * loss only shows in the final read. A restart erases the newest messages, so it lies between the lost message and the
 * next message that survived:
 *
 * 1. m1 is acknowledged. A gateway restarts.
 * 2. m2 is acknowledged. The store restarts, and forgets both.
 * 3. m3 is acknowledged. The gateway restarts again.
 * 4. The final read returns only m3. The store was the last to restart before m3, so it is blamed for m1 and m2.
 *
 * If no server restarted in that interval, the message was never stored.
 */
import { partitionPoint } from '../../base/lists.ts';
import type { EventOf } from './events.ts';
import type { Disturbance, Disturbances } from './exempt/disturbances.ts';
import { type MessageRecord, never } from './records.ts';

export class HistoryLosses {
  readonly #disturbances: Disturbances;
  /** Maps each lost message to the restart that erased it. The first read that lacks the message sets the entry. */
  readonly #takenSeqs = new Map<Readonly<MessageRecord>, number | undefined>();

  constructor(disturbances: Disturbances) {
    this.#disturbances = disturbances;
  }

  /**
   * Finds and stores the restart that erased each `missing` message. `items` are the messages that the read returned.
   */
  add(read: EventOf<'read'>, missing: Iterable<MessageRecord>, items: readonly MessageRecord[]): void {
    const { finalCrashSeq } = this.#disturbances;
    const survivors = items.toSorted((one, other) => one.sentSeq - other.sentSeq);
    for (const message of missing) {
      if (this.#takenSeqs.has(message)) continue;
      const next = survivors[partitionPoint(survivors, ({ sentSeq }) => sentSeq < message.committedSeq)];
      const untilSeq = Math.min(next?.committedSeq ?? never, read.seq);
      const takenSeq = read.seq > finalCrashSeq ? never : this.#findRestart(message, untilSeq)?.startSeq;
      this.#takenSeqs.set(message, takenSeq);
    }
  }

  /**
   * Returns the event number of the restart that erased the message. Returns `never` if it was the crash of all servers
   * at the end of the run, because that comes after all deliveries.
   */
  takenSeqOf(message: Readonly<MessageRecord>): number | undefined {
    return this.#takenSeqs.get(message);
  }

  /**
   * Finds the crash that erased the message. It blames the server that crashed last before the event `untilSeq`. If
   * that server had several crashes of the same type (process crash or power loss) since the send, returns the first,
   * because that one may already have erased the message.
   */
  #findRestart(message: MessageRecord, untilSeq: number): Disturbance | undefined {
    const onPath = this.#disturbances.crashesOn({ message, receivers: [] });
    const crashes = onPath.filter(({ startSeq, endSeq }) => endSeq > message.sentSeq && startSeq < untilSeq);
    const last = crashes.at(-1);
    if (last === undefined) return undefined;
    return crashes.find((crash) => crash.node === last.node && crash.isPowerLoss === last.isPowerLoss);
  }
}
