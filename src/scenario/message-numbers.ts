/**
 * Numbers the planned messages of a case. A step stores its number, so removing other steps or tests renames none of
 * its messages. `run/workload/message-numbers.ts` continues the sequence during the run.
 */
import { isRecordedOperation, type OperationStep, operationsOf, type Steps } from './steps.ts';
import type { PlannedOperation } from './workload.ts';

export interface NumberedSteps extends Pick<Steps, 'operations' | 'tests'> {
  /** The last number that steps have reserved. It stays when steps are removed, so later messages keep their ids. */
  readonly lastMessageNumber: number;
}

/** Reserves the next numbers for each broadcast step that has none yet, in the order of the lists. */
export function withMessageNumbers<Given extends NumberedSteps>(given: Given): Given {
  let { lastMessageNumber } = given;
  const numbered = (step: PlannedOperation): PlannedOperation => {
    const { operation } = step;
    if (operation.kind !== 'broadcast' || operation.number !== undefined) return step;
    const number = lastMessageNumber + 1;
    lastMessageNumber += operation.count ?? 1;
    return { ...step, operation: { ...operation, number } };
  };
  const operations = given.operations.map((step) => (isRecordedOperation(step) ? step : numbered(step)));
  const tests = given.tests.map(({ name, phases }) => ({
    name,
    phases: phases.map((phase) => ({ ...phase, operations: phase.operations.map(numbered) })),
  }));
  return { ...given, operations, tests, lastMessageNumber };
}

export function highestNumberIn(steps: Pick<Steps, 'operations' | 'tests'>): number {
  return operationsOf(steps).reduce((highest, step) => Math.max(highest, lastNumberOf(step)), 0);
}

/** The number of the step's last message, or 0 if it has none. */
function lastNumberOf({ operation }: OperationStep): number {
  if ('message' in operation) return Number(/-(\d{1,9})$/.exec(operation.message.id)?.[1] ?? 0);
  if (!('number' in operation) || operation.number === undefined) return 0;
  return operation.number + (operation.count ?? 1) - 1;
}
