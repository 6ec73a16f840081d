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

/** Few events can hold much data, for example if a client downloads its backlog again and again. */
const maxPayloadBytes = 2 ** 30;

/** Keeps the events until there are too many, or their payloads are too large. */
export class TraceRecorder implements Tracer {
  lastEvent = maxEvents;
  readonly #entries: TraceEntry[] = [];
  #payloadBytes = 0;

  record(entry: TraceEntry): void {
    if (entry.event > this.lastEvent) return;
    this.#entries.push(entry);
    this.#payloadBytes += payloadBytesOf(entry);
    if (this.#payloadBytes > maxPayloadBytes) this.lastEvent = entry.event;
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

/** An estimate of the memory that the entry keeps alive. */
function payloadBytesOf(entry: TraceEntry): number {
  switch (entry.what) {
    case 'socket':
      // The bytes are a view of a send buffer, which grows by doubling.
      return entry.name === 'write' ? 2 * entry.detail.bytes.length : 0;
    case 'send':
      return 'bytes' in entry.detail ? byteLengthOf(entry.detail.bytes) : 0;
    case 'disk':
      return byteLengthOf(entry.diskArguments.at(-1));
    case 'output':
      return entry.detail.length;
    case 'observe':
      return entry.name === 'delivered' ? entry.detail[2].bytes.length : 0;
    default:
      return 0;
  }
}

function byteLengthOf(value: unknown): number {
  return value instanceof Uint8Array ? value.length : 0;
}

/** Names a node. Node 0 stands for no node, in events that concern no single one. */
export type NameOf = (node: NodeId) => string;
