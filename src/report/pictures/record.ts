/**
 * Executes a run again, and keeps the end of its trace, up to a violation, as a `DiagramData`. A result's
 * `timeline` has only the causes of the failure.
 */
import type { NodeId } from '../../contract/index.ts';
import {
  type RunOptions,
  type RunResult,
  runWithDetails,
  signatureOf,
  traceOf,
  withEachSignatureFirst,
} from '../../run/index.ts';
import { pagesOf } from '../../run/screens.ts';
import { printableLines, RunLog } from '../../run/trace/run-log.ts';
import {
  eventKinds,
  isObservation,
  operationOf,
  type SimNode,
  type Simulator,
  type TraceEntry,
} from '../../simulator/index.ts';
import { causesIn } from '../../timeline/causes.ts';
import { formatCount, pluralize } from '../index.ts';
import { findingLogLine } from '../log-text.ts';
import { shorten } from './diagram.ts';
import type { DiagramData, Row, Span } from './diagram-data.ts';
import { type OutputLine, rowsOf } from './rows.ts';

export interface DiagramLimits {
  /** The maximum number of trace entries. An event has two or three. The logs get about as much room again. */
  readonly entries: number;
  readonly nodes: number;
}

/**
 * `involvedNodes` are the names of nodes that must be shown. `signature` selects one of several findings.
 *
 * @throws SetupError as `run` does.
 */
export function recordDiagram(
  options: RunOptions,
  limits: DiagramLimits,
  involvedNodes: readonly string[] = [],
  signature?: string,
): { readonly timeline: DiagramData; readonly result: RunResult; readonly hasPages: boolean } {
  const recordUntil = (lastEvent: number) => {
    const recorder = new Recorder(limits, involvedNodes, new RunLog(options));
    const ran = runWithDetails(options, {
      tracer: { record: (entry) => entry.event <= lastEvent && recorder.record(entry) },
      keepsTrace: true,
      onStart: ({ simulator }) => recorder.follow(simulator),
    });
    return { recorder, ...ran };
  };
  const whole = recordUntil(Number.POSITIVE_INFINITY);
  const { execution } = whole;
  const found = withEachSignatureFirst(whole.result).find((each) => signatureOf(each) === signature) ?? whole.result;
  const result = { ...found, ...causesIn(traceOf(execution), execution, options, found) };
  // A run continues after its violation, and those events may have pushed out earlier ones.
  const lastEvent = result.violations[0]?.event ?? result.events;
  const { recorder } = lastEvent < result.events && whole.recorder.isTruncated ? recordUntil(lastEvent) : whole;
  const { nodes } = execution.simulator;
  const nameOf = (id: NodeId) => nodes[id]?.name ?? 'the environment';
  const { columns, messageIds, spans, unsynced } = recorder;
  const { entries, isLogTruncated } = recorder.entriesUntil(lastEvent);
  const violatedMessageId = result.violations[0]?.messageId;
  const rows = rowsOf(entries, { columns, nameOf, messageIds, violatedMessageId, unsynced, timeline: result.timeline });
  const firstEvent = entries.find((entry) => entry.what !== 'line')?.event ?? 1;
  const hiddenNodes = nodes.length - 1 - columns.size;
  const omitted = [
    ...(recorder.isTruncated
      ? [`The first ${formatCount(firstEvent - 1)} of ${formatCount(result.events)} events are left out.`]
      : []),
    ...(isLogTruncated ? ['The start of the logs is left out; tutti replay --logs prints all.'] : []),
    ...(hiddenNodes > 0
      ? [`${formatCount(hiddenNodes)} of ${formatCount(nodes.length - 1)} nodes are left out, with their events.`]
      : []),
  ];
  const timeline = {
    nodes: [...columns.keys()].map(nameOf),
    rows: [...rows, ...violationRow(result, columns)],
    spans: spans
      .filter(({ fromEvent, toEvent = firstEvent }) => fromEvent <= lastEvent && toEvent >= firstEvent)
      .map(({ toEvent = Infinity, ...span }) => (toEvent <= lastEvent ? { ...span, toEvent } : span)),
    omitted,
  };
  return { timeline, result, hasPages: pagesOf(execution.simulator).length > 0 };
}

