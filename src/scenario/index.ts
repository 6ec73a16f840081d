/** Reads and checks scenario files. */

export { allowedClasses, faultClasses } from './chaos.ts';
export type { KnownNames, ParseOptions, ProtocolNames, SettingBounds } from './check-names.ts';
export { targetsOf, triggerEventsOf, triggerTargetsOf } from './checks.ts';
export { perLinkKeys, rolePairs } from './environment.ts';
export { formatError, type ScenarioError, type SourceLocation } from './errors.ts';
export { type InvalidScenario, type ParsedScenario, parseScenario } from './parse.ts';
export { type KeyDescription, scenarioKeys, scenarioSchema, seedError } from './schema.ts';
export type { Path } from './source.ts';
export type * from './types.ts';
export { formatDuration, formatFraction } from './units.ts';
export { nearest } from './wording.ts';
