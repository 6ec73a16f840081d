/** Lists the fault classes that were injected before a timestamp, without the final crash of all servers. */
import type { Violation } from '../../contract/index.ts';
import { classOfFault } from '../../scenario/fault-catalogue.ts';
import { classOfOperation, distinctClasses, hasWrongClocks } from '../../scenario/fault-classes.ts';
import type { FaultClass } from '../../scenario/index.ts';
import type { Execution } from '../execution.ts';

type Timestamp = Pick<Violation, 'event' | 'atUs'>;

export function earlierFaultsOf({
  simulator,
  phases,
  scenario,
}: Execution): (timestamp: Timestamp) => readonly FaultClass[] {
  const counted = Array.from(simulator.counters.firstEvents, ([name, event]) => [classOfFault(name), event] as const);
  // Some workload operations count as faults, and the simulator's fault counters do not include them.
  const firstOperationsUs = new Map<FaultClass | undefined, number>();
  for (const { atUs, operation } of phases.performedOperations)
    firstOperationsUs.getOrInsert(classOfOperation(operation), atUs);
  return (timestamp) =>
    distinctClasses([
      ...counted.filter(([, event]) => event <= timestamp.event).map(([faultClass]) => faultClass),
      ...[...firstOperationsUs].filter(([, atUs]) => atUs <= timestamp.atUs).map(([faultClass]) => faultClass),
      hasWrongClocks(scenario) ? 'clocks' : undefined,
    ]);
}
