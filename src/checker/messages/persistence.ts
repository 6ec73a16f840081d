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
    if (![...messages].some(({ committedAt }) => committedAt < this.#lastCrashAt)) return 'not-exercised';
    if (this.#isTested) return 'tested';
    // Queues and subscriptions keep a message only until it is delivered, so the crash may have found them empty.
    return to === 'members' ? 'untestable' : 'not-exercised';
  }

  /** Call this before the delivery is recorded. */
  delivered(message: MessageRecord, receiver: Receiver, at: number): void {
    // The sender may have retried an unconfirmed message.
    const storedAt = this.hasConfirmations ? message.confirmedAt : message.committedAt;
    if (this.#isTested || storedAt > this.#lastCrashAt) return;
    for (const crash of this.#faults.crashes) {
      if (storedAt < crash.startAt && crash.endAt < at)
        this.#isTested ||= this.#wasFetchedAfter(crash, message, receiver);
    }
  }

  /** A final read must return the messages from before a crash. With a `baseline`, only those are required. */
  read({ baseline, items }: EventOf<'read'>, messages: ReadonlyMap<MessageId, MessageRecord>): void {
    const isOlder = (id: MessageId) => (messages.get(id)?.committedAt ?? never) < this.#lastCrashAt;
    this.#isTested ||=
      baseline === undefined || baseline.some(isOlder) || items.some(({ message }) => isOlder(message));
  }

  get #lastCrashAt(): number {
    return this.#faults.crashes.at(-1)?.startAt ?? -1;
  }

  /** Whether the client got the message from a restarted server, and not from a packet or its own memory. */
  #wasFetchedAfter(crash: Fault, { sentAt }: MessageRecord, receiver: Receiver): boolean {
    const { to } = this.#guarantees;
    if (to === 'subscribed') return true;
    const { node, last, deliveries, subscriptions } = receiver;
    const latest = subscriptions.at(-1);
    if (to !== 'one') return latest?.endAt !== never || crash.startAt < latest.startAt;
    // A worker holds its job for a while. It surely fetched the job later if it was unreachable from before the sending
    // until the crash, and likely if it has finished another job since the restart.
    const wasUnreachable = ({ startAt, endAt }: Fault) => startAt < sentAt && endAt > crash.startAt;
    return (
      this.#faults.ofClient(node).some(wasUnreachable) ||
      (last !== undefined && defined(deliveries.get(last), 'the last delivery') > crash.endAt)
    );
  }
}
