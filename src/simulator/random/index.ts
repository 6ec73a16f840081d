export { burstMessagePattern, isBurstMessage, type NodeNameLookup, wildcardPatternOf } from './decision-id.ts';
export { Decisions } from './decisions.ts';
export { bernoulli, hashText, mix32, uniformBelow } from './hash.ts';
export type { IdTranslation, RecordedDecision } from './overrides.ts';
export { PacketDecisionKind, type PacketDecisions } from './packet-decisions.ts';
export {
  describeSeed,
  type FaultTime,
  type Override,
  type Schedule,
  type ScheduledFault,
  type ScheduledOperation,
  scheduleOfSeed,
  seedOf,
  type TimedOperation,
} from './schedule.ts';
