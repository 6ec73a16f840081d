/** The types of the client that a user passes to `defineClient`, and of the lists that a client reports. */
import type { UserRequests } from './requests.ts';

/**
 * A message in the list that the user sees: its text, or an object with its text. Set `pending` while the service has
 * not acknowledged the message, as for a local echo, or while the text is only a prefix, as for a streamed answer.
 */
export type ListEntry = string | { readonly text: string; readonly pending?: boolean | undefined };

/** Describes a list of messages, in `user.shows` or in a delivery of `receive`. */
export interface ListOptions {
  /** True if the list begins with the room's first message, so no older page is left to load. Default: false. */
  readonly fromStart?: boolean | undefined;
  /**
   * Other data that the application shows, such as reactions, as a JSON value without maps and sets. At the end of the
   * run, each device must show the same state as a new device of the same user.
   */
  readonly state?: unknown;
}

/**
 * Throw this error from `send`, `edit`, `delete` or `kick` if the service has rejected the request permanently. It is
 * then a violation if the request takes effect. The error's message is reported as the reason.
 */
export class Rejected extends Error {
  override readonly name = 'Rejected';
}

/** The argument of `setup`: the users and rooms that the run needs. */
export interface Population {
  /** The names of all users that may log in during the run, including the fresh clients of the final reads. */
  readonly names: readonly string[];
  readonly rooms: readonly string[];
}

/** The argument of `connect`. */
export interface Login<Setup = unknown> {
  /** The user's name, such as `c1`. */
  readonly name: string;
  /** The client's unique name. It equals `name`, except for the additional `devices` of a user. */
  readonly device: string;
  /** The rooms of which the user is a member now. After a join or a leave, `connect` is called again. */
  readonly rooms: readonly string[];
  /** The result of `setup`, which another client program may have defined. */
  readonly setup: Setup;
  /** Aborts when the connection is closed. */
  readonly signal: AbortSignal;
  /**
   * Reports that the connection has failed: `socket.on('error', lost).on('close', lost)`. The library then closes the
   * connection and connects again. With `reconnect: false` it keeps the connection, and only treats the subscriptions
   * as ended until the client calls `subscribed` again.
   */
  lost(reason?: unknown): void;
}

/** The argument of `send` and `edit`. */
export interface OutgoingMessage {
  readonly room: string;
  /** The message's unique id, which is the first word of `text`. A retry has the same id. */
  readonly id: string;
  readonly text: string;
  /** Aborts when the connection is closed. */
  readonly signal: AbortSignal;
}

/** The argument of `delete`. `id` names the message to delete. */
export type Deletion = Omit<OutgoingMessage, 'text'>;

/** The argument of `kick`. */
export interface Removal extends Pick<OutgoingMessage, 'room' | 'signal'> {
  /** The user name of the member to remove. */
  readonly name: string;
}

/** The argument of `command`: the `name` and `arguments` of an operator's command in the scenario. */
export type OperatorCommand = UserRequests['command'] & Pick<OutgoingMessage, 'signal'>;

/** One message that the application shows. `text` must be the text that was sent. */
export interface IncomingMessage<Cursor> {
  readonly text: string;
  /** Any value from which the service can resume. After a reconnect, `receive` gets the latest cursor as `after`. */
  readonly cursor?: Cursor | undefined;
  /** The service's id of the message, if the ids are ascending integers from 1. Gaps are allowed. */
  readonly position?: number | bigint | string | undefined;
}

/** The complete list of messages that the user sees now, oldest first. */
export interface IncomingList<Cursor> extends ListOptions {
  readonly list: readonly ListEntry[];
  /** Any value from which the service can resume. After a reconnect, `receive` gets the latest cursor as `after`. */
  readonly cursor?: Cursor | undefined;
}

/** A value that `receive` yields or passes to `deliver`. A cursor alone moves the point at which `receive` resumes. */
export type Incoming<Cursor> = IncomingMessage<Cursor> | IncomingList<Cursor> | { readonly cursor: Cursor };

/** The argument of `receive`. */
export interface Subscription<Cursor> {
  readonly room: string;
  /** The latest cursor that this process has delivered. If it is undefined, begin with the room's oldest message. */
  readonly after: Cursor | undefined;
  /** Aborts when the connection is closed. */
  readonly signal: AbortSignal;
  /** Resolves when the connection is closed. */
  readonly closed: Promise<void>;
  /** Reports that the service has acknowledged the subscription. */
  subscribed(): void;
  /**
   * Reports a message or a list. Use it instead of `yield` if messages arrive in a callback. Await it before you
   * acknowledge the message to the service. It waits during the fault `slow-handler`, and it never resolves if the
   * library discards the message, for example because a new connection has replaced this one.
   *
   * The fault `handler-error` makes it fail for one message, as a bug in an application's handler would. It rejects, or
   * throws if your code ignores its promise. Let the error reach the library that has called your callback.
   */
  deliver(message: Incoming<Cursor>): Promise<void>;
}