function violationRow(result: RunResult, columns: ReadonlyMap<NodeId, number>): Row[] {
  const [violation] = result.violations;
  if (signatureOf(result) === undefined) return [];
  const { event, atUs, text } = findingLogLine(result);
  const node = columns.get(violation?.nodes[0] ?? 0) ?? -1;
  const messageIds = violation?.messageId === undefined ? [] : [violation.messageId];
  return [{ event, atUs, node, kind: 'violation', label: text, text, messageIds, rank: 'cause' }];
}

/** In characters: the room of one trace entry, the room of a line without its text, and the longest text. */
const entrySize = 80;
const lineSize = 160;
const maxLineLength = 4_000;

type OpenSpan = { -readonly [Key in keyof Span]: Span[Key] };

class Recorder {
  /** By node id, for the nodes that are shown. */
  readonly columns = new Map<NodeId, number>();
  readonly messageIds = new Set<string>();
  readonly spans: OpenSpan[] = [];
  readonly unsynced = new Map<number, string>();
  readonly #limits: DiagramLimits;
  readonly #involvedNodes: readonly string[];
  readonly #log: RunLog;
  /** For each entry with output, the number of other entries before it. Output does not push those out. */
  readonly #positions = new Map<TraceEntry, number>();
  /** The spans that have not ended, each with the entry that began it. */
  #open: { readonly start: TraceEntry; readonly span: OpenSpan }[] = [];
  #entries: TraceEntry[] = [];
  #count = 0;
  #simulator: Simulator | undefined;

  constructor(limits: DiagramLimits, involvedNodes: readonly string[], log: RunLog) {
    this.#log = log;
    this.#limits = limits;
    this.#involvedNodes = involvedNodes;
  }

