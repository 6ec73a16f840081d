/** The oracle for **exactly-once**. Each check follows the sentence of the definition that it implements. */
import type { HistoryView } from './history-view.ts';

/** Every violation, in a sentence. */
export function* exactlyOnceBreaches(view: HistoryView): Generator<string> {
  for (const room of view.rooms) {
    for (const { position, message } of view.sequence(room)) {
      // "a message id stands at most once in `L(r)`"
      const first = view.positionOf(room, message.id);
      if (first !== position) yield `${message.id} stands at ${room}#${first} and ${position}`;
    }
  }
  yield* deliveredOnce(view);
  yield* effectiveOnce(view);
}

/**
 * "a durable client delivers it once over reconnects and restarts (at boot it reports its cursor;
 * what its synced store holds up to there counts as delivered), a volatile one once per
 * incarnation"
 */
function* deliveredOnce(view: HistoryView): Generator<string> {
  for (const resumed of view.of('resumed')) {
    if (view.cursors.includes(resumed)) continue;
    yield `${view.name(resumed.node)} reports a cursor of ${resumed.room} after deliveries`;
  }
  for (const { node, room, message, at } of view.of('delivered')) {
    const { id: messageId } = message;
    const former = view
      .of('delivered')
      .filter((each) => each.node === node && each.room === room && each.message.id === messageId && each.at < at)
      .some((each) => view.isDurable(node) || view.incarnation(node, each.at) === view.incarnation(node, at));
    const fixed = view.fixed(room, view.positionOf(room, messageId) ?? 0);
    const resumed = fixed !== undefined && view.resumedTo(room, node, fixed, at);
    if (former || resumed) yield `${view.name(node)} delivered ${messageId} again`;
  }
}

/**
 * "a join or leave takes effect at most once per request and only if requested (distinct request
 * and position count, not reports: every replica reports, again after each restart)"
 */
function* effectiveOnce(view: HistoryView): Generator<string> {
  for (const kind of ['memberJoined', 'memberLeft'] as const) {
    const reports = view.of(kind);
    for (const { room, client, request, position, at } of reports) {
      const others = reports.filter((each) => each.request === request && each.position !== position);
      if (others.length > 0) yield `${request} took effect more than once`;
      const asked = view.requested(kind, room, client, request);
      if (asked === undefined || asked >= at) yield `${request} took effect and was not requested`;
      // What took effect at all, did so in its place.
      const changes = view.changes(room, client, at + 1);
      if (changes.every((each) => each.request !== request)) yield `${request} took effect out of its place`;
    }
  }
}
