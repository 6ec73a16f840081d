/**
 * The checker. Each property watches the events of a simulated run. `MessageChecker` compares the messages that clients
 * sent and got with the claimed guarantees, in a simulated run or in a recorded log.
 */
import type { Guarantees, PropertyFactory } from '../contract/index.ts';
import { allOrNothing } from './properties/all-or-nothing.ts';
import { boundedLatency } from './properties/bounded-latency.ts';
import { contract } from './properties/contract.ts';
import { exactlyOnce } from './properties/exactly-once.ts';
import { liveness } from './properties/liveness.ts';
import { noStaleReads } from './properties/no-stale-reads.ts';
import { oneLeader } from './properties/one-leader.ts';
import { ordered } from './properties/ordered.ts';
import { durableConfirmations, persisted } from './properties/persisted.ts';

export { PropertyChecker, type PropertyCheckerOptions } from './checker.ts';
export { HistoryRecorder } from './history/history.ts';
export { ClusterStatus, type StallReason, type UnfinishedBroadcast } from './status.ts';

export { allOrNothing, boundedLatency, contract, exactlyOnce, liveness, noStaleReads, oneLeader, ordered, persisted };

/** The properties that every protocol must satisfy. */
export const commonProperties: readonly PropertyFactory[] = [
  ordered,
  exactlyOnce,
  allOrNothing,
  persisted,
  noStaleReads,
  liveness,
  boundedLatency,
  oneLeader,
  contract, // Protocol code follows the rules of `src/contract`, such as determinism.
];
export type { RunFindings } from './findings.ts';
export type * from './messages/events.ts';
export { MessageChecker } from './messages/message-checker.ts';
export { nameOfMessage, RunHistory } from './messages/run-history.ts';

/** Replaces `commonProperties` when `MessageChecker` checks deliveries by id, and not by position. */
export function propertiesWithoutPositions({ persisted: isPersisted }: Guarantees): readonly PropertyFactory[] {
  return [...(isPersisted ? [durableConfirmations] : []), oneLeader, contract];
}
