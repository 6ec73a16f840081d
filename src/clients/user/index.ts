/**
 * `tutti/user`: the library with which a program talks to the simulator. A client program plays a user: tutti asks it
 * to send messages, and it reports what the application shows. Outside tutti, every function does nothing.
 *
 * The build bundles this folder into the single file `dist/clients/user/index.js`, which has no imports. Under `exec:`
 * and in an image, that file runs on the program's own Node, so it may use only what Node 20.16 has.
 */

export { always, sometimes, unreachable } from './assertions.ts';
export { defineClient } from './define-client.ts';
export {
  type ClientDefinition,
  type Deletion,
  type Incoming,
  type IncomingList,
  type IncomingMessage,
  type ListEntry,
  type ListOptions,
  type Login,
  type OperatorCommand,
  type OutgoingMessage,
  type Population,
  Rejected,
  type Removal,
  type Subscription,
} from './definition.ts';
export { RateLimited, type ResponseHeaders } from './rate-limited.ts';
export type { UserListener, UserRequests } from './requests.ts';
/** @internal */
export { simulation } from './simulation.ts';
export { user } from './user.ts';
