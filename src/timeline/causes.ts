/** Records the trace of an execution, and makes the timeline of any of its findings from that trace. */
import type { NodeId, Violation } from '../contract/index.ts';
import type { Execution, RunOptions } from '../run/execution.ts';
import { copiesBeforeLossOf } from '../run/facts/copies-before-loss.ts';
import type { RunResult, TimelineStep } from '../run/result.ts';
import type { SimNode, TraceEntry, Tracer } from '../simulator/index.ts';
import { attributeToUsers, processOf } from './shared-processes.ts';
import { sliceOf } from './timeline.ts';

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
  readonly isClient: boolean;
  /** Set if its process runs several users. */
  readonly machine?: NodeId | undefined;
}

/** Keeping a longer trace takes more time than the run itself. */
const maxEvents = 250_000;

/** The trace holds these bytes twice: as writes, and as TCP segments. */
const maxWrittenBytes = 256 * 2 ** 20;

/** The `tracer` of an execution. It keeps the events until there are too many, or programs have written too much. */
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

  traceOf({ simulator }: Pick<Execution, 'simulator'>): Trace {
    const describe = ({ name, spec, runsOn }: SimNode): TracedNode => ({
      name,
      isClient: spec.role === 'client',
      machine: runsOn.otherUsers.length > 0 ? runsOn.id : undefined,
    });
    const nodes = simulator.nodes.map((node) => node && describe(node));
    return { entries: this.#entries, lastEvent: this.lastEvent, nodes };
  }
}

/** The timeline of one violation of the run, by default the first. Empty if the run has none. */
export function timelineOf(
  trace: Trace,
  result: { readonly violations: readonly Violation[]; readonly events: number },
  finding: Violation | undefined = result.violations[0],
): readonly TimelineStep[] {
  const { nodes } = trace;
  if (finding === undefined) return [];
  if (finding.event > trace.lastEvent) {
    const text = `no timeline: the trace ends at event ${trace.lastEvent}. \`tutti shrink\` looks for a shorter run`;
    return [{ atUs: finding.atUs, event: finding.event, text, mark: 'violation' }];
  }
  const machineOf = (id: NodeId) => nodes[id]?.machine;
  const isShared = nodes.some((node) => node?.machine !== undefined);
  const entries = isShared ? attributeToUsers(trace.entries, machineOf) : trace.entries;
  const processOfUser = (id: NodeId) => {
    const machine = machineOf(id);
    return machine === undefined ? id : processOf(machine);
  };
  const nameOf = (id: NodeId): string => {
    if (id >= 0) return nodes[id]?.name ?? 'the environment';
    const victim = finding.nodes.slice(0, 1).filter((node) => processOfUser(node) === id);
    return `the process of ${Array.from(new Set([processOf(id), ...victim]), nameOf).join(' and ')}`;
  };
  const isClient = (id: NodeId) => nodes[Math.abs(id)]?.isClient === true;
  return sliceOf({ finding, entries, nameOf, isClient, processOf: processOfUser }, result.events <= trace.lastEvent);
}

type Causes = Pick<RunResult, 'timeline' | 'copiesBeforeLoss'>;

/** For a protocol with disk readers, `copiesBeforeLoss` takes one more execution. */
export function causesIn(
  trace: Trace,
  { simulator, diskReaders }: Execution,
  options: RunOptions,
  result: RunResult,
): Causes {
  const [violation] = result.violations;
  const timeline = timelineOf(trace, result);
  if (
    violation === undefined ||
    violation.event > trace.lastEvent ||
    diskReaders.every((reader) => reader === undefined)
  )
    return { timeline, copiesBeforeLoss: null };
  const entries = trace.entries.filter(({ event }) => event <= violation.event);
  return { timeline, copiesBeforeLoss: copiesBeforeLossOf(options, violation, entries, simulator.nodes) };
}
