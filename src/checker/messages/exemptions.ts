/**
 * The table of exemptions: every reason why an anomaly is not reported as a violation, each with an example in which
 * c1, c2, … are clients and m1, m2, … are messages. A missing delivery is exempted by the first row whose `applies`
 * matches it, and is a violation if no row matches. `FaultLog.find` limits which faults can count, by where and when
 * they happened.
 */
import { assert } from '../../base/assert.ts';
import { allowsMissedMessages } from '../../contract/index.ts';
import type { Clients } from './clients.ts';
import type { FailedSends } from './failed-sends.ts';
import type { DeliveryPath, Fault, FaultLog } from './fault-log.ts';
import { type Interval, type MessageCheckerOptions, type MessageRecord, never, type Receiver } from './records.ts';

/**
 * How strictly missing messages are checked.
 * - `finished`: all messages have had time to arrive.
 * - `unfinished`: a missing message is a violation only if the ordering guarantee forbids it to arrive now.
 * - `pending`: like `finished`, but the check may stop once it has found a violation.
 */
export type Strictness = 'finished' | 'unfinished' | 'pending';

/** A message that none of its `receivers` got. */
export interface Miss extends DeliveryPath {
  /** A later message that the receiver got, although it never got the missing one. */
  readonly laterMessage: MessageRecord | undefined;
  /**
   * The number of the event at which the receiver skipped the missing message: it got `laterMessage`, so the ordering
   * guarantee forbids the missing message to arrive afterwards. `never` if there is no such event.
   */
  readonly skippedSeq: number;
  readonly isExempt: boolean;
  /**
   * The receiver reports the message list that it displays, and the message may be older than the list's oldest entry.
   */
  readonly isBeforeList?: boolean;
  readonly stage: Strictness;
}

export interface Facts extends MessageCheckerOptions {
  readonly faults: FaultLog;
  readonly clients: Clients;
  readonly failedSends: FailedSends;
}

interface Row {
  readonly state: 'not expected' | 'tolerated' | 'undecided';
  readonly text: string;
  /**
   * For an exemption with the state `undecided`: advice on how the user can get a definite result. Unset if the run
   * only needs more time.
   */
  readonly remedy?: string;
  /**
   * Tests whether this exemption applies to a missing delivery. An exemption with the state `tolerated` returns the
   * fault that explains the loss, unless it is one of `toleratedWithoutFault`.
   */
  readonly applies?: (miss: Miss, facts: Facts) => Fault | boolean | undefined;
}

