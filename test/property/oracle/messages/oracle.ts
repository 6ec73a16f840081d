/** The rules of src/checker/README.md, stated over all pairs of messages and clients. */
import type { FindingKind } from '../../../../src/contract/index.ts';
import {
  earlierOfSender,
  faultsOn,
  isOverdue,
  lastingFaults,
  mayLast,
  passedBefore,
  type Route,
  recentFaults,
} from './faults.ts';
import { latencyLimitUs } from './system.ts';
import { end, type Fault, type Message, type Session, type View } from './view.ts';

/** `skippedSeq`: from this event on, the message can no longer come in order. Later faults explain nothing. */
type Miss = Route & { readonly skippedSeq: number };

type HistoryPosition = typeof end;
type Relation = (a: Message, b: Message) => boolean;

/**
 * The messages of each kind of finding, without follow-up errors. `out-of-order` has both messages of each inversion.
 */
export function expectedFindings(view: View): Partial<Record<FindingKind, readonly string[]>> {
  const { guarantees, messages, sessions, delivered, read } = view;
  const ids = (test: (message: Message) => boolean, ...causes: string[][]) =>
    messages.filter((each) => test(each) && !causes.flat().includes(each.id)).map(({ id }) => id);
  const unexpected = [
    ...delivered.filter((each) => !sessions.some(({ got }) => got.includes(each))).map(({ message }) => message),
    ...ids((message) => message.isRejected && exists(view, message)),
  ];
  const sequences = sequencesOf(view);
  const isSeenBefore = (a: Message, b: Message, until = end.seq) =>
    sequences.some((times) => (times.get(a.id) ?? end.seq) < (times.get(b.id) ?? -1) && times.get(b.id)! < until);
  const seenOrder = guarantees.order.includes('total') ? closure(messages, isSeenBefore) : () => false;
  const isInverted: Relation = (a, b) =>
    ((mustPrecede(view, a, b) || seenOrder(a, b)) && isSeenBefore(b, a)) ||
    (isSentFirst(view, a, b) && isSeenBefore(b, a, a.abandonedSeq));
  const inverted = ids((a) => messages.some((b) => isInverted(a, b) || isInverted(b, a)));
  const hasAgreedOrder = guarantees.order.includes('total') && inverted.length === 0;
  const precedes = closure(messages, (a, b) => mustPrecede(view, a, b) || (hasAgreedOrder && seenOrder(a, b)));
  const misses = messages.flatMap((message) => missesOf(view, message, precedes, hasAgreedOrder));
  const missed = new Set(misses.filter((miss) => !isExempted(view, miss)).map(({ message }) => message));
  const isLate = (message: Message) =>
    sessions.some((session) => isDeliveredLate(view, message, session)) ||
    misses.some((miss) => miss.message === message && isExemptedLate(view, miss));
  const isGone = (message: Message) =>
    read?.includes(message.id) === false &&
    message.commit !== end &&
    !view.allowsMissedMessages &&
    !view.faults.some((fault) => mayErase(view, message, fault));
  const lost = ids((message) => isGone(message) || (missed.has(message) && !exists(view, message)), unexpected);
  const undelivered = ids((message) => missed.has(message), lost, unexpected);
  const findings = {
    unexpected,
    lost,
    'not-delivered': undelivered,
    'out-of-order': inverted,
    duplicated: ids((message) => isDuplicated(view, message)),
    altered: ids(({ id }) => delivered.some(({ message, content }) => message === id && content !== 'as sent')),
    late: ids(isLate, lost, undelivered, unexpected),
    unresolved: ids((message) => isUnresolved(view, message), lost, undelivered, unexpected),
  };
  return Object.fromEntries(
    Object.entries(findings).flatMap(([kind, found]) => (found.length > 0 ? [[kind, [...new Set(found)].sort()]] : [])),
  );
}

/**
 * The messages with an unknown outcome, or none, that a member lacks and that the guarantees would otherwise require at it.
 * They are `undecided` if their sender got them.
 */
export function expectedUncertain(view: View): { readonly undecided: number; readonly tolerated: number } {
  const uncertain = view.messages.filter((message) =>
    missesOf(view, message, (a, b) => mustPrecede(view, a, b), false).some(
      (miss) => isUncertain(view, miss) && releasesOf(view, miss).length === 0,
    ),
  );
  const undecided = uncertain.filter(({ isEchoed }) => isEchoed).length;
  return { undecided, tolerated: uncertain.length - undecided };
}

function exists({ read }: View, { id, arrivals }: Message): boolean {
  return arrivals.length > 0 || read?.includes(id) === true;
}

