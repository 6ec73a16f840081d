/**
 * Checks for missing deliveries, and counts every delivery's state in the ledger. A missing delivery without an
 * exemption is a violation. It is `not-delivered` if the message is known to still exist somewhere, and `lost` if not.
 * It is `send-failed` if the sender has given up, and nothing shows that the system ever had the message.
 */

import { assert } from '../../base/assert.ts';
import { itemAt } from '../../base/lists.ts';
import { allowsMissedMessages, type NodeId } from '../../contract/index.ts';
import type { Anomalies } from './anomalies.ts';
import type { MessageCheck } from './checks.ts';
import { doubtAboutProbe } from './doubt/doubts.ts';
import { mayLackAcknowledgement } from './exempt/table.ts';
import { isVoid } from './expected/expected.ts';
import { type Gap, GapFinder, type Missing } from './expected/gaps.ts';
import { findingsBeforeSample, sampleReceivers } from './expected/receiver-sample.ts';
import { UndeliveredMessages } from './expected/undelivered.ts';
import { isExpectedOnlyIfUniform } from './expected/uniformity.ts';
import type { Facts, Miss, Strictness } from './facts.ts';
import type { LatencyCheck } from './latency.ts';
import type { LedgerBuilder } from './ledger.ts';
import type { ListAccount, ListCheck } from './lists.ts';
import type { OrderCheck } from './order.ts';
import { judgeMiss } from './questions.ts';
import type { Exemption } from './reasons.ts';
import {
  deletionOf,
  isGivenUp,
  isUnacknowledged,
  type MessageRecord,
  nameOfMessage,
  never,
  type Receiver,
  type RoomRecord,
} from './records.ts';
import { findHiddenGap } from './segments.ts';

/**
 * In a large room, every client can miss every message. After this many missing deliveries, the check stops counting
 * them, and only looks for one violation.
 */
const maxCountedGaps = 1_000_000;

/** Once the search for outstanding deliveries has found the first, it visits at most this many more receivers. */
const maxPendingReceivers = 100;

/** The parameters and results of one check of the history so far. */
export interface LossAccounts {
  readonly stage: Strictness;
  /** The time of the latest event. */
  readonly nowUs: number | undefined;
  readonly anomalies: Anomalies;
  readonly ledger: LedgerBuilder;
  /** Called for each missing delivery that has an exemption. The ledger lists only the first ones. */
  readonly onExempted?: ((miss: Miss, exemption: Exemption) => void) | undefined;
}

export class LossCheck {
  /**
   * Maps each message that still exists at the end to a server that has it, or to undefined if a read saw it.
   */
  readonly stored = new Map<MessageRecord, NodeId | undefined>();
  readonly #facts: Facts;
  readonly #latency: LatencyCheck;
  readonly #lists: ListCheck;
  readonly #order: OrderCheck;
  readonly #exempt = new Map<MessageRecord, Set<NodeId>>();
  /** The receivers that were waiting for a message when it was declared lost. */
  readonly #declaredLost = new Map<MessageRecord, ReadonlySet<Receiver>>();
  /** For each room, the index of the receiver that last had a pending message. The next search starts there. */
  readonly #lastPending = new Map<RoomRecord, number>();
  readonly #undelivered = new UndeliveredMessages();

  constructor(facts: Facts, lists: ListCheck, order: OrderCheck, latency: LatencyCheck) {
    this.#order = order;
    this.#lists = lists;
    this.#facts = facts;
    this.#latency = latency;
  }

  isExempt(message: MessageRecord, node: NodeId): boolean {
    return this.#exempt.get(message)?.has(node) === true;
  }

  exempt(message: MessageRecord, node: NodeId): void {
    this.#exempt.getOrInsertComputed(message, () => new Set()).add(node);
  }

