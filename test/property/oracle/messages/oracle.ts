/** The rules of src/checker/README.md for single deliveries, stated over all pairs of messages and clients. */
import type { HistoryEvent } from '../../../../src/checker/index.ts';
import { Expected } from '../expected.ts';
import { type Exemption, exemptionsOfMiss, exemptionsOfRepeat, exemptionsOfUnread, type Miss } from './exemptions.ts';
import { handlerErrors, recentFaults } from './faults.ts';
import { isCatchingUp, judgeWait } from './latency.ts';
import { orderOf } from './order.ts';
import { latencyLimitUs } from './system.ts';
import { before, type Event, end, type Message, type Session, type Setting, type View, viewOf } from './view.ts';

type Order = ReturnType<typeof orderOf>;

/** Causes come before their consequences. */
export function expectedOf(events: readonly HistoryEvent[], setting: Setting): Expected {
  const view = viewOf(events, setting);
  const expected = new Expected();
  const order = orderOf(
    view,
    view.messages.flatMap((message) => repairsOf(view, message)),
  );
  for (const { id } of order.inverted) expected.allow('out-of-order', id);
  for (const delivery of view.delivered) {
    if (!view.sessions.some(({ got }) => got.includes(delivery))) expected.add('unexpected', delivery.message);
    if (delivery.content !== 'as sent' && delivery.message !== 'invented') expected.add('altered', delivery.message);
  }
  for (const message of view.messages) {
    if (message.hasBothAnswers || (message.isRejected && exists(message))) expected.add('unexpected', message.id);
    judgeRepeats(view, message, expected);
    judgeRead(view, message, expected);
    judgeMisses(view, message, order, expected);
    judgeDeliveryTimes(view, message, expected);
    judgeOutcome(view, message, expected);
  }
  return expected;
}

const reasonsOf = (exemptions: readonly Exemption[]) => exemptions.map(({ reason }) => reason);

function exists({ arrivals, isRead }: Message): boolean {
  return arrivals.length > 0 || isRead;
}

function judgeRepeats(view: View, { id, arrivals }: Message, expected: Expected): void {
  const { guarantees, sessions } = view;
  const ofQueue = arrivals.toSorted((a, b) => a.seq - b.seq);
  const groups = guarantees.to === 'one' ? [ofQueue] : sessions.flatMap(({ incarnations }) => incarnations);
  const repeats = groups.flatMap((got) => got.filter(({ message }) => message === id).slice(1));
  // One error of a handler excuses one repeat.
  const spent = new Set<number>();
  for (const repeat of repeats.sort((a, b) => a.seq - b.seq)) {
    const error = handlerErrors(view, id, repeat.node).find(
      ({ from }) => from.seq < repeat.seq && !spent.has(from.seq),
    );
    if (error !== undefined) spent.add(error.from.seq);
    const reasons = error ? ['handler-error' as const] : reasonsOf(exemptionsOfRepeat(before(view, repeat), id));
    if (reasons.length === 0) expected.add('duplicated', id);
    else expected.exempt('duplicated', id, reasons);
  }
}

function judgeRead(view: View, message: Message, expected: Expected): void {
  const { history } = view.guarantees;
  const read = view.read ?? view.failedRead;
  if (read === undefined || message.isRead || message.commit === end || history === 'none') return;
  const hasExpired = typeof history === 'object' && read.atUs - message.atUs >= history.ageUs;
  const reasons = hasExpired ? ['retention' as const] : reasonsOf(exemptionsOfUnread(view, message, read));
  if (read === view.failedRead) expected.exempt('lost', message.id, hasExpired ? [] : ['read-failed']);
  else if (reasons.length > 0) expected.exempt('lost', message.id, reasons);
  else {
    expected.add('lost', message.id, 'unexpected');
    // If a crash has erased the message, that does not explain what went wrong before the crash.
    if (view.disturbances.some(({ scope, until }) => scope === 'crash' && until.seq > message.seq))
      expected.doubtCause('lost', message.id);
  }
}

/** The members that never get the message. */
function missesOf(view: View, message: Message, { precedes, isAgreed }: Order): readonly Miss[] {
  const { guarantees, sessions, messages } = view;
  if (guarantees.to === 'one') {
    const working = sessions.filter(({ works }) => works);
    const receivers = working.length > 0 ? working : sessions.slice(-1);
    return message.arrivals.length === 0 && receivers.length > 0 ? [{ message, receivers, skip: end }] : [];
  }
  return sessions.flatMap((session) => {
    if (session.got.some((each) => each.message === message.id)) return [];
    const got = session.got.map((each) => messages.find(({ id }) => id === each.message)!);
    const skip = session.got.find((_, nth) => precedes(message, got[nth]!)) ?? end;
    const isAfterStart = message.seq > session.joinedSeq || (isAgreed && got.some((each) => precedes(each, message)));
    return isAfterStart ? [{ message, receivers: [session], skip }] : [];
  });
}

/** The checker need not name the exemption of a message that was sent outside a membership. */
function isOutside({ message: { seq }, receivers }: Miss): boolean {
  return receivers.some(({ joinedSeq, left }) => seq < joinedSeq || left.seq < seq);
}

