/** Collects which servers and peers have failed in a run. A pass says nothing about the failure of the others. */
import { storageGroupsOf } from '../../scenario/faults/faulty-nodes.ts';
import type { SimNodeSpec, Simulator } from '../../simulator/index.ts';
import type { FailedGroups, MostFailed } from '../result.ts';

/**
 * Names the nodes that can stand in for each other, so that the failure of one tests that of the others. A fixed leader
 * and a reliable node stand alone. Undefined for a plain client, on which no other node relies.
 */
export function coverageGroupOf({
  name,
  role,
  tier,
  isPeer,
  isFixedLeader,
  isReliable,
}: SimNodeSpec): string | undefined {
  if (isFixedLeader || isReliable) return name;
  if (role === 'client') return isPeer ? 'peer' : undefined;
  return tier ?? role;
}

export function failedGroupsOf({ participants }: Simulator): FailedGroups {
  const groupsOf = (nodes: typeof participants) => [
    ...new Set(nodes.flatMap(({ spec }) => coverageGroupOf(spec) ?? [])),
  ];
  return {
    restarted: groupsOf(participants.filter(({ incarnation }) => incarnation > 1)),
    stopped: groupsOf(participants.filter(({ state, retired }) => retired && state === 'down')),
  };
}

export function mostFailedOf({ participants, counters, nodeControl }: Simulator): MostFailed {
  const groups = storageGroupsOf(participants);
  const mostWith = (fault: string) =>
    Math.max(0, ...groups.map((group) => group.filter(({ id }) => counters.at(fault, id) > 0).length));
  return { faulty: nodeControl.mostDown, lost: mostWith('wipe'), damaged: mostWith('rot') };
}
