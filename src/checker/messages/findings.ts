/** The output of the message checker: findings and counts. Only the judge turns them into a verdict. */
import type { FindingKind, MessageId, Violation, ViolationDetails } from '../../contract/index.ts';
import type { ExemptionReason } from './exemptions.ts';
import type { Ledger } from './ledger.ts';
import type { Outage } from './outages.ts';

/** A missing delivery or outcome that may still arrive: no event proves its loss. */
export interface AwaitedMessage {
  readonly messageId: MessageId;
  readonly check: string;
  /** Costs a pass over the room's receivers. */
  finding(): ViolationDetails;
}

/** The deliveries and outcomes that would be findings if the history ended now. */
export interface Pending {
  /** The earliest one. A proven loss comes before all awaited messages. */
  readonly first: ViolationDetails | undefined;
  /** The messages of all, proven or not. */
  readonly messageIds: ReadonlySet<MessageId>;
  readonly awaited: readonly AwaitedMessage[];
}

/** Numbers of messages. A kind without any is left out. */
export type AnomalyCounts = Readonly<Partial<Record<FindingKind, number>>>;

/** How many messages had an anomaly that is no finding, and why it is none. */
export interface ExemptedCount {
  readonly kind: FindingKind;
  readonly reason: ExemptionReason;
  readonly count: number;
}

/** Probes count like other messages. */
export interface MessageCounts {
  readonly sent: number;
  readonly acknowledged: number;
  readonly violated: AnomalyCounts;
  readonly exempted: readonly ExemptedCount[];
  readonly ledger: Ledger;
  /** The longest time after a fault in which a receiver got none of the messages sent to it. Null up to a second. */
  readonly longestOutage: Outage | null;
  /** Set if a room had so many missing deliveries that counting them stopped. */
  readonly isLowerBound?: true;
}

/**
 * `not-exercised`: no server crashed while it had to keep a message.
 * `untestable`: one did, and neither a read nor a later delivery could show whether messages survive.
 */
export type Persistence = 'not-claimed' | 'not-exercised' | 'tested' | 'untestable';

export interface MessageFindings {
  /**
   * One for each message and receiver, in order of events. Those of probes come last. `event` is a `seq`, or `never` for
   * the end of the history. Costs a description of each.
   */
  violations(): readonly Violation[];
  /** The checks of all violations. A finding names only one check. */
  readonly failedChecks: readonly string[];
  readonly counts: MessageCounts;
  readonly persistence: Persistence;
  /** Whether any message other than a probe reached a client through the system. A local echo does not count. */
  readonly hasDelivered: boolean;
}
