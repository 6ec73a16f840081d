/** The history: the only input of the message checker. Simulated runs and recorded logs both translate to these events. */

import type { ListChange, MessageId, NodeId, Outcome, RoomId } from '../../contract/index.ts';

export interface HistoryPosition {
  /** The event's unique sequence number, which orders the events of a history. */
  readonly seq: number;
  /** Undefined in a log without times. */
  readonly atUs?: number | undefined;
}

export interface MessageCopy {
  readonly message: MessageId;
  /** The message's content. Undefined if the history does not record it. */
  readonly content?: string | undefined;
}

export type HistoryFact =
  /** A client sends a message. If `node` is undefined, the sender and send time are unknown; such events come first. */
  | ({
      readonly type: 'sent';
      readonly node: NodeId | undefined;
      readonly room: RoomId;
      readonly isProbe?: boolean | undefined;
      /** The message is part of a load, or has a size that the scenario does not state. */
      readonly mayBeRefused?: boolean | undefined;
      /** Messages that the sender had got before, although the history has those deliveries later. */
      readonly causes?: readonly MessageId[] | undefined;
      /** No order is known between this message and the earlier ones of its sender. */
      readonly isUnchained?: boolean | undefined;
      /** The sender's previous message in the room. Its latest one may be from another file, and so have no order. */
      readonly previous?: MessageId | undefined;
    } & MessageCopy)
  /**
   * The sender asks to edit or delete its message, once its earlier edits of that message have an outcome. `content` is
   * the complete new text, and differs from all other versions. `change` is the id of this request, which the matching
   * `outcome` event carries in its `message` field.
   */
  | ({ readonly type: 'edit' | 'delete'; readonly node: NodeId; readonly change: MessageId } & MessageCopy)
  /**
   * Another member asks to remove `node` from the room. `change` is the id of the request, which the matching `outcome`
   * event refers to.
   */
  | { readonly type: 'removing'; readonly node: NodeId; readonly room: RoomId; readonly change: MessageId }
  /** `peer` is another device of the client's user. Both have had time to catch up, so their states must be equal. */
  | { readonly type: 'compared'; readonly node: NodeId; readonly room: RoomId; readonly peer: NodeId }
  | { readonly type: 'outcome'; readonly message: MessageId; readonly outcome: Outcome }
  /** A send has failed within a second of its call. That is no outcome, because the sender may retry. */
  | { readonly type: 'refused'; readonly message: MessageId }
  /** A replica appends the message to the room's log. Exactly the clients that are members now must receive it. */
  | ({ readonly type: 'applied'; readonly node: NodeId; readonly room: RoomId } & MessageCopy)
  /** `position` is the system's own sequence number for the message. These numbers ascend, and may have gaps. */
  | ({
      readonly type: 'delivered';
      readonly node: NodeId;
      readonly room: RoomId;
      readonly position?: number | bigint | undefined;
    } & MessageCopy)
  /**
   * The message list that the client displays has changed. A message counts as delivered when it first appears in the
   * list without being marked as pending. If the client has never joined the room, its list is part of a final read.
   */
  | ({
      readonly type: 'listed';
      readonly node: NodeId;
      readonly room: RoomId;
      readonly entries: readonly (MessageCopy & { readonly isPending: boolean })[];
    } & Omit<ListChange, 'entries'>)
  /**
   * A change of the client's membership or subscription.
   * - `joined`: a new membership begins now. Earlier deliveries no longer count.
   * - `joining`: the client asks to join. The join takes effect at `subscribed`, or once a delivery proves it.
   * - `leaving`: the client need not receive any more messages.
   * - `left`: in addition, the client must not receive any later message.
   * - `stuck`: the client no longer works, so the checker cannot decide about its missing messages.
   * - `subscribed`, `unsubscribed`: a subscription begins or ends within a membership.
   * - `resumed`: the client has loaded its earlier deliveries from disk, so its restart does not justify duplicates.
   */
  | {
      readonly type: 'joined' | 'joining' | 'leaving' | 'left' | 'stuck' | 'subscribed' | 'unsubscribed' | 'resumed';
      readonly node: NodeId;
      readonly room: RoomId;
    }
  /** The client restarts. Unless it stores its progress on disk (`isDurable`), it may deliver old messages again. */
  | { readonly type: 'restarted'; readonly node: NodeId; readonly isDurable?: boolean | undefined }
  /** The client has crashed permanently. All other clients count as correct, including those that restart. */
  | { readonly type: 'stopped'; readonly node: NodeId }
  /** The client is a peer-to-peer node, and so part of the system. This event must precede its other events. */
  | { readonly type: 'peer'; readonly node: NodeId }
  /**
   * Describes a node, before any event that depends on it. `machine` is the client whose process runs this virtual user.
   * `user` is the first device of this client's user. A server that `isStateless` keeps no messages, like a gateway.
   */
  | {
      readonly type: 'node-described';
      readonly node: NodeId;
      readonly machine?: NodeId | undefined;
      readonly user?: NodeId | undefined;
      readonly isStateless?: boolean | undefined;
    }
  /**
   * The client's connection ends. A message that is already overdue is reported as late, even if it arrives after a
   * reconnect.
   */
  | { readonly type: 'disconnected'; readonly node: NodeId }
  /**
   * A fault begins. Faults may overlap. The name `exit` means that a program has exited by itself, and `needs` are the
   * servers that it depends on. The name `command` marks an operator command, and must be set in both events. With
   * `stepUs`, the node's wall clock steps forward, or back if it is negative. With `message`, the client's handler fails
   * for that message. `idleSinceUs` is the time of a server's last packet, if that came earlier.
   */
  | ({
      readonly type: 'fault';
      readonly name?: string | undefined;
      readonly onlyDelays?: boolean | undefined;
      readonly stepUs?: number | undefined;
      readonly message?: MessageId | undefined;
      readonly needs?: readonly NodeId[] | undefined;
      readonly idleSinceUs?: number | undefined;
      readonly assumption?: Assumption | undefined;
    } & FaultPlace)
  | ({ readonly type: 'recovered'; readonly name?: string | undefined } & FaultPlace)
  /**
   * - `first-packet`: the server has its first packet since a fault with `idleSinceUs`.
   * - `lost-power`: the node that is down has also lost what it had not synced.
   */
  | { readonly type: 'first-packet' | 'lost-power'; readonly node: NodeId }
  /** The server never restarts. */
  | { readonly type: 'server-retired'; readonly node: NodeId }
  /**
   * - `hold-started`, `hold-ended`: one step of an operation is delayed, or goes on. Holds may overlap.
   * - `node-overloaded`: the backlog of a node has not been empty for a second. It holds for the next second.
   * - `final-crash`: the run crashes all servers, to test that they keep the history.
   */
  | { readonly type: 'hold-started' | 'hold-ended' | 'node-overloaded' | 'final-crash' }
  /**
   * Since `sinceUs`, the client has been connected to servers that can serve the room. Without it, the client is not. The
   * event precedes each delivery that misses its deadline, if the answer has changed.
   */
  | {
      readonly type: 'room-reachable';
      readonly node: NodeId;
      readonly room: RoomId;
      readonly sinceUs?: number | undefined;
    }
  /** The client's servers for the room have had more faults than the fault model allows, or no longer have. */
  | { readonly type: 'outside-model' | 'inside-model'; readonly node: NodeId; readonly room: RoomId }
  /** The client must get the message as if it had been sent at `sinceSeq`. */
  | { readonly type: 'expected'; readonly node: NodeId; readonly message: MessageId; readonly sinceSeq: number }
  /** The first packet between a client and another node, or between two servers. */
  | { readonly type: 'contact'; readonly scope: 'client' | 'server'; readonly node: NodeId; readonly peer: NodeId }
  /** The client need not receive the message, for a reason that only the system knows, such as retention. */
  | { readonly type: 'exempt'; readonly node: NodeId; readonly message: MessageId }
  /**
   * The run stops waiting for these pending messages, so no later fault can exempt their loss. A receiver must have
   * skipped each, or it must be past its deadline.
   */
  | { readonly type: 'declared-lost'; readonly messages: readonly MessageId[] }
  /** A server still has the message at the end of the run. */
  | { readonly type: 'stored'; readonly node: NodeId; readonly message: MessageId }
  /** The client's final read got no answer, for example because the client could not log in. */
  | { readonly type: 'read-failed'; readonly node: NodeId; readonly room: RoomId }
  /**
   * A read of a room's history, oldest message first. It must return the messages that were acknowledged or delivered
   * before `startedSeq`, within a range that depends on `extent`:
   * - `page`: from its first item to its last.
   * - `newest`: from its first item on.
   * - `final`: everything that `guarantees.history` covers.
   */
  | {
      readonly type: 'read';
      readonly node: NodeId;
      readonly room: RoomId;
      readonly extent: 'page' | 'newest' | 'final';
      readonly startedSeq: number;
      readonly items: readonly MessageCopy[];
      /**
       * Messages that exist in the room's log, but lie after the position that the read's response claims is the log's
       * end.
       */
      readonly beyondHead?: readonly MessageId[] | undefined;
      /**
       * Set if the read went to one specific server instance. `holders` maps each message to an instance that has
       * returned it.
       */
      readonly source?: { readonly instance: NodeId; readonly holders: ReadonlyMap<MessageId, NodeId> } | undefined;
      /** Set if the items are the deliveries of a peer since its restart at the end of the run. */
      readonly isReplay?: boolean;
    };

