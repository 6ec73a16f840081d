/**
 * The input and the output of the message checker. Simulated runs and recorded logs both translate to these events. A
 * message is *owed* to a client that must get it. An *incarnation* is one process of a client, from boot to crash.
 */
import type { Finding, FindingKind, MessageId, NodeId, Outcome, RoomId } from '../../contract/index.ts';

export interface Moment {
  /** Orders the events of a history; unique. */
  readonly at: number;
  /** Undefined in a log without times. */
  readonly atUs?: number | undefined;
}

/** `digest` identifies the content; undefined if the history does not show it. */
export interface MessageCopy {
  readonly message: MessageId;
  readonly digest?: number | undefined;
}

export type HistoryFact =
  /** Without `node` the message exists, but its sender and the time of sending are unknown. These events come first. */
  | ({ readonly type: 'sent'; readonly node: NodeId | undefined; readonly room: RoomId } & MessageCopy)
  /** The sender learns that its message is accepted (confirmed) or refused, or stops waiting (`unknown`). */
  | { readonly type: 'outcome'; readonly message: MessageId; readonly outcome: Outcome }
  /** `position` is the system's own number for the message. Numbers ascend, and may have holes. */
  | ({
      readonly type: 'delivered';
      readonly node: NodeId;
      readonly room: RoomId;
      readonly position?: number | undefined;
    } & MessageCopy)
  /**
   * `joined`: a new membership begins now; earlier deliveries no longer count. `joining`: the same, but only requested;
   * it is in effect from `subscribed`, or once deliveries prove it. `leaving`: nothing more is owed. `left`: nothing
   * more may be delivered either. `subscribed`, `unsubscribed`: a pub/sub subscription within a membership begins or
   * ends, for example with its connection.
   */
  | {
      readonly type: 'joined' | 'joining' | 'leaving' | 'left' | 'subscribed' | 'unsubscribed';
      readonly node: NodeId;
      readonly room: RoomId;
    }
  /**
   * A client begins a new incarnation. Unless it stores its progress (`isDurable`), it may deliver old messages again.
   */
  | { readonly type: 'restarted'; readonly node: NodeId; readonly isDurable?: boolean | undefined }
  /**
   * A fault begins or ends. `crash`: a server is down and loses its memory. `server`: any other fault of servers or
   * between them. `client`: a fault of `node` or its links. `network`: a packet is lost or delayed. Faults may overlap.
   */
  | { readonly type: 'fault' | 'recovered'; readonly scope: FaultScope; readonly node?: NodeId | undefined }
  /** The message is not owed to the client, for a reason that only the system knows, such as retention. */
  | { readonly type: 'exempt'; readonly node: NodeId; readonly message: MessageId }
  /** A server's disk has the message at the end. */
  | { readonly type: 'stored'; readonly node: NodeId; readonly message: MessageId }
  /**
   * A read of a room's history, oldest first. It must return messages that were confirmed or delivered before
   * `startedAt`. `page`: those between its first and last item. `newest`: also all later ones. `final`: the read after
   * all faults have ended, which must return all. If the system keeps only part of its history, `baseline` is the
   * result of the final read in a run without faults, and only those messages can count as missing.
   */
  | {
      readonly type: 'read';
      readonly node: NodeId;
      readonly room: RoomId;
      readonly extent: 'page' | 'newest' | 'final';
      readonly startedAt: number;
      readonly items: readonly MessageCopy[];
      readonly baseline?: readonly MessageId[] | undefined;
    };

export type FaultScope = 'crash' | 'server' | 'client' | 'network';

export type HistoryEvent = HistoryFact & Moment;

/** All violations of one kind. `property`, `check`, `description`, `messageId` and `nodes` are those of the first. */
export interface MessageFinding extends Finding {
  readonly property: string;
  readonly check: string;
  readonly kind: FindingKind;
  readonly messageId: MessageId;
  readonly affectedMessageIds: readonly MessageId[];
  /** The event that shows the violation; undefined for the end of the history. */
  readonly at: number | undefined;
}

/** Numbers of messages. A kind without any is left out. */
export type AnomalyCounts = Readonly<Partial<Record<FindingKind, number>>>;

/** `sent` and `confirmed` leave out probes (test messages at the end of a run), unless a finding is about them. */
export interface MessageCounts {
  readonly sent: number;
  readonly confirmed: number;
  readonly violated: AnomalyCounts;
  /** Anomalies that atomic broadcast forbids and the stated guarantees allow. */
  readonly tolerated: AnomalyCounts;
}

/**
 * `not-exercised`: no server crashed after a message was confirmed or delivered.
 * `untestable`: one did, and neither a read nor a later delivery could show whether messages survive.
 */
export type Persistence = 'not-claimed' | 'not-exercised' | 'tested' | 'untestable';

export interface MessageVerdict {
  /** In order of events. */
  readonly findings: readonly MessageFinding[];
  readonly counts: MessageCounts;
  readonly persistence: Persistence;
  /**
   * Whether any message other than a probe reached a client through the system. A sender's local echo does not count.
   */
  readonly hasDelivered: boolean;
}
