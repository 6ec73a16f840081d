/** The same history from clients that report lists. Each appends its deliveries, and keeps only the newest. */
import type { EventOf, HistoryEvent } from '../../../../src/checker/index.ts';
import { room } from './system.ts';

export function asLists(events: readonly HistoryEvent[], length = Number.POSITIVE_INFINITY): readonly HistoryEvent[] {
  const lists = new Map<number, EventOf<'listed'>['entries']>();
  const show = (node: number, entries: EventOf<'listed'>['entries'], { seq, atUs }: HistoryEvent): HistoryEvent => {
    lists.set(node, entries);
    return { type: 'listed', node, room, keptAbove: 0, entries, keptBelow: 0, isFromStart: false, seq, atUs };
  };
  return events.flatMap((event) => {
    if (event.type === 'left') return [event, show(event.node, [], event)];
    if (event.type === 'restarted')
      return [event, show(event.node, (event.isDurable && lists.get(event.node)) || [], event)];
    if (event.type !== 'delivered') return event;
    const { node, message, content } = event;
    const shown = show(
      node,
      [...(lists.get(node) ?? []), { message, content, isPending: false }].slice(-length),
      event,
    );
    // A run reports the delivery too. Only this tells a non-member from a final reader.
    return [{ ...shown, room: event.room }, event];
  });
}
