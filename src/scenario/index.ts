/** Reads and checks scenario files. */

export {
  awaitsOwnMessages,
  faultsOf,
  isRecordedFault,
  isRecordedOperation,
  nameOfFault,
  operationsOf,
  type PhaseEnd,
  type PhasePlan,
  type RecordedFault,
  type RecordedOperation,
  type ScheduledFault,
  type ScheduledOperation,
  type TestPlan,
  withIds,
} from './actions.ts';
export {
  type Case,
  caseOf,
  isKeyOfRooms,
  mapFaults,
  roomsAndMembersOf,
  statedTopologyOf,
  withCase,
  withOnlyFaults,
} from './case.ts';
export { classesOf } from './chaos.ts';
export type { KnownNames, ParseOptions, ProtocolNames } from './check-names.ts';
export { clientInstancesOf, clientName, clientNumber } from './clients.ts';
export { rolePairs } from './environment.ts';
export { formatError, type ScenarioError, type SourceLocation } from './errors.ts';
export { faultClasses } from './faults/index.ts';
export {
  type InvalidScenario,
  type ParsedScenario,
  parseScenario,
  type ScenarioContent,
} from './parse.ts';
export { targetsOf, triggerEventsOf } from './rule-targets.ts';
export { describeKeys, type KeyDescription, scenarioKeys, scenarioSchema, seedError } from './schema.ts';
export { formatDate, startDateHints } from './start-date.ts';
export type * from './types.ts';
export { isRepeated, originOf } from './values/timing.ts';
export { formatDuration } from './values/units.ts';
export { nearest } from './values/wording.ts';