  /** Stops waiting for the message. For the receivers that still lack it, no later fault can exempt the loss. */
  declareLost(message: MessageRecord): void {
    const { receivers } = message.room;
    const isQueue = this.#facts.guarantees.to === 'one';
    this.#declaredLost.set(message, new Set(receivers.filter((each) => isQueue || this.isAwaited(message, each))));
  }

  check(room: RoomRecord, accounts: LossAccounts): void {
    const { guarantees, sendersNeedOutcomes } = this.#facts;
    const { stage, anomalies } = accounts;
    // A run polls all its rooms many times per second, and most of them lack nothing. A list may still drop a message.
    const isComplete = !this.#lists.hasAny(room) && room.isFullyDelivered();
    if (guarantees.to === 'one' || room.receivers.length === 0) this.#checkQueue(room, accounts);
    else if (stage !== 'pending') this.#checkReceivers(room, accounts);
    else if (!isComplete) this.#findPending(room, accounts);
    if (stage === 'finished') this.#checkGapsOfPeers(room, anomalies);
    const isFinished = stage !== 'unfinished';
    if (!isComplete && !anomalies.hasViolation && this.#mayHideGap(room)) {
      const hidden = findHiddenGap(room, isFinished, this.#facts);
      if (hidden !== undefined) anomalies.add(hidden);
    }
    if (isFinished && sendersNeedOutcomes) this.#checkOutcomes(room, stage, anomalies);
  }

  /** Returns the first message after the receiver's latest delivery that the receiver must still get. */
  nextExpected({ order }: RoomRecord, receiver: Receiver): MessageRecord | undefined {
    if (this.#facts.guarantees.to === 'one') return undefined;
    for (let index = receiver.deliveries.cursor + 1; index < order.length; index++) {
      const message = itemAt(order, index);
      if (this.isAwaited(message, receiver)) return message;
    }
    return undefined;
  }

  /** Whether the receiver is still missing the message, and no exemption allows that. */
  isAwaited(message: MessageRecord, receiver: Receiver): boolean {
    const isAfterJoin = receiver.joinedSeq < (receiver.isPlacedByLog(message) ? message.appliedSeq : message.sentSeq);
    if (!isAfterJoin || isVoid(message)) return false;
    if (receiver.deliveries.has(message)) return false;
    if (this.#facts.guarantees.to === 'one') return false;
    return judgeMiss(this.#missOf(receiver, [message, undefined], 'pending'), this.#facts) === undefined;
  }

  /**
   * Whether to look for missed messages by comparing the deliveries of different members (`findHiddenGap`). That is
   * only valid if the guarantees do not allow a member to miss any message.
   */
  #mayHideGap(room: RoomRecord): boolean {
    const { guarantees, disturbances, clients } = this.#facts;
    // If replicas report their log, each member's missing messages are already known exactly.
    if (room.applied.length > 0) return false;
    // The comparison would only rediscover a violation that is already reported.
    if (room.hasDeclaredLosses || room.isOrderViolated) return false;
    const mayExpireEarly = typeof guarantees.history === 'object' && !disturbances.clockSteps.isEmpty;
    const hasExpiries = this.#exempt.size > 0 || mayExpireEarly;
    const hasDeletions = room.changed.some((message) => deletionOf(message) !== undefined);
    if (hasExpiries || hasDeletions) return false;
    if (!guarantees.order.includes('total') || clients.peers.size > 0) return false;
    return guarantees.to === 'members' && guarantees.persisted;
  }

  #checkReceivers(room: RoomRecord, accounts: LossAccounts): void {
    const { stage, anomalies, ledger } = accounts;
    const finder = new GapFinder(room, this.#facts);
    let sample: ReadonlySet<Receiver> | undefined;
    let gapCount = 0;
    for (const [index, receiver] of room.receivers.entries()) {
      if (ledger.findingCount >= findingsBeforeSample) sample ??= sampleReceivers(room, index);
      const isCounting = gapCount < maxCountedGaps && (sample?.has(receiver) ?? true);
      anomalies.isLowerBound ||= !isCounting;
      const list = this.#lists.accountOf(room, receiver);
      ledger.add('delivered', receiver.deliveries.size - this.#checkVanished(receiver, list, accounts));
      // Without persistence, a fault that the history may lack leaves all further gaps undecided too.
      const staysUndecided = !isCounting && !this.#facts.guarantees.persisted && ledger.hasUndecided('unknown-fault');
      if (!isCounting && (anomalies.hasViolation || staysUndecided)) {
        ledger.add('undecided', room.messages.length - receiver.deliveries.size);
        continue;
      }
      const candidates = isCounting ? undefined : this.#mayBeExpected(room, receiver);
      const missing = finder.of(receiver, candidates);
      gapCount += missing.gaps.length;
      this.#addOutside(room, receiver, missing, candidates !== undefined, ledger);
      for (const gap of missing.gaps) this.#checkMissing(this.#missOf(receiver, gap, stage, list), accounts);
    }
  }

  /**
   * Reports messages that have disappeared from the client's displayed list, and returns their number. An unfinished
   * history is skipped, because a reload may still bring them back.
   */
  #checkVanished(
    { node }: Receiver,
    list: ListAccount | undefined,
    { stage, anomalies, ledger }: LossAccounts,
  ): number {
    if (list === undefined || stage === 'unfinished') return 0;
    const vanished = list.vanished.filter((message) => isAccounted(message, stage));
    for (const message of vanished) anomalies.add(this.#lists.anomalyOfVanished(message, node));
    ledger.add('findings', vanished.length);
    return vanished.length;
  }

  /**
   * Counts the undelivered messages that were not checked as gaps, such as those sent before the receiver joined. The
   * probes that a stuck receiver has missed are among them if its join was never acknowledged, or if the search has
   * considered only some messages (`isFiltered`).
   */
  #addOutside(
    { messages }: RoomRecord,
    { node, deliveries, state, joinedSeq }: Receiver,
    { gaps, outsideCount }: Missing,
    isFiltered: boolean,
    ledger: LedgerBuilder,
  ): void {
    const hasProbesOutside = state === 'stuck' && (isFiltered || joinedSeq === never);
    ledger.add(hasProbesOutside ? 'undecided' : 'notExpected', outsideCount);
    if (!hasProbesOutside || outsideCount === 0) return;
    if (!ledger.listsUndecided) return;
    const inGaps = new Set(gaps.map(([message]) => message));
    const outside = messages.filter((message) => !deliveries.has(message) && !inGaps.has(message));
    for (const message of outside) ledger.listUndecided(message, node, { reason: 'stuck' });
  }

  /** A run calls this many times per second, so it must not visit all 100,000 members of a large room each time. */
  #findPending(room: RoomRecord, accounts: LossAccounts): void {
    const { receivers } = room;
    const finder = new GapFinder(room, this.#facts, this.#undelivered);
    const lastPending = this.#lastPending.get(room) ?? 0;
    const start = receivers.length > maxPendingReceivers ? lastPending : 0;
    let count = receivers.length;
    let isFound = false;
    for (let nth = 0; nth < count; nth++) {
      const index = (start + nth) % receivers.length;
      const receiver = itemAt(receivers, index);
      const list = this.#lists.accountOf(room, receiver);
      this.#checkVanished(receiver, list, accounts);
      for (const gap of finder.of(receiver).gaps) {
        if (!this.#checkMissing(this.#missOf(receiver, gap, 'pending', list), accounts) || isFound) continue;
        isFound = true;
        count = Math.min(count, nth + maxPendingReceivers);
        this.#lastPending.set(room, index);
      }
    }
  }

  #missOf(receiver: Receiver, [message, laterMessage]: Gap, stage: Strictness, list?: ListAccount): Miss {
    const isSkipped = laterMessage !== undefined && this.#doesSkipProveLoss(receiver);
    const skippedSeq = isSkipped ? receiver.deliveries.get(laterMessage) : undefined;
    assert(!receiver.deliveries.has(message), 'a gap is no delivery');
    const isTooOld = this.isExempt(message, receiver.node) || list?.isBeforeList(message);
    // A later message in a displayed list does not prove a loss, because the client may still fill in the gap.
    if (list) return { message, receivers: [receiver], laterMessage: undefined, skippedSeq: never, isTooOld, stage };
    return { message, receivers: [receiver], laterMessage, skippedSeq: skippedSeq ?? never, isTooOld, stage };
  }

  /**
   * Whether a message counts as lost once this receiver gets a later one. For peer-to-peer nodes it does not: as in the
   * literature, agreement is only checked at the end of the history, regardless of order.
   */
  #doesSkipProveLoss({ node }: Receiver): boolean {
    const { guarantees, clients } = this.#facts;
    if (guarantees.order.length === 0 || clients.isPeer(node)) return false;
    return guarantees.uniform || !clients.isStopped(node);
  }

  /**
   * Checks that the messages that a peer-to-peer node is missing leave no gap in the guaranteed order. For example, the
   * message of a crashed sender may be lost, but then no node may deliver that sender's next message.
   */
  #checkGapsOfPeers({ receivers, messages }: RoomRecord, anomalies: Anomalies): void {
    const { guarantees, clients } = this.#facts;
    if (guarantees.to !== 'members' || allowsMissedMessages(guarantees)) return;
    for (const receiver of receivers.filter(({ node, showsList }) => clients.isPeer(node) && !showsList)) {
      const { node, joinedSeq, deliveries, state } = receiver;
      if (!guarantees.uniform && clients.isStopped(node)) continue;
      const missing = messages
        .filter((message) => joinedSeq < message.sentSeq && !deliveries.has(message))
        .filter((message) => !isVoid(message) && !this.isExempt(message, node));
      this.#order.checkMissingCauses(receiver, missing, anomalies);
      if (state === 'leaving' || state === 'left') this.#order.checkPrefix(receiver, missing, anomalies);
    }
  }

  /** Returns the messages whose loss may be a violation, or undefined if that is true of all messages. */
  #mayBeExpected(room: RoomRecord, { subscriptions }: Receiver): ReadonlySet<MessageRecord> | undefined {
    const { guarantees } = this.#facts;
    const needsSubscription = allowsMissedMessages(guarantees) || guarantees.to === 'subscribed';
    if (!needsSubscription || subscriptions.length === 0) return undefined;
    return new Set(subscriptions.flatMap(({ startSeq, endSeq }) => room.sentBetween(startSeq, endSeq)));
  }

