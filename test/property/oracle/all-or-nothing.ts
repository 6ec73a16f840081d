/** The oracle for **all-or-nothing**. Each check follows the sentence of the definition that it implements. */
import type { RoomId } from '../../../src/contract/index.ts';
import { type HistoryView, same } from './history-view.ts';

/** Every violation, in a sentence. */
export function* allOrNothingBreaches(view: HistoryView): Generator<string> {
  yield* beforeDurable(view);
  yield* strangers(view);
  for (const room of view.rooms) {
    yield* unapplied(view, room);
    yield* undelivered(view, room);
  }
}

/**
 * "nothing is applied, acknowledged or delivered that is not *durable*"; "not durable but acknowledged is
 * persisted's check; not durable but applied or delivered is all-or-nothing's"
 */
function* beforeDurable(view: HistoryView): Generator<string> {
  if (!view.hasDisks) return;
  for (const { kind, node, message, at } of [...view.of('applied'), ...view.of('delivered')]) {
    if (view.wasDurable(message.id, at)) continue;
    yield `${view.name(node)} ${kind} ${message.id} before it was durable`;
  }
}

/** "Member at p: joined at a position < p, left at one ≥ p. … allowed until the leave's position" */
function* strangers(view: HistoryView): Generator<string> {
  for (const { node, room, position, at } of view.of('delivered')) {
    if (view.isMember(room, node, position, at)) continue;
    yield `${view.name(node)} delivered ${room}#${position} and is no member there`;
  }
}

/**
 * "what anyone delivered, even one that then crashed, every voter of the room's shard that the
 * heal covers has applied (or covered by a snapshot)"
 *
 * Who has applied a position has applied those below it, or ordered objects.
 */
function* unapplied(view: HistoryView, room: RoomId): Generator<string> {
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

/** Every member gets each message of the log that is expected at it. */
function* undelivered(view: HistoryView, room: RoomId): Generator<string> {
  for (let position = view.length(room); position > 0; position--) {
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
