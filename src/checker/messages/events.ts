/** The input of the message checker. Simulated runs and recorded logs both translate to these events. */

import type { ListChange, MessageId, NodeId, Outcome, RoomId } from '../../contract/index.ts';

export interface HistoryPosition {
  /** Orders the events of a history; unique. */
  readonly seq: number;
  /** Undefined in a log without times. */
  readonly atUs?: number | undefined;
}

export interface MessageCopy {
  readonly message: MessageId;
  /** Undefined if the history does not show it. */
  readonly content?: string | undefined;
}

export type HistoryFact =
  /** Without `node` the message exists, but its sender and the time of sending are unknown. These events come first. */
  | ({
      readonly type: 'sent';
      readonly node: NodeId | undefined;
      readonly room: RoomId;
      readonly isProbe?: boolean | undefined;
      /** The size of its body, if the system need not answer a message of that size. */
      readonly oversizedBytes?: number | undefined;
    } & MessageCopy)
  /**
   * The sender of the message asks for a change, which begins once its earlier changes have an outcome. `content` is the
   * whole new text, and differs from all other versions. The `outcome` of a change names `change` as its message.
   */
  | ({ readonly type: 'edit' | 'delete'; readonly node: NodeId; readonly change: MessageId } & MessageCopy)
  /** Another member asks to remove the client. The `outcome` of `change` acknowledges that. */
  | { readonly type: 'removing'; readonly node: NodeId; readonly room: RoomId; readonly change: MessageId }
  /** `peer` is another device of the client's user. Both have had time to catch up, so their states must be equal now. */
  | { readonly type: 'compared'; readonly node: NodeId; readonly room: RoomId; readonly peer: NodeId }
  | { readonly type: 'outcome'; readonly message: MessageId; readonly outcome: Outcome }
  /** A replica puts the message into the room's log. It is expected at exactly those who have `joined` and not `left`. */
  | ({ readonly type: 'applied'; readonly node: NodeId; readonly room: RoomId } & MessageCopy)
  /** `position` is the system's own number for the message. Numbers ascend, and may have holes. */
  | ({
      readonly type: 'delivered';
      readonly node: NodeId;
      readonly room: RoomId;
      readonly position?: number | bigint | undefined;
    } & MessageCopy)
  /**
   * The list that the client shows changes. A message is delivered when it first has a settled entry. A list of a client
   * that has never joined the room belongs to a final read.
   */
  | ({
      readonly type: 'listed';
      readonly node: NodeId;
      readonly room: RoomId;
      readonly entries: readonly (MessageCopy & { readonly isPending: boolean })[];
    } & Omit<ListChange, 'entries'>)
  /**
   * `joined`: a new membership begins now; earlier deliveries no longer count. `joining`: the same, but only requested;
   * it is in effect from `subscribed`, or once deliveries prove it. `leaving`: nothing more is expected. `left`: no later
   * message may be delivered either. `stuck`: the client no longer works, so its missing messages are undecided.
   * `subscribed`, `unsubscribed`: a subscription within a membership begins or ends. `resumed`: the client has loaded
   * its deliveries from disk, so its restart allows no duplicates.
   */
  | {
      readonly type: 'joined' | 'joining' | 'leaving' | 'left' | 'stuck' | 'subscribed' | 'unsubscribed' | 'resumed';
      readonly node: NodeId;
      readonly room: RoomId;
    }
  /** Unless the client stores its progress (`isDurable`), its new incarnation may deliver old messages again. */
  | { readonly type: 'restarted'; readonly node: NodeId; readonly isDurable?: boolean | undefined }
  /** The client has crashed, and never returns. All other clients are correct, also those that restart. */
  | { readonly type: 'stopped'; readonly node: NodeId }
  /** The client is itself a part of the system: it talks to other clients. These events precede its others. */
  | { readonly type: 'peer'; readonly node: NodeId }
  /** The client's connection ends. A message that is overdue now is late, even if the next connection brings it. */
  | { readonly type: 'disconnected'; readonly node: NodeId }
  /**
   * A fault begins or ends. Faults may overlap. The name `exit` means that a program has ended by itself, and `command`,
   * in both events, that an operator acts. With `stepUs`, the node's wall clock steps forward, or back if it is negative.
   */
  | ({
      readonly type: 'fault' | 'recovered';
      readonly name?: string | undefined;
      readonly stepUs?: number | undefined;
    } & FaultPlace)
  /** The first packet between a client and its peer, or between two servers. */
  | { readonly type: 'contact'; readonly scope: 'client' | 'server'; readonly node: NodeId; readonly peer: NodeId }
  /** The message is not expected at the client, for a reason that only the system knows, such as retention. */
  | { readonly type: 'exempt'; readonly node: NodeId; readonly message: MessageId }
  /** A server's disk has the message at the end. */
  | { readonly type: 'stored'; readonly node: NodeId; readonly message: MessageId }
  /**
   * A read of a room's history, oldest first. It must return messages that were acknowledged or delivered before
   * `startedSeq`. `page`: those between its first and last item. `newest`: also all later ones. `final`: all
   * that `guarantees.history` covers.
   */
  | {
      readonly type: 'read';
      readonly node: NodeId;
      readonly room: RoomId;
      readonly extent: 'page' | 'newest' | 'final';
      readonly startedSeq: number;
      readonly items: readonly MessageCopy[];
      /** The messages that the log has behind the position that the answer calls the newest. */
      readonly beyondHead?: readonly MessageId[] | undefined;
      /** Set if the reader reached only one instance of the servers. `holders` names an instance that has returned a message. */
      readonly source?: { readonly instance: NodeId; readonly holders: ReadonlyMap<MessageId, NodeId> } | undefined;
    };

/**
 * `crash`: a server is down and loses its memory. `server`: any other fault of servers or between them. `client`: a
 * fault of one client or its links. `network`: a packet is lost or delayed.
 */
export type FaultScope = 'crash' | 'server' | 'client' | 'network';

export interface FaultPlace {
  readonly scope: FaultScope;
  /** Undefined: the fault may be on any path. */
  readonly node?: NodeId | undefined;
  /** Set if the fault hits only the node's links to these nodes. */
  readonly peers?: readonly NodeId[] | undefined;
  /** The fault hits all users of the client's machine. */
  readonly hitsAllUsers?: boolean | undefined;
  /** The fault cannot lose a message, like the loss of a segment that TCP retransmits. */
  readonly onlyDelays?: boolean | undefined;
}

export type HistoryEvent = HistoryFact & HistoryPosition;

/**
 * The messages that a sender got between its previous message and this one. Only a history without a common clock
 * states them: after all `sent` events and before any delivery, with causes before their effects.
 */
export interface Causes extends HistoryPosition {
  readonly type: 'caused';
  readonly message: MessageId;
  readonly causes: readonly MessageId[];
}

export type EventOf<Type extends HistoryEvent['type']> = HistoryEvent & { readonly type: Type };

/** An event that shows a message at a node. */
export type Receipt = EventOf<'applied' | 'delivered' | 'listed' | 'read'>;
