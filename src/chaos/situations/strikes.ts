/** What moments need to know about a strike. */
import type { Sender } from '../script.ts';
import type { Context, Strike } from './define.ts';
import type { Subject } from './subjects.ts';

export function begin(
  context: Context,
  { cause, subject }: Strike,
  lengthUs = cause.lengthUs(context.parameters),
): void {
  cause.begin(context, subject, lengthUs);
}

/** Whether the strike has a node or a link, and may come at any time and more than once. */
export function isRepeatable({ cause, subject }: Strike): boolean {
  return !cause.isFinal && !cause.isRequest && subject.nodes.length > 0;
}

export function isRepeatableEvent(strike: Strike): boolean {
  return isRepeatable(strike) && strike.cause.role === 'event';
}

export function isLastingCondition(strike: Strike): boolean {
  return isRepeatable(strike) && strike.cause.role === 'condition';
}

export function isOfClients({ hasClient, peer }: Subject): boolean {
  return hasClient && peer === undefined;
}

/** The senders that the strike does not hit, if there are any. A link between peers needs the messages of its ends. */
export function peersOf({ subject }: Strike, senders: readonly Sender[]): readonly Sender[] {
  if (subject.peer !== undefined && !subject.hasClient) return senders;
  const others = senders.filter(({ client }) => !subject.nodes.includes(client));
  return others.length > 0 ? others : senders;
}

/** From the end of the strike until its nodes work again. */
export function recoveryUs({ parameters }: Context, { subject }: Strike): number {
  const { reconnectUs, catchUpUs, restartUs } = parameters;
  return subject.hasClient ? Math.max(reconnectUs, 250_000) + 2 * catchUpUs : restartUs;
}
