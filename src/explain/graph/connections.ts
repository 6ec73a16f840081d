/** Follows TCP connections: the requests and answers on them, their ends, and their retransmissions. */
import { getOrCreate } from '../../base/maps.ts';
import type { NodeId } from '../../contract/index.ts';
import { eventKinds, isPacketEntry, packetOf } from '../../simulator/index.ts';
import { isTcpPacket } from '../../simulator/network/tcp-packet.ts';
import { commandsOf, isHeartbeat, promptUs } from '../trace/transfer-text.ts';
import type { Transfer } from '../trace/transfers.ts';
import { writesOf } from './acts.ts';
import { type HopGraph, isRead } from './hop-graph.ts';
import { textCountIn } from './routes.ts';

const connectionsByGraph = new WeakMap<HopGraph, ReadonlyMap<string, readonly number[]>>();

/** Returns the indices of the socket calls, segments and resets on the transfer's connection. */
function indicesOn(graph: HopGraph, { connection = '' }: Transfer, endIndex: number): readonly number[] {
  const connections = getOrCreate(connectionsByGraph, graph, () => {
    const found = new Map<string, number[]>();
    for (const [index, entry] of graph.entries.entries()) {
      const packet = packetOf(entry);
      const segment = packet && isTcpPacket(packet) ? packet : undefined;
      const on = entry.what === 'socket' || entry.what === 'reset' ? entry.detail : segment;
      if (on !== undefined) getOrCreate(found, on.connection, () => []).push(index);
    }
    return found;
  });
  return (connections.get(connection) ?? []).filter((index) => index < endIndex);
}

export function openingOf(graph: HopGraph, transfer: Transfer): number | undefined {
  return indicesOn(graph, transfer, transfer.index).find((index) => graph.at(index).name === 'connect');
}

export function carriesMessage(graph: HopGraph, transfer: Transfer): boolean {
  return transfer.ids.some((id) => {
    const path = graph.paths.get(id);
    return path !== undefined && textCountIn(graph, path, transfer) > 0;
  });
}

/** Returns the node's writes on the connections that it has opened, except heartbeats. */
export function requestsOf(graph: HopGraph, node: NodeId, fromIndex: number, endIndex: number): readonly Transfer[] {
  return [...new Set([node, graph.processOf(node)])]
    .flatMap((each) => writesOf(graph, each, fromIndex, endIndex))
    .filter((each) => each.isRequest && each.connection !== undefined && !isHeartbeat(graph, each))
    .sort((one, other) => one.index - other.index);
}

/** Returns the node's requests that upload no message. */
export function queriesOf(graph: HopGraph, node: NodeId, fromIndex: number, endIndex: number): readonly Transfer[] {
  return requestsOf(graph, node, fromIndex, endIndex).filter((each) => !carriesMessage(graph, each));
}

/** Returns what the receiver wrote on the same connection after it had read the request, except heartbeats. */
export function answersTo(graph: HopGraph, request: Transfer, endIndex: number): readonly Transfer[] {
  if (!isRead(request)) return [];
  return indicesOn(graph, request, endIndex)
    .flatMap((index) => (index > request.readIndex ? (graph.writtenAt(index) ?? []) : []))
    .filter((each) => each.from === request.to && !isHeartbeat(graph, each));
}

/** Returns the write that completes the response to an HTTP request. Its connection may stay open. */
export function endOfResponse(graph: HopGraph, request: Transfer, endIndex: number): number | undefined {
  if (!isRead(request) || commandsOf(graph, request)[0]?.http === undefined) return undefined;
  const isLast = ({ content }: Transfer) => {
    const text = content instanceof Uint8Array ? Buffer.from(content).toString('latin1') : '';
    return /(^|\r\n)0\r\n\r\n$/.test(text.slice(-8)) || /^HTTP.*\r\ncontent-length:/is.test(text.slice(0, 2_000));
  };
  return writesOf(graph, request.to, request.readIndex, endIndex).find(
    (each) => each.connection === request.connection && isLast(each),
  )?.index;
}

export interface ConnectionEnd {
  /** The first close, error, reset or crash at either end. */
  readonly index: number;
  /** The other end is gone, and the waiting node has received neither a FIN nor a RST. */
  readonly isDead: boolean;
}

/** Returns undefined if the transfer's connection is still open at both ends. */
export function endOfConnection(
  graph: HopGraph,
  transfer: Transfer,
  waiter: NodeId,
  endIndex: number,
): ConnectionEnd | undefined {
  const indices = indicesOn(graph, transfer, endIndex);
  const endAt = (node: NodeId) => {
    const own = indices.filter((index) => graph.at(index).node === node);
    // A program that has shut down its writing side may still read.
    const lastRead = own.findLast((index) => graph.at(index).name === 'read') ?? 0;
    const close = own.find((index) => {
      const { what, name = '' } = graph.at(index);
      return what === 'reset' || name === 'error' || (name === 'close' && index > lastRead);
    });
    const openIndex = own.find((index) => graph.at(index).what === 'socket') ?? transfer.index;
    return Math.min(close ?? endIndex, endOfProcess(graph, node, openIndex, endIndex) ?? endIndex);
  };
  const ownEnd = endAt(waiter);
  const index = Math.min(ownEnd, endAt(waiter === transfer.from ? transfer.to : transfer.from));
  if (index === endIndex) return undefined;
  const isNotified = indices.some((each) => {
    const { what, node, detail } = graph.at(each);
    return what === 'receive' && graph.processOf(waiter) === node && ['fin', 'rst'].includes(detail.kind);
  });
  const isOverdue = graph.timeOf(endIndex - 1) - graph.timeOf(index) > promptUs;
  return { index, isDead: ownEnd === endIndex && !isNotified && isOverdue };
}

export function endOfProcess(graph: HopGraph, node: NodeId, fromIndex: number, endIndex: number): number | undefined {
  const indices = graph.indicesOf(graph.processOf(node), fromIndex, endIndex);
  return indices.find(
    (index) => graph.at(index).what === 'exit-reason' || eventKinds[graph.at(index).what].endsProcess,
  );
}

/** Returns the last retransmission of the write's stream, if no data has arrived since the attempt before it. */
export function retransmissionOf(graph: HopGraph, write: Transfer, endIndex: number): number | undefined {
  const sequences = new Set<number>();
  let lastIndex: number | undefined;
  for (const index of indicesOn(graph, write, endIndex)) {
    const entry = graph.at(index);
    if (!isPacketEntry(entry) || !isTcpPacket(entry.detail) || entry.detail.kind !== 'data') continue;
    const { what, node, detail } = entry;
    if (what === 'receive' && node === graph.processOf(write.to)) lastIndex = undefined;
    if ((what !== 'send' && what !== 'lost') || node !== graph.processOf(write.from)) continue;
    if (sequences.has(detail.sequence) || what === 'lost') lastIndex = index;
    sequences.add(detail.sequence);
  }
  return lastIndex;
}
