/** The output of the message checker. */
import type { Finding, FindingKind, MessageId } from '../../contract/index.ts';
import type { ExcuseReason } from './excuses.ts';
import type { Ledger } from './ledger.ts';

/** All violations of one kind. Everything but `affectedMessageIds` describes the first. */
export interface MessageFinding extends Finding {
  readonly property: string;
  readonly check: string;
  readonly kind: FindingKind;
  readonly messageId: MessageId;
  readonly affectedMessageIds: readonly MessageId[];
  /** The event that shows the violation; undefined for the end of the history. */
  readonly seq: number | undefined;
}

/** Numbers of messages. A kind without any is left out. */
export type AnomalyCounts = Readonly<Partial<Record<FindingKind, number>>>;

/** How many messages had an anomaly that is no finding, and why it is none. */
export interface ExcusedCount {
  readonly kind: FindingKind;
  readonly reason: ExcuseReason;
  readonly count: number;
}

/** Probes are left out, unless a finding is about them. */
export interface MessageCounts {
  readonly sent: number;
  readonly confirmed: number;
  readonly violated: AnomalyCounts;
  readonly excused: readonly ExcusedCount[];
  readonly ledger: Ledger;
  /** The longest time in which messages were sent or awaited in a room, and none reached a client. */
  readonly longestOutageUs: number;
  /** Set if a room had so many missing deliveries that counting them stopped. */
  readonly isLowerBound?: true;
}

/**
 * `not-exercised`: no server crashed while it had to keep a message.
 * `untestable`: one did, and neither a read nor a later delivery could show whether messages survive.
 */
export type Persistence = 'not-claimed' | 'not-exercised' | 'tested' | 'untestable';

export interface MessageVerdict {
  /** In order of events. */
  readonly findings: readonly MessageFinding[];
  /** The checks of all violations. A finding names only one check, and may hide others as its consequences. */
  readonly failedChecks: readonly string[];
  readonly counts: MessageCounts;
  readonly persistence: Persistence;
  /** Whether any message other than a probe reached a client through the system. A local echo does not count. */
  readonly hasDelivered: boolean;
}
