/** The oracle for **exactly-once**. Each check follows the sentence of the definition that it implements. */
import { type HistoryView, same } from './history-view.ts';

/** Every contract violation, in a sentence. */
export function* exactlyOnceBreaches(view: HistoryView): Generator<string> {
  for (const room of view.rooms) {
    for (const { position, message } of view.sequence(room)) {
      // "a message id stands at most once in `L(r)`"
      const first = view.positionOf(room, message.id);
      if (first !== position) yield `${message.id} stands at ${room}#${first} and ${position}`;
    }
  }
  // Who applies or delivers a message says that it stands there.
  for (const { room, message, at } of [...view.of('applied'), ...view.of('delivered')]) {
    const { id: messageId } = message;
    // "only if it was broadcast there"
    const begun = view
      .of('broadcast')
      .filter((each) => each.room === room && each.messageId === messageId && each.at < at);
    if (begun.length === 0) yield `${messageId} stands in ${room} and was not broadcast there`;
    // "bytes unchanged"
    const asks = view.asked('broadcast').map(({ operation }) => operation);
    const asked = asks.find((each) => each.room === room && each.message.id === messageId);
    if (asked !== undefined && !same(asked.message, message)) yield `${messageId} stands with other bytes`;
  }
  yield* deliveredOnce(view);
  yield* effectiveOnce(view);
  yield* deletedOnce(view);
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

/**
 * "the room is deleted behind `position`, its last message"; "an operator asked for it"; every replica
 * reports the same, again after each restart
 */
function* deletedOnce(view: HistoryView): Generator<string> {
  for (const { node, room, position, at } of view.of('roomDeleted')) {
    if (!view.mayDelete(room, at)) yield `${view.name(node)} has ${room} deleted, which nobody asked for`;
    const deletion = view.deletion(room);
    if (deletion === undefined || deletion.at > at) yield `${room} was deleted behind ${position}, and ends elsewhere`;
    else if (deletion.position !== position) yield `${room} was deleted behind ${deletion.position} and ${position}`;
  }
}
