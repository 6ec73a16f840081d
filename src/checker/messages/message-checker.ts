/**
 * Checks the messages that clients sent and received, by id, against the guarantees that a system claims. It is used
 * for protocols, programs and recorded logs. Duplicates, altered messages and ordering violations are detected as their
 * event is recorded. A missing message is only reported by `findings`, once it can no longer arrive, with the time of
 * the delivery that skipped it.
 */

import { assert, defined } from '../../base/assert.ts';
import {
  allowsMissedMessages,
  type MessageId,
  type NodeId,
  type RoomId,
  type ViolationDetails,
} from '../../contract/index.ts';
import { Anomalies } from './anomalies.ts';
import { AnomalyReporter } from './anomaly-reporter.ts';
import { isChange, type Version, versionBeginningWith, versionWith } from './changes.ts';
import { Clients } from './clients.ts';
import { DeclaredLosses } from './declared-losses.ts';
import type { EnvironmentEvent, EventOf, HistoryEvent, HistoryPosition, MemberEvent, Receipt } from './events.ts';
import { Disturbances } from './exempt/disturbances.ts';
import { assumptionOf, effectsOf } from './exempt/effects.ts';
import { FailedSends } from './exempt/failed-sends.ts';
import { handlerErrorsOf } from './exempt/table.ts';
import { changeMembership, receiverOf, restartClient } from './expected/memberships.ts';
import type { ReadGaps } from './expected/reads.ts';
import { withdrawCommits } from './expected/uniformity.ts';
import type { Facts } from './facts.ts';
import { type FaultPeriod, faultPeriodsOf } from './fault-periods.ts';
import type { MessageFindings, Pending, Persistence } from './findings.ts';
import { HistoryLosses } from './history-losses.ts';
import { HistoryQueries } from './history-queries.ts';
import { IntegrityCheck } from './integrity.ts';
import { LatencyCheck } from './latency.ts';
import { isClean, LedgerBuilder } from './ledger.ts';
import { ListCheck } from './lists.ts';
import { type LossAccounts, LossCheck } from './losses.ts';
import { MessageStore } from './message-store.ts';
import { OrderCheck } from './order.ts';
import { OutageMeter } from './outages.ts';
import { checkPendingEntries } from './pending-entries.ts';
import { endedWaitOf, PercentileCheck, type TimedDelivery } from './percentiles.ts';
import { PersistenceEvidence } from './persistence.ts';
import { ReadCheck } from './read-check.ts';
import {
  commit,
  type MessageCheckerOptions,
  type MessageRecord,
  never,
  type Receiver,
  type RoomRecord,
} from './records.ts';
import { RemovalCheck } from './removals.ts';
import { checkStates, differenceOfStates } from './states.ts';
import { VersionCheck } from './versions.ts';
import type { VisibleEntry, VisibleList } from './visible-list.ts';

export class MessageChecker {
  /** The number of deliveries, including duplicates but not probe messages. */
  deliveryCount = 0;
  /**
   * Counts the deliveries that are not repeats, as a measure of progress. A replay after a restart counts only once.
   */
  readonly progress = { workload: 0, probes: 0 };
  readonly disturbances: Disturbances;
  readonly historyLosses: HistoryLosses;
  readonly queries: HistoryQueries;
  readonly #options: MessageCheckerOptions;
  readonly #facts: Facts;
  readonly #store: MessageStore;
  /** For each edit or deletion, the clients that have displayed it. */
  readonly #viewers = new Map<Version, Set<NodeId>>();
  readonly #clients = new Clients();
  readonly #anomalies = new Anomalies();
  /** For each client, the time of its latest request to join or leave. */
  readonly #membershipChangesUs = new Map<NodeId, number | undefined>();
  #nowUs = 0;
  readonly #reporter: AnomalyReporter;
  readonly #integrity: IntegrityCheck;
  readonly #reads: ReadCheck;
  readonly #order: OrderCheck;
  readonly #lists: ListCheck;
  readonly #losses: LossCheck;
  readonly #versions: VersionCheck;
  readonly #removals: RemovalCheck;
  readonly #declaredLosses: DeclaredLosses;
  readonly #latency: LatencyCheck;
  readonly #percentiles: PercentileCheck | undefined;
  readonly #outages: OutageMeter;
  readonly #persistence: PersistenceEvidence;

