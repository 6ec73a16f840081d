/** Messages that a variation adds to a case. They are a load, so the system may refuse them. */

import type { ScriptPlace } from '../../../run/workload/scripted.ts';
import type { Case, PlannedOperation, ScheduledOperation } from '../../../scenario/index.ts';
import { withMessageNumbers } from '../../../scenario/message-numbers.ts';
import { fraction } from '../../../scenario/values/units.ts';
import { isSamePlace } from './at-each-step.ts';

export interface LoadSender {
  readonly node: string;
  readonly room: string;
}

interface Series {
  readonly count: number;
  readonly everyUs: number;
}

export function loadOf({ node, room }: LoadSender, atUs: number, { count, everyUs }: Series): PlannedOperation {
  const series = { count, ...(everyUs > 0 && { everyUs }) };
  return { atUs, node, operation: { kind: 'broadcast', room, text: '', ...series, isUnderLoad: true } };
}

/**
 * Adds a burst to one phase, or outside the tests. Its messages get the next numbers.
 *
 * The burst may use up a rate limit, so all other messages become a load too. Generated messages cannot have that mark,
 * and are left out. So is a deadline for deliveries, which holds only for the load that the scenario states.
 */
export function withBurst(given: Case, place: ScriptPlace | undefined, burst: readonly PlannedOperation[]): Case {
  const { hasDeliveryDeadline: _, isDeliveryDrawn: __, ...deadlines } = given.deadlines;
  const burstAt = (other: ScriptPlace | undefined) => (isSamePlace(place, other) ? burst : []);
  const operations = [...given.operations.map(asLoad), ...burstAt(undefined)];
  const tests = given.tests.map(({ name, phases }) => ({
    name,
    phases: phases.map((phase, index) => ({
      ...phase,
      operations: [...phase.operations.map(asLoad), ...burstAt({ test: name, phase: index + 1 })],
    })),
  }));
  const workload = { ...given.workload, broadcasts: 0 };
  return withAnyRejections(withMessageNumbers({ ...given, workload, deadlines, operations, tests }));
}

function asLoad<Action extends ScheduledOperation>(action: Action): Action {
  const { operation } = action;
  return operation.kind === 'broadcast' ? { ...action, operation: { ...operation, isUnderLoad: true } } : action;
}

/** Lifts the limit on rejected messages, which holds only for the load that the scenario states. */
export function withAnyRejections(given: Case): Case {
  return { ...given, workload: { ...given.workload, rejectedPpm: fraction.max } };
}
