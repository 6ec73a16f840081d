export {
  type Count,
  type Decision,
  type DiskDecision,
  diskDecision,
  diskDecisionKinds,
  type FaultDecision,
  type FaultId,
  faultName,
  idOf,
  isOfFault,
  isPattern,
  type OperationId,
  type PacketDecision,
  type PacketId,
  type ProcessDecision,
  packetDecisionKinds,
  packetName,
  patternOf,
  type RuleId,
  ruleName,
  type WorkloadDecision,
} from './decision.ts';
export { Decisions, type RecordingMode } from './decisions.ts';
export { bernoulli, hashText, mix32, uniformBelow } from './hash.ts';
export type { IdTranslation, RecordedDecision } from './overrides.ts';
export { PacketDecisionKind, type PacketDecisions } from './packet-decisions.ts';
export { describeSeed, type Override, type Schedule, type TimedOperation } from './schedule.ts';
export { RandomStream } from './stream.ts';
