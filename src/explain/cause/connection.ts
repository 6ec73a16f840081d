/** Explains why a message did not get from the node that has it to the next node on its route. */
import { lastOf } from '../../base/lists.ts';
import type { NodeId } from '../../contract/index.ts';
import { packetOf } from '../../simulator/index.ts';
import { writesOf } from '../graph/acts.ts';
import {
  answersTo,
  carriesMessage,
  endOfConnection,
  endOfResponse,
  openingOf,
  queriesOf,
  requestsOf,
  retransmissionOf,
} from '../graph/connections.ts';
import type { HopGraph } from '../graph/hop-graph.ts';
import { textCountIn } from '../graph/routes.ts';
import type { MessageSubject } from '../subject.ts';
import { formatTime } from '../trace/describe.ts';
import { promptUs, quoteTransfer, shapeOf, textOf } from '../trace/transfer-text.ts';
import type { Transfer } from '../trace/transfers.ts';
import type { Cause } from './cause.ts';
import { describeEnding } from './holders.ts';

/** The second half of a sentence about a message that `waiter` lacks. */
export type Wait = Omit<Cause, 'hops'>;

/**
 * Returns the requests with which `waiter` asks for messages, such as its polls or subscriptions. They resemble the
 * request that brought the first message on the connection of `example`.
 */
export function subscriptionsOf({ graph, endIndex }: MessageSubject, waiter: NodeId, example: Transfer) {
  const isOnConnection = ({ connection }: Transfer) => connection === example.connection;
  const first = writesOf(graph, example.from, 0, example.index).find(
    (each) => isOnConnection(each) && carriesMessage(graph, each),
  );
  const model = queriesOf(graph, example.to, 0, (first ?? example).index).findLast(isOnConnection);
  if (model === undefined) return [];
  const wordsOf = (request: Transfer): readonly string[] => shapeOf(textOf(graph, request)).match(/[a-z]+/gi) ?? [];
  const words = wordsOf(model);
  const isJson = textOf(graph, model).startsWith('{');
  // Later words may differ, because a request after a reconnect has a cursor. In JSON, the first word is only a key.
  const start = ` ${words.slice(0, isJson ? 2 : 1).join(' ')} `;
  const isAlike = (request: Transfer) => {
    const own = wordsOf(request);
    const { length: shared } = words.filter((word) => own.includes(word));
    // One write may have a subscription and a retried message.
    if (carriesMessage(graph, request)) return shared === words.length;
    return ` ${own.join(' ')} `.includes(start) && (!isJson || 2 * shared > words.length);
  };
  return requestsOf(graph, waiter, 0, endIndex)
    .filter(({ to }) => graph.programOf(to) === graph.programOf(model.to))
    .filter(isAlike);
}

/** Explains that nothing can arrive in answer to the request. Returns undefined if its connection is usable. */
export function brokenWait(subject: MessageSubject, request: Transfer): Wait | undefined {
  const { graph, endIndex } = subject;
  const { from, to, index } = request;
  const waiter = graph.nameOf(from);
  const quote = quoteTransfer(graph, request);
  const place = { node: from, peer: to, writeIndex: index };
  const responseEnd = endOfResponse(graph, request, endIndex);
  const end = endOfConnection(graph, request, from, endIndex);
  const closeIndex = responseEnd ?? end?.index;
  if (closeIndex !== undefined && hasReceivedSince(subject, request, closeIndex)) return undefined;
  if (responseEnd === undefined && end?.isDead) {
    const reason = `${graph.nameOf(to)} ${describeClose(graph, end.index)} at ${formatTime(graph.timeOf(end.index))}`;
    const isSilent = writesOf(graph, from, end.index, endIndex).every((each) => each.connection !== request.connection);
    return {
      ...place,
      step: 'dead-connection',
      text: `${waiter} waits on a dead connection, on which it last asked for ${quote}: ${reason}`,
      fix: isSilent ? `Let ${waiter} send heartbeats on that connection, and catch up after a reconnect` : undefined,
      shows: [openingOf(graph, request), index, answersTo(graph, request, endIndex).at(-1)?.index, end.index],
    };
  }
  if (closeIndex === undefined) {
    const retransmission = request.readIndex === undefined ? retransmissionOf(graph, request, endIndex) : undefined;
    const text = `TCP is still retransmitting ${waiter}'s request ${quote}`;
    return retransmission
      ? { node: from, peer: to, step: 'retransmitting', text, shows: [index, retransmission] }
      : undefined;
  }
  const what = responseEnd === undefined ? 'the connection with' : 'the response to';
  const ending = `${what} ${waiter}'s ${quote} ended at ${formatTime(graph.timeOf(closeIndex))}`;
  const next = isRefused(graph, request, closeIndex, endIndex) ? 'could not reconnect' : 'did not ask again';
  return { ...place, step: 'not-reopened', text: `${ending}, and ${waiter} ${next}`, shows: [index, closeIndex] };
}

/** Whether the target has since got a newer message. Then the sender of the request has another way to get messages. */
function hasReceivedSince({ graph, path, target, endIndex }: MessageSubject, request: Transfer, sinceIndex: number) {
  const isArrival = ({ from, to, index, readIndex = endIndex }: Transfer) =>
    to === request.from &&
    graph.programOf(from) === graph.programOf(request.to) &&
    index > sinceIndex &&
    readIndex < endIndex;
  return [...graph.paths.values()].some(
    ({ sentIndex, sender, hops, deliveries }) =>
      sentIndex > path.sentIndex &&
      sender !== target &&
      hops.some(isArrival) &&
      deliveries.some(({ node, index }) => node === target && index < endIndex),
  );
}

