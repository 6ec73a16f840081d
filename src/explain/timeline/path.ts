/**
 * Timeline rule 1 of `../README.md`: the path of a message from its sender to the step where it went wrong, and the
 * deliveries at the affected client.
 */

import { groupBy, lastOf } from '../../base/lists.ts';
import type { NodeId } from '../../contract/index.ts';
import { eventKinds, isObservation, isPacketEntry } from '../../simulator/index.ts';
import { isTcpPacket } from '../../simulator/network/tcp-packet.ts';
import type { Cause } from '../cause/cause.ts';
import { serversOf } from '../cause/holders.ts';
import type { MessageSubject, Subject } from '../cause/subject.ts';
import { isStall } from '../cause/subject.ts';
import type { Rival } from '../conflict/conflict.ts';
import type { Transition } from '../conflict/history.ts';
import { outputOf, triggerOf } from '../graph/acts.ts';
import { type Copy, copiesOf, isWithin, powerLossOf, stateDropsOf } from '../graph/copies.ts';
import type { HopGraph, MessagePath } from '../graph/hop-graph.ts';
import { chainTo, endsOf, inputsOf } from '../graph/routes.ts';
import { mentions } from '../trace/mentions.ts';
import { promptUs } from '../trace/transfer-text.ts';
import type { Transfer } from '../trace/transfers.ts';
import { maxPerRule } from './context.ts';
import { type Line, linesAt, outputLine } from './lines.ts';

export function pathLines(subject: MessageSubject, cause: Cause): readonly Line[] {
  const { graph, finding, path, target, isMissing, endIndex } = subject;
  const isEarlier = (index: number | undefined) => index !== undefined && index < endIndex;
  const deliveries = path.deliveries.filter(({ index }) => isEarlier(index));
  const named = groupBy(
    deliveries.filter(({ node }) => finding.nodes.includes(node)),
    ({ node }) => node,
  ).flatMap(endsOf);
  const observer = isMissing && named.length === 0 ? deliveries[0] : undefined;
  const requests = [
    { id: path.id, index: path.sentIndex },
    ...endsOf(path.changes.filter(({ index }) => isEarlier(index))),
  ];
  const isAboutStorage = !graph.isClient(target) || ['lost', 'lost-update', 'not-durable'].includes(finding.kind ?? '');
  const stores = isAboutStorage ? serversOf(subject) : [cause.node].filter((node) => !graph.isClient(node));
  const intoStores = stores.flatMap((node) => inputsOf(graph, path, node, endIndex).slice(0, 1));
  const lastHops = [...cause.hops.filter(({ ids }) => ids.includes(path.id)), ...intoStores];
  return [
    ...linesAt(...requests.flatMap(({ id, index }) => [index, graph.outcomes.get(id)]).filter(isEarlier)),
    ...linesAt(observer?.index, ...named.map(({ index }) => index), firstApplication(subject)),
    ...lastHops.flatMap((last) => hopLines(graph, path, last)),
    ...stores.flatMap((node) => storageLines(subject, node, isAboutStorage)),
  ];
}

/**
 * Follows a rival message through the states of the replicas. Its hops say less, because a client may send it to every
 * replica, and each election may send it again.
 */
export function replicationLines({ graph, finding, endIndex }: Subject, cause: Cause, rival: Rival): readonly Line[] {
  const { path, gains, losses } = rival;
  const firstAtNodes = <Event extends { readonly node: NodeId }>(events: readonly Event[]) =>
    groupBy(events, ({ node }) => node)
      .slice(0, maxPerRule - 1)
      .map(([first]) => first);
  const deliveries = firstAtNodes(path.deliveries.filter(({ node }) => finding.nodes.includes(node)));
  const reports = [path.sentIndex, graph.outcomes.get(path.id), ...deliveries.map(({ index }) => index)];
  const stateLine = ({ index }: Transition, verb: string) => ({
    index,
    text: `${verb} ${path.id} in its state`,
  });
  return [
    ...linesAt(...reports).filter(({ index }) => index < endIndex),
    ...firstAtNodes(gains).map((gain) => stateLine(gain, 'now has')),
    ...firstAtNodes(losses).map((loss) =>
      loss.crash ? stateLine(loss, 'has restarted without') : { index: loss.index },
    ),
    ...cause.hops.filter(({ ids }) => ids.includes(path.id)).flatMap((last) => hopLines(graph, path, last)),
  ];
}

function firstApplication({ graph, path, endIndex }: MessageSubject): number | undefined {
  const index = graph.entries.findIndex((entry) => isObservation(entry, 'applied') && entry.detail[2].id === path.id);
  return index >= 0 && index < endIndex ? index : undefined;
}

/**
 * Returns timeline lines for the hops from the message's sender up to the hop `last`. Each write gets a line. The
 * receiver's read gets its own line only if it was delayed.
 */
export function hopLines(graph: HopGraph, path: MessagePath, last: Transfer): readonly Line[] {
  return chainTo(graph, path, last).flatMap(({ index, readIndex = index, faults }) => {
    const isLate = graph.timeOf(readIndex) - graph.timeOf(index) > promptUs;
    return linesAt(index, isLate ? readIndex : undefined, ...faults);
  });
}

/**
 * Returns lines for the node's first copy of the message on disk, and for its last copy if all are gone or the finding
 * is a duplicate. Other copies, such as those in snapshots, explain nothing. Also returns lines for the erasure of a
 * copy from the disk or from the node's state.
 */
