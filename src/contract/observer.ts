// Observations: the reports that a process makes to the checker, such as "delivered", and their argument types.

import type { Message, MessageId, NodeId, Role, RoomId } from './values.ts';

/** The result of a request. `rejected`: it can never be committed. `unknown`: the client cannot know the result. */
export type Outcome = 'acknowledged' | 'rejected' | 'unknown';

/** One row of the list of messages that an application shows. */
export interface ListEntry {
  readonly message: Message;
  /**
   * True for an unacknowledged entry, such as a local echo, or for a prefix of a message that still grows. It is no
   * delivery, and its place is not checked.
   */
  readonly isPending: boolean;
}

/**
 * A change of a client's list of messages. The new list consists of the first `keptAbove` entries of the old list, then
 * `entries`, and then the last `keptBelow` entries of the old list.
 */
export interface ListChange {
  readonly keptAbove: number;
  readonly entries: readonly ListEntry[];
  readonly keptBelow: number;
  /** True if the list begins with the room's first message, so no older page is left to load. */
  readonly isFromStart: boolean;
  /** JSON of other data that the application shows, such as unread counts. Undefined if it has not changed. */
  readonly state?: string | undefined;
  /** The application has started again within its process, like a page after a reload. */
  readonly isReload?: boolean | undefined;
}

/**
 * The methods with which a process reports events to the checker, as they happen. A report takes no virtual time and
 * sends no packet. The table `observations` says which role may make each report.
 *
 * A report fails the run as a misuse, and does not reach the checker, if the node has the wrong role, if the protocol
 * does not declare the report in `observes`, or if an argument is invalid, such as the position NaN.
 */
export interface Observer {
  /** The client begins to send a requested message. Report this once per message, in the order of the requests. */
  broadcast(room: RoomId, messageId: MessageId): void;
  /** The result of a broadcast or a change, as far as the client can know. */
  outcome(room: RoomId, messageId: MessageId, outcome: Outcome, reason?: string): void;
  /**
   * A send has failed within a second of its call, not counting the time of its bytes on the link. Only programs have
   * this, because only they get loads and sizes that they may refuse. It is no outcome, because the client may retry.
   */
  refused(room: RoomId, messageId: MessageId): void;
  /** The application receives the message. Positions count from 1. With `positions: 'sparse'`, 0 means no position. */
  delivered(room: RoomId, position: number, message: Message): void;
  /**
   * The application's list of the room changes. The list is oldest first, and is empty after each boot. If a client
   * reports lists, tutti checks duplicates, order and gaps in the lists instead of in the `delivered` reports.
   */
  listed(room: RoomId, change: ListChange): void;
  /**
   * The client had delivered all messages up to the position `cursor` before it restarted. A client that stores its
   * cursor reports this at boot, before its first delivery in the room.
   */
  resumed(room: RoomId, cursor: number): void;
  /** Positions `from` to `to`, both inclusive, are no longer kept and will not be delivered. */
  truncated(room: RoomId, from: number, to: number): void;
  /** The client has an authenticated session with this gateway or server. A restart of that node ends the session. */
  connected(gateway: NodeId): void;
  /** The client's session with its gateway or server has ended. */
  disconnected(): void;
  /**
   * The server has acknowledged that this client gets the room's messages from now on. The guarantees `to: subscribed`
   * and `to: connected` need this report.
   */
  subscribed(room: RoomId): void;
  /** The subscription has ended. It ends with its connection under `to: connected`, but not under `to: subscribed`. */
  unsubscribed(room: RoomId): void;
  /** The requested read with this number begins. Without this report, a read begins at the time of its request. */
  readStarted(read: number, room: RoomId): void;
  /**
   * The read returns the messages at positions `from`, `from + 1`, and so on. `head` is the room's newest position.
   * `oldest` is the oldest position that the room retains, or `head + 1` if it retains none.
   */
  readReturned(read: number, from: number, items: readonly Message[], head: number, oldest: number): void;
  /** The replica applies the message at this position. After each boot, positions must be consecutive from 1. */
  applied(room: RoomId, position: number, message: Message): void;
  /**
   * The replica has loaded all messages up to `position` from a snapshot or from its disk. Some replica must have
   * applied each of them before. The next position that this replica applies is `position + 1`.
   */
  restored(room: RoomId, position: number): void;
  /**
   * A client joins the room. `position` is that of the last message before the join in the log, and some replica must
   * have applied that message. `request` is the id of the join. Report joins and leaves in the order of the log.
   */
  memberJoined(room: RoomId, client: NodeId, request: MessageId, position: number): void;
  /** A client leaves the room. `position` is that of the last message before the leave in the log. */
  memberLeft(room: RoomId, client: NodeId, request: MessageId, position: number): void;
  /**
   * This replica or peer has become the leader of its shard, which is 1 in a protocol without shards. `epoch` is an
   * integer from 0, such as the term in Raft.
   */
  becameLeader(shard: number, epoch: number): void;
  /** This server or peer has recovered from its restart, and no longer counts for `model.faulty`. */
  recoveryEnded(): void;
  /** An event that only the protocol's own properties understand. */
  custom(name: string, room: RoomId, value: number): void;
  /** A coverage point: rare code that some runs should reach. `name` is one of the protocol's `sometimes`. */
  sometimes(name: string): void;
  /** The process prints a line. The line appears only in traces. */
  printed(text: string): void;
}

