/**
 * Distinguishes failures of the same check, so that shrinking does not replace one bug by another. Failures of one kind
 * break the same check on nodes of the same role. Errors in the protocol's code also have the same message and source
 * location.
 */
import type { Execution, RunResult } from '../../run/index.ts';
import type { FailureViolation } from '../failure.ts';

/** Equal for failures of one kind. */
export function kindOfFailure(violation: FailureViolation): string {
  const { signature, kind: symptom, role, related, where, error = '' } = violation;
  // A client that skips a message has another bug than a client that gets nothing more. `related` is the message
  // that it got instead.
  const isSkip = symptom === 'not-delivered' && related !== undefined;
  return [signature, symptom, isSkip, role, where, withoutValues(error)].join(' ');
}

/**
 * Equal for runs that are stuck for the same reason: the same program has exited with the same error. The result also
 * covers two reasons that shrinking itself can introduce, so that such runs are rejected: damage beyond the fault
 * budget, and an admin command that lacks its follow-up. Undefined if the run ended before the recovery deadline
 * without getting stuck.
 */
export function stuckCauseOf({ stuck, virtualUs }: RunResult, execution: Execution): string | undefined {
  const { diagnosis, replicas, phases, chaosEndUs, scenario } = execution;
  // The system must recover within a fixed time after the workload and the faults have ended.
  const recoveryDeadlineUs = (phases.workloadStartUs ?? 0) + chaosEndUs + scenario.heal.withinUs;
  if (stuck === null && virtualUs < recoveryDeadlineUs) return undefined;
  const exit = diagnosis.lastExitOf(stuck?.nodes[0]);
  const hasEnded = stuck?.cause === 'crash-loop' || stuck?.cause === 'exited';
  const error = hasEnded ? withoutValues(exit?.error ?? '') : '';
  return [exit?.name, error, replicas?.budget.isExceeded, hasUnfollowedCommand(execution)].join(' ');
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

/** Drops quoted text, numbers, and names with numbers, from the message of a user's exception. */
function withoutValues(error: string): string {
  return error.replace(/".*"/, '#').replace(/\S*\d\S*( \S*\d\S*)*/g, '#');
}
