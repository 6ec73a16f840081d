/** The disturbances that can explain the loss, the delay or the repeat of a message, by effect, place and time. */
import { latencyLimitUs, recoveryLimitUs } from './system.ts';
import { type Disturbance, end, type Kind, type Message, type Session, type View } from './view.ts';

export type Effect = 'erases' | 'loses' | 'excuses a deadline' | 'restarts heal.within';

const ofDelay = ['excuses a deadline', 'restarts heal.within'] as const;

/** The table "Disturbances" of src/checker/README.md, without its last column. An exit has these effects only after a fault. */
const effects: Readonly<Record<Kind, readonly Effect[]>> = {
  crash: ['erases', 'loses', ...ofDelay],
  exit: ['erases', 'loses', ...ofDelay],
  fault: ['loses', ...ofDelay],
  delay: ofDelay,
  command: ['loses'],
  overload: ['restarts heal.within'],
  hold: [],
  unlogged: ['erases', 'loses', 'restarts heal.within'],
};

/** A message on its way to one member, or to any consumer of a queue. */
export interface Route {
  readonly message: Message;
  readonly receivers: readonly Session[];
}

export function clientsOn({ message, receivers }: Route): readonly number[] {
  return [message.sender!, ...receivers.map(({ node }) => node)];
}

/** The servers that the traffic of these nodes reaches. It does not pass through clients. */
export function serversOf({ contacts }: View, nodes: readonly number[]): ReadonlySet<number> {
  const reached = new Set(nodes);
  for (const each of reached) {
    for (const { scope, node, peer } of contacts) {
      if (node === each) reached.add(peer);
      if (peer === each && scope === 'server') reached.add(node);
    }
  }
  return new Set(
    [...reached].filter((node) => !contacts.some((each) => each.scope === 'client' && each.node === node)),
  );
}

function hits(view: View, { scope, node, peers }: Disturbance, origins: readonly number[]): boolean {
  if (scope === 'client' && !origins.includes(node!)) return false;
  if (node === undefined || view.contacts.length === 0) return true;
  const isUsed = (other: number) =>
    view.contacts.some((link) => [link.node, link.peer].includes(node) && [link.node, link.peer].includes(other));
  if (peers?.some(isUsed) === false) return false;
  return scope === 'client' || serversOf(view, origins).has(node);
}

/** The disturbances with this effect on the route, at any time. */
export function faultsOn(view: View, route: Route, effect: Effect): readonly Disturbance[] {
  return view.disturbances
    .filter((each) => effects[each.kind].includes(effect) && hits(view, each, clientsOn(route)))
    .filter((each) => each.kind !== 'exit' || followsFault(view, each));
}

/** Whether a server that this one reaches has had a recent fault which loses packets. */
function followsFault(view: View, { node, from }: Disturbance): boolean {
  return view.disturbances
    .filter(({ kind }) => kind === 'crash' || kind === 'fault')
    .filter((fault) => fault.from.seq < from.seq && from.atUs < fault.until.atUs + recoveryLimitUs)
    .some((fault) => hits(view, fault, [node!]));
}

/** The errors of the client's handler for this message. In a queue, those of all workers. */
export function handlerErrors({ disturbances, guarantees }: View, id: string, client: number): readonly Disturbance[] {
  return disturbances.filter(({ message, node }) => message === id && (node === client || guarantees.to === 'one'));
}

/** The messages that reached the client through the system before this one was sent. */
export function passedBefore({ messages }: View, message: Message, { got }: Session): readonly Message[] {
  return messages.filter(({ id, arrivals }) =>
    arrivals.some((each) => each.seq < message.seq && each === got.find((first) => first.message === id)),
  );
}

export function isAhead(other: Message, message: Message): boolean {
  return other.atUs <= message.atUs + latencyLimitUs;
}

/** The time at which a limit ends, if the clock stands still during each hold. */
export function afterHolds(view: View, fromUs: number, limitUs: number): number {
  const hold = view.disturbances.find(({ kind, until }) => kind === 'hold' && until.atUs > fromUs);
  const freeUs = Math.max(0, (hold?.from ?? end).atUs - fromUs);
  if (hold === undefined || freeUs >= limitUs) return fromUs + limitUs;
  return afterHolds(view, hold.until.atUs, limitUs - freeUs);
}

/** Whether the recovery limit has passed between the times, with no fault, no overload and no progress of the messages ahead. */
export function isOverdue(view: View, route: Route, untilUs: number, fromUs = route.message.atUs): boolean {
  const { message, receivers } = route;
  const ahead = view.messages.filter((each) => isAhead(each, message));
  const lists = receivers.flatMap(({ got, incarnations }) => [got, incarnations.at(-1)!]);
  const progress = [
    { atUs: fromUs },
    ...ahead.flatMap(({ id }) => lists.flatMap((got) => got.find((each) => each.message === id) ?? [])),
    ...earlierOfSender(view, message).flatMap(({ outcomes }) => outcomes.slice(-1)),
  ];
  const busy = [
    ...faultsOn(view, route, 'restarts heal.within'),
    ...progress.map((each) => ({ from: each, until: each })),
  ];
  return busy.some(({ until: { atUs: quietUs } }) => {
    const dueUs = afterHolds(view, quietUs, recoveryLimitUs);
    const isQuiet = busy.every(({ from, until }) => until.atUs <= quietUs || from.atUs > dueUs);
    return quietUs >= fromUs && dueUs < untilUs && isQuiet;
  });
}

export function earlierOfSender({ messages }: View, message: Message): readonly Message[] {
  return messages.filter(({ sender, seq }) => sender === message.sender && seq < message.seq);
}

export function endsInTime({ until }: Disturbance, message: Message): boolean {
  return until.atUs + recoveryLimitUs >= message.atUs;
}

/** The faults that ended in time for the message, and began before it was overdue or declared lost. */
export function recentFaults(view: View, route: Route, effect: Effect): readonly Disturbance[] {
  const { message } = route;
  return faultsOn(view, route, effect)
    .filter((fault) => endsInTime(fault, message))
    .filter(({ from }) => from.seq < message.declaredLost.seq && !isOverdue(view, route, from.atUs));
}

/** A fault lasts until a message that was sent after its end has passed the same way. */
export function mayLast(
  view: View,
  { message, receivers }: Route,
  { scope, node, peers, until }: Disturbance,
  hasOtherRoute = true,
): boolean {
  const involvesServer = scope !== 'client' || peers !== undefined;
  if (involvesServer && hasOtherRoute && message.atUs < until.atUs + latencyLimitUs) return true;
  const isOfReceiver = scope === 'client' && node !== message.sender;
  const hasProof = (session: Session) =>
    passedBefore(view, message, session).some(
      ({ seq, process }) => seq > until.seq && (isOfReceiver || process === message.process),
    );
  // One worker may take all jobs of a queue, so the others cannot always have a proof.
  const isBack = ({ subscriptions }: Session) =>
    scope === 'crash' && subscriptions.some(({ from }) => until.seq < from.seq && from.seq < message.seq);
  const affected = receivers.filter((session) => !isOfReceiver || session.node === node);
  return !affected.some(hasProof) || affected.some((each) => !hasProof(each) && !each.isProducer && !isBack(each));
}

/** The recent faults that can still lose the message. */
export function lossyFaults(view: View, route: Route): readonly Disturbance[] {
  const hasOneServer = view.contacts.length > 0 && serversOf(view, clientsOn(route)).size === 1;
  const hasOtherRoute = !(hasOneServer && route.message.isAccepted);
  return recentFaults(view, route, 'loses').filter((fault) => mayLast(view, route, fault, hasOtherRoute));
}