const rows = {
  // 1. c2 is offline. 2. c1 sends m1 to m9. 3. The room keeps only 5. 4. c2 is told that m1 to m4 are gone.
  exempt: {
    state: 'not expected',
    text: 'removed by retention, or stored by the client before a crash',
    applies: ({ isExempt }) => isExempt,
  },
  // 1. c2 is offline. 2. c1 sends m1 to m9. 3. c2 loads the newest page, and its list begins with m5.
  'before-list': {
    state: 'not expected',
    text: 'not checked: it is older than the oldest message that the client displays',
    applies: ({ isBeforeList }) => isBeforeList,
  },
  // Without a common clock, it is unknown whether the subscription or the send came first:
  // 1. One log file says that c2 subscribes. 2. Another file says that c1 sends m1. 3. c2 got no earlier message of c1.
  'no-common-clock': {
    state: 'undecided',
    text: 'it may have been sent before the client joined or subscribed',
    remedy: 'write all lines to one file',
    applies: (miss, facts) => facts.happensBefore !== undefined && isUnsubscribed(miss, facts),
  },
  // 1. A log says that c2 joins. 2. c1 sends m1. 3. c2 never subscribes, sends or gets anything.
  // In a simulated run, c2 would be reported as stuck instead.
  'never-subscribed': {
    state: 'undecided',
    text: 'the client has joined, but its subscription was never acknowledged',
    remedy: 'log `subscribed` or `left`',
    applies: (miss, facts) => !facts.clientsResubscribe && hasNeverSubscribed(miss, facts),
  },
  // 1. c2's connection ends. 2. c1 sends m1. 3. c2 subscribes again, within the recovery limit.
  'not-subscribed': {
    state: 'not expected',
    text: 'the client was not subscribed',
    applies: isUnsubscribed,
  },
  // The client may have left without logging it:
  // 1. c2 joins. 2. m1 is acknowledged to c1. 3. c2 joins again, and never gets m1.
  rejoined: {
    state: 'undecided',
    text: 'the client has joined again without a leave',
    remedy: 'log `left`',
    applies: (miss, facts) =>
      miss.receivers.some(({ isReplaced, leftSeq }) => isReplaced && leftSeq === leaveOf(miss, facts)),
  },
  // 1. c1 sends m1. 2. c2 leaves, or ends its durable subscription, before m1 has missed any deadline.
  left: {
    state: 'not expected',
    text: 'the client left, unsubscribed or crashed permanently before it arrived',
    applies: (miss, facts) => leaveOf(miss, facts) !== undefined,
  },
  // 1. The peer-to-peer node c1 sends m1. 2. c1 crashes. 3. Nobody gets m1.
  // Under `uniform: false`, clients that crash permanently may also have got m1.
  'sender-crashed': {
    state: 'not expected',
    text: 'its sender crashed, and no correct client delivered it',
    applies: (miss, { clients }) => isUnacknowledged(miss) && clients.isOfCrashedPeer(miss.message),
  },
  // 1. m1 reaches c2, whose handler throws. 2. The library drops m1, or calls the handler for it again at any time.
  // `repeats.ts` allows a duplicate of m1, and c2 may get it out of order.
  'handler-error': {
    state: 'tolerated',
    text: "the client's handler failed for it",
    applies: ({ message, receivers }, { faults }) => faults.findHandlerError(message, receivers[0]?.node),
  },
  // The system only guarantees delivery to connected clients, and a fault may have broken the connection:
  // 1. c2 subscribes. 2. c1 sends m1. 3. Within the latency limit a server crashes, or a fault ends c2's subscription.
  'not-connected': {
    state: 'tolerated',
    text: 'only connected clients must get it, and a fault hit its path',
    applies: (miss, facts) => facts.guarantees.to === 'connected' && findBrokenConnection(miss, facts),
  },
  // 1. m1 is acknowledged to c1. 2. A server on the path restarts. 3. c2 gets m2, and never m1.
  'not-persisted': {
    state: 'tolerated',
    text: 'not persisted, and a server restarted',
    applies: (miss, facts) =>
      !facts.guarantees.persisted && facts.guarantees.to !== 'connected' && findLostMemory(miss, facts),
  },
  // 1. c2 is cut off. 2. m1 is acknowledged to c1. 3. The cut ends. 4. c2 gets m2, and never m1.
  'at-most-once': {
    state: 'tolerated',
    text: 'at-most-once, during a fault',
    applies: (miss, facts) =>
      facts.guarantees.delivery === 'at-most-once' &&
      (findLoss(miss, facts, ({ startSeq }) => startSeq < miss.skippedSeq) ?? findSubscriptionFault(miss, facts)),
  },
  // 1. c2 is offline. 2. m1 is acknowledged to c1, under `history: 1d`. 3. A server's clock steps forward by two days.
  'clock-step': {
    state: 'tolerated',
    text: "a jump of a server's clock made it look older than the retention period",
    applies: findExpiry,
  },
  // The sender may be displaying its own message without the system ever having received it:
  // 1. c1 sends m1, and never reports acknowledgements. 2. A server crashes. 3. c1 shows m1, and nobody else does.
  echo: {
    state: 'undecided',
    text: 'only its sender delivered it, which may be a local echo',
    remedy: 'report `acknowledged` when the server accepts a message',
    applies: (miss, facts) =>
      miss.message.hasLateEcho &&
      !facts.clients.acknowledged.has(miss.message.sender) &&
      isUnacknowledged(miss) &&
      (!facts.listsAllFaults || findFailedSend(miss, facts) !== undefined),
  },
  // 1. c1 sends m1. 2. A server crashes. 3. c1 reports the outcome as unknown. 4. Nobody gets m1.
  unacknowledged: {
    state: 'tolerated',
    text: 'never acknowledged, and a fault hit its path',
    applies: (miss, facts) =>
      isUnacknowledged(miss) && !isExpectedByValidity(miss.message, facts) && findFailedSend(miss, facts),
  },
  // 1. c1 sends m1, as one of hundreds or with an unstated size. 2. The server answers with an error at once.
  refused: {
    state: 'tolerated',
    text: 'refused at once, under load or at a size that the scenario does not state',
    applies: (miss, { failedSends }) => isGivenUp(miss) && failedSends.excuseOf(miss.message) === 'refused',
  },
  // 1. c1 sends m1. 2. A hold or a stated capacity delays it. 3. c1 times out, or gets a serialization error.
  contention: {
    state: 'tolerated',
    text: 'never acknowledged, and its sender waited during a hold or at a stated capacity',
    applies: (miss, { failedSends }) => isGivenUp(miss) && failedSends.excuseOf(miss.message) === 'contention',
  },
  // 1. A server loses power, and boots. 2. An idle hour passes. 3. c1's first send fails on the dead connection.
  'first-attempt': {
    state: 'tolerated',
    text: 'never acknowledged, and an earlier fault had broken the idle connection',
    applies: (miss, facts) => isGivenUp(miss) && findUnnoticedFault(miss, facts),
  },
  // 1. A log has no line for faults. 2. m1 is acknowledged to c1, under at-most-once. 3. c2 never gets m1.
  'faults-unknown': {
    state: 'undecided',
    text: 'a fault may explain it',
    remedy: 'log all joins and faults, and use --complete',
    applies: (miss, facts) => !facts.listsAllFaults && couldFaultExempt(miss, facts),
  },
  // 1. m1 is acknowledged to c1. 2. The server refuses a message of c2, so c2 reconnects before m1 arrives.
  reconnected: {
    state: 'tolerated',
    text: 'only connected clients must get it, and the client reconnected after its own send was refused',
    applies: (miss, facts) =>
      endedInFlight(miss, facts).some((ended) =>
        miss.receivers.some(({ node }) => facts.failedSends.hasEnded(node, ended)),
      ),
  },
  // A server may recycle its connections. But it may not drop a reader because of a message that it has accepted:
  // 1. c2 subscribes. 2. An ordinary m1 is acknowledged to c1. 3. Without a fault, c2's connection ends before m1 arrives.
  'connection-ended': {
    state: 'undecided',
    text: 'the subscription ended without a fault while the message was in flight',
    remedy: 'keep the connection open',
    applies: (miss, facts) => !isLargeOrUnderLoad(miss.message) && endedInFlight(miss, facts).length > 0,
  },
  // 1. m1 is acknowledged to c1. 2. c2 gets none of the probe messages that test recovery, so c2 is reported as stuck.
  // 3. m1 may still arrive once c2 works again.
  stuck: {
    state: 'undecided',
    text: 'the client is stuck',
    // A peer-to-peer node is part of the system under test, so being stuck does not justify its missing messages.
    applies: ({ receivers, skippedSeq }, { clients }) =>
      skippedSeq === never && receivers.some(({ state, node }) => state === 'stuck' && !clients.isPeer(node)),
  },
  // 1. c1 sends m1. 2. The history ends before m1's deadline.
  // This also covers a skipped message without an outcome, because the system may still reject it.
  unfinished: {
    state: 'undecided',
    text: 'still in flight when the history ended',
    applies: (miss) => miss.stage === 'unfinished' && mayBeInFlight(miss),
  },
  // 1. m1 is acknowledged to c1. 2. Two of three replicas lose their disks, and the protocol claims to survive one.
  'outside-model': {
    state: 'tolerated',
    text: 'the faults exceeded the fault model',
    // While the run lasts, keep waiting for the message: a reconfiguration may bring the cluster back within its fault
    // model.
    applies: ({ message, receivers, skippedSeq, stage }, { isOutsideModel }) =>
      stage === 'finished' &&
      skippedSeq === never &&
      receivers.some(({ node }) => isOutsideModel?.(node, message.room.name)),
  },

  // The next two exemptions replace one of those above if it is uncertain whether the fault that explains the loss
  // should count.

  // The "fault" is a program exit that no injected fault explains:
  // 1. m1 is acknowledged to c1, and not persisted. 2. No fault happens, but a server exits. 3. c2 never gets m1.
  'own-exit': { state: 'undecided', text: 'a program exited without a fault', remedy: 'keep it running' },
  // Without timestamps, it is unknown whether a fault was recent enough to explain a loss:
  // 1. A fault ends. 2. c1 sends m1. 3. Nobody gets m1.
  'no-times': {
    state: 'undecided',
    text: 'an earlier fault may explain it, but the log has no times',
    remedy: 'give each line a `time`',
  },

  // The remaining rows are applied directly by other checks, and not by `exemptionOf`.

  // 1. c1 sends a probe message, and gets no acknowledgement. 2. None of c1's later probes is acknowledged either.
  'failed-probe': { state: 'undecided', text: 'a probe message that did not get through' },
  // 1. m1 is acknowledged to c1. 2. The log names no member of m1's room.
  'no-receiver': { state: 'undecided', text: 'the log shows no member of its room', remedy: 'log `joined`' },
  // 1. m1 is acknowledged to c1. 2. All servers crash. 3. The fresh client c3 cannot log in to read the history.
  'read-failed': { state: 'undecided', text: 'a final read got no answer' },
  // A client's login may undo its removal from a room:
  // 1. c2 starts to log in. 2. Its removal is acknowledged. 3. The login joins the room again. 4. c2 gets m1.
  'logging-in': {
    state: 'undecided',
    text: 'the member was removed before its first message, and its login may have rejoined the room',
    remedy: 'send a message before the removal',
  },
  // 1. The system claims `history: 2`. 2. m1, m2 and m3 are acknowledged. 3. The final read returns m2 and m3.
  retention: { state: 'not expected', text: 'older than the claimed history' },
  // 1. c2 gets m1. 2. c2 gets m1 again. In a work queue, `repeats.ts` also demands a reason for that.
  'at-least-once': { state: 'tolerated', text: 'at-least-once allows it' },
  // 1. c1 sends m1, and c2 sends m2. 2. c3 gets m1 and m2. 3. c4 gets m2 and m1, under per-sender order.
  unordered: { state: 'tolerated', text: 'the claimed order allows it' },
  // A fault explains why a message is late:
  // 1. c1 sends m1. 2. Before m1 is due, c2 is cut off. 3. The partition ends. 4. c2 gets m1 within the recovery limit.
  delayed: { state: 'tolerated', text: 'a fault or a backlog delayed it' },
} as const satisfies Record<string, Row>;

