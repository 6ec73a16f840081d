/** The scenario that a user has written, and which generated clusters fit it. */
import {
  buildNodeLayout,
  type RunOptions,
  SetupError,
  type System,
  scenarioOfRun,
  topologyOf,
} from '../../run/index.ts';
import { checkClients, checkNodeNames, nodesByRegionOf } from '../../run/setup/layout.ts';
import type { Case, ParsedScenario, Scenario, ScheduledOperation } from '../../scenario/index.ts';

/** Has no mutant, so that a mutant gets the same cases as the correct protocol. */
export type ChaosInput = Omit<System, 'mutant'> & Pick<ParsedScenario, 'statedKeys'> & Pick<RunOptions, 'onProgress'>;

/** Whether the user has written an empty list, which keeps `chaos` from adding to it. */
export function isEmptied({ scenario, statedKeys }: ChaosInput, section: 'faults' | 'operations'): boolean {
  return statedKeys.has(section) && scenario[section].length === 0;
}

/** Joins the system and the case. Undefined if the protocol rejects the cluster, or the scenario names a missing part. */
export function scenarioIfFitting(input: ChaosInput, given: Case): Scenario | undefined {
  const { code } = input;
  const scenario = scenarioOfRun({ system: input, case: given });
  if (!hasNamedClients(scenario, given) || !hasNamedRooms(scenario)) return undefined;
  try {
    checkClients(scenario);
    const layout = buildNodeLayout(code, topologyOf(scenario, code));
    checkNodeNames(scenario, layout);
    nodesByRegionOf(scenario, layout);
    return scenario;
  } catch (error) {
    // `path` names the scenario key that caused the error. If it is empty, the mistake is in the protocol.
    if (error instanceof SetupError && error.path.length > 0) return undefined;
    throw error;
  }
}

/** A run accepts fewer senders and members than the scenario states, because the shrinker removes clients. */
function hasNamedClients({ statedTopology }: Scenario, { workload: { senders } }: Case): boolean {
  const { clients, rooms } = statedTopology;
  const counts = rooms.map(({ members = statedTopology.members }) => members);
  return [...counts, senders].flat().every((number) => typeof number !== 'number' || number <= clients);
}

/** A command may create the room that is one of its arguments. */
function hasNamedRooms({ operations, topology }: Scenario): boolean {
  const argumentsOf = ({ operation }: ScheduledOperation) =>
    operation.kind === 'command' ? Object.values(operation.arguments) : [];
  const rooms = [...topology.rooms.map(({ name }) => name), ...operations.flatMap(argumentsOf)];
  return operations.every(({ operation }) => !('room' in operation) || rooms.includes(operation.room));
}
