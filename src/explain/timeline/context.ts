/**
 * Selects the events around a message's path (rules 2 to 5 of `../README.md`). The event that explains a finding often
 * does not contain the message: it may be a cursor, a lock or an election. No rule depends on the name of a command.
 */
import { groupBy, lastOf } from '../../base/lists.ts';
import type { NodeId } from '../../contract/index.ts';
import { templateOf } from '../../programs/routine-output.ts';
import { broadcastOf, isPacketEntry, operationOf, sidesOf, type TraceEntry } from '../../simulator/index.ts';
import { type Act, actsIn, outputOf, triggerOf } from '../graph/acts.ts';
import { answersTo, queriesOf } from '../graph/connections.ts';
import { endsOf } from '../graph/routes.ts';
import type { Subject } from '../subject.ts';
import { beginsFault, endOfFault, nameOfFault } from './faults.ts';
import { type Line, linesAt, outputLine } from './lines.ts';

/** The maximum number of events that one rule adds to a timeline. */
export const maxPerRule = 4;

/** Up to this many faults are all shown, because a hand-written scenario may need every one of them. */
export const fewFaults = 10;

export interface Context extends Subject {
  /** The indices of the trace entries on the message's path. */
  readonly anchors: readonly number[];
  /** The nodes on the message's path. */
  readonly nodes: ReadonlySet<NodeId>;
  /** Until this index the system has worked: it is the target's last delivery of an earlier message. */
  readonly healthyIndex: number;
}

export function contextOf(subject: Subject, anchors: readonly number[]): Context {
  const { graph, path, target } = subject;
  const firstIndex = path?.sentIndex ?? Math.min(...anchors);
  const deliveries = [...graph.paths.values()]
    .flatMap((other) => other.deliveries)
    .filter(({ index }) => index < firstIndex);
  const own = deliveries.filter(({ node }) => node === target);
  const healthyIndex = (own.length > 0 ? own : deliveries).reduce((last, { index }) => Math.max(last, index), 0);
  const ends = [target, ...anchors.flatMap((index) => [graph.at(index).node, graph.at(index).other])];
  const nodes = new Set(ends.filter((node) => node !== 0).flatMap((node) => [node, graph.processOf(node)]));
  return { ...subject, anchors, nodes, healthyIndex };
}

function linesWhere({ graph, endIndex }: Subject, test: (entry: TraceEntry, index: number) => boolean): Line[] {
  const found: Line[] = [];
  for (let index = 0; index < endIndex; index++) if (test(graph.at(index), index)) found.push({ index });
  return found;
}

/** Returns the candidates that are nearest in time to the message's path, at most one of each kind. */
function nearest<Item extends { readonly index: number; readonly endIndex?: number | undefined }>(
  { graph, anchors, healthyIndex, endIndex: lastIndex }: Context,
  candidates: readonly Item[],
  kindOf: (item: Item) => unknown = ({ index }) => index,
  maxCount = maxPerRule,
): readonly Item[] {
  const timesUs = anchors.map((index) => graph.timeOf(index));
  const distanceOf = ({ index, endIndex = index }: Item) =>
    Math.min(...timesUs.map((us) => Math.max(0, graph.timeOf(index) - us, us - graph.timeOf(endIndex))));
  const sorted = candidates
    .filter(({ index, endIndex = index }) => endIndex >= healthyIndex && index < lastIndex)
    .map((item) => ({ item, distanceUs: distanceOf(item) }))
    .sort((one, other) => one.distanceUs - other.distanceUs);
  return groupBy(sorted, ({ item }) => kindOf(item))
    .slice(0, maxCount)
    .map(([{ item }]) => item);
}