export type ExemptionReason = keyof typeof rows;

export const exemptions: Readonly<Record<ExemptionReason, Row>> = rows;

export const exemptionReasons = Object.keys(rows) as readonly ExemptionReason[];

/** `outside-model` names no single fault, because several faults together exceed the fault model. */
const toleratedWithoutFault: readonly ExemptionReason[] = ['refused', 'contention', 'reconnected', 'outside-model'];

export interface Exemption {
  readonly reason: ExemptionReason;
  readonly fault?: Fault;
}

/** Returns the first exemption that applies to the missing delivery, or undefined if it is a violation. */
export function exemptionOf(miss: Miss, facts: Facts): Exemption | undefined {
  for (const reason of exemptionReasons) {
    const { state, applies } = exemptions[reason];
    const evidence = applies?.(miss, facts);
    if (typeof evidence === 'object') return exemptionByFault(reason, evidence, miss.message);
    if (evidence !== true) continue;
    assert(state !== 'tolerated' || toleratedWithoutFault.includes(reason), 'a tolerated loss has a fault');
    return { reason };
  }
  return undefined;
}

/** No probe needs to get through if its sender's or its receiver's servers have had more faults than the model allows. */
export function exemptionOfFailedProbe({ message, receivers }: Miss, { isOutsideModel }: Facts): Exemption {
  const nodes = [message.sender ?? [], receivers.map(({ node }) => node)].flat();
  return { reason: nodes.some((node) => isOutsideModel?.(node, message.room.name)) ? 'outside-model' : 'failed-probe' };
}

