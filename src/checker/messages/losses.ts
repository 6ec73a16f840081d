/**
 * Decides which missing messages violate the guarantees, and names each: *lost* if nothing shows that it still exists,
 * else *not delivered*. A message is *owed* (clients must get it) once it is *committed*: confirmed, or delivered
 * anywhere. It is always owed if no fault can have hit it. A *gap* is one message that one client lacks. *Probes* are
 * test messages at the end of a run. Names that end in `At` are event numbers.
 */
import { allowsMissedMessages, isLivenessProbe, type NodeId } from '../../contract/index.ts';
import { getOrCreate } from '../../contract/maps.ts';
import type { Anomalies } from './anomalies.ts';
import type { Fault, FaultLog } from './fault-log.ts';
import { gapsOf } from './gaps.ts';
import { type MessageCheckerOptions, type MessageRecord, never, type Receiver, type Room } from './records.ts';
import { findHiddenGap } from './segments.ts';

/**
 * A room can have as many gaps as clients times messages. After this many, only gaps that can change the verdict are
 * visited, and the counts of messages are lower bounds.
 */
const maxCountedGaps = 1_000_000;

interface Gap {
  readonly message: MessageRecord;
  readonly receiver: Receiver;
  /** A later message that the receiver got. */
  readonly laterMessage?: MessageRecord | undefined;
  /** The delivery of `laterMessage`, if the order guarantee forbids the message to come after it. */
  readonly skippedAt?: number | undefined;
}

export class LossCheck {
  readonly #options: MessageCheckerOptions;
  readonly #faults: FaultLog;
  /** By message, the clients that need not get it, for example because retention has deleted it. */
  readonly #exempt = new Map<MessageRecord, Set<NodeId>>();
  /** Messages that still exist at the end, with the server that has them on disk. Undefined: a read returned them. */
  readonly stored = new Map<MessageRecord, NodeId | undefined>();

  constructor(options: MessageCheckerOptions, faults: FaultLog) {
    this.#options = options;
    this.#faults = faults;
  }

  isExempt(message: MessageRecord, node: NodeId): boolean {
    return this.#exempt.get(message)?.has(node) === true;
  }

