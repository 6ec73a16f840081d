/** The evidence for an error in the setup: the last answers and the last output of the programs that it involves. */

import { shorten } from '../base/cut.ts';
import type { NodeId } from '../contract/index.ts';
import type { ProgramSetupError } from '../run/index.ts';
import { HopGraph } from './graph/hop-graph.ts';
import { textOf } from './trace/transfer-text.ts';
import type { Transfer } from './trace/transfers.ts';

const maxPrograms = 4;
const maxTextLength = 200;

/** Follows the requests of the failed program: from a client to a proxy, to the application, and to its database. */
export function lastAnswersAndOutput({ node, trace, output }: ProgramSetupError): readonly string[] {
  const graph = HopGraph.of(trace);
  const involved = [node];
  const exchanges = [graph.transfers.findLast(({ from, isRequest }) => from === node && !isRequest)];
  for (const requester of involved) {
    const last = lastExchangeOf(graph, requester);
    const peer = last === undefined ? lastTargetOf(graph, requester) : peerIn(last);
    if (peer === undefined || involved.includes(peer) || involved.length === maxPrograms) break;
    exchanges.push(last);
    involved.push(peer);
  }
  const outputOf = (id: NodeId) => {
    const lines = output.get(id) ?? [];
    return lines.length === 0 ? [] : [`last output of ${graph.nameOf(id)}:`, ...lines.map((line) => `    ${line}`)];
  };
  return [...new Set(exchanges)]
    .flatMap((each) => (each ? describe(graph, each) : []))
    .concat(involved.flatMap(outputOf));
}

/** The last answer that the node has got, or else its last request. */
function lastExchangeOf({ transfers }: HopGraph, node: NodeId): Transfer | undefined {
  const onConnections = transfers.filter(({ connection }) => connection !== undefined);
  const answer = onConnections.findLast(({ to, isRequest }) => to === node && !isRequest);
  return answer ?? onConnections.findLast(({ from, isRequest }) => from === node && isRequest);
}

function peerIn({ from, to, isRequest }: Transfer): NodeId {
  return isRequest ? to : from;
}

function lastTargetOf({ entries }: HopGraph, node: NodeId): NodeId | undefined {
  return entries.findLast((entry) => entry.node === node && entry.what === 'socket' && entry.name === 'connect')?.other;
}

function describe(graph: HopGraph, transfer: Transfer): string {
  const { from, to, connection, index } = transfer;
  const quoted = (each: Transfer) => `"${shorten(textOf(graph, each).trim(), maxTextLength)}"`;
  if (transfer.isRequest) return `${graph.nameOf(to)} has not answered ${quoted(transfer)} from ${graph.nameOf(from)}`;
  const request = graph.transfers.findLast(
    (each) => each.connection === connection && each.isRequest && each.index < index,
  );
  const after = request === undefined ? '' : `, after ${quoted(request)}`;
  return `last answer of ${graph.nameOf(from)} to ${graph.nameOf(to)}: ${quoted(transfer)}${after}`;
}
