/** The TCP connections of a trace: their requests with the answers, and their ends. */
import type { NodeId } from '../../contract/index.ts';
import { isPacketEntry, operationOf, type TraceEntry } from '../../simulator/index.ts';
import { isTcpPacket } from '../../simulator/network/tcp-packet.ts';
import { lacksBody, lastChunk } from '../../wire/http-body.ts';
import { headOf } from '../../wire/http-head.ts';
import { commandsOf, promptUs } from '../trace/transfer-text.ts';
import type { Transfer } from '../trace/transfers.ts';
import { type HopGraph, perGraph } from './hop-graph.ts';
import { NodeIndex } from './node-index.ts';

export interface Connection {
  readonly opener: NodeId;
  readonly acceptor: NodeId;
  /** The entry at which the opener has connected. */
  readonly openIndex: number;
  /** In both directions. */
  readonly writes: Transfer[];
  /** The entries of its calls other than writes, of its resets, and of the FINs and RSTs that have arrived. */
  readonly indices: number[];
}

/** By id, in the order in which they were opened. */
export const connectionsOf = perGraph((graph): ReadonlyMap<string | undefined, Connection> => {
  const connections = new Map<string | undefined, Connection>();
  for (const [index, entry] of graph.entries.entries()) {
    const { what, name, node, other, detail } = entry;
    if (what === 'socket' && name === 'connect')
      connections.set(detail.connection, {
        opener: node,
        acceptor: other,
        openIndex: index,
        writes: [],
        indices: [],
      });
    else if (what === 'reset' || (what === 'socket' && name !== 'write'))
      connections.get(detail.connection)?.indices.push(index);
    else if (isPacketEntry(entry) && what === 'receive' && isTcpPacket(entry.detail))
      if (['fin', 'rst'].includes(entry.detail.kind)) connections.get(entry.detail.connection)?.indices.push(index);
  }
  for (const transfer of graph.transfers) connections.get(transfer.connection)?.writes.push(transfer);
  return connections;
});

const answersOf = perGraph(
  (graph) => new Map([...connectionsOf(graph).values()].flatMap(({ writes }) => [...answersIn(graph, writes)])),
);

/**
 * Returns the next write of the other side after it has read the request, and those that follow at once
 * without a further read. A protocol
 * may interleave its requests and answers, so a report prints these writes without calling them the answer.
 */
export function answerTo(graph: HopGraph, request: Transfer): readonly Transfer[] {
  return answersOf(graph).get(request) ?? [];
}

/** One row shows the writes of an answer, so they must have about the same time. */
const maxAnswerGapUs = 1_000;

function answersIn(graph: HopGraph, writes: readonly Transfer[]): ReadonlyMap<Transfer, readonly Transfer[]> {
  const answers = new Map<Transfer, Transfer[]>();
  const requests = writes.filter(({ isRequest }) => isRequest);
  let readCount = 0;
  for (const write of writes.filter(({ isRequest }) => !isRequest)) {
    while ((requests[readCount]?.reads[0] ?? write.index) < write.index) readCount++;
    const request = requests[readCount - 1];
    if (request === undefined) continue;
    const answer = answers.getOrInsertComputed(request, () => []);
    const [first = write] = answer;
    const isPrompt = graph.timeOf(write.index) - graph.timeOf(first.index) <= maxAnswerGapUs;
    const hasNewInput = () =>
      graph.indicesOf(write.from, first.index, write.index).some((index) => graph.at(index).name === 'read');
    if (isPrompt && !hasNewInput()) answer.push(write);
  }
  return answers;
}

export function isHttp(graph: HopGraph, { writes: [first] }: Connection): boolean {
  return first !== undefined && commandsOf(graph, first)[0]?.http !== undefined;
}

/**
 * Whether the connection has only served requests that were answered. Its start and its end then say nothing. It is a
 * connection of HTTP whose last response is complete, or one that was closed without an error soon after its start.
 */
export function isRoutine(graph: HopGraph, connection: Connection): boolean {
  const { openIndex, writes, indices } = connection;
  const calls = indices.map((index) => graph.at(index));
  const close = calls.find(({ name }) => name === 'close');
  const isShort = close !== undefined && close.atUs - graph.timeOf(openIndex) <= promptUs;
  const isAnswered = writes.at(-1)?.isRequest === false && writes.every(({ readIndex }) => readIndex !== undefined);
  return (isShort && isAnswered && !calls.some(({ name }) => name === 'error')) || hasWholeResponse(graph, connection);
}

function hasWholeResponse(graph: HopGraph, connection: Connection): boolean {
  const { writes } = connection;
  if (!isHttp(graph, connection)) return false;
  return writes.slice(writes.findLastIndex(({ isRequest }) => isRequest) + 1).some(({ content }) => {
    const text = content instanceof Uint8Array ? Buffer.from(content).toString('latin1') : '';
    if (text === lastChunk || text.endsWith(`\r\n${lastChunk}`)) return true;
    const head = headOf(text);
    return head !== undefined && !head.isInterim && (lacksBody(head) || head.header('content-length') !== '');
  });
}

export interface ConnectionEnd {
  /** The first close, error, reset or crash at either side. */
  readonly index: number;
  /** Whether the acceptor's side is gone, and the opener runs on without a FIN, a RST, or a reset by its own kernel. */
  readonly isUnseen: boolean;
}

/** Returns undefined if the connection is still open at both sides. */
export function endOf(graph: HopGraph, connection: Connection, endIndex: number): ConnectionEnd | undefined {
  const { opener, acceptor, openIndex } = connection;
  const indices = connection.indices.filter((index) => index < endIndex);
  const endAt = (node: NodeId) => {
    const own = indices.filter((index) => graph.at(index).node === node);
    // A program that has shut down its writing side may still read.
    const lastRead = own.findLast((index) => graph.at(index).name === 'read') ?? 0;
    const close = own.find((index) => {
      const { what, name } = graph.at(index);
      return what === 'reset' || name === 'error' || (name === 'close' && index > lastRead);
    });
    return Math.min(close ?? endIndex, graph.endOfProcess(node, openIndex, endIndex) ?? endIndex);
  };
  const ownEnd = endAt(opener);
  const index = Math.min(ownEnd, endAt(acceptor));
  if (index === endIndex) return undefined;
  const isNotice = (each: number) => graph.at(each).what === 'receive' && graph.isAt(graph.at(each).node, opener);
  const isLongAfter = graph.timeOf(endIndex - 1) - graph.timeOf(index) > promptUs;
  const isUnseen = ownEnd === endIndex && !indices.some(isNotice) && isLongAfter;
  return { index, isUnseen: isUnseen && !hasGoneOffline(graph, connection, endIndex) };
}

/** A machine that goes offline resets its connections, but the trace has the error only if the program asks for it. */
function hasGoneOffline(graph: HopGraph, { opener, openIndex }: Connection, endIndex: number): boolean {
  return disconnectsOf(graph).between(opener, openIndex, endIndex).length > 0;
}

const disconnectsOf = perGraph((graph) => new NodeIndex(graph.entries, isNoticedDisconnect));

function isNoticedDisconnect(entry: TraceEntry): boolean {
  const operation = operationOf(entry);
  return operation?.kind === 'disconnect' && !operation.isSilent;
}