  /**
   * In a work queue, each message must reach one consumer. A room without members is treated as a queue without any.
   */
  #checkQueue(room: RoomRecord, accounts: LossAccounts): void {
    const { stage, ledger } = accounts;
    const members = room.receivers.filter(({ joinedSeq }) => joinedSeq !== never);
    const working = members.filter(({ state }) => state === 'member');
    const receivers = working.length > 0 ? working : members.slice(-1);
    for (const message of room.messages) {
      const miss = { message, receivers, skippedSeq: never, isTooOld: this.#exempt.has(message), stage };
      if (message.firstReceiver !== undefined) ledger.add('delivered');
      // A message that was sent before the log begins may also have been consumed before it begins.
      else if (message.sender === undefined) ledger.add('undecided');
      else if (receivers.length > 0) this.#checkMissing(miss, accounts);
      else ledger.add('notExpected');
    }
  }

  /** Classifies a missing delivery and counts it in the ledger. Returns whether it is a violation. */
  #checkMissing(gap: Miss, accounts: LossAccounts): boolean {
    const { stage, anomalies, ledger } = accounts;
    if (!isAccounted(gap.message, stage)) return false;
    const miss = this.#endedByDeclaredLoss(gap);
    if (isVoid(miss.message)) {
      if (stage === 'pending') return false;
      const doubt = doubtAboutProbe(miss, this.#facts);
      if (doubt === undefined) ledger.add('notExpected');
      else this.#addExemption(miss, doubt, accounts);
      return false;
    }
    const exemption = this.#timelyExemptionOf(miss);
    if (exemption === undefined) this.#report(miss, anomalies);
    else if (stage === 'pending') return false;
    else if (!this.#reportLongWait(miss, exemption, accounts)) {
      this.#addExemption(miss, doubtAboutProbe(miss, this.#facts) ?? exemption, accounts);
      return false;
    }
    ledger.add('findings');
    return true;
  }