function storageLines(subject: MessageSubject, node: NodeId, hasDetails: boolean): readonly Line[] {
  const { graph, path, endIndex } = subject;
  const copies = copiesOf(graph, path, node, endIndex);
  const isGone = copies.every((copy) => copy.endIndex !== undefined);
  const drops = stateDropsOf(graph, path, node, endIndex).map(({ index }) => index);
  const shown = isGone || subject.finding.kind === 'duplicated' ? endsOf(copies) : copies.slice(0, 1);
  const isReplaced = (index: number) => graph.at(index).name === 'rename';
  const erased = isGone
    ? shown
    : copies.filter((copy) => copy.endIndex !== undefined && !isReplaced(copy.endIndex)).slice(-1);
  return [
    ...shown.flatMap((copy) => (hasDetails || erased.length > 0 ? copyLines(graph, copy) : linesAt(copy.writeIndex))),
    ...(hasDetails || isGone ? erased.flatMap((copy) => erasureLines(subject, copy)) : []),
    ...linesAt(...endsOf(drops).flatMap((index) => [triggerOf(graph, graph.at(index).event), index])),
  ];
}

export function copyLines(
  graph: HopGraph,
  { node, writeIndex, syncIndex, renames, damageIndex }: Copy,
): readonly Line[] {
  const isAfterRestart = graph
    .indicesOf(node, writeIndex, syncIndex)
    .some((index) => eventKinds[graph.at(index).what].endsProcess);
  const hasSync = syncIndex !== undefined && !isAfterRestart;
  return [
    { index: writeIndex, remark: hasSync || graph.at(writeIndex).detail !== undefined ? undefined : 'without a sync' },
    ...linesAt(syncIndex, ...endsOf(renames), damageIndex && powerLossOf(graph, damageIndex)),
  ];
}

/**
 * Returns timeline lines that show how a message was erased from a disk. If a power loss removed the file's directory
 * entry, the lines include the call that created or renamed the file, and the next directory sync.
 */
function erasureLines(
  { graph, path }: MessageSubject,
  { node, file, writeIndex, endIndex = 0 }: Copy,
): readonly Line[] {
  const entry = graph.at(endIndex);
  if (entry.what !== 'data-loss')
    return endIndex === writeIndex ? [] : [{ index: endIndex, remark: `which had ${path.id}` }];
  const earlier = entry.detail.isNameLost ? graph.indicesOf(node, 0, endIndex) : [];
  const naming = earlier.findLast((index) => {
    const call = graph.at(index);
    return (
      call.what === 'disk' &&
      ['create', 'rename'].includes(call.name) &&
      isWithin(file, String(call.diskArguments.at(-1)))
    );
  });
  const sync = earlier.find((index) => index > (naming ?? 0) && graph.at(index).name === 'syncDirectory');
  return linesAt(naming, sync, powerLossOf(graph, endIndex));
}

/**
 * Returns the index of the trace entry that the checker rejected. Returns undefined if the finding is that something
 * did not happen in time.
 */
export function violatingIndexOf({ graph, finding, isMissing }: Subject): number | undefined {
  const { kind, event, atUs, messageId = '', related = '' } = finding;
  const [victim = 0] = finding.nodes;
  const inEvent = graph.indicesOf(victim, graph.endOf(event - 1), graph.endOf(event));
  if (isStall(finding) || inEvent.length === 0 || graph.timeOf(lastOf(inEvent)) < atUs) return undefined;
  // A client may report many messages in one event, so look for the trace entry that has the right message id.
  const names = (id: string) => (index: number) => id !== '' && mentions(graph.at(index).detail, id);
  const reports = inEvent.filter((index) => graph.at(index).what === 'observe' && graph.at(index).name !== 'printed');
  const ending = inEvent.find((index) => ['exit-reason', 'violation'].includes(graph.at(index).what));
  if (kind === undefined) return ending ?? reports.at(-1);
  const deliveries = reports.filter((index) => graph.at(index).name !== 'outcome');
  if (isMissing) return deliveries.find(names(related));
  return deliveries.findLast(names(messageId)) ?? reports.findLast(names(messageId)) ?? reports.at(-1);
}

/**
 * Returns timeline lines for an event, the event that caused it, and so on. Stops at a TCP segment, because the events
 * that cause segments are mostly ACKs, which explain nothing.
 */
export function causeLines(graph: HopGraph, event: number, maxCount: number): readonly Line[] {
  const index = maxCount > 0 ? triggerOf(graph, event) : undefined;
  if (index === undefined) return [];
  const entry = graph.at(index);
  const isSegment = isPacketEntry(entry) && isTcpPacket(entry.detail);
  return isSegment ? [] : [{ index }, ...causeLines(graph, entry.cause, maxCount - 1)];
}

/** Returns timeline lines for a process's exit, and for its last input and last log output. */
export function exitLines(graph: HopGraph, exitIndex: number): readonly Line[] {
  const { node, atUs } = graph.at(exitIndex);
  const own = graph.indicesOf(node, 0, exitIndex);
  const bootIndex = graph.bootIndexOf(node, exitIndex);
  const readIndex = own.findLast((index) => index > bootIndex && graph.at(index).name === 'read');
  const isRecent = readIndex !== undefined && graph.timeOf(readIndex) + promptUs >= atUs;
  const input = isRecent ? [graph.readAt(readIndex).at(-1)?.index, readIndex] : [];
  const output = groupBy(outputOf(graph, node, bootIndex, exitIndex), ({ index }) => index).slice(-maxPerRule);
  return [...linesAt(exitIndex, ...input), ...output.map((lines) => outputLine(graph, lastOf(lines)))];
}
