/**
 * The greeting on a WebSocket. The client sends its token as text, and the server answers with a `Welcome` as JSON. Then
 * each binary frame is one packet. An empty one only shows that the connection lives.
 */
import type { NodeId, Topology } from '../../contract/index.ts';

/** Raised when greeting or packets change. */
export const subprotocol = 'tutti.1';

export const keepAliveMs = 3_000;

/** The id of a message is `USER:RANDOM`. */
export const maxIdBytes = 100;

/** Why a server closes a connection. Only after `taken` can another try succeed. */
export const closeCodes = { token: 4001, version: 4002, packet: 4003, taken: 4004 } as const;

/** A topology in which every place for a client is a member of every room. */
export interface ClusterShape extends Omit<Topology, 'clients' | 'rooms'> {
  readonly places: number;
  readonly rooms: readonly string[];
}

export interface Welcome {
  /** The place of the client, as a node. */
  readonly id: NodeId;
  readonly user: string;
  /** The node that answers. */
  readonly server: NodeId;
  /** All nodes that take clients. */
  readonly urls: readonly (readonly [NodeId, string])[];
  readonly protocol: string;
  readonly shape: ClusterShape;
  readonly maxTextBytes: number;
  readonly maxFrameBytes: number;
}

export function topologyOf({ places, rooms, ...rest }: ClusterShape): Topology {
  const members = Array.from({ length: places }, (_, nth) => nth + 1);
  return { ...rest, clients: places, rooms: rooms.map((name) => ({ name, members })) };
}
