/** The rules of src/checker/README.md, stated over all pairs of messages and clients. */
import type { FindingKind } from '../../../../src/contract/index.ts';
import { latencyLimitUs } from './system.ts';
import { end, type Fault, type Message, type Session, type View } from './view.ts';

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
    ...ids((message) => message.isRefused && exists(view, message)),
  ];
  const sequences = sequencesOf(view);
  const isSeenBefore = (a: Message, b: Message, until = end.seq) =>
    sequences.some((times) => (times.get(a.id) ?? end.seq) < (times.get(b.id) ?? -1) && times.get(b.id)! < until);
  const seenOrder = guarantees.order === 'total' ? closure(messages, isSeenBefore) : () => false;
  const isInverted: Relation = (a, b) =>
    ((mustPrecede(view, a, b) || seenOrder(a, b)) && isSeenBefore(b, a)) ||
    (isSentFirst(view, a, b) && isSeenBefore(b, a, a.abandonedSeq));
  const inverted = ids((a) => messages.some((b) => isInverted(a, b) || isInverted(b, a)));
  const hasAgreedOrder = guarantees.order === 'total' && inverted.length === 0;
  const precedes = closure(messages, (a, b) => mustPrecede(view, a, b) || (hasAgreedOrder && seenOrder(a, b)));
  const missed = new Set(messages.filter((message) => isMissed(view, message, precedes, hasAgreedOrder)));
  const isGone = (message: Message) =>
    read?.includes(message.id) === false &&
    message.commit !== end &&
    !view.allowsMissedMessages &&
    !isForgotten(view, message, end.seq);
  const lost = ids((message) => isGone(message) || (missed.has(message) && !exists(view, message)), unexpected);
  const undelivered = ids((message) => missed.has(message), lost, unexpected);
  const findings = {
    unexpected,
    lost,
    'not-delivered': followsLoss(view, undelivered, lost) ? [] : undelivered,
    'out-of-order': inverted,
    duplicated: ids((message) => isDuplicated(view, message)),
    altered: ids(({ id }) => delivered.some(({ message, content }) => message === id && content !== 'as sent')),
    late: ids((message) => sessions.some((session) => isLate(view, message, session)), lost, undelivered),
    stuck: ids((message) => isUnresolved(view, message), lost, undelivered, unexpected),
  };
  return Object.fromEntries(
    Object.entries(findings).flatMap(([kind, found]) => (found.length > 0 ? [[kind, [...new Set(found)].sort()]] : [])),
  );
}

/**
 * The messages with an unknown outcome, or none, that a member lacks and that the guarantees would otherwise owe to it.
 * They are `undecided` if their sender got them.
 */
export function expectedUncertain(view: View): { readonly undecided: number; readonly tolerated: number } {
  const { guarantees, messages, sessions } = view;
  const consumers = sessions.filter(({ stays }) => stays);
  const isUncertainJob = (message: Message) =>
    consumers.some((each) => isUncertain(view, message, each)) &&
    !consumers.some((each) => isAllowed(view, message, each, end.seq));
  const uncertain = messages.filter((message) =>
    guarantees.to === 'one'
      ? isUncertainJob(message)
      : sessions.some((session) => {
          if (session.got.some((each) => each.message === message.id) || message.seq < session.joinedSeq) return false;
          const skip = session.got.find((each) =>
            messages.some((other) => other.id === each.message && mustPrecede(view, message, other)),
          );
          if (message.seq > session.leftSeq && skip === undefined) return false;
          return isUncertain(view, message, session) && !isAllowed(view, message, session, (skip ?? end).seq);
        }),
  );
  const undecided = uncertain.filter(({ isEchoed }) => isEchoed).length;
  return { undecided, tolerated: uncertain.length - undecided };
}

/** Whether a crash lies between a delivered message that is lost, and all undelivered ones. */
function followsLoss({ messages, faults }: View, undelivered: readonly string[], lost: readonly string[]): boolean {
  return faults.some(
    ({ scope, from }) =>
      scope === 'crash' &&
      messages.some(({ id, arrivals, commit }) => lost.includes(id) && arrivals.length > 0 && commit.seq < from.seq) &&
      messages.every(({ id, commit }) => !undelivered.includes(id) || commit.seq > from.seq),
  );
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
    const isOwed = ({ message: id, seq }: Session['got'][number]) => {
      const message = messages.find((each) => each.id === id)!;
      return guarantees.to === 'subscribed' ? isSubscriber(view, message, session, seq) : message.seq > joinedSeq;
    };
    const isOrdered = (each: Session['got'][number]) =>
      incarnations[0]!.includes(each) || (!allowsMissedMessages && isOwed(each));
    return [...incarnations, got.filter(isOrdered)];
  });
  const lastOfAll = read.map((message, nth) => ({ message, seq: 1e9 + nth }));
  return [lastOfAll, ...lists].map((got) => new Map(got.map(({ message, seq }) => [message, seq] as const).reverse()));
}

function isSentFirst({ guarantees }: View, a: Message, b: Message): boolean {
  return guarantees.order !== 'none' && a.process === b.process && a.seq < b.seq;
}

function mustPrecede(view: View, a: Message, b: Message): boolean {
  return (
    (isSentFirst(view, a, b) && a.abandonedSeq === end.seq) ||
    (view.guarantees.order === 'total' && a.commit.seq < b.seq)
  );
}

function closure(messages: readonly Message[], relation: Relation): Relation {
  const later = new Map(messages.map((a) => [a, new Set(messages.filter((b) => relation(a, b)))]));
  for (const set of later.values()) for (const b of set) for (const c of later.get(b)!) set.add(c);
  return (a, b) => later.get(a)!.has(b);
}