  #endedByDeclaredLoss(miss: Miss): Miss {
    const { message, receivers, skippedSeq } = miss;
    if (skippedSeq <= message.declaredLostSeq) return miss;
    const hasWaited = receivers.some((receiver) => this.#declaredLost.get(message)?.has(receiver));
    return hasWaited ? { ...miss, skippedSeq: message.declaredLostSeq } : miss;
  }

  /**
   * Finds the exemption for a missing delivery. If that exemption only began after a long wait, an earlier one is
   * preferred:
   *
   * 1. m1 is acknowledged to c1, under at-most-once.
   * 2. A server crashes, and loses m1.
   * 3. An hour later, c2 leaves. The crash is the exemption, so c2 does not count as having waited an hour for m1.
   */
  #timelyExemptionOf(miss: Miss): Exemption | undefined {
    const exemption = judgeMiss(miss, this.#facts);
    const seq = exemption?.fromSeq;
    const beginsBeforeSkip = seq !== undefined && seq < miss.skippedSeq;
    if (!beginsBeforeSkip || isUnacknowledged(miss.message)) return exemption;
    const { sentUs = never } = miss.message;
    const waitUs = (this.#facts.timeOf(seq) ?? 0) - sentUs;
    if (waitUs <= this.#latency.shortestLimitUs) return exemption;
    return this.#timelyExemptionOf({ ...miss, skippedSeq: seq }) ?? exemption;
  }

  /**
   * Reports a message that was already late when its exemption began:
   *
   * 1. m1 is acknowledged to c1.
   * 2. c2 waits for an hour.
   * 3. c2 leaves, a server crashes, or the log ends. m1 is no longer expected, but it was late.
   */
  #reportLongWait(miss: Miss, exemption: Exemption, { nowUs, anomalies }: LossAccounts): boolean {
    const { deadline, timeOf } = this.#facts;
    // If clients report their connections, a message's delivery deadline was already checked during the run.
    if (this.#latency.hasConnections || isUnacknowledged(miss.message)) return false;
    const { message } = miss;
    const { reason, fromSeq: seq } = exemption;
    const receiver = itemAt(likelyReceivers(miss), 0);
    if (reason === 'absent' && seq === undefined) return this.#latency.checkSubscription(message, receiver, anomalies);
    const waitsUntilEnd = reason === 'unfinished' && deadline !== 'none';
    if (seq === undefined && !waitsUntilEnd) return false;
    const atUs = seq === undefined ? nowUs : timeOf(seq);
    if (atUs === undefined) return false;
    return this.#latency.check({ message, receiver, possibleHolders: miss.receivers, seq, atUs }, anomalies);
  }

  #addExemption(miss: Miss, exemption: Exemption, { anomalies, ledger, onExempted }: LossAccounts): void {
    const { message, receivers } = miss;
    onExempted?.(miss, exemption);
    anomalies.exempt(this.#isLost(message) ? 'lost' : 'not-delivered', message, exemption.reason);
    ledger.addExempted(message, this.#facts.guarantees.to === 'one' ? undefined : receivers[0]?.node, exemption);
  }

  #isLost(message: MessageRecord): boolean {
    return message.firstReceiver === undefined && !this.stored.has(message);
  }

  #violatedCheckOf({ message, skippedSeq }: Miss): MessageCheck {
    const { guarantees, disturbances, clients } = this.#facts;
    if (isExpectedOnlyIfUniform(message, this.#facts)) return 'uniformity';
    if (guarantees.persisted && clients.dependsOnDisks(message)) return 'acknowledged-lost';
    if (!this.#isLost(message)) return 'undelivered';
    if (isGivenUp(message)) return 'send-failed';
    const hasCrashed = disturbances.hasCrashBetween(message.sentSeq, skippedSeq);
    return hasCrashed && guarantees.persisted ? 'acknowledged-lost' : 'validity';
  }

  #report(miss: Miss, anomalies: Anomalies): void {
    const { message, laterMessage, skippedSeq } = miss;
    const isLost = this.#isLost(message);
    anomalies.add({
      check: this.#violatedCheckOf(miss),
      message,
      related: laterMessage,
      room: message.room.name,
      seq: skippedSeq === never ? undefined : skippedSeq,
      describe: () => {
        const nodes = likelyReceivers(miss).map(({ node }) => node);
        const found = isLost ? this.#describeLost(message, nodes) : this.#describeUndelivered(message, nodes);
        const node = itemAt(nodes, 0);
        const list = this.#lists.find(message.room, node);
        // Quote the client's displayed list in the report, unless the client has restarted or reloaded it since the
        // loss.
        if (list === undefined || list.resetSeq > message.declaredLostSeq) return found;
        const excerpt = list.describe(message);
        return { ...found, notes: [`${this.#facts.nameOfNode(node)} shows ${excerpt}`] };
      },
    });
  }

  /**
   * Checks that each sender learns the outcome of its messages. A delivery can replace the acknowledgement if a fault
   * hit the message's route, or if the sender never reports acknowledgements.
   */
  #checkOutcomes(room: RoomRecord, stage: Strictness, anomalies: Anomalies): void {
    const { guarantees, nameOfNode, disturbances } = this.#facts;
    if (allowsMissedMessages(guarantees) || room.unanswered.size === 0) return;
    const byProcess = new Map<MessageRecord, MessageRecord[]>();
    for (const message of room.unanswered) byProcess.getOrInsertComputed(message.firstOfSender, () => []).push(message);
    for (const [sender, last] of room.lastSent) {
      const unanswered = byProcess.get(last.firstOfSender);
      if (unanswered === undefined || room.receiverOf(sender)?.state !== 'member') continue;
      const getsOutcomes = hasAcknowledgedUpTo(last);
      for (const message of unanswered) {
        const { isProbe, committedSeq, declaredLostSeq } = message;
        if (isProbe || !isAccounted(message, stage)) continue;
        const isDeliveryEnough = () => !getsOutcomes || mayLackAcknowledgement(message, this.#facts);
        if (committedSeq !== never && isDeliveryEnough()) continue;
        const describe = () => {
          const name = nameOfMessage(message.id);
          const description =
            committedSeq === never
              ? `${name} reached no client, and ${nameOfNode(sender)} still waits for its acknowledgement: it must retry, or report the outcome as unknown`
              : `${name} was delivered, but never acknowledged to ${nameOfNode(sender)}, although nothing on its path failed`;
          return { description, nodes: [sender] };
        };
        const seq = declaredLostSeq === never ? undefined : declaredLostSeq;
        if (stage === 'finished' && disturbances.isOutsideModel(sender, room.name))
          anomalies.exempt('unresolved', message, 'outside-model');
        else anomalies.add({ check: 'unresolved', message, room: room.name, seq, describe });
      }
    }
  }

  #describeLost(message: MessageRecord, receivers: readonly NodeId[]) {
    const name = nameOfMessage(message.id);
    const failure = message.mayBeRefused ? 'too late for a refusal' : 'which no fault on its path explains';
    const subject = isGivenUp(message)
      ? `the send of ${name} has failed, ${failure}`
      : `${name} ${describeCommit(message, this.#facts)}`;
    const holders = message.room.receivers.filter(({ deliveries }) => deliveries.has(message));
    const others = holders.some(({ node }) => this.#facts.clients.isStopped(node)) ? 'correct ' : 'other ';
    const noun = message.isMisdelivered ? 'member' : 'client';
    return {
      description: `${subject}, and no ${holders.length > 0 ? others : ''}${noun} ever delivered it${inRoomOf(message)}`,
      nodes: isGivenUp(message) ? [message.sender, ...receivers] : [...receivers, message.sender],
    };
  }

  #describeUndelivered(message: MessageRecord, receivers: readonly NodeId[]) {
    const { nameOfNode, guarantees, clients } = this.#facts;
    const node = itemAt(receivers, 0);
    const { firstReceiver } = message;
    const name = nameOfMessage(message.id);
    if (firstReceiver !== undefined) {
      const [correct] = clients.isStopped(firstReceiver) ? clients.correctReceiversOf(message) : [];
      const observer = correct?.node ?? firstReceiver;
      const when = clients.isStopped(observer) || clients.dependsOnDisks(message) ? ' before it crashed' : '';
      const description = `${nameOfNode(node)} never delivered ${name}${inRoomOf(message)}, which ${nameOfNode(observer)} delivered${when}`;
      return { description, nodes: [node, observer] };
    }
    const server = this.stored.get(message);
    const lack = guarantees.to === 'one' ? 'no consumer ever delivered it' : `${nameOfNode(node)} never delivered it`;
    return {
      description: `${name} ${describeCopy(message, server, this.#facts)}, but ${lack}${inRoomOf(message)}`,
      nodes: [...receivers, server],
    };
  }
}

/** Whether this message, or an earlier one of the same sender process, was acknowledged. */
function hasAcknowledgedUpTo(last: MessageRecord): boolean {
  let message: MessageRecord | undefined = last;
  while (message !== undefined && message.outcome !== 'acknowledged') message = message.previousOfSender;
  return message !== undefined;
}

/** Says why a message that no client has got still exists. Without a `server`, a read has returned it. */
function describeCopy({ firstReplica }: MessageRecord, server: NodeId | undefined, { nameOfNode }: Facts): string {
  if (server === undefined) return "is stored in the room's history";
  if (firstReplica !== undefined) return `was applied by ${nameOfNode(firstReplica)}`;
  return `is stored on the disk of ${nameOfNode(server)}`;
}

/** Whether this stage of the check considers the message. The search for pending messages skips those declared lost. */
function isAccounted({ declaredLostSeq }: MessageRecord, stage: Strictness): boolean {
  return stage !== 'pending' || declaredLostSeq === never;
}

/** A client that lacks a message may have got it in another room. The sentence must then name the room. */
function inRoomOf({ isMisdelivered, room }: MessageRecord): string {
  return isMisdelivered ? ` in ${room.name}` : '';
}

const maxNamedReceivers = 4;

/** Returns the receivers to name in a report. Leaves out a queue's producers: clients that send but never receive. */
function likelyReceivers({ message, receivers }: Miss): readonly Receiver[] {
  const consumers = receivers.filter(({ deliveries, node }) => deliveries.size > 0 || !message.room.lastSent.has(node));
  return (consumers.length > 0 ? consumers : receivers).slice(0, maxNamedReceivers);
}

/** Returns a phrase that says why the message had to be delivered, such as "was acknowledged to c2". */
export function describeCommit(
  { outcome, sender, firstReceiver, firstReplica }: MessageRecord,
  { nameOfNode, clients }: Facts,
): string {
  const name = sender === undefined ? 'its sender' : nameOfNode(sender);
  if (outcome === 'acknowledged') return `was acknowledged to ${name}`;
  if (firstReceiver !== undefined) return `was delivered to ${nameOfNode(firstReceiver)}`;
  if (firstReplica !== undefined) return `was applied by ${nameOfNode(firstReplica)}`;
  if (clients.isPeer(sender)) return `was sent by ${name}, which has not crashed since`;
  return `was sent by ${name} while no fault was active on its path`;
}