export function exemptionByFault(reason: ExemptionReason, fault: Fault, message: MessageRecord): Exemption {
  const { sentSeq, sentUs } = message;
  // The exit is a finding of its own, and no guarantee covers a message that the system has not accepted.
  if (fault.isSpontaneous && !isUnacknowledged({ message })) return { reason: 'own-exit' };
  const lacksTimes = sentUs === undefined || fault.endUs === undefined;
  if (fault.endSeq < sentSeq && lacksTimes) return { reason: 'no-times' };
  return { reason, fault };
}

/** Whether nothing shows that the system ever had the message: it was not acknowledged, delivered, applied or read. */
export function isUnacknowledged({ message }: Pick<DeliveryPath, 'message'>): boolean {
  const isStored = message.appliedSeq !== never || message.wasRead;
  return message.committedSeq === never && !isStored;
}

/**
 * Whether the message must be delivered even without an acknowledgement (the validity property of reliable broadcast).
 * That is so if the guarantees allow no missed messages, and its sender is a peer-to-peer node that has neither crashed
 * since sending it nor reported the outcome as unknown.
 */
function isExpectedByValidity(message: MessageRecord, { clients, guarantees }: Facts): boolean {
  if (message.wasUnknown || allowsMissedMessages(guarantees)) return false;
  return clients.isPeer(message.sender) && !clients.isOfCrashedPeer(message);
}

