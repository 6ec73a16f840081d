/**
 * Shrinking can make a correct system stuck in a way that looks like the original bug. For example, it may remove the
 * repair between two destructive faults, or the command that ends a drain. This file detects such runs.
 */
import { itemAt } from '../../../base/lists.ts';
import { groupOf } from '../../../contract/groups.ts';
import { nodesOf, type RunDetails } from '../../../run/index.ts';
import type { SystemUnderTest } from '../../../simulator/index.ts';

/** Lists the damage that a run's faults and admin commands leave behind and that no system has to recover from. */
export function lastingDamageOf(details: RunDetails, system: SystemUnderTest): readonly string[] {
  return [
    ...(details.endsOutsideModel ? ['outside the model'] : []),
    ...(hasUnfollowedCommand(details, system) ? ['command without its follow-up'] : []),
  ];
}

/** Whether an admin command is missing its required follow-up, such as `create` after `delete`. */
function hasUnfollowedCommand(details: RunDetails, { commands = {} }: SystemUnderTest): boolean {
  const awaited = new Set<string>();
  for (const { node, operation } of details.operations) {
    if (operation.kind !== 'command') continue;
    awaited.delete(`${node} ${operation.name}`);
    const target = itemAt(nodesOf(details), node - 1);
    const specs = commands[groupOf(target)];
    for (const spec of specs ?? []) {
      if (typeof spec !== 'string' && spec.name === operation.name && spec.followedBy !== undefined)
        awaited.add(`${node} ${spec.followedBy}`);
    }
  }
  return awaited.size > 0;
}
