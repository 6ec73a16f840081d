/** Orders the tiers of a run by the path that its messages take. The names of tiers play no part. */
import { groupBy } from '../../base/lists.ts';
import { groupOf } from '../../contract/groups.ts';
import type { Flight, Picture } from './scene.ts';

/**
 * Returns the tiers from top to bottom, so that a message descends to the clients in the last row. A tier that the path
 * visits twice stands at its last visit: client, gateway, replica, gateway, client gives replica, gateway, client.
 * Tiers beside the path stand above it, and those that never get a message are at the very top.
 */
export function tierOrderOf({ nodes, flights }: Pick<Picture, 'nodes' | 'flights'>): readonly string[] {
  const tierOf = new Map(nodes.map((node) => [node.name, groupOf(node)]));
  const tiersOf = (names: readonly string[]) => [...new Set(names.flatMap((name) => tierOf.get(name) ?? []))];
  const clients = nodes.filter(({ role }) => role === 'client').map(({ name }) => name);
  const arrivals = flights.filter(({ fate, messageIds }) => fate !== 'dropped' && messageIds.length > 0);
  const paths = flightsByMessage(arrivals)
    .map((ofMessage) => tiersOf(pathBackFromClient(ofMessage, clients)))
    .filter((path) => path.length > 0);
  const [commonest] = groupBy(paths, String).toSorted((one, other) => other.length - one.length);
  const bottomUp = new Set([
    ...tiersOf(clients),
    ...(commonest?.[0] ?? []),
    ...tiersOf(arrivals.map(({ packet }) => packet.to)),
    ...tierOf.values(),
  ]);
  return [...bottomUp].reverse();
}

function flightsByMessage(flights: readonly Flight[]): readonly (readonly Flight[])[] {
  const byMessage = new Map<string, Flight[]>();
  for (const flight of flights)
    for (const id of flight.messageIds) byMessage.getOrInsertComputed(id, () => []).push(flight);
  return [...byMessage.values()];
}

/** The nodes that passed one message on to its first receiver other than the sender, from the last to the first. */
function pathBackFromClient(flights: readonly Flight[], clients: readonly string[]): readonly string[] {
  const sender = flights[0]?.packet.from;
  const causeOf = ({ packet: { from }, event, atUs }: Flight) =>
    flights.findLast((each) => each.packet.to === from && each.event < event && each.endUs <= atUs);
  const path: string[] = [];
  let hop = flights.find(({ packet: { to } }) => to !== sender && clients.includes(to));
  while (hop !== undefined) {
    path.push(hop.packet.from);
    hop = causeOf(hop);
  }
  return path;
}
