/** Tracks whether a history has tested persistence, by showing that servers or peers kept a message through a crash. */
import { defined } from '../../base/assert.ts';
import type { Guarantees, NodeId, RoomId } from '../../contract/index.ts';
import type { Clients } from './clients.ts';
import type { Disturbance, Disturbances } from './exempt/disturbances.ts';
import type { Facts } from './facts.ts';
import type { Persistence } from './findings.ts';
import { type MessageRecord, never, type Receiver } from './records.ts';

export class PersistenceEvidence {
  hasAcknowledgements = false;
  /** Whether a client that read the history at the end of the run displayed only part of the guaranteed history. */
  hasShortList = false;
  /** The rooms that have had a final read. */
  readonly readRooms = new Set<RoomId>();
  readonly #guarantees: Guarantees;
  readonly #disturbances: Disturbances;
  readonly #clients: Clients;
  #isTested = false;
  #isTestedAtPeers = false;

  constructor({ guarantees, disturbances, clients }: Facts) {
    this.#guarantees = guarantees;
    this.#disturbances = disturbances;
    this.#clients = clients;
  }

  of(messages: Iterable<MessageRecord>): Persistence {
    const { persisted, history } = this.#guarantees;
    if (!persisted) return 'not-claimed';
    if (this.#isTestedAtPeers) return 'tested';
    if (![...messages].some(({ committedSeq }) => committedSeq < this.#lastCrashSeq)) return 'not-exercised';
    if (this.hasShortList) return 'untestable';
    if (this.#isTested) return 'tested';
    // If the system keeps no history, it holds a message only until delivery, so it may have held none at the crash.
    // With limited retention, it may since have dropped all messages from before the crash.
    const mayHaveHadNone = history === 'none' || this.readRooms.size > 0;
    return mayHaveHadNone ? 'not-exercised' : 'untestable';
  }

  /** Call this before the delivery is recorded. */
  delivered(message: MessageRecord, receiver: Receiver, seq: number): void {
    if (this.#clients.peers.size > 0) this.#isTestedAtPeers ||= this.#hasOutlivedAllPeers(message);
    // Only an acknowledged message proves persistence, because the sender may have resent any other after the crash.
    // If the history has no acknowledgements at all, a delivery counts instead.
    const storedSeq = this.hasAcknowledgements ? message.acknowledgedSeq : message.committedSeq;
    if (this.#isTested || storedSeq > this.#lastCrashSeq) return;
    for (const crash of this.#disturbances.crashes) {
      if (this.#isOfStore(crash) && storedSeq < crash.startSeq && crash.endSeq < seq)
        this.#isTested ||= this.#wasFetchedAfter(crash, message, receiver);
    }
  }

  /**
   * Records a final read. `checked` are the messages that it returned or had to return. `unchecked` are those that are
   * older than the reader's displayed list.
   */
  read(room: RoomId, checked: readonly MessageRecord[], unchecked: readonly MessageRecord[]): void {
    this.readRooms.add(room);
    this.#isTested ||= checked.some(({ committedSeq }) => committedSeq < this.#lastCrashSeq);
    this.hasShortList ||= unchecked.length > 0;
  }

  /**
   * Whether every peer has been down since the message was acknowledged or delivered. A peer that kept running may
   * still have the message in memory, even if it has not delivered it.
   */
  #hasOutlivedAllPeers(message: MessageRecord): boolean {
    const clients = this.#clients;
    if (!clients.dependsOnDisks(message)) return false;
    return [...clients.peers].every(
      (peer) => clients.hasCrashedSince(peer, message.committedSeq) || this.#wasDownAt(peer, message.committedSeq),
    );
  }

  #wasDownAt(peer: NodeId, seq: number): boolean {
    return this.#disturbances
      .ofClient(peer)
      .some(({ name, startSeq, endSeq }) => name === 'crash' && startSeq < seq && seq < endSeq);
  }

  /** The crash of a server that stores nothing is no test. */
  #isOfStore({ node }: Disturbance): boolean {
    return node === undefined || !this.#clients.descriptions.get(node)?.isStateless;
  }

  get #lastCrashSeq(): number {
    return this.#disturbances.crashes.findLast((crash) => this.#isOfStore(crash))?.startSeq ?? -1;
  }

  /** Whether the client got the message from a restarted server, and not from an in-flight packet or its own memory. */
  #wasFetchedAfter(crash: Disturbance, { sentSeq }: MessageRecord, receiver: Receiver): boolean {
    const { to } = this.#guarantees;
    if (to === 'subscribed') return true;
    const { node, last, deliveries, subscriptions } = receiver;
    const latest = subscriptions.at(-1);
    if (to !== 'one') return latest?.endSeq !== never || crash.startSeq < latest.startSeq;
    // A worker holds a job for a while before it reports it. It certainly fetched the job after the crash if it was
    // unreachable from before the send until the crash. It probably did if it has finished another job since the
    // restart.
    const wasUnreachable = ({ startSeq, endSeq }: Disturbance) => startSeq < sentSeq && endSeq > crash.startSeq;
    return (
      this.#disturbances.ofClient(node).some(wasUnreachable) ||
      (last !== undefined && defined(deliveries.get(last), 'the last delivery') > crash.endSeq)
    );
  }
}
