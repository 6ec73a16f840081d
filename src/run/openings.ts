/** Keeps the first writes on each connection, so that a later write can be decoded without those in between. */
import type { NodeId } from '../contract/index.ts';
import type { Opening } from '../simulator/index.ts';

/** Enough for an upgrade to WebSocket, and for the first message within that. */
const maxWrites = 8;
const maxWriteBytes = 4_096;
/** A run may have a new connection for each request. Beyond this, later writes are not kept. */
const maxBytes = 2 ** 25;
const overheadBytes = 200;

export class Openings {
  readonly #writes = new Map<string, { readonly node: NodeId; readonly bytes: Uint8Array }[]>();
  #keptBytes = 0;

  add(connection: string, node: NodeId, bytes: Uint8Array): void {
    if (this.#keptBytes > maxBytes) return;
    const writes = this.#writes.getOrInsertComputed(connection, () => []);
    if (writes.length === maxWrites) return;
    // Copy the bytes, because a view would keep the whole send buffer alive.
    writes.push({ node, bytes: new Uint8Array(bytes.subarray(0, maxWriteBytes)) });
    this.#keptBytes += Math.min(bytes.length, maxWriteBytes) + overheadBytes;
  }

  /** `node` is the writer of those that are `isOwn`. */
  of(connection: string, node: NodeId): Opening {
    return (this.#writes.get(connection) ?? []).map(({ node: writer, bytes }) => ({ isOwn: writer === node, bytes }));
  }
}
