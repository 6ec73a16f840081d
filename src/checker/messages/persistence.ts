/** Tracks whether a history has tested persistence: whether it shows that servers kept a message through a crash. */
import { defined } from '../../base/assert.ts';
import type { Guarantees, MessageId } from '../../contract/index.ts';
import type { EventOf, Persistence } from './events.ts';
import type { Fault, FaultLog } from './fault-log.ts';
import { type MessageRecord, never, type Receiver } from './records.ts';

export class PersistenceEvidence {
  hasConfirmations = false;
  readonly #guarantees: Guarantees;
  readonly #faults: FaultLog;
  #isTested = false;

  constructor(guarantees: Guarantees, faults: FaultLog) {
    this.#guarantees = guarantees;
    this.#faults = faults;
  }

  of(messages: Iterable<MessageRecord>): Persistence {
    const { persisted, to } = this.#guarantees;
    if (!persisted) return 'not-claimed';
    if (![...messages].some(({ committedSeq }) => committedSeq < this.#lastCrashSeq)) return 'not-exercised';
    if (this.#isTested) return 'tested';
    // Queues and subscriptions keep a message only until it is delivered, so the crash may have found them empty.
    return to === 'members' ? 'untestable' : 'not-exercised';
  }

  /** Call this before the delivery is recorded. */
  delivered(message: MessageRecord, receiver: Receiver, seq: number): void {
    // The sender may have retried an unconfirmed message.
    const storedSeq = this.hasConfirmations ? message.confirmedSeq : message.committedSeq;
    if (this.#isTested || storedSeq > this.#lastCrashSeq) return;
    for (const crash of this.#faults.crashes) {
      if (storedSeq < crash.startSeq && crash.endSeq < seq)
        this.#isTested ||= this.#wasFetchedAfter(crash, message, receiver);
    }
  }

  /** A final read must return the messages from before a crash. With a `baseline`, only those are required. */
  read({ baseline, items }: EventOf<'read'>, messages: ReadonlyMap<MessageId, MessageRecord>): void {
    const isOlder = (id: MessageId) => (messages.get(id)?.committedSeq ?? never) < this.#lastCrashSeq;
    this.#isTested ||=
      baseline === undefined || baseline.some(isOlder) || items.some(({ message }) => isOlder(message));
  }

  get #lastCrashSeq(): number {
    return this.#faults.crashes.at(-1)?.startSeq ?? -1;
  }

  /** Whether the client got the message from a restarted server, and not from a packet or its own memory. */
  #wasFetchedAfter(crash: Fault, { sentSeq }: MessageRecord, receiver: Receiver): boolean {
    const { to } = this.#guarantees;
    if (to === 'subscribed') return true;
    const { node, last, deliveries, subscriptions } = receiver;
    const latest = subscriptions.at(-1);
    if (to !== 'one') return latest?.endSeq !== never || crash.startSeq < latest.startSeq;
    // A worker holds its job for a while. It surely fetched the job later if it was unreachable from before the sending
    // until the crash, and likely if it has finished another job since the restart.
    const wasUnreachable = ({ startSeq, endSeq }: Fault) => startSeq < sentSeq && endSeq > crash.startSeq;
    return (
      this.#faults.ofClient(node).some(wasUnreachable) ||
      (last !== undefined && defined(deliveries.get(last), 'the last delivery') > crash.endSeq)
    );
  }
}
