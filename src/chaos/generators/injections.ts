/** What injection points need to know about an injection. */
import type { Sender } from '../script.ts';
import type { Context, Injection } from './define.ts';
import type { Subject } from './subjects.ts';

export function begin(
  context: Context,
  { cause, subject }: Injection,
  lengthUs = cause.lengthUs(context.parameters),
): void {
  cause.begin(context, subject, lengthUs);
}

/** Whether the injection has a node or a link, and may come at any time and more than once. */
export function isRepeatable({ cause, subject }: Injection): boolean {
  return !cause.isFinal && !cause.isRequest && subject.nodes.length > 0;
}

export function isRepeatableEvent(injection: Injection): boolean {
  return isRepeatable(injection) && injection.cause.role === 'event';
}

export function isLastingCondition(injection: Injection): boolean {
  return isRepeatable(injection) && injection.cause.role === 'condition';
}

export function isOfClients({ hasClient, peer }: Subject): boolean {
  return hasClient && peer === undefined;
}

/** The senders that the injection does not hit, if there are any. A link between peers needs the messages of its ends. */
export function peersOf({ subject }: Injection, senders: readonly Sender[]): readonly Sender[] {
  if (subject.peer !== undefined && !subject.hasClient) return senders;
  const others = senders.filter(({ client }) => !subject.nodes.includes(client));
  return others.length > 0 ? others : senders;
}

/** A client that connects only when it sends would never end the wait for its connection. */
export const reconnectPatienceUs = 5_000_000;

/** Flow control or a lock may rightly block the others while a client has trouble. A rate limit may take a minute. */
export const blockedPatienceUs = 35_000_000;

/** Ends the phase when the injection is over, and its nodes are connected again. */
export function awaitReturn({ script }: Context, { subject }: Injection): void {
  const nodes = subject.peer === undefined ? subject.nodes : [];
  if (nodes.length > 0) script.until({ reconnected: nodes }, reconnectPatienceUs);
  script.until('healed');
}

/** Whether the injection hits only clients, and others can send meanwhile. */
export function sparesSender(injection: Injection, senders: readonly Sender[]): boolean {
  const isSpared = ({ client }: Sender) => !injection.subject.nodes.includes(client);
  return isOfClients(injection.subject) && isRepeatable(injection) && senders.some(isSpared);
}

/** Begins the injection, and the traffic of `send`. Clients stay hit until they have something to catch up on. */
export function beginInTraffic(context: Context, injection: Injection, lengthUs: number, send: () => void): void {
  const { script, system } = context;
  const beginInjection = () => begin(context, injection, lengthUs);
  if (!sparesSender(injection, system.senders)) {
    beginInjection();
    send();
    return;
  }
  script.keep(beginInjection, () => {
    send();
    script.until('first-acknowledged', blockedPatienceUs);
  });
}