/**
 * `crash`: a server is down and loses its memory. `server`: any other fault of servers or between them. `client`: a
 * fault of one client or its links. `network`: a packet is lost or delayed.
 */
export type FaultScope = 'crash' | 'server' | 'client' | 'network';

export interface FaultPlace {
  readonly scope: FaultScope;
  /** The node that the fault hits. If undefined, the fault may affect any message. */
  readonly node?: NodeId | undefined;
  /** Set if the fault hits only the node's links to these nodes. */
  readonly peers?: readonly NodeId[] | undefined;
  /** The fault hits all virtual users that run on the client's machine. */
  readonly hitsAllUsers?: boolean | undefined;
}

/** `unlogged`: any fault may have happened at any time. `no-end`: the fault may have ended without an event. */
export type Assumption = 'unlogged' | 'no-end';

export type HistoryEvent = HistoryFact & HistoryPosition;

export type EventOf<Type extends HistoryEvent['type']> = HistoryEvent & { readonly type: Type };

export type MemberEvent = EventOf<
  'joined' | 'joining' | 'leaving' | 'left' | 'stuck' | 'subscribed' | 'unsubscribed' | 'resumed'
>;

/** A disturbance that is no fault, or a fact about a fault. */
export type Circumstance = EventOf<
  | 'hold-started'
  | 'hold-ended'
  | 'node-overloaded'
  | 'final-crash'
  | 'room-reachable'
  | 'outside-model'
  | 'inside-model'
  | 'first-packet'
  | 'lost-power'
>;

/** The events about the environment of the clients. */
export type EnvironmentEvent =
  Circumstance | EventOf<'peer' | 'node-described' | 'server-retired' | 'contact' | 'fault' | 'recovered'>;

/** The events that are not about a message. */
export type NodeEvent = EnvironmentEvent | MemberEvent | EventOf<'stopped' | 'disconnected' | 'read-failed'>;

/** An event that shows that a node has a message. */
export type Receipt = EventOf<'applied' | 'delivered' | 'listed' | 'read'>;
