/**
 * Checks the messages that clients sent and got, by id, against the guarantees that a system claims. It serves
 * protocols, programs and recorded logs. Duplicates, altered messages and contradictions in order are found at their
 * event. A missing message is reported only by `findings`, when it can no longer arrive, with the time of the delivery
 * that skipped it.
 */

import { assert, defined } from '../../base/assert.ts';
import { getOrCreate } from '../../base/maps.ts';
import {
  allowsMissedMessages,
  type MessageId,
  type NodeId,
  type RoomId,
  type ViolationDetails,
} from '../../contract/index.ts';
import { Anomalies, type Anomaly } from './anomalies.ts';
import { setCauses, takeCauses } from './causality.ts';
import { deletionOf, isChange, type Version, versionWith } from './changes.ts';
import { Clients } from './clients.ts';
import { describeDifference, firstDifference } from './difference.ts';
import type { Causes, EventOf, HistoryEvent, MessageCopy, Moment } from './events.ts';
import { type Excuse, excuseByFault, type Facts, isUnanswered, mayBeRetried } from './excuses.ts';
import { FaultLog } from './fault-log.ts';
import type { MessageFindings, Pending, Persistence } from './findings.ts';
import { HistoryLosses } from './history-losses.ts';
import { MessageKeys } from './keys.ts';
import { LatencyCheck } from './latency.ts';
import { isClean, LedgerBuilder } from './ledger.ts';
import { ListCheck } from './lists.ts';
import { type Accounts, describeCommit, LossCheck } from './losses.ts';
import { changeMembership, type MemberEvent, receiverOf, restartClient } from './memberships.ts';
import { OrderCheck } from './order.ts';
import { OutageMeter } from './outages.ts';
import { PersistenceEvidence } from './persistence.ts';
import { mayHaveRetries, ReadGaps } from './reads.ts';
import {
  Change,
  commit,
  type MessageCheckerOptions,
  type MessageName,
  MessageRecord,
  nameOfMessage,
  never,
  type Receiver,
  Room,
  Sequence,
} from './records.ts';
import { RemovalCheck } from './removals.ts';
import { type Unchecked, uncheckedSizes } from './size-limit.ts';
import { checkStates, differenceOfStates } from './states.ts';
import { withdrawCommits } from './uniformity.ts';
import { VersionCheck } from './versions.ts';
import type { VisibleList } from './visible-list.ts';
import { WriteOffs } from './write-offs.ts';

/** An event that shows a message at a node. */
type Receipt = EventOf<'applied' | 'delivered' | 'listed' | 'read'>;

export class MessageChecker {
  /** All deliveries of the workload's messages. */
  deliveryCount = 0;
  /** The deliveries that are no repetition, which is progress. Replaying the history after a restart counts once. */
  readonly progress = { workload: 0, probes: 0 };
  readonly faults: FaultLog;
  readonly historyLosses: HistoryLosses;
  readonly #options: MessageCheckerOptions;
  readonly #facts: Facts;
  readonly #messages = new Map<MessageId, MessageRecord>();
  readonly #changes = new Map<MessageId, Change>();
  /** By change, the clients that have shown it. */
  readonly #viewers = new Map<Version, Set<NodeId>>();
  readonly #rooms = new Map<RoomId, Room>();
  readonly #oversized = new Map<MessageRecord, number>();
  readonly #clients = new Clients();
  readonly #anomalies = new Anomalies();
  /** The entries of the final reads, and how many they must be. */
  readonly #readLedger: LedgerBuilder;
  #readTotal = 0;
  readonly #lastSent = new Map<NodeId, MessageRecord>();
  /** By client, the time of its latest request to join or leave. */
  readonly #membershipChangesUs = new Map<NodeId, number | undefined>();
  #nowUs = 0;
  readonly #order: OrderCheck;
  readonly #lists: ListCheck;
  readonly #losses: LossCheck;
  readonly #versions: VersionCheck;
  readonly #removals: RemovalCheck;
  readonly #writeOffs: WriteOffs;
  readonly #latency: LatencyCheck;
  readonly #outages: OutageMeter;
  readonly #persistence: PersistenceEvidence;

