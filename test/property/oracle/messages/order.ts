/** The order that the guarantees demand of each pair of messages, and the pairs that a client got the other way round. */
import { isSubscriber } from './exemptions.ts';
import { handlerErrors } from './faults.ts';
import { type Event, end, type Message, type View } from './view.ts';

type Relation = (a: Message, b: Message) => boolean;

/** The deliveries in `unordered` have no place in the order. */
export function orderOf(view: View, unordered: readonly Event[] = []) {
  const { guarantees, messages } = view;
  const sequences = sequencesOf(view, unordered);
  const isSeenBefore = (a: Message, b: Message, until = end.seq) =>
    sequences.some((times) => (times.get(a.id) ?? end.seq) < (times.get(b.id) ?? -1) && times.get(b.id)! < until);
  const seenOrder = guarantees.order.includes('total') ? closure(messages, isSeenBefore) : () => false;
  const isInverted: Relation = (a, b) =>
    ((mustPrecede(view, a, b) || seenOrder(a, b)) && isSeenBefore(b, a)) ||
    (isSentFirst(view, a, b) && isSeenBefore(b, a, a.abandonedSeq));
  const inverted = messages.filter((a) => messages.some((b) => isInverted(a, b) || isInverted(b, a)));
  const isAgreed = guarantees.order.includes('total') && inverted.length === 0;
  const precedes = closure(messages, (a, b) => mustPrecede(view, a, b) || (isAgreed && seenOrder(a, b)));
  return { inverted, isAgreed, precedes };
}

/**
 * Times of first deliveries: of the read, of each incarnation, and of the messages that a member must get in any
 * incarnation.
 */
function sequencesOf(view: View, unordered: readonly Event[]): readonly ReadonlyMap<string, number>[] {
  const { guarantees, sessions, messages, allowsMissedMessages, read } = view;
  const lists = sessions.flatMap((session) => {
    const { node, got, incarnations, joinedSeq } = session;
    const isExpected = ({ message: id, seq }: Event<'delivered'>) => {
      const message = messages.find((each) => each.id === id)!;
      if (message.exemptNodes.includes(node)) return false;
      return guarantees.to === 'subscribed' ? isSubscriber(view, message, session, seq) : message.seq > joinedSeq;
    };
    const isOrdered = (each: Event<'delivered'>) =>
      incarnations[0]!.includes(each) || (!allowsMissedMessages && isExpected(each));
    const firsts = got.filter((each) => each === got.find(({ message }) => message === each.message));
    const isRetry = ({ message, seq }: Event<'delivered'>) =>
      handlerErrors(view, message, node).some(({ from }) => from.seq < seq);
    const all = [...incarnations.slice(1), firsts.filter((each) => isOrdered(each) && !unordered.includes(each))];
    return all.map((list) => list.filter((each) => !isRetry(each)));
  });
  // A read that may begin with the retry of an expired message has no order.
  const hasRetries = guarantees.delivery === 'at-least-once' && guarantees.history !== 'all';
  const lastOfAll = (hasRetries ? [] : (read?.items ?? [])).map(({ message }, nth) => ({ message, seq: 1e9 + nth }));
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
