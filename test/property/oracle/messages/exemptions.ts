/** All reasons that excuse a missing, unread or repeated message. The checker may give any one of them. */
import type { ExemptionReason } from '../../../../src/checker/messages/exemptions.ts';
import {
  afterHolds,
  clientsOn,
  earlierOfSender,
  endsInTime,
  faultsOn,
  handlerErrors,
  isOverdue,
  isOwnExit,
  lossyFaults,
  mayLast,
  passedBefore,
  type Route,
  recentFaults,
  serversOf,
} from './faults.ts';
import { latencyLimitUs } from './system.ts';
import { end, type Fault, type Message, type Position, type Session, type View } from './view.ts';

/** `skip`: from this event on, the message can no longer come in order. Later faults explain nothing. */
export type Miss = Route & { readonly skip: Position };

export interface Exemption {
  readonly reason: ExemptionReason;
  /** The event from which the guarantees no longer require the message, if there is one. */
  readonly from?: Position;
}

export function exemptionsOfMiss(view: View, miss: Miss): readonly Exemption[] {
  return [ofMembership, ofGuarantees, ofSubscription, ofFailedSend, ofExcusedFailure, ofUnknowns].flatMap((rules) =>
    rules(view, miss),
  );
}

function when(applies: boolean, reason: ExemptionReason): readonly Exemption[] {
  return applies ? [{ reason }] : [];
}

export function byFaults(view: View, message: Message, reason: ExemptionReason, faults: readonly Fault[]) {
  return faults.map((fault): Exemption => {
    if (isOwnExit(view, fault) && message.isAccepted) return { reason: 'own-exit' };
    if (!view.setting.hasTimes && fault.until.seq < message.seq) return { reason: 'no-times' };
    return { reason, from: fault.from };
  });
}

function ofMembership({ guarantees, setting }: View, { message, receivers, skip }: Miss): readonly Exemption[] {
  const isAwaited = skip === end;
  const leaves = receivers.map(({ left }) => left).filter(({ seq }) => seq < skip.seq);
  const isReceiver = (node: number) => receivers.some((each) => each.node === node);
  return [
    ...when(
      message.exemptNodes.some((node) => guarantees.to === 'one' || isReceiver(node)),
      'exempt',
    ),
    ...leaves.map(byLeave),
    ...when(isAwaited && receivers.some(({ isStuck }) => isStuck), 'stuck'),
    ...when(isAwaited && setting.isFinished && setting.outsideModel.some(isReceiver), 'outside-model'),
  ];
}

function byLeave(from: Session['left']): Exemption {
  return { reason: from.type === 'joined' ? 'rejoined' : 'left', from };
}

/** The losses that a weaker guarantee allows after a fault. */
function ofGuarantees(view: View, miss: Miss): readonly Exemption[] {
  const { to, delivery } = view.guarantees;
  const { message, receivers, skip } = miss;
  const lossy = lossyFaults(view, miss).filter(({ from }) => from.seq < skip.seq);
  const isReported = receivers.some(({ subscriptions }) => subscriptions.length > 0);
  const mayDisconnect = ({ scope, from }: Fault) =>
    from.atUs <= deadlineOf(view, message) && (!isReported || scope === 'crash' || scope === 'server');
  const crashes = recentFaults(view, miss).filter(
    (fault) => fault.from.seq < skip.seq && mayErase(view, message, fault),
  );
  const steps = expiringSteps(view, miss, skip).filter(({ from }) => !isOverdue(view, miss, from.atUs));
  return [
    ...byFaults(view, message, 'not-connected', to === 'connected' ? lossy.filter(mayDisconnect) : []),
    ...byFaults(view, message, 'not-persisted', to === 'connected' ? [] : crashes),
    ...byFaults(view, message, 'at-most-once', delivery === 'at-most-once' ? lossy : []),
    ...byFaults(view, message, 'clock-step', steps),
    ...byFaults(view, message, 'handler-error', handlerErrors(view, message.id, receivers[0]!.node)),
  ];
}

function mayErase({ guarantees }: View, message: Message, { scope, until }: Fault): boolean {
  return !guarantees.persisted && scope === 'crash' && until.seq > message.seq;
}

/** A history has at most one step, which goes forward. It ages a message that a clock without the step has stamped. */
function expiringSteps(view: View, route: Route, until: Position): readonly Fault[] {
  const { history } = view.guarantees;
  const { message } = route;
  if (typeof history !== 'object' || !view.setting.hasTimes) return [];
  const hasOtherClock = view.contacts.length > 0 && serversOf(view, clientsOn(route)).size > 1;
  return faultsOn(view, route).filter(({ from, stepUs = 0 }) => {
    const ageUs = Math.max(0, (until === end ? from : until).atUs - message.atUs);
    const isAged = from.seq < until.seq && (from.seq > message.seq || hasOtherClock);
    return isAged && ageUs < history.ageUs && ageUs + stepUs >= history.ageUs;
  });
}

