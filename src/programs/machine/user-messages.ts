/** The requests and reports of `tutti/user`, as plain data. */

/** An action of the simulated user, which the client program must perform. */
export type UserRequest =
  | { readonly kind: 'broadcast'; readonly room: string; readonly text: string }
  | { readonly kind: 'join' | 'leave'; readonly room: string }
  | { readonly kind: 'connect' | 'disconnect' }
  /** The fault `slow-handler` begins or ends. */
  | { readonly kind: 'hold'; readonly isOn: boolean }
  | {
      readonly kind: 'read';
      readonly read: number;
      readonly room: string;
      /** The number of the first message, counted from 1. */
      readonly from: number;
      readonly limit: number;
    }
  | { readonly kind: 'command'; readonly name: string; readonly arguments: Readonly<Record<string, unknown>> };

/** A call of `tutti/user`. `listens` subscribes to a kind of request. */
export type UserReport =
  | { readonly type: 'listens'; readonly kind: string }
  /** The client keeps trying to subscribe to each of its rooms. */
  | { readonly type: 'receives' }
  /** A message has arrived during a `hold`. */
  | { readonly type: 'held' }
  | {
      readonly type: 'delivered';
      readonly room: string;
      readonly text: string;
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
  /** `step`: `connect`, `send`, `receive`, `the connection` or `command NAME`. */
  | { readonly type: 'failed'; readonly step: string; readonly reason: string }
  | { readonly type: 'sometimes'; readonly name: string };
