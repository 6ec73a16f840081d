/** Writes the workload, phases and operations of a transformed scenario back into its data. */
import { itemAt } from '../../../base/lists.ts';
import {
  formatDuration,
  type GeneratedScenario,
  type PlannedOperation,
  type Scenario,
} from '../../../scenario/index.ts';
import { formatSize } from '../../../scenario/values/units.ts';
import { phaseData, tripsData } from '../script-data.ts';

type Data = GeneratedScenario['data'];

export function withScript(data: Data, { workload, phases, operations, faults }: Scenario): GeneratedScenario {
  const { broadcasts, maxGuaranteedBytes } = workload;
  const stated: readonly Data[] = Array.isArray(data.operations) ? data.operations : [];
  const script = {
    workload: Object.assign({}, data.workload, {
      broadcasts,
      'guaranteed-size': maxGuaranteedBytes && formatSize(maxGuaranteedBytes),
    }),
    phases: phases.map((phase) => ({ in: phase.test, ...phaseData({ ...phase, atUs: phase.lastsUs }) })),
    operations: stated.map((entry, index) => ({ ...entry, ...operationKeys(itemAt(operations, index)) })),
  };
  return { data: { ...data, ...script, faults: [] }, faults };
}

function operationKeys({ atUs, trips = 0, operation }: PlannedOperation): Data {
  const time = { at: formatDuration(atUs), ...tripsData('trips', trips) };
  if (operation.kind !== 'broadcast') return time;
  const { count, sizeBytes } = operation;
  return { ...time, count, ...(sizeBytes && { size: formatSize(sizeBytes) }) };
}