/**
 * Finds a crash that may have erased the message from memory. Under crash-stop, a crash only explains a message that no
 * client has received.
 */
function findLostMemory(miss: Miss, facts: Facts): Fault | undefined {
  const { faults, clients, isCrashStop } = facts;
  const { message, skippedSeq } = miss;
  const { sender, sentSeq, firstReceiver } = message;
  const findCrash = (filter: (fault: Fault) => boolean) =>
    faults.find(miss, (fault) => overlaps(fault, sentSeq, skippedSeq) && filter(fault));
  if (clients.dependsOnDisks(message))
    return findCrash((fault) => faults.hits(fault, sender) && fault.peers === undefined);
  // The search visits each peer, and each poll makes it for each pending delivery.
  if (faults.crashes.length === 0) return undefined;
  if (!isCrashStop) return findCrash(({ scope }) => scope === 'crash');
  if (firstReceiver !== undefined || isExpectedByValidity(message, facts)) return undefined;
  return findCrash(({ scope, startSeq }) => scope === 'crash' && startSeq > sentSeq);
}

/** Whether the sender may have retried the message, so that the system may have it twice. */
export function mayBeRetried(message: MessageRecord, { faults, listsAllFaults }: Facts): boolean {
  if (message.wasUnknown || !listsAllFaults) return true;
  const precedesAcknowledgement = ({ startSeq }: Fault) => startSeq < message.acknowledgedSeq;
  return faults.find({ message, receivers: [] }, precedesAcknowledgement) !== undefined;
}

/**
 * Whether the sender has reported the message's outcome as unknown, and nothing shows that the system has the message.
 */
export function isGivenUp({ message }: Pick<DeliveryPath, 'message'>): boolean {
  return isUnacknowledged({ message }) && message.wasUnknown;
}

function mayBeInFlight(miss: Miss): boolean {
  const mayBeRejected = isUnacknowledged(miss) && miss.message.outcome === undefined;
  return miss.skippedSeq === never || mayBeRejected;
}

const largeLength = 1_000;

function isLargeOrUnderLoad({ mayBeRefused, content = '' }: MessageRecord): boolean {
  return mayBeRefused || content.length > largeLength;
}

/** Returns the event at which the receiver left or unsubscribed, and so stopped expecting the message. */
export function leaveOf(miss: Miss, facts: Facts): number | undefined {
  const ended = brokenSubscriptions(miss, facts).find(({ isEndedByClient, endUs = 0 }) => {
    // Only the user can end a durable subscription, and a simulated user does so only when the workload says so.
    if (facts.guarantees.to === 'subscribed') return isEndedByClient || !facts.clientsResubscribe;
    return isEndedByClient && endUs <= deadlineOf(miss, facts);
  });
  if (ended !== undefined) return ended.endSeq;
  if (miss.skippedSeq !== never) return undefined;
  return miss.receivers.find(({ state }) => state === 'leaving' || state === 'left')?.leavingSeq;
}

function overlaps({ startSeq, endSeq }: Interval, fromSeq: number, untilSeq: number): boolean {
  return endSeq > fromSeq && startSeq < untilSeq;
}

function deadlineOf({ message }: Pick<DeliveryPath, 'message'>, { faults, latencyLimitUs }: Facts): number {
  return faults.holds.deadlineUs(message.committedUs ?? message.sentUs ?? never, latencyLimitUs);
}