  constructor(options: MessageCheckerOptions) {
    this.#options = options;
    this.#store = new MessageStore(options, this.#clients);
    const disturbances = new Disturbances(options, this.#clients);
    this.disturbances = disturbances;
    this.historyLosses = new HistoryLosses(disturbances);
    const failedSends = new FailedSends(disturbances);
    const facts = { ...options, store: this.#store, clients: this.#clients, disturbances, failedSends };
    this.#facts = facts;
    this.#order = new OrderCheck(facts, this.#anomalies);
    this.#lists = new ListCheck(facts, this.#anomalies, this.#order);
    this.#latency = new LatencyCheck(facts);
    this.#losses = new LossCheck(facts, this.#lists, this.#order, this.#latency);
    this.#versions = new VersionCheck(facts, this.#anomalies, this.#lists);
    this.#removals = new RemovalCheck(facts, this.#anomalies);
    this.#declaredLosses = new DeclaredLosses(disturbances);
    this.#percentiles = options.percentiles && new PercentileCheck(options.percentiles, options.nameOfNode);
    this.#outages = new OutageMeter(facts);
    this.#persistence = new PersistenceEvidence(facts);
    this.#reporter = new AnomalyReporter(facts, this.#anomalies);
    this.#integrity = new IntegrityCheck(options, this.#store, this.#reporter);
    const parts = {
      store: this.#store,
      lists: this.#lists,
      losses: this.#losses,
      versions: this.#versions,
      persistence: this.#persistence,
    };
    this.queries = new HistoryQueries(facts, parts);
    this.#reads = new ReadCheck(facts, {
      ...parts,
      anomalies: this.#anomalies,
      reporter: this.#reporter,
      integrity: this.#integrity,
      order: this.#order,
      historyLosses: this.historyLosses,
    });
  }

  /** Set once forbidden duplicates are so many that the run should end. */
  get duplicateFlood(): string | undefined {
    return this.#reporter.duplicateFlood;
  }

  /** Whether a violation has been detected so far. Missing messages are not included, because they may still arrive. */
  get hasViolation(): boolean {
    return this.#anomalies.hasViolation;
  }

  get persistence(): Persistence {
    return this.#persistence.of(this.#store.messages.values());
  }

  get faultPeriods(): readonly FaultPeriod[] {
    return faultPeriodsOf(this.#facts);
  }

  /** The rooms, in the order in which events first mentioned them. */
  get rooms(): ReadonlyMap<RoomId, Readonly<RoomRecord>> {
    return this.#store.rooms;
  }

  get messages(): ReadonlyMap<MessageId, Readonly<MessageRecord>> {
    return this.#store.messages;
  }

  /**
   * Records the next event of the history. A message's `sent` event and a client's `joined` event must come before any
   * other event that refers to them.
   */
  record(event: HistoryEvent): void {
    this.#nowUs = event.atUs ?? this.#nowUs;
    switch (event.type) {
      case 'delivered':
        this.#delivered(event);
        break;
      case 'sent':
        this.#facts.failedSends.sent(this.#store.sent(event));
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
        this.#reads.check(event);
        break;
      case 'read-failed':
        this.#reads.failed(event);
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
      case 'restarted':
        this.#restarted(event);
        break;
      case 'stopped':
        this.#stopped(event);
        break;
      case 'disconnected':
        this.#checkOverdue(event);
        break;
      case 'declared-lost':
        this.#declareLost(event);
        break;
      case 'refused':
      case 'exempt':
      case 'expected':
      case 'stored':
        this.#noted(event);
        break;
      case 'joined':
      case 'joining':
      case 'leaving':
      case 'left':
      case 'stuck':
      case 'subscribed':
      case 'unsubscribed':
      case 'resumed':
        this.#membershipChanged(event);
        break;
      default:
        this.#recordEnvironment(event);
    }
  }

  /** Records a fact about nodes or disturbances. No such event is a violation. */
  #recordEnvironment(event: EnvironmentEvent): void {
    if (event.type === 'peer') this.#clients.peers.add(event.node);
    else if (event.type === 'node-described') this.#clients.descriptions.set(event.node, event);
    else if (event.type === 'server-retired') this.#clients.retiredServersUs.set(event.node, event.atUs);
    else if (event.type === 'contact') this.disturbances.contacts.add(event);
    else if (event.type === 'fault') this.#faultStarted(event);
    else if (event.type === 'recovered') this.disturbances.endFault(event);
    else this.disturbances.record(event);
  }