function deadlineOf(view: View, message: Message): number {
  return afterHolds(view, (message.commit === end ? message : message.commit).atUs, latencyLimitUs);
}

/** The receivers that must get only the messages of their subscriptions. */
function subscribersOf({ guarantees: { to, delivery } }: View, { receivers }: Miss): readonly Session[] {
  if (to === 'subscribed' || to === 'connected') return receivers;
  return receivers.filter(({ subscriptions }) => delivery === 'at-most-once' && subscriptions.length > 0);
}

export function isSubscriber(view: View, message: Message, session: Session, untilSeq = message.seq): boolean {
  if (session.subscriptions.length === 0) return passedBefore(view, message, session).length > 0;
  return session.subscriptions.some(({ from, until }) => from.seq < message.seq && until.seq >= untilSeq);
}

function brokenSubscriptions(view: View, miss: Miss) {
  const { message, skip } = miss;
  return subscribersOf(view, miss)
    .flatMap(({ subscriptions }) => subscriptions)
    .filter(({ from, until }) => from.seq < message.seq && message.seq < until.seq && until.seq < skip.seq);
}

/** A durable subscription may end at any time. Another must end before the deadline, or a fault must hit it by then. */
function ofSubscription(view: View, miss: Miss): readonly Exemption[] {
  const { message, receivers, skip } = miss;
  const { to, delivery } = view.guarantees;
  const subscribers = subscribersOf(view, miss);
  if (subscribers.length > 0 && !subscribers.some((each) => isSubscriber(view, message, each))) {
    const isSilent = ({ works, got, subscriptions, isProducer }: Session) =>
      works && got.length + subscriptions.length === 0 && !isProducer;
    return [{ reason: receivers.every(isSilent) ? 'never-subscribed' : 'not-subscribed', from: message }];
  }
  const faults = recentFaults(view, miss)
    .filter(({ from, onlyDelays }) => !onlyDelays && from.atUs <= deadlineOf(view, message) && from.seq < skip.seq)
    .filter(({ scope, node }) => scope !== 'client' || receivers.some((each) => each.node === node));
  return brokenSubscriptions(view, miss).flatMap(({ from, until }) => {
    const causes = faults.filter((fault) => fault.until.seq > from.seq);
    const isInTime = until.atUs <= deadlineOf(view, message);
    const isOfClient = ['left', 'joined', 'restarted'].includes(until.type);
    const hasLeft = to === 'subscribed' || (isInTime && isOfClient);
    const hasReconnected = receivers.some(({ node }) => followsFailedSend(view, node, until));
    const withoutFault = hasReconnected ? when(true, 'reconnected') : when(!message.mayBeRefused, 'connection-ended');
    return [
      ...(hasLeft ? [byLeave(until)] : []),
      ...(!hasLeft && isInTime && causes.length === 0 ? withoutFault : []),
      ...byFaults(view, message, 'not-connected', to === 'connected' ? causes : []),
      ...byFaults(view, message, 'at-most-once', delivery === 'at-most-once' ? causes : []),
    ];
  });
}

/** Nothing shows that the system has the message, and a fault may have hit it. */
function ofFailedSend(view: View, miss: Miss): readonly Exemption[] {
  const { message } = miss;
  if (message.isAccepted) return [];
  const isAbandoned = message.abandonedSeq !== end.seq;
  const outcomeUs = (message.outcomes.at(-1) ?? end).atUs;
  // A server may still hold an abandoned message, until a later one of its sender has passed.
  const later = view.messages.filter(({ sender, seq }) => sender === message.sender && seq > message.seq);
  const passedUs = Math.min(...later.flatMap(({ arrivals }) => arrivals.map(({ atUs }) => atUs)));
  const isHeld = ({ from }: Fault) => from.atUs - latencyLimitUs <= Math.max(outcomeUs, passedUs);
  const delays = ({ from, until }: Fault) => isAbandoned && until.seq > message.seq && from.atUs <= outcomeUs;
  const causes = [...lossyFaults(view, miss).filter(isHeld), ...recentFaults(view, miss).filter(delays)];
  const reportsAcknowledgements = view.messages.some((each) => each.sender === message.sender && each.isAcknowledged);
  const mayBeAccepted = message.isEchoed && !reportsAcknowledgements;
  if (mayBeAccepted && (causes.length > 0 || !view.setting.listsAllFaults)) return [{ reason: 'echo' }];
  if (causes.length > 0) return byFaults(view, message, 'unacknowledged', causes);
  return byFaults(view, message, 'first-attempt', isAbandoned ? unnoticedFaults(view, miss) : []);
}

const refusalUs = 1_000_000;

function ofExcusedFailure(view: View, { message }: Miss): readonly Exemption[] {
  const isGivenUp = !message.isAccepted && message.abandonedSeq !== end.seq;
  return isGivenUp ? excusedFailuresOf(view, message) : [];
}