/** Returns the receivers that need to get the message only if they were subscribed when it was sent. */
function subscribersOf({ receivers }: Miss, { guarantees: { to, delivery } }: Facts): readonly Receiver[] {
  if (to === 'subscribed' || to === 'connected') return receivers;
  return delivery === 'at-most-once' ? receivers.filter(({ subscriptions }) => subscriptions.length > 0) : [];
}

/**
 * Returns the event at which the receiver must have been subscribed in order to expect the message. Normally that is
 * the send. If the log files have no common clock, the send time is unknown to the receiver. The result is then the
 * event after the receiver got an earlier message from the same sender, or -1 if it got none.
 */
function expectedFrom(message: MessageRecord, receiver: Receiver, { happensBefore }: Facts): number {
  if (happensBefore === undefined || message.sender === receiver.node) return message.sentSeq;
  for (let each = message.previousOfSender; each !== undefined; each = each.previousOfSender) {
    const deliveredSeq = receiver.deliveries.get(each);
    if (deliveredSeq !== undefined) return deliveredSeq + 1;
  }
  return -1;
}

function isUnsubscribed(miss: Miss, facts: Facts): boolean {
  const subscribers = subscribersOf(miss, facts);
  const wasSubscribed = (receiver: Receiver) => {
    const seq = expectedFrom(miss.message, receiver, facts);
    return receiver.wasSubscribed(seq, seq);
  };
  return subscribers.length > 0 && !subscribers.some(wasSubscribed);
}

function hasNeverSubscribed(miss: Miss, facts: Facts): boolean {
  const isSilent = ({ node, hasListened }: Receiver) => !hasListened && !miss.message.room.senders.has(node);
  const isSilentMember = (receiver: Receiver) => receiver.state === 'member' && isSilent(receiver);
  return isUnsubscribed(miss, facts) && miss.receivers.every(isSilentMember);
}

/** Returns the subscriptions that were open when the message was sent, and ended before a later message arrived. */
function brokenSubscriptions(miss: Miss, facts: Facts) {
  return subscribersOf(miss, facts).flatMap((receiver) => {
    const seq = expectedFrom(miss.message, receiver, facts);
    const subscription = receiver.subscriptionBefore(seq);
    if (subscription === undefined) return [];
    const isBroken = seq <= subscription.endSeq && subscription.endSeq < miss.skippedSeq;
    return isBroken ? subscription : [];
  });
}

/** Returns the broken subscriptions that ended before the message was due. */
function endedInFlight(miss: Miss, facts: Facts) {
  return brokenSubscriptions(miss, facts).filter(({ endUs = 0 }) => endUs <= deadlineOf(miss, facts));
}

/** Finds a fault that can lose the message, unless the message's route is known to have recovered from that fault. */
function findLoss(miss: Miss, { faults }: Facts, filter: (fault: Fault) => boolean): Fault | undefined {
  const isCandidate = (fault: Fault) => !fault.onlyDelays && filter(fault);
  return faults.find(miss, (fault) => isCandidate(fault) && !faults.hasRecovered(miss, fault));
}

/**
 * Finds a jump of a server's clock that made age-based retention delete the message early. The jump only counts if the
 * message was not already overdue, and the receiver had not already skipped it.
 */
function findExpiry(miss: Miss, { faults, timeOf }: Facts): Fault | undefined {
  const { skippedSeq: seq, message } = miss;
  const step = faults.findEarlyExpiry(miss, { seq, atUs: seq === never ? undefined : timeOf(seq) });
  if (step === undefined) return undefined;
  return faults.isOverdue(miss, message.sentUs, step.startUs) ? undefined : step;
}

/** Finds a fault that may have ended the receiver's subscription. The client may notice that long after the fault. */
function findSubscriptionFault(miss: Miss, facts: Facts): Fault | undefined {
  const broken = brokenSubscriptions(miss, facts);
  if (broken.length === 0) return undefined;
  const deadlineUs = deadlineOf(miss, facts);
  return facts.faults.find(miss, (fault) => {
    const { scope, onlyDelays, startUs = 0 } = fault;
    if (scope === 'client' && !miss.receivers.some(({ node }) => facts.faults.hits(fault, node))) return false;
    if (onlyDelays || startUs > deadlineUs) return false;
    return broken.some(({ startSeq }) => overlaps(fault, startSeq, miss.skippedSeq));
  });
}

