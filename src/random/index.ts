export { type NodeNameLookup, patternOf } from './decision-id.ts';
export { Decisions } from './decisions.ts';
export { bernoulli, hashText, mix32, uniformBelow } from './hash.ts';
export type { RecordedDecision } from './overrides.ts';
export { Aspect, type PacketDecisions } from './packet-decisions.ts';
export {
  type FaultTime,
  type Override,
  type Schedule,
  type ScheduledFault,
  type ScheduledOperation,
  scheduleOfSeed,
  seedLabelOf,
  seedOf,
  type TimedOperation,
} from './schedule.ts';
