/**
 * Helpers for deciding when a test injects its fault. An `Injection` is a fault type together with the nodes that it
 * hits.
 */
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

/** Whether the fault can be injected at any time and more than once. */
export function isRepeatable({ cause }: Injection): boolean {
  return !cause.isFinal && !cause.isRequest;
}

export function isRepeatableEvent(injection: Injection): boolean {
  return isRepeatable(injection) && injection.cause.role === 'event';
}

/** Whether the fault stops nodes or connections, which then come back, and whether it can be repeated. */
export function restartsNodes(injection: Injection): boolean {
  return isRepeatableEvent(injection) && injection.cause.stopsNodes === true;
}

export function isLastingCondition(injection: Injection): boolean {
  return isRepeatable(injection) && injection.cause.role === 'condition';
}

export function isOfClients({ hasClient, peer }: Subject): boolean {
  return hasClient && peer === undefined;
}

/**
 * Returns the senders that the fault does not hit, or all senders if it hits every one. For a fault on a link between
 * two peer-to-peer nodes, also returns all senders, because that link may carry only messages that those two nodes
 * send.
 */
export function peersOf({ subject }: Injection, senders: readonly Sender[]): readonly Sender[] {
  if (subject.peer !== undefined && !subject.hasClient) return senders;
  const others = senders.filter(({ client }) => !subject.nodes.includes(client));
  return others.length > 0 ? others : senders;
}

/** Limits the wait for a reconnect, because a client that connects only when it sends would never reconnect. */
export const reconnectPatienceUs = 5_000_000;

/**
 * Limits the wait for other clients' acknowledgements while one client is faulty. Flow control or a lock may
 * legitimately block them. The limit is long because a rate limit can also delay them.
 */
export const blockedPatienceUs = 35_000_000;

/** Makes the script wait until the fault has ended and, unless it hits a link, the affected nodes have reconnected. */
export function awaitReturn({ script }: Context, { subject }: Injection): void {
  const nodes = subject.peer === undefined ? subject.nodes : [];
  if (nodes.length > 0) script.until({ reconnected: nodes }, reconnectPatienceUs);
  script.until('healed');
}

/** Also waits a fixed time, because no event marks the end of a login or of a server's file recovery. */
export function awaitRecovery(context: Context, injection: Injection): void {
  const { script, parameters } = context;
  if (injection.subject.hasClient) awaitReturn(context, injection);
  else script.until('healed');
  script.wait(2 * parameters.outageUs);
}

/** Whether the fault hits only clients, and leaves at least one sender unaffected. */
export function sparesSender(injection: Injection, senders: readonly Sender[]): boolean {
  const isSpared = ({ client }: Sender) => !injection.subject.nodes.includes(client);
  return isOfClients(injection.subject) && isRepeatable(injection) && senders.some(isSpared);
}

/**
 * Starts the fault and calls `send`. If the fault is repeatable, hits only clients and leaves a sender unaffected, it
 * lasts until a message is acknowledged, or `blockedPatienceUs` passes without progress. The affected clients then have
 * a message to catch up on.
 */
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
