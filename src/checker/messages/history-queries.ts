/**
 * Answers queries about the history so far, such as which messages a client is still waiting for. A run uses the
 * answers to control its recovery phase, and to report what it has tested. No query reports an anomaly.
 */

import { defined } from '../../base/assert.ts';
import type { MessageId, NodeId, RoomId } from '../../contract/index.ts';
import type { DeliveryPath, Query } from './exempt/disturbances.ts';
import { findInTime } from './exempt/table.ts';
import type { Facts } from './facts.ts';
import type { ListCheck } from './lists.ts';
import type { LossCheck } from './losses.ts';
import type { MessageStore } from './message-store.ts';
import type { PersistenceEvidence } from './persistence.ts';
import { deletionOf, type MessageRecord, never, type Receiver, type RoomRecord } from './records.ts';
import { differenceOfStates } from './states.ts';
import type { VersionCheck } from './versions.ts';

interface Parts {
  readonly store: MessageStore;
  readonly lists: ListCheck;
  readonly losses: LossCheck;
  readonly versions: VersionCheck;
  readonly persistence: PersistenceEvidence;
}

export class HistoryQueries {
  readonly #facts: Facts;
  readonly #store: MessageStore;
  readonly #lists: ListCheck;
  readonly #losses: LossCheck;
  readonly #versions: VersionCheck;
  readonly #persistence: PersistenceEvidence;

  constructor(facts: Facts, parts: Parts) {
    this.#facts = facts;
    this.#store = parts.store;
    this.#lists = parts.lists;
    this.#losses = parts.losses;
    this.#versions = parts.versions;
    this.#persistence = parts.persistence;
  }

  get hasDeclaredLosses(): boolean {
    return [...this.#store.rooms.values()].some(({ hasDeclaredLosses }) => hasDeclaredLosses);
  }

  get hasFaults(): boolean {
    return this.#facts.disturbances.faultCount > 0;
  }

  /**
   * Whether the reads at the end of the run left some stored messages unverified: a room with messages was not read, or
   * a reading client did not display the older messages.
   */
  get isHistoryUnchecked(): boolean {
    const { hasShortList, readRooms } = this.#persistence;
    const isUnread = (room: RoomId) => !readRooms.has(room) && this.committed(room).length > 0;
    return hasShortList || [...this.#store.rooms.keys()].some(isUnread);
  }

  /**
   * Whether some room with messages has two clients that have not crashed permanently, so that agreement is testable.
   */
  get hasTwoCorrectReceivers(): boolean {
    const countIn = ({ clients }: RoomRecord) => clients.filter((node) => !this.#facts.clients.isStopped(node)).length;
    return [...this.#store.rooms.values()].some((room) => room.messages.length > 0 && countIn(room) > 1);
  }

  /**
   * A sender that has reported the outcome `unknown`, and never got an acknowledgement, not even for a probe message. If
   * others got one, the sender must have sent a probe. Otherwise a fault may have hit its only message, and it had no
   * second chance: it has stopped, has left, or is not in the sample of a large room.
   */
  get unacknowledgedSender(): NodeId | undefined {
    const messages = [...this.#store.messages.values()];
    const unknown = messages.filter(({ outcome }) => outcome === 'unknown');
    if (unknown.length === 0) return undefined;
    const acknowledged = sendersOf(messages.filter(({ outcome }) => outcome === 'acknowledged'));
    const probers = sendersOf(messages.filter(({ isProbe }) => isProbe));
    const unacknowledged = [...sendersOf(unknown)].filter((sender) => !acknowledged.has(sender));
    return unacknowledged.find((sender) => acknowledged.size === 0 || probers.has(sender));
  }

  /** The servers that restarted after a message was acknowledged or delivered. */
  get restartedServers(): ReadonlySet<NodeId> {
    const firstSeq = [...this.#store.messages.values()].reduce(
      (seq, { committedSeq }) => Math.min(seq, committedSeq),
      never,
    );
    return new Set(
      this.#facts.disturbances.crashes.filter(({ startSeq }) => startSeq > firstSeq).flatMap(({ node }) => node ?? []),
    );
  }

  /** Whether the receiver is still missing the message, and no exemption allows that. */
  isAwaited(message: MessageRecord, receiver: Receiver): boolean {
    return this.#losses.isAwaited(message, receiver);
  }

  /** Whether the history shows a fault that fits the query, and that began before the message was overdue. */
  hasFault(path: DeliveryPath, query: Query): boolean {
    const fault = findInTime(path, this.#facts, query);
    return fault !== undefined && fault.assumption !== 'unlogged';
  }

  /** For each room of the client, the first message after its latest delivery that it must still get. */
  nextExpectedAt(node: NodeId): readonly MessageRecord[] {
    return this.#store
      .roomsOf(node)
      .flatMap((room) => this.#losses.nextExpected(room, defined(room.receiverOf(node), 'the receiver')) ?? []);
  }

  /** Whether the client displays an old version of a message, although a later edit or deletion was acknowledged. */
  isOutdated(node: NodeId, room: RoomId): boolean {
    return this.#versions.isOutdated(this.#store.room(room), node);
  }

  /** The `state` that the client has reported last, as JSON. */
  stateOf(node: NodeId, room: RoomId): string | undefined {
    return this.#lists.find(this.#store.room(room), node)?.state;
  }

  haveEqualStates(node: NodeId, peer: NodeId, room: RoomId): boolean {
    return differenceOfStates(this.stateOf(node, room), this.stateOf(peer, room)) === undefined;
  }

  /** Returns the messages that reached at least one client, except those that a stuck client is missing. */
  arrivedMessages(): readonly MessageId[] {
    const isQueue = this.#facts.guarantees.to === 'one';
    return [...this.#store.rooms.values()].flatMap(({ messages, receivers }) => {
      const stuck = isQueue ? [] : receivers.filter(({ state }) => state === 'stuck');
      const hasArrived = (message: MessageRecord) =>
        message.firstReceiver !== undefined && stuck.every(({ deliveries }) => deliveries.has(message));
      return messages.filter(hasArrived).map(({ id }) => id);
    });
  }

  /**
   * Whether a fault may have lost the client's join request: the join is unacknowledged, and a fault hit the client or
   * its servers while the request was in flight. A fault no longer counts once the client has received a message that
   * another client sent after the fault.
   */
  mayHaveLostJoin({ node, joinedSeq, requestedUs, previous }: Receiver): boolean {
    if (joinedSeq !== never) return false;
    let recoveredSeq = -1;
    previous?.deliveries.forEach(({ sender, sentSeq }) => {
      if (sender !== node) recoveredSeq = Math.max(recoveredSeq, sentSeq);
    });
    const timesUs = [requestedUs, requestedUs + this.#facts.latencyLimitUs];
    return timesUs.some((atUs) =>
      this.#facts.disturbances.near(node, atUs).some(({ endSeq }) => endSeq > recoveredSeq),
    );
  }

  /**
   * Returns the room's messages that were acknowledged or delivered before `beforeSeq`, except possibly deleted ones.
   */
  committed(room: RoomId, beforeSeq = never): readonly MessageId[] {
    const { messages } = this.#store.room(room);
    return messages.filter((each) => each.committedSeq < beforeSeq && !deletionOf(each)).map(({ id }) => id);
  }
}

function sendersOf(messages: readonly MessageRecord[]): ReadonlySet<NodeId | undefined> {
  return new Set(messages.map(({ sender }) => sender));
}
