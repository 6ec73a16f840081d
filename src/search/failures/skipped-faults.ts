/**
 * A fix may remove the connection that a recorded fault has hit, for example by closing a leaked one. A run on changed
 * code skips such a fault, and names it.
 */

import type { RunOptions } from '../../run/index.ts';
import { kindOf } from '../../scenario/faults/index.ts';
import { type Case, nameOfFault } from '../../scenario/index.ts';
import { type ExplainableRun, explainableRun } from '../load/explainable-run.ts';
import type { PreparedScenario } from '../load/prepare.ts';
import { type PlacedFault, placedFaultsOf, withOptionalFault } from '../plan/transforms/at-each-step.ts';

/**
 * A script ends at a required fault that finds no connection. The case then runs again with that fault as an optional
 * one, so that the rest of the script is tested. The result has the case of the last run.
 *
 * @throws SetupError
 */
export function runSkipping(options: RunOptions<PreparedScenario>): ExplainableRun {
  const { case: given } = options;
  const ran = explainableRun({ checkpoints: { every: 1 }, ...options });
  const { faultsWithoutConnection } = ran.details;
  const skipped = awaitedFaultsOf(given).filter(({ action }) => faultsWithoutConnection.includes(nameOfFault(action)));
  return skipped.length === 0 ? ran : runSkipping({ ...options, case: skipped.reduce(withOptionalFault, given) });
}

/** Whether a script of the case would wait for a connection that no longer exists. */
export function awaitsConnection(given: Case): boolean {
  return awaitedFaultsOf(given).length > 0;
}

function awaitedFaultsOf(given: Case): readonly PlacedFault[] {
  const isRequired = ({ action, place }: PlacedFault) => place !== undefined && action.atLeast?.count !== 0;
  return placedFaultsOf(given).filter((fault) => isRequired(fault) && kindOf(fault.action).needsConnection);
}

export function skipWarningOf(fault: string): string {
  return `fault "${fault}" was skipped, because its connection no longer exists`;
}
