/** Selects the events other than traffic: faults, errors and other output, requests of the workload, and reports. */
import { groupBy, lastOf } from '../../base/lists.ts';
import { getOrCreate } from '../../base/maps.ts';
import type { MessageId, NodeId } from '../../contract/index.ts';
import type { StackFrame } from '../../programs/machine/stack-frames.ts';
import { broadcastOf, isFault, isPacketEntry, operationOf, sidesOf, type TraceEntry } from '../../simulator/index.ts';
import { isTcpPacket } from '../../simulator/network/tcp-packet.ts';
import { triggerOf } from '../graph/acts.ts';
import { answerTo } from '../graph/connections.ts';
import type { HopGraph } from '../graph/hop-graph.ts';
import { endOfHoldUs } from '../graph/operations.ts';
import { type OutputLine, outputOf } from '../graph/output.ts';
import { stateDropsOf } from '../graph/states.ts';
import { beginsFault, describeFault, endOfFault, isExit, nounOfFault } from '../rows/faults.ts';
import { type Line, linesAt } from '../rows/lines.ts';
import { isAcknowledged } from '../subject.ts';
import { contrast, shapeOf } from '../trace/contrast.ts';
import { promptUs } from '../trace/transfer-text.ts';
import { aroundFocus, type Candidate, nearestOf, type Scope, Tier, withCount } from './scope.ts';
import { screenLines } from './screens.ts';

function linesWhere({ graph, endIndex }: Scope, test: (entry: TraceEntry, index: number) => boolean): Line[] {
  const found: Line[] = [];
  for (let index = 0; index < endIndex; index++) if (test(graph.at(index), index)) found.push({ index });
  return found;
}

function candidates(tier: Tier, lines: readonly Line[]): readonly Candidate[] {
  return lines.map((line) => ({ tier, lines: [line] }));
}

/** Up to this many faults of one kind and node each get a row. */
const maxRepeats = 2;

/** A run that is not shrunk may have hundreds of faults. So many of them stay in a full block. */
const maxMainFaults = 6;

/** The faults and exits before the finding. Those near the paths in place and time come first. */
export function faultsOf(scope: Scope): readonly Candidate[] {
  const { graph, finding, nodes, shown, startIndex, focusIndex } = scope;
  // The final crash of all servers precedes some reads, and belongs only to a finding that counts it.
  const endIndex = finding.faults.length === 0 ? graph.finalReadsIndex : scope.endIndex;
  const all = linesWhere(scope, (entry, index) => index < endIndex && beginsFault(graph, entry, index));
  const ofPaths = new Set([...shown].flatMap((index) => graph.writtenAt(index)?.faults ?? []));
  const faults = all.filter(({ index }) => !ofPaths.has(index));
  const isOfPacket = ({ index }: Line) => isPacketEntry(graph.at(index));
  const hasManyOfPackets = faults.filter(isOfPacket).length > maxMainFaults / 2;
  const kindOf = (line: Line) => {
    const entry = graph.at(line.index);
    if (isOfPacket(line)) return hasManyOfPackets ? nounOfFault(entry) : line;
    return `${entry.what} ${nounOfFault(entry)} ${sidesOf(entry).join(' ')} ${shapeOfExit(entry)}`;
  };
  const matters = (node: NodeId) => nodes.includes(node) || !graph.isOnlyClient(node);
  const isNear = (line: Line) => {
    const entry = graph.at(line.index);
    return isOfPacket(line) ? !hasManyOfPackets : sidesOf(entry).every((side) => side.some(matters));
  };
  const distanceOf = ({ index }: Line) => {
    const sinceEndUs = graph.timeOf(startIndex) - graph.timeOf(endOfFault(graph, index) ?? index);
    return Math.max(0, sinceEndUs, graph.timeOf(index) - graph.timeOf(focusIndex));
  };
  const chosen = groupBy(faults, kindOf).flatMap((same) => {
    if (isOfPacket(same[0])) return withCount(scope, same);
    return same.length <= maxRepeats ? same : endsWithCount(aroundFocus(scope, same), same.length);
  });
  const byDistance = chosen.filter(isNear).sort((one, other) => distanceOf(one) - distanceOf(other));
  const main = chosen.length <= maxMainFaults ? chosen : byDistance.slice(0, maxMainFaults);
  const own = all.filter(({ index }) => ofPaths.has(index));
  const others = chosen.filter((line) => !main.includes(line));
  return [...candidates(Tier.faultOrError, [...own, ...main]), ...candidates(Tier.far, others)];
}

