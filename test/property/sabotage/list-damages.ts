/** Damages the lists of one client, from the list on in which a message settles, or from a later one. */
import type { EventOf, HistoryEvent } from '../../../src/checker/index.ts';
import { altered, type Damage, Facts } from './damages.ts';
import type { Recording } from './recordings.ts';

type Listed = EventOf<'listed'>;
type Entries = Listed['entries'];

/** Each gets a list and the index of the message. */
const edits: Readonly<Record<string, (list: Entries, index: number) => Entries>> = {
  drop: (list, index) => list.toSpliced(index, 1),
  vanish: (list, index) => list.toSpliced(index, 1),
  'stay pending': (list, index) => list.with(index, { ...list[index]!, isPending: true }),
  alter: (list, index) => list.with(index, altered(list[index]!)),
  silence: (list, index) => list.slice(0, index),
  repeat: (list, index) => [...list, list[index]!],
  'repeat as pending': (list, index) => [...list, { ...list[index]!, isPending: true }],
  'swap to the bottom': (list, index) => [...list.toSpliced(index, 1), list[index]!],
};

export const kindsOfListDamage = Object.keys(edits);

/** Each change becomes a whole list, of at most this length. The deliveries beside the lists say nothing new. */
export function withWholeLists({ scenario, events }: Recording, length?: number): Recording {
  const lists = new Map<number, Entries>();
  const whole = events.flatMap((event): HistoryEvent | [] => {
    if (event.type !== 'listed') return event;
    const old = lists.get(event.node) ?? [];
    const list = [...old.slice(0, event.keptAbove), ...event.entries, ...old.slice(old.length - event.keptBelow)];
    lists.set(event.node, list);
    const isFromStart = event.isFromStart && length === undefined;
    return { ...event, keptAbove: 0, entries: list.slice(-(length ?? 0)), keptBelow: 0, isFromStart };
  });
  return { scenario, events: whole };
}

export function damagesOfLists(recording: Recording): Damage[] {
  const facts = new Facts(recording);
  const events = recording.events.filter(({ type }) => type !== 'delivered');
  return facts.deliveries.flatMap((delivery) => {
    const { node, message, seq } = delivery;
    const sent = facts.sendingOf(delivery);
    const own = facts.deliveries.filter((each) => each.node === node);
    const isEnclosed = own.some((each) => each.seq < sent.seq && facts.sendingOf(each).node === sent.node);
    const later = own.find((each) => facts.sendingOf(each).seq > seq && facts.sendingOf(each).node === sent.node);
    if (sent.isProbe || !isEnclosed || later === undefined) return [];
    const isFar = facts.isFar(sent, later);
    return Object.entries(edits).map(([kind, edit]) => {
      const fromSeq = kind === 'vanish' ? facts.sendingOf(later).seq : sent.seq;
      const damage = (event: HistoryEvent): HistoryEvent => {
        if (event.type !== 'listed' || event.node !== node || event.seq < fromSeq) return event;
        const index = event.entries.findIndex((entry) => entry.message === message && !entry.isPending);
        return index < 0 ? event : { ...event, entries: edit(event.entries, index) };
      };
      return { kind, place: `${message} at node ${node}`, isFar, mustBeFound: isFar, apply: () => events.map(damage) };
    });
  });
}
