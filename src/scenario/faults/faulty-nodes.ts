/**
 * Enforces `model.faulty`: the maximum number of servers and peers that are down or recovering at once. Each fault that
 * kills a process checks this limit first, so searches, replays and shrinking all respect it.
 */

import { groupBy } from '../../base/lists.ts';
import { hasServersBesidePeers, neverFails } from '../../contract/groups.ts';
import type { Model } from '../../contract/index.ts';
import type { FaultTarget } from './control.ts';
import type { ClusterView } from './target-resolver.ts';

/** A node of a running simulation, or only a node's specification. A node without run-time state counts as healthy. */
export type FailingNode = Pick<FaultTarget, 'spec'> & Partial<FaultTarget>;

/** Whether `nodes` may fail now without exceeding `limit`, counting the nodes in `all` that are already faulty. */
export function mayFail(
  nodes: readonly FailingNode[],
  all: readonly FailingNode[],
  limit: Model['faulty'],
  votersOf?: ClusterView['votersOf'],
): boolean {
  if (nodes.some(({ spec }) => neverFails(spec))) return false;
  if (limit === 'all' || !nodes.some(isCounted)) return true;
  const counted = all.filter(isCounted);
  const faultyCountOf = (group: readonly FailingNode[]) =>
    group.filter((node) => nodes.includes(node) || isFaulty(node)).length;
  if (limit !== 'minority') return faultyCountOf(counted) <= limit;
  return nodes.filter(isCounted).every((node) => {
    const group = counted.filter((other) => failureGroupOf(other) === failureGroupOf(node));
    // With spare replicas, a minority of the shard can be a majority of its voters.
    const voterSets = node.spec.role === 'replica' ? (votersOf?.(node.spec.shard ?? 1) ?? []) : [];
    const voterGroups = voterSets.map((voters) => group.filter(({ id = 0 }) => voters.includes(id)));
    const ownGroups = [group, ...voterGroups, ...roomGroupsOf(node, group)].filter((members) => members.includes(node));
    return ownGroups.every((members) => faultyCountOf(members) < members.length / 2);
  });
}

/**
 * Whether the limit allows at least one node to fail. For example, `minority` allows no failure in a cluster of two.
 */
export function mayAnyFail(specs: readonly FailingNode['spec'][], limit: Model['faulty']): boolean {
  if (limit !== 'minority') return limit !== 0;
  const counted = specs.map((spec) => ({ spec })).filter(isCounted);
  return counted.some((node) => mayFail([node], counted, limit));
}

/**
 * Whether the node counts towards the limit on faulty nodes. Clients do not, unless they are peer-to-peer nodes.
 * Neither does a one-off job that has completed.
 */
function isCounted({ spec: { role, isPeer, program } }: FailingNode): boolean {
  return role === 'client' ? isPeer === true : program?.hasCompleted !== true;
}

/**
 * Names the nodes among which a minority is counted. A shard votes as a whole, whatever its tiers. All server programs
 * count together, because each member of a cluster is often a program of its own.
 */
export function failureGroupOf({ spec: { role, tier, shard = 1 } }: FailingNode): string {
  return role === 'replica' ? `shard ${shard}` : (tier ?? role);
}

/** For each room of a peer, its members in `group`. A minority of all peers can be a majority of one room. */
export function roomGroupsOf<Node extends FailingNode>(node: Node, group: readonly Node[]): readonly Node[][] {
  return (node.spec.rooms ?? []).map((room) => group.filter(({ spec }) => spec.rooms?.includes(room)));
}

/**
 * The groups in which a protocol's `model.lost` and `model.damaged` count: the replicas of each shard, the peers, and
 * each tier beside peers. The model does not claim to survive the loss of any other server.
 */
export function storageGroupsOf<Node extends FailingNode>(nodes: readonly Node[]): readonly (readonly Node[])[] {
  const areTiersCounted = hasServersBesidePeers(nodes.map(({ spec }) => spec));
  const isStorage = ({ spec: { role, isPeer } }: Node) =>
    role === 'server' ? areTiersCounted : role === 'replica' || isPeer;
  return groupBy(nodes.filter(isStorage), failureGroupOf);
}

/** A node that has yet to boot for the first time has not failed. */
function isFaulty({ state, incarnation = 0, retired, isRecovering }: FailingNode): boolean {
  const isDown = state === 'down' && incarnation > 0;
  return isDown || retired || isRecovering === true;
}
