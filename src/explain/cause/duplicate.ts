/** Explains a duplicate by the first hop that shows it. That may be inside the client. */
import { groupBy, itemAt, lastOf } from '../../base/lists.ts';
import type { NodeId } from '../../contract/index.ts';
import { actsIn } from '../graph/acts.ts';
import { queriesOf } from '../graph/connections.ts';
import { diskWritesOf } from '../graph/copies.ts';
import { type Delivery, type HopGraph, isRead, type ReadHop } from '../graph/hop-graph.ts';
import { chainTo, endsOf, inputsOf, isObservable, textCountIn } from '../graph/routes.ts';
import type { MessageSubject } from '../subject.ts';
import { quoteTransfer, randomIdsOf, textOf } from '../trace/transfer-text.ts';
import type { Transfer } from '../trace/transfers.ts';
import type { Cause } from './cause.ts';

export function duplicateCause(subject: MessageSubject): Cause | undefined {
  const { graph, finding, path, target, endIndex } = subject;
  const { nameOf } = graph;
  // Consider all nodes of the finding, because in a work queue two different consumers may get the same job.
  const deliveries = path.deliveries.filter(({ node, index }) => finding.nodes.includes(node) && index < endIndex);
  const receivers = [...new Set([...deliveries.slice(-2).map(({ node }) => node), target])];
  const all = receivers.flatMap((node) => inputsOf(graph, path, node, deliveries.at(-1)?.index ?? endIndex));
  const countIn = (hop: Transfer) => textCountIn(graph, path, hop);
  // A process that ended before both deliveries has caused neither of them.
  const isCurrent = ({ to, reads }: Transfer) => lastOf(reads) > graph.bootIndexOf(to, deliveries.at(-2)?.index ?? 0);
  const inputs = all.filter((hop) => isCurrent(hop) && countIn(hop) > 0).sort((one, other) => one.index - other.index);
  const second = inputs.at(-1);
  if (second === undefined) return undefined;
  const isPartlyRead = (hop: Transfer) =>
    hop.to === second.to && !isRead(hop) && hop.reads.length > 0 && isCurrent(hop);
  const first = inputs.at(-2) ?? path.hops.findLast((hop) => hop.index < second.index && isPartlyRead(hop)) ?? second;
  if (first === second && second.connection === undefined && second.reads.length > 1) {
    const text = `${nameOf(second.to)} received one packet with ${path.id} from ${nameOf(second.from)} more than once`;
    return { step: 'delivered-again', node: target, hops: [second], text, shows: endsOf(second.reads) };
  }
  const isReadOnce = first === second && countIn(second) === 1;
  const hops = [first, second];
  // The sender has its own message from the start. So if it reads that message from the network even once, it may show
  // a duplicate.
  const isUpstream = (!isReadOnce || target === path.sender) && (receivers.length > 1 || isRepeatedForAll(subject));
  const retry = isUpstream ? retryCause(subject, hops) : undefined;
  if (retry !== undefined) return retry;
  if (countIn(second) > 1 && isRepeatedAnew(subject, inputs)) return repeatInWrite(subject, second);
  const shows = deliveries.slice(-2).map(({ index }) => index);
  const inClient = { step: 'delivered-again', node: target, peer: second.from, hops: [second], shows } as const;
  const name = nameOf(target);
  if (isReadOnce) {
    const once = `once from ${nameOf(second.from)}${all.every(isCurrent) ? '' : ' after its restart'}`;
    const text = `${name} read ${path.id} ${once}, and delivered it twice`;
    return isObservable(graph, path, second.from, target) ? { ...inClient, text } : undefined;
  }
  // An answer replaces the list if the client has got the message again without harm, or if it asks without a cursor.
  if (graph.showsList(target) && (inputs.length > 2 || isAskedTwice(graph, first, second)))
    return { ...inClient, text: `${name} shows ${path.id} twice, but the last answer that it read has it once` };
  return sentAgain(subject, first, second);
}

/** A format may have each text twice, such as a plain and a formatted one. Then other messages repeat as well. */
function isRepeatedAnew({ graph, path }: MessageSubject, inputs: readonly Transfer[]): boolean {
  const counts = inputs.map((hop) => textCountIn(graph, path, hop));
  return counts.length === 1 || counts.slice(0, -1).some((count) => count < lastOf(counts));
}

/** Walks upstream from a write that has the message twice, for as long as the writer's input has it twice too. */
function repeatInWrite({ graph, path }: MessageSubject, last: Transfer): Cause {
  const chain = chainTo(graph, path, last);
  const { from, to, index } = itemAt(chain, chain.findLastIndex((hop) => textCountIn(graph, path, hop) < 2) + 1);
  const text = `${graph.nameOf(from)} sent ${path.id} to ${graph.nameOf(to)} twice in one write`;
  return { step: 'sent-again', node: from, peer: to, hops: [last], text, shows: [index], writeIndex: index };
}

function isAskedTwice(graph: HopGraph, first: Transfer, second: Transfer): boolean {
  const one = queryFor(graph, first);
  const other = queryFor(graph, second);
  return one !== undefined && other !== undefined && one !== other && textOf(graph, one) === textOf(graph, other);
}

function queryFor(graph: HopGraph, { to, index, connection }: Transfer): Transfer | undefined {
  return queriesOf(graph, to, 0, index).findLast((each) => each.connection === connection);
}

