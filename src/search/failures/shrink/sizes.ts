/**
 * Edits of the topology. A case gets a size only if it differs from the system's, because it would hide the user's
 * later change of that size. It always keeps its rooms and their members.
 */

import { isDeepStrictEqual } from 'node:util';
import type { RoomSpec } from '../../../contract/index.ts';
import type { System } from '../../../run/index.ts';
import {
  type Case,
  clientName,
  roomsAndMembersOf,
  type StatedTopology,
  statedTopologyOf,
} from '../../../scenario/index.ts';
import { type MembersInput, resolveMembers } from '../../../scenario/topology.ts';
import type { Edit } from './edit.ts';

/** The sizes of a run, with a count for each of the protocol's tiers. */
export function sizesOf({ scenario, code }: System, given: Pick<Case, 'topology'>): StatedTopology {
  const stated = statedTopologyOf(scenario, given);
  const tiers = Object.entries(code.tiers ?? {}).map(([name, { count }]) => [name, stated.tiers[name] ?? count]);
  return { ...stated, tiers: Object.fromEntries(tiers) };
}

export function withAtMost(system: System, key: 'replicas' | 'gateways' | 'shards', count: number): Edit {
  return (given) =>
    withTopology(system, given, { ...given.topology, [key]: Math.min(count, sizesOf(system, given)[key]) });
}

export function withTierOfAtMost(system: System, tier: string, count: number): Edit {
  return (given) => {
    const { tiers } = sizesOf(system, given);
    const smaller = { ...tiers, [tier]: Math.min(count, tiers[tier] ?? count) };
    return withTopology(system, given, { ...given.topology, tiers: smaller });
  };
}

/**
 * Keeps the first `count` clients. A remaining client is never removed from a room, because a client program subscribes
 * regardless of the topology.
 */
export function withFirstClients(system: System, count: number): Edit {
  return (given) => {
    const rooms = roomsOf(system, given).map(({ name, members }) => ({
      name,
      members: members.filter((client) => client <= count),
    }));
    return withMembers(system, given, Math.min(count, sizesOf(system, given).clients), rooms);
  };
}

export function withOnlyRooms(system: System, isKept: (room: RoomSpec, index: number) => boolean): Edit {
  return (given) => withMembers(system, given, sizesOf(system, given).clients, roomsOf(system, given).filter(isKept));
}

function roomsOf(system: System, given: Pick<Case, 'topology'>): readonly RoomSpec[] {
  return resolveMembers(sizesOf(system, given), system.scenario.programs).rooms;
}

/** A room with more members than this is written as a count, provided that its members are clients 1 to n. */
const maxListedMembers = 12;

/** Lists the members only if the scenario's own notation gives other rooms or members. */
function withMembers(system: System, given: Case, clients: number, rooms: readonly RoomSpec[]): Case {
  const topology = { ...given.topology, ...roomsAndMembersOf(system.scenario.statedTopology), clients };
  if (isDeepStrictEqual(roomsOf(system, { topology }), rooms)) return withTopology(system, given, topology);
  const notationOf = (members: RoomSpec['members']): MembersInput => {
    const areFirst = members.every((client, index) => client === index + 1);
    if (areFirst && members.length === clients) return 'all';
    if (areFirst && members.length > maxListedMembers) return members.length;
    return members.map((client) => clientName(client, system.scenario.programs));
  };
  const listed = rooms.map(({ name, members }) => ({ name, members: notationOf(members) }));
  return withTopology(system, given, { ...topology, rooms: listed });
}

function withTopology(system: System, given: Case, topology: Case['topology']): Case {
  const { tiers = {}, rooms, members, ...sizes } = topology;
  const ofRooms = roomsAndMembersOf(sizesOf(system, { topology }));
  const ofSystem = sizesOf(system, { topology: {} });
  const ownTiers = differing(tiers, ofSystem.tiers);
  const hasOwnTiers = Object.keys(ownTiers).length > 0;
  return { ...given, topology: { ...ofRooms, ...differing(sizes, ofSystem), ...(hasOwnTiers && { tiers: ownTiers }) } };
}

/** Leaves out the values that the system has too. */
export function differing<Values extends object>(values: Values, ofSystem: Readonly<Record<string, unknown>>): Values {
  return Object.fromEntries(Object.entries(values).filter(([key, value]) => value !== ofSystem[key])) as Values;
}
