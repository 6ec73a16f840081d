/**
 * Events to plant near an anomaly. Each may exempt the anomaly, or come just too early, too late or at the wrong place.
 * The reference decides which.
 */
import type { HistoryFact } from '../../../../src/checker/index.ts';
import type { Choices } from '../choices.ts';
import type { Delivery, Events } from './anomalies.ts';
import { awaitedMisses } from './oracle.ts';
import { recoveryLimitUs, room } from './system.ts';
import { type Setting, viewOf } from './view.ts';

interface Scene {
  readonly events: Events;
  /** The delivery that the anomaly has hit. */
  readonly target: Delivery;
  readonly setting: Setting;
  readonly choices: Choices;
}

const servers = [9, 10, 11, 12];

/** The age that `guarantees.history` claims, if it claims one. */
export const retentionUs = 2 * recoveryLimitUs;

function insert(events: Events, index: number, facts: readonly HistoryFact[]): Events {
  const { seq, atUs } = events[index - 1]!;
  return events.toSpliced(index, 0, ...facts.map((fact) => ({ ...fact, seq, atUs })));
}

function sendIndexOf({ events, target }: Scene): number {
  return events.findIndex((event) => event.type === 'sent' && event.message === target.message);
}

/** The index of the final read, or else the length of the history. */
function endOf(events: Events): number {
  return events.length - Number(events.at(-1)!.type.startsWith('read'));
}

/** An index right after the send, close to it, or anywhere. */
function near(scene: Scene): number {
  const { events, choices } = scene;
  const reach = choices.pick([0, 6, 20, 100])!;
  const index = sendIndexOf(scene) + 1 + choices.below(2 * reach + 1) - reach;
  return Math.max(events.findLastIndex(({ type }) => type === 'contact') + 1, 1, Math.min(index, endOf(events)));
}

type Fault = Omit<HistoryFact & { readonly type: 'fault' }, 'type'>;

function faultAt(fault: Fault): readonly HistoryFact[] {
  return [
    { type: 'fault', ...fault },
    { type: 'recovered', ...fault },
  ];
}

function withFault(scene: Scene): Events {
  const { events, target, choices } = scene;
  const [server, peer] = [choices.pick(servers)!, choices.pick(servers)!];
  const client = choices.once(2) ? target.node : 1 + choices.below(5);
  const place = choices.pick<Fault>([
    { scope: 'crash', node: server },
    { scope: 'server', node: server },
    { scope: 'server', node: server, peers: [peer === server ? 13 : peer] },
    { scope: 'client', node: client, peers: [server] },
    { scope: 'client', node: 5 },
    { scope: 'network', node: server, onlyDelays: true },
    { scope: 'server', node: server, name: 'command' },
  ])!;
  return insert(events, near(scene), faultAt({ name: 'planted', ...place }));
}

function withHold(scene: Scene): Events {
  const [one, other] = [near(scene), near(scene)];
  const ended = insert(scene.events, Math.max(one, other), [{ type: 'hold-ended' }]);
  return insert(ended, Math.min(one, other), [{ type: 'hold-started' }]);
}

/** Removes the deliveries of this client from the send on. */
function starved(scene: Scene, node: number): Events {
  const from = sendIndexOf(scene);
  return scene.events.filter((event, index) => index < from || event.type !== 'delivered' || event.node !== node);
}

