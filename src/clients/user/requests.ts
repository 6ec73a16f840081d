/** The requests that tutti sends to a client program. */

/** The requests that `user.on` can handle, each with the argument of its listener. */
export interface UserRequests {
  /** Send this text unchanged. Its first word is the id by which tutti recognizes the message. */
  readonly broadcast: { readonly room: string; readonly text: string };
  readonly join: { readonly room: string };
  readonly leave: { readonly room: string };
  /** The network is available again, as with the browser event `online`. */
  readonly connect: object;
  /** The network is unavailable and all connections are broken, as with the browser event `offline`. */
  readonly disconnect: object;
  /**
   * Load at most `limit` messages of the room, beginning with message number `from` (1 is the oldest). Answer with
   * `user.returned`, and pass it `read`, which is the id of this request.
   */
  readonly read: { readonly read: number; readonly room: string; readonly from: number; readonly limit: number };
  /** An operator's command from the scenario. The program defines its meaning. */
  readonly command: { readonly name: string; readonly arguments: Readonly<Record<string, unknown>> };
}

/** Handles one kind of request. tutti ignores the result, and does not wait for a promise. */
export type UserListener<Kind extends keyof UserRequests> = (request: UserRequests[Kind]) => unknown;
