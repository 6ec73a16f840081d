/**
 * Records the trace of an execution, from which the evidence for its findings is collected. A long run keeps
 * only its first events. Many findings are known only when the run has ended, so the run that describes a later finding
 * records the events around it.
 */

import { defined } from '../base/assert.ts';
import { getOrCreate } from '../base/maps.ts';
import { Queue } from '../base/queue.ts';
import { masked, type Secrets } from '../base/secrets.ts';
import { groupOf } from '../contract/groups.ts';
import type { NodeId } from '../contract/index.ts';
import type { Scenario } from '../scenario/index.ts';
import {
  isFault,
  isPacketEntry,
  type SimNode,
  type Simulator,
  type SourceFinder,
  type SourceLine,
  type TraceEntry,
  type Tracer,
} from '../simulator/index.ts';
import type { CodeFrame } from './evidence.ts';
import type { RunOptions } from './options.ts';

/** The record of one execution. */
export interface Trace {
  readonly entries: readonly TraceEntry[];
  /** The secrets to mask when the trace is read. The entries themselves are not masked. */
  readonly secrets?: Secrets | undefined;
  /**
   * The first event from which all entries were kept; 0 if the trace is complete from the start. Of earlier events,
   * only the important entries are kept (see `Outline`).
   */
  readonly firstEvent: number;
  /** The last event whose entries were kept. */
  readonly lastEvent: number;
  /** Whether the system claims that all receivers get the messages in one order. */
  readonly hasTotalOrder?: boolean;
  /** Whether the run was cut off, or stopped at a finding, or is longer than the trace. */
  readonly endsEarly?: boolean;
  /** Whether the system has source lines or states that this run has not recorded. */
  readonly lacksRecords?: boolean;
  /** Set if it lacks them because recording them has changed the run. */
  readonly differsIfRecorded?: boolean;
  /** The settings in which the case differs from the system. */
  readonly changedSettings?: readonly ChangedSetting[];
  /** A finding may need even the skew of healthy clocks. */
  readonly clocks?: Scenario['clocks'];
  /** False for a protocol. */
  readonly runsPrograms?: boolean;
  /** By node id. */
  readonly nodes: readonly (TracedNode | undefined)[];
  /** Set if the entries have source lines. */
  readonly sources?: Pick<SourceFinder, 'textOf'> | undefined;
}

interface ChangedSetting {
  readonly name: string;
  readonly value: number;
  readonly ofSystem: number;
}

export function changedSettingsOf({ system: { code, scenario }, case: given }: RunOptions): readonly ChangedSetting[] {
  const settings = Object.entries(given.settings).map(([name, value]) => {
    return { name, value, ofSystem: scenario.settings[name] ?? code.settings?.[name]?.default ?? value };
  });
  const { retention } = scenario.topology;
  const ofRooms = { name: 'topology.retention', value: given.topology.retention ?? retention, ofSystem: retention };
  return [...settings, ofRooms].filter(({ value, ofSystem }) => value !== ofSystem);
}

export function covers({ firstEvent, lastEvent }: Trace, event: number): boolean {
  const hasLeadUp = firstEvent === 0 || lastEvent <= lastEventAround(event);
  return hasLeadUp && firstEvent <= event && event <= lastEvent;
}

/** The line of the project's code, with one line before and after it. Undefined if the run has not read its file. */
export function codeFrameOf({ sources, secrets }: Trace, source: SourceLine): CodeFrame | undefined {
  const text = sources?.textOf(source.file)?.trimEnd();
  if (text === undefined) return undefined;
  // The whole file is masked, because a name may stand on the line before its secret. Masks keep the length.
  const maskedText = masked(secrets, text);
  const lines = [];
  let offset = 0;
  for (const [index, { length }] of text.split('\n', source.line + 1).entries()) {
    const line = index + 1;
    if (line >= source.line - 1) lines.push({ line, text: maskedText.slice(offset, offset + length).trimEnd() });
    offset += length + 1;
  }
  return { source, lines };
}

interface TracedNode {
  readonly name: string;
  /** The name of the node's program. For a protocol, the node's tier, or else its role. */
  readonly program: string;
  readonly isClient: boolean;
  readonly isPeer?: boolean | undefined;
  /** Set only for a replica of a protocol. */
  readonly shard?: number | undefined;
  /** Whether this client starts only at the end of the run, to read the history. */
  readonly isFreshClient?: boolean;
  /** The node that runs this client's process. Set only if that process has several virtual users. */
  readonly machine?: NodeId | undefined;
}

/** The maximum number of events in a trace. Recording more would take longer than the run itself. */
const maxEvents = 250_000;

/** Even a few events can hold a lot of data, for example if a client downloads its backlog again and again. */
const maxPayloadBytes = 2 ** 30;

/** The trace of a late finding ends between one and two such steps after it. */
const windowStepEvents = 25_000;

/** Rounds up, so that findings close to each other can share one trace. */
export function lastEventAround(event: number): number {
  return event <= maxEvents ? maxEvents : (Math.ceil(event / windowStepEvents) + 1) * windowStepEvents;
}

/** Keeps the events around `focusEvent`, until there are too many, or their payloads are too large. */
export class TraceRecorder implements Tracer {
  lastEvent: number;
  #firstEvent: number;
  readonly #focusEvent: number;
  readonly #outline = new Outline();
  readonly #entries = new Queue<TraceEntry>();
  #payloadBytes = 0;

