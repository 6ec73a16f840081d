/**
 * Which nodes have sent packets or shared files to each other. A client's traffic has reached its peers, and all servers that these
 * reach through other servers. It does not pass through other clients.
 */
import type { NodeId } from '../../contract/index.ts';
import type { EventOf } from './events.ts';

export class Contacts {
  /** By node. A server lists only servers, because it may have 100,000 clients. */
  readonly #peers: (readonly NodeId[] | undefined)[] = [];
  /** By server, all servers that it reaches, and itself. The servers of a group share one set. */
  readonly #groups = new Map<NodeId, ReadonlySet<NodeId>>();
  readonly #machineOf: (node: NodeId) => NodeId;

  /** Contacts are those of machines. `machineOf` finds the one of a user. */
  constructor(machineOf: (node: NodeId) => NodeId) {
    this.#machineOf = machineOf;
  }

  add({ scope, node, peer }: EventOf<'contact'>): void {
    this.#peers[node] = [peer].concat(this.#peers[node] ?? []);
    if (scope === 'client') return;
    const group = new Set([node, peer].flatMap((server) => [...(this.#groups.get(server) ?? [server])]));
    for (const server of group) this.#groups.set(server, group);
  }

  /** In a history without contacts, every node may have reached every other. */
  hasReached(node: NodeId, server: NodeId): boolean {
    if (this.#peers.length === 0) return true;
    const leadsThere = (peer: NodeId) => peer === server || this.#groups.get(peer)?.has(server) === true;
    const peers = this.#peers[this.#machineOf(node)] ?? [];
    return leadsThere(node) || peers.some(leadsThere);
  }

  /** All servers that the traffic of these clients has reached. Undefined in a history without contacts. */
  serversOf(clients: readonly NodeId[]): readonly NodeId[] | undefined {
    if (this.#peers.length === 0) return undefined;
    const peers = clients.flatMap((client) => this.#peers[this.#machineOf(client)] ?? []);
    return [...new Set(peers.flatMap((peer) => [...(this.#groups.get(peer) ?? [peer])]))];
  }

  arePeers(node: NodeId, other: NodeId): boolean {
    const lists = (one: NodeId, peer: NodeId) => this.#peers[this.#machineOf(one)]?.includes(peer) === true;
    if (this.#peers.length === 0) return true;
    return lists(node, other) || lists(other, node);
  }
}