function isDuplicated({ guarantees, sessions }: View, { id, arrivals }: Message): boolean {
  if (guarantees.delivery === 'at-least-once') return false;
  const groups = guarantees.to === 'one' ? [arrivals] : sessions.flatMap(({ incarnations }) => incarnations);
  return groups.some((got) => got.filter(({ message }) => message === id).length > 1);
}

/**
 * Times of first deliveries: of the read, of each incarnation, and of the messages that a member must get in any
 * incarnation.
 */
function sequencesOf(view: View): readonly ReadonlyMap<string, number>[] {
  const { guarantees, sessions, messages, allowsMissedMessages, read = [] } = view;
  const lists = sessions.flatMap((session) => {
    const { got, incarnations, joinedSeq } = session;
    const isExpected = ({ message: id, seq }: Session['got'][number]) => {
      const message = messages.find((each) => each.id === id)!;
      return guarantees.to === 'subscribed' ? isSubscriber(view, message, session, seq) : message.seq > joinedSeq;
    };
    const isOrdered = (each: Session['got'][number]) =>
      incarnations[0]!.includes(each) || (!allowsMissedMessages && isExpected(each));
    return [...incarnations, got.filter(isOrdered)];
  });
  const lastOfAll = read.map((message, nth) => ({ message, seq: 1e9 + nth }));
  return [lastOfAll, ...lists].map((got) => new Map(got.map(({ message, seq }) => [message, seq] as const).reverse()));
}

function isSentFirst({ guarantees }: View, a: Message, b: Message): boolean {
  return guarantees.order.includes('per-sender') && a.process === b.process && a.seq < b.seq;
}

function mustPrecede(view: View, a: Message, b: Message): boolean {
  return (
    (isSentFirst(view, a, b) && a.abandonedSeq === end.seq) ||
    (view.guarantees.order.includes('real-time') && a.commit.seq < b.seq)
  );
}

function closure(messages: readonly Message[], relation: Relation): Relation {
  const later = new Map(messages.map((a) => [a, new Set(messages.filter((b) => relation(a, b)))]));
  for (const set of later.values()) for (const b of set) for (const c of later.get(b)!) set.add(c);
  return (a, b) => later.get(a)!.has(b);
}

/** The members that never get the message. */
function missesOf(view: View, message: Message, precedes: Relation, hasAgreedOrder: boolean): readonly Miss[] {
  const { guarantees, sessions, messages } = view;
  if (message.isRejected) return [];
  if (guarantees.to === 'one') {
    const receivers = sessions.filter(({ stays }) => stays);
    return message.arrivals.length === 0 ? [{ message, receivers, skippedSeq: end.seq }] : [];
  }
  return sessions.flatMap((session) => {
    if (session.got.some((each) => each.message === message.id)) return [];
    const got = session.got.map((each) => messages.find(({ id }) => id === each.message)!);
    const skip = session.got.find((_, nth) => precedes(message, got[nth]!));
    const isAfterStart =
      message.seq > session.joinedSeq || (hasAgreedOrder && got.some((each) => precedes(each, message)));
    return isAfterStart ? [{ message, receivers: [session], skippedSeq: (skip ?? end).seq }] : [];
  });
}

function isExempted(view: View, miss: Miss): boolean {
  return releasesOf(view, miss).length > 0 || isUncertain(view, miss) || isFirstAttempt(view, miss);
}

/** Nothing shows that the system has the message, and a fault may have hit it. */
function isUncertain(view: View, miss: Miss): boolean {
  return miss.message.commit === end && lastingFaults(view, miss).length > 0;
}

/** The sender gave up the message, and no earlier attempt could have shown it an old fault. */
function isFirstAttempt(view: View, miss: Miss): boolean {
  const { message } = miss;
  if (message.commit !== end || message.abandonedSeq === end.seq) return false;
  const attempts = earlierOfSender(view, message).filter(({ outcomes }) =>
    outcomes.every(({ atUs }) => atUs <= message.atUs - latencyLimitUs),
  );
  return faultsOn(view, miss)
    .filter(({ until }) => until.seq < message.seq && attempts.every(({ seq }) => seq < until.seq))
    .some((fault) => mayLast(view, miss, fault));
}