/** The failures of a send that need no fault: refusals of a load or a size, and any failure during a hold. */
function excusedFailuresOf(view: View, message: Message) {
  const givingUps = message.outcomes.filter(({ outcome }) => outcome === 'unknown');
  const refusals = [...message.refusals, ...givingUps.filter(({ atUs }) => atUs - message.atUs <= refusalUs)];
  return [
    ...refusals.filter((at) => mayRefuse(view, message, at)).map((at) => ({ reason: 'refused', at }) as const),
    ...[...message.refusals, ...givingUps]
      .filter((at) => isHeldBy(view, message, at))
      .map((at) => ({ reason: 'contention', at }) as const),
  ];
}

/** The message itself may be refused, or may have shared a pipeline with such a message. */
function mayRefuse({ messages }: View, message: Message, at: Position): boolean {
  const last = messages.findLast((each) => each.sender === message.sender && each.mayBeRefused && each.seq < at.seq);
  if (last === undefined) return false;
  const answer = last.outcomes.findLast(({ seq }) => seq < at.seq);
  const hasJustFailed = answer !== undefined && answer.outcome !== 'acknowledged' && answer.atUs >= at.atUs - refusalUs;
  return last.seq >= message.seq || hasJustFailed;
}

/** Whether the client may have closed its connection at this event, because of an excused failure of its own. */
function followsFailedSend(view: View, node: number, until: Position): boolean {
  return view.messages
    .filter(({ sender, seq }) => sender === node && seq < until.seq)
    .flatMap((message) => excusedFailuresOf(view, message))
    .some(({ at }) => until.atUs <= at.atUs + refusalUs);
}

/** Whether a hold was active between the send and this event. */
function isHeldBy({ holds }: View, message: Message, { seq }: Position): boolean {
  return holds.some(({ from, until }) => from.seq < seq && until.seq > message.seq);
}

/** The old faults that no earlier attempt could have shown to the sender. */
function unnoticedFaults(view: View, miss: Miss): readonly Fault[] {
  const { message } = miss;
  const attempts = earlierOfSender(view, message).filter(
    ({ outcomes }) => (outcomes.at(-1)?.atUs ?? 0) <= message.atUs - latencyLimitUs,
  );
  return faultsOn(view, miss)
    .filter(({ until }) => until.seq < message.seq && attempts.every(({ seq }) => seq < until.seq))
    .filter((fault) => !fault.onlyDelays && mayLast(view, miss, fault));
}

/** The history lacks faults, or its end. */
function ofUnknowns(view: View, miss: Miss): readonly Exemption[] {
  const { guarantees, setting } = view;
  const { message, receivers, skip } = miss;
  const mayBeDisconnected =
    receivers.some(({ subscriptions }) => subscriptions.length === 0) || brokenSubscriptions(view, miss).length > 0;
  const mayBeLost = guarantees.to === 'connected' ? mayBeDisconnected : !guarantees.persisted;
  const needsOnlyFault = !message.isAccepted || guarantees.delivery === 'at-most-once' || mayBeLost;
  const mayBeRejected = !message.isAccepted && message.outcomes.length === 0;
  return [
    ...when(!setting.listsAllFaults && needsOnlyFault, 'faults-unknown'),
    ...when(!setting.isFinished && (skip === end || mayBeRejected), 'unfinished'),
  ];
}

/** For a message that the final read lacks, although the claimed history has it. */
export function exemptionsOfUnread(view: View, message: Message, read: Position): readonly Exemption[] {
  const route = { message, receivers: [] };
  const crashes = faultsOn(view, route).filter((fault) => mayErase(view, message, fault));
  return [
    ...when(expiringSteps(view, route, read).length > 0, 'clock-step'),
    ...byFaults(view, message, 'not-persisted', crashes),
    ...when(!view.guarantees.persisted && !view.setting.listsAllFaults, 'faults-unknown'),
  ];
}

/** For a message that is delivered again right after the history `view`. */
export function exemptionsOfRepeat(view: View, id: string, client: number): readonly Exemption[] {
  const { guarantees, sessions, restarts } = view;
  const message = view.messages.find((each) => each.id === id)!;
  const holders = sessions.filter(({ got }) => got.some((each) => each.message === id));
  const hasQuit = ({ node, left, subscriptions }: Session) =>
    left.seq !== end.seq ||
    restarts.some((each) => each.node === node && each.seq > message.seq) ||
    subscriptions.some(({ until }) => until.seq > message.seq && followsFailedSend(view, node, until));
  if (handlerErrors(view, id, client).length > 0) return [{ reason: 'handler-error' }];
  if (guarantees.delivery !== 'at-least-once') return [];
  if (guarantees.to !== 'one' || message.abandonedSeq !== end.seq || holders.some(hasQuit))
    return [{ reason: 'at-least-once' }];
  const route = { message, receivers: sessions.filter(({ isProducer }) => !isProducer) };
  const faults = faultsOn(view, route)
    .filter((fault) => fault.message === undefined)
    .filter((fault) => fault.stepUs !== undefined || (endsInTime(fault, message) && mayLast(view, route, fault)));
  return [...byFaults(view, message, 'at-least-once', faults), ...when(!view.setting.listsAllFaults, 'faults-unknown')];
}
