/**
 * Checks edits and deletions. A device is a client that reports its displayed message list.
 *
 * - Never back: no device goes back from an acknowledged version to an older one (monotonic reads: Terry et al. 1994).
 * - Last write: a final read shows the last acknowledged change, or one with an unknown outcome (Jepsen's `set-full`).
 * - Converges: after recovery, each device shows the same version as the first final read. Without such a read, devices
 *   are compared with each other.
 *
 * A change is recorded like a message, so a missing change has the same exemptions as a missing message.
 */
import type { NodeId } from '../../contract/index.ts';
import type { Anomalies, Anomaly } from './anomalies.ts';
import {
  hasNoPlace,
  isChange,
  isDeletion,
  isSettled,
  lastSettledOf,
  mayBeLast,
  mayStayPending,
  nameOfVersion,
  type Version,
  versionNumberOf,
} from './changes.ts';
import type { EventOf, HistoryPosition } from './events.ts';
import { exemptionOfForgetting } from './exempt/table.ts';
import { isOverdue } from './expected/deadlines.ts';
import type { Facts, Strictness } from './facts.ts';
import type { ListCheck } from './lists.ts';
import type { LossAccounts } from './losses.ts';
import { judgeMiss } from './questions.ts';
import type { Exemption } from './reasons.ts';
import {
  commit,
  deletionOf,
  isUnacknowledged,
  type MessageRecord,
  nameOfMessage,
  never,
  type Receiver,
  type RoomRecord,
} from './records.ts';
import type { VisibleList } from './visible-list.ts';

/** Tracks which version of one edited or deleted message a client displays, since the client's last restart. */
interface View {
  /** The displayed version. Undefined while the message is outside the displayed range. */
  shown: Version | undefined;
  sinceUs: number | undefined;
  /** The newest acknowledged change that the device has displayed earlier. It must not go back to an older version. */
  floor: Version | undefined;
}

/** The version of a message (the original, an edit or its deletion) that a client displays or a final read returns. */
interface Sighting {
  readonly node: NodeId;
  readonly version: Version;
}

export class VersionCheck {
  readonly #facts: Facts;
  readonly #anomalies: Anomalies;
  readonly #lists: ListCheck;
  readonly #views = new Map<VisibleList, Map<MessageRecord, View>>();
  /**
   * For each edited or deleted message, the first valid version that a read returned at the end of the run. All clients
   * must display that version.
   */
  readonly #references = new Map<MessageRecord, Sighting>();

  constructor(facts: Facts, anomalies: Anomalies, lists: ListCheck) {
    this.#facts = facts;
    this.#anomalies = anomalies;
    this.#lists = lists;
  }

