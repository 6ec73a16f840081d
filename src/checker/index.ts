/**
 * The checker. `MessageChecker` checks what clients see, in a simulated run or in a recorded log. In a simulated run,
 * invariants also check a protocol's replicas and disks.
 */
export { Checker, type CheckerOptions } from './checker.ts';
export { ClusterStatus, type StallReason } from './cluster/status.ts';
export { asConsequence, byTimestamp, consequencesLast, mergeViolations, type RunFindings } from './findings.ts';
export { describeKey, describeKeyUnder, describeStatus, namesOfKeys } from './key-phrases.ts';
export type * from './messages/events.ts';
export { type DeliveryPath, effects, faultsWithoutEnd } from './messages/exempt/disturbances.ts';
export { isVoid } from './messages/expected/expected.ts';
export type { Read } from './messages/expected/reads.ts';
export type { Miss } from './messages/facts.ts';
export type { FaultPeriod } from './messages/fault-periods.ts';
export type * from './messages/findings.ts';
export type { Ledger, LedgerEntry, LedgerState } from './messages/ledger.ts';
export { MessageChecker } from './messages/message-checker.ts';
export { minOutageUs, type Outage } from './messages/outages.ts';
export { type Exemption, type ExemptionReason, exemptionReasons, exemptions } from './messages/reasons.ts';
export {
  deadlineRules,
  type HistoryClaims,
  type MessageRecord,
  nameOfMessage,
  type Receiver,
  type RoomRecord,
} from './messages/records.ts';
export { builtInProperties } from './properties.ts';
export type { RunFaults } from './run-faults.ts';
export type { RunHistory } from './run-history.ts';
