// The basic values of a run: nodes, roles, rooms, messages and operations.

/** A node's number in the protocol's list of nodes, from 1. */
export type NodeId = number;

/**
 * The role of a node. Clients are the users' programs, which rely on the guarantees. Replicas store the rooms; the only
 * server of a small protocol is a replica. Gateways connect clients to replicas. Any other node is a `server`, such as a
 * web server, a master or an unchanged program. It belongs to no shard (group of replicas).
 */
export type Role = (typeof roles)[number];

/** All roles of nodes. */
export const roles = ['client', 'gateway', 'replica', 'server'] as const;

/** The name of a room of the topology, or of a room that a command creates. */
export type RoomId = string;

/** A room of a scenario, with the clients that are members before the first event. */
export interface RoomSpec {
  readonly name: RoomId;
  /** Client numbers, from 1: client 3 is the third node of role `client`, named `c3`. */
  readonly members: readonly number[];
}

/** Identifies a message, a join or a leave. Chosen by the simulated users, unique in a run. */
export type MessageId = string;

/**
 * The location of an entry in a replicated log. `epoch` is the protocol's leadership number (Raft: term; 0 if there is
 * none), and `index` counts from 1. Only the protocol's `DiskReader` can tell whether a log contains a slot.
 */
export interface LogSlot {
  /** The name of the log, such as that of its shard. */
  readonly log: string;
  readonly epoch: number;
  readonly index: number;
}

/** A broadcast message. `bytes` begin with the id, so a protocol that passes on only the bytes still keeps the id. */
export interface Message {
  readonly id: MessageId;
  readonly bytes: Uint8Array;
}

const encoder = new TextEncoder();

/**
 * A message whose bytes are the id, one space, and the body. Without a body they are the id alone.
 *
 * @throws RangeError when the id is empty or has a character outside `!`..`~`.
 * @example
 * new TextDecoder().decode(makeMessage('c1-7', 'hello').bytes); // 'c1-7 hello'
 */
export function makeMessage(messageId: MessageId, body: string): Message {
  if (!/^[!-~]+$/.test(messageId)) {
    throw new RangeError(`an id is printable ASCII without spaces, not ${JSON.stringify(messageId)}`);
  }
  return { id: messageId, bytes: encoder.encode(body === '' ? messageId : `${messageId} ${body}`) };
}

/**
 * A request of the application, or of an operator, to one node.
 *
 * - A client connects by itself when it boots. `disconnect` and `connect` are later requests of its user.
 * - `read` asks for at most `limit` messages, beginning at position `from`. The client reports `readStarted` and
 *   `readReturned` with the same `read` number.
 * - In a `join` or a `leave`, `request` is the id of the operation.
 * - The protocol defines the meaning of a `command`.
 * - Only unchanged programs get a `ChangeOperation`.
 */
export type Operation =
  /** The system may refuse a message that `isUnderLoad`, or that `isOversized`: above `workload.guaranteed-size`. */
  | {
      readonly kind: 'broadcast';
      readonly room: RoomId;
      readonly message: Message;
      readonly isProbe?: true;
      readonly isUnderLoad?: true;
      readonly isOversized?: true;
    }
  | { readonly kind: 'join'; readonly room: RoomId; readonly request: MessageId }
  /** With `isRemoval`, the client does not leave by itself: another client kicks it, with the same `request` id. */
  | { readonly kind: 'leave'; readonly room: RoomId; readonly request: MessageId; readonly isRemoval?: true }
  | ChangeOperation
  /** With `isFresh`, the client has forgotten its cursors, and reads the history again. Only programs get this. */
  | { readonly kind: 'connect'; readonly isFresh?: true }
  /**
   * With `isSilent`, the machine loses every packet, and the process is not notified. With `isVoluntary`, the user
   * closes the client, which is no fault. Only programs get these two.
   */
  | { readonly kind: 'disconnect'; readonly isSilent?: true; readonly isVoluntary?: true }
  | {
      readonly kind: 'read';
      readonly read: number;
      readonly room: RoomId;
      readonly from: number;
      readonly limit: number;
    }
  | {
      readonly kind: 'command';
      readonly name: string;
      readonly arguments: Readonly<Record<string, string | number | boolean>>;
    };

/** A client edits or deletes its own message, or removes a user from the room. `request` is the id for the outcome. */
export type ChangeOperation = { readonly room: RoomId; readonly request: MessageId } & (
  | /** `text` is the whole new text: the id of the message, then `request`, and then any words. */
  { readonly kind: 'edit'; readonly messageId: MessageId; readonly text: string }
  | { readonly kind: 'delete'; readonly messageId: MessageId }
  | { readonly kind: 'kick'; readonly member: string }
);

/** The kinds of a `ChangeOperation`. */
export const changeKinds = ['edit', 'delete', 'kick'] as const;

/** One of `changeKinds`. */
export type ChangeKind = (typeof changeKinds)[number];

/**
 * Whether the operation is an edit, a deletion or a kick.
 *
 * @example
 * isChangeOperation({ kind: 'connect' }); // false
 */
export function isChangeOperation(operation: Operation): operation is ChangeOperation {
  return changeKinds.some((kind) => kind === operation.kind);
}

export type OperationKind = Operation['kind'];

/**
 * Whether a number can be a message's position in its room: an integer from 1 to 2^31 - 2.
 *
 * @example
 * isPosition(0); // false
 */
export function isPosition(position: number): boolean {
  return Number.isInteger(position) && position >= 1 && position < 0x7fff_ffff;
}

/**
 * Whether a number is a valid position, or the 0 that stands for no message.
 *
 * @example
 * isPositionOrZero(0); // true
 */
export function isPositionOrZero(position: number): boolean {
  return position === 0 || isPosition(position);
}