  constructor(options: MessageCheckerOptions) {
    this.#options = options;
    this.faults = new FaultLog(options, this.#rooms, this.#clients.peers);
    this.historyLosses = new HistoryLosses(options, this.faults);
    const facts = { ...options, faults: this.faults, clients: this.#clients, oversized: this.#oversized };
    this.#facts = facts;
    this.#order = new OrderCheck(facts, this.#anomalies);
    this.#lists = new ListCheck(facts, this.#anomalies, this.#order);
    this.#losses = new LossCheck(facts, this.#lists, this.#order);
    this.#versions = new VersionCheck(facts, this.#anomalies, this.#lists);
    this.#removals = new RemovalCheck(facts, this.#anomalies);
    this.#writeOffs = new WriteOffs(this.faults);
    this.#latency = new LatencyCheck(facts);
    this.#outages = new OutageMeter(facts);
    this.#readLedger = new LedgerBuilder(options);
    this.#persistence = new PersistenceEvidence(options.guarantees, this.faults, this.#clients);
  }

  /** Whether an event has shown a violation. Missing messages do not count here. */
  get hasViolation(): boolean {
    return this.#anomalies.hasViolation;
  }

  get hasWriteOffs(): boolean {
    return [...this.#rooms.values()].some(({ hasWriteOffs }) => hasWriteOffs);
  }

  get hasFaults(): boolean {
    return this.faults.count > 0;
  }

  get persistence(): Persistence {
    return this.#persistence.of(this.#messages.values());
  }

  /** Whether a room with messages has had no final read, or a final reader's list has left out a part of the history. */
  get isHistoryUnchecked(): boolean {
    const { hasShortList, readRooms } = this.#persistence;
    const isUnread = (room: RoomId) => !readRooms.has(room) && this.committed(room).length > 0;
    return hasShortList || [...this.#rooms.keys()].some(isUnread);
  }

  /** Whether some room with messages has two correct clients, which can agree or disagree. */
  get hasTwoCorrectReceivers(): boolean {
    const countIn = ({ clients }: Room) => clients.filter((node) => !this.#clients.isStopped(node)).length;
    return [...this.#rooms.values()].some((room) => room.messages.length > 0 && countIn(room) > 1);
  }

  /** The servers that restarted after a message was confirmed or delivered. */
  get restartedServers(): ReadonlySet<NodeId> {
    const firstSeq = [...this.#messages.values()].reduce((seq, { committedSeq }) => Math.min(seq, committedSeq), never);
    return new Set(this.faults.crashes.filter(({ startSeq }) => startSeq > firstSeq).flatMap(({ node }) => node ?? []));
  }

  /** In the order in which events first named them. */
  get rooms(): ReadonlyMap<RoomId, Readonly<Room>> {
    return this.#rooms;
  }

  get messages(): ReadonlyMap<MessageId, Readonly<MessageRecord>> {
    return this.#messages;
  }

  /** The clients that may retry an oversized message for ever. They need not send, receive or read anything more. */
  get blockedClients(): readonly NodeId[] {
    return [...this.#oversized.keys()].filter(isUnanswered).flatMap(({ sender }) => sender ?? []);
  }

  unchecked(): readonly Unchecked[] {
    return uncheckedSizes(this.#oversized, (message) => this.#losses.isTurnedDown(message));
  }

  /** Whether the receiver lacks the message, and nothing excuses that. */
  isAwaited(message: MessageRecord, receiver: Receiver): boolean {
    return this.#losses.isAwaited(message, receiver);
  }

  /** Whether the client's list shows a version that a confirmed change has replaced. */
  isOutdated(node: NodeId, room: RoomId): boolean {
    return this.#versions.isOutdated(this.#room(room), node);
  }

  /** The `state` that the client has reported last, as JSON. */
  stateOf(node: NodeId, room: RoomId): string | undefined {
    return this.#lists.find(this.#room(room), node)?.state;
  }

  haveEqualStates(node: NodeId, peer: NodeId, room: RoomId): boolean {
    return differenceOfStates(this.stateOf(node, room), this.stateOf(peer, room)) === undefined;
  }

  /** The messages that a client got, and that no stuck client lacks. */
  arrivedMessages(): readonly MessageId[] {
    const isQueue = this.#options.guarantees.to === 'one';
    return [...this.#rooms.values()].flatMap(({ messages, receivers }) => {
      const stuck = isQueue ? [] : receivers.filter(({ state }) => state === 'stuck');
      const hasArrived = (message: MessageRecord) =>
        message.firstReceiver !== undefined && stuck.every(({ deliveries }) => deliveries.has(message));
      return messages.filter(hasArrived).map(({ id }) => id);
    });
  }

  /** A message must be `sent`, and a client `joined`, before other events name them. */
  record(event: HistoryEvent | Causes): void {
    this.#nowUs = event.atUs ?? this.#nowUs;
    switch (event.type) {
      case 'delivered':
        this.#delivered(event);
        break;
      case 'sent':
        this.#sent(event);
        break;
      case 'outcome':
        this.#outcome(event);
        break;
      case 'applied':
        this.#applied(event);
        break;
      case 'listed':
        this.#listed(event);
        break;
      case 'read':
        this.#read(event);
        break;
      case 'edit':
      case 'delete':
        this.#changeRequested(event);
        break;
      case 'removing':
        this.#removing(event);
        break;
      case 'compared':
        this.#compared(event);
        break;
      case 'caused':
        this.#caused(event);
        break;
      case 'peer':
        this.#clients.peers.add(event.node);
        break;
      case 'restarted':
        this.#restarted(event);
        break;
      case 'stopped':
        this.#stopped(event);
        break;
      case 'disconnected':
        this.#clients.interrupted(event);
        this.#checkOverdue(event);
        break;
      case 'fault':
        this.faults.start(event);
        break;
      case 'recovered':
        this.faults.end(event);
        break;
      case 'contact':
        this.faults.contacts.add(event);
        break;
      case 'exempt':
      case 'stored': {
        const message = this.#messages.get(event.message);
        if (message === undefined) break;
        if (event.type === 'exempt') this.#losses.exempt(message, event.node);
        else this.#losses.stored.set(message, event.node);
        break;
      }
      default:
        this.#membershipChanged(event);
    }
  }

  #membershipChanged(event: MemberEvent): void {
    const { type, node, atUs } = event;
    const room = this.#room(event.room);
    const isJoin = type === 'joining' || type === 'joined';
    if (isJoin && room.messages.length > 0) this.#clients.interrupted(event);
    if (type === 'joining' || type === 'leaving') this.#membershipChangesUs.set(node, atUs);
    changeMembership(room, event, this.#options, this.#membershipChangesUs.get(node));
  }

  get hasConfirmedRemoval(): boolean {
    return this.#removals.hasConfirmed;
  }

  /** The deliveries that are still owed, and the confirmations for which senders still wait. */
  pending(): Pending {
    const owed = new Anomalies();
    this.#account('pending', owed);
    return owed.asPending();
  }

  /** Stops waiting for these pending messages. Each must be skipped or overdue. */
  writeOff(ids: ReadonlySet<MessageId>, seq: number): void {
    const owed = new Anomalies();
    this.#account('pending', owed);
    for (const anomaly of owed.causes.filter(({ message }) => ids.has(message.id))) {
      const message = defined(this.#messages.get(anomaly.message.id), 'a pending message');
      this.#losses.writeOff(message);
      this.#writeOffs.add(message, anomaly, seq);
    }
  }

  /** A violation that no later event can excuse. The end of the history may still show that another one has caused it. */
  describeCertainFinding(): string | undefined {
    // Without uniformity, a client that stops later takes its deliveries out of the history.
    if (!this.#options.guarantees.uniform) return undefined;
    const anomaly = this.#anomalies.causes[0] ?? this.#writeOffs.firstCertain;
    return anomaly?.describe().description;
  }

  /**
   * `isFinished`: all pending messages have had enough time to arrive. Changes nothing, so more events may follow.
   * The messages of `otherFindings`, those of invariants, are not counted as excused too.
   */
  findings(isFinished: boolean, otherFindings: readonly ViolationDetails[] = []): MessageFindings {
    const anomalies = new Anomalies(this.#anomalies);
    const ledger = this.#account(isFinished ? 'finished' : 'unfinished', anomalies).close(this.#pairCount);
    this.#writeOffs.addRepaired(anomalies);
    assert(ledger.findings === 0 || anomalies.hasViolation, 'each finding of the ledger is reported');
    if (isClean(ledger)) assert(!this.#hasFailedProbe, 'the ledger shows the probe that a stuck receiver lacks');
    for (const { kind, messageId } of otherFindings) if (kind && messageId) anomalies.withdrawExcuses(kind, messageId);
    const messages = [...this.#messages.values()];
    const timeOf = (seq: number | undefined) => (seq === undefined ? this.#nowUs : (this.#options.timeOf(seq) ?? 0));
    return {
      violations: () => anomalies.violations(new MessageKeys(this.#facts), timeOf),
      failedChecks: [...anomalies.failedChecks].sort(),
      counts: {
        sent: messages.length,
        confirmed: messages.filter(({ outcome }) => outcome === 'accepted').length,
        violated: anomalies.counts,
        excused: anomalies.excused,
        ledger,
        longestOutage: this.#outages.longest(this.#rooms.values(), this.#nowUs),
        ...(anomalies.isLowerBound && { isLowerBound: true }),
      },
      persistence: this.persistence,
      hasDelivered: messages.some(({ isProbe, firstReceiver }) => !isProbe && firstReceiver !== undefined),
    };
  }

  /**
   * Whether the join is unconfirmed, and a fault was near the client while its request was under way. A fault no longer
   * counts once the client has got a message that another client sent after the fault.
   */
  mayHaveLostJoin({ node, joinedSeq, requestedUs, previous }: Receiver): boolean {
    if (joinedSeq !== never) return false;
    let recoveredSeq = -1;
    previous?.deliveries.forEach(({ sender, sentSeq }) => {
      if (sender !== node) recoveredSeq = Math.max(recoveredSeq, sentSeq);
    });
    const timesUs = [requestedUs, requestedUs + this.#options.latencyLimitUs];
    return timesUs.some((atUs) => this.faults.near(node, atUs, recoveredSeq) !== undefined);
  }

  /** The messages of a room that were confirmed or delivered before an event, unless they may be deleted. */
  committed(room: RoomId, beforeSeq = never): readonly MessageId[] {
    const { messages } = this.#room(room);
    return messages.filter((each) => each.committedSeq < beforeSeq && !deletionOf(each)).map(({ id }) => id);
  }

  /** The messages that a read lacks. Changes nothing. */
  gapsOf(read: EventOf<'read'>): ReadGaps {
    const room = this.#room(read.room);
    const items = read.items.flatMap((item) =>
      this.#isPlaceholder(item, room.name) ? [] : (this.#messages.get(item.message) ?? []),
    );
    const ofRoom = this.#withoutUnexplainedCopies(items.filter((message) => message.room === room));
    const isOfNewReader = read.extent === 'final' && room.receiverOf(read.node) === undefined;
    const list = isOfNewReader ? this.#lists.find(room, read.node) : undefined;
    const isShortList = list?.isFromStart === false && ofRoom.length > 0;
    const isInList = isShortList ? this.#lists.rangeOf(room, ofRoom) : undefined;
    return new ReadGaps(room, read, ofRoom, this.#options.guarantees, isInList);
  }

  /** The copy of a retry takes a place in a bounded history. A copy that no fault explains does not count for that. */
  #withoutUnexplainedCopies(items: readonly MessageRecord[]): readonly MessageRecord[] {
    const seen = new Set<MessageRecord>();
    return items.filter((message) => {
      const isCopy = seen.has(message);
      seen.add(message);
      return !isCopy || mayBeRetried(message, this.#facts);
    });
  }

  #account(stage: Accounts['stage'], anomalies: Anomalies): LedgerBuilder {
    const ledger = new LedgerBuilder(this.#options, this.#readLedger);
    const accounts = { stage, nowUs: this.#nowUs, anomalies, ledger };
    for (const room of this.#rooms.values()) {
      this.#losses.check(room, accounts);
      this.#versions.check(room, accounts);
    }
    return ledger;
  }

  /** Whether a stuck receiver lacks the last probe of its room, which was sent while it was a member. */
  get #hasFailedProbe(): boolean {
    if (this.#options.guarantees.to === 'one') return false;
    return [...this.#rooms.values()].some(({ messages, receivers }) => {
      const probe = messages.at(-1);
      if (!probe?.isProbe) return false;
      const stuck = receivers.filter(({ state, deliveries }) => state === 'stuck' && !deliveries.has(probe));
      return stuck.some(({ joinedSeq, leavingSeq }) => joinedSeq < probe.sentSeq && probe.sentSeq < leavingSeq);
    });
  }

  /** The size that the ledger must have. */
  get #pairCount(): number {
    let count = this.#readTotal;
    for (const { messages, changed, receivers } of this.#rooms.values()) {
      count += messages.length * (this.#options.guarantees.to === 'one' ? 1 : Math.max(1, receivers.length));
      count += changed.length * receivers.length;
    }
    return count;
  }

  #room(name: RoomId): Room {
    return getOrCreate(this.#rooms, name, () => new Room(name, this.#options.isCompressed ?? true));
  }

  #sent(event: EventOf<'sent'>): void {
    const { node, room: name, message: id, content, isProbe = false, oversizedBytes, seq, atUs } = event;
    if (this.#messages.has(id)) return;
    const room = this.#room(name);
    const message = new MessageRecord(id, room);
    room.messages.push(message);
    this.#messages.set(id, message);
    message.content = content;
    message.isProbe = isProbe;
    if (oversizedBytes !== undefined) this.#oversized.set(message, oversizedBytes);
    if (node === undefined) return;
    assert((room.messages.at(-2)?.sentSeq ?? -1) <= seq, 'messages are recorded in the order of sending');
    message.previousInOutbox = this.#lastSent.get(node);
    this.#lastSent.set(node, message);
    message.sender = node;
    message.sentSeq = seq;
    message.sentUs = atUs;
    const previous = room.lastSent.get(node);
    room.senders.add(node);
    room.lastSent.set(node, message);
    const { happensBefore, guarantees } = this.#options;
    if (previous !== undefined && happensBefore?.(previous.sentSeq, seq) !== false) {
      message.previousOfSender = previous;
      message.firstOfSender = previous.firstOfSender;
    }
    if (happensBefore !== undefined || !guarantees.order.includes('causal')) return;
    const receiver = room.receiverOf(node);
    setCauses(message, receiver ? takeCauses(receiver, this.#clients.crashSeqs.get(node) ?? -1) : []);
  }

  #caused({ message, causes }: Causes): void {
    if (!this.#options.guarantees.order.includes('causal')) return;
    const got = causes.flatMap((id) => this.#messages.get(id) ?? []);
    setCauses(defined(this.#messages.get(message), 'a message with causes'), got);
  }

  #restarted(event: EventOf<'restarted'>): void {
    this.#clients.interrupted(event);
    this.#clients.crashSeqs.set(event.node, event.seq);
    this.#versions.restarted(this.#rooms.values(), event);
    this.#lists.restart(event);
    for (const room of this.#rooms.values()) restartClient(room, event, this.#options);
  }

  #stopped(event: EventOf<'stopped'>): void {
    const { uniform, to } = this.#options.guarantees;
    const rooms = [...this.#rooms.values()];
    this.#clients.stopped.add(event.node);
    // The other peers must go on without it. A crash without an end would excuse every delay.
    if (this.#clients.isPeer(event.node)) this.faults.end({ ...event, type: 'recovered', scope: 'client' });
    for (const room of rooms)
      changeMembership(room, { ...event, type: 'leaving', room: room.name }, this.#options, undefined);
    // A job stays done if its worker crashes later.
    if (uniform || to === 'one') return;
    for (const room of rooms) withdrawCommits(room, event.node, this.#facts);
    this.#order.exempt(event.node, rooms);
  }

  #changeRequested(event: EventOf<'edit' | 'delete'>): void {
    const { type, node, change: id, content, seq, atUs } = event;
    const target = this.#messages.get(event.message);
    if (target === undefined || this.#changes.has(id)) return;
    if (target.changes.length === 0) this.#versions.watch(target, event);
    const change = new Change(id, type, target);
    target.changes = [...target.changes, change];
    this.#changes.set(id, change);
    change.content = content;
    change.sender = node;
    change.sentSeq = seq;
    change.sentUs = atUs;
    change.previousOfSender = target.room.lastSent.get(node);
    change.previousInOutbox = this.#lastSent.get(node);
    this.#lastSent.set(node, change);
  }

  #removing(event: EventOf<'removing'>): void {
    const room = this.#room(event.room);
    this.#removals.request(room.receiverOf(event.node), event);
    changeMembership(room, { ...event, type: 'leaving' }, this.#options, undefined);
  }

  #compared(event: EventOf<'compared'>): void {
    const { node, peer, room } = event;
    const difference = differenceOfStates(this.stateOf(node, room), this.stateOf(peer, room));
    checkStates(event, difference, this.#facts, this.#anomalies);
  }

  #outcome(event: EventOf<'outcome'>): void {
    const { message: id, outcome, seq, atUs } = event;
    this.#removals.outcome(event);
    const message = this.#messages.get(id) ?? this.#changes.get(id);
    if (message === undefined) return;
    const { sender, firstReceiver, firstReplica, outcome: before = 'unknown' } = message;
    const room = message.room.name;
    if (before !== 'unknown') {
      if (outcome === 'unknown' || outcome === before) return;
      const change = outcome === 'refused' ? 'confirmed, and then refused' : 'refused, and then confirmed';
      this.#report(
        'accepted-and-refused',
        message,
        { node: sender, room, seq },
        (name) => `${name} was first ${change}`,
      );
      return;
    }
    message.outcome = outcome;
    message.outcomeUs = atUs;
    message.wasUnknown ||= outcome === 'unknown';
    if (outcome === 'accepted') {
      message.confirmedSeq = seq;
      this.#persistence.hasConfirmations = true;
      commit(message, { seq, atUs });
    }
    const node = firstReceiver ?? firstReplica;
    if (outcome !== 'refused' || node === undefined) return;
    this.#reportRefused(message, { type: node === firstReceiver ? 'delivered' : 'applied', node, room, seq });
  }

  #applied(event: EventOf<'applied'>): void {
    const message = this.#checkIntegrity(event, event);
    if (message === undefined) return;
    if (message.outcome === 'refused') this.#reportRefused(message, event);
    message.lastAppliedSeq = event.seq;
    if (message.appliedSeq !== never) return;
    message.appliedSeq = event.seq;
    message.appliedUs = event.atUs;
    message.firstReplica = event.node;
    message.room.applied.push(message);
    message.room.addToOrder(message);
  }

  #delivered(event: EventOf<'delivered'>): void {
    const message = this.#checkIntegrity(event, event);
    if (message === undefined) return;
    const { node, seq, atUs = 0, position } = event;
    const receiver = receiverOf(node, message);
    if (receiver === undefined) {
      if (!message.isProbe) this.deliveryCount++;
      this.#reportNonMember(message, event);
      return;
    }
    message.room.addToOrder(message);
    const { incarnation } = receiver;
    const isFirst = !receiver.deliveries.has(message);
    const isRepeat = incarnation === undefined ? !isFirst : incarnation.deliveries.has(message);
    // A message may leave a list and come back. Only two entries at once are a duplicate.
    if (isRepeat && receiver.showsList) return;
    const version = message.changes.length > 0 ? (versionWith(event.content, message) ?? message) : message;
    if (receiver.state === 'leaving') this.#removals.check(version, receiver, event);
    // A client without a list may pass on each edit.
    if (isRepeat && version !== message) return;
    if (!message.isProbe) this.deliveryCount++;
    const consumer = this.#options.guarantees.to === 'one' ? message.firstReceiver : undefined;
    const earlierReceiver = isRepeat ? node : consumer;
    if (earlierReceiver !== undefined) this.#reportDuplicate(message, event, earlierReceiver);
    if (isRepeat || !this.#isLocalEcho(message, event)) this.#arrived(message, receiver, event, isFirst);
    else {
      receiver.mayEcho = true;
      if (!isAtSending(event, message)) message.hasLateEcho = true;
      // Once the system has the message, it is due at its sender too.
      if (isFirst && message.committedSeq !== never) this.#checkWait(message, receiver, event);
    }
    receiver.hasDeliveredSinceBoot = true;
    const current = receiver.leftSeq === never ? receiver : defined(message.room.receiverOf(node), 'the receiver');
    current.lastDeliveryUs = atUs;
    if (isRepeat) return;
    current.gotSinceSending?.push(message);
    if (receiver.showsList) incarnation?.deliveries.add(message, seq);
    else if (incarnation !== undefined) this.#order.append(incarnation, message, seq, position);
    this.#countProgress(message, receiver, isFirst);
    if (!isFirst) return;
    // A new member may get the room's history, and has not waited for it.
    const isHistory = (message.committedUs ?? never) < receiver.requestedUs;
    if (!message.isProbe && !isHistory) this.#options.onLatency?.(atUs - (message.sentUs ?? atUs));
    const isStillMissed = this.#writeOffs.arrived(message);
    if (receiver.showsList) receiver.deliveries.add(message, seq);
    else if (isStillMissed) this.#order.addUnordered(receiver, message, seq);
    // A new incarnation may replay old messages that were never owed to the earlier ones.
    else if (incarnation !== undefined && this.#mayBeReplayed(message, receiver, seq))
      this.#order.addUnordered(receiver, message, seq);
    else this.#order.append(receiver, message, seq, position);
  }

  #listed(event: EventOf<'listed'>): void {
    const { node, seq, atUs } = event;
    const room = this.#room(event.room);
    const receiver = room.receiverOf(node);
    const before = this.#lists.find(room, node);
    if (receiver !== undefined) receiver.showsList = true;
    const added = event.entries.map((entry) => {
      const { message: id, isPending } = entry;
      const message = this.#checkIntegrity(entry, event);
      const isSettled = message !== undefined && !isPending;
      const isNew = isSettled && !before?.has(message);
      if (receiver !== undefined && isNew)
        this.#delivered({ type: 'delivered', node, room: room.name, message: id, seq, atUs });
      return { id, message, version: message && versionWith(entry.content, message), isPending };
    });
    // A hole does not heal by scrolling out of the list.
    for (const message of this.#lists.change(room, event, added)) {
      if (receiver !== undefined && this.#losses.isAwaited(message, receiver))
        this.#latency.check({ message, receiver, seq, atUs: atUs ?? 0 }, this.#anomalies);
    }
    if (room.changed.length > 0) this.#checkChanges(room, defined(this.#lists.find(room, node), 'the list'), event);
  }

  #checkChanges(room: Room, list: VisibleList, event: EventOf<'listed'>): void {
    const receiver = room.receiverOf(event.node);
    const ids = list.entries.map(({ id }) => id);
    this.#checkPlaceholders(ids, event);
    for (const change of this.#versions.listed(room, list, event).filter(isChange)) {
      if (receiver !== undefined) this.#removals.check(change, receiver, event);
      const viewers = getOrCreate(this.#viewers, change, () => new Set());
      if (!viewers.has(event.node)) this.progress.workload++;
      viewers.add(event.node);
    }
  }

  #checkPlaceholders(ids: readonly MessageId[], receipt: Receipt): void {
    const strangers = ids.filter((id) => !this.#messages.has(id));
    const surplus = strangers.at(this.#maxPlaceholdersIn(this.#room(receipt.room)));
    if (surplus !== undefined) this.#reportUnsent(surplus, receipt);
  }

  /** A deletion may be optimistic, so a refused one counts too. Under at-least-once, it may hit a second copy. */
  #maxPlaceholdersIn({ changed }: Room): number {
    const copies = this.#options.guarantees.delivery === 'at-least-once' ? 2 : 1;
    return copies * changed.filter(({ changes }) => changes.some(({ kind }) => kind === 'delete')).length;
  }

  /** Any text may stand for a deleted message, with or without its id. */
  #isPlaceholder({ message: id, content }: MessageCopy, room: RoomId): boolean {
    const message = this.#messages.get(id);
    if (message === undefined) return this.#maxPlaceholdersIn(this.#room(room)) > 0;
    const hasDeletion = message.room.name === room && message.changes.some(({ kind }) => kind === 'delete');
    return hasDeletion && content !== undefined && versionWith(content, message) === undefined;
  }

  #checkOverdue(event: EventOf<'disconnected'>): void {
    for (const room of this.#rooms.values()) {
      const receiver = room.receiverOf(event.node);
      if (receiver === undefined) continue;
      const message = this.#losses.nextOwed(room, receiver);
      if (message !== undefined) this.#checkWait(message, receiver, event);
    }
  }

  #checkWait(message: MessageRecord, receiver: Receiver, { seq, atUs = 0 }: Moment): void {
    if (atUs - (message.sentUs ?? never) <= this.#latency.shortestLimitUs) return;
    if (this.#lists.mayBeScrolledPast(message, receiver)) return;
    this.#latency.check({ message, receiver, seq, atUs }, this.#anomalies);
  }

  #mayBeReplayed(message: MessageRecord, receiver: Receiver, seq: number): boolean {
    const { guarantees } = this.#options;
    const { sentSeq } = message;
    const isOwed =
      guarantees.to === 'subscribed' ? receiver.wasSubscribed(sentSeq, seq) : receiver.joinedSeq <= sentSeq;
    if (!isOwed || allowsMissedMessages(guarantees)) return true;
    return this.#losses.isExempt(message, receiver.node);
  }

  #countProgress({ isProbe }: MessageRecord, receiver: Receiver, isFirst: boolean): void {
    const replayed = receiver.incarnation?.deliveries.size ?? 0;
    if (replayed > receiver.longestReplay) receiver.longestReplay = replayed;
    else if (!isFirst) return;
    if (isProbe) this.progress.probes++;
    else this.progress.workload++;
  }

  /** Without a total order, a sender may show its own message at any time before the system has it. A peer is the system. */
  #isLocalEcho(message: MessageRecord, receipt: Receipt): boolean {
    const { order, to } = this.#options.guarantees;
    if (receipt.node !== message.sender || to === 'one') return false;
    const hasOthers = message.room.clients.length > 1;
    if (hasOthers && this.#clients.isPeer(receipt.node)) return false;
    const mayShowEarly = !order.includes('total') && hasOthers;
    return isAtSending(receipt, message) || mayShowEarly;
  }

  /** The message came through the system. */
  #arrived(message: MessageRecord, receiver: Receiver, event: Receipt, isFirst: boolean): void {
    const { node, seq } = event;
    if (message.outcome === 'refused') this.#reportRefused(message, event);
    this.#persistence.delivered(message, receiver, seq);
    commit(message, event);
    message.firstReceiver ??= node;
    message.arrivedUs ??= event.atUs;
    // A message proves an unconfirmed join if it was sent once any earlier leave had taken effect.
    const { sentUs = never } = message;
    const { joinedSeq, unconfirmedJoinUs = 0 } = receiver;
    if (joinedSeq === never && sentUs >= unconfirmedJoinUs) receiver.joinedSeq = seq;
    if (!isFirst) return;
    if (receiver.firstArrivalSeq === never) receiver.firstArrivalSeq = seq;
    if (!this.#lists.mayBeScrolledPast(message, receiver)) this.#outages.arrived(message, receiver, event.atUs ?? 0);
    this.#checkWait(message, receiver, event);
  }

  /** Returns the message, unless nobody sent it in this room, or the copy is a placeholder. */
  #checkIntegrity(copy: MessageCopy, receipt: Receipt): MessageRecord | undefined {
    const { message: id, content } = copy;
    const message = this.#messages.get(id);
    if (this.#changes.size > 0 && this.#isPlaceholder(copy, receipt.room)) return undefined;
    if (message?.room.name !== receipt.room) {
      this.#reportUnsent(id, receipt);
      return undefined;
    }
    if (content === undefined || content === message.content) return message;
    const version = versionWith(content, message);
    if (version === message) message.content = content;
    if (version === undefined) this.#reportAltered(message, content, receipt);
    return message;
  }

  #read(read: EventOf<'read'>): void {
    const { guarantees } = this.#options;
    const sequence = new Sequence(read.node);
    const isFinal = read.extent === 'final';
    const items: MessageRecord[] = [];
    const versions = new Map<MessageRecord, Version | undefined>();
    const ids = read.items.map(({ message }) => message);
    if (this.#changes.size > 0) this.#checkPlaceholders(ids, read);
    for (const item of read.items) {
      const message = this.#checkIntegrity(item, read);
      if (message === undefined) continue;
      items.push(message);
      if (message.changes.length > 0 && !versions.has(message))
        versions.set(message, versionWith(item.content, message));
      if (message.outcome === 'refused') this.#reportRefused(message, read);
      if (isFinal) this.#losses.stored.set(message, undefined);
      // Members get nothing after the audit's crash, so a message that appears only then is not owed to them.
      if (read.seq < this.faults.auditCrashSeq) message.wasRead = !message.isProbe;
      // A later read must not go back behind an entry of the log that this one has shown.
      if (message.appliedSeq !== never) commit(message, read);
      if (sequence.deliveries.has(message)) this.#reportDuplicate(message, read, read.node);
      else if (mayHaveRetries(read, guarantees)) sequence.deliveries.add(message, read.seq);
      else this.#order.append(sequence, message, read.seq);
    }
    const mayLackAny = allowsMissedMessages(guarantees) || guarantees.to === 'one';
    if (guarantees.history === 'none' && mayLackAny) return;
    const room = this.#room(read.room);
    const gaps = this.gapsOf(read);
    if (isFinal) this.#persistence.read(room.name, [...items, ...gaps.owed], [...gaps.beforeList]);
    if (isFinal) this.historyLosses.add(read, gaps.owed, items);
    const advice = isFinal ? this.#retentionAdvice(gaps, items) : undefined;
    for (const message of gaps.missing) {
      if (gaps.owed.has(message)) this.#reportUnread(message, read, gaps, advice);
      else if (gaps.beforeList.has(message)) this.#anomalies.excuse('not-delivered', message, 'before-list');
      else if (isFinal) this.#anomalies.excuse('lost', message, 'retention');
    }
    if (!isFinal) return;
    this.#readTotal += room.messages.length;
    for (const message of room.messages) {
      if (!gaps.owed.has(message)) this.#readLedger.add(sequence.deliveries.has(message) ? 'delivered' : 'notOwed');
    }
    for (const deletion of gaps.deletions) versions.set(deletion.target, deletion);
    this.#readTotal += room.changed.length;
    for (const version of room.changed.map((message) => versions.get(message))) {
      if (version === undefined) this.#readLedger.add('notOwed');
      else this.#readLedger.add(this.#versions.read(version, read) ? 'findings' : 'delivered');
    }
  }

  /** A history that begins at a crash looks like a loss of memory, and gets no advice. */
  #retentionAdvice(gaps: ReadGaps, items: readonly MessageRecord[]): string | undefined {
    const newest = gaps.missing.at(-1);
    if (newest === undefined || gaps.owed.size === 0) return undefined;
    if (!gaps.looksLikeRetention || !gaps.lacksOlderMessage) return undefined;
    const beginsAtCrash = this.faults.crashes.some(
      ({ startSeq, endSeq }) => newest.sentSeq < endSeq && items.every(({ confirmedSeq }) => confirmedSeq > startSeq),
    );
    if (beginsAtCrash) return undefined;
    return `if only the newest messages are kept, claim \`guarantees: { history: ${new Set(items).size} }\`, or their age`;
  }

  /** A message may expire early. A history in memory may also lose it at any later restart of a server on its path. */
  #excuseOfUnread(message: MessageRecord, read: EventOf<'read'>): Excuse | undefined {
    const { guarantees, listsAllFaults } = this.#options;
    const step = this.faults.findEarlyExpiry({ message, receivers: [] }, read);
    if (step !== undefined) return { reason: 'clock-step', fault: step };
    if (guarantees.persisted) return undefined;
    const faults = this.faults.on({ message, receivers: [] });
    const crashes = faults.filter(({ scope, endSeq }) => scope === 'crash' && endSeq > message.sentSeq);
    const crash = crashes.find(({ isSpontaneous }) => !isSpontaneous) ?? crashes[0];
    if (crash !== undefined) return excuseByFault('not-persisted', crash, message);
    return listsAllFaults ? undefined : { reason: 'faults-unknown' };
  }

  #reportUnread(message: MessageRecord, read: EventOf<'read'>, gaps: ReadGaps, advice: string | undefined): void {
    const commit = describeCommit(message, this.#facts);
    const excuse = this.#excuseOfUnread(message, read);
    if (excuse !== undefined) {
      this.#anomalies.excuse('lost', message, excuse.reason);
      if (read.extent === 'final') this.#readLedger.addExcused(message, read.node, excuse);
    } else if (read.extent === 'final') {
      this.#readLedger.add('findings');
      this.#reportMissingFromHistory(message, read, gaps, advice);
    } else {
      this.#report('stale', message, read, (name, who) => `a read of ${who} lacks ${name}, which ${commit} before`);
    }
  }

  /** A copy lags if it lacks only the newest messages of another copy, and differs if it has skipped one. */
  #reportMissingFromHistory(
    message: MessageRecord,
    read: EventOf<'read'>,
    gaps: ReadGaps,
    advice: string | undefined,
  ): void {
    const { nameOfNode } = this.#options;
    const commit = describeCommit(message, this.#facts);
    const holder = read.source?.holders.get(message.id);
    if (read.source !== undefined && holder !== undefined) {
      const differs = gaps.skips(message);
      const state = `${nameOfNode(read.source.copy)} ${differs ? 'differs' : 'lags'}`;
      const text = (name: string) => `${state}: it lacks ${name}, which ${commit}, and which ${nameOfNode(holder)} has`;
      this.#report(differs ? 'accepted-lost' : 'stale', message, { ...read, copy: read.source.copy }, text);
      return;
    }
    const isAfterAuditCrash = read.seq > this.faults.auditCrashSeq;
    const when = isAfterAuditCrash ? ' after the audit crashed all servers' : '';
    const lack = `the final read of ${nameOfNode(read.node)} lacks it${when}`;
    const remedy = isAfterAuditCrash ? undefined : advice;
    const takenSeq = this.historyLosses.takenSeqOf(message);
    this.#report('accepted-lost', message, { ...read, takenSeq }, (name) => `${name} ${commit}, but ${lack}`, remedy);
  }

  /** `firstNode` got the message before. */
  #reportDuplicate(message: MessageRecord, receipt: Receipt, firstNode: NodeId): void {
    if (this.#options.guarantees.delivery === 'at-least-once') {
      message.hasCopies ||= receipt.type === 'read';
      this.#anomalies.excuse('duplicated', message, 'at-least-once');
      return;
    }
    this.#report('delivered-twice', message, receipt, (name, who) => {
      if (receipt.type === 'read')
        return `${receipt.extent === 'final' ? 'the final' : 'a'} read of ${who} returns ${name} twice`;
      if (firstNode === receipt.node) return `${who} got ${name} twice`;
      return `both ${this.#options.nameOfNode(firstNode)} and ${who} got ${name}`;
    });
  }

  #reportNonMember(message: MessageRecord, receipt: Receipt): void {
    const lack = message.appliedSeq === never ? 'is no member' : 'was no member at its position';
    const text = (name: string, who: string) => `${who} got ${name} in ${receipt.room}, but ${lack}`;
    this.#report('delivered-to-non-member', message, receipt, text);
  }

  #reportUnsent(id: MessageId, receipt: Receipt): void {
    const message = this.#messages.get(id);
    const origin = message === undefined ? 'nobody sent it' : `it was sent in ${message.room.name}`;
    const text = (name: string, who: string) => `${who} ${verbOf(receipt)} ${name} in ${receipt.room}, but ${origin}`;
    this.#report('never-broadcast', message ?? { id, isProbe: false }, receipt, text);
  }

  #reportAltered(message: MessageRecord, content: string, receipt: Receipt): void {
    const { node, room, seq } = receipt;
    const describe = () => {
      const differences = [message, ...message.changes].flatMap((version) =>
        version.content === undefined ? [] : firstDifference(version.content, content),
      );
      // The version that the text follows for longest is the one that was altered.
      const difference = differences.reduce((best, each) => (each.offset > best.offset ? each : best));
      const action = `${this.#options.nameOfNode(node)} ${verbOf(receipt)} ${nameOfMessage(message.id)}`;
      return { description: `${action} as ${describeDifference(difference)}`, nodes: [node], difference };
    };
    this.#anomalies.add({ check: 'bytes-changed', message, room, seq, describe });
  }

  #reportRefused(message: MessageRecord, receipt: Pick<Receipt, 'type' | 'node' | 'room' | 'seq'>): void {
    const text = (name: string, who: string) => `${who} ${verbOf(receipt)} ${name}, which was refused`;
    this.#report('refused-yet-delivered', message, receipt, text);
  }

  #report(
    check: Anomaly['check'],
    message: MessageName,
    { node, copy, extent, room, seq, takenSeq }: Pick<Anomaly, 'room' | 'seq' | 'takenSeq'> & Witnesses,
    text: (message: string, node: string) => string,
    note?: string,
  ): void {
    const describe = () => ({
      description: text(nameOfMessage(message.id), node === undefined ? '' : this.#options.nameOfNode(node)),
      ...(note !== undefined && { notes: [note] }),
      nodes: [node, copy],
    });
    const reader = copy === undefined ? 'new-reader' : 'one-copy';
    this.#anomalies.add({
      check,
      message,
      room,
      seq,
      takenSeq,
      read: extent === 'final' ? reader : undefined,
      describe,
    });
  }
}

/** The client that shows an anomaly, and the copy of a server to which its read was confined. */
interface Witnesses {
  readonly node: NodeId | undefined;
  readonly copy?: NodeId;
  readonly extent?: EventOf<'read'>['extent'];
}

/** No message can pass through the system in no time. */
function isAtSending({ atUs }: Moment, { sentUs }: MessageRecord): boolean {
  return atUs !== undefined && atUs === sentUs;
}

function verbOf({ type }: Pick<Receipt, 'type'>): string {
  if (type === 'listed') return 'shows';
  return type === 'applied' ? type : 'got';
}
