/** The oracle for **persisted**. Each check follows the sentence of the definition that it implements. */
import type { RoomId } from '../../../src/contract/index.ts';
import { type HistoryView, same } from './history-view.ts';

/** Every violation, in a sentence. */
export function* persistedBreaches(view: HistoryView): Generator<string> {
  // "what was applied, acknowledged or delivered was durable by then"; "not durable but acknowledged is persisted's check"
  for (const { messageId, outcome, at } of view.of('outcome')) {
    if (outcome !== 'acknowledged' || !view.hasDisks || view.wasDurable(messageId, at)) continue;
    yield `${messageId} was acknowledged before it was durable`;
  }
  yield* gone(view);
  for (const room of view.rooms) yield* readBack(view, room);
  yield* stored(view);
}

/** "bytes unchanged", on disks too: what the log of a replica still has of what stands in `L(r)`. */
function* stored(view: HistoryView): Generator<string> {
  const changes = [...view.of('writes'), ...view.of('votes'), ...view.of('cuts'), ...view.of('snapshots')];
  for (const replica of view.hasDisks ? view.replicas : []) {
    let log: (typeof changes)[number][] = [];
    let forgotten = 0;
    for (const change of changes.filter(({ node }) => node === replica).sort((a, b) => a.at - b.at)) {
      if (change.kind === 'cuts') log = log.slice(0, change.index - 1);
      else if (change.kind === 'snapshots') forgotten = change.index;
      else log.push(change);
    }
    for (const entry of log.slice(forgotten)) {
      if (entry.kind !== 'writes') continue;
      const { room, message } = entry;
      const fixed = view.fixed(room, view.positionOf(room, message.id) ?? 0);
      if (fixed === undefined || same(fixed.message, message)) continue;
      yield `${view.name(replica)} stores other bytes of ${message.id}`;
    }
  }
}

/**
 * "what was applied, acknowledged or delivered … stays in `L(r)`"
 *
 * What was delivered and never stood there is a matter of all-or-nothing, as is what was delivered
 * and not durable.
 */
function* gone(view: HistoryView): Generator<string> {
  for (const { room, messageId, outcome } of view.of('outcome')) {
    if (outcome !== 'acknowledged' || view.positionOf(room, messageId) !== undefined) continue;
    yield `${messageId} was acknowledged and stands nowhere`;
  }
}

/**
 * "at settle every room is read back, from the oldest position that the scenario's retention
 * keeps, byte-identical, at the same positions"
 *
 * A read-back is one that was asked for at settle. One that is never answered leaves the room
 * stuck, which is not a property's to say.
 */
function* readBack(view: HistoryView, room: RoomId): Generator<string> {
  const settled = view.first('settled');
  const asked = view.asked('read').filter(({ operation, at }) => operation.room === room && at > settled);
  const pages = view
    .of('readReturned')
    .filter(({ node, read, at }) => asked.some((ask) => ask === view.askedRead(node, read, at)));
  const items = pages.flatMap(({ from, items }) =>
    items.map((message, index) => ({ position: from + index, message })),
  );
  for (const { position, message } of items) {
    const fixed = view.fixed(room, position);
    if (fixed !== undefined && same(fixed.message, message)) continue;
    yield `${room}#${position} is read back otherwise`;
  }
  if (pages.length === 0 || pages.length < asked.length) return;
  const length = view.length(room);
  for (let position = Math.max(1, length - view.setup.retention + 1); position <= length; position++) {
    if (!items.some((item) => item.position === position)) yield `${room}#${position} is not read back`;
  }
}
