/** Selects the requests of the workload, the reports of nodes, and the events that led to a violation inside a node. */
import { groupBy } from '../../base/lists.ts';
import type { MessageId, NodeId } from '../../contract/index.ts';
import { isPacketEntry, operationOf, type TraceEntry } from '../../simulator/index.ts';
import { isTcpPacket } from '../../simulator/network/tcp-packet.ts';
import { triggerOf, writesOf } from '../graph/acts.ts';
import { answerTo } from '../graph/connections.ts';
import { stateDropsOf } from '../graph/states.ts';
import { beginsFault, isExit } from '../rows/faults.ts';
import { describeUnusual, type Line, linesAt } from '../rows/lines.ts';
import { isAcknowledged } from '../subject.ts';
import { shapeOf } from '../trace/contrast.ts';
import { promptUs } from '../trace/transfer-text.ts';
import { type CandidateRows, candidates, linesWhere, RowTier, type Scope, withCount } from './scope.ts';
import { screenLines } from './screens.ts';

/** The changes of members and of the followed messages, with their outcomes, and what clients have shown of them. */
export function requestsOf(scope: Scope): readonly CandidateRows[] {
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
    // A state has no path, so its changes are all that leads to the finding.
    ...candidates(finding.check === 'state-differs' ? RowTier.decisive : RowTier.message, ofLists),
    ...candidates(RowTier.message, [...ofMessages, ...operations('join', 'leave', 'kick')]),
    ...candidates(RowTier.near, ofOthers),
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
export function rareEventsOf(scope: Scope): readonly CandidateRows[] {
  const { graph, nodes, startIndex } = scope;
  const matters = (node: NodeId) => nodes.includes(node) || !graph.isClient(node);
  const last = (test: (entry: TraceEntry) => boolean) => linesWhere(scope, test).slice(-maxReports);
  const reports = linesWhere(scope, ({ what, name, node }) => {
    const isRare = what === 'observe' && ['sometimes', 'restored', 'resumed', 'truncated', 'custom'].includes(name);
    return isRare && matters(node);
  });
  const kindOf = ({ index }: Line) => shapeOf(JSON.stringify([graph.at(index).name, graph.at(index).detail]));
  const preemptions = linesWhere(scope, ({ what }, index) => what === 'preemption' && index > startIndex);
  const ofThreads = preemptions.length === 0 ? [] : candidates(RowTier.far, [withCount(scope, preemptions)]);
  const ofProtocol = candidates(RowTier.near, [
    ...last(({ name }) => name === 'becameLeader'),
    ...last(({ what, node }) => what === 'detection' && matters(node)),
    ...groupBy(reports, kindOf).map((same) => withCount(scope, same)),
  ]);
  return [...ofProtocol, ...ofThreads];
}

/** The first event in which each server or peer has dropped the message from its state, with that change. */
export function stateDropsIn({ graph, path, endIndex }: Scope): readonly CandidateRows[] {
  if (path === undefined) return [];
  const readers = [...new Set(path.hops.map(({ to }) => to))].filter((node) => !graph.isOnlyClient(node));
  return readers.flatMap((node) => {
    const [index] = stateDropsOf(graph, path, node, endIndex);
    if (index === undefined) return [];
    return { tier: RowTier.near, lines: linesAt(triggerOf(graph, graph.at(index).event), index) };
  });
}

/** The last input of each process that has exited by itself, and the events that led to a violation inside a node. */
export function triggersOf(scope: Scope): readonly CandidateRows[] {
  const { graph, finding, path, target, endIndex } = scope;
  const exits = linesWhere(scope, (entry, index) => isExit(entry) && beginsFault(graph, entry, index));
  const inputs = groupBy(exits, ({ index }) => graph.at(index).node).flatMap(([{ index }]) => {
    const { node, atUs } = graph.at(index);
    const since = Math.max(graph.bootIndexOf(node, index), graph.endOfTime(atUs - promptUs));
    const readIndex = graph.indicesOf(node, since, index).findLast((each) => graph.readAt(each).length > 0);
    const input = graph.readAt(readIndex ?? -1).at(-1);
    // The row of a write has only the id of a message.
    const unusual = input?.ids.flatMap((id) => graph.paths.get(id) ?? []).findLast((path) => describeUnusual(path));
    return linesAt(unusual?.sentIndex, input?.index);
  });
  // At a client, the message's path leads to a delivery, but not to an acknowledgement.
  const isOffPath = path === undefined || !graph.isClient(target) || finding.kind === 'not-durable';
  const isInNode = finding.kind !== 'stuck' && isOffPath;
  const chain = isInNode && endIndex > 0 ? causesOf(scope, finding.event, path === undefined ? maxReports : 1) : [];
  return candidates(RowTier.message, [...inputs, ...chain, ...activityOf(scope)]);
}

/** The packets of a node that does not become idle, in the event of the finding, and its recent write to a file. */
function activityOf({ graph, finding, target, endIndex }: Scope): readonly Line[] {
  if (finding.check !== 'not-quiescent') return [];
  const packets = writesOf(graph, target, graph.endOf(finding.event - 1), endIndex);
  const kinds = groupBy(packets, ({ content }) => (content instanceof Uint8Array ? '' : content.kind));
  const recent = graph.indicesOf(target, graph.endOfTime(finding.atUs - promptUs), endIndex);
  const isWrite = (index: number) => graph.at(index).what === 'disk' && graph.at(index).name === 'write';
  return linesAt(...kinds.map(([{ index }]) => index), recent.findLast(isWrite));
}

/** An event, the event that caused it, and so on. Stops at a TCP segment, whose causes are mostly ACKs. */
function causesOf(scope: Scope, event: number, maxCount: number): readonly Line[] {
  const { graph } = scope;
  const index = maxCount > 0 ? triggerOf(graph, event) : undefined;
  if (index === undefined) return [];
  const entry = graph.at(index);
  if (isPacketEntry(entry) && isTcpPacket(entry.detail)) return [];
  const isSameTimer = ({ what, name }: TraceEntry) => what === 'timer' && entry.what === what && entry.name === name;
  const earlier = causesOf(scope, entry.cause, maxCount - 1).filter((line) => !isSameTimer(graph.at(line.index)));
  return [{ index }, ...earlier];
}