  /** The last entries, and between them the last lines of output. */
  entriesUntil(lastEvent: number): { entries: (TraceEntry | OutputLine)[]; isLogTruncated: boolean } {
    const kept = this.#entries.slice(-this.#limits.entries);
    const entries = kept.map((entry, nth) => [this.#count - kept.length + nth, entry] as const);
    const { lines, isLogTruncated } = this.#lastLines(lastEvent);
    const all = [
      ...lines.map((line) => [this.#positions.get(line.entry) ?? 0, line] as const),
      ...entries.filter(([, { event }]) => event <= lastEvent),
    ];
    return { entries: all.sort(([a], [b]) => a - b).map(([, entry]) => entry), isLogTruncated };
  }

  #lastLines(lastEvent: number): { lines: OutputLine[]; isLogTruncated: boolean } {
    const lines: OutputLine[] = [];
    let room = this.#limits.entries * entrySize;
    for (const logged of this.#log.entries.toReversed()) {
      const { entry } = logged;
      if (entry.event > lastEvent) continue;
      for (const line of printableLines(logged).reverse()) {
        const text = shorten(line, maxLineLength);
        room -= lineSize + text.length;
        if (room < 0) return { lines: lines.reverse(), isLogTruncated: true };
        lines.push({ what: 'line', entry, text });
      }
    }
    return { lines: lines.reverse(), isLogTruncated: false };
  }

  get isTruncated(): boolean {
    return this.#count > this.#limits.entries;
  }

  /** Shows the involved nodes, and the first ones of each role. */
  follow(simulator: Simulator): void {
    this.#simulator = simulator;
    const counts = { client: 0, gateway: 0, replica: 0, server: 0 };
    const isInvolved = ({ name }: SimNode) => this.#involvedNodes.includes(name);
    const candidates = [...simulator.participants, ...simulator.standbyNodes].map((node) => ({
      id: node.id,
      order: isInvolved(node) ? 0 : ++counts[node.spec.role],
    }));
    const shown = candidates.sort((a, b) => a.order - b.order).slice(0, this.#limits.nodes);
    for (const [column, { id }] of shown.sort((a, b) => a.id - b.id).entries()) this.columns.set(id, column);
  }

  record(entry: TraceEntry): void {
    const { what, node, other } = entry;
    const operation = operationOf(entry);
    if (operation?.kind === 'broadcast') this.messageIds.add(operation.message.id);
    const isShown = (id: NodeId) => id === 0 || this.columns.has(id);
    const isLinkFault = what === 'cut' || what === 'clog' || what === 'grey';
    // A packet from a hidden node is kept, without an arrow, because its handler may send other packets.
    if (!isLinkFault && !(isShown(node) && (isShown(other) || what === 'receive'))) return;
    this.#log.record(entry);
    if (what === 'output' || isObservation(entry, 'printed')) {
      this.#positions.set(entry, this.#count);
      return;
    }
    this.#trackSpans(entry);
    this.#count++;
    this.#entries.push(entry);
    if (what === 'power-loss') this.unsynced.set(entry.event, this.#unsyncedOn(node));
    if (this.#entries.length >= 2 * this.#limits.entries) this.#entries = this.#entries.slice(-this.#limits.entries);
  }

  /** Describes the node's unsynced data. A power loss is traced before the disk loses anything. */
  #unsyncedOn(node: NodeId): string {
    const { files = [], inFlight = 0 } = this.#simulator?.node(node).disk.unsyncedChanges() ?? {};
    const parts = files.map(({ file, sectors }) => `${pluralize(sectors, 'sector')} of ${file}`);
    if (inFlight > 0) parts.push(pluralize(inFlight, 'operation'));
    return parts.length === 0 ? 'all written data was synced' : `not synced: ${parts.join(', ')}`;
  }

  #trackSpans(entry: TraceEntry): void {
    const ended = this.#open.filter(({ start }) => endsSpan(entry, start));
    // The same links may have several faults at once, and each has its own end.
    for (const { span } of entry.what === 'link-restored' ? ended.slice(0, 1) : ended) span.toEvent = entry.event;
    if (ended.length > 0) this.#open = this.#open.filter(({ span }) => span.toEvent === undefined);
    const kind = spanKindOf(entry);
    if (kind === undefined) return;
    const nodes = spannedNodes(entry).flatMap((id) => this.columns.get(id) ?? []);
    const span = { kind, nodes, fromEvent: entry.event };
    this.spans.push(span);
    this.#open.push({ start: entry, span });
  }
}

/** Undefined if the entry begins no span. */
function spanKindOf({ what, name, detail }: TraceEntry): Span['kind'] | undefined {
  if (eventKinds[what].endsProcess) return 'down';
  if (eventKinds[what].fault === 'link') return 'link';
  if (what === 'operation') return detail.kind === 'disconnect' ? 'slow' : undefined;
  if (what === 'disk-fault') return name === 'stall' || name === 'full' ? 'slow' : undefined;
  if (what === 'tab') return name === 'hide' || name === 'quit' ? 'slow' : undefined;
  return what === 'pause' || what === 'degrade' ? 'slow' : undefined;
}

/** For a link fault, the smaller side. */
function spannedNodes({ what, node, detail }: TraceEntry): readonly NodeId[] {
  if (what !== 'cut' && what !== 'clog' && what !== 'grey') return [node];
  const { from, to } = detail;
  return (from.length - to.length || (from[0] ?? 0) - (to[0] ?? 0)) < 0 ? from : to;
}

function endsSpan({ what, node, name, detail }: TraceEntry, start: TraceEntry): boolean {
  const kind = spanKindOf(start);
  // A node that is down stays down until it boots.
  if (what === 'heal') return kind !== 'down';
  if (kind === 'link') return what === 'link-restored' && JSON.stringify(detail) === JSON.stringify(start.detail);
  if (node !== start.node) return false;
  if (start.what === 'disk-fault') return what === 'disk-fault' && name === `${start.name}-end`;
  if (eventKinds[what].endsProcess) return true;
  if (start.what === 'tab') return what === 'tab';
  if (start.what === 'pause') return what === 'resume';
  if (start.what === 'degrade') return what === 'slowdown-end' && name === start.name;
  return start.what === 'operation' ? what === 'operation' && detail.kind === 'connect' : what === 'boot';
}
