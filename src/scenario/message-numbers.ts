/**
 * Numbers the planned messages of a case. An action stores its number, so removing other actions or tests renames none
 * of its messages. `run/workload/message-numbers.ts` continues the sequence during the run.
 */
import { type Actions, isRecordedOperation, operationsOf, type ScheduledOperation } from './actions.ts';
import type { PlannedOperation } from './workload.ts';

export interface NumberedActions extends Pick<Actions, 'operations' | 'tests'> {
  /**
   * The last number that actions have reserved. It stays when actions are removed, so later messages keep their ids.
   */
  readonly lastMessageNumber: number;
}

/** Reserves the next numbers for each broadcast action that has none yet, in the order of the lists. */
export function withMessageNumbers<Given extends NumberedActions>(given: Given): Given {
  let { lastMessageNumber } = given;
  const numbered = (action: PlannedOperation): PlannedOperation => {
    const { operation } = action;
    if (operation.kind !== 'broadcast' || operation.number !== undefined) return action;
    const number = lastMessageNumber + 1;
    lastMessageNumber += operation.count ?? 1;
    return { ...action, operation: { ...operation, number } };
  };
  const operations = given.operations.map((action) => (isRecordedOperation(action) ? action : numbered(action)));
  const tests = given.tests.map(({ name, phases }) => ({
    name,
    phases: phases.map((phase) => ({ ...phase, operations: phase.operations.map(numbered) })),
  }));
  return { ...given, operations, tests, lastMessageNumber };
}

export function highestNumberIn(actions: Pick<Actions, 'operations' | 'tests'>): number {
  return operationsOf(actions).reduce((highest, action) => Math.max(highest, lastNumberOf(action)), 0);
}

/** The number of the action's last message, or 0 if it has none. */
function lastNumberOf({ operation }: ScheduledOperation): number {
  if ('message' in operation) return Number(/-(\d{1,9})$/.exec(operation.message.id)?.[1] ?? 0);
  if (!('number' in operation) || operation.number === undefined) return 0;
  return operation.number + (operation.count ?? 1) - 1;
}
