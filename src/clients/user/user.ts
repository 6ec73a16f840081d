/** The low-level API: a program handles each request and makes each report itself. */

import type { ListEntry, ListOptions } from './definition.ts';
import type { UserListener, UserRequests } from './requests.ts';
import { listen, misused, simulation } from './simulation.ts';
import { reportOfList } from './validation.ts';

/** The requests and reports of the user that this process plays. `defineClient` makes these calls for you. */
export const user = {
  /**
   * Calls the listener for each request of this kind.
   *
   * @example
   * user.on('broadcast', ({ room, text }) => socket.emit('say', room, text));
   */
  on<Kind extends keyof UserRequests>(kind: Kind, listener: UserListener<Kind>): void {
    listen(simulation(), kind, listener);
  },

  /**
   * Reports that the application shows a message. Report the user's own messages too; that does not acknowledge them.
   * Pass the service's id of the message as `position` if the ids are ascending integers from 1. Gaps are allowed.
   *
   * @example
   * socket.on('message', ({ room, text, id }) => user.delivered(room, text, id));
   */
  delivered(room: string, text: string, position?: number | bigint | string): void {
    simulation()?.report({ type: 'delivered', room, text, position });
  },

  /**
   * Reports the list of messages that the application shows for the room, oldest first. Call it after each change of
   * the list, instead of `delivered`. The list may begin at any message, and may fill its gaps in any order.
   *
   * @example
   * store.subscribe(({ room, messages }) => {
   *   user.shows(room, messages.map(({ text, id }) => ({ text, pending: !id })));
   * });
   */
  shows(room: string, list: readonly ListEntry[], options?: ListOptions): void {
    const report = simulation() && reportOfList(room, { ...options, list });
    if (report !== undefined) simulation()?.report(report);
  },

  /**
   * Reports that the service has acknowledged the message. From now on, the service must not lose the message.
   *
   * @example
   * if (response.ok) user.acknowledged(text);
   */
  acknowledged(text: string): void {
    simulation()?.report({ type: 'acknowledged', text });
  },

  /**
   * Reports that the service has rejected the message permanently. Any delivery of the message is then a violation.
   *
   * @example
   * if (response.status === 403) user.rejected(text, 'banned');
   */
  rejected(text: string, reason?: string): void {
    simulation()?.report({ type: 'rejected', text, reason });
  },

  /**
   * Reports that the client has given up on a send and does not know its outcome. The service may lose the message. If
   * one client gets the message, the other clients must get it too.
   *
   * @example
   * await fetch(url, { method: 'POST', body: text }).catch(() => user.unknown(text));
   */
  unknown(text: string): void {
    simulation()?.report({ type: 'unknown', text });
  },

  /**
   * Reports that a send has failed within a second of its start. Follow it with `unknown`, or with a retry. Only a client
   * with an outbox needs this, because tutti otherwise counts that second from the request. `defineClient` does not need it.
   *
   * @example
   * if (response.status === 503 && Date.now() - startMs <= 1000) user.refused(text);
   */
  refused(text: string): void {
    simulation()?.report({ type: 'refused', text });
  },

  /**
   * Reports that the service has acknowledged a subscription: this client must get the room's messages from now on.
   * tutti needs this report if the scenario's guarantees say `to: subscribed` or `to: connected`.
   *
   * @example
   * await redis.subscribe(room);
   * user.subscribed(room);
   */
  subscribed(room: string): void {
    simulation()?.report({ type: 'subscribed', room });
  },

  /**
   * Reports that the subscription has ended. With `to: connected`, call this when the connection ends. With
   * `to: subscribed`, do not call it then, because the subscription outlives its connection.
   *
   * @example
   * redis.on('close', () => user.unsubscribed(room));
   */
  unsubscribed(room: string): void {
    simulation()?.report({ type: 'unsubscribed', room });
  },

  /**
   * Answers the `read` request with the id `read`. `texts` has the requested messages, oldest first. `length` is the
   * number of messages in the room. Without `length`, tutti takes a page with fewer than `limit` texts as the last
   * page.
   *
   * @example
   * user.on('read', async ({ read, room, from, limit }) => {
   *   user.returned(read, await redis.lrange(room, from - 1, from + limit - 2));
   * });
   */
  returned(read: number, texts: readonly string[], length?: number): void {
    if (typeof read !== 'number')
      misused('calls user.returned without the id of the read; pass the field `read` of the request');
    else simulation()?.report({ type: 'returned', read, texts, length });
  },
};
