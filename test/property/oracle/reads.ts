/** Reads of a random history. A read returns the messages that exist when it completes. */
import type { NodeId, RoomId } from '../../../src/contract/index.ts';
import type { Choices } from './choices.ts';
import type { Cluster } from './cluster.ts';
import type { Fact, HistorySetup } from './facts.ts';

interface Read {
  readonly node: NodeId;
  readonly incarnation: number;
  readonly read: number;
  readonly room: RoomId;
  readonly from: number;
  readonly limit: number;
}

export class Reads {
  readonly pending: Read[] = [];
  readonly #setup: HistorySetup;
  readonly #cluster: Cluster;
  readonly #emit: (fact: Fact) => void;
  #count = 0;

  constructor(setup: HistorySetup, cluster: Cluster, emit: (fact: Fact) => void) {
    this.#setup = setup;
    this.#cluster = cluster;
    this.#emit = emit;
  }

  start(
    client: { readonly id: NodeId; readonly incarnation: number },
    room: RoomId,
    from: number,
    limit: number,
  ): void {
    const read = ++this.#count;
    const { id: node, incarnation } = client;
    this.#emit({ kind: 'asked', node, operation: { kind: 'read', read, room, from, limit } });
    this.#emit({ kind: 'readStarted', node, read, room });
    this.pending.push({ node, incarnation, read, room, from, limit });
  }

  /** Returns what the read asks for; where the next page begins, if there is one. */
  finish(index: number, choices: Choices): number | undefined {
    const [pending] = this.pending.splice(index, 1);
    if (pending === undefined) return undefined;
    const { node, read, room, limit } = pending;
    const applied = this.#cluster.messages(room, this.#cluster.applied);
    const head = this.#cluster.messages(room, this.#cluster.binding).length;
    const oldest = Math.max(1, head - Math.min(head, this.#setup.retention) + 1 - choices.below(2));
    const from = Math.max(pending.from, oldest);
    const items = applied.slice(from - 1, from - 1 + limit);
    this.#emit({ kind: 'readReturned', node, read, from, items, head, oldest });
    return items.length === 0 || from + items.length > head ? undefined : from + items.length;
  }
}
