/**
 * Shrinking can make a correct system stuck, with the key of a real bug: it may drop the repair between two
 * damages, or the command that ends a drain.
 */
import type { Execution } from '../../run/index.ts';

/** The damages that the faults and commands of a run leave, and that no system has to recover from. */
export function lastingDamageOf(execution: Execution): readonly string[] {
  return [
    ...(execution.replicas?.damage.isExceeded ? ['outside the model'] : []),
    ...(hasUnfollowedCommand(execution) ? ['command without its follow-up'] : []),
  ];
}

/** Whether an admin command lacks the one that must follow it, such as `create` after `delete`. */
function hasUnfollowedCommand({ operations, system, simulator }: Execution): boolean {
  const awaited = new Set<string>();
  for (const { node, operation } of operations) {
    if (operation.kind !== 'command') continue;
    awaited.delete(`${node} ${operation.name}`);
    const specs = Object.entries(system.commands ?? {}).find(([role]) => role === simulator.node(node).spec.role)?.[1];
    for (const spec of specs ?? []) {
      if (typeof spec !== 'string' && spec.name === operation.name && spec.followedBy !== undefined)
        awaited.add(`${node} ${spec.followedBy}`);
    }
  }
  return awaited.size > 0;
}
