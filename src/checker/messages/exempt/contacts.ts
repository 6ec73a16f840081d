/**
 * Tracks which nodes have exchanged packets or shared files. A client's traffic counts as having reached the nodes that
 * it talks to directly, and all servers that those reach through other servers. Traffic does not pass through other
 * clients.
 */
import type { NodeId } from '../../../contract/index.ts';
import type { Clients } from '../clients.ts';
import type { EventOf } from '../events.ts';

export class Contacts {
  /** The direct contacts of each node. A server lists only other servers, because it may have 100,000 clients. */
  readonly #peers: (NodeId[] | undefined)[] = [];
  /** Maps each server to its connected component of servers. The servers of a component share one set. */
  readonly #groups = new Map<NodeId, ReadonlySet<NodeId>>();
  readonly #machineOf: (node: NodeId) => NodeId;

  /** Contacts are tracked per machine, which may run many virtual users. */
  constructor(clients: Clients) {
    this.#machineOf = (node) => clients.machineOf(node);
  }

  add({ scope, node, peer }: EventOf<'contact'>): void {
    const peers = this.#peers[node];
    if (peers === undefined) this.#peers[node] = [peer];
    else peers.push(peer);
    if (scope === 'client') return;
    const group = new Set([node, peer].flatMap((server) => [...(this.#groups.get(server) ?? [server])]));
    for (const server of group) this.#groups.set(server, group);
  }

  /** If the history has no `contact` events, every node is assumed to have reached every other. */
  hasReached(node: NodeId, server: NodeId): boolean {
    if (this.#peers.length === 0) return true;
    const leadsThere = (peer: NodeId) => peer === server || this.#groups.get(peer)?.has(server) === true;
    const peers = this.#peers[this.#machineOf(node)] ?? [];
    return leadsThere(node) || peers.some(leadsThere);
  }

  /**
   * Returns all servers that these clients' traffic has reached, or undefined if the history has no `contact` events.
   */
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