/** Nobody needs to get a rejected message, or a probe that the system never accepted. */
function isVoid({ isRejected, isProbe, isAccepted }: Message): boolean {
  return isRejected || (isProbe && !isAccepted);
}

/** The misses for which a run waits at the end of this history. It may still come back into its fault model. */
export function awaitedMisses(view: View, id: string): readonly Miss[] {
  const message = view.messages.find((each) => each.id === id);
  if (message === undefined || isVoid(message)) return [];
  return missesOf(view, message, orderOf(view)).filter(
    (miss) => exemptionsOfMiss({ ...view, outsideModel: [] }, miss).length === 0,
  );
}

function declaredMisses(view: View, { id, declaredLost }: Message): readonly Miss[] {
  return declaredLost === end ? [] : awaitedMisses(before(view, declaredLost), id);
}

/** The finding for a declared loss stays, unless the message was skipped, and turns out to be only slow. */
function isStanding(view: View, message: Message): boolean {
  const misses = declaredMisses(view, message);
  if (misses.every(({ skip }) => skip === end)) return misses.length > 0;
  const [arrival] = lateArrivalsOf(view, message);
  const hasFault = view.disturbances.some(
    ({ kind, from }) =>
      kind !== 'hold' && kind !== 'overload' && message.declaredLost.seq < from.seq && from.seq < (arrival ?? end).seq,
  );
  return misses[0]!.message.commit !== end && (arrival === undefined || hasFault);
}

function lateArrivalsOf({ sessions }: View, { id, declaredLost }: Message): readonly Event[] {
  const firsts = sessions.flatMap(({ got }) => got.find(({ message }) => message === id) ?? []);
  return firsts.filter(({ seq }) => seq > declaredLost.seq).sort((a, b) => a.seq - b.seq);
}

/** The deliveries of a message that is still reported as missing, and so not as out of order. */
function repairsOf(view: View, message: Message): readonly Event[] {
  return isStanding(view, message) ? lateArrivalsOf(view, message) : [];
}

function judgeMisses(view: View, message: Message, order: Order, expected: Expected): void {
  const { id, declaredLost } = message;
  const kind = exists(message) ? 'not-delivered' : 'lost';
  const misses = missesOf(view, message, order);
  if (isVoid(message)) {
    const isRetry = (each: Message) => each.isProbe && each.sender === message.sender && each.seq > message.seq;
    const hasFailed = message.isProbe && view.messages.filter(isRetry).every(isVoid);
    const reasons = ['stuck', ...(view.outsideModel.length > 0 ? ['outside-model' as const] : [])] as const;
    if (hasFailed) expected.allowExemptions(kind, id, reasons);
    const counts = (miss: Miss) =>
      !isOutside(miss) && (!message.isRejected || miss.receivers.some(({ isStuck }) => isStuck));
    if (hasFailed && misses.some(counts)) expected.exempt(kind, id, reasons);
    return;
  }
  if (order.isAgreed && mayLeaveGap(view, message)) expected.allow(kind, id);
  const declared = declaredMisses(view, message);
  const hasWaited = ({ receivers }: Miss) =>
    declared.some((each) => view.guarantees.to === 'one' || each.receivers[0]!.joinedSeq === receivers[0]!.joinedSeq);
  const judged = misses
    .map((miss) => (hasWaited(miss) && declaredLost.seq < miss.skip.seq ? { ...miss, skip: declaredLost } : miss))
    .map((miss) => ({ miss, exemptions: exemptionsOfMiss(view, miss) }));
  if (judged.some(({ exemptions }) => exemptions.length === 0)) addMissing(message, exists(message), expected);
  else if (isStanding(view, message)) addMissing(declared[0]!.message, declared[0]!.message.isAccepted, expected);
  for (const { miss, exemptions } of judged) if (exemptions.length > 0) judgeExempted(view, miss, exemptions, expected);
}

/** Two members have got different messages, so one of them has skipped one, whichever comes first. */
function mayLeaveGap({ guarantees, sessions, messages }: View, message: Message): boolean {
  const has = ({ got }: Session, { id }: Message) => got.some((each) => each.message === id);
  const hasOnly = (one: Message, other: Message) => sessions.some((each) => has(each, one) && !has(each, other));
  if (guarantees.to !== 'members' || !guarantees.persisted) return false;
  return messages.some((other) => hasOnly(message, other) && hasOnly(other, message));
}

function addMissing({ id, isAccepted, abandonedSeq }: Message, isKept: boolean, expected: Expected): void {
  if (isKept) expected.add('not-delivered', id, 'lost', 'unexpected');
  else expected.add(!isAccepted && abandonedSeq !== end.seq ? 'send-failed' : 'lost', id, 'unexpected');
}

const reasonsOfDelays = ['delayed', 'unknown-fault', 'outside-model'] as const;
const causesOfDelays = ['out-of-order', 'lost', 'send-failed', 'not-delivered', 'unexpected'] as const;

