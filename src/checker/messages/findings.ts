/** The output of the message checker: findings and counts. The code in `src/judge` turns them into a verdict. */

import type { FindingKind, MessageId, Violation, ViolationDetails } from '../../contract/index.ts';
import type { PercentileDeadline } from '../../contract/property.ts';
import type { Ledger } from './ledger.ts';
import type { Outage } from './outages.ts';
import type { ExemptionReason } from './reasons.ts';

/** A missing delivery or outcome that may still arrive: no event proves its loss. */
export interface AwaitedMessage {
  readonly messageId: MessageId;
  readonly check: string;
  /** Builds the violation to report. This is expensive, because it iterates over the room's receivers. */
  finding(): ViolationDetails;
}

/** The missing deliveries and send outcomes that would be violations if the history ended now. */
export interface Pending {
  /** The earliest of these violations. A proven loss sorts before messages that may still arrive. */
  readonly first: ViolationDetails | undefined;
  /** The ids of all affected messages, whether their loss is proven or they may still arrive. */
  readonly messageIds: ReadonlySet<MessageId>;
  readonly awaited: readonly AwaitedMessage[];
}

/** The number of affected messages for each kind of anomaly. Kinds with no messages are left out. */
export type AnomalyCounts = Readonly<Partial<Record<FindingKind, number>>>;

/** How many messages had an anomaly that is not reported as a violation, and the reason why. */
export interface ExemptedCount {
  readonly kind: FindingKind;
  readonly reason: ExemptionReason;
  readonly count: number;
}

export interface PercentileResult extends PercentileDeadline {
  /** The exact numbers of deliveries. A delivery at the limit is `within`. */
  readonly within: number;
  readonly after: number;
  /** The exact percentile if it exceeds the limit. Null if the deadline is met. */
  readonly missedUs: number | null;
}

/** These counts include the probe messages that tutti sends to test recovery. */
export interface MessageCounts {
  readonly sent: number;
  readonly acknowledged: number;
  readonly violated: AnomalyCounts;
  readonly exempted: readonly ExemptedCount[];
  readonly ledger: Ledger;
  /** The longest time after a fault in which a receiver got none of the messages sent to it. Null if at most 1 s. */
  readonly longestOutage: Outage | null;
  /** Set if percentiles are stated as deadlines. Probe messages do not count here. */
  readonly percentiles?: readonly PercentileResult[];
  /** Set if a room had so many missing deliveries that counting them stopped. */
  readonly isLowerBound?: true;
}

/**
 * Whether the run has tested that messages survive a crash.
 * - `not-exercised`: no server crashed while it had to keep a message.
 * - `untestable`: a server crashed, but no read or later delivery could show whether the messages survived.
 */
export type Persistence = 'not-claimed' | 'not-exercised' | 'tested' | 'untestable';

export interface MessageFindings {
  /**
   * Returns one violation per message and receiver, in event order, with those of probe messages last. `event` is a
   * history sequence number, or `never` for the end of the history. This is expensive, because it formats every
   * description.
   */
  violations(): readonly Violation[];
  /** `violations` keeps only a few clients for each message. This list has all, up to 10,000 in the history. */
  sightings(): readonly Violation[];
  /** The messages that an item of `counts.exempted` counts. */
  exemptedIdsOf(exempted: ExemptedCount): ReadonlySet<MessageId>;
  /**
   * The names of all checks that failed. The findings may name fewer, because only the first violations of each
   * message and kind are kept.
   */
  readonly failedChecks: readonly string[];
  readonly counts: MessageCounts;
  readonly persistence: Persistence;
  /** Whether any message other than a probe reached a client through the system. A local echo does not count. */
  readonly hasDelivered: boolean;
}
