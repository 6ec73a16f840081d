/** Selects what happened where a missing message has stopped: the answer to its last hop, and the writes after the fault. */
import type { NodeId } from '../../contract/index.ts';
import type { RankedRow } from '../../run/evidence.ts';
import { isPacketEntry } from '../../simulator/index.ts';
import { writesOf } from '../graph/acts.ts';
import { answerTo, connectionsOf } from '../graph/connections.ts';
import { isRead, type ReadHop } from '../graph/hop-graph.ts';
import { textCountIn } from '../graph/routes.ts';
import { endIndexOfFault } from '../rows/faults.ts';
import { type Line, linesAt } from '../rows/lines.ts';
import { describeWrites } from '../rows/writes.ts';
import { isStall } from '../subject.ts';
import { formatTime } from '../trace/describe.ts';
import { isHeartbeat } from '../trace/transfer-text.ts';
import { pathFaultsOf } from './faults.ts';
import { type CandidateRows, candidates, RowTier, type Scope } from './scope.ts';
import { answerLines, pathAnswerLines } from './traffic.ts';

export function lastStepsOf(scope: Scope): readonly CandidateRows[] {
  const { graph, target, isMissing } = scope;
  if (!isMissing) return [];
  const hop = lastCarrierOf(scope);
  const faultIndex = lastFaultOf(scope);
  const nodes = new Set([hop?.to ?? [], graph.isFreshClient(target) ? [] : target].flat());
  const afterFault = faultIndex === undefined ? [] : [...nodes].map((node) => nextWriteOf(scope, node, faultIndex));
  return [hop ? answerOfHop(scope, hop) : [], ...afterFault].map((lines) => ({ tier: RowTier.decisive, lines }));
}

/** Of a message that has several versions: the last write that has told the target about it. */
export function lastVersionOf({ graph, finding, target, endIndex }: Scope): readonly CandidateRows[] {
  const message = graph.paths.get(finding.messageId ?? '');
  if (message === undefined || message.changes.length === 0) return [];
  const hop = message.hops.filter(isRead).findLast(({ to, readIndex }) => to === target && readIndex < endIndex);
  return candidates(
    RowTier.decisive,
    hop ? [{ index: hop.index, text: describeWrites(graph, [hop], [message.id]) }] : [],
  );
}

/** The last hop that has brought the message to a server. If others have it, only the servers of the paths count. */
function lastCarrierOf({ graph, path, nodes, endIndex }: Scope): ReadHop | undefined {
  if (path === undefined) return undefined;
  const matters = (node: NodeId) => !graph.isOnlyClient(node) && (path.deliveries.length === 0 || nodes.includes(node));
  const reads = path.hops
    .filter(isRead)
    .filter(({ readIndex }) => readIndex < Math.min(endIndex, graph.finalReadsIndex));
  return reads.findLast((hop) => matters(hop.to) && textCountIn(graph, path, hop) > 0);
}

/** A packet has no connection, so its answer is the next packet in the other direction. That need not name the message. */
function answerOfHop(scope: Scope, hop: ReadHop): readonly Line[] {
  const { graph, followed, endIndex, shown } = scope;
  const { from, to, index, readIndex } = hop;
  if (hop.connection !== undefined) {
    const own = shown.has(index) ? pathAnswerLines(scope, hop) : [{ index }, ...answerLines(scope, hop)];
    return [...own, ...pipelinedLines(scope, hop)];
  }
  const later = writesOf(graph, to, readIndex, graph.endOfProcess(to, readIndex, endIndex) ?? endIndex);
  const answer = later.find((write) => write.to === from && !isHeartbeat(graph, write));
  if (answer === undefined || shown.has(answer.index)) return [];
  const isAboutOthers = answer.ids.length > 0 && !answer.ids.some((id) => followed.includes(id));
  return isAboutOthers ? [] : linesAt(index, answer.index);
}

/** If a server reads several requests before it writes, its answer stands below the last of them. */
function pipelinedLines(scope: Scope, hop: ReadHop): readonly Line[] {
  const { graph } = scope;
  const writes = hop.isRequest ? (connectionsOf(graph).get(hop.connection)?.writes ?? []) : [];
  const last = writes.find((write) => write.index >= hop.index && answerTo(graph, write).length > 0);
  if (last === undefined || last === hop || last.index > hop.readIndex) return [];
  return [{ index: last.index }, ...answerLines(scope, last)];
}

/** The loss of a single packet changes no node. */
function lastFaultOf(scope: Scope): number | undefined {
  const { graph } = scope;
  return pathFaultsOf(scope).findLast(({ index }) => index < graph.finalReadsIndex && !isPacketEntry(graph.at(index)))
    ?.index;
}

/** The node's first write after the end of the fault, or else during the fault, with its answer. */
function nextWriteOf(scope: Scope, node: NodeId, faultIndex: number): readonly Line[] {
  const { graph } = scope;
  const writes = writesOf(graph, node, faultIndex, Math.min(scope.endIndex, graph.finalReadsIndex));
  const firstFrom = (start: number) => writes.find((each) => each.index > start && !isHeartbeat(graph, each));
  const write = firstFrom(endIndexOfFault(graph, faultIndex) ?? faultIndex) ?? firstFrom(faultIndex);
  return write === undefined ? [] : [{ index: write.index }, ...answerLines(scope, write)];
}

/** No entry shows that a stalled client does nothing after the fault, so the last row says it. */
export function silenceOf(scope: Scope): readonly RankedRow[] {
  const { graph, finding, target, endIndex } = scope;
  const faultIndex = isStall(finding) && graph.isClient(target) ? lastFaultOf(scope) : undefined;
  // A connection of a shared process may belong to any of its users.
  if (faultIndex === undefined || graph.processOf(target) !== target) return [];
  const last = writesOf(graph, target, 0, endIndex).at(-1);
  if (last === undefined || last.index > faultIndex || !graph.isCompleteFrom(last.index)) return [];
  const { atUs, event } = graph.at(endIndex - 1);
  const text = `has sent no data since ${formatTime(graph.timeOf(last.index))}`;
  return [{ atUs, event, actor: graph.nameOf(target), text, rank: 0 }];
}