/** These are no faults: the holds on the paths, and the times at which the target goes offline by its own choice. */
export function holdsAndLeavesOf(scope: Scope): readonly Candidate[] {
  const { graph, target, nodes, path, focusIndex } = scope;
  const all = linesWhere(scope, ({ what }) => what === 'hold');
  const sinceUs = graph.timeOf(path?.sentIndex ?? focusIndex);
  const isNear = ({ index }: Line) => nodes.includes(graph.at(index).node) && endOfHoldUs(graph, index) >= sinceUs;
  const holds = all.length <= maxRepeats ? all : aroundFocus(scope, all.filter(isNear));
  const leaves = leavesOf(scope, target).filter(({ index }) => index < Math.min(scope.endIndex, graph.finalReadsIndex));
  const absences = aroundFocus(scope, leaves).map(({ index }) => lineOfLeave(graph, index));
  const freshJoins = linesWhere(scope, (entry) => {
    const operation = operationOf(entry);
    return entry.node === target && operation?.kind === 'connect' && operation.isFresh === true;
  });
  return candidates(Tier.faultOrError, [...holds, ...absences, ...aroundFocus(scope, freshJoins)]);
}

interface Leave {
  readonly index: number;
  readonly untilUs: number;
}

/** A disconnect after the finding counts too, because no row shows that fault. */
function leavesOf({ graph, endIndex }: Scope, node: NodeId): readonly Leave[] {
  return graph.indicesOf(node).flatMap((index) => {
    const entry = graph.at(index);
    if (operationOf(entry)?.kind !== 'disconnect' || (isFault(entry) && index < endIndex)) return [];
    const returnIndex = endOfFault(graph, index);
    return { index, untilUs: returnIndex === undefined ? Infinity : graph.timeOf(returnIndex) };
  });
}

function lineOfLeave(graph: HopGraph, index: number): Line {
  return { index, text: describeFault(graph, index, []).text };
}

/** A client that returns at once prints the errors of its old connections within this time. */
const afterReturnUs = 1_000;

/** Returns a function that finds the leave during which a client has printed a line. */
function leaveFinderOf(scope: Scope): (line: OutputLine) => Leave | undefined {
  const byNode = new Map<NodeId, readonly Leave[]>();
  return ({ index }) => {
    const { node, atUs } = scope.graph.at(index);
    const leave = getOrCreate(byNode, node, () => leavesOf(scope, node)).findLast((each) => each.index < index);
    return leave !== undefined && atUs <= leave.untilUs + afterReturnUs ? leave : undefined;
  };
}

function shapeOfExit(entry: TraceEntry): string {
  return entry.what === 'exit-reason' ? shapeOf(entry.detail) : '';
}

function endsWithCount(lines: readonly Line[], count: number): readonly Line[] {
  return [...lines.slice(0, -1), { ...lastOf(lines), count }];
}

/** An error is wrapped, and only a very long one is cut. */
const maxErrorLength = 240;
const maxOutputLength = 130;

/**
 * Each distinct error of the whole run, and the lines that the nodes on the paths did not print while the system
 * worked. A client that leaves prints the errors of its closed connections, so such a line only appears with that leave.
 */
export function printedLinesOf(scope: Scope): readonly Candidate[] {
  const { graph, target, nodes, followed, startIndex, endIndex } = scope;
  const processes = new Set(graph.trace.nodes.flatMap((node, id) => (node ? graph.processOf(id) : [])));
  const output = [...processes].flatMap((node) => outputOf(graph, node)).sort((one, other) => one.index - other.index);
  const kindOf = ({ index, text }: OutputLine) => `${graph.programOf(graph.at(index).node)} ${shapeOf(text)}`;
  const workloadIndex = graph.entries.findIndex((entry) => isFault(entry) || broadcastOf(entry) !== undefined);
  const isOnPath = ({ index }: OutputLine) => nodes.includes(graph.at(index).node);
  const isOfTarget = ({ index }: OutputLine) => graph.isAt(graph.at(index).node, target);
  const namesMessage = ({ text }: OutputLine) => graph.idsIn(text).some((id) => followed.includes(id));
  const leaveOf = leaveFinderOf(scope);
  const isTelling = (line: OutputLine) => !leaveOf(line) || (isOfTarget(line) && line.index < endIndex);
  const kinds = groupBy(output.filter(isTelling), (line) => `${kindOf(line)} ${leaveOf(line) !== undefined}`).flatMap(
    (alike) => groupBy(alike, variantOf).slice(0, maxVariants),
  );
  return kinds.flatMap((same) => {
    const [first] = same;
    const preferred = [namesMessage, isOfTarget, isOnPath].map((test) => same.filter(test));
    const line = nearestOf(scope, preferred.find(({ length }) => length > 0) ?? same);
    const lines = [lineOfOutput(scope, line, same)];
    const leave = leaveOf(line);
    if (leave !== undefined)
      return line.isError ? { tier: Tier.near, lines: [lineOfLeave(graph, leave.index), ...lines] } : [];
    const isStartup = lastOf(same).index < workloadIndex;
    if (line.isError) return { tier: isStartup || first.index >= endIndex ? Tier.near : Tier.faultOrError, lines };
    if (namesMessage(line)) return { tier: Tier.message, lines };
    const isUsual = first.index < workloadIndex || (first.index < startIndex && same.length > maxRepeats);
    if (isUsual || line.index >= endIndex) return [];
    return isOnPath(line) || !graph.isClient(graph.at(line.index).node) ? { tier: Tier.far, lines } : [];
  });
}