/** The events from which the guarantees no longer require the message. */
function releasesOf(view: View, miss: Miss): readonly HistoryPosition[] {
  const { delivery, to } = view.guarantees;
  const { message, receivers, skippedSeq } = miss;
  const reporting = receivers.filter(({ subscriptions }) => subscriptions.length > 0);
  const needsSubscription =
    to === 'subscribed' || to === 'connected' || (delivery === 'at-most-once' && reporting.length > 0);
  if (needsSubscription && !receivers.some((each) => isSubscriber(view, message, each, message.seq))) return [message];
  const breaksConnection = ({ scope, from }: Fault) =>
    to === 'connected' && from.atUs <= deadlineOf(message) && (reporting.length === 0 || scope === 'crash');
  const faults = [
    ...lastingFaults(view, miss).filter((fault) => delivery === 'at-most-once' || breaksConnection(fault)),
    ...recentFaults(view, miss).filter((fault) => to !== 'connected' && mayErase(view, message, fault)),
  ];
  return [
    ...receivers.map(({ left }) => left),
    ...faults.map(({ from }) => from),
    ...(needsSubscription ? subscriptionEnds(view, miss) : []),
  ].filter(({ seq }) => seq < skippedSeq);
}

/** A durable subscription may end at any time. Another must end before the deadline, or a fault must hit it by then. */
function subscriptionEnds(view: View, miss: Miss): readonly HistoryPosition[] {
  const { message, receivers, skippedSeq } = miss;
  const { to, delivery } = view.guarantees;
  const faults = recentFaults(view, miss)
    .filter(({ from }) => from.atUs <= deadlineOf(message) && (to === 'connected' || delivery === 'at-most-once'))
    .filter(({ scope, node }) => scope !== 'client' || receivers.some((each) => each.node === node));
  return receivers
    .flatMap(({ subscriptions }) => subscriptions)
    .filter(({ from, until }) => from.seq < message.seq && message.seq < until.seq && until.seq < skippedSeq)
    .flatMap(({ from, until }) => [
      ...(to === 'subscribed' || until.atUs <= deadlineOf(message) ? [until] : []),
      ...faults.filter((fault) => fault.until.seq > from.seq).map((fault) => fault.from),
    ]);
}

function deadlineOf(message: Message): number {
  return (message.commit === end ? message : message.commit).atUs + latencyLimitUs;
}

function isSubscriber(view: View, message: Message, session: Session, untilSeq: number): boolean {
  if (session.subscriptions.length === 0) return passedBefore(view, message, session).length > 0;
  return session.subscriptions.some(({ from, until }) => from.seq < message.seq && until.seq >= untilSeq);
}

function mayErase({ guarantees }: View, message: Message, { scope, until }: Fault): boolean {
  return !guarantees.persisted && scope === 'crash' && until.seq > message.seq;
}

function isDeliveredLate(view: View, message: Message, session: Session): boolean {
  const first = session.got.find((each) => each.message === message.id);
  return (
    first !== undefined && message.commit.seq <= first.seq && isLateAt(view, { message, receivers: [session] }, first)
  );
}

/** An exemption does not cover the time before it. */
function isExemptedLate(view: View, miss: Miss): boolean {
  const [first] = releasesOf(view, miss).toSorted((a, b) => a.seq - b.seq);
  const hasTakenEffect = miss.message.commit !== end || view.read?.includes(miss.message.id) === true;
  return first !== undefined && hasTakenEffect && isLateAt(view, miss, first);
}

/** A fault exempts a delay if it began within the latency limit. In a queue, it may have hit any consumer. */
function isLateAt(view: View, route: Route, { seq, atUs }: HistoryPosition): boolean {
  const { message, receivers } = route;
  const limitUs = message.atUs + latencyLimitUs;
  if (atUs <= limitUs || receivers.every(({ joinedSeq }) => message.seq < joinedSeq)) return false;
  const consumers = view.sessions.filter(({ joinedSeq }) => joinedSeq < seq);
  const whole = view.guarantees.to === 'one' ? { message, receivers: consumers } : route;
  const isDelayed = recentFaults(view, whole).some((fault) => {
    const isOfConsumer = fault.scope === 'client' && fault.node !== message.sender;
    return fault.from.atUs <= limitUs && mayLast(view, isOfConsumer ? whole : route, fault);
  });
  return !isDelayed || isOverdue(view, whole, atUs - latencyLimitUs);
}

function isUnresolved(view: View, message: Message): boolean {
  const { allowsMissedMessages, sessions, messages } = view;
  const isWaiting = message.hasLivingSender && sessions.some(({ node, stays }) => stays && node === message.sender);
  if (allowsMissedMessages || !isWaiting || message.outcomes.length > 0) return false;
  const getsAcknowledgements = messages.some(
    ({ process, outcomes }) =>
      process === message.process && outcomes.some(({ outcome }) => outcome === 'acknowledged'),
  );
  return (
    message.commit === end || (recentFaults(view, { message, receivers: [] }).length === 0 && getsAcknowledgements)
  );
}
