/** The oracle for **no-stale-reads**. Each check follows the sentence of the definition that it implements. */
import { type HistoryView, same } from './history-view.ts';

/** Every violation, in a sentence. */
export function* noStaleReadsBreaches(view: HistoryView): Generator<string> {
  // What nobody asked for has no beginning, and answers nothing.
  for (const { node, read, room, at } of view.of('readStarted')) {
    if (view.askedRead(node, read, at)?.operation.room !== room) yield `read ${read} began unasked`;
  }
  for (const { node, read, from, items, head, at } of view.of('readReturned')) {
    const asked = view.askedRead(node, read, at);
    if (asked === undefined) {
      yield `read ${read} returned unasked`;
      continue;
    }
    const { room } = asked.operation;
    const start = view.of('readStarted').find((each) => each.node === node && each.read === read && each.at < at);
    const begun = start?.at ?? asked.at;
    // "a read's head is at least the highest position acknowledged, delivered or read anywhere before it began"
    const seen = Math.max(0, ...seenBefore(view, room, begun, at));
    if (head < seen) yield `read ${read} says that ${room} ends at ${head}; ${seen} was seen before it began`;
    // "its items equal `L(r)`"
    for (const [index, message] of items.entries()) {
      const fixed = view.fixed(room, from + index);
      const isFixed = fixed !== undefined && fixed.at < at;
      if (isFixed && same(fixed.message, message)) continue;
      yield `read ${read} brought at ${room}#${from + index} what does not stand there`;
    }
  }
}

function seenBefore(view: HistoryView, room: string, by: number, returned: number): readonly number[] {
  const delivered = view.deliveredInPlace(room).filter((each) => each.at < by);
  const acknowledged = view
    .of('outcome')
    .filter((each) => each.room === room && each.at < by && each.outcome === 'acknowledged');
  const earlier = view
    .of('readReturned')
    .filter(({ node, read, at }) => at < by && view.askedRead(node, read, at)?.operation.room === room);
  return [
    ...delivered.map(({ position }) => position),
    // Of a message that is not applied yet, it is only known that it follows the applied ones.
    ...acknowledged.map(({ messageId }) =>
      Math.min(view.positionOf(room, messageId) ?? 0, view.length(room, returned) + 1),
    ),
    ...earlier.map(({ from, items, head }) => Math.max(head, items.length > 0 ? from + items.length - 1 : 0)),
  ];
}
