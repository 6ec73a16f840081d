/**
 * Enforces `faulty` of the model: the limit on servers and peers that are down or recovering at once. Each fault that
 * ends a process asks here first, so neither a search, nor a replay, nor shrinking can exceed the limit.
 */
import type { Model } from '../contract/index.ts';
import type { FaultTarget } from './control.ts';
import type { ClusterView } from './target-resolver.ts';

/** A node of a run, or one of a layout, which has not failed yet. */
export type FailingNode = Pick<FaultTarget, 'spec'> & Partial<FaultTarget>;

/** Whether the model allows these nodes to fail now, beside those of `all` that are faulty already. */
export function mayFail(
  nodes: readonly FailingNode[],
  all: readonly FailingNode[],
  limit: Model['faulty'],
  votersOf?: ClusterView['votersOf'],
): boolean {
  if (limit === 'all' || !nodes.some(isCounted)) return true;
  const counted = all.filter(isCounted);
  const faultyCountOf = (group: readonly FailingNode[]) =>
    group.filter((node) => nodes.includes(node) || isFaulty(node)).length;
  if (limit !== 'minority') return faultyCountOf(counted) <= limit;
  return nodes.filter(isCounted).every((node) => {
    const group = counted.filter((other) => groupOf(other) === groupOf(node));
    // With spare replicas, a minority of the shard can be a majority of its voters.
    const voterSets = node.spec.role === 'replica' ? (votersOf?.(node.spec.shard ?? 1) ?? []) : [];
    const voterGroups = voterSets.map((voters) => group.filter(({ id = 0 }) => voters.includes(id)));
    const roomGroups = (node.spec.rooms ?? []).map((room) => group.filter(({ spec }) => spec.rooms?.includes(room)));
    const ownGroups = [group, ...voterGroups, ...roomGroups].filter((members) => members.includes(node));
    return ownGroups.every((members) => faultyCountOf(members) < members.length / 2);
  });
}

/** False if the cluster is too small for the limit: a minority of two nodes is no node. */
export function mayAnyFail(specs: readonly FailingNode['spec'][], limit: Model['faulty']): boolean {
  if (limit !== 'minority') return limit !== 0;
  const counted = specs.map((spec) => ({ spec })).filter(isCounted);
  return counted.some((node) => mayFail([node], counted, limit));
}

/** Any number of plain clients may fail. A one-off job that has completed is no longer part of the system. */
function isCounted({ spec: { role, isPeer, program } }: FailingNode): boolean {
  return role === 'client' ? isPeer === true : program?.hasCompleted !== true;
}

function groupOf({ spec: { role, shard = 1 } }: FailingNode): string {
  return role === 'replica' ? `shard ${shard}` : role;
}

/** A node that has yet to boot for the first time has not failed. */
function isFaulty({ state, incarnation = 0, retired, isRecovering }: FailingNode): boolean {
  const isDown = state === 'down' && incarnation > 0;
  return isDown || retired || isRecovering === true;
}
