/**
 * Confines each reader of the final reads to one instance of a server. tutti cannot configure a client, so the reader chooses: it
 * keeps the first free instance that it connects to. The other instances then refuse it, as a firewall would. No connection is
 * diverted, so a reader meets only an instance that a real client can meet.
 */
import type { NodeId } from '../../../contract/index.ts';
import type { Confinement } from '../../../simulator/index.ts';

interface Fence {
  readonly instances: readonly NodeId[];
  /** The instances that no reader has yet. The readers of these instances share the set. */
  readonly free: Set<NodeId>;
  instance: NodeId | undefined;
  refusalCount: number;
  hasSoughtOthers: boolean;
}

export class Fences {
  readonly #byReader = new Map<NodeId, Fence>();

  /** The reader may take one instance out of `free`. */
  confine(reader: NodeId, instances: readonly NodeId[], free: Set<NodeId>): Confinement {
    const fence = { instances, free, instance: undefined, refusalCount: 0, hasSoughtOthers: false };
    this.#byReader.set(reader, fence);
    return fence;
  }

  /** Whether a connection that the client begins now would be admitted. */
  wouldAdmit(client: NodeId, server: NodeId): boolean {
    const fence = this.#byReader.get(client);
    const mayTake = fence?.instance === undefined && fence?.free.has(server) === true;
    return mayTake || this.admits(client, server);
  }

  /** The client begins a connection to an open port of the server. */
  connecting(client: NodeId, server: NodeId): void {
    const fence = this.#byReader.get(client);
    if (fence === undefined || this.admits(client, server)) return;
    if (fence.instance === undefined && fence.free.delete(server)) {
      fence.instance = server;
      return;
    }
    fence.refusalCount++;
    fence.hasSoughtOthers ||= fence.instance !== undefined;
  }

  admits(client: NodeId, server: NodeId): boolean {
    const fence = this.#byReader.get(client);
    return fence === undefined || fence.instance === server || !fence.instances.includes(server);
  }
}