  exempt(message: MessageRecord, node: NodeId): void {
    getOrCreate(this.#exempt, message, () => new Set()).add(node);
  }

  /** Until the history is finished, a gap counts only if the order guarantee forbids the message to arrive now. */
  check(room: Room, isFinished: boolean, anomalies: Anomalies): void {
    const { guarantees, listsAllFaults } = this.#options;
    if (guarantees.to !== 'one') this.#checkReceivers(room, isFinished, anomalies);
    else if (isFinished) this.#checkQueue(room, anomalies);
    // A gap is *hidden* if it shows only when the deliveries of several members are compared.
    const isGapless = guarantees.order === 'total' && guarantees.persisted && this.#exempt.size === 0;
    const hidden = isGapless && !anomalies.hasViolation ? findHiddenGap(room, isFinished, this.#options) : undefined;
    if (hidden !== undefined) anomalies.add(hidden);
    if (isFinished && listsAllFaults) this.#checkOutcomes(room, anomalies);
  }

  #checkReceivers(room: Room, isFinished: boolean, anomalies: Anomalies): void {
    let gapCount = 0;
    for (const receiver of room.receivers) {
      const isCounting = gapCount < maxCountedGaps;
      if (!isCounting && anomalies.hasViolation) return;
      const gaps = gapsOf(room, receiver, this.#options, isCounting ? undefined : this.#mayBeOwed(room, receiver));
      gapCount += gaps.size;
      // The finding names the oldest message that one delivery skips.
      for (const [message, laterMessage] of [...gaps].sort(([a], [b]) => a.index - b.index)) {
        const skippedAt =
          this.#options.guarantees.order === 'none' ? undefined : laterMessage && receiver.deliveries.get(laterMessage);
        const isDue = skippedAt !== undefined || (isFinished && receiver.state === 'member');
        if (isDue) this.#checkMissing([{ message, receiver, laterMessage, skippedAt }], anomalies);
      }
    }
  }

  /** The messages whose loss may be a violation; undefined means all. */
  #mayBeOwed(room: Room, { subscriptions }: Receiver): ReadonlySet<MessageRecord> | undefined {
    const { guarantees, listsAllFaults } = this.#options;
    // Lossy guarantees are `at-most-once` and `to: connected` (pub/sub: only current subscribers get a message).
    if (allowsMissedMessages(guarantees) && subscriptions.length > 0) {
      return new Set(subscriptions.flatMap(({ startAt, endAt }) => room.sentBetween(startAt, endAt)));
    }
    return guarantees.persisted || listsAllFaults ? undefined : new Set();
  }

  /** In a queue (`to: one`), each message is owed to any one consumer. */
  #checkQueue({ messages, receivers }: Room, anomalies: Anomalies): void {
    const consumers = receivers.filter(({ state, joinedAt }) => state === 'member' && joinedAt !== never);
    for (const message of consumers.length === 0 ? [] : messages) {
      // A message from before the history may have been consumed then.
      if (message.firstReceiver !== undefined || message.sentAt < 0) continue;
      this.#checkMissing(
        consumers.map((receiver) => ({ message, receiver })),
        anomalies,
      );
    }
  }

  /** `gaps` belong to one message: one gap, or one for each consumer of a queue. A fault at any can excuse the loss. */
  #checkMissing(gaps: readonly Gap[], anomalies: Anomalies): void {
    const gap = gaps[0]!;
    const { message, receiver, laterMessage, skippedAt } = gap;
    if (message.outcome === 'refused' || this.isExempt(message, receiver.node)) return;
    const isLost = message.firstReceiver === undefined && !this.stored.has(message);
    const { listsAllFaults, guarantees } = this.#options;
    if (message.committedAt === never) {
      const isHit = gaps.some((each) => this.#faults.affects(message, each.receiver));
      if (isLivenessProbe(message.id) || !listsAllFaults || isHit) {
        if (allowsMissedMessages(guarantees) && message.outcome === undefined) anomalies.tolerate('lost', message.id);
        return;
      }
    }
    if (gaps.some((each) => this.#isTolerated(each))) {
      anomalies.tolerate(isLost ? 'lost' : 'not-delivered', message.id);
      return;
    }
    const hasCrashed = listsAllFaults && this.#faults.mayHaveCrashed(message.sentAt, skippedAt);
    // Both report the message as *lost*. `accepted-lost` is a check of *persisted*, `validity` of *all-or-nothing*.
    const lostCheck = hasCrashed && guarantees.persisted ? 'accepted-lost' : 'validity';
    anomalies.add({
      check: isLost ? lostCheck : 'undelivered',
      messageId: message.id,
      related: laterMessage?.id,
      room: message.room.name,
      at: skippedAt,
      describe: () => {
        const nodes = likelyReceivers(gaps);
        return isLost ? this.#describeLost(message, nodes) : this.#describeUndelivered(message, nodes);
      },
    });
  }

  #isTolerated(gap: Gap): boolean {
    const { guarantees, listsAllFaults } = this.#options;
    const { message, receiver, skippedAt = never } = gap;
    if (guarantees.to === 'connected') {
      if (!this.#wasConnected(gap)) return true;
    } else if (!guarantees.persisted && this.#faults.mayHaveCrashed(message.sentAt, skippedAt)) return true;
    if (guarantees.delivery !== 'at-most-once') return false;
    // A client may also miss a message while it is not subscribed, even if no fault happened.
    const { subscriptions } = receiver;
    const isSubscribed = (receiver.subscriptionBefore(message.sentAt)?.endAt ?? -1) >= skippedAt;
    if (!listsAllFaults || (subscriptions.length > 0 && !isSubscribed)) return true;
    return this.#faults.affects(message, receiver, ({ startAt }) => startAt < skippedAt);
  }

  /**
   * Whether the receiver was subscribed, on unbroken connections, from before the sending until the latency limit: the
   * time that a delivery may take.
   */
  #wasConnected({ message, receiver, skippedAt = never }: Gap): boolean {
    const { latencyLimitUs, listsAllFaults, happensBefore } = this.#options;
    const { subscriptions, firstArrivalAt, node } = receiver;
    const untilUs = (message.committedUs ?? message.sentUs ?? never) + latencyLimitUs;
    const isInTime = ({ startAt, startUs = 0 }: Fault) => startAt < skippedAt && startUs <= untilUs;
    if (message.sentAt < 0) return false;
    if (subscriptions.length === 0) {
      // If the client does not report its subscriptions, only a delivery shows that it is subscribed.
      if (!listsAllFaults || firstArrivalAt > message.sentAt) return false;
      return !this.#faults.affects(message, receiver, isInTime);
    }
    const subscription = receiver.subscriptionBefore(message.sentAt);
    if (subscription === undefined || happensBefore?.(subscription.startAt, message.sentAt) === false) return false;
    const { startAt, endAt, endUs = 0 } = subscription;
    // A subscription that later messages came through was unbroken.
    const isUnbroken = endAt === never || skippedAt < endAt;
    if (!isUnbroken && (endUs < untilUs || !listsAllFaults)) return false;
    return !this.#faults.affects(message, receiver, (fault) => {
      if (!isInTime(fault)) return false;
      // The scope `crash` is a server that goes down, and `server` is any other fault of one.
      if (fault.scope === 'crash' || fault.scope === 'server') return true;
      // The client may have noticed late that its connection was broken.
      return !isUnbroken && fault.endAt > startAt && (fault.scope === 'network' || fault.node === node);
    });
  }

  /**
   * A sender must learn the outcome of a message: accepted, refused or unknown. A delivery is enough if faults
   * happened, or if no message of this sender was confirmed.
   */
  #checkOutcomes(room: Room, anomalies: Anomalies): void {
    const { guarantees, nameOfMessage, nameOfNode } = this.#options;
    if (allowsMissedMessages(guarantees)) return;
    for (const [sender, last] of room.lastSent) {
      if (room.receiverOf.get(sender)?.state !== 'member') continue;
      const sent = [last];
      for (const { previousOfSender } of sent) if (previousOfSender !== undefined) sent.push(previousOfSender);
      const needsOutcome = this.#faults.all.length === 0 && sent.some(({ outcome }) => outcome === 'accepted');
      for (const { id, outcome, committedAt } of sent.reverse()) {
        if (outcome !== undefined || isLivenessProbe(id) || (committedAt !== never && !needsOutcome)) continue;
        const describe = () => {
          const [message, name] = [nameOfMessage(id), nameOfNode(sender)];
          const description =
            committedAt === never
              ? `${message} reached no client, and ${name} still waits for its confirmation: it must retry, or report the outcome as unknown`
              : `${message} was delivered, but never confirmed to ${name}, although nothing failed`;
          return { description, nodes: [sender] };
        };
        anomalies.add({ check: 'unresolved', messageId: id, room: room.name, at: undefined, describe });
      }
    }
  }

  #describeLost(message: MessageRecord, receivers: readonly NodeId[]) {
    const subject = `${this.#options.nameOfMessage(message.id)} ${describeCommit(message, this.#options)}`;
    // The sender's client may have shown the message locally, without getting it from the system.
    const isShownBySender = message.room.receivers.some(({ deliveries }) => deliveries.has(message));
    return {
      description: `${subject}, and no ${isShownBySender ? 'other ' : ''}client ever got it`,
      nodes: [...receivers, message.sender],
    };
  }

  #describeUndelivered(message: MessageRecord, receivers: readonly NodeId[]) {
    const { nameOfMessage, nameOfNode, guarantees } = this.#options;
    const node = receivers[0]!;
    const { firstReceiver } = message;
    const name = nameOfMessage(message.id);
    if (firstReceiver !== undefined) {
      const description = `${nameOfNode(node)} never got ${name}, which ${nameOfNode(firstReceiver)} got`;
      return { description, nodes: [node, firstReceiver] };
    }
    const server = this.stored.get(message);
    const where = server === undefined ? "in the room's history" : `on the disk of ${nameOfNode(server)}`;
    const lack = guarantees.to === 'one' ? 'no consumer ever got it' : `${nameOfNode(node)} never got it`;
    return { description: `${name} is stored ${where}, but ${lack}`, nodes: [...receivers, server] };
  }
}

const maxNamedReceivers = 4;

/** Leaves out the producers of a queue: the clients that send, and have never got a message. */
function likelyReceivers(gaps: readonly Gap[]): readonly NodeId[] {
  const consumers = gaps.filter(
    ({ message, receiver }) => receiver.deliveries.size > 0 || !message.room.lastSent.has(receiver.node),
  );
  return (consumers.length > 0 ? consumers : gaps).slice(0, maxNamedReceivers).map(({ receiver }) => receiver.node);
}

/** The reason why a message is owed: "was confirmed to c2". */
export function describeCommit(
  { outcome, sender, firstReceiver }: MessageRecord,
  { nameOfNode }: MessageCheckerOptions,
): string {
  const name = sender === undefined ? 'its sender' : nameOfNode(sender);
  if (outcome === 'accepted') return `was confirmed to ${name}`;
  return firstReceiver === undefined
    ? `was sent by ${name} while no fault was active`
    : `was delivered to ${nameOfNode(firstReceiver)}`;
}
