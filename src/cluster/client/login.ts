/**
 * The handshake on a WebSocket. The client sends its token as text, and the server answers with a `Welcome` as JSON.
 * Then each binary frame is one packet. An empty frame is a keep-alive.
 */
import type { NodeId, Topology } from '../../contract/index.ts';

/** Increment this version when the handshake or the packets change. */
export const subprotocol = 'tutti.1';

export const keepAliveMs = 3_000;

/** The maximum length of a message id, which has the form `USER:RANDOM`. */
export const maxIdBytes = 100;

/**
 * The server's WebSocket close codes. `taken` means that another connection is using the token; it is the only code
 * after which a retry can succeed.
 */
export const closeCodes = { token: 4001, version: 4002, packet: 4003, taken: 4004 } as const;

/** A topology with a fixed number of client nodes, called slots. Every slot is a member of every room. */
export interface ClusterTopology extends Omit<Topology, 'clients' | 'rooms'> {
  readonly slots: number;
  readonly rooms: readonly string[];
}

export interface Welcome {
  /** The node id of the client's slot. */
  readonly id: NodeId;
  readonly user: string;
  /** The node that sends this welcome. */
  readonly server: NodeId;
  /** All nodes that accept clients. */
  readonly urls: readonly (readonly [NodeId, string])[];
  readonly protocol: string;
  readonly topology: ClusterTopology;
  readonly maxTextBytes: number;
  readonly maxFrameBytes: number;
}

export function fullTopologyOf({ slots, rooms, ...rest }: ClusterTopology): Topology {
  const members = Array.from({ length: slots }, (_, nth) => nth + 1);
  return { ...rest, clients: slots, rooms: rooms.map((name) => ({ name, members })) };
}
