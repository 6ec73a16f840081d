/** Classifies the nodes of protocols and of programs alike. This file is not part of the public API. */
import type { Protocol } from './protocol.ts';
import { type Role, roles } from './values.ts';

interface Member {
  readonly role: Role;
  readonly tier?: string | undefined;
  readonly program?: { readonly name: string } | undefined;
  readonly isReliable?: boolean | undefined;
  readonly allowsStatedFaults?: boolean | undefined;
}

/** The name under which targets, commands, tests and reports know the nodes that run the same code. */
export function groupOf({ program, tier, role }: Member): string {
  return program?.name ?? tier ?? role;
}

/** Whether the model excludes crashes and disk errors of this node, even those that a scenario states. */
export function neverFails({ isReliable, allowsStatedFaults }: Member): boolean {
  return isReliable === true && allowsStatedFaults !== true;
}

/** Whether all clients are peers, without a gateway or a replica to connect to. A master may run beside them. */
export function arePeerToPeer(nodes: readonly { readonly role?: Role; readonly isPeer?: boolean }[]): boolean {
  return nodes.every(({ role, isPeer }) => isPeer || role === 'server');
}

/** Whether peers have servers beside them, such as a master or a store. Any of these servers may keep the messages. */
export function hasServersBesidePeers(nodes: Parameters<typeof arePeerToPeer>[0]): boolean {
  return arePeerToPeer(nodes) && nodes.some(({ isPeer }) => isPeer) && nodes.some(({ role }) => role === 'server');
}

/** The tiers and roles that have commands, in a fixed order. */
export function commandGroupsOf(commands: Protocol['commands'] = {}): readonly string[] {
  return Object.keys(commands).sort();
}

/** The words for one node of a role or a tier: `gateway`, or `web server`. */
export function nounOf(group: string): string {
  return roles.some((role) => group.endsWith(role)) ? group : `${group} server`;
}
