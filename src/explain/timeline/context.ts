/**
 * Selects the surrounding events for a finding's timeline (rules 2 to 5 of `../README.md`). The event that explains a
 * finding often does not contain the affected message: it may be a cursor update, a lock or an election. Each rule
 * picks the events that are nearest in time to the message's path. No rule depends on the name of a command.
 */
import { groupBy, lastOf } from '../../base/lists.ts';
import type { NodeId } from '../../contract/index.ts';
import { templateOf } from '../../programs/routine-output.ts';
import {
  broadcastOf,
  isFault,
  isObservation,
  isPacketEntry,
  operationOf,
  sidesOf,
  type TraceEntry,
} from '../../simulator/index.ts';
import type { Cause } from '../cause/cause.ts';
import type { Subject } from '../cause/subject.ts';
import { type Act, actsIn, answerTo, outputOf, triggerOf } from '../graph/acts.ts';
import { queriesOf } from '../graph/connections.ts';
import type { HopGraph } from '../graph/hop-graph.ts';
import { formatTime } from '../trace/describe.ts';
import { isBetween } from '../trace/transfers.ts';
import { beginsFault, endOfFault, nameOfFault } from './faults.ts';
import { type Line, linesAt, outputLine } from './lines.ts';

/** The maximum number of events that one selection rule, such as "unusual log output", adds to a timeline. */
export const maxPerRule = 4;

/**
 * If at most this many faults could have affected the message, the timeline shows them all, because a hand-written
 * scenario may need every one of them.
 */
export const fewFaults = 10;

/** A range of trace entry indices, including both ends. */
interface Span {
  readonly from: number;
  readonly to: number;
}

export interface Context extends Subject {
  readonly cause: Cause;
  /** The indices of the trace entries on the message's path. */
  readonly anchors: readonly number[];
  /** The nodes on the message's path. */
  readonly nodes: ReadonlySet<NodeId>;
  /**
   * The periods of normal operation. Each lasts from the sending of some other message to its delivery. It contains no
   * fault, and no event of the message that is being explained.
   */
  readonly healthy: readonly Span[];
  /**
   * The periods in which to look for the cause. Around each event of the affected message, one period extends from the
   * previous normal delivery to the next. This keeps out events of other tests in the same run.
   */
  readonly suspect: readonly Span[];
}

export function contextOf(subject: Subject, cause: Cause, anchors: readonly number[]): Context {
  const { graph, path, target, endIndex } = subject;
  const others = [...graph.paths.values()].filter((other) => other !== path);
  // Normally, only a delivery to the target counts as normal operation. But a server or a producer gets no deliveries,
  // and a fresh client gets them all at the end of the run. For such a target, a delivery to any client counts.
  const isReceiver =
    !graph.isFreshClient(target) && others.some(({ deliveries }) => deliveries.some(({ node }) => node === target));
  const disturbances = [...anchors, ...indicesOf(subject, (entry) => isFault(entry) && !isPacketEntry(entry))];
  const healthy = others.flatMap(({ sentIndex: from, sender, deliveries }) => {
    const to = deliveries.find(({ node }) => node !== sender && (!isReceiver || node === target))?.index;
    return to === undefined || disturbances.some((index) => from <= index && index <= to) ? [] : { from, to };
  });
  const suspect = anchors.map((index) => ({
    from: healthy.reduce((from, { to }) => (to < index ? Math.max(from, to + 1) : from), 0),
    to: healthy.reduce((end, { to }) => (to > index ? Math.min(end, to - 1) : end), endIndex - 1),
  }));
  const servers = anchors
    .flatMap((index) => [graph.at(index).node, graph.at(index).other])
    .filter((node) => node > 0 && !graph.isClient(node));
  const own = [...servers, target, cause.node, cause.peer ?? target, path?.sender ?? target];
  const nodes = new Set(own.flatMap((node) => [node, graph.processOf(node)]));
  return { ...subject, cause, anchors, nodes, healthy, suspect };
}

function indicesOf({ graph, endIndex }: Subject, test: (entry: TraceEntry, index: number) => boolean): number[] {
  const found: number[] = [];
  for (let index = 0; index < endIndex; index++) if (test(graph.at(index), index)) found.push(index);
  return found;
}

function linesWhere(subject: Subject, test: (entry: TraceEntry) => boolean): readonly Line[] {
  return indicesOf(subject, test).map((index) => ({ index }));
}

function overlaps(spans: readonly Span[], from: number, to = from): boolean {
  return spans.some((span) => span.from <= to && from <= span.to);
}

/**
 * Returns up to `maxPerRule` candidate events that are nearest in time to the events of the affected message, at most
 * one of each kind. Candidates outside the `suspect` periods are ignored.
 */
