/**
 * Shrinking can make a correct system stuck, with the key of a real bug: it may drop the repair between two
 * damages, or the command that ends a drain.
 */
import { itemAt } from '../../base/lists.ts';
import { nodesOf, type RunDetails } from '../../run/index.ts';
import type { SystemUnderTest } from '../../simulator/index.ts';

/** The damages that the faults and commands of a run leave, and that no system has to recover from. */
export function lastingDamageOf(details: RunDetails, system: SystemUnderTest): readonly string[] {
  return [
    ...(details.endsOutsideModel ? ['outside the model'] : []),
    ...(hasUnfollowedCommand(details, system) ? ['command without its follow-up'] : []),
  ];
}

/** Whether an admin command lacks the one that must follow it, such as `create` after `delete`. */
function hasUnfollowedCommand(details: RunDetails, { commands = {} }: SystemUnderTest): boolean {
  const awaited = new Set<string>();
  for (const { node, operation } of details.operations) {
    if (operation.kind !== 'command') continue;
    awaited.delete(`${node} ${operation.name}`);
    const target = itemAt(nodesOf(details), node - 1);
    const specs = Object.entries(commands).find(([role]) => role === target.role)?.[1];
    for (const spec of specs ?? []) {
      if (typeof spec !== 'string' && spec.name === operation.name && spec.followedBy !== undefined)
        awaited.add(`${node} ${spec.followedBy}`);
    }
  }
  return awaited.size > 0;
}