/** Rule 2. A shrunk run needs each of its faults, preemptions and operations, so all of them are shown. */
export function faultLines(context: Context, isShrunk: boolean): { lines: readonly Line[]; all: readonly number[] } {
  const { graph, nodes } = context;
  const faults = linesWhere(context, (entry, index) => beginsFault(graph, entry, index)).map(({ index }) => index);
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
  const operations = (...kinds: readonly string[]) =>
    linesWhere(context, (entry) => kinds.includes(operationOf(entry)?.kind ?? '') && !broadcastOf(entry)?.isProbe);
  const requests = operations('join', 'leave', 'kick');
  if (isShrunk) {
    const preemptions = linesWhere(context, ({ what }) => what === 'preemption');
    const sends = groupBy(operations('broadcast', 'edit', 'delete'), ({ index }) => graph.at(index).node);
    return { all, lines: [...distinct, ...preemptions, ...requests, ...sends.flatMap(endsOf)] };
  }
  // The path already has the faults that hit the message's own packets.
  const matters = (node: NodeId) => nodes.has(node) || !graph.isClient(node);
  const near = distinct.filter(
    ({ index }) => !isPacketEntry(graph.at(index)) && sidesOf(graph.at(index)).every((side) => side.some(matters)),
  );
  const chosen = distinct.length <= maxPerRule ? distinct : nearest(context, near, undefined, fewFaults);
  return { all, lines: [...chosen, ...nearest(context, requests)] };
}

/** Rule 3: the requests between the nodes on the path that upload no message, each with its answer. */
export function requestLines(context: Context): readonly Line[] {
  const { graph, nodes, endIndex } = context;
  const queries = [...nodes]
    .flatMap((node) => queriesOf(graph, node, context.healthyIndex, endIndex))
    .filter(({ to }) => nodes.has(to) || !graph.isClient(to));
  return nearest(context, queries, (query) => actsIn(graph, query)[0]?.pattern).flatMap((query) => {
    const [answer] = answersTo(graph, query, endIndex);
    return linesAt(query.index, answer?.ids.length === 0 ? answer.index : undefined);
  });
}

/** Rule 4: the log lines of the nodes on the path that name the message, or that they did not print while healthy. */
export function logLines(context: Context): readonly Line[] {
  const { graph, nodes, healthyIndex, path } = context;
  const printers = [...new Set(Array.from(nodes, (node) => graph.processOf(node)))];
  const output = printers.flatMap((node) => outputOf(graph, node, 0, context.endIndex));
  const [first] = graph.paths.values();
  const usualEnd = Math.max(healthyIndex, first?.sentIndex ?? 0);
  const usual = new Set(output.filter(({ index }) => index < usualEnd).map(({ pattern }) => pattern));
  const namesMessage = ({ text }: Act) => path !== undefined && graph.idsIn(text).includes(path.id);
  const candidates = output.filter((line) => !usual.has(line.pattern) || namesMessage(line));
  const errors = candidates.filter(({ namesError }) => namesError);
  return [candidates, errors]
    .flatMap((lines) => nearest(context, lines, ({ pattern }) => pattern))
    .map((line) => outputLine(graph, line));
}

/** The last changes of leader, and the last reports of the failure detector with their crashes. */
export function electionLines(context: Context): readonly Line[] {
  const { graph, nodes, finding } = context;
  const matters = (node: NodeId) => nodes.has(node) || finding.nodes.includes(node) || !graph.isClient(node);
  const detections = linesWhere(context, ({ what, node }) => what === 'detection' && matters(node)).slice(-maxPerRule);
  const crashes = linesAt(...detections.map(({ index }) => triggerOf(graph, graph.at(index).cause)));
  return [...linesWhere(context, ({ name }) => name === 'becameLeader').slice(-maxPerRule), ...detections, ...crashes];
}

/** Rule 5: elections and the rare events that a protocol reports, each with the packet that caused it. */
export function protocolLines(context: Context): readonly Line[] {
  const { graph, target } = context;
  const names = ['sometimes', 'restored', 'resumed', 'truncated', 'custom'];
  const reports = linesWhere(
    context,
    ({ what, name, node }) => what === 'observe' && names.includes(name) && (node === target || !graph.isClient(node)),
  );
  const kindOf = ({ index }: Line) => JSON.stringify([graph.at(index).name, graph.at(index).detail]);
  return [...electionLines(context), ...nearest(context, reports, kindOf)].flatMap(({ index }) => {
    const trigger = triggerOf(graph, graph.at(index).event) ?? index;
    return linesAt(graph.readAt(trigger).length > 0 ? trigger : undefined, index);
  });
}
