/** The oracle for **ordered**. Each check follows the sentence of the definition that it implements. */
import type { NodeId, RoomId } from '../../../src/contract/index.ts';
import { type HistoryView, same } from './history-view.ts';

/** Every violation, in a sentence. */
export function* orderedBreaches(view: HistoryView): Generator<string> {
  yield* appliedInTurn(view);
  yield* appliedAsFixed(view);
  for (const room of view.rooms) {
    for (const client of view.clients) yield* deliveredInTurn(view, room, client);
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
  }
}

/** "and match `L(r)` in message id and digest" */
function* appliedAsFixed(view: HistoryView): Generator<string> {
  for (const { node, room, position, message } of view.of('applied')) {
    const fixed = view.fixed(room, position);
    const sent = view.asked('broadcast').find(({ operation }) => operation.message.id === message.id);
    if (!same(fixed!.message, message) || !same(sent!.operation.message, message)) {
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
      // A replay may leave out a message that retention has removed.
      const hadBefore =
        deliveries.some((each) => each.position === skipped && each.at < at) ||
        view.isTruncated(room, client, skipped, at);
      if (hadBefore && skipped <= view.length(room, at) - view.setup.retention) continue;
      yield `${view.name(client)} delivered ${room}#${position} without ${skipped}`;
    }
    if (position <= last && !reached.includes(position)) {
      yield `${view.name(client)} delivered ${room}#${position} behind ${last}`;
    }
  }
}
