/**
 * Checks the messages that clients sent and got, by id, against the guarantees that a system claims. It serves
 * simulated runs and recorded logs. Duplicates, altered messages and contradictions in order are found at their event.
 * A missing message is reported only in the verdict, when it can no longer arrive, with the time of the delivery that
 * skipped it.
 *
 * A message is *committed* once it is confirmed or delivered, and *owed* to each client that must get it. An
 * *incarnation* is one process of a client. *Probes* are test messages at the end of a run. Names that end in `At` are
 * event numbers, and `never` is infinity. A *finding* reports a failed check. An anomaly that the guarantees
 * allow is *tolerated*: it is only counted.
 *
 * A `Receiver` is one membership of a client in a room. The guarantee `to: one` describes a work queue. A *local echo*
 * is a sender's display of its own message, without the system.
 */
import {
  allowsMissedMessages,
  isLivenessProbe,
  type MessageId,
  type NodeId,
  type RoomId,
} from '../../contract/index.ts';
import { getOrCreate } from '../../contract/maps.ts';
import { Anomalies, type Anomaly } from './anomalies.ts';
import type { HistoryEvent, MessageCopy, MessageFinding, MessageVerdict, Moment, Persistence } from './events.ts';
import { type Fault, FaultLog } from './fault-log.ts';
import { describeCommit, LossCheck } from './losses.ts';
import { OrderCheck } from './order.ts';
import { missingFromRead } from './reads.ts';
import { type MessageCheckerOptions, MessageRecord, never, Receiver, Room, Sequence } from './records.ts';

type EventOf<Type extends HistoryEvent['type']> = HistoryEvent & { readonly type: Type };

/** The event at which a client delivers or reads a message. */
interface Receipt extends Moment {
  readonly node: NodeId;
  readonly room: RoomId;
}

export class MessageChecker {
  readonly #options: MessageCheckerOptions;
  readonly #messages = new Map<MessageId, MessageRecord>();
  readonly #rooms = new Map<RoomId, Room>();
  readonly #anomalies = new Anomalies();
  readonly #faults: FaultLog;
  readonly #order: OrderCheck;
  readonly #losses: LossCheck;
  #isPersistenceTested = false;
  #hasConfirmations = false;

  constructor(options: MessageCheckerOptions) {
    this.#options = options;
    this.#faults = new FaultLog(options);
    this.#order = new OrderCheck(options, this.#anomalies, this.#faults);
    this.#losses = new LossCheck(options, this.#faults);
  }

  /** Whether an event has shown a violation. Missing messages do not count here. */
  get hasViolation(): boolean {
    return this.#anomalies.hasViolation;
  }

  /** A message must be `sent`, and a client `joined`, before other events name them. */
  record(event: HistoryEvent): void {
    switch (event.type) {
      case 'sent':
        this.#sent(event);
        break;
      case 'outcome':
        this.#outcome(event);
        break;
      case 'delivered':
        this.#delivered(event);
        break;
      case 'read':
        this.#read(event);
        break;
      case 'restarted':
        this.#restarted(event);
        break;
      case 'fault':
        this.#faults.start(event.scope, event.node, event);
        break;
      case 'recovered':
        this.#faults.end(event.scope, event.node, event);
        break;
      // `exempt`: the client need not get the message. `stored`: a server's disk has it at the end.
      case 'exempt':
      case 'stored': {
        const message = this.#messages.get(event.message);
        if (message === undefined) break;
        if (event.type === 'exempt') this.#losses.exempt(message, event.node);
        else this.#losses.stored.set(message, event.node);
        break;
      }
      default:
        this.#changeMembership(event);
    }
  }

