/**
 * `tutti/user` is the API through which a client program gets the actions of a simulated user (requests), and says what
 * it saw (reports). Here both are plain data.
 */

/**
 * An action of the simulated user, which the client program must perform. `broadcast` sends a message to a room. `read`
 * asks for up to `limit` messages of its history, and has the request's id in the field `read`. `typing` shows others
 * that the user types, and `presence` asks who is in the room. `command` is a custom action that the scenario names.
 */
export type UserRequest =
  | { readonly kind: 'broadcast'; readonly room: string; readonly text: string }
  | { readonly kind: 'join' | 'leave' | 'typing' | 'presence'; readonly room: string }
  | { readonly kind: 'connect' | 'disconnect' }
  | {
      readonly kind: 'read';
      readonly read: number;
      readonly room: string;
      /** The number of the first message, counted from 1. */
      readonly from: number;
      readonly limit: number;
    }
  | { readonly kind: 'command'; readonly name: string; readonly arguments: Readonly<Record<string, unknown>> };

/**
 * A call of `tutti/user`. `listens` subscribes to a kind of request. `accepted`, `refused` and `unknown` are the
 * outcomes of a `broadcast`. `returned` answers a `read` request, and repeats its id. `sometimes` marks rare code that
 * some runs should reach.
 */
export type UserReport =
  | { readonly type: 'listens'; readonly kind: string }
  | {
      readonly type: 'delivered';
      readonly room: string;
      readonly text: string;
      /** The message's sequence number in its room. */
      readonly position: number | bigint | string | undefined;
    }
  | {
      readonly type: 'accepted' | 'refused' | 'unknown';
      readonly text: string;
      readonly reason?: string | undefined;
    }
  | { readonly type: 'subscribed' | 'unsubscribed'; readonly room: string }
  | {
      readonly type: 'returned';
      readonly read: number;
      readonly texts: readonly string[];
      /** The number of messages in the whole room. */
      readonly length: number | undefined;
    }
  | { readonly type: 'sometimes'; readonly name: string };
