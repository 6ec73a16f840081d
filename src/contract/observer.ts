// Observations: the reports that a process makes to the checker, such as "delivered", and their argument types.

import type { Message, MessageId, NodeId, Role, RoomId } from './values.ts';

/** `rejected`: the message can never be committed. `unknown`: the client cannot know. */
export type Outcome = 'acknowledged' | 'rejected' | 'unknown';

export interface ListEntry {
  readonly message: Message;
  /** The entry is not settled yet, like a local echo. Its place is not checked, and it is no delivery. */
  readonly isPending: boolean;
}

/** The new list has the first `keptAbove` entries of the old one, then `entries`, then the last `keptBelow`. */
export interface ListChange {
  readonly keptAbove: number;
  readonly entries: readonly ListEntry[];
  readonly keptBelow: number;
  /** The list reaches back to the start of the room: no older page is left to load. */
  readonly isFromStart: boolean;
  /** JSON that the application shows beside the list, such as unread counts. Undefined: it has not changed. */
  readonly state?: string | undefined;
  /** The application has started again within its process, like a page after a reload. */
  readonly isReload?: boolean | undefined;
}

/**
 * The reports of a process to the checker, made as things happen. They cost the protocol nothing and change nothing in
 * the run. The table `observations` says which role may make each report. A report by another role, a report that the
 * protocol does not declare in `observes`, and one with invalid arguments (position NaN) fail the run as a misuse of
 * this interface, and do not reach the checker.
 */
export interface Observer {
  /** The client begins to send a message, as the simulator requested. Once per message, in the order of requests. */
  broadcast(room: RoomId, messageId: MessageId): void;
  /** The result of a broadcast or a change, as far as the client can know. */
  outcome(room: RoomId, messageId: MessageId, outcome: Outcome, reason?: string): void;
  /** The application receives the message. Positions count from 1. */
  delivered(room: RoomId, position: number, message: Message): void;
  /**
   * The application's list of the room changes. It is oldest first, and empty after each boot. The list then decides
   * about duplicates, order and gaps, and `delivered` does not.
   */
  listed(room: RoomId, change: ListChange): void;
  /**
   * Everything up to the position `cursor` was delivered before the restart. For clients that store their cursor, at
   * boot and before the first delivery in the room.
   */
  resumed(room: RoomId, cursor: number): void;
  /** Positions `from` to `to`, both inclusive, are no longer kept and will not be delivered. */
  truncated(room: RoomId, from: number, to: number): void;
  /** The client has an authenticated session with this gateway or server. */
  connected(gateway: NodeId): void;
  /** The session is over. */
  disconnected(): void;
  /** The server has acknowledged that this client gets the room's messages from now on. For `to: subscribed` and `connected`. */
  subscribed(room: RoomId): void;
  /** The subscription has ended. Under `to: connected` it ends with its connection, under `subscribed` it does not. */
  unsubscribed(room: RoomId): void;
  /** The requested read with this number begins. Without this report it began when it was requested. */
  readStarted(read: number, room: RoomId): void;
  /**
   * The read returns the messages at positions `from`, `from + 1`, and so on. `head` is the newest position, and
   * `oldest` the oldest retained one (`head + 1` if there is none).
   */
  readReturned(read: number, from: number, items: readonly Message[], head: number, oldest: number): void;
  /** The replica applies the message at this position. Consecutive from 1 after each boot. */
  applied(room: RoomId, position: number, message: Message): void;
  /**
   * A snapshot or the disk covers everything up to `position`, all of which some replica has applied. The
   * next applied position is `position + 1`.
   */
  restored(room: RoomId, position: number): void;
  /**
   * The join takes effect after `position`: the last message before the join in the log, which some
   * replica has applied. Joins and leaves are reported in the order of the log. `request` is the id of the join.
   */
  memberJoined(room: RoomId, client: NodeId, request: MessageId, position: number): void;
  /** The leave takes effect after `position`. */
  memberLeft(room: RoomId, client: NodeId, request: MessageId, position: number): void;
  /** This node leads its shard in this epoch, an integer from 0 on. */
  becameLeader(shard: number, epoch: number): void;
  /** This server or peer has recovered from its restart, and no longer counts for `model.faulty`. */
  recoveryEnded(): void;
  /** An event that only the protocol's own properties understand. */
  custom(name: string, room: RoomId, value: number): void;
  /** A coverage point: rare code that some runs should reach. `name` is one of the protocol's `sometimes`. */
  sometimes(name: string): void;
  /** The process prints a line. Only traces show it. */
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

export interface ObservationSpec {
  /** Which nodes may report it; undefined: all. */
  readonly role?: Role;
  /** Stands for the observation in the hash of a run, so it never changes. The simulator uses the numbers below 32. */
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
