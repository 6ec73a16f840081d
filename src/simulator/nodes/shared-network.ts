/**
 * The users of one process share its machine's network, and no kernel can tell whose socket is whose. A client library
 * that listens for `disconnect` drops one user's connection. Otherwise all users go offline together, from the first
 * `disconnect` until the last `connect`. Each gets the operation, so the checker and the timeline know of each.
 */
import type { Operation } from '../../contract/index.ts';
import type { SimNode } from './node.ts';

/** Also keeps `offlineFor` up to date. The machine's own user comes last, because its operation changes the link. */
export function usersReachedBy(operation: Operation, user: SimNode): readonly SimNode[] {
  const machine = user.runsOn;
  const { offlineFor, otherUsers, spec } = machine;
  if (operation.kind === 'connect' && offlineFor !== undefined) {
    offlineFor.delete(user.id);
    if (offlineFor.size > 0) return [];
    machine.offlineFor = undefined;
    return [...otherUsers, machine];
  }
  if (operation.kind !== 'disconnect' || operation.isSilent || otherUsers.length === 0) return [user];
  if (offlineFor !== undefined) {
    offlineFor.add(user.id);
    return [];
  }
  if (spec.handles?.('disconnect')) return [user];
  machine.offlineFor = new Set([user.id]);
  return [...otherUsers, machine];
}
