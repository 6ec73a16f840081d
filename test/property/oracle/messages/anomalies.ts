/** Bugs to plant in a correct history. Each hits one message, at one client or at all. */
import type { HistoryEvent } from '../../../../src/checker/index.ts';
import type { FindingKind, Guarantees } from '../../../../src/contract/index.ts';
import { latencyLimitUs, recoveryLimitUs } from './system.ts';

export type Events = readonly HistoryEvent[];
export type Delivery = HistoryEvent & { readonly type: 'delivered' };

interface Anomaly {
  plant(events: Events, target: Delivery): Events;
  /** The finding if no fault is near; undefined if the guarantees allow the anomaly. */
  kind(guarantees: Guarantees, events: Events): FindingKind | undefined;
}

const replace = (events: Events, target: HistoryEvent, ...others: Events) =>
  events.flatMap((event) => (event === target ? others : event));

const without = (events: Events, type: 'delivered' | 'outcome', message: string, node?: number) =>
  events.filter(
    (event) =>
      !(
        event.type === type &&
        event.message === message &&
        (node === undefined || ('node' in event && event.node === node))
      ),
  );

const unread = (events: Events, message: string) =>
  events.map((event) =>
    event.type === 'read' ? { ...event, items: event.items.filter((item) => item.message !== message) } : event,
  );

const delayed = (events: Events, { seq }: Delivery, byUs: number) =>
  events.map((event) => (event.seq < seq ? event : { ...event, atUs: event.atUs! + byUs }));

const isReliable = ({ delivery, to }: Guarantees) => delivery !== 'at-most-once' && to !== 'connected';

export const anomalies: Readonly<Record<string, Anomaly>> = {
  duplicate: {
    plant: (events, target) => replace(events, target, target, target),
    kind: ({ delivery, to }) => (delivery === 'at-least-once' && to !== 'one' ? undefined : 'duplicated'),
  },
  alter: {
    plant: (events, target) => replace(events, target, { ...target, content: 'altered' }),
    kind: () => 'altered',
  },
  invent: {
    plant: (events, target) => replace(events, target, target, { ...target, message: 'invented' }),
    kind: () => 'unexpected',
  },
  leak: {
    plant: (events, target) => replace(events, target, target, { ...target, node: 7 }),
    kind: () => 'unexpected',
  },
  reject: {
    plant: (events, { message }) =>
      events.map((event) =>
        event.type === 'outcome' && event.message === message ? { ...event, outcome: 'rejected' } : event,
      ),
    kind: () => 'unexpected',
  },
  contradict: {
    plant: (events, { message }) =>
      events.flatMap((event) =>
        event.type === 'outcome' && event.message === message ? [event, { ...event, outcome: 'rejected' }] : event,
      ),
    kind: () => 'unexpected',
  },
  skip: {
    plant: (events, { message, node }) => without(events, 'delivered', message, node),
    kind: ({ to }) => (to === 'one' ? 'lost' : 'not-delivered'),
  },
  lose: { plant: (events, { message }) => unread(without(events, 'delivered', message), message), kind: () => 'lost' },
  refuse: {
    plant: (events, { message }) =>
      unread(without(events, 'delivered', message), message).map((event) =>
        event.type === 'outcome' && event.message === message ? { ...event, outcome: 'unknown' } : event,
      ),
    kind: () => 'send-failed',
  },
  forget: {
    plant: (events, { message }) => unread(events, message),
    kind: (guarantees, events) => (isReliable(guarantees) && events.at(-1)?.type === 'read' ? 'lost' : undefined),
  },
  swap: {
    plant(events, target) {
      const next = events.find(
        (event): event is Delivery =>
          event.type === 'delivered' && event.node === target.node && event.seq > target.seq,
      );
      return next === undefined
        ? events
        : replace(replace(events, target), next, next, { ...next, message: target.message });
    },
    kind: ({ order }) => (order.length === 0 ? undefined : 'out-of-order'),
  },
  delay: { plant: (events, target) => delayed(events, target, latencyLimitUs), kind: () => 'late' },
  stall: { plant: (events, target) => delayed(events, target, recoveryLimitUs), kind: () => 'late' },
  ignore: {
    plant: (events, { message }) => without(events, 'outcome', message),
    kind: (guarantees) => (isReliable(guarantees) ? 'unresolved' : undefined),
  },
};

export function plant(name: string, events: Events, target: Delivery): Events {
  return renumbered(anomalies[name]!.plant(events, target));
}

export function renumbered(events: Events): Events {
  return events.map((event, seq) => (event.type === 'read' ? { ...event, seq, startedSeq: seq } : { ...event, seq }));
}
