/** The output of the message checker: findings and counts. Only the judge turns them into a verdict. */
import type { Finding, FindingKind, MessageId } from '../../contract/index.ts';
import type { ExcuseReason } from './excuses.ts';
import type { Ledger } from './ledger.ts';
import type { Outage } from './outages.ts';

/**
 * Gets a finding for each anomaly, and names the group of each. Those of one kind and group become one finding. One
 * without a group is a follow-up of another, and is left out.
 */
export type Grouping<Single> = (findings: readonly Single[]) => readonly (string | undefined)[];

/** All violations of one kind and group. Everything but `affectedMessageIds` describes the first. */
export interface MessageFinding extends Finding {
  readonly property: string;
  readonly check: string;
  readonly kind: FindingKind;
  readonly messageId: MessageId;
  readonly affectedMessageIds: readonly MessageId[];
  /** The event that shows the violation; undefined for the end of the history. */
  readonly seq: number | undefined;
}

/** A missing delivery or outcome that may still arrive: no event proves its loss. */
export interface AwaitedMessage {
  readonly messageId: MessageId;
  readonly check: string;
  /** Costs a pass over the room's receivers. */
  finding(): MessageFinding;
}

/** The deliveries and outcomes that would be findings if the history ended now. */
export interface Pending {
  /** The earliest one. A proven loss has a `seq`, and comes before all awaited messages. */
  readonly first: MessageFinding | undefined;
  /** The messages of all, proven or not. */
  readonly messageIds: ReadonlySet<MessageId>;
  readonly awaited: readonly AwaitedMessage[];
}

/** Numbers of messages. A kind without any is left out. */
export type AnomalyCounts = Readonly<Partial<Record<FindingKind, number>>>;

/** How many messages had an anomaly that is no finding, and why it is none. */
export interface ExcusedCount {
  readonly kind: FindingKind;
  readonly reason: ExcuseReason;
  readonly count: number;
}

/** Probes count like other messages. */
export interface MessageCounts {
  readonly sent: number;
  readonly confirmed: number;
  readonly violated: AnomalyCounts;
  readonly excused: readonly ExcusedCount[];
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
  /** In order of events. */
  readonly findings: readonly MessageFinding[];
  /** The checks of all violations. A finding names only one check, and may hide others as its consequences. */
  readonly failedChecks: readonly string[];
  readonly counts: MessageCounts;
  readonly persistence: Persistence;
  /** Whether any message other than a probe reached a client through the system. A local echo does not count. */
  readonly hasDelivered: boolean;
}
