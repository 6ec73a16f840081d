/**
 * Collects the doubts of a log: messages that are missing or invented, or whose deadline is unchecked, while the log
 * does not show whether the guarantees allow that. Messages in flight at the ends of an unfinished log are no doubt.
 */

import {
  type ExemptedCount,
  type Exemption,
  type ExemptionReason,
  effects,
  exemptions,
  isVoid,
  type MessageChecker,
  type MessageFindings,
  type MessageRecord,
  type Miss,
  nameOfMessage,
  type Receiver,
} from '../../checker/index.ts';
import { allowsMissedMessages, type Guarantees, type MessageId, type NodeId } from '../../contract/index.ts';
import type { Doubt, DoubtCause } from '../../judge/index.ts';
import { findDeafSenders, findLoneSenders } from './echoes.ts';
import { LogEnds, type LogLimits } from './ends.ts';
import { defaultRoom } from './line.ts';
import type { Recording } from './recording.ts';
import { deliveriesOfNode, findTied, findUnplaced } from './unplaced.ts';

interface Settings extends LogLimits {
  readonly guarantees: Guarantees;
  readonly isComplete: boolean;
  readonly clientsResubscribe: boolean;
  /** Messages are in flight when the log begins. */
  readonly isUnfinished: boolean;
  /** No message is in flight when the log ends. */
  readonly isFinished: boolean;
}

export class Doubts {
  /** The messages that somebody still lacks at the end of an unfinished log, and that are no doubt. */
  readonly inFlight = new Set<MessageId>();
  readonly #recording: Recording;
  readonly #checker: MessageChecker;
  readonly #settings: Settings;
  readonly #ends: LogEnds;
  readonly #listsAllFaults: boolean;
  readonly #byCause = new Map<DoubtCause, { readonly observation: string; readonly ids: Set<MessageId> }>();
  /** The messages of the missing deliveries that `addMiss` has judged, by their exemption. */
  readonly #missed = new Map<ExemptionReason, Set<MessageId>>();
  /** Keyed by the latest membership of a client. */
  readonly #deliveriesOfNodes = new Map<Receiver, ReadonlySet<MessageRecord>>();
  /** The messages with a line `refused`. */
  readonly #refused: ReadonlySet<MessageId>;
  /** The clients that are a part of the system. */
  readonly #peers: ReadonlySet<NodeId>;

