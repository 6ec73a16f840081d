/**
 * Finds the failures that none of a protocol's runs had. For example, a single server is no minority, so it only ever
 * restarts, and its ticks say less than those of a replicated protocol.
 */
import { groupBy } from '../../base/lists.ts';
import { coverageGroupOf } from '../../run/facts/failed-groups.ts';
import type { FailedGroups } from '../../run/result.ts';
import type { ModelPlan } from '../../scenario/model.ts';
import type { SimNodeSpec } from '../../simulator/index.ts';

/** A failure that hit none of these nodes. */
export interface UntestedFailure {
  readonly nodes: readonly string[];
  /** `crash` stands for both of the others. */
  readonly failure: 'crash' | 'permanent-crash' | 'restart';
  /** Whether the protocol assumes that the nodes never fail. */
  readonly isReliable: boolean;
}

export function untestedFailuresOf(
  nodes: readonly SimNodeSpec[],
  runs: readonly FailedGroups[],
): readonly UntestedFailure[] {
  return groupBy(nodes, coverageGroupOf).flatMap((members) => {
    const [first] = members;
    const group = coverageGroupOf(first);
    const failure = group === undefined ? undefined : missingFailureOf(group, runs);
    if (failure === undefined) return [];
    return { nodes: members.map(({ name }) => name), failure, isReliable: first.isReliable === true };
  });
}

/** Returns the nodes that never had the failure that defines the model. */
export function sparedNodesOf(untested: readonly UntestedFailure[], { failures }: ModelPlan): readonly string[] {
  if (failures === 'none') return [];
  const own = failures === 'crash-stop' ? 'permanent-crash' : 'restart';
  return untested.filter(({ failure }) => failure === own || failure === 'crash').flatMap(({ nodes }) => nodes);
}

function missingFailureOf(group: string, runs: readonly FailedGroups[]): UntestedFailure['failure'] | undefined {
  const hasRestarted = runs.some(({ restarted }) => restarted.includes(group));
  const hasStopped = runs.some(({ stopped }) => stopped.includes(group));
  if (hasRestarted) return hasStopped ? undefined : 'permanent-crash';
  return hasStopped ? 'restart' : 'crash';
}