/**
 * The argument of `defineClient`. It must have `send`, `receive` or both. `Connection` is the result of `connect`,
 * `Cursor` is the type of the cursors that `receive` reports, and `Setup` is the result of `setup`.
 */
export interface ClientDefinition<Connection, Cursor, Setup = unknown> {
  /**
   * Creates accounts and rooms. It runs once per run, in one process, before any login. The result must be a JSON
   * value, which each `connect` gets as `login.setup`.
   */
  setup?: ((population: Population) => Setup | PromiseLike<Setup>) | undefined;
  /** Logs in, and returns the connection, which the other functions get. It is called again after each failure. */
  connect?: ((login: Login<Setup>) => Connection | Promise<Connection>) | undefined;
  /**
   * Sends a message. Resolve the promise when the service has acknowledged the message, and throw `Rejected` when the
   * service has rejected it. After `RateLimited`, the client waits and repeats the send. Any other error, or a timeout,
   * leaves the outcome unknown. So does a rejected retry, because the earlier attempt may have succeeded.
   */
  send?: ((connection: Connection, message: OutgoingMessage) => PromiseLike<unknown>) | undefined;
  /**
   * Replaces the text of the user's own message `id`. The new text begins with the same id. `edit`, `delete` and `kick`
   * report their outcome as `send` does, but they are never pipelined, and repeated only after `RateLimited`. `edit`
   * and `delete` need a `receive` that reports lists.
   */
  edit?: ((connection: Connection, message: OutgoingMessage) => PromiseLike<unknown>) | undefined;
  /** Deletes the user's own message `id`, which an earlier process may have sent. */
  delete?: ((connection: Connection, deletion: Deletion) => PromiseLike<unknown>) | undefined;
  /** Removes another member from the room. */
  kick?: ((connection: Connection, removal: Removal) => PromiseLike<unknown>) | undefined;
  /**
   * Receives the messages of one room: yield each message or list, or pass it to `deliver`. It is called once per room
   * and connection. If it returns or throws, the library connects again, unless `reconnect` is false. After
   * `RateLimited`, the library keeps the connection, waits, and calls `receive` again with the latest cursor.
   */
  receive?:
    | ((
        connection: Connection,
        subscription: Subscription<Cursor>,
      ) => AsyncIterable<Incoming<Cursor>> | PromiseLike<unknown>)
    | undefined;
  /** Performs an operator's command while no send is in progress. A command that fails is not retried. */
  command?: ((connection: Connection, command: OperatorCommand) => PromiseLike<unknown>) | undefined;
  /** Closes the connection. Default: `connection.close()`. */
  close?: ((connection: Connection) => unknown) | undefined;
  /**
   * Set this to false if the connection, such as an SDK, handles reconnects, retries and timeouts itself. Once
   * `connect` has succeeded, it is called again only after a join or a leave, and only `close` has a time limit. False
   * cannot be combined with `retry` or `timeoutMs`. Default: true.
   */
  reconnect?: boolean | undefined;
  /**
   * Whether to retry a failed send on the next connection, until it is acknowledged or rejected. A message is not
   * retried if the service refuses a size that the scenario does not state. Default: false.
   */
  retry?: boolean | undefined;
  /**
   * Whether to call `send` for each message in order, without waiting for earlier acknowledgements. With
   * `reconnect: false`, sends overlap only after the first acknowledgement. Default: false.
   */
  pipeline?: boolean | undefined;
  /**
   * The time limit in milliseconds of each call of `connect`, `send`, `edit`, `delete`, `kick`, `command` and `close`.
   * With `pipeline`, the time of a `send` starts when all earlier sends have ended. Default: 5000.
   */
  timeoutMs?: number | undefined;
  /**
   * The longest delay in milliseconds between two attempts to connect, and the longest backoff after `RateLimited`.
   * Raise it if the service limits the rate of connections. Minimum: 400. Default: 3200.
   */
  maxReconnectDelayMs?: number | undefined;
}

/** The shortest wait before a reconnect. Jitter makes it up to twice as long. */
export const minDelayMs = 200;

export const changeKinds = ['edit', 'delete', 'kick'] as const;
