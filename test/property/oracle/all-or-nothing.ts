/** The oracle for **all-or-nothing**. Each check follows the sentence of the definition that it implements. */
import type { RoomId } from '../../../src/contract/index.ts';
import { type HistoryView, same } from './history-view.ts';

/** Every contract violation, in a sentence. */
export function* allOrNothingBreaches(view: HistoryView): Generator<string> {
  yield* beforeDurable(view);
  yield* refused(view);
  yield* strangers(view);
  // "within a bound of virtual time everything due must have arrived"
  if (view.first('overdue') === Number.POSITIVE_INFINITY) return;
  for (const room of view.rooms) {
    yield* unapplied(view, room);
    yield* undelivered(view, room);
  }
}

/**
 * "nothing is applied, accepted or delivered that is not *durable*"; "not durable but accepted is
 * persisted's check; not durable but applied or delivered is all-or-nothing's"
 */
function* beforeDurable(view: HistoryView): Generator<string> {
  if (!view.hasDisks) return;
  for (const { kind, node, message, at } of [...view.of('applied'), ...view.of('delivered')]) {
    if (view.wasDurable(message.id, at)) continue;
    yield `${view.name(node)} ${kind} ${message.id} before it was durable`;
  }
}

/** "refused messages are never delivered"; "`refused` only if it provably never commits" */
function* refused(view: HistoryView): Generator<string> {
  for (const { messageId, room, outcome } of view.of('outcome')) {
    if (outcome !== 'refused') continue;
    const placed = [...view.of('delivered'), ...view.of('applied')];
    const isPlaced = placed.some((each) => each.room === room && each.message.id === messageId);
    const isAccepted = view.of('outcome').some((each) => each.messageId === messageId && each.outcome === 'accepted');
    if (isPlaced || isAccepted) yield `${messageId} was refused, and stands or was accepted`;
  }
}

/** "Member at p: joined at a position < p, left at one ≥ p. … allowed until the leave's position" */
function* strangers(view: HistoryView): Generator<string> {
  for (const { node, room, position, at } of view.of('delivered')) {
    if (view.isMember(room, node, position, at)) continue;
    // Where joins are not reported, each client that requested a join may have joined.
    const asked = view.asked('join').some((ask) => ask.node === node && ask.operation.room === room && ask.at < at);
    const end = view.isDeleted(room, at) ? view.deletion(room)?.position : undefined;
    if (!view.observes('memberJoined') && asked && position <= (end ?? position)) continue;
    yield `${view.name(node)} delivered ${room}#${position} and is no member there`;
  }
  // What a store held counts as delivered.
  for (const { node, room, at } of view.cursors) {
    for (const fixed of view.sequence(room)) {
      if (!view.resumedTo(room, node, fixed, at + 1)) continue;
      if (view.intervalAt(room, node, fixed.position, at) === undefined) continue;
      if (view.isMember(room, node, fixed.position, at)) continue;
      yield `${view.name(node)} had delivered ${room}#${fixed.position} and is no member there`;
    }
  }
}

/**
 * "what anyone delivered, even one that then crashed, every voter of the room's shard that the
 * heal covers has applied (or covered by a snapshot)"
 *
 * Who has applied a position has applied those below it, or ordered objects.
 */
function* unapplied(view: HistoryView, room: RoomId): Generator<string> {
  // Nobody is to hold on to a room that is deleted.
  if (!view.observes('applied') || view.isDeleted(room, view.first('overdue'))) return;
  const reach = deliveredUpTo(view, room);
  const covered = view.voters.filter((voter) => !view.of('retired').some(({ node }) => node === voter));
  for (const voter of covered) {
    const applied = view
      .of('applied')
      .filter(({ position, message }) => same(view.fixed(room, position)?.message ?? message, message));
    const reports = [...applied, ...view.restores].filter((each) => each.node === voter && each.room === room);
    if (reports.some(({ position }) => position >= reach)) continue;
    if (reach > 0) yield `${view.name(voter)} has not applied ${room}#${reach}`;
  }
}

/**
 * "what anyone delivered … every member at that position that is due it delivers"
 *
 * Who delivers a position stands for those below it, or ordered objects.
 */
function* undelivered(view: HistoryView, room: RoomId): Generator<string> {
  for (let position = deliveredUpTo(view, room); position > 0; position--) {
    for (const client of view.clients) {
      if (!view.lacks(room, client, position)) continue;
      yield `${view.name(client)} never delivered ${room}#${position}`;
    }
  }
}

/** The highest position that anyone delivered. */
function deliveredUpTo(view: HistoryView, room: RoomId): number {
  return Math.max(
    0,
    ...view
      .of('delivered')
      .filter((each) => each.room === room)
      .map(({ position }) => position),
  );
}