/** Errors of one shape may count their attempts, and so have many variants. */
const maxVariants = 4;

/** Errors of one shape still differ in their frame, or in a code such as `EACCES` or 503. */
function variantOf({ text, isError, frame }: OutputLine): string {
  const codes = text.match(/\b[A-Z]\w*[A-Z]\b|(?<![\w.:,-])[1-5]\d\d(?![\w.:,-])/g);
  return isError ? `${frame?.file} ${frame?.line} ${codes}` : '';
}

/** One row stands for the lines of this shape at all instances of a program. */
function lineOfOutput(scope: Scope, line: OutputLine, same: readonly OutputLine[]): Line {
  const { graph } = scope;
  const nodeOf = ({ index }: OutputLine) => graph.at(index).node;
  const own = same.filter((each) => nodeOf(each) === nodeOf(line));
  const [other, ...rest] = [...new Set(same.map(nodeOf))].filter((node) => node !== nodeOf(line));
  const others = other !== undefined && (rest.length === 0 ? graph.nameOf(other) : `${rest.length + 1} other nodes`);
  return {
    index: line.index,
    text: describeOutput(scope, line) + (others ? ` (also at ${others})` : ''),
    count: own.length,
  };
}

function describeOutput({ followed }: Scope, { text, isError, frame }: OutputLine): string {
  // The row has its own time.
  const undated = text.replace(/\[?\d{4}[-/]\d\d[-/]\d\d[T ]\d\d:\d\d:\d\d[\d.,]*(Z| UTC)?\]? ?/, '');
  const excerpt = contrast(undated, { keep: followed, maxLength: isError ? maxErrorLength : maxOutputLength });
  return `prints: ${excerpt}${frame === undefined || frame.file.includes('<anonymous>') ? '' : ` (${describeFrame(frame)})`}`;
}

/** A folder differs between machines, but tells which library a file belongs to. */
function describeFrame({ file, line, isLibrary }: StackFrame): string {
  const path = file.split(/[/\\]/).slice(isLibrary ? -2 : -1);
  return `at ${path.join('/')}:${line}`;
}

/** The changes of members and of the followed messages, with their outcomes, and what clients have shown of them. */
export function requestsOf(scope: Scope): readonly Candidate[] {
  const { graph, finding, followed, nodes, endIndex } = scope;
  const ids = [...new Set([...followed, finding.messageId ?? ''])];
  const changes = ids.flatMap((id) =>
    (graph.paths.get(id)?.changes.filter(({ index }) => index < endIndex) ?? []).slice(-2),
  );
  const unanswered = followed.filter((id) => !isAnswerShown(scope, id));
  const outcomes = [...unanswered, ...changes.map(({ id }) => id)].flatMap((id) => graph.outcomes.get(id) ?? []);
  const kindAt = ({ index }: Line) => `${graph.at(index).node} ${operationOf(graph.at(index))?.kind}`;
  const operations = (...kinds: readonly string[]) =>
    groupBy(
      linesWhere(scope, (entry) => kinds.includes(operationOf(entry)?.kind ?? '')),
      kindAt,
    ).map((same) => withCount(scope, same));
  const ofOthers = operations('edit', 'delete').filter(({ index }) => !changes.some((each) => each.index === index));
  const [ofVictim = [], ...ofObservers] = finding.nodes.slice(0, 2).map((node) => screenLines(scope, node));
  const ofLists = [...ofVictim.slice(-4), ...ofObservers.flatMap((lines) => lines.slice(-1))];
  const deliveries = followed.flatMap((id) => {
    const all = graph.paths.get(id)?.deliveries ?? [];
    const isOfObserver = (node: NodeId) => node === finding.nodes[1] && nodes.includes(node) && !graph.showsList(node);
    return all.filter(({ node, index }) => isOfObserver(node) && index < endIndex).slice(0, 1);
  });
  const ofMessages = linesAt(...[...changes, ...deliveries].map(({ index }) => index), ...outcomes);
  return [
    ...candidates(Tier.message, [...ofLists, ...ofMessages, ...operations('join', 'leave', 'kick')]),
    ...candidates(Tier.near, ofOthers),
  ];
}