function nearest<Item extends { readonly index: number; readonly endIndex?: number | undefined }>(
  { graph, anchors, suspect }: Context,
  candidates: readonly Item[],
  kindOf: (item: Item) => unknown = ({ index }) => index,
): readonly Item[] {
  const timesUs = anchors.map((index) => graph.timeOf(index));
  const distanceOf = ({ index, endIndex = index }: Item) =>
    Math.min(...timesUs.map((us) => Math.max(0, graph.timeOf(index) - us, us - graph.timeOf(endIndex))));
  const sorted = candidates
    .filter(({ index, endIndex }) => overlaps(suspect, index, endIndex))
    .map((item) => ({ item, distanceUs: distanceOf(item) }))
    .sort((one, other) => one.distanceUs - other.distanceUs);
  return groupBy(sorted, ({ item }) => kindOf(item))
    .slice(0, maxPerRule)
    .map(([{ item }]) => item);
}

/**
 * Selects the faults that a timeline shows (rule 2). For a shrunk run, selects all faults, preemptions and operations,
 * because the failure needs each of them.
 */
export function faultLines(context: Context, isShrunk: boolean): { lines: readonly Line[]; all: readonly number[] } {
  const { graph, nodes } = context;
  const faults = indicesOf(context, (entry, index) => beginsFault(graph, entry, index));
  // A crash loop or a full disk would repeat the same line many times, so merge the repetitions.
  const repeats = (index: number) => ['exit-reason', 'disk'].includes(graph.at(index).what);
  const distinct = groupBy(faults, (index) =>
    repeats(index) ? `${graph.at(index).node} ${templateOf(nameOfFault(graph, index))}` : index,
  ).map((same) => ({
    index: same[0],
    endIndex: same.length > 1 ? lastOf(same) : endOfFault(graph, same[0]),
    remark: same.length > 1 ? `the first of ${same.length} times` : undefined,
  }));
  const all = distinct.map(({ index }) => index);
  const requests = linesWhere(context, (entry) => ['join', 'leave', 'kick'].includes(operationOf(entry)?.kind ?? ''));
  if (isShrunk) {
    const preemptions = linesWhere(context, ({ what }) => what === 'preemption');
    return { all, lines: [...distinct, ...preemptions, ...requests, ...sendLines(context)] };
  }
  // Skip faults that hit single packets, because `path.ts` already shows those that hit the message's own packets.
  const ofNodes = distinct.filter(({ index }) => !isPacketEntry(graph.at(index)));
  const matters = (node: NodeId) => nodes.has(node) || !graph.isClient(node);
  const near = ofNodes.filter(({ index }) => sidesOf(graph.at(index)).every((side) => side.some(matters)));
  const suspects = near.filter(({ index, endIndex }) => overlaps(context.suspect, index, endIndex));
  const chosen = suspects.length <= fewFaults ? suspects : nearest(context, near);
  return { all, lines: [...(distinct.length <= maxPerRule ? distinct : chosen), ...nearest(context, requests)] };
}

/**
 * Returns lines for the workload's broadcasts, edits and deletions. A long series from one client gets a single line.
 */
function sendLines(context: Context): readonly Line[] {
  const { graph } = context;
  const isSend = (entry: TraceEntry) =>
    ['broadcast', 'edit', 'delete'].includes(operationOf(entry)?.kind ?? '') && !broadcastOf(entry)?.isProbe;
  return groupBy(indicesOf(context, isSend), (index) => graph.at(index).node).flatMap((own) => {
    if (own.length <= maxPerRule) return linesAt(...own);
    return {
      index: own[0],
      remark: `the first of ${own.length} requests, until ${formatTime(graph.timeOf(lastOf(own)))}`,
    };
  });
}

/**
 * Selects events on the connections between the two nodes where the message went wrong (rule 3): the response to the
 * write that carried the message, the request before that write, and the first requests after a reconnect.
 */
export function connectionLines(context: Context): readonly Line[] {
  const { graph, cause, endIndex } = context;
  const { node, peer = context.target } = cause;
  const requests = [node, peer]
    .flatMap((each) => queriesOf(graph, each, 0, endIndex))
    .filter((each) => isBetween(each, [node, peer]));
  // If the message arrived in a response, show the request too, because its cursor says which messages were asked for.
  const exchanges = cause.hops.map((hop) =>
    hop.isRequest
      ? answerTo(graph, hop)
      : requests.findLast(({ connection, index }) => connection === hop.connection && index < hop.index),
  );
  const pending = requests.findLast(({ index }) => index < (cause.hops[0]?.index ?? endIndex));
  const firstIndex = startupEndOf(graph);
  const reconnects = groupBy(requests, ({ connection }) => connection).filter(([first]) => first.index > firstIndex);
  const openings = nearest(
    context,
    reconnects.flatMap((own) => own.slice(0, maxPerRule)),
    (each) => actsIn(graph, each)[0]?.pattern,
  );
  const replies = openings.map((each) => answerTo(graph, each)).filter((each) => each?.ids.length === 0);
  return linesAt(...[...exchanges, pending, ...openings, ...replies].map((each) => each?.index));
}