function describeClose(graph: HopGraph, index: number): string {
  const { what } = graph.at(index);
  if (what === 'reset') return 'had its end reset';
  return what === 'socket' ? 'closed its end' : describeEnding(graph, index);
}

/** Whether the sender of the request has tried to open a connection since, and no attempt has succeeded. */
function isRefused(graph: HopGraph, { from, to }: Transfer, fromIndex: number, endIndex: number): boolean {
  const later = graph.indicesOf(graph.processOf(from), fromIndex, endIndex).map((index) => graph.at(index));
  const toPeer = later.filter(({ other }) => graph.programOf(other) === graph.programOf(to));
  const kinds = toPeer.map((entry) => packetOf(entry)?.kind);
  return kinds.includes('syn') && !kinds.includes('syn-ack');
}

/** Says what became of the requests of a node that lacks a message. Its peer has had the message since `sinceIndex`. */
export function waitOf(subject: MessageSubject, requests: readonly Transfer[], sinceIndex: number): Wait | undefined {
  const { graph, endIndex } = subject;
  if (requests.length === 0) return undefined;
  const last = lastOf(requests);
  const hasWorked = (request: Transfer) =>
    answersTo(graph, request, endIndex).some((each) => each.index > sinceIndex && carriesMessage(graph, each));
  const isLater = ({ readIndex = 0 }: Transfer) => readIndex > sinceIndex;
  const later = requests.find((each) => isLater(each) && answersTo(graph, each, endIndex).length > 0);
  const broken = requests.some(hasWorked) ? undefined : brokenWait(subject, last);
  if (broken !== undefined && (later === undefined || broken.step !== 'not-reopened')) return broken;
  const earlier = requests.findLast((each) => !isLater(each) && each.index < (later?.index ?? endIndex));
  const request = later ?? earlier ?? last;
  const waiter = graph.nameOf(request.from);
  const quote = quoteTransfer(graph, request);
  const place = { node: request.to, peer: request.from };
  const [answer] = answersTo(graph, request, endIndex);
  if (later === undefined && endOfConnection(graph, request, request.from, endIndex) && !hasWorked(request))
    return undefined;
  if (later === undefined) {
    const text = `it was not sent to ${waiter}, which had asked for ${quote}`;
    return { ...place, step: 'not-sent', text, shows: [request.index] };
  }
  if (isInAnswer(subject, request)) return undefined;
  const isStream = earlier !== undefined && endOfResponse(graph, earlier, later.index) === undefined;
  const close = isStream ? endOfConnection(graph, earlier, earlier.from, later.index) : undefined;
  const asked = `${waiter} asked ${graph.nameOf(request.to)} for ${quote}${close ? ' after a reconnect' : ''}`;
  const shows = [close?.index, request.index, answer?.index];
  return { ...place, step: 'not-answered', text: `${asked}, and the answer lacks it`, shows };
}

/** An answer may take several writes, and the finding may occur between them. */
function isInAnswer({ graph, path }: MessageSubject, request: Transfer): boolean {
  const answers = answersTo(graph, request, graph.entries.length);
  const untilUs = graph.timeOf(answers[0]?.index ?? request.index) + promptUs;
  return answers.some((each) => graph.timeOf(each.index) <= untilUs && textCountIn(graph, path, each) > 0);
}

const lossPhrases: Readonly<Record<string, string>> = {
  cut: 'a partition dropped that packet',
  down: 'that packet arrived while its receiver was down',
  'sender-down': 'that packet was lost in the crash of its sender',
};

/** Explains a write or a packet with the message that its receiver has not read. */
export function unreadCause(subject: MessageSubject, hop: Transfer): Cause {
  const { graph, path, endIndex } = subject;
  const { from, to, index, connection, faults } = hop;
  const receiver = graph.nameOf(to);
  const sent = `${graph.nameOf(from)} sent ${path.id} to ${receiver}`;
  const place = { step: 'not-read', node: from, peer: to, hops: [hop], shows: [index] } as const;
  const lossIndex = faults.find((each) => ['lost', 'corrupt'].includes(graph.at(each).what));
  if (lossIndex !== undefined) {
    const { what, name = '' } = graph.at(lossIndex);
    const loss = lossPhrases[name] ?? `the network ${what === 'lost' ? 'dropped' : 'corrupted'} that packet`;
    return { ...place, text: `${sent}, but ${loss}`, shows: [index, lossIndex] };
  }
  const end = connection === undefined ? undefined : endOfConnection(graph, hop, to, endIndex);
  if (end === undefined) {
    const retransmission = retransmissionOf(graph, hop, endIndex);
    if (retransmission === undefined) return { ...place, text: `${sent}, which had not read it yet` };
    const text = `${sent}, but TCP is still retransmitting on that connection`;
    return { ...place, step: 'retransmitting', text, shows: [index, retransmission] };
  }
  const ended = `${sent}, but their connection ended before ${receiver} read it`;
  const requests = hop.isRequest ? [] : subscriptionsOf(subject, to, hop);
  const wait = waitOf(subject, requests, Math.max(index, end.index));
  if (wait?.step === 'dead-connection' || wait?.step === 'not-reopened')
    return { ...wait, hops: [hop], text: `${sent}, but ${wait.text}` };
  if (wait?.step !== 'not-answered')
    return { ...place, text: `${ended}, and it was not sent again`, shows: [index, end.index] };
  return { ...place, text: `${ended}. Then ${wait.text}`, shows: [index, end.index, ...wait.shows] };
}