  /** Starts to track which version of the message each client displays. Called before its first edit or deletion. */
  watch(message: MessageRecord, { atUs }: HistoryPosition): void {
    message.room.changed.push(message);
    for (const [, list] of this.#lists.allOf(message.room))
      Object.assign(this.#viewOf(list, message), { shown: list.versionOf(message), sinceUs: atUs });
  }

  /**
   * Called after a client's displayed message list has changed. Returns the versions of edited or deleted messages that
   * the list newly shows.
   */
  listed(room: RoomRecord, list: VisibleList, event: EventOf<'listed'>): readonly Version[] {
    const { node, atUs } = event;
    const { placeholderIds } = list;
    return room.changed.flatMap((message) => {
      const view = this.#viewOf(list, message);
      const { shown, floor } = view;
      const version = this.#versionIn(list, message, shown, placeholderIds.has(message.id));
      if (version === shown) return [];
      this.#checkWait(view, room.receiverOf(node), event);
      const isAboveFloor =
        shown !== undefined && (floor === undefined || versionNumberOf(shown) > versionNumberOf(floor));
      if (isAboveFloor && isChange(shown) && isSettled(shown, this.#facts)) view.floor = shown;
      view.shown = version;
      view.sinceUs = atUs;
      if (version === undefined) return [];
      if (view.floor !== undefined) this.#checkNotOlder(view.floor, version, event);
      if (isChange(version) && node !== version.sender) commit(version, event);
      return version;
    });
  }

  /** Resets the client's version history, because a restarted client may show stale cached data until it catches up. */
  restarted(rooms: Iterable<RoomRecord>, event: EventOf<'restarted'>): void {
    for (const room of rooms) {
      const list = this.#lists.find(room, event.node);
      if (list === undefined) continue;
      for (const view of this.#views.get(list)?.values() ?? [])
        this.#checkWait(view, room.receiverOf(event.node), event);
      this.#views.delete(list);
    }
  }

  /** Checks the version of a changed message that a final read returned. Returns whether it is a violation. */
  read(version: Version, read: EventOf<'read'>): boolean {
    const { node, seq, startedSeq } = read;
    const message = messageOf(version);
    const followsFinalCrash = seq > this.#facts.disturbances.finalCrashSeq;
    if (!mayBeLast(version, this.#facts, startedSeq)) {
      const last = lastSettledOf(message, this.#facts, startedSeq);
      if (version.outcome === 'rejected')
        this.#anomalies.add(this.#divergence({ node, version }, last, undefined, seq));
      else this.#anomalies.add(this.#lostUpdate(version, last, read, followsFinalCrash));
      return true;
    }
    // A read after the final crash of all servers is not compared with the devices. The crash may undo an
    // unacknowledged change, and members get no updates after it.
    if (followsFinalCrash) return false;
    if (isChange(version)) commit(version, read);
    const reference = this.#references.getOrInsertComputed(message, () => ({ node, version }));
    const mayBeNewer = message.changes.some(({ sentSeq, outcome }) => sentSeq > startedSeq || outcome === undefined);
    if (reference.version === version || mayBeNewer || message.hasDuplicates) return false;
    this.#anomalies.add(this.#divergence({ node, version }, reference.version, reference.node, seq));
    return true;
  }

  /** Whether the client displays an old version of a message, although a later edit or deletion was acknowledged. */
  isOutdated(room: RoomRecord, node: NodeId): boolean {
    const list = this.#lists.find(room, node);
    return room.changed.some((message) => {
      const version = list?.versionOf(message);
      return version !== undefined && !mayBeLast(version, this.#facts);
    });
  }

  /**
   * Checks that each receiver shows the final version of each changed message, and counts the results in the ledger.
   */
  check(room: RoomRecord, accounts: LossAccounts): void {
    const { stage, ledger } = accounts;
    if (room.changed.length === 0) return;
    const devices = room.receivers.flatMap((receiver) => {
      const sightingOf = this.#sightingsOf(room, receiver);
      return sightingOf === undefined ? [] : { receiver, sightingOf };
    });
    for (const message of room.changed) {
      if (stage === 'pending' && message.declaredLostSeq !== never) continue;
      const sightings = devices.flatMap(({ receiver, sightingOf }) => {
        const version = isUnacknowledged(message) ? undefined : sightingOf(message);
        return version === undefined ? [] : { receiver, node: receiver.node, version };
      });
      ledger.add('notExpected', room.receivers.length - sightings.length);
      const reference = this.#referenceOf(message, sightings);
      for (const sighting of sightings) this.#account(sighting, reference, accounts);
    }
  }

  #account(
    sighting: Sighting & { readonly receiver: Receiver },
    reference: Sighting | Pick<Sighting, 'version'>,
    { stage, anomalies, ledger }: LossAccounts,
  ): void {
    const { receiver, version } = sighting;
    const expected = reference.version;
    if (version === expected) {
      ledger.add('delivered');
      return;
    }
    // If the client shows a newer version than expected, the guarantees may have allowed the system to lose that
    // version.
    const mayBeLost = versionNumberOf(version) > versionNumberOf(expected) && !isUnacknowledged(version);
    const exemption =
      this.#exemptionOf(this.#asProvenBy(reference, stage), receiver, stage) ??
      (mayBeLost ? this.#exemptionOf(version, receiver, stage) : undefined) ??
      this.#exemptionOfSystem(version, expected);
    if (exemption === undefined) {
      anomalies.add(this.#divergence(sighting, expected, 'node' in reference ? reference.node : undefined));
      ledger.add('findings');
    } else if (stage !== 'pending') {
      anomalies.exempt('diverged', messageOf(version), exemption.reason);
      ledger.addExempted(expected, receiver.node, exemption);
    }
  }

  /**
   * Returns the expected version, and counts it as made if the system is wrong otherwise:
   *
   * 1. c1 sends m1, and deletes it. After a fault, the outcome of the deletion is unknown.
   * 2. c2 has never shown m1, and c3 still shows it.
   * 3. Either c3 has missed the deletion, or c2 has missed m1.
   */
  #asProvenBy(reference: Sighting | Pick<Sighting, 'version'>, stage: Strictness): Version {
    const { version } = reference;
    const message = messageOf(version);
    const observer = 'node' in reference ? message.room.receiverOf(reference.node) : undefined;
    const isUnproven = isDeletion(version) && isUnacknowledged(version);
    if (!isUnproven || observer === undefined || observer.node === message.sender) return version;
    const mayLackMessage = this.#exemptionOf(message, observer, stage) !== undefined;
    return mayLackMessage ? version : { ...version, committedSeq: version.sentSeq };
  }

  /**
   * Finds an exemption for a device that missed no update, but whose version differs from the system's. For example,
   * without persistence:
   *
   * 1. c1 sends m1, and c2 gets it.
   * 2. The server crashes, and forgets m1.
   * 3. c1 deletes m1. The server acknowledges that, but sends no update to c2.
   */
  #exemptionOfSystem(shown: Version, expected: Version): Exemption | undefined {
    const message = messageOf(shown);
    if (shown.outcome === 'rejected') return undefined;
    if (message.hasDuplicates) return { reason: 'at-least-once' };
    const isAhead = versionNumberOf(shown) > versionNumberOf(expected);
    if (!isAhead && !isDeletion(expected)) return undefined;
    const beforeSeq = isAhead ? never : expected.acknowledgedSeq;
    return exemptionOfForgetting({ message, receivers: [], beforeSeq }, this.#facts);
  }

  /**
   * Picks the version of the message that all clients must display. The sender's version is the last resort, because
   * the sender may display an edit that the servers never stored.
   */
  #referenceOf(message: MessageRecord, sightings: readonly Sighting[]): Sighting | Pick<Sighting, 'version'> {
    const read = this.#references.get(message);
    if (read !== undefined && mayBeLast(read.version, this.#facts)) return read;
    const possible = sightings.filter(({ version }) => mayBeLast(version, this.#facts));
    const others = possible.filter(({ node }) => node !== message.sender);
    const [newest] = (others.length > 0 ? others : possible).sort(
      (a, b) => versionNumberOf(b.version) - versionNumberOf(a.version),
    );
    return newest ?? { version: lastSettledOf(message, this.#facts) };
  }

  /**
   * Returns a lookup for the version of each message that the receiver displays at the end of the history. Returns
   * undefined if the receiver is not a member, or reports no list. If a message's deletion was requested and the
   * message is absent from the displayed range, its version is the deletion.
   */
  #sightingsOf(room: RoomRecord, receiver: Receiver): ((message: MessageRecord) => Version | undefined) | undefined {
    const list = this.#lists.find(room, receiver.node);
    const isMember = receiver.state === 'member' || receiver.state === 'stuck';
    if (list === undefined || !isMember) return undefined;
    const account = this.#lists.accountOf(room, receiver);
    const { placeholderIds } = list;
    return (message) => {
      if (this.#wasAwayFor(message, receiver)) return undefined;
      if (list.has(message)) return list.versionOf(message);
      if (list.hasPending(message)) {
        // Any other entry that is still pending is handled by the check for missing messages.
        const mustGo = deletionOf(message) !== undefined && !mayStayPending(message, receiver.node);
        return mustGo ? list.entries.find((entry) => entry.message === message)?.version : undefined;
      }
      if (placeholderIds.has(message.id)) return deletionOf(message);
      const isExpected = receiver.deliveries.has(message) || receiver.joinedSeq < message.sentSeq;
      return isExpected && account?.covers(message) ? deletionOf(message) : undefined;
    };
  }

  /**
   * Whether the message was edited or deleted before the client rejoined the room, so that the client may miss that
   * update. Always false if the system claims to keep the whole history.
   */
  #wasAwayFor({ changes }: MessageRecord, { previous, joinedSeq }: Receiver): boolean {
    if (previous === undefined || this.#facts.guarantees.history === 'all') return false;
    return changes.some(({ sentSeq }) => sentSeq < joinedSeq);
  }

  /**
   * Returns the version of the message that the list displays now. The version is the deletion in two cases: the list
   * has a tombstone with the message's id, or the message has disappeared and no undeleted message has disappeared too.
   */
  #versionIn(
    list: VisibleList,
    message: MessageRecord,
    shown: Version | undefined,
    hasPlaceholder: boolean,
  ): Version | undefined {
    if (list.has(message)) return list.versionOf(message);
    if (hasPlaceholder) return deletionOf(message);
    if (shown === undefined || isDeletion(shown) || list.hasPending(message)) return shown;
    const dropped = [...list.holes.keys(), ...(this.#lists.isWhole(list) ? list.scrolledOut : [])];
    const isExplained = (each: MessageRecord) => deletionOf(each) !== undefined || list.hasPending(each);
    return dropped.includes(message) && dropped.every(isExplained) ? deletionOf(message) : undefined;
  }

  #checkNotOlder(floor: Version, version: Version, { node, room, seq }: EventOf<'listed'>): void {
    const message = messageOf(version);
    if (version === floor || !isChange(floor) || !isSettled(floor, this.#facts)) return;
    const isBehind = isDeletion(floor) || versionNumberOf(version) < versionNumberOf(floor);
    const mayComeLate = hasNoPlace(version, this.#facts) && !(isDeletion(floor) && isChange(version));
    if (!isBehind || mayComeLate) return;
    // If only total order is claimed, the receivers may agree on an order that puts the older version last.
    if (this.#facts.guarantees.order.every((claim) => claim === 'total')) {
      this.#anomalies.exempt('reverted', message, 'unordered');
      return;
    }
    const change = `from ${nameOfVersion(floor)} back to ${nameOfVersion(version)}`;
    const description = `${this.#facts.nameOfNode(node)} took ${nameOfMessage(message.id)} ${change}`;
    const check = isDeletion(floor) ? 'deletion-reverted' : 'edit-reverted';
    this.#anomalies.add({
      check,
      message,
      related: floor,
      room,
      seq,
      describe: () => ({ description, nodes: [node] }),
    });
  }

  /**
   * Reports a device that has shown an outdated version for longer than the recovery limit. A later reload may bring
   * the change, but the system must recover from each fault in time.
   */
  #checkWait({ shown, sinceUs = 0 }: View, receiver: Receiver | undefined, { seq, atUs }: HistoryPosition): void {
    if (shown === undefined || receiver?.state !== 'member') return;
    const message = messageOf(shown);
    const next = message.changes.slice(versionNumberOf(shown)).find((change) => isSettled(change, this.#facts));
    if (next === undefined || mayBeLast(shown, this.#facts) || this.#wasAwayFor(message, receiver)) return;
    const dueUs = Math.max(sinceUs, next.outcomeUs ?? 0, receiver.requestedUs);
    if (!isOverdue({ message: next, receivers: [receiver] }, { startUs: dueUs, endUs: atUs }, this.#facts)) return;
    if (this.#exemptionOf(next, receiver, 'pending', seq) !== undefined) return;
    const divergence = this.#divergence({ node: receiver.node, version: shown }, next, undefined, seq);
    const describe = () => ({ ...divergence.describe(), notes: ['that lasted longer than heal.within'] });
    this.#anomalies.add({ ...divergence, describe });
  }

  #exemptionOf(version: Version, receiver: Receiver, stage: Strictness, skippedSeq = never): Exemption | undefined {
    return judgeMiss({ message: version, receivers: [receiver], skippedSeq, stage }, this.#facts);
  }

  /**
   * Builds the anomaly for a client that displays the wrong version of a message. `observer` is another client that
   * displays the expected version, if there is one.
   */
  #divergence({ node, version }: Sighting, expected: Version, observer: NodeId | undefined, seq?: number): Anomaly {
    const { nameOfNode } = this.#facts;
    const message = messageOf(version);
    const isAhead = versionNumberOf(version) > versionNumberOf(expected);
    const isUnmade =
      isChange(version) && (version.outcome === 'rejected' || (isAhead && version.outcome !== 'acknowledged'));
    const missed = isDeletion(expected) ? 'deletion-missed' : 'edit-missed';
    const related = isUnmade || !isChange(expected) ? version : expected;
    const name = nameOfMessage(message.id);
    const rejection = version.outcome === 'rejected' ? ', which was rejected' : '';
    // The message may be absent for another reason than its deletion, so the text only says that it is lacking.
    const shown = isDeletion(version)
      ? `${nameOfNode(node)} lacks ${name} after the request for ${nameOfVersion(version)}`
      : `${nameOfNode(node)} shows ${nameOfVersion(version)} of ${name}`;
    const other =
      observer === undefined
        ? this.#describeSettled(expected)
        : `${nameOfNode(observer)} shows ${nameOfVersion(expected)}`;
    const describe = () => ({ description: `${shown}${rejection}, but ${other}`, nodes: [node, observer] });
    return { check: isUnmade ? 'change-not-made' : missed, message, related, room: message.room.name, seq, describe };
  }

  #lostUpdate(version: Version, last: Version, read: EventOf<'read'>, followsFinalCrash: boolean): Anomaly {
    const { nameOfNode } = this.#facts;
    const { node, room, seq, source } = read;
    const message = messageOf(version);
    const instance = source === undefined ? '' : `, from ${nameOfNode(source.instance)},`;
    const when = followsFinalCrash ? ' after the final crash of all servers' : '';
    const shown = `${nameOfVersion(version)} of ${nameOfMessage(message.id)}${when}`;
    const description = `the final read of ${nameOfNode(node)}${instance} has ${shown}, but ${this.#describeSettled(last)}`;
    return {
      check: isDeletion(last) ? 'deletion-lost' : 'edit-lost',
      message,
      related: last,
      room,
      seq,
      takenSeq: followsFinalCrash ? never : undefined,
      describe: () => ({ description, nodes: [node, source?.instance] }),
    };
  }

  #describeSettled(version: Version): string {
    const { sender } = version;
    const name = sender === undefined ? 'its sender' : this.#facts.nameOfNode(sender);
    return `${nameOfVersion(version)} was ${isChange(version) ? '' : 'the last that was '}acknowledged to ${name}`;
  }

  #viewOf(list: VisibleList, message: MessageRecord): View {
    const views = this.#views.getOrInsertComputed(list, () => new Map<MessageRecord, View>());
    return views.getOrInsertComputed(message, () => ({ shown: undefined, sinceUs: undefined, floor: undefined }));
  }
}

function messageOf(version: Version): MessageRecord {
  return isChange(version) ? version.target : version;
}