export type ObservationName = keyof Observer;

/**
 * Kinds of arguments. A position is a message's number in its room, from 1. `own shard` is the shard of the reporting
 * node, and `declared name` is one of the protocol's `sometimes`. The simulator checks each argument by its kind.
 */
export type ArgumentKind =
  | 'text'
  | 'optional text'
  | 'position'
  | 'position or 0'
  | 'integer'
  | 'message'
  | 'messages'
  | 'list change'
  | 'outcome'
  | 'client'
  | 'server'
  | 'own shard'
  | 'declared name';

/** Describes one method of `Observer`, so that the simulator can validate its calls. */
export interface ObservationSpec {
  /** The role of the nodes that may make this report. If it is undefined, any node may. */
  readonly role?: Role;
  /** Whether peers may make this report too. */
  readonly isForPeers?: true;
  /** Identifies the observation in the digest of a run, so it must never change. The simulator uses tags below 32. */
  readonly tag: number;
  readonly arguments: readonly (readonly [name: string, kind: ArgumentKind])[];
}

const room = ['room', 'text'] as const;
const messageId = ['messageId', 'text'] as const;
const request = ['request', 'text'] as const;
const read = ['read', 'integer'] as const;
const position = ['position', 'position'] as const;
const positionOrZero = ['position', 'position or 0'] as const;
const message = ['message', 'message'] as const;
const client = ['client', 'client'] as const;

/** Every observation, with the role that may report it and its arguments. */
export const observations: Readonly<Record<ObservationName, ObservationSpec>> = {
  broadcast: { role: 'client', tag: 32, arguments: [room, messageId] },
  outcome: {
    role: 'client',
    tag: 33,
    arguments: [room, messageId, ['outcome', 'outcome'], ['reason', 'optional text']],
  },
  refused: { role: 'client', tag: 56, arguments: [room, messageId] },
  delivered: { role: 'client', tag: 34, arguments: [room, position, message] },
  listed: { role: 'client', tag: 54, arguments: [room, ['change', 'list change']] },
  resumed: { role: 'client', tag: 35, arguments: [room, ['cursor', 'position or 0']] },
  truncated: { role: 'client', tag: 36, arguments: [room, ['from', 'position'], ['to', 'position']] },
  connected: { role: 'client', tag: 37, arguments: [['gateway', 'server']] },
  disconnected: { role: 'client', tag: 38, arguments: [] },
  subscribed: { role: 'client', tag: 52, arguments: [room] },
  unsubscribed: { role: 'client', tag: 53, arguments: [room] },
  readStarted: { role: 'client', tag: 39, arguments: [read, room] },
  readReturned: {
    role: 'client',
    tag: 40,
    arguments: [read, ['from', 'position'], ['items', 'messages'], ['head', 'position or 0'], ['oldest', 'position']],
  },
  applied: { role: 'replica', tag: 41, arguments: [room, position, message] },
  restored: { role: 'replica', tag: 42, arguments: [room, positionOrZero] },
  memberJoined: { role: 'replica', tag: 43, arguments: [room, client, request, positionOrZero] },
  memberLeft: { role: 'replica', tag: 44, arguments: [room, client, request, positionOrZero] },
  becameLeader: {
    role: 'replica',
    isForPeers: true,
    tag: 45,
    arguments: [
      ['shard', 'own shard'],
      ['epoch', 'integer'],
    ],
  },
  recoveryEnded: { tag: 55, arguments: [] },
  custom: { tag: 49, arguments: [['name', 'text'], room, ['value', 'integer']] },
  sometimes: { tag: 46, arguments: [['name', 'declared name']] },
  printed: { tag: 50, arguments: [['text', 'text']] },
};

export const observationNames = Object.keys(observations) as readonly ObservationName[];
