/**
 * Timeline rule 1 of `../README.md`: the path of a message from its sender to the step where it went wrong, and the
 * deliveries at the affected client.
 */

import { groupBy, lastOf } from '../../base/lists.ts';
import type { NodeId } from '../../contract/index.ts';
import { isObservation, isPacketEntry } from '../../simulator/index.ts';
import { isTcpPacket } from '../../simulator/network/tcp-packet.ts';
import type { Cause } from '../cause/cause.ts';
import { serversOf } from '../cause/holders.ts';
import { outputOf, triggerOf } from '../graph/acts.ts';
import { answersTo, endOfProcess } from '../graph/connections.ts';
import { type Copy, copiesOf, stateDropsOf } from '../graph/copies.ts';
import type { HopGraph, MessagePath } from '../graph/hop-graph.ts';
import { chainTo, endsOf, inputsOf } from '../graph/routes.ts';
import type { MessageSubject, Subject } from '../subject.ts';
import { isStall } from '../subject.ts';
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
  const stores = isAboutStorage
    ? serversOf(subject).slice(0, maxPerRule)
    : [cause.node].filter((node) => !graph.isClient(node));
  const intoStores = stores.flatMap((node) => inputsOf(graph, path, node, endIndex).slice(0, 1));
  const lastHops = [...cause.hops.filter(({ ids }) => ids.includes(path.id)), ...intoStores];
  return [
    ...linesAt(...requests.flatMap(({ id, index }) => [index, graph.outcomes.get(id)]).filter(isEarlier)),
    ...linesAt(observer?.index, ...named.map(({ index }) => index), firstApplication(subject)),
    ...lastHops.flatMap((last) => hopLines(graph, path, last)),
    ...linesAt(...lastHops.map((hop) => (hop.isRequest ? answersTo(graph, hop, endIndex)[0]?.index : undefined))),
    ...stores.flatMap((node) => storageLines(subject, node)),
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
 * Returns lines for the node's first and last copy of the message on disk, and for its drops from the node's state.
 * Other copies, such as those in snapshots, explain nothing.
 */
function storageLines({ graph, finding, path, endIndex }: MessageSubject, node: NodeId): readonly Line[] {
  const copies = copiesOf(graph, path, node, endIndex);
  const isGone = copies.every((copy) => copy.endIndex !== undefined);
  const shown = isGone || finding.kind === 'duplicated' ? endsOf(copies) : copies.slice(0, 1);
  const erasures = isGone ? shown.filter((copy) => copy.endIndex !== copy.writeIndex) : [];
  const drops = stateDropsOf(graph, path, node, endIndex).map(({ index }) => index);
  return [
    ...shown.flatMap((copy) => copyLines(graph, copy)),
    ...erasures.flatMap(({ endIndex: index = 0 }) =>
      graph.at(index).what === 'disk' ? { index, remark: `which had ${path.id}` } : [],
    ),
    ...linesAt(...endsOf(drops).flatMap((index) => [triggerOf(graph, graph.at(index).event), index])),
  ];
}

export function copyLines(graph: HopGraph, { node, writeIndex, syncIndex, renames }: Copy): readonly Line[] {
  const hasSync = syncIndex !== undefined && endOfProcess(graph, node, writeIndex, syncIndex) === undefined;
  return [
    { index: writeIndex, remark: hasSync || graph.at(writeIndex).detail !== undefined ? undefined : 'without a sync' },
    ...linesAt(syncIndex, ...endsOf(renames)),
  ];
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
