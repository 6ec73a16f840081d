/** The faults that can explain the loss or the delay of a message. */
import { latencyLimitUs, recoveryLimitUs } from './system.ts';
import type { Fault, Message, Session, View } from './view.ts';

/** A message on its way to one member, or to any consumer of a queue. */
export interface Route {
  readonly message: Message;
  readonly receivers: readonly Session[];
}

/** The messages that reached the client through the system before this one was sent. */
export function passedBefore({ messages }: View, message: Message, { got }: Session): readonly Message[] {
  return messages.filter(({ id, arrivals }) =>
    arrivals.some((each) => each.seq < message.seq && each === got.find((first) => first.message === id)),
  );
}

export function faultsOn({ faults }: View, { message, receivers }: Route): readonly Fault[] {
  const clients = [message.sender, ...receivers.map(({ node }) => node)];
  return faults.filter(({ scope, node }) => scope !== 'client' || clients.includes(node));
}

/** Whether the recovery limit has passed before this time, with no fault and no progress of the messages ahead. */
export function isOverdue(view: View, route: Route, atUs: number): boolean {
  const { message, receivers } = route;
  const ahead = view.messages.filter((each) => each.atUs <= message.atUs + latencyLimitUs);
  const lists = receivers.flatMap(({ got, incarnations }) => [got, incarnations.at(-1)!]);
  const progress = [
    message,
    ...ahead.flatMap(({ id }) => lists.flatMap((got) => got.find((each) => each.message === id) ?? [])),
    ...earlierOfSender(view, message).flatMap(({ outcomes }) => outcomes),
  ];
  const busy = [...faultsOn(view, route), ...progress.map((each) => ({ from: each, until: each }))];
  return busy.some(({ until: { atUs: quietUs } }) => {
    const dueUs = quietUs + recoveryLimitUs;
    const isQuiet = busy.every(({ from, until }) => until.atUs <= quietUs || from.atUs > dueUs);
    return quietUs >= message.atUs && dueUs < atUs && isQuiet;
  });
}

export function earlierOfSender({ messages }: View, message: Message): readonly Message[] {
  return messages.filter(({ process, seq }) => process === message.process && seq < message.seq);
}

/** The faults that ended at most the recovery limit before the sending, and began before the message was overdue. */
export function recentFaults(view: View, route: Route): readonly Fault[] {
  return faultsOn(view, route).filter(
    ({ from, until }) => until.atUs + recoveryLimitUs >= route.message.atUs && !isOverdue(view, route, from.atUs),
  );
}

/** A fault lasts until a message that was sent after its end has passed the same way. */
export function mayLast(view: View, { message, receivers }: Route, { scope, node, until }: Fault): boolean {
  return receivers.some((session) => {
    const since = passedBefore(view, message, session).filter(({ seq }) => seq > until.seq);
    if (scope === 'client' && node !== message.sender) return node === session.node && since.length === 0;
    if (scope !== 'client' && message.atUs < until.atUs + latencyLimitUs) return true;
    return !since.some(({ process }) => process === message.process);
  });
}

export function lastingFaults(view: View, route: Route): readonly Fault[] {
  return recentFaults(view, route).filter((fault) => mayLast(view, route, fault));
}
