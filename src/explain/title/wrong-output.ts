/**
 * Walks upstream from a client, to the first node whose output has a duplicate, a wrong order, an altered text or a
 * delay.
 */
import { groupBy, itemAt, lastOf } from '../../base/lists.ts';
import type { Message, NodeId } from '../../contract/index.ts';
import { writesOf } from '../graph/acts.ts';
import { type Delivery, type HopGraph, isRead, type MessagePath, type ReadHop } from '../graph/hop-graph.ts';
import { acknowledgementOf, chainTo, endsOf, inputsOf, isObservable } from '../graph/routes.ts';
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

function countIn({ ids }: Transfer, { id }: MessagePath): number {
  return ids.filter((each) => each === id).length;
}

export function duplicateTitle(subject: MessageSubject): Title | undefined {
  const { graph, finding, path, target, endIndex } = subject;
  const { nameOf } = graph;
  // Consider all nodes of the finding, because in a work queue two different consumers may get the same job.
  const deliveries = path.deliveries.filter(({ node, index }) => finding.nodes.includes(node) && index < endIndex);
  const receivers = [...new Set([...deliveries.slice(-2).map(({ node }) => node), target])];
  const all = receivers.flatMap((node) => inputsOf(graph, path, node, deliveries.at(-1)?.index ?? endIndex));
  const acknowledgement = all.length > 2 ? acknowledgementOf(graph, path) : undefined;
  const inputs = all.filter((hop) => hop !== acknowledgement).sort((one, other) => one.index - other.index);
  const second = inputs.at(-1);
  if (second === undefined) return undefined;
  const isPartlyRead = (hop: Transfer) => hop.to === second.to && !isRead(hop) && hop.reads.length > 0;
  const first = inputs.at(-2) ?? path.hops.findLast((hop) => hop.index < second.index && isPartlyRead(hop)) ?? second;
  if (first === second && second.connection === undefined && second.reads.length > 1) {
    const text = `${nameOf(second.to)} received one packet with ${path.id} from ${nameOf(second.from)} more than once`;
    return { step: 'delivered-again', node: target, hops: [second], clauses: [clause(text, ...endsOf(second.reads))] };
  }
  const isReadOnce = first === second && countIn(second, path) === 1;
  const hops = [first, second];
  // The sender has its own message from the start. So if it reads that message from the network even once, it may show
  // a duplicate.
  const isUpstream = (!isReadOnce || target === path.sender) && (receivers.length > 1 || isRepeatedForAll(subject));
  const retry = isUpstream ? retryTitle(subject, hops) : undefined;
  if (retry !== undefined) return retry;
  if (isReadOnce) {
    if (!isObservable(graph, path, second.from, target)) return undefined;
    const twice = clause('gave it to its user twice', ...deliveries.slice(-2).map(({ index }) => index));
    const clauses = [readClause(graph, `${path.id} once`, second), twice];
    return { step: 'delivered-again', node: target, peer: second.from, hops, clauses };
  }
  const place = { step: 'sent-again', node: second.from, peer: second.to, hops } as const;
  const sent = `${nameOf(first.from)} sent ${path.id} to ${nameOf(first.to)}`;
  if (first === second)
    return {
      ...place,
      clauses: [clause(`${sent} in a write that names it ${countIn(first, path)} times`, first.index)],
    };
  return { ...place, clauses: [clause(sent, first.index), clause(describeRepeat(graph, first, second), second.index)] };
}

function describeRepeat({ nameOf }: HopGraph, first: Transfer, { from, to, connection }: Transfer): string {
  if (from !== first.from || to !== first.to) return `${nameOf(from)} sent it to ${nameOf(to)} too`;
  if (connection === undefined) return 'then again';
  return connection === first.connection ? 'again on the same connection' : 'again on another connection';
}

/**
 * Whether the duplicate affects all clients. Fresh clients are the best evidence, because a server restart can make
 * every room member get a message again even though it is stored only once.
 */
function isRepeatedForAll({ graph, path, target }: MessageSubject): boolean {
  if (!graph.isClient(target)) return true;
  const ofClients = groupBy(path.deliveries, ({ node }) => node);
  const ofReaders = ofClients.filter(([{ node }]) => graph.isFreshClient(node));
  const repeats = (own: readonly Delivery[]) =>
    own.slice(1).some((each, nth) => isInOnePass(graph, itemAt(own, nth), each));
  return ofReaders.length > 0 ? ofReaders.some(repeats) : ofClients.every(repeats);
}

/**
 * Whether the client neither restarted nor read the history from its start between two deliveries. After either of
 * those, it may get all messages again.
 */
function isInOnePass(graph: HopGraph, first: Delivery, second: Delivery): boolean {
  return graph.indicesOf(first.node, first.index + 1, second.index + 1).every((index) => {
    const { what, name, detail } = graph.at(index);
    return what !== 'boot' && !(what === 'observe' && name === 'readReturned' && detail[1] === 1);
  });
}

