/** Tracks whether a history has tested persistence: whether it shows that servers or peers kept a message through a crash. */
import { defined } from '../../base/assert.ts';
import type { Guarantees, NodeId, RoomId } from '../../contract/index.ts';
import type { Clients } from './clients.ts';
import type { Fault, FaultLog } from './fault-log.ts';
import type { Persistence } from './findings.ts';
import { type MessageRecord, never, type Receiver } from './records.ts';

export class PersistenceEvidence {
  hasAcknowledgements = false;
  /** The list of a final reader has ended before the start of the claimed history. */
  hasShortList = false;
  /** The rooms that have had a final read. */
  readonly readRooms = new Set<RoomId>();
  readonly #guarantees: Guarantees;
  readonly #faults: FaultLog;
  readonly #clients: Clients;
  #isTested = false;
  #isTestedAtPeers = false;

  constructor(guarantees: Guarantees, faults: FaultLog, clients: Clients) {
    this.#clients = clients;
    this.#guarantees = guarantees;
    this.#faults = faults;
  }

  of(messages: Iterable<MessageRecord>): Persistence {
    const { persisted, history } = this.#guarantees;
    if (!persisted) return 'not-claimed';
    if (this.#isTestedAtPeers) return 'tested';
    if (![...messages].some(({ committedSeq }) => committedSeq < this.#lastCrashSeq)) return 'not-exercised';
    if (this.hasShortList) return 'untestable';
    if (this.#isTested) return 'tested';
    // Without a history, a message is kept only until it is delivered, so the crash may have found none.
    // A bounded history may have dropped all messages from before the crash.
    const mayHaveHadNone = history === 'none' || this.readRooms.size > 0;
    return mayHaveHadNone ? 'not-exercised' : 'untestable';
  }

  /** Call this before the delivery is recorded. */
  delivered(message: MessageRecord, receiver: Receiver, seq: number): void {
    if (this.#clients.peers.size > 0) this.#isTestedAtPeers ||= this.#hasOutlivedAllPeers(message);
    // The sender may have retried an unacknowledged message.
    const storedSeq = this.hasAcknowledgements ? message.acknowledgedSeq : message.committedSeq;
    if (this.#isTested || storedSeq > this.#lastCrashSeq) return;
    for (const crash of this.#faults.crashes) {
      if (storedSeq < crash.startSeq && crash.endSeq < seq)
        this.#isTested ||= this.#wasFetchedAfter(crash, message, receiver);
    }
  }

  /** `checked` are the messages that a final read returned, or had to return. `unchecked` are older than its list. */
  read(room: RoomId, checked: readonly MessageRecord[], unchecked: readonly MessageRecord[]): void {
    this.readRooms.add(room);
    this.#isTested ||= checked.some(({ committedSeq }) => committedSeq < this.#lastCrashSeq);
    this.hasShortList ||= unchecked.length > 0;
  }

  /** A peer that keeps running may have the message in memory, even if it has not delivered it. */
  #hasOutlivedAllPeers(message: MessageRecord): boolean {
    const clients = this.#clients;
    if (!clients.dependsOnDisks(message)) return false;
    return [...clients.peers].every(
      (peer) => clients.hasCrashedSince(peer, message.committedSeq) || this.#wasDownAt(peer, message.committedSeq),
    );
  }

  #wasDownAt(peer: NodeId, seq: number): boolean {
    return this.#faults
      .ofClient(peer)
      .some(({ name, startSeq, endSeq }) => name === 'crash' && startSeq < seq && seq < endSeq);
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