export function connectionAt(graph: HopGraph, index: number): string | undefined {
  const { what, detail } = graph.at(index);
  return what === 'socket' ? detail.connection : undefined;
}

/** Returns the index at which startup ends: that of the first broadcast or fault. */
function startupEndOf({ entries }: HopGraph): number {
  return entries.findIndex((entry) => isFault(entry) || broadcastOf(entry) !== undefined);
}

/**
 * Selects unusual log lines and commands of the nodes that handled the message (rule 4). Unusual means that they occur
 * neither earlier in the run, nor while another message is delivered normally. Also selects log lines that name the
 * message.
 */
export function unusualLines(context: Context): readonly Line[] {
  const { graph, nodes, healthy, path } = context;
  const onsetIndex = Math.min(...context.suspect.map(({ from }) => from));
  const usualSpans = [{ from: 0, to: Math.max(startupEndOf(graph), onsetIndex - 1) }, ...healthy];
  const unusual = (acts: readonly Act[]) =>
    groupBy(acts, ({ pattern }) => pattern).flatMap((same) =>
      same.some(({ index }) => overlaps(usualSpans, index)) ? [] : same,
    );
  const printers = [...new Set(Array.from(nodes, (node) => graph.processOf(node)))];
  const output = printers.flatMap((node) => outputOf(graph, node, 0, graph.entries.length));
  const naming = output.filter(({ text }) => path !== undefined && graph.idsIn(text).includes(path.id));
  const candidates = [...naming, ...unusual(output)];
  const errors = candidates.filter(({ namesError }) => namesError);
  const printed = [candidates, errors].flatMap((lines) => nearest(context, lines, ({ pattern }) => pattern));
  // A server that never handled the message may still matter, such as a lock server. An uninvolved client does not.
  const isHeard = (node: NodeId) => nodes.has(node) || !graph.isClient(node);
  const isNear = ({ node, other }: TraceEntry) =>
    isHeard(node) && isHeard(other) && (nodes.has(node) || nodes.has(other));
  const commands = graph.transfers.flatMap((each) =>
    each.ids.length === 0 && each.connection !== undefined ? actsIn(graph, each) : [],
  );
  const near = unusual(commands).filter(({ index }) => isNear(graph.at(index)));
  return [
    ...printed.map((line) => outputLine(graph, line)),
    ...nearest(context, near, ({ pattern }) => pattern).map(({ index }) => ({ index, remark: 'unusual' })),
  ];
}

/** The last reports of the failure detector to servers and to the nodes on the path, each with its crash. */
export function detectionLines(context: Context): readonly Line[] {
  const { graph, nodes, finding } = context;
  const matters = (node: NodeId) => nodes.has(node) || finding.nodes.includes(node) || !graph.isClient(node);
  const detections = indicesOf(context, ({ what, node }) => what === 'detection' && matters(node));
  return detections.slice(-maxPerRule).flatMap((index) => linesAt(triggerOf(graph, graph.at(index).cause), index));
}

/** The last changes of leader. */
export function electionLines(context: Context): readonly Line[] {
  return linesWhere(context, (entry) => isObservation(entry, 'becameLeader')).slice(-maxPerRule);
}

/** Rule 5: leader changes and the rare events that a protocol reports, each with the packet that caused it. */
export function protocolLines(context: Context): readonly Line[] {
  const { graph, target } = context;
  const reports = (...names: readonly string[]) =>
    linesWhere(
      context,
      ({ what, name, node }) =>
        what === 'observe' && names.includes(name) && (node === target || !graph.isClient(node)),
    );
  const kindOf = ({ index }: Line) => JSON.stringify([graph.at(index).name, graph.at(index).detail]);
  const chosen = [
    ...electionLines(context),
    ...nearest(context, reports('sometimes', 'restored', 'resumed', 'truncated', 'custom'), kindOf),
  ];
  return chosen.flatMap(({ index }) => {
    const trigger = triggerOf(graph, graph.at(index).event) ?? index;
    const [packet] = graph.readAt(trigger);
    return linesAt(packet && trigger, index);
  });
}