/** Blames neither side, because the receiver may have asked for the message again. */
function sentAgain({ graph, path, target }: MessageSubject, first: Transfer, second: Transfer): Cause {
  const { nameOf } = graph;
  const { from, to, index } = second;
  const place = { step: 'sent-again', node: from, peer: to, hops: [first, second] } as const;
  const got = `${nameOf(first.to)} got ${path.id} from ${nameOf(first.from)}`;
  const source = from === first.from ? '' : ` from ${nameOf(from)}`;
  const again = to === first.to ? `got it again${source}` : `${nameOf(to)} got it too`;
  const request = queryFor(graph, second) === queryFor(graph, first) ? undefined : queryFor(graph, second);
  const occasion = request === undefined ? '' : `, after asking for ${quoteTransfer(graph, request)}`;
  const text = `${got}, and ${again}${occasion}. Both copies were ${graph.isClient(target) ? 'delivered' : 'applied'}`;
  return { ...place, text, shows: [first.index, request?.index, index] };
}

/** Whether the duplicate affects all clients. If it does not, the system has recognized any retry. */
function isRepeatedForAll({ graph, path, target }: MessageSubject): boolean {
  if (!graph.isClient(target)) return true;
  const isReread = ({ node, index }: Delivery) => graph.at(index).name === 'readReturned' && !graph.isFreshClient(node);
  const deliveries = path.deliveries.filter((each) => !isReread(each));
  const byClient = groupBy(deliveries, ({ node }) => node);
  const repeated = byClient.filter(({ length }) => length > 1);
  const isInHistory = repeated.some(([{ node }]) => graph.isFreshClient(node));
  return isInHistory || repeated.length === byClient.length;
}

/** Finds the first node that repeats a request: the sender with any command, or a server with the same command. */
function retryCause({ graph, path, endIndex }: MessageSubject, hops: readonly Transfer[]): Cause | undefined {
  const { nameOf } = graph;
  const requests = path.hops
    .filter(isRead)
    // Requests after the first edit or deletion contain the message's id too.
    .filter(({ isRequest, index }) => isRequest && index < (path.changes[0]?.index ?? endIndex))
    .filter((hop) => (graph.isAt(hop.from, path.sender) || !graph.isClient(hop.from)) && textCountIn(graph, path, hop));
  const commandOf = (hop: Transfer) => actsIn(graph, hop).find(({ text }) => text.includes(path.id))?.pattern;
  // A peer, like a server, may send one message to many nodes and in several rounds.
  const isUser = (node: NodeId) => graph.isClient(node) && !graph.peers.includes(node);
  const kindOf = (hop: Transfer) => (isUser(hop.from) ? hop.from : `${hop.from} ${hop.to} ${commandOf(hop)}`);
  // A retry cannot have caused the duplicate if it was read only after the duplicate was sent.
  const isInTime = (hop: ReadHop) => hops.includes(hop) || hop.readIndex < lastOf(hops).index;
  // A server that recognizes a retry neither stores it, nor passes it on.
  const isAccepted = ({ from, to, readIndex }: ReadHop) =>
    path.hops.some((hop) => hop.from === to && hop.index > readIndex && (hop.to !== from || hops.includes(hop))) ||
    diskWritesOf(graph, path.id).some((index) => index > readIndex && graph.at(index).node === to);
  const attempts = groupBy(requests.filter(isInTime), kindOf).find(
    (same) => same.length > 1 && isAccepted(lastOf(same)),
  );
  if (attempts === undefined) return undefined;
  const { from, to } = lastOf(attempts);
  const shown = endsOf(attempts);
  const first = itemAt(attempts, 0);
  const hasRestarted = graph.bootIndexOf(to, lastOf(attempts).readIndex) > first.readIndex;
  // Any of the servers on its way may be the one that should recognize a retry.
  const way = requests.filter(({ index }) => index >= lastOf(attempts).index && index < lastOf(hops).index);
  const servers = [...new Set([to, ...way.map((hop) => hop.to)])].map(nameOf).join(' and ');
  const restart = hasRestarted ? `. ${nameOf(to)} had restarted in between` : '';
  const change = first.to === to ? restart : `. The first attempt had gone to ${nameOf(first.to)}`;
  const ids = compareIds(graph, first, lastOf(attempts));
  const times = `${attempts.length === 2 ? 'twice' : `${attempts.length} times`}${ids ? ` with ${ids}` : ''}`;
  return {
    step: 'retried',
    node: to,
    peer: from,
    hops: [...shown, ...hops],
    text: `${nameOf(from)} sent ${path.id} ${times}, and the retry got through ${servers}${change}`,
    fix:
      ids === 'different ids' ? 'Give all attempts of a message the same id, and store each id only once' : undefined,
    shows: shown.map(({ index }) => index),
    writeIndex: ids === 'different ids' ? lastOf(attempts).index : undefined,
  };
}

const idField = /"(?:id|key|nonce|seq)":\s*(?:"[^"]*"|\d+)/g;

/** Compares the random ids of two attempts. Returns undefined if they have none, or share only some. */
function compareIds(graph: HopGraph, first: Transfer, second: Transfer) {
  const ofFirst = randomIdsOf(graph, first);
  const ofSecond = randomIdsOf(graph, second);
  if (ofFirst.length === 0 || ofSecond.length === 0) return undefined;
  if (ofFirst.join() === ofSecond.join()) return 'the same id';
  // A short id may be equal, while a random one only traces the request.
  const fieldsOf = (hop: Transfer): readonly string[] => textOf(graph, hop).match(idField) ?? [];
  const hasEqualField = fieldsOf(first).some((field) => fieldsOf(second).includes(field));
  return hasEqualField || ofFirst.some((id) => ofSecond.includes(id)) ? undefined : 'different ids';
}
