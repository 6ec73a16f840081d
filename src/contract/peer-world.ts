/** Who is in which room and tier. All nodes share these lists, because a copy for each of n peers would cost n². */
import type { Topology } from './protocol.ts';
import type { NodeId, RoomId } from './values.ts';

export interface PeerRoom {
  readonly name: RoomId;
  /** From 1. */
  readonly number: number;
  readonly peers: readonly NodeId[];
}

export class PeerWorld {
  readonly rooms: readonly PeerRoom[];
  /** The ids of the servers in each tier. They follow those of the peers. */
  readonly tiers: Readonly<Record<string, readonly NodeId[]>>;
  readonly settings: Topology['settings'];
  /** By node id. */
  readonly #roomsOfPeers: PeerRoom[][];

  constructor({ clients, rooms, tiers, settings }: Topology) {
    let lastId = clients;
    const nextIds = (length = 0) => Object.freeze(Array.from({ length }, () => ++lastId));
    const names = Object.keys(tiers).sort();
    this.tiers = Object.freeze(Object.fromEntries(names.map((tier) => [tier, nextIds(tiers[tier])])));
    this.rooms = rooms.map(({ name, members }, nth) => ({ name, number: nth + 1, peers: Object.freeze([...members]) }));
    this.settings = settings;
    this.#roomsOfPeers = Array.from({ length: clients + 1 }, () => []);
    for (const room of this.rooms) for (const peer of new Set(room.peers)) this.#roomsOfPeers[peer]?.push(room);
  }

  /** The servers of tiers are in every room. */
  roomsOf(node: NodeId): readonly PeerRoom[] {
    return this.#roomsOfPeers[node] ?? this.rooms;
  }
}

interface Member {
  readonly id: NodeId;
  readonly peers: readonly NodeId[];
}

const knownOthers = new WeakMap<Member, readonly NodeId[]>();

function othersOf({ id, peers }: Member): readonly NodeId[] {
  return peers.filter((peer) => peer !== id);
}

/** One accessor for all hosts, so that they keep their hidden class. */
const lazyOthers: PropertyDescriptor = {
  get(this: Member) {
    return knownOthers.getOrInsertComputed(this, othersOf);
  },
  set(this: Member, others: readonly NodeId[]) {
    knownOthers.set(this, others);
  },
  enumerable: true,
  configurable: true,
};

/** Adds `others`, which is made when it is first read. */
export function withOthers<Host extends Member>(host: Host): Host & { readonly others: readonly NodeId[] } {
  return Object.defineProperty(host, 'others', lazyOthers) as Host & { readonly others: readonly NodeId[] };
}