export const circumstances: Readonly<Record<string, (scene: Scene) => Events>> = {
  fault: withFault,
  'other fault': withFault,
  exit: (scene) =>
    insert(scene.events, near(scene), faultAt({ scope: 'crash', node: scene.choices.pick(servers), name: 'exit' })),
  /** A log has the start of the fault, so it has happened. It may or may not go on. */
  'fault without an end'(scene) {
    const { events, choices } = scene;
    const fault = choices.pick<Fault>([
      { scope: 'crash', node: 10 + choices.below(3), name: 'endless' },
      { scope: 'server', node: choices.pick(servers), name: 'endless' },
      { scope: 'network', node: choices.pick(servers), name: 'endless', onlyDelays: true },
    ])!;
    return insert(events, near(scene), [...faultAt(fault), { type: 'fault', ...fault, assumption: 'no-end' }]);
  },
  /** Only a run reports overloads, and it has times. */
  overloads(scene) {
    let { events } = scene;
    for (let count = scene.setting.hasTimes ? 3 : 0; count > 0; count--)
      events = insert(events, near({ ...scene, events }), [{ type: 'node-overloaded' }]);
    return events;
  },
  'damage beyond the model'(scene) {
    const { target, choices } = scene;
    const node = choices.once(2) ? target.node : 1 + choices.below(4);
    const index = near(scene);
    const repairs = choices.once(3) ? [{ type: 'inside-model', node, room } as const] : [];
    return insert(insert(scene.events, Math.max(index, near(scene)), repairs), index, [
      { type: 'outside-model', node, room },
    ]);
  },
  'clock step'(scene) {
    const { events, choices } = scene;
    const stepUs = choices.pick([retentionUs / 2, 2 * retentionUs])!;
    return insert(events, near(scene), faultAt({ scope: 'server', node: choices.pick(servers), name: 'step', stepUs }));
  },
  exempt(scene) {
    const { events, target, choices } = scene;
    const node = choices.once(2) ? target.node : 1 + choices.below(4);
    return insert(events, sendIndexOf(scene) + 1, [{ type: 'exempt', node, message: target.message }]);
  },
  'join without a leave'(scene) {
    const { events, target, setting } = scene;
    // A durable subscription ignores another join.
    if (setting.guarantees.to === 'subscribed') return events;
    return insert(events, near(scene), [{ type: 'joined', node: target.node, room }]);
  },
  reconnect(scene) {
    const facts = (['unsubscribed', 'subscribed'] as const).map((type) => ({ type, node: scene.target.node, room }));
    return insert(scene.events, near(scene), facts);
  },
  probes(scene) {
    const from = sendIndexOf(scene) - scene.choices.below(10);
    const until = scene.choices.once(2) ? sendIndexOf(scene) : scene.events.length;
    return scene.events.map((event, index) =>
      event.type === 'sent' && from <= index && index <= until ? { ...event, isProbe: true } : event,
    );
  },
  'refused send'(scene) {
    const { target, choices } = scene;
    const node = choices.once(2) ? target.node : 1 + choices.below(3);
    const send = { type: 'sent', node, room, message: 'large', content: 'as sent', mayBeRefused: true } as const;
    const reconnect = (['unsubscribed', 'subscribed'] as const).map((type) => ({ type, node, room }));
    const failure: HistoryFact[] = [
      ...(choices.once(2) ? [{ type: 'refused', message: 'large' } as const] : []),
      { type: 'outcome', message: 'large', outcome: 'unknown' },
    ];
    const index = near(scene);
    const failed = insert(scene.events, Math.max(index, near(scene)), failure);
    return insert(failed, index, [send, ...(choices.once(2) ? reconnect : [])]);
  },
  stuck(scene) {
    const { node } = scene.target;
    const events = scene.choices.once(2) ? starved(scene, node) : scene.events;
    return insert(events, endOf(events), [{ type: 'stuck', node, room }]);
  },
  'failed read': ({ events }) =>
    events.map((event) => (event.type === 'read' ? { ...event, type: 'read-failed' } : event)),
  'no members': ({ events, choices }) =>
    choices.once(4) ? events.filter(({ type }) => ['sent', 'outcome', 'fault', 'recovered'].includes(type)) : events,
  load: ({ events, choices }) =>
    events.map((event) => (event.type === 'sent' && !choices.once(3) ? { ...event, mayBeRefused: true } : event)),
  holds: (scene) => withHold({ ...scene, events: withHold(scene) }),
};

/** Each client uses server 9, directly or through 10. Any other link is random, and some histories have none. */
export function withContacts(events: Events, choices: Choices): Events {
  const link = (scope: 'client' | 'server', node: number, peer: number) =>
    ({ type: 'contact', scope, node, peer, seq: 0, atUs: 0 }) as const;
  if (choices.once(3)) return [...[1, 2, 3, 4].map((node) => link('client', node, 9)), ...events];
  const needed = [link('server', 10, 9), ...[1, 2, 3, 4].map((node) => link('client', node, 9 + choices.below(2)))];
  const further = [link('client', 2, 11), link('client', 3, 12), link('server', 11, 12), link('server', 12, 10)];
  return [...needed, ...further.filter(() => choices.once(3)), ...events];
}

/** Declares the message lost, if a run would wait for it. A fault may follow, and then the missing delivery. */
export function withDeclaredLoss(scene: Scene): Events {
  const { events, target, setting, choices } = scene;
  const { message, node } = target;
  const index = endOf(events) - choices.below(12);
  const earlier = viewOf(events.slice(0, index), { ...setting, isFinished: true });
  const hasOutcome = earlier.messages.some(({ id, outcomes }) => id === message && outcomes.length > 0);
  if (index < 1 || !hasOutcome || awaitedMisses(earlier, message).length === 0) return events;
  const fault = choices.once(2) ? faultAt({ scope: 'crash', node: 9, name: 'later' }) : [];
  const repair = choices.once(2) ? [{ type: 'delivered', node, room, message, content: 'as sent' } as const] : [];
  return insert(events, index, [{ type: 'declared-lost', messages: [message] }, ...fault, ...repair]);
}

/**
 * The handler fails for the message of the anomaly at its client, or for another message, or at another client. The
 * library may then call the handler again: as often as it has failed, or more often.
 */
export function withHandlerErrors(scene: Scene): Events {
  const { events, target, choices } = scene;
  const node = choices.once(3) ? 1 + choices.below(4) : target.node;
  const sent = events.slice(0, sendIndexOf(scene)).filter((event) => event.type === 'sent');
  const { message } = (choices.once(3) && choices.pick(sent)) || target;
  const error = faultAt({ scope: 'client', node, name: 'handler-error', onlyDelays: true, message });
  const index = events.findIndex(
    (each) => each.type === 'delivered' && each.node === target.node && each.message === target.message,
  );
  if (index < 0 || choices.once(2)) return insert(events, Math.max(near(scene), sendIndexOf(scene) + 1), error);
  const steps = Array.from({ length: 2 + choices.below(4) }, (_, nth) =>
    nth === 0 || choices.once(3) ? error : [events[index]!],
  );
  return insert(events, index + 1, steps.flat());
}
