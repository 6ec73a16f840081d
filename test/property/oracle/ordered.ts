/** The oracle for **ordered**. Each check follows the sentence of the definition that it implements. */
import type { MessageId, NodeId, RoomId } from '../../../src/contract/index.ts';
import { type HistoryView, same } from './history-view.ts';

/** Every contract violation, in a sentence. */
export function* orderedBreaches(view: HistoryView): Generator<string> {
  yield* appliedInTurn(view);
  yield* appliedAsFixed(view);
  for (const room of view.rooms) {
    for (const client of view.clients) yield* deliveredInTurn(view, room, client);
    yield* senderOrder(view, room);
    yield* realTimeOrder(view, room);
  }
}

/**
 * "Each replica's `applied` positions are consecutive in an incarnation, from 1 (`restored` may
 * come at any time and moves the next to restored + 1)"; "everything up to `position`" is what some
 * replica has applied.
 */
function* appliedInTurn(view: HistoryView): Generator<string> {
  for (const restored of view.of('restored')) {
    if (view.restores.includes(restored)) continue;
    yield `${view.name(restored.node)} restored ${restored.room}#${restored.position}, which nobody had applied`;
  }
  const reports = [...view.of('applied'), ...view.restores].sort((a, b) => a.at - b.at);
  for (const { kind, node, room, position, at } of reports) {
    if (kind === 'restored') continue;
    const incarnation = view.incarnation(node, at);
    const former = reports.findLast(
      (report) =>
        report.node === node &&
        report.room === room &&
        report.at < at &&
        view.incarnation(node, report.at) === incarnation,
    );
    const expected = (former?.position ?? 0) + 1;
    if (position !== expected) yield `${view.name(node)} applied ${room}#${position} instead of ${expected}`;
    // "nothing more stands in it"
    const end = view.deletion(room);
    if (end !== undefined && end.at < at && position > end.position) {
      yield `${view.name(node)} applied ${room}#${position}, and ${room} was deleted behind ${end.position}`;
    }
  }
}

/** "and match `L(r)` in message id and digest" */
function* appliedAsFixed(view: HistoryView): Generator<string> {
  for (const { node, room, position, message } of view.of('applied')) {
    const fixed = view.fixed(room, position);
    if (fixed !== undefined && !same(fixed.message, message)) {
      yield `${view.name(node)} applied something else at ${room}#${position}`;
    }
  }
}

/**
 * "each client's deliveries within a membership interval are consecutive positions of `L(r)`, the
 * first no later than its last + 1 (last counts per interval, beginning at the join's position,
 * and for a volatile client per incarnation), except over a `truncated` range all of which was
 * beyond the scenario's retention at that moment"
 *
 * Positions of `L(r)` and memberships are those that were reported by then. A delivery that
 * repeats an earlier one is a matter of exactly-once.
 */
function* deliveredInTurn(view: HistoryView, room: RoomId, client: NodeId): Generator<string> {
  const deliveries = view.of('delivered').filter((delivery) => delivery.node === client && delivery.room === room);
  for (const { position, message, at } of deliveries) {
    const interval = view.intervalAt(room, client, position, at);
    if (interval === undefined) continue;
    const fixed = view.fixed(room, position);
    if (fixed === undefined || fixed.at > at || !same(fixed.message, message)) {
      yield `${view.name(client)} delivered at ${room}#${position} what does not stand there`;
    }
    const incarnation = view.incarnation(client, at);
    // A volatile client forgets what it was told in an earlier life.
    const boots = view.of('booted').filter(({ node }) => node === client);
    const since = view.isDurable(client) ? 0 : (boots[incarnation - 1]?.at ?? 0);
    const counts = deliveries.filter(
      (former) =>
        former.at < at &&
        (view.isDurable(client) || view.incarnation(client, former.at) === incarnation) &&
        view.intervalAt(room, client, former.position, former.at) !== undefined,
    );
    const resumed = view.sequence(room).filter((each) => view.resumedTo(room, client, each, at));
    const isWithin = (each: number) => interval.after < each && each <= interval.until;
    const reached = [...counts, ...resumed].map((each) => each.position).filter(isWithin);
    const last = Math.max(interval.after, ...reached);
    for (let skipped = last + 1; skipped < position; skipped++) {
      if (view.isTruncated(room, client, skipped, at, since)) continue;
      yield `${view.name(client)} delivered ${room}#${position} without ${skipped}`;
    }
    if (position <= last && !reached.includes(position)) {
      yield `${view.name(client)} delivered ${room}#${position} behind ${last}`;
    }
  }
}

/**
 * "messages of one sender incarnation keep the order of their first broadcasts"
 *
 * What stood before it was broadcast, or in another room, is a matter of exactly-once.
 */
function* senderOrder(view: HistoryView, room: RoomId): Generator<string> {
  const begun = view.of('broadcast').filter((broadcast) => broadcast.room === room);
  for (const early of begun) {
    for (const late of begun) {
      if (early.at >= late.at || early.node !== late.node || early.messageId === late.messageId) continue;
      if (view.incarnation(early.node, early.at) !== view.incarnation(late.node, late.at)) continue;
      const before = placeOf(view, room, early);
      const behind = placeOf(view, room, late);
      if (before !== undefined && behind !== undefined && before > behind) {
        yield `${late.messageId} stands before ${early.messageId}, which its sender broadcast first`;
      }
    }
  }
}

/** "a broadcast that begins after position p was delivered or accepted gets a position after p" */
function* realTimeOrder(view: HistoryView, room: RoomId): Generator<string> {
  const accepted = view
    .of('outcome')
    .filter((outcome) => outcome.room === room && outcome.outcome === 'accepted')
    .map(({ messageId, at }) => ({ messageId, at, position: view.positionOf(room, messageId) ?? 0 }));
  const delivered = view
    .deliveredInPlace(room)
    .map(({ message, at, position }) => ({ messageId: message.id, at, position }));
  const seen = [...delivered, ...accepted];
  for (const begun of view.of('broadcast')) {
    if (begun.room !== room) continue;
    const { messageId, at } = begun;
    const position = placeOf(view, room, begun) ?? Number.POSITIVE_INFINITY;
    const bound = Math.max(
      0,
      ...seen.filter((each) => each.at < at && each.messageId !== messageId).map((each) => each.position),
    );
    if (position <= bound) yield `${messageId} stands at ${room}#${position}, and was begun after ${bound} was seen`;
  }
}

/** Where a message stands that was fixed after it was broadcast. */
function placeOf(
  view: HistoryView,
  room: RoomId,
  { messageId, at }: { messageId: MessageId; at: number },
): number | undefined {
  return view.sequence(room).find((fixed) => fixed.message.id === messageId && fixed.at > at)?.position;
}