/** Whether some client is owed the message and never gets it. */
function isMissed(view: View, message: Message, precedes: Relation, hasAgreedOrder: boolean): boolean {
  const { guarantees, sessions, messages } = view;
  if (message.isRefused) return false;
  if (guarantees.to === 'one') {
    return (
      message.arrivals.length === 0 &&
      !sessions.some((session) => session.stays && isExempt(view, message, session, end.seq))
    );
  }
  return sessions.some((session) => {
    if (session.got.some((each) => each.message === message.id)) return false;
    const got = session.got.map((each) => messages.find(({ id }) => id === each.message)!);
    const skip = session.got.find((_, nth) => precedes(message, got[nth]!));
    const isAfterStart =
      message.seq > session.joinedSeq || (hasAgreedOrder && got.some((each) => precedes(each, message)));
    return (
      isAfterStart && (session.stays || skip !== undefined) && !isExempt(view, message, session, (skip ?? end).seq)
    );
  });
}

/** `skippedSeq`: from this event on, the message can no longer come in order. Later faults explain nothing. */
function isExempt(view: View, message: Message, session: Session, skippedSeq: number): boolean {
  return isAllowed(view, message, session, skippedSeq) || isUncertain(view, message, session);
}

/** Nothing shows that the system has the message, and a fault may have hit it. */
function isUncertain(view: View, message: Message, session: Session): boolean {
  return message.commit === end && !message.isRefused && faultsOnPath(view, message, session).length > 0;
}

function isAllowed(view: View, message: Message, session: Session, skippedSeq: number): boolean {
  const { delivery, to } = view.guarantees;
  const earlier = faultsOnPath(view, message, session).filter(({ from }) => from.seq < skippedSeq);
  const isSubscribed = isSubscriber(view, message, session, skippedSeq);
  if (to === 'subscribed' && !isSubscribed) return true;
  if (
    to === 'connected'
      ? !isConnected(view, message, session, earlier, skippedSeq)
      : isForgotten(view, message, skippedSeq)
  )
    return true;
  return delivery === 'at-most-once' && (earlier.length > 0 || (session.subscriptions.length > 0 && !isSubscribed));
}

function isSubscriber(view: View, message: Message, session: Session, untilSeq: number): boolean {
  if (session.subscriptions.length === 0) return passedBefore(view, message, session).length > 0;
  return session.subscriptions.some(({ from, until }) => from.seq < message.seq && until.seq >= untilSeq);
}

function isForgotten({ guarantees, faults }: View, message: Message, skippedSeq: number): boolean {
  return (
    !guarantees.persisted &&
    faults.some(({ scope, from, until }) => scope === 'crash' && until.seq > message.seq && from.seq < skippedSeq)
  );
}

function isConnected(
  view: View,
  message: Message,
  session: Session,
  faults: readonly Fault[],
  skippedSeq: number,
): boolean {
  const deadlineUs = (message.commit === end ? message : message.commit).atUs + latencyLimitUs;
  const inTime = faults.filter(({ from }) => from.atUs <= deadlineUs);
  if (session.subscriptions.length === 0) return inTime.length === 0 && passedBefore(view, message, session).length > 0;
  if (inTime.some(({ scope }) => scope === 'crash' || scope === 'server')) return false;
  return session.subscriptions.some(({ from, until }) => {
    const mayBeBroken = inTime.some(
      (fault) => fault.until.seq > from.seq && (fault.scope === 'network' || fault.node === session.node),
    );
    return from.seq < message.seq && (until.seq >= skippedSeq || (until.atUs >= deadlineUs && !mayBeBroken));
  });
}

/** The messages that reached the client through the system before this one was sent. */
function passedBefore({ messages }: View, message: Message, { got }: Session): readonly Message[] {
  return messages.filter(({ id, arrivals }) =>
    arrivals.some((each) => each.seq < message.seq && each === got.find((first) => first.message === id)),
  );
}

/** A fault lasts until a message that was sent after its end has passed the same way. */
function faultsOnPath(view: View, message: Message, session: Session): readonly Fault[] {
  const passed = passedBefore(view, message, session);
  return view.faults.filter(({ scope, node, until }) => {
    const since = passed.filter(({ seq }) => seq > until.seq);
    if (scope === 'client' && node !== message.sender) return node === session.node && since.length === 0;
    if (scope !== 'client' && message.atUs < until.atUs + latencyLimitUs) return true;
    return !since.some(({ process }) => process === message.process);
  });
}

function isLate(view: View, message: Message, session: Session): boolean {
  const first = session.got.find((each) => each.message === message.id);
  if (first === undefined || !message.arrivals.includes(first) || message.seq < session.joinedSeq) return false;
  return (
    first.atUs - message.atUs > latencyLimitUs &&
    !faultsOnPath(view, message, session).some(({ from }) => from.seq < first.seq)
  );
}

function isUnresolved({ allowsMissedMessages, sessions, messages, faults }: View, message: Message): boolean {
  const isWaiting = message.hasLivingSender && sessions.some(({ node, stays }) => stays && node === message.sender);
  if (allowsMissedMessages || !isWaiting || message.outcomes.length > 0) return false;
  const getsConfirmations = messages.some(
    ({ process, outcomes }) => process === message.process && outcomes.some(({ outcome }) => outcome === 'accepted'),
  );
  return message.commit === end || (faults.length === 0 && getsConfirmations);
}