/**
 * Explains a duplicate as the result of a retry, by finding the first node that retried. The sending client has retried
 * if it sent the message in more than one request. A server has retried if it used more requests for this message than
 * for some other message.
 */
function retryTitle({ graph, path, endIndex }: MessageSubject, hops: readonly Transfer[]): Title | undefined {
  const { nameOf } = graph;
  // Ignore requests after the first edit or deletion, because those contain the message's id too.
  const requestsOf = (each: MessagePath) =>
    each.hops
      .filter(isRead)
      .filter(({ isRequest, index }) => isRequest && index < (each.changes[0]?.index ?? endIndex));
  const isRepeated = (own: readonly ReadHop[]) => {
    const { from } = itemAt(own, 0);
    if (graph.isClient(from)) return graph.isAt(from, path.sender) && own.length > 1;
    const counts = Array.from(
      graph.paths.values(),
      (other) => requestsOf(other).filter((hop) => hop.from === from).length,
    );
    return counts.some((count) => count > 0 && count < own.length);
  };
  // A retry cannot have caused the duplicate if it was read only after the duplicate was sent.
  const isInTime = (hop: ReadHop) => hops.includes(hop) || hop.readIndex < lastOf(hops).index;
  const attempts = groupBy(requestsOf(path).filter(isInTime), ({ from }) => from).find(isRepeated);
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
 * Explains why the message `early` overtook the finding's message at the target client. The finding also names a second
 * client, which saw the opposite order.
 */
export function orderTitle({ graph, finding, path, target }: MessageSubject, early: MessagePath): Title | undefined {
  const [, observer] = finding.nodes;
  const titles = [
    inversionAt(graph, target, early, path),
    observer ? inversionAt(graph, observer, path, early) : undefined,
  ];
  // Either client may be the one with the wrong order.
  return titles.find((title) => title?.step !== undefined) ?? titles[0];
}

/**
 * Finds the node that swapped two messages. Starts at a client that delivered `first` before `second`, and walks
 * towards the sender for as long as each node also received them in that order.
 */
function inversionAt(graph: HopGraph, client: NodeId, first: MessagePath, second: MessagePath): Title | undefined {
  const { nameOf } = graph;
  const order = `${first.id} before ${second.id}`;
  const reverse = `${second.id} before ${first.id}`;
  let outputs = [first, second].map(({ deliveries }) => deliveries.findLast(({ node }) => node === client)?.index);
  let passedOn = `delivered ${order}`;
  let title: Title | undefined;
  const hops: Transfer[] = [];
  for (let node = client; ; ) {
    const one = firstInputOf(graph, first, node, outputs[0]);
    const other = firstInputOf(graph, second, node, outputs[1]);
    if (one === undefined || other === undefined) return title;
    hops.push(one, other);
    const isWrittenFirst =
      one === other ? one.ids.indexOf(first.id) < one.ids.indexOf(second.id) : one.index < other.index;
    const isReadFirst = one.readIndex === other.readIndex ? isWrittenFirst : one.readIndex < other.readIndex;
    const read = (text: string) => clause(`${nameOf(node)} read ${text}`, one.readIndex, other.readIndex);
    const output = clause(passedOn, ...outputs);
    // A client that shows a list may load its history newest first, so reading in reverse order is not a swap.
    const step = graph.showsList(node) ? undefined : 'swapped';
    if (!isReadFirst) return { step, node, peer: title?.peer ?? one.from, hops, clauses: [read(reverse), output] };
    if (one.from !== other.from) {
      const sources = `${first.id} from ${nameOf(one.from)} before ${second.id} from ${nameOf(other.from)}`;
      return { node, peer: title?.peer, hops, clauses: [read(sources), output] };
    }
    const place = { node: one.from, peer: node, hops };
    const sent = (text: string) => clause(`${nameOf(one.from)} sent ${text}`, one.index, other.index);
    if (!isWrittenFirst) {
      const ways = one.connection === undefined ? '' : ' on two connections';
      return { ...place, step: 'raced', clauses: [sent(reverse + ways), read('them in the other order')] };
    }
    passedOn = `sent ${order} to ${nameOf(node)}`;
    outputs = [one.index, other.index];
    title = { ...place, clauses: [sent(`${order} to ${nameOf(node)}`)] };
    node = one.from;
    if (node !== first.sender || node !== second.sender || first.sentIndex < second.sentIndex) continue;
    const asked = clause(`${nameOf(node)} was asked to send ${reverse}`, first.sentIndex, second.sentIndex);
    return { ...place, step: 'swapped', clauses: [asked, clause('sent them in the other order', ...outputs)] };
  }
}

/**
 * Returns the read that determined the message's place in a node's order. For a client, that is its last read of the
 * message. For a server, take the peer that sent it the message most recently, and return the first read from that
 * peer.
 */
function firstInputOf(graph: HopGraph, path: MessagePath, node: NodeId, outputIndex = 0): ReadHop | undefined {
  const inputs = inputsOf(graph, path, node, outputIndex);
  const last = inputs.at(-1);
  return graph.isClient(node) ? last : inputs.find(({ from }) => from === last?.from);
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
