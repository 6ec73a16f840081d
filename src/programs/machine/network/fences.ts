/**
 * Confines each reader of the final reads to one copy of a server. tutti cannot configure a client, so the reader chooses: it
 * keeps the first free copy that it connects to. The other copies then refuse it, as a firewall would. No connection is
 * diverted, so a reader meets only a copy that a real client can meet.
 */
import type { NodeId } from '../../../contract/index.ts';
import type { Confinement } from '../../../simulator/index.ts';

interface Fence {
  readonly copies: readonly NodeId[];
  /** The copies that no reader has yet. The readers of these copies share the set. */
  readonly free: Set<NodeId>;
  copy: NodeId | undefined;
  refusalCount: number;
  hasSoughtOthers: boolean;
}

export class Fences {
  readonly #byReader = new Map<NodeId, Fence>();

  /** The reader may take one copy out of `free`. */
  confine(reader: NodeId, copies: readonly NodeId[], free: Set<NodeId>): Confinement {
    const fence = { copies, free, copy: undefined, refusalCount: 0, hasSoughtOthers: false };
    this.#byReader.set(reader, fence);
    return fence;
  }

  /** Whether a connection that the client begins now would be admitted. */
  wouldAdmit(client: NodeId, server: NodeId): boolean {
    const fence = this.#byReader.get(client);
    const mayTake = fence?.copy === undefined && fence?.free.has(server) === true;
    return mayTake || this.admits(client, server);
  }

  /** The client begins a connection to an open port of the server. */
  connecting(client: NodeId, server: NodeId): void {
    const fence = this.#byReader.get(client);
    if (fence === undefined || this.admits(client, server)) return;
    if (fence.copy === undefined && fence.free.delete(server)) {
      fence.copy = server;
      return;
    }
    fence.refusalCount++;
    fence.hasSoughtOthers ||= fence.copy !== undefined;
  }

  admits(client: NodeId, server: NodeId): boolean {
    const fence = this.#byReader.get(client);
    return fence === undefined || fence.copy === server || !fence.copies.includes(server);
  }
}