/** Adds the exemptions that the message had before one of these began. */
function withEarlier(view: View, miss: Miss, exemptions: readonly Exemption[]): readonly Exemption[] {
  const starts = new Set(exemptions.flatMap(({ from }) => from ?? []).filter(({ seq }) => seq < miss.skip.seq));
  const all = [...exemptions];
  for (const skip of starts) {
    const earlier = exemptionsOfMiss(view, { ...miss, skip });
    all.push(...earlier);
    for (const { from = end } of earlier) if (from.seq < skip.seq) starts.add(from);
  }
  return all;
}

/** An exemption does not cover the time before it. In an unfinished history, the wait lasts until the last event. */
function judgeExempted(view: View, miss: Miss, exemptions: readonly Exemption[], expected: Expected): void {
  const { message, receivers } = miss;
  const { id } = message;
  const kind = exists(message) ? 'not-delivered' : 'lost';
  const all = withEarlier(view, miss, exemptions);
  const starts = all.flatMap(({ from }) => from ?? []).sort((a, b) => a.seq - b.seq);
  const isStuckProbe = message.isProbe && receivers.some(({ isStuck }) => isStuck);
  const reasons = isStuckProbe ? ['stuck' as const] : reasonsOf(all);
  const isOpen = view.setting.deadline !== 'none' && reasonsOf(exemptions).includes('unfinished');
  const until = starts[0] ?? (isOpen ? (view.events.at(-1) as Event) : undefined);
  const wait = until !== undefined && message.isAccepted ? judgeWait(view, miss, until) : [];
  if (until !== undefined) expected.allowExemptions('late', id, reasonsOfDelays);
  // A handler error shows that the message has arrived, so it may be late although an earlier fault allows its loss.
  const arrival = all.find(({ reason }) => reason === 'handler-error')?.from;
  const mayBeLate = arrival !== undefined && arrival !== until && typeof judgeWait(view, miss, arrival) === 'string';
  if (typeof wait !== 'string') {
    if (mayBeLate) expected.allow('late', id);
    if (isOutside(miss) || mayBeLate) expected.allowExemptions(kind, id, reasons);
    else expected.exempt(kind, id, reasons);
    return;
  }
  // An exemption without a start, such as a fault that the history may lack, can cover the whole wait.
  const mayBeCovered = all.some(({ from, reason }) => from === undefined && reason !== 'unfinished');
  const mayBeBacklog = wait === 'overdue' && isCatchingUp(view, miss, until!);
  const isOutsideModel = receivers.some(({ node }) => view.outsideModel.includes(node));
  if (mayBeCovered || mayBeBacklog || isOutsideModel) {
    expected.allow('late', id);
    expected.allowExemptions(kind, id, reasons);
  } else expected.add('late', id, ...causesOfDelays);
}

function judgeDeliveryTimes(view: View, { id, atUs, commit, arrivals }: Message, expected: Expected): void {
  for (const [nth, { node, got }] of view.sessions.entries()) {
    const first = got.find(({ message }) => message === id);
    if (first === undefined || first.seq < commit.seq || first.atUs <= atUs + latencyLimitUs) continue;
    if (view.guarantees.to === 'one' && arrivals.some(({ seq }) => seq < first.seq)) continue;
    const earlier = before(view, first);
    // The delivery itself shows that the system has accepted the message.
    const message = { ...earlier.messages.find((each) => each.id === id)!, isAccepted: true };
    const route = { message, receivers: [earlier.sessions[nth]!] };
    const wait = judgeWait(earlier, route, first);
    const isDoubt = typeof wait !== 'string' && reasonsOf(wait).includes('unknown-fault');
    if (isDoubt && isCatchingUp(earlier, route, first)) expected.exempt('late', id, ['unknown-fault', 'delayed']);
    else if (typeof wait !== 'string') expected.exempt('late', id, reasonsOf(wait));
    else if (wait === 'overdue' && isCatchingUp(earlier, route, first)) {
      expected.allow('late', id);
      expected.allowExemptions('late', id, reasonsOfDelays);
    } else if (earlier.outsideModel.includes(node)) expected.exempt('late', id, ['outside-model']);
    else expected.add('late', id, ...causesOfDelays);
  }
}

/** A delivery replaces the acknowledgement after a fault, and for a sender that never reports one. */
function judgeOutcome(view: View, message: Message, expected: Expected): void {
  const { allowsMissedMessages, sessions, messages, setting } = view;
  const { id, sender, process, outcomes, isProbe } = message;
  const isWaiting = message.hasLivingSender && sessions.some(({ node, works }) => works && node === sender);
  if (allowsMissedMessages || !setting.isFinished || !setting.sendersNeedOutcomes) return;
  if (!isWaiting || outcomes.length > 0 || isProbe) return;
  const getsAcknowledgements = messages.some((each) => each.process === process && each.isAcknowledged);
  const isHit = recentFaults(view, { message, receivers: [] }, 'loses').length > 0;
  if (message.commit !== end && (isHit || !getsAcknowledgements)) return;
  if (view.outsideModel.includes(sender!)) expected.exempt('unresolved', id, ['outside-model']);
  else expected.add('unresolved', id, 'lost', 'not-delivered', 'unexpected');
}