/**
 * Under `to: connected`, finds a fault that justifies the missing message. If the client reports its subscriptions,
 * only a server fault or a fault that ended the subscription counts. If it does not, any fault that can lose the
 * message counts.
 */
function findBrokenConnection(miss: Miss, facts: Facts): Fault | undefined {
  const deadlineUs = deadlineOf(miss, facts);
  const isReported = miss.receivers.some(({ subscriptions }) => subscriptions.length > 0);
  const beginsInTime = ({ startSeq, startUs = 0 }: Fault) => startSeq < miss.skippedSeq && startUs <= deadlineUs;
  const isOfServers = ({ scope }: Fault) => scope === 'crash' || scope === 'server';
  const mayStayUnreported = (fault: Fault) => !isReported || isOfServers(fault);
  const isCause = (fault: Fault) => beginsInTime(fault) && mayStayUnreported(fault);
  return findLoss(miss, facts, isCause) ?? findSubscriptionFault(miss, facts);
}

/**
 * Finds the fault that explains why a message was never acknowledged. Even a fault that only delays packets explains a
 * timeout, if the sender was waiting at the time. A fault after the timeout can count too:
 *
 * 1. c1 sends m1, and gives up. A server still holds m1 in memory.
 * 2. The server crashes. That explains why nobody gets m1.
 * 3. But if m2 of c1 had arrived more than the latency limit before the crash, m1 was already lost.
 */
function findFailedSend(miss: Miss, facts: Facts): Fault | undefined {
  const { sentSeq, wasUnknown, outcomeUs = never } = miss.message;
  const loss = findLoss(miss, facts, ({ startUs = 0 }) => !isSuperseded(miss.message, startUs - facts.latencyLimitUs));
  if (loss !== undefined || !wasUnknown) return loss;
  return facts.faults.find(miss, ({ endSeq, startUs = 0 }) => endSeq > sentSeq && startUs <= outcomeUs);
}

function isSuperseded({ room, index, sender, outcomeUs = never }: MessageRecord, byUs: number): boolean {
  const hasArrived = ({ sender: other, arrivedUs = never }: MessageRecord) => other === sender && arrivedUs < byUs;
  return outcomeUs < byUs && room.messages.slice(index + 1).some(hasArrived);
}

/**
 * Finds an earlier fault that the sender could not notice before this send:
 *
 * 1. A server loses power, and boots. c1 is idle, so its connection still looks open.
 * 2. An hour later, c1 sends m1 and m2. Both fail, within the latency limit of each other.
 * 3. A minute later, m3 fails too. c1 has had time to reconnect by then, so the loss of m3 is a violation.
 */
function findUnnoticedFault(miss: Miss, { faults, latencyLimitUs }: Facts): Fault | undefined {
  const { sentSeq, sentUs = 0 } = miss.message;
  let earlier = miss.message.previousInOutbox;
  const isJustNow = ({ outcomeUs = 0 }: MessageRecord) => outcomeUs > sentUs - latencyLimitUs;
  while (earlier !== undefined && isJustNow(earlier)) earlier = earlier.previousInOutbox;
  const triedSeq = earlier?.sentSeq ?? -1;
  const endsBetweenAttempts = ({ endSeq }: Fault) => triedSeq < endSeq && endSeq < sentSeq;
  const isUnnoticed = (fault: Fault) => endsBetweenAttempts(fault) && !faults.hasRecovered(miss, fault);
  return faults.on(miss).find((fault) => !fault.onlyDelays && isUnnoticed(fault));
}

function couldFaultExempt(miss: Miss, facts: Facts): boolean {
  const { to, delivery, persisted } = facts.guarantees;
  if (isUnacknowledged(miss) || delivery === 'at-most-once') return true;
  const mayBeForgotten = !facts.isCrashStop || miss.message.firstReceiver === undefined;
  if (to !== 'connected') return !persisted && mayBeForgotten;
  return (
    miss.receivers.some(({ subscriptions }) => subscriptions.length === 0) ||
    brokenSubscriptions(miss, facts).length > 0
  );
}
