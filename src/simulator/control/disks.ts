import type { NodeId } from '../../contract/index.ts';
import type { RotTarget, SimDisk } from '../disk/disk.ts';
import type { PlannedFailure } from '../disk/operations.ts';
import type { EventLog } from '../engine/event-log.ts';
import type { DiskEvent } from '../engine/trace.ts';
import { nodeWithId, type SimNodes } from '../nodes/node.ts';
import { hashText } from '../random/index.ts';

/** Injects disk faults, and records each as an event. A call that would change nothing is ignored. */
export class DiskControl {
  readonly #log: EventLog;
  readonly #nodes: SimNodes;
  readonly #stalled = new Set<NodeId>();
  readonly #full = new Set<NodeId>();

  constructor(log: EventLog, nodes: SimNodes) {
    this.#log = log;
    this.#nodes = nodes;
  }

  /** No operation completes until `resume`. */
  stall(id: NodeId): void {
    if (this.#stalled.has(id)) return;
    this.#recordFault(id, 'stall');
    this.#stalled.add(id);
    this.#disk(id).stall();
    this.#log.observer.degraded(id, 'disk-stall');
  }

  resume(id: NodeId): void {
    if (!this.#stalled.delete(id)) return;
    this.#recordFault(id, 'stall-end');
    this.#disk(id).resume();
    this.#log.observer.recovered(id, 'disk-stall');
  }

  /** No file grows, and none is created, until `clearFull`. */
  setFull(id: NodeId): void {
    if (this.#full.has(id)) return;
    this.#recordFault(id, 'full');
    this.#full.add(id);
    this.#disk(id).setFull(true);
    this.#log.observer.degraded(id, 'disk-full');
  }

  clearFull(id: NodeId): void {
    if (!this.#full.delete(id)) return;
    this.#recordFault(id, 'full-end');
    this.#disk(id).setFull(false);
    this.#log.observer.recovered(id, 'disk-full');
  }

  /** The next operation of a class fails, as a random disk error does. Returns a function that cancels this. */
  failNext(id: NodeId, failure: PlannedFailure): () => void {
    this.#recordFault(id, 'fail-next', failure.operation);
    return this.#disk(id).failNext(failure);
  }

  isStalled(id: NodeId): boolean {
    return this.#stalled.has(id);
  }

  isWriting(id: NodeId): boolean {
    return this.#disk(id).isWriting;
  }

  isFull(id: NodeId): boolean {
    return this.#full.has(id);
  }

  /** The names of a node's durable files, sorted. */
  files(id: NodeId): readonly string[] {
    return this.#disk(id).durableFiles();
  }

  /** How many bytes of a file bit rot may corrupt. */
  rottableBytes(id: NodeId, target: RotTarget): number {
    return this.#disk(id).rottableBytes(target);
  }

  /** Bit rot: XORs the `nth` (from 0) of the `rottableBytes` with `bits` (1 to 255). */
  rot(id: NodeId, target: RotTarget, nth: number, bits: number): void {
    this.#recordFault(id, 'rot', target.file);
    this.#disk(id).rot(target, nth, bits);
  }

  /** Ends all disk faults, except on retired nodes. Lost or corrupted data is not repaired. */
  heal(): void {
    const isActive = (id: NodeId) => !nodeWithId(this.#nodes, id).retired;
    for (const id of [...this.#stalled].filter(isActive)) this.resume(id);
    for (const id of [...this.#full].filter(isActive)) this.clearFull(id);
    for (const node of this.#nodes) if (node?.retired === false) node.disk.heal();
  }

  #disk(id: NodeId): SimDisk {
    return nodeWithId(this.#nodes, id).disk;
  }

  #recordFault(id: NodeId, name: DiskEvent, detail?: string): void {
    this.#log.recordEvent({ what: 'disk-fault', name, detail }, id, 0, hashText(`${name} ${detail ?? ''}`));
  }
}