/** Whether the sender has read an answer before it reported the acknowledgement. That answer has a row already. */
function isAnswerShown({ graph }: Scope, id: MessageId): boolean {
  const path = graph.paths.get(id);
  if (path === undefined || !isAcknowledged(graph, path)) return false;
  const uploads = path.hops.filter(({ from }) => graph.isAt(from, path.sender));
  const outcomeIndex = graph.outcomes.get(id) ?? 0;
  return uploads.some((hop) => (answerTo(graph, hop)[0]?.readIndex ?? outcomeIndex) < outcomeIndex);
}

const maxReports = 4;

/** The changes of leader, the rare events that a protocol reports, and the preemptions of threads. */
export function rareEventsOf(scope: Scope): readonly Candidate[] {
  const { graph, nodes, startIndex } = scope;
  const matters = (node: NodeId) => nodes.includes(node) || !graph.isClient(node);
  const last = (test: (entry: TraceEntry) => boolean) => linesWhere(scope, test).slice(-maxReports);
  const reports = linesWhere(scope, ({ what, name, node }) => {
    const isRare = what === 'observe' && ['sometimes', 'restored', 'resumed', 'truncated', 'custom'].includes(name);
    return isRare && matters(node);
  });
  const kindOf = ({ index }: Line) => shapeOf(JSON.stringify([graph.at(index).name, graph.at(index).detail]));
  const preemptions = linesWhere(scope, ({ what }, index) => what === 'preemption' && index > startIndex);
  const ofThreads = preemptions.length === 0 ? [] : candidates(Tier.far, [withCount(scope, preemptions)]);
  const ofProtocol = candidates(Tier.near, [
    ...last(({ name }) => name === 'becameLeader'),
    ...last(({ what, node }) => what === 'detection' && matters(node)),
    ...groupBy(reports, kindOf).map((same) => withCount(scope, same)),
  ]);
  return [...ofProtocol, ...ofThreads];
}

/** The first event in which each server or peer has dropped the message from its state, with that change. */
export function stateDropsIn({ graph, path, endIndex }: Scope): readonly Candidate[] {
  if (path === undefined) return [];
  const readers = [...new Set(path.hops.map(({ to }) => to))].filter((node) => !graph.isOnlyClient(node));
  return readers.flatMap((node) => {
    const [index] = stateDropsOf(graph, path, node, endIndex);
    if (index === undefined) return [];
    return { tier: Tier.near, lines: linesAt(triggerOf(graph, graph.at(index).event), index) };
  });
}

/** The last input of each process that has exited by itself, and the events that led to a violation inside a node. */
export function triggersOf(scope: Scope): readonly Candidate[] {
  const { graph, finding, path, target, endIndex } = scope;
  const exits = linesWhere(scope, (entry, index) => isExit(entry) && beginsFault(graph, entry, index));
  const inputs = groupBy(exits, ({ index }) => graph.at(index).node).flatMap(([{ index }]) => {
    const { node, atUs } = graph.at(index);
    const since = Math.max(graph.bootIndexOf(node, index), graph.endOfTime(atUs - promptUs));
    const readIndex = graph.indicesOf(node, since, index).findLast((each) => graph.readAt(each).length > 0);
    return linesAt(graph.readAt(readIndex ?? -1).at(-1)?.index);
  });
  // At a client, the message's path leads to a delivery, but not to an acknowledgement.
  const isOffPath = path === undefined || !graph.isClient(target) || finding.kind === 'not-durable';
  const isInNode = finding.kind !== 'stuck' && isOffPath;
  const chain = isInNode && endIndex > 0 ? causesOf(scope, finding.event, path === undefined ? maxReports : 1) : [];
  return candidates(Tier.message, [...inputs, ...chain]);
}

/** An event, the event that caused it, and so on. Stops at a TCP segment, whose causes are mostly ACKs. */
function causesOf(scope: Scope, event: number, maxCount: number): readonly Line[] {
  const { graph } = scope;
  const index = maxCount > 0 ? triggerOf(graph, event) : undefined;
  if (index === undefined) return [];
  const entry = graph.at(index);
  if (isPacketEntry(entry) && isTcpPacket(entry.detail)) return [];
  return [{ index }, ...causesOf(scope, entry.cause, maxCount - 1)];
}