  /** The checker must have recorded the whole log. */
  constructor(recording: Recording, checker: MessageChecker, settings: Settings) {
    this.#recording = recording;
    this.#checker = checker;
    this.#settings = settings;
    this.#ends = new LogEnds(recording, checker, settings);
    this.#listsAllFaults = settings.isComplete && recording.files.length === 1;
    this.#refused = new Set(
      recording.seqsOf(['refused']).map((seq) => recording.messages.textOf(recording.messageOf(seq))),
    );
    this.#peers = new Set(recording.seqsOf(['peer']).map((seq) => recording.nodeOf(seq)));
  }

  /** Judges a missing delivery that the checker has exempted. Without an exemption, its room has no known member. */
  addMiss(miss: Miss, exemption: Exemption | undefined): void {
    const { message, receivers } = miss;
    if (exemption !== undefined) this.#missed.getOrInsertComputed(exemption.reason, () => new Set()).add(message.id);
    const cause = exemption === undefined ? 'no-receiver' : this.#causeOf(miss, exemption);
    if (cause === undefined) return;
    if (!this.#settings.isFinished && this.#ends.isInFlight(miss)) this.inFlight.add(message.id);
    else this.#add(cause, message.id, () => this.#describeLack(message, receivers[0]?.node));
  }

  /** Returns all doubts. Call this once, after the checker has passed each missing delivery to `addMiss`. */
  close(findings: MessageFindings): readonly Doubt[] {
    const { isUnfinished, checksLatency } = this.#settings;
    const unsent = [...this.#checker.messages.values()].filter(({ sender }) => sender === undefined);
    const older = isUnfinished && unsent.length > 0 ? this.#ends.findOlderMessages() : new Set<number>();
    const isOlder = ({ id }: MessageRecord) => older.has(this.#recording.messages.numberOf(id));
    for (const exempted of findings.counts.exempted) this.#addOtherAnomalies(exempted, findings);
    this.#addUnsent(unsent.filter((message) => !isOlder(message)));
    this.#addUnplaced();
    this.#addUnknownMembers();
    if (checksLatency || findings.counts.percentiles) this.#addUncheckedDeadlines(unsent.length > 0, isOlder);
    return Array.from(this.#byCause, ([cause, { observation, ids }]) => ({
      cause,
      observation,
      messageCount: ids.size,
    }));
  }

  #causeOf(miss: Miss, { reason, disturbance, fromSeq }: Exemption): DoubtCause | undefined {
    const { message } = miss;
    if (reason === 'absent')
      return fromSeq === undefined ? this.#causeOfAbsence(miss) : this.#causeOfLeave(miss, fromSeq);
    if (reason === 'unknown-fault') {
      if (disturbance?.assumption === 'unlogged') return this.#causeOfLoss(message);
      const lacksEnd = disturbance?.assumption === 'no-end' || disturbance?.startSeq === disturbance?.endSeq;
      return lacksEnd ? 'no-recovery' : 'no-times';
    }
    // Only a clock or a `refused` line shows that the send has failed at once.
    if (reason === 'refused' && !this.#recording.hasClock && !this.#refused.has(message.id)) return 'failed-send';
    if (reason === 'unfinished') return 'not-in-flight';
    if (exemptions[reason].state === 'undecided') return reason;
    return reason === 'unacknowledged' && this.#mayBeAcknowledged(message) ? 'no-outcome' : undefined;
  }

  #causeOfLeave(miss: Miss, leaveSeq: number): DoubtCause | undefined {
    if (this.#hasArrivedAfterRejoin(miss)) return undefined;
    if (miss.receivers.some(({ isReplaced, leftSeq }) => isReplaced && leftSeq === leaveSeq)) return 'rejoined';
    if (!this.#mayBeLostBeforeLeave(miss)) return undefined;
    const { outcome, orderIndex } = miss.message;
    return outcome === 'unknown' && orderIndex < 0 && !this.#listsAllFaults
      ? this.#causeOfLoss(miss.message)
      : 'left-late';
  }

  /** The client was not subscribed when the message was sent. */
  #causeOfAbsence(miss: Miss): DoubtCause | undefined {
    const { message, receivers } = miss;
    if (this.#recording.files.length > 1) return 'no-common-clock';
    const isSilent = ({ state, node, hasListened }: Receiver) =>
      state === 'member' && !hasListened && !message.room.senders.has(node);
    if (!this.#settings.clientsResubscribe && receivers.every(isSilent)) return 'never-subscribed';
    return this.#lacksSubscription(miss) ? 'no-subscription' : undefined;
  }

  /** Chooses the line that would decide about a loss which an unlogged fault may explain. */
  #causeOfLoss({ outcome, committedSeq }: MessageRecord): DoubtCause {
    const { guarantees } = this.#settings;
    const keepsAcknowledged = guarantees.persisted && !allowsMissedMessages(guarantees);
    if (Number.isFinite(committedSeq)) return this.#causeOfUnknownFaults;
    if (outcome === 'unknown') return this.#recording.files.length > 1 ? 'fault-elsewhere' : 'failed-send';
    return keepsAcknowledged ? 'no-outcome' : this.#causeOfUnknownFaults;
  }

  get #causeOfUnknownFaults(): DoubtCause {
    if (this.#listsAllFaults) return this.#recording.hasClock ? 'no-recovery' : 'no-times';
    return this.#recording.files.length > 1 ? 'fault-elsewhere' : 'unknown-fault';
  }

  /**
   * A fault may destroy only an unacknowledged message, and a log without any acknowledgement does not show which those
   * are. If the log has all faults, the checker itself demands an outcome from each member.
   */
  #mayBeAcknowledged({ outcome, sender, room }: MessageRecord): boolean {
    if (outcome !== undefined || sender === undefined || this.#peers.has(sender)) return false;
    const isChecked = this.#listsAllFaults && room.receiverOf(sender) !== undefined;
    return !isChecked && this.#recording.countOf('acknowledged') === 0;
  }

  /**
   * A leave excuses only the messages that are in flight. A run and its export wait for `heal.within` instead.
   * A message that reached nobody needs an acknowledgement and a time, to show that it was in flight.
   */
  #mayBeLostBeforeLeave(miss: Miss): boolean {
    const { message, receivers } = miss;
    const isDue = receivers.some((receiver) => this.#ends.isDueByLeave(message, receiver));
    if (this.#listsAllFaults && this.#recording.hasClock)
      return isDue && this.#recording.options?.deadline === undefined;
    if (isDue) return true;
    const isAccepted = message.outcome === 'acknowledged' && this.#recording.hasClock;
    if (message.orderIndex >= 0 || isAccepted || this.#peers.has(message.sender ?? -1)) return false;
    return !this.#checker.queries.hasFault(miss, { effects: effects.loses, age: 'recent' });
  }

  /** Whether the client has got the message in another membership, as after a reconnect. */
  #hasArrivedAfterRejoin({ message, receivers }: Miss): boolean {
    return receivers.some(({ node }) => {
      const latest = message.room.receiverOf(node);
      if (latest?.previous === undefined) return false;
      return this.#deliveriesOfNodes.getOrInsertComputed(latest, () => deliveriesOfNode(latest)).has(message);
    });
  }

  /**
   * Without `subscribed` lines, the checker counts a client as subscribed from its first delivery on. That would excuse
   * any number of losses before it. In a log with all faults, a client that never listens only sends.
   */
  #lacksSubscription(miss: Miss): boolean {
    const { message, receivers } = miss;
    if (receivers.some(({ subscriptions }) => subscriptions.length > 0)) return false;
    if (this.#settings.isUnfinished && this.#ends.isAtStart(Math.max(0, this.#recording.sendLineOf(message))))
      return false;
    if (!this.#listsAllFaults) return receivers.some((receiver) => !message.room.isProducer(receiver));
    const hasWaited = ({ hasListened, firstArrivalSeq }: Receiver) =>
      hasListened && (!this.#recording.hasClock || this.#ends.isDueBy(miss, firstArrivalSeq));
    return receivers.some(hasWaited);
  }

  /**
   * Adds what the checker has exempted apart from missing deliveries, such as a gap in a read. Only `at-least-once`
   * exempts a duplicate, so that is no doubt.
   */
  #addOtherAnomalies(exempted: ExemptedCount, findings: MessageFindings): void {
    const { kind, reason } = exempted;
    if (kind === 'duplicated') return;
    if (exemptions[reason].state !== 'undecided') return;
    const isMissing = kind === 'lost' || kind === 'not-delivered';
    const cause = reason === 'unknown-fault' ? this.#causeOfUnknownFaults : reason;
    for (const id of findings.exemptedIdsOf(exempted)) {
      if (isMissing && this.#missed.get(reason)?.has(id)) continue;
      const message = this.#checker.messages.get(id);
      const change = kind === 'diverged' ? message?.changes.at(-1) : undefined;
      if (change !== undefined && this.#isChangeInFlight(change)) this.inFlight.add(id);
      else this.#add(cause === 'unfinished' ? 'not-in-flight' : cause, id, () => this.#describe(exempted, message));
    }
  }

  #isChangeInFlight(change: MessageRecord): boolean {
    const { isFinished } = this.#settings;
    return !isFinished && !this.#ends.isDueBy({ message: change, receivers: [] }, this.#recording.length - 1);
  }

  /**
   * Adds the messages without a `broadcast` line, which may be invented. A log without any such line records only
   * receivers, so it tests no sender. The tombstone of a deleted message may have any id.
   */
  #addUnsent(unsent: readonly MessageRecord[]): void {
    const recording = this.#recording;
    const mayBeInvented = recording.countOf('broadcast') > 0;
    const mayBeTombstone = ({ room }: MessageRecord) =>
      room.changed.length > 0 && recording.countOf('delete') > 0 && recording.countOf('listed') > 0;
    for (const message of unsent) {
      const { id, firstReceiver, wasRead, outcome } = message;
      const name = () => this.#nameOf(message);
      const isLoggedLate = recording.broadcastOf(recording.messages.numberOf(id)) !== undefined;
      if (firstReceiver === undefined && !wasRead) {
        if (outcome === 'acknowledged') this.#add('no-send-time', id, () => `nobody delivered ${name()}`);
      } else if (mayBeInvented && !isLoggedLate && !mayBeTombstone(message))
        this.#add('no-broadcast', id, () => `${this.#nameOfNode(firstReceiver) ?? 'a read'} delivered ${name()}`);
    }
  }

  #addUnplaced(): void {
    const recording = this.#recording;
    const { guarantees, isUnfinished } = this.#settings;
    if (guarantees.to === 'one') return;
    const exempt = recording.seqsOf(['exempt']).map((seq) => recording.messages.textOf(recording.messageOf(seq)));
    const tolerated = [...this.#missed].filter(([reason]) => exemptions[reason].state === 'tolerated');
    const excused = new Set([...exempt, ...tolerated.flatMap(([, ids]) => [...ids])]);
    const isExpected = ({ id, outcome, isProbe, changes }: MessageRecord) =>
      outcome !== 'rejected' && !isProbe && !excused.has(id) && !changes.some(({ kind }) => kind === 'delete');
    const needsSubscription = guarantees.to === 'subscribed' || allowsMissedMessages(guarantees);
    const search = { recording, ends: this.#ends, isUnfinished, needsSubscription, isExpected };
    const cause = recording.files.length > 1 ? 'no-common-clock' : 'no-send-time';
    for (const room of this.#checker.rooms.values()) {
      for (const { node, message } of findUnplaced(room, search))
        this.#add(cause, message.id, () => this.#describeLack(message, node));
      for (const { node, message } of recording.hasClock && !recording.options?.sequenced ? findTied(room, search) : [])
        this.#add('same-time', message.id, () => this.#describeLack(message, node));
    }
  }

  /** A client that gets nothing may have no line at all, so only a complete log shows that a sender was alone. */
  #addUnknownMembers(): void {
    const { guarantees, isComplete, isFinished } = this.#settings;
    if (this.#listsAllFaults) return;
    const isDue = (message: MessageRecord) =>
      isFinished || this.#ends.isDueBy({ message, receivers: [] }, this.#recording.length - 1);
    for (const { receivers, messages } of this.#checker.rooms.values()) {
      for (const message of receivers.length === 0 ? messages : [])
        if (message.sender !== undefined && !isVoid(message))
          this.addMiss({ message, receivers, skippedSeq: Infinity, stage: 'finished' }, undefined);
    }
    if (isComplete || guarantees.to === 'one') return;
    for (const message of findLoneSenders(this.#checker).filter(isDue))
      this.#add('lone-sender', message.id, () => `only its sender delivered ${this.#nameOf(message)}`);
    if (this.#recording.seqsOf(['joined', 'joining', 'subscribed']).length > 0) return;
    for (const { node, message } of findDeafSenders(this.#checker))
      this.#add('deaf-sender', message.id, () => this.#describeLack(message, node));
  }

  /** A message that is older than the log is no doubt if it arrives at the start, or as history at a new member. */
  #addUncheckedDeadlines(hasUnsent: boolean, isOlder: (message: MessageRecord) => boolean): void {
    const isOneFile = this.#recording.files.length === 1;
    if (isOneFile && !hasUnsent) return;
    const hasSends = this.#recording.countOf('broadcast') > 0;
    const cause = isOneFile ? 'deadline-without-send' : 'deadline-without-clock';
    for (const { receivers } of this.#checker.rooms.values()) {
      for (const { node, joinedSeq, deliveries, showsList } of receivers) {
        deliveries.forEach((message, seq) => {
          if (isOneFile && message.sender !== undefined) return;
          const isEarlyOrHistory = joinedSeq >= 0 || showsList || this.#ends.isAtStart(seq);
          if (isOneFile && hasSends && isOlder(message) && isEarlyOrHistory) return;
          this.#add(cause, message.id, () => `${this.#nameOfNode(node)} delivered ${this.#nameOf(message, seq)}`);
        });
      }
    }
  }

  #add(cause: DoubtCause, id: MessageId, describe: () => string): void {
    this.#byCause
      .getOrInsertComputed(cause, () => ({ observation: describe(), ids: new Set<MessageId>() }))
      .ids.add(id);
  }

  #describeLack(message: MessageRecord, node: NodeId | undefined): string {
    const lack =
      message.orderIndex < 0 || node === undefined ? 'nobody delivered' : `${this.#nameOfNode(node)} never delivered`;
    return `${lack} ${this.#nameOf(message)}`;
  }

  /** `message` is undefined for an anomaly of the `state` that devices report. */
  #describe({ kind, reason }: ExemptedCount, message: MessageRecord | undefined): string {
    if (message === undefined) return 'two devices of a user have different states';
    const name = this.#nameOf(message);
    if (reason === 'read-failed') return `a final read had to return ${name}`;
    if (kind === 'lost' || kind === 'not-delivered') return `a read lacks ${name}`;
    if (kind === 'diverged') return `a client lacks the last version of ${name}`;
    if (kind === 'unexpected') return `a removed member delivered ${name}`;
    return `${name} is ${kind.replaceAll('-', ' ')}`;
  }

  /** Names the message with a line of the log: by default its broadcast, or else its first arrival. */
  #nameOf(message: MessageRecord, at?: number): string {
    const { id, room, sender, committedSeq } = message;
    const seq = at ?? (sender === undefined ? committedSeq : this.#recording.sendLineOf(message));
    const name = nameOfMessage(id) + (room.name === defaultRoom ? '' : ` in room ${room.name}`);
    if (!Number.isFinite(seq)) return name;
    const { file, line } = this.#recording.locationOf(seq);
    return `${name} (${file}:${line})`;
  }

  #nameOfNode(node: NodeId | undefined): string | undefined {
    return node === undefined ? undefined : this.#recording.nodes.textOf(node);
  }
}
