/** The state that a `Client` keeps for one connection, and the entries of its outbox. */
import type { changeKinds } from './definition.ts';

/**
 * The state of one connection. An `ending` session starts no new send. It still reports deliveries until it is
 * `abandoned`, because the service may already count those messages as delivered.
 *
 * Invariant: a session is abandoned before the next session reads the cursors.
 */
export interface Session {
  state: 'open' | 'ending' | 'abandoned';
  /** True after a join, a leave or a requested disconnect. The next session then begins without a backoff. */
  isUrgent: boolean;
  /** If a rate limit has ended the session: the wait that the service asks for before the next connection. */
  retryAfterMs: number;
  readonly subscribedRooms: Set<string>;
  /** The rooms in which this session has subscribed or received a message. */
  readonly establishedRooms: Set<string>;
  /** The rooms from which another user is kicking this user. */
  readonly removedRooms: Set<string>;
  readonly closing: AbortController;
  /** One function for each call in progress. The function stops the wait for that call. */
  readonly waits: Set<(reason: GivenUp) => void>;
  /** The sends whose outcome is not reported yet, oldest first. */
  readonly sends: Send[];
  /** The messages to repeat, oldest first. They return to the outbox when no send is in progress. */
  readonly retries: Outgoing[];
}

export interface Outgoing {
  readonly room: string;
  /** The first word of the text. */
  readonly id: string;
  readonly text: string;
  /** True if the scenario does not state this size, so that the service may refuse it for good. */
  readonly isOversized: boolean;
  /** True if an earlier attempt may have reached the service. */
  wasTried: boolean;
}

export interface ChangeRequest {
  readonly kind: (typeof changeKinds)[number];
  /** The number by which tutti matches the report `changed` to its request. */
  readonly change: number;
  /** The argument of the client's function, without `signal`. */
  readonly target: object;
}

export interface Send {
  readonly message: Outgoing;
  readonly answer: Promise<unknown>;
}

export function isChangeRequest(entry: Outgoing | ChangeRequest | undefined): entry is ChangeRequest {
  return entry !== undefined && 'change' in entry;
}

/**
 * Records that the session has subscribed or received in the room, and returns whether to report that to tutti. Returns
 * false if the user was kicked before the session had done either. Such a session may have joined the room again while
 * it subscribed, so its messages would not prove that the service leaks messages to a removed member.
 */
export function establish({ establishedRooms, removedRooms }: Session, room: string): boolean {
  if (!removedRooms.has(room)) establishedRooms.add(room);
  return establishedRooms.has(room);
}

/** Whether the session no longer reports the room's deliveries. */
export function isDiscarding(session: Session, room: string): boolean {
  return session.state === 'abandoned' || !establish(session, room);
}

/** The error for a call that the client has stopped waiting for. The call itself may still be running. */
export class GivenUp extends Error {}
