/** Records the trace of an execution, for the headlines and the timelines of its findings. */
import type { NodeId } from '../contract/index.ts';
import type { SimNode, Simulator, TraceEntry, Tracer } from '../simulator/index.ts';

/** The record of one execution, as plain data. */
export interface Trace {
  readonly entries: readonly TraceEntry[];
  /** The entries of later events were not kept. */
  readonly lastEvent: number;
  /** By node id. */
  readonly nodes: readonly (TracedNode | undefined)[];
}

interface TracedNode {
  readonly name: string;
  /** Undefined for a protocol. */
  readonly program?: string | undefined;
  readonly isClient: boolean;
  /** It starts in the audit, and reads the history. */
  readonly isNewReader?: boolean;
  /** Set if its process runs several users. */
  readonly machine?: NodeId | undefined;
}

/** Keeping a longer trace takes more time than the run itself. */
const maxEvents = 250_000;

/** The trace holds these bytes twice: as writes, and as TCP segments. */
const maxWrittenBytes = 256 * 2 ** 20;

/** Keeps the events until there are too many, or programs have written too much. */
export class TraceRecorder implements Tracer {
  lastEvent = maxEvents;
  readonly #entries: TraceEntry[] = [];
  #writtenBytes = 0;

  record(entry: TraceEntry): void {
    if (entry.event > this.lastEvent) return;
    this.#entries.push(entry);
    if (entry.what === 'socket' && entry.name === 'write') this.#writtenBytes += entry.detail.bytes.length;
    if (this.#writtenBytes > maxWrittenBytes) this.lastEvent = entry.event;
  }

  traceOf(simulator: Simulator): Trace {
    const newReaders = new Set(simulator.standbyNodes.map(({ id }) => id));
    const describe = ({ id, name, spec, runsOn }: SimNode): TracedNode => ({
      name,
      program: spec.program?.name,
      isClient: spec.role === 'client',
      isNewReader: newReaders.has(id),
      machine: runsOn.otherUsers.length > 0 ? runsOn.id : undefined,
    });
    const nodes = simulator.nodes.map((node) => node && describe(node));
    return { entries: this.#entries, lastEvent: this.lastEvent, nodes };
  }
}

/** Names a node. Node 0 stands for no node, in events that concern no single one. */
export type NameOf = (node: NodeId) => string;