  /** Whether the client lacks the message, and no `exempt` event says that it need not get it. */
  mayBeOwedTo(node: NodeId, id: MessageId): boolean {
    const message = this.#messages.get(id);
    if (message === undefined || this.#losses.isExempt(message, node)) return false;
    return message.room.receiverOf.get(node)?.deliveries.has(message) !== true;
  }

  /** The finding if the history ended now: a delivery is still owed, or a sender still waits for a confirmation. */
  pending(): MessageFinding | undefined {
    const owed = new Anomalies();
    for (const room of this.#rooms.values()) this.#losses.check(room, true, owed);
    return owed.findings()[0];
  }

  /** `isFinished`: all pending messages have had enough time to arrive. Changes nothing, so more events may follow. */
  verdict(isFinished: boolean): MessageVerdict {
    const anomalies = new Anomalies(this.#anomalies);
    for (const room of this.#rooms.values()) this.#losses.check(room, isFinished, anomalies);
    const findings = anomalies.findings();
    const countsProbes = findings.some(({ messageId }) => isLivenessProbe(messageId));
    const messages = [...this.#messages.values()].filter(({ id }) => countsProbes || !isLivenessProbe(id));
    return {
      findings: findings.filter((finding) => !this.#followsLoss(finding, findings)),
      counts: {
        sent: messages.length,
        confirmed: messages.filter(({ outcome }) => outcome === 'accepted').length,
        violated: Object.fromEntries(findings.map(({ kind, affectedMessageIds }) => [kind, affectedMessageIds.length])),
        tolerated: anomalies.tolerated,
      },
      persistence: this.persistence,
      hasDelivered: messages.some(({ firstReceiver }) => firstReceiver !== undefined),
    };
  }

  /**
   * Whether the finding is only a consequence of a loss. If a crash loses messages that were already delivered, clients
   * have read further than the server's log now reaches, and so miss the next messages.
   */
  #followsLoss({ kind, affectedMessageIds }: MessageFinding, findings: readonly MessageFinding[]): boolean {
    if (kind !== 'not-delivered') return false;
    const recordsOf = (ids: readonly MessageId[] = []) => ids.map((id) => this.#messages.get(id)!);
    const missed = recordsOf(affectedMessageIds);
    return recordsOf(findings.find((each) => each.kind === 'lost')?.affectedMessageIds).some((lost) => {
      const crashedAt = this.#faults.crashes.find(({ startAt }) => startAt > lost.committedAt)?.startAt ?? never;
      const isAfterCrash = ({ room, committedAt }: MessageRecord) => room === lost.room && committedAt > crashedAt;
      return lost.firstReceiver !== undefined && missed.every(isAfterCrash);
    });
  }

  /** The messages of a room that were confirmed or delivered before an event. */
  committed(room: RoomId, beforeAt = never): readonly MessageId[] {
    return this.#room(room).messages.flatMap(({ id, committedAt }) => (committedAt < beforeAt ? [id] : []));
  }

  /** `not-exercised`: no crash followed a commit. `untestable`: one did, but no read or delivery shows its effect. */
  get persistence(): Persistence {
    if (!this.#options.guarantees.persisted) return 'not-claimed';
    const crashedAt = this.#faults.crashes.at(-1)?.startAt ?? -1;
    if (![...this.#messages.values()].some(({ committedAt }) => committedAt < crashedAt)) return 'not-exercised';
    return this.#isPersistenceTested ? 'tested' : 'untestable';
  }

  #room(name: RoomId): Room {
    return getOrCreate(this.#rooms, name, () => new Room(name));
  }

  #sent({ node, room: name, message: id, digest, at, atUs }: EventOf<'sent'>): void {
    if (this.#messages.has(id)) return;
    const room = this.#room(name);
    const message = new MessageRecord(id, room);
    this.#messages.set(id, message);
    message.digest = digest;
    if (node === undefined) return;
    message.sender = node;
    message.sentAt = at;
    message.sentUs = atUs;
    // Links the messages of one incarnation in sending order, for the check of per-sender order.
    const previous = room.lastSent.get(node);
    room.lastSent.set(node, message);
    if (previous === undefined || this.#options.happensBefore?.(previous.sentAt, at) === false) return;
    message.previousOfSender = previous;
    message.firstOfSender = previous.firstOfSender;
  }

  /** The sender learns that its message is `accepted` (confirmed) or `refused`, or stops waiting (`unknown`). */
  #outcome({ message: id, outcome, at, atUs }: EventOf<'outcome'>): void {
    const message = this.#messages.get(id);
    if (message === undefined) return;
    const { sender, firstReceiver, outcome: before = 'unknown' } = message;
    const room = message.room.name;
    if (before !== 'unknown') {
      if (outcome === 'unknown' || outcome === before) return;
      const change = outcome === 'refused' ? 'confirmed, and then refused' : 'refused, and then confirmed';
      this.#report('accepted-and-refused', id, { node: sender, room, at }, (name) => `${name} was first ${change}`);
      return;
    }
    message.outcome = outcome;
    message.wasUnknown ||= outcome === 'unknown';
    if (outcome === 'accepted') {
      message.confirmedAt = at;
      this.#hasConfirmations = true;
      commit(message, { at, atUs });
    }
    if (outcome === 'refused' && firstReceiver !== undefined)
      this.#reportRefused(id, { node: firstReceiver, room, at });
  }

  #delivered(event: EventOf<'delivered'>): void {
    const message = this.#checkIntegrity(event, event);
    if (message === undefined) return;
    // `position` is the system's own sequence number for the message, if it has one.
    const { node, room, at, position } = event;
    const receiver = message.room.receiverOf.get(node);
    if (receiver === undefined || receiver.state === 'left') {
      this.#report(
        'delivered-to-non-member',
        message.id,
        event,
        (name, who) => `${who} got ${name}, but is no member of ${room}`,
      );
      return;
    }
    const { firstReceiver } = message;
    // `receiver.incarnation` is undefined until the client's first restart.
    const isRepeat = (receiver.incarnation ?? receiver).deliveries.has(message);
    const isConsumed = this.#options.guarantees.to === 'one' && firstReceiver !== undefined;
    if (isRepeat || (isConsumed && firstReceiver === node))
      this.#reportDuplicate(message, event, (name, who) => `${who} got ${name} twice`);
    else if (isConsumed) {
      const first = this.#options.nameOfNode(firstReceiver);
      this.#reportDuplicate(message, event, (name, who) => `both ${first} and ${who} got ${name}`);
    }
    // After one local echo (`mayEcho`), the client's own messages no longer prove that the system reaches it.
    if (isRepeat || !this.#isLocalEcho(message, event)) this.#arrived(message, receiver, event);
    else receiver.mayEcho = true;
    if (isRepeat) return;
    if (receiver.incarnation !== undefined) this.#order.append(receiver.incarnation, message, at, position);
    if (receiver.deliveries.has(message)) return;
    // A new incarnation may replay old messages that were never owed to the earlier ones.
    const mayBeReplayed = message.sentAt < receiver.joinedAt || allowsMissedMessages(this.#options.guarantees);
    if (receiver.incarnation !== undefined && mayBeReplayed) receiver.deliveries.set(message, at);
    else this.#order.append(receiver, message, at, position);
  }

  /** Without a total order, a sender may show its own message at any time before the system has it. */
  #isLocalEcho({ sender, sentUs, room }: MessageRecord, { node, atUs }: Receipt): boolean {
    const { order, to } = this.#options.guarantees;
    if (node !== sender || to === 'one') return false;
    return (atUs !== undefined && atUs === sentUs) || (order !== 'total' && room.receiverOf.size > 1);
  }

  /** The message came through the system. */
  #arrived(message: MessageRecord, receiver: Receiver, event: Receipt): void {
    const { node, at, atUs } = event;
    const { id, sentUs = never, sentAt } = message;
    const { checksLatency, latencyLimitUs, listsAllFaults, recoveryLimitUs = never } = this.#options;
    if (message.outcome === 'refused') this.#reportRefused(id, event);
    this.#isPersistenceTested ||= this.#showsSurvival(message, receiver, at);
    commit(message, event);
    message.firstReceiver ??= node;
    if (!receiver.deliveries.has(message)) receiver.firstArrivalAt = Math.min(receiver.firstArrivalAt, at);
    // A message proves an unconfirmed join if it was sent once any earlier leave had taken effect.
    if (receiver.joinedAt === never && sentUs >= (receiver.unconfirmedJoinUs ?? 0)) receiver.joinedAt = at;
    const latencyUs = (atUs ?? 0) - sentUs;
    if (!checksLatency || latencyUs <= latencyLimitUs || receiver.deliveries.has(message)) return;
    if (sentAt < receiver.joinedAt) return;
    // After its end, a fault still excuses delays for `recoveryLimitUs`.
    const isRecent = ({ endUs = never }: Fault) => (atUs ?? 0) - endUs <= recoveryLimitUs + latencyLimitUs;
    if (this.#faults.affects(message, receiver, isRecent)) {
      this.#anomalies.tolerate('late', id);
      return;
    }
    const [latencyMs, limitMs] = [Math.ceil(latencyUs / 1000), latencyLimitUs / 1000];
    const faults = this.#faults.affects(message, receiver)
      ? `, although nothing on its way had failed for over ${recoveryLimitUs / 1000} ms`
      : ', although nothing on its way failed';
    this.#report(
      'late',
      id,
      event,
      (name, who) =>
        `${name} took ${latencyMs} ms to reach ${who}${listsAllFaults ? faults : ''}; the limit is ${limitMs} ms`,
    );
  }

  /** Whether a delivery shows that the servers kept the message through a crash. */
  #showsSurvival(message: MessageRecord, receiver: Receiver, at: number): boolean {
    // The sender may have retried an unconfirmed message.
    const storedAt = this.#hasConfirmations ? message.confirmedAt : message.committedAt;
    const isQueue = this.#options.guarantees.to === 'one';
    // On a subscription from before the crash, the message may have been in flight.
    const latest = receiver.subscriptions.at(-1);
    const subscribedAt = latest?.endAt === never ? latest.startAt : at;
    return this.#faults.crashes.some(
      (crash) =>
        storedAt < crash.startAt &&
        crash.endAt < at &&
        (isQueue ? this.#tookJobAfter(crash, message, receiver) : crash.startAt < subscribedAt),
    );
  }

  /**
   * Whether the worker fetched the job after the crash, instead of holding it in memory all along. This is certain if
   * the worker was unreachable from before the job was sent until the crash. It is likely if the worker has finished
   * another job since the restart.
   */
  #tookJobAfter(crash: Fault, { sentAt }: MessageRecord, { node, deliveries }: Receiver): boolean {
    const wasUnreachable = (fault: Fault) =>
      fault.node === node && fault.startAt < sentAt && fault.endAt > crash.startAt;
    return this.#faults.all.some(wasUnreachable) || [...deliveries.values()].some((at) => at > crash.endAt);
  }

  /** Returns the message, unless nobody sent it in this room. */
  #checkIntegrity({ message: id, digest }: MessageCopy, receipt: Receipt): MessageRecord | undefined {
    const message = this.#messages.get(id);
    if (message?.room.name !== receipt.room) {
      const origin = message === undefined ? 'nobody sent it' : `it was sent in ${message.room.name}`;
      this.#report(
        'never-broadcast',
        id,
        receipt,
        (name, who) => `${who} got ${name} in ${receipt.room}, but ${origin}`,
      );
      return undefined;
    }
    message.digest ??= digest;
    if (digest !== undefined && digest !== message.digest) {
      this.#report('bytes-changed', id, receipt, (name, who) => `${who} got ${name} with other content than was sent`);
    }
    return message;
  }

  #read(read: EventOf<'read'>): void {
    const { guarantees } = this.#options;
    const sequence = new Sequence(read.node);
    // The final read comes after all faults have ended, and must return the whole history. If the system keeps only a
    // part, `baseline` is the part that it keeps in a run without faults.
    const isFinal = read.extent === 'final';
    // A read of only a part of the history may return the retry of a message without its first copy.
    const mayHaveRetries = guarantees.delivery === 'at-least-once' && (!isFinal || read.baseline !== undefined);
    const repeatsInRead = (name: string, who: string) =>
      `${isFinal ? 'the final' : 'a'} read of ${who} returns ${name} twice`;
    for (const item of read.items) {
      const message = this.#checkIntegrity(item, read);
      if (message === undefined) continue;
      if (message.outcome === 'refused') this.#reportRefused(message.id, read);
      if (isFinal) this.#losses.stored.set(message, undefined);
      if (sequence.deliveries.has(message)) this.#reportDuplicate(message, read, repeatsInRead);
      else if (mayHaveRetries) sequence.deliveries.set(message, read.at);
      else this.#order.append(sequence, message, read.at);
    }
    if (isFinal) this.#isPersistenceTested ||= this.#coversCrash(read);
    if (allowsMissedMessages(guarantees) || guarantees.to === 'one' || (!isFinal && guarantees.order !== 'total'))
      return;
    for (const message of missingFromRead(
      this.#room(read.room),
      read,
      [...sequence.deliveries.keys()],
      mayHaveRetries,
    )) {
      const commit = describeCommit(message, this.#options);
      if (!guarantees.persisted && this.#faults.mayHaveCrashed(message.sentAt)) {
        this.#anomalies.tolerate('lost', message.id);
      } else if (isFinal) {
        const crashes = this.#faults.describeCrashesAfter(message.sentAt);
        const gone = crashes === undefined ? 'gone from the history' : `gone after ${crashes}`;
        this.#report('accepted-lost', message.id, read, (name) => `${name} ${commit}, and is ${gone}`);
      } else {
        this.#report(
          'stale',
          message.id,
          read,
          (name, who) => `a read of ${who} lacks ${name}, which ${commit} before`,
        );
      }
    }
  }

  /**
   * Whether the read returns, or must return, a message that was committed before a crash. With a `baseline`, only
   * those messages are required.
   */
  #coversCrash({ baseline, items }: EventOf<'read'>): boolean {
    const crashedAt = this.#faults.crashes.at(-1)?.startAt ?? -1;
    const isOlder = (id: MessageId) => (this.#messages.get(id)?.committedAt ?? never) < crashedAt;
    return baseline === undefined || baseline.some(isOlder) || items.some(({ message }) => isOlder(message));
  }

  #restarted(event: EventOf<'restarted'>): void {
    for (const room of this.#rooms.values()) {
      room.lastSent.delete(event.node);
      const receiver = room.receiverOf.get(event.node);
      if (receiver === undefined) continue;
      endSubscription(receiver, event);
      // A durable client stores its progress, so its deliveries continue as if it had not restarted.
      if (event.isDurable !== true) receiver.incarnation = new Sequence(event.node);
    }
  }

