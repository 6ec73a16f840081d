/** Walks upstream from a client, to the first node whose output has a duplicate, an altered text or a delay. */
import { groupBy, itemAt, lastOf } from '../../base/lists.ts';
import type { Message, NodeId } from '../../contract/index.ts';
import { actsIn, writesOf } from '../graph/acts.ts';
import { type Delivery, type HopGraph, isRead, type ReadHop } from '../graph/hop-graph.ts';
import { chainTo, endsOf, inputsOf, isObservable, textCountIn } from '../graph/routes.ts';
import { hasText } from '../trace/mentions.ts';
import type { Transfer } from '../trace/transfers.ts';
import type { MessageSubject } from './subject.ts';
import { clause, formatTime, readClause, type Title } from './title.ts';

/** The target's last delivery of the message, and the hop that has brought it. */
export function lastArrivalOf({ graph, path, target, endIndex }: MessageSubject) {
  const delivery = path.deliveries.findLast(({ node, index }) => node === target && index < endIndex);
  const input = delivery && inputsOf(graph, path, target, delivery.index).at(-1);
  return delivery && input && { delivery, input };
}

export function duplicateTitle(subject: MessageSubject): Title | undefined {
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
    return { step: 'delivered-again', node: target, hops: [second], clauses: [clause(text, ...endsOf(second.reads))] };
  }
  const isReadOnce = first === second && countIn(second) === 1;
  const hops = [first, second];
  // The sender has its own message from the start. So if it reads that message from the network even once, it may show
  // a duplicate.
  const isUpstream = (!isReadOnce || target === path.sender) && (receivers.length > 1 || isRepeatedForAll(subject));
  const retry = isUpstream ? retryTitle(subject, hops) : undefined;
  if (retry !== undefined) return retry;
  if (isReadOnce) {
    if (!isObservable(graph, path, second.from, target)) return undefined;
    const twice = clause('gave it to its user twice', ...deliveries.slice(-2).map(({ index }) => index));
    const once = readClause(graph, `${path.id} once`, second);
    const clauses = [all.every(isCurrent) ? once : { ...once, text: `${once.text} after its restart` }, twice];
    return { step: 'delivered-again', node: target, peer: second.from, hops, clauses };
  }
  const place = { step: 'sent-again', node: second.from, peer: second.to, hops } as const;
  const sent = `${nameOf(first.from)} sent ${path.id} to ${nameOf(first.to)}`;
  if (first === second) return { ...place, clauses: [clause(`${sent} in a write that repeats it`, first.index)] };
  return { ...place, clauses: [clause(sent, first.index), clause(describeRepeat(graph, first, second), second.index)] };
}

function describeRepeat({ nameOf }: HopGraph, first: Transfer, { from, to, connection }: Transfer): string {
  if (from !== first.from || to !== first.to) return `${nameOf(from)} sent it to ${nameOf(to)} too`;
  if (connection === undefined) return 'then again';
  return connection === first.connection ? 'again on the same connection' : 'again on another connection';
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
function retryTitle({ graph, path, endIndex }: MessageSubject, hops: readonly Transfer[]): Title | undefined {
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
  const attempts = groupBy(requests.filter(isInTime), kindOf).find(({ length }) => length > 1);
  if (attempts === undefined) return undefined;
  const { from, to } = lastOf(attempts);
  const shown = endsOf(attempts);
  const readers = [...new Set(shown.map((hop) => nameOf(hop.to)))].join(' and ');
  const which = attempts.length === 2 ? 'both attempts' : 'the first and the last attempt';
  const clauses = [
    clause(`${nameOf(from)} sent ${path.id} again`, ...shown.map(({ index }) => index)),
    clause(`${readers} read ${which}`, ...shown.map(({ readIndex }) => readIndex)),
  ];
  return { step: 'retried', node: to, peer: from, hops: [...shown, ...hops], clauses };
}

/**
 * Explains an altered message. Blames a node only if its input has the original text and its output has the altered
 * text.
 */
export function alterationTitle(subject: MessageSubject): Title | undefined {
  const { graph, path } = subject;
  const arrival = lastArrivalOf(subject);
  if (arrival === undefined) return undefined;
  const { delivery, input } = arrival;
  // A long message takes several socket writes, and only the first contains its id. So search the later writes too.
  const has = ({ from, index, connection }: Transfer, { bytes }: Message) => {
    const writes = writesOf(graph, from, index, delivery.index).filter((each) => each.connection === connection);
    return hasText(
      Buffer.concat(writes.flatMap(({ content }) => (content instanceof Uint8Array ? content : []))),
      bytes,
    );
  };
  const chain = chainTo(graph, path, input);
  const isExtended = hasText(delivery.message.bytes, path.message.bytes);
  const lastIntact = chain.findLastIndex(
    (hop) => has(hop, path.message) && !(isExtended && has(hop, delivery.message)),
  );
  const intact = chain[lastIntact];
  const next = chain[lastIntact + 1];
  if (next !== undefined && !has(next, delivery.message)) return undefined;
  const first = intact
    ? readClause(graph, `the original text of ${path.id}`, intact)
    : clause(`${graph.nameOf(path.sender)} was asked to send ${path.id}`, path.sentIndex);
  if (intact === undefined && next?.from !== path.sender) return undefined;
  const last = next
    ? clause(`sent the altered text to ${graph.nameOf(next.to)}`, next.index)
    : clause('delivered the altered text', delivery.index);
  return { step: 'altered', node: next?.from ?? delivery.node, hops: [input], clauses: [first, last] };
}

/** Explains a late message by the longest wait between two steps on its path. */
export function delayTitle(subject: MessageSubject): Title | undefined {
  const { graph, path } = subject;
  const arrival = lastArrivalOf(subject);
  if (arrival === undefined) return undefined;
  const chain = chainTo(graph, path, arrival.input).filter(isRead);
  const steps = [
    path.sentIndex,
    ...chain.flatMap(({ index, readIndex }) => [index, readIndex]),
    arrival.delivery.index,
  ];
  const waits = steps.slice(1).map((index, nth) => ({ from: itemAt(steps, nth), to: index }));
  const lengthOf = ({ from, to }: (typeof waits)[number]) => graph.timeOf(to) - graph.timeOf(from);
  const { from, to } = waits.reduce((longest, wait) => (lengthOf(wait) > lengthOf(longest) ? wait : longest));
  const { node, atUs } = graph.at(from);
  const end = graph.at(to);
  const place =
    node === end.node ? `at ${graph.nameOf(node)}` : `between ${graph.nameOf(node)} and ${graph.nameOf(end.node)}`;
  const text = `${path.id} waited ${place} from ${formatTime(atUs)} to ${formatTime(end.atUs)}`;
  return { step: 'waited', node: end.node, peer: end.other, hops: [arrival.input], clauses: [clause(text, from, to)] };
}