  #faultStarted(event: EventOf<'fault'>): void {
    const assumption = assumptionOf(event, this.disturbances);
    this.disturbances.startFault({ ...event, assumption }, effectsOf(event, this.disturbances));
    const message = event.message === undefined ? undefined : this.#store.messages.get(event.message);
    if (message !== undefined) message.hasHandlerError = true;
  }

  #membershipChanged(event: MemberEvent): void {
    const { type, node, atUs } = event;
    const room = this.#store.room(event.room);
    if (type === 'joining' || type === 'leaving') this.#membershipChangesUs.set(node, atUs);
    const clientCount = room.clients.length;
    changeMembership(room, event, this.#options, this.#membershipChangesUs.get(node));
    if (room.clients.length > clientCount) this.#store.addClient(room, node);
  }

  get hasAcknowledgedRemoval(): boolean {
    return this.#removals.hasAcknowledged;
  }

  /** The deliveries that are still expected, and the acknowledgements for which senders still wait. */
  pending(): Pending {
    const pending = new Anomalies();
    this.#account('pending', pending);
    return pending.asPending();
  }

  #declareLost({ messages, seq }: EventOf<'declared-lost'>): void {
    const ids = new Set(messages);
    const pending = new Anomalies();
    this.#account('pending', pending);
    for (const anomaly of pending.causes.filter(({ message }) => ids.has(message.id))) {
      const message = defined(this.#store.messages.get(anomaly.message.id), 'a pending message');
      this.#losses.declareLost(message);
      this.#declaredLosses.add(message, anomaly, seq);
    }
  }

  /**
   * Returns the findings so far. It changes no state, so more events may follow. `isFinished` means that all pending
   * messages have had enough time to arrive. `otherFindings` are the invariant violations; their messages are removed
   * from the exemption counts.
   */
  findings(
    isFinished: boolean,
    otherFindings: readonly ViolationDetails[] = [],
    onExempted?: LossAccounts['onExempted'],
  ): MessageFindings {
    const anomalies = new Anomalies(this.#anomalies);
    const endedWaits: TimedDelivery[] = [];
    const timeOfEnd = (seq: number | undefined) => (seq === undefined ? this.#nowUs : this.#options.timeOf(seq));
    const stage = isFinished ? 'finished' : 'unfinished';
    const ledger = this.#account(stage, anomalies, (miss, exemption) => {
      if (this.#percentiles !== undefined) endedWaits.push(...endedWaitOf(miss, exemption, timeOfEnd));
      onExempted?.(miss, exemption);
    }).close(this.#pairCount);
    this.#declaredLosses.addRepaired(anomalies);
    assert(ledger.findings === 0 || anomalies.hasViolation, 'each finding of the ledger is reported');
    if (isClean(ledger)) assert(!this.#hasFailedProbe, 'the ledger shows the probe that a stuck receiver lacks');
    for (const { kind, messageId } of otherFindings)
      if (kind && messageId) anomalies.withdrawExemptions(kind, messageId);
    const percentiles = this.#percentiles?.check(anomalies, endedWaits);
    const messages = [...this.#store.messages.values()];
    const timeOf = (seq: number | undefined) => timeOfEnd(seq) ?? 0;
    return {
      violations: () => anomalies.violations(timeOf),
      sightings: () => anomalies.sightings(timeOf),
      exemptedIdsOf: ({ kind, reason }) => anomalies.exemptedIdsOf(kind, reason),
      failedChecks: [...anomalies.failedChecks].sort(),
      counts: {
        sent: messages.length,
        acknowledged: messages.filter(({ outcome }) => outcome === 'acknowledged').length,
        violated: anomalies.counts,
        exempted: anomalies.exempted,
        ledger,
        longestOutage: this.#outages.longest(this.#store.rooms.values(), this.#nowUs),
        ...(percentiles && { percentiles }),
        ...(anomalies.isLowerBound && { isLowerBound: true }),
      },
      persistence: this.persistence,
      hasDelivered: messages.some(({ isProbe, firstReceiver }) => !isProbe && firstReceiver !== undefined),
    };
  }

  /** Returns the messages that a read is missing, without recording the read. */
  gapsOf(read: EventOf<'read'>): ReadGaps {
    return this.#reads.gapsOf(read);
  }

  #account(stage: LossAccounts['stage'], anomalies: Anomalies, onExempted?: LossAccounts['onExempted']): LedgerBuilder {
    const ledger = new LedgerBuilder(this.#options, this.#reads.ledger);
    const accounts = { stage, nowUs: this.#nowUs, anomalies, ledger, onExempted };
    for (const room of this.#store.rooms.values()) {
      this.#losses.check(room, accounts);
      this.#versions.check(room, accounts);
      checkPendingEntries(room, this.#lists, accounts, this.#facts);
    }
    return ledger;
  }

  /**
   * Whether a receiver that was declared stuck lacks the last probe message (a test of recovery) of its room, although
   * it was a member when the probe was sent.
   */
  get #hasFailedProbe(): boolean {
    if (this.#options.guarantees.to === 'one') return false;
    return [...this.#store.rooms.values()].some(({ messages, receivers }) => {
      const probe = messages.at(-1);
      if (!probe?.isProbe) return false;
      const stuck = receivers.filter(({ state, deliveries }) => state === 'stuck' && !deliveries.has(probe));
      return stuck.some(({ joinedSeq, leavingSeq }) => joinedSeq < probe.sentSeq && probe.sentSeq < leavingSeq);
    });
  }

  /** The number of (message, receiver) pairs, which the counts in the ledger must add up to. */
  get #pairCount(): number {
    let count = this.#reads.pairCount;
    for (const { messages, changed, receivers } of this.#store.rooms.values()) {
      count += messages.length * (this.#options.guarantees.to === 'one' ? 1 : Math.max(1, receivers.length));
      count += changed.length * receivers.length;
    }
    return count;
  }

  #restarted(event: EventOf<'restarted'>): void {
    this.#clients.crashSeqs.set(event.node, event.seq);
    this.#versions.restarted(this.#store.rooms.values(), event);
    this.#lists.restart(event);
    for (const room of this.#store.rooms.values()) restartClient(room, event, this.#options);
  }

  #stopped(event: EventOf<'stopped'>): void {
    const { uniform, to } = this.#options.guarantees;
    const rooms = [...this.#store.rooms.values()];
    this.#clients.stopped.add(event.node);
    // End the fault of a permanently crashed peer, because the other peers must keep working without it. A fault that
    // never ends would justify every later delay.
    if (this.#clients.isPeer(event.node)) this.disturbances.endFault({ ...event, type: 'recovered', scope: 'client' });
    for (const room of rooms)
      changeMembership(room, { ...event, type: 'leaving', room: room.name }, this.#options, undefined);
    // A job stays done if its worker crashes later.
    if (uniform || to === 'one') return;
    for (const room of rooms) withdrawCommits(room, event.node, this.#facts);
    this.#order.exempt(event.node, rooms);
  }

  #changeRequested(event: EventOf<'edit' | 'delete'>): void {
    const target = this.#store.messages.get(event.message);
    if (target === undefined || this.#store.changes.has(event.change)) return;
    if (target.changes.length === 0) this.#versions.watch(target, event);
    this.#store.addChange(target, event);
  }

  #removing(event: EventOf<'removing'>): void {
    const room = this.#store.room(event.room);
    this.#removals.request(room.receiverOf(event.node), event);
    changeMembership(room, { ...event, type: 'leaving' }, this.#options, undefined);
  }

  #compared(event: EventOf<'compared'>): void {
    const { node, peer, room } = event;
    const difference = differenceOfStates(this.queries.stateOf(node, room), this.queries.stateOf(peer, room));
    checkStates(event, difference, this.#facts, this.#anomalies);
  }

  /** Records a fact about a message that only matters once the message is missing. */
  #noted(event: EventOf<'refused' | 'exempt' | 'expected' | 'stored'>): void {
    const message = this.#store.messages.get(event.message);
    if (message === undefined) return;
    if (event.type === 'refused') this.#facts.failedSends.refused(message, event);
    else if (event.type === 'exempt') this.#losses.exempt(message, event.node);
    else if (event.type === 'expected') message.room.receiverOf(event.node)?.expect(message, event.sinceSeq);
    else this.#losses.stored.set(message, event.node);
  }

  #outcome(event: EventOf<'outcome'>): void {
    const { message: id, outcome, seq, atUs } = event;
    this.#removals.outcome(event);
    const message = this.#store.messages.get(id) ?? this.#store.changes.get(id);
    if (message === undefined) return;
    const { sender, firstReceiver, firstReplica, outcome: before = 'unknown' } = message;
    const room = message.room.name;
    if (before !== 'unknown') {
      if (outcome === 'unknown' || outcome === before) return;
      const change = outcome === 'rejected' ? 'acknowledged, and then rejected' : 'rejected, and then acknowledged';
      this.#reporter.report(
        'acknowledged-and-rejected',
        message,
        { node: sender, room, seq },
        (name) => `${name} was first ${change}`,
      );
      return;
    }
    message.outcome = outcome;
    message.room.unanswered.delete(message);
    message.outcomeUs = atUs;
    message.wasUnknown ||= outcome === 'unknown';
    if (outcome === 'unknown') this.#facts.failedSends.gaveUp(message, event);
    if (outcome === 'acknowledged') {
      message.acknowledgedSeq = seq;
      this.#clients.acknowledged.add(sender);
      this.#persistence.hasAcknowledgements = true;
      commit(message, { seq, atUs });
    }
    const node = firstReceiver ?? firstReplica;
    if (outcome !== 'rejected' || node === undefined) return;
    this.#reporter.reportRejected(message, { type: node === firstReceiver ? 'delivered' : 'applied', node, room, seq });
  }

  #applied(event: EventOf<'applied'>): void {
    const message = this.#integrity.check(event, event);
    if (message === undefined) return;
    if (message.outcome === 'rejected') this.#reporter.reportRejected(message, event);
    message.lastAppliedSeq = event.seq;
    if (message.appliedSeq !== never) return;
    message.appliedSeq = event.seq;
    message.appliedUs = event.atUs;
    message.firstReplica = event.node;
    message.room.applied.push(message);
    message.room.addToOrder(message);
  }

  #delivered(event: EventOf<'delivered'>): void {
    const message = this.#integrity.check(event, event);
    if (message === undefined) return;
    const { node, seq, atUs = 0, position } = event;
    const receiver = receiverOf(node, message);
    if (receiver === undefined) {
      if (!message.isProbe) this.deliveryCount++;
      this.#reporter.reportNonMember(message, event);
      return;
    }
    message.room.addToOrder(message);
    const { incarnation } = receiver;
    const isFirst = !receiver.deliveries.has(message);
    const isRepeat = incarnation === undefined ? !isFirst : incarnation.deliveries.has(message);
    // A message may leave a displayed list and come back. It is only a duplicate if it is shown twice at once.
    if (isRepeat && receiver.showsList) return;
    const version = message.changes.length > 0 ? (versionWith(event.content, message) ?? message) : message;
    if (receiver.state === 'leaving') this.#removals.check(version, receiver, event);
    // A client that reports single deliveries may deliver the message again for each edit. That is not a duplicate.
    if (isRepeat && version !== message) return;
    if (!isFirst) this.#reporter.countRepeat(message, node);
    if (!message.isProbe) this.deliveryCount++;
    const consumer = this.#options.guarantees.to === 'one' ? message.firstReceiver : undefined;
    const earlierReceiver = isRepeat ? node : consumer;
    if (earlierReceiver !== undefined) this.#reporter.reportDuplicate(message, event, earlierReceiver);
    if (isRepeat || !this.#isLocalEcho(message, event)) this.#arrived(message, receiver, event, isFirst);
    else {
      receiver.mayEcho = true;
      if (!isAtSending(event, message)) message.hasLateEcho = true;
      // Once the system has accepted the message, the delivery deadline also applies to the sender's own copy.
      if (isFirst && message.committedSeq !== never) this.#checkWait(message, receiver, event);
    }
    receiver.hasDeliveredSinceBoot = true;
    const current = receiver.leftSeq === never ? receiver : defined(message.room.receiverOf(node), 'the receiver');
    current.lastDeliveryUs = atUs;
    if (isRepeat) return;
    current.gotSinceSending?.push(message);
    const isRetry = message.hasHandlerError && handlerErrorsOf(message, node, this.#facts).length > 0;
    if (receiver.showsList) incarnation?.deliveries.add(message, seq);
    else if (incarnation !== undefined && isRetry) this.#order.addUnordered(incarnation, message, seq);
    else if (incarnation !== undefined) this.#order.append(incarnation, message, seq, position);
    this.#countProgress(message, receiver, isFirst);
    if (!isFirst) return;
    // A new member may receive old messages from the room's history. Leave those out of the latency statistics.
    const isHistory = (message.committedUs ?? never) < receiver.requestedUs;
    const { sentUs } = message;
    if (sentUs !== undefined && !message.isProbe && !isHistory) {
      this.#options.onLatency?.(atUs - sentUs, sentUs);
      this.#percentiles?.add(message, node, seq, atUs - sentUs);
    }
    const isStillMissed = this.#declaredLosses.arrived(message);
    if (receiver.showsList) receiver.deliveries.add(message, seq);
    else if (isStillMissed || isRetry) this.#order.addUnordered(receiver, message, seq);
    // A restarted client may replay old messages that it did not have to get before, so their order is not checked.
    else if (incarnation !== undefined && this.#mayBeReplayed(message, receiver, seq))
      this.#order.addUnordered(receiver, message, seq);
    else this.#order.append(receiver, message, seq, position);
  }

  #listed(event: EventOf<'listed'>): void {
    const { node, seq, atUs } = event;
    const room = this.#store.room(event.room);
    const receiver = room.receiverOf(node);
    const before = this.#lists.find(room, node);
    if (receiver !== undefined) receiver.showsList = true;
    const added = event.entries.map((entry) => {
      const { message: id, isPending } = entry;
      const message = isPending ? this.#integrity.checkPending(entry, event) : this.#integrity.check(entry, event);
      const isSettled = message !== undefined && !isPending;
      const isNew = isSettled && !before?.has(message);
      if (receiver !== undefined && isNew)
        this.#delivered({ type: 'delivered', node, room: room.name, message: id, seq, atUs });
      const versionOf = isPending ? versionBeginningWith : versionWith;
      return { id, message, version: message && versionOf(entry.content, message), isPending };
    });
    // The list no longer has to show messages that have scrolled out at the top, but report those that were already
    // late.
    for (const message of this.#lists.change(room, event, added)) {
      if (receiver !== undefined && this.#losses.isAwaited(message, receiver))
        this.#latency.check({ message, receiver, seq, atUs: atUs ?? 0 }, this.#anomalies);
    }
    const list = defined(this.#lists.find(room, node), 'the list');
    this.#integrity.checkIncompleteIds(list, event);
    if (room.changed.length > 0) this.#checkChanges(room, list, event);
  }

  #checkChanges(room: RoomRecord, list: VisibleList, event: EventOf<'listed'>): void {
    const receiver = room.receiverOf(event.node);
    const isGrowing = ({ id, isPending }: VisibleEntry) => isPending && this.#integrity.mayGrowIntoId(id, room.name);
    const ids = list.entries.filter((entry) => !isGrowing(entry)).map(({ id }) => id);
    this.#integrity.checkPlaceholders(ids, event);
    for (const change of this.#versions.listed(room, list, event).filter(isChange)) {
      if (receiver !== undefined) this.#removals.check(change, receiver, event);
      const viewers = this.#viewers.getOrInsertComputed(change, () => new Set());
      if (!viewers.has(event.node)) this.progress.workload++;
      viewers.add(event.node);
    }
  }

  #checkOverdue(event: EventOf<'disconnected'>): void {
    for (const message of this.queries.nextExpectedAt(event.node))
      this.#checkWait(message, defined(message.room.receiverOf(event.node), 'the receiver'), event);
  }

  #checkWait(message: MessageRecord, receiver: Receiver, { seq, atUs = 0 }: HistoryPosition): void {
    if (atUs - (message.sentUs ?? never) <= this.#latency.shortestLimitUs) return;
    if (this.#lists.mayBeScrolledPast(message, receiver)) return;
    this.#latency.check({ message, receiver, seq, atUs }, this.#anomalies);
  }

  #mayBeReplayed(message: MessageRecord, receiver: Receiver, seq: number): boolean {
    const { guarantees } = this.#options;
    const { sentSeq } = message;
    const isExpected =
      guarantees.to === 'subscribed' ? receiver.wasSubscribed(sentSeq, seq) : receiver.joinedSeq <= sentSeq;
    if (!isExpected || allowsMissedMessages(guarantees)) return true;
    return this.#losses.isExempt(message, receiver.node);
  }

  #countProgress({ isProbe }: MessageRecord, receiver: Receiver, isFirst: boolean): void {
    const replayed = receiver.incarnation?.deliveries.size ?? 0;
    if (replayed > receiver.longestReplay) receiver.longestReplay = replayed;
    else if (!isFirst) return;
    if (isProbe) this.progress.probes++;
    else this.progress.workload++;
  }

  /**
   * Whether the sender may be showing its own message without having received it from the system. Without a total
   * order, it may do so at any time. Peer-to-peer nodes have no local echoes, because they are the system.
   */
  #isLocalEcho(message: MessageRecord, receipt: Receipt): boolean {
    const { order, to } = this.#options.guarantees;
    if (receipt.node !== message.sender || to === 'one') return false;
    const hasOthers = message.room.clients.length > 1;
    if (hasOthers && this.#clients.isPeer(receipt.node)) return false;
    const mayShowEarly = !order.includes('total') && hasOthers;
    return isAtSending(receipt, message) || mayShowEarly;
  }

  /** Records a delivery that came through the system, and so is not a local echo. */
  #arrived(message: MessageRecord, receiver: Receiver, event: Receipt, isFirst: boolean): void {
    const { node, seq } = event;
    if (message.outcome === 'rejected') this.#reporter.reportRejected(message, event);
    this.#persistence.delivered(message, receiver, seq);
    commit(message, event);
    // Only the first run of a job has a deadline.
    const isRepeatedJob = this.#options.guarantees.to === 'one' && message.firstReceiver !== undefined;
    message.firstReceiver ??= node;
    message.arrivedUs ??= event.atUs;
    // A delivery proves that the client is a member, even if its join was never acknowledged. The message must have
    // been sent so late that any earlier request to leave had already taken effect.
    const { sentUs = never } = message;
    const { joinedSeq, unacknowledgedJoinUs = 0 } = receiver;
    if (joinedSeq === never && sentUs >= unacknowledgedJoinUs) receiver.joinedSeq = seq;
    if (!isFirst) return;
    if (receiver.firstArrivalSeq === never) receiver.firstArrivalSeq = seq;
    if (!this.#lists.mayBeScrolledPast(message, receiver)) this.#outages.arrived(message, receiver, event.atUs ?? 0);
    if (!isRepeatedJob) this.#checkWait(message, receiver, event);
  }
}

/** A delivery at the very time of the send is a local echo, because passing through the system takes time. */
function isAtSending({ atUs }: HistoryPosition, { sentUs }: MessageRecord): boolean {
  return atUs !== undefined && atUs === sentUs;
}