  /** `joining` and `leaving` are requests; `joined` and `left` have taken effect. */
  #changeMembership(event: EventOf<'joined' | 'joining' | 'leaving' | 'left' | 'subscribed' | 'unsubscribed'>): void {
    const { type, node, at, atUs } = event;
    const room = this.#room(event.room);
    const current = room.receiverOf.get(node);
    if (current !== undefined) endSubscription(current, event);
    if (type === 'subscribed' && current !== undefined) {
      current.subscriptions.push({ startAt: at, startUs: atUs, endAt: never, endUs: undefined });
      current.joinedAt = Math.min(current.joinedAt, at);
    }
    if (type === 'subscribed' || type === 'unsubscribed') return;
    if (current !== undefined) {
      if (current.state !== 'left') current.state = type === 'leaving' ? 'leaving' : 'left';
      current.leftAt = Math.min(current.leftAt, at);
    }
    if (type === 'leaving' || type === 'left') return;
    const receiver = new Receiver(node);
    if (type === 'joined') receiver.joinedAt = at;
    // An earlier leave may still be on its way.
    else receiver.unconfirmedJoinUs = current === undefined ? 0 : (atUs ?? never) + this.#options.latencyLimitUs;
    room.receivers.push(receiver);
    room.receiverOf.set(node, receiver);
  }

  #reportDuplicate({ id }: MessageRecord, receipt: Receipt, text: (message: string, node: string) => string): void {
    if (this.#options.guarantees.delivery === 'at-least-once') this.#anomalies.tolerate('duplicated', id);
    else this.#report('delivered-twice', id, receipt, text);
  }

  #reportRefused(id: MessageId, receipt: Receipt): void {
    this.#report('refused-yet-delivered', id, receipt, (name, who) => `${who} got ${name}, which was refused`);
  }

  #report(
    check: Anomaly['check'],
    messageId: MessageId,
    { node, room, at }: Omit<Receipt, 'node'> & { readonly node: NodeId | undefined },
    text: (message: string, node: string) => string,
  ): void {
    const { nameOfMessage, nameOfNode } = this.#options;
    const describe = () => ({
      description: text(nameOfMessage(messageId), node === undefined ? '' : nameOfNode(node)),
      nodes: [node],
    });
    this.#anomalies.add({ check, messageId, room, at, describe });
  }
}

function commit(message: MessageRecord, { at, atUs }: Moment): void {
  if (message.committedAt !== never) return;
  message.committedAt = at;
  message.committedUs = atUs;
}

function endSubscription({ subscriptions }: Receiver, { at, atUs }: Moment): void {
  const open = subscriptions.at(-1);
  if (open?.endAt !== never) return;
  open.endAt = at;
  open.endUs = atUs;
}