  constructor(focusEvent = 0) {
    this.#focusEvent = focusEvent;
    this.lastEvent = lastEventAround(focusEvent);
    this.#firstEvent = this.lastEvent - maxEvents;
  }

  get entries(): readonly TraceEntry[] {
    return this.#entries.toArray();
  }

  record(entry: TraceEntry): void {
    if (entry.event < this.#firstEvent) this.#outline.add(entry);
    else if (entry.event <= this.lastEvent) this.#keep(entry);
  }

  #keep(entry: TraceEntry): void {
    this.#entries.push(entry);
    this.#payloadBytes += payloadBytesOf(entry);
    if (this.#payloadBytes <= maxPayloadBytes) return;
    if (entry.event >= this.#focusEvent) this.lastEvent = entry.event;
    else while (this.#payloadBytes > maxPayloadBytes / 2) this.#dropFirstEvent();
  }

  #dropFirstEvent(): void {
    for (let entry = this.#entries.first; entry?.event === this.#firstEvent; entry = this.#entries.first) {
      this.#entries.shift();
      this.#payloadBytes -= payloadBytesOf(entry);
      this.#outline.add(entry);
    }
    this.#firstEvent++;
  }

  traceOf(simulator: Pick<Simulator, 'nodes' | 'standbyNodes'>, secrets?: Secrets, sources?: SourceFinder): Trace {
    const freshClients = new Set(simulator.standbyNodes.map(({ id }) => id));
    const describe = ({ id, name, spec, runsOn }: SimNode): TracedNode => ({
      name,
      program: groupOf(spec),
      isClient: spec.role === 'client',
      isPeer: spec.isPeer,
      shard: spec.role === 'replica' ? (spec.shard ?? 1) : undefined,
      isFreshClient: freshClients.has(id),
      machine: runsOn.otherUsers.length > 0 ? runsOn.id : undefined,
    });
    const nodes = simulator.nodes.map((node) => node && describe(node));
    const kept = this.entries;
    const entries = this.#firstEvent === 0 ? kept : this.#outline.followedBy(kept);
    return {
      entries,
      firstEvent: this.#firstEvent,
      lastEvent: this.lastEvent,
      nodes,
      secrets,
      ...(sources && { sources }),
    };
  }
}

/** Each kind of entry has its own limits, so that many deliveries cannot evict a crash. */
const maxOfKind = { entries: 50_000, payloadBytes: 2 ** 26 };

interface EntriesOfKind {
  readonly queue: Queue<{ readonly nth: number; readonly entry: TraceEntry }>;
  payloadBytes: number;
}

/**
 * Summarizes the events before the fully recorded window. It keeps the latest operations, observations, faults, boots
 * and connections, but no packets, timers or disk operations.
 */
class Outline {
  readonly #kinds = new Map<string, EntriesOfKind>();
  /** The bytes written but not yet read, by connection and writing node. */
  readonly #unreadBytes = new Map<string, number>();
  #count = 0;

  add(entry: TraceEntry): void {
    const { what, name, detail, node, other } = entry;
    if (what === 'timer' || what === 'departure' || isPacketEntry(entry)) return;
    if (what === 'disk' && !isFault(entry)) return;
    if (what === 'socket' && name === 'write') this.#addUnread(`${detail.connection} ${node}`, detail.bytes.length);
    else if (what === 'socket' && name === 'read') this.#addUnread(`${detail.connection} ${other}`, -detail.length);
    else if (what === 'operation') this.#keep(detail.kind, entry);
    else this.#keep(what === 'observe' || what === 'socket' ? `${what} ${name}` : what, entry);
  }

  /**
   * Returns the summary of the early events, followed by the fully recorded entries `later`. Socket reads whose bytes
   * were written before `later` begins are marked, so that the remaining reads can still be matched with their writes.
   */
  followedBy(later: readonly TraceEntry[]): readonly TraceEntry[] {
    const earlier = [...this.#kinds.values()].flatMap(({ queue }) => queue.toArray());
    const marked = later.map((entry) => {
      if (entry.what !== 'socket' || entry.name !== 'read') return entry;
      const stream = `${entry.detail.connection} ${entry.other}`;
      const untracedLength = Math.min(entry.detail.length, this.#unreadBytes.get(stream) ?? 0);
      this.#addUnread(stream, -untracedLength);
      return untracedLength === 0 ? entry : { ...entry, detail: { ...entry.detail, untracedLength } };
    });
    return [...earlier.sort((one, other) => one.nth - other.nth).map(({ entry }) => entry), ...marked];
  }

  #addUnread(stream: string, bytes: number): void {
    const sum = (this.#unreadBytes.get(stream) ?? 0) + bytes;
    if (sum > 0) this.#unreadBytes.set(stream, sum);
    else this.#unreadBytes.delete(stream);
  }

  #keep(kind: string, entry: TraceEntry): void {
    const kept = getOrCreate(this.#kinds, kind, (): EntriesOfKind => ({ queue: new Queue(), payloadBytes: 0 }));
    kept.queue.push({ nth: this.#count++, entry });
    kept.payloadBytes += payloadBytesOf(entry);
    while (kept.queue.length > maxOfKind.entries || kept.payloadBytes > maxOfKind.payloadBytes)
      kept.payloadBytes -= payloadBytesOf(defined(kept.queue.shift(), 'the oldest entry').entry);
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

/** Returns the name of a node. Id 0 is used for events that belong to no node. */
export type NameOf = (node: NodeId) => string;
