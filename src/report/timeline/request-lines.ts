/**
 * What a client asked for, and what the server answered: the poll or the reconnect that skipped or repeated a message.
 * A wrong cursor shows only there. Requests are found by their place on a TCP connection, not by their content.
 */

import type { NodeId } from '../../contract/index.ts';
import { entriesAbout, isSegment } from '../../run/mentions.ts';
import type { TraceEntry } from '../../simulator/index.ts';
import { type Connections, type Exchange, opensStream, type Write } from './connections.ts';
import { type Delivery, isDelivery, messageOf, positionOf } from './deliveries.ts';
import { isTcpAccept } from './fault-lines.ts';
import { isMessageMissing, type Line, nodesWithViolation, type TracedFailure } from './types.ts';
import { describeWrites } from './write-text.ts';

/** A new connection often has two requests: a handshake, and a subscription with the cursor. */
const openingRequests = 2;

/** Summaries of heartbeats and acknowledgements, which ask for nothing. */
const routineWrite = /^(WebSocket )?(p[io]ng(req|resp)?|pub(ack|rec|rel|comp) #\d+)$/i;

const maxListedMessages = 4;

export class RequestLines {
  readonly #failure: TracedFailure;
  readonly #connections: Connections;
  /** The event in which the message of the finding was sent. */
  readonly #sentEvent: number;

  constructor(failure: TracedFailure, connections: Connections, messageLines: readonly Line[]) {
    this.#failure = failure;
    this.#connections = connections;
    this.#sentEvent = Math.min(...messageLines.map(({ entry }) => entry.event));
  }

  /**
   * The requests and responses that explain the lines. A returned line replaces a given one of the same entry.
   * `violating` is the entry at which the guarantee broke, if there is one.
   */
  explain(lines: readonly Line[], violating: TraceEntry | undefined): readonly Line[] {
    const { finding } = this.#failure;
    const entries = lines.map(({ entry }) => entry);
    const isRepeated = ({ node }: Delivery) => finding.kind === 'duplicated' && node === finding.nodes[0];
    return [
      ...entries.filter(isTcpAccept).flatMap((accept) => this.#openingRequestLines(accept)),
      ...(isMessageMissing(this.#failure) ? entries.flatMap((entry) => this.#confirmation(entry)) : []),
      ...entries
        .filter(isDelivery)
        .filter(isRepeated)
        .flatMap((delivery) => this.#pollLines(delivery)),
      ...(violating === undefined ? nodesWithViolation(this.#failure).flatMap((node) => this.#lastPoll(node)) : []),
      ...(violating !== undefined && isDelivery(violating) ? this.#pollLinesWithCursor(violating) : []),
    ];
  }

  /** The requests of servers to a database or broker. The connections must be those that servers open. */
  explainServers(clientLines: readonly Line[]): readonly Line[] {
    return [...clientLines.flatMap(({ entry }) => this.#backendRequestLines(entry)), ...this.#serverPolls()];
  }

  /** The first request that a server makes to a database or a broker when it receives this request of a client. */
  #backendRequestLines(request: TraceEntry): readonly Line[] {
    const { entries, isClient } = this.#failure;
    if (!isClient(request.node) || request.event < this.#sentEvent) return [];
    const receipts = entries.filter(
      ({ what, node, cause }) => what === 'receive' && node === request.other && cause === request.event,
    );
    const caused = this.#connections.exchanges
      .filter(({ client }) => client === request.other)
      .flatMap((exchange) => this.#requestsOf(exchange))
      .find(({ entry }) => receipts.some(({ event }) => event === entry.event));
    return caused === undefined ? [] : [this.#requestLine(caused)];
  }

  /** If the affected client's server has never received the missing message, its own last poll may show why. */
  #serverPolls(): readonly Line[] {
    const { entries, finding } = this.#failure;
    if (finding.messageId === undefined || !(isMessageMissing(this.#failure) || finding.kind === 'stuck')) return [];
    const server = entries.findLast((entry) => entry.node === finding.nodes[0] && isTcpAccept(entry))?.other;
    const receipts = entriesAbout(entries, finding.messageId).filter(({ what }) => what === 'receive');
    const hasIt = receipts.some(({ node, other }) => node === server && !this.#failure.isClient(other));
    return server === undefined || hasIt ? [] : this.#lastPoll(server);
  }

  /** Also shows the client's last message before the poll. That message's position is usually the cursor. */
  #pollLinesWithCursor(delivery: Delivery): readonly Line[] {
    const { entries, nameOf } = this.#failure;
    const poll = this.#pollLines(delivery);
    const request = poll.findLast(({ entry }) => entry.node === delivery.node)?.entry;
    const earlier = entries.slice(0, request === undefined ? 0 : entries.indexOf(request));
    const previous = earlier.filter(isDelivery).findLast(({ node }) => node === delivery.node);
    if (previous === undefined || (previous.event < this.#sentEvent && positionOf(previous) === undefined)) return poll;
    const line = { entry: previous, text: `${nameOf(previous.node)} gets ${messageOf(previous).id}` };
    const mayHaveSkipped = isMessageMissing(this.#failure) && previous.event > this.#sentEvent;
    return [...(mayHaveSkipped ? this.#pollLines(previous) : []), line, ...poll];
  }

  /** The requests that led to a delivery, and the response, unless its earlier writes already carried a message. */
  #pollLines(delivery: Delivery): readonly Line[] {
    const segment = this.#connections.segmentCarrying(delivery);
    const { exchange, response } = (segment && this.#connections.responseWith(segment)) ?? {};
    if (exchange === undefined || response === undefined) return [];
    const requests = this.#requestsOf(exchange).filter(({ entry }) => entry.event < response.entry.event);
    const last = requests.at(-1);
    if (last === undefined) return [];
    const answer = exchange.responses.filter(
      ({ entry }) => entry.event > last.entry.event && entry.event <= response.entry.event,
    );
    const isFirstMessageOfAnswer = this.#connections.messagesIn(answer.slice(0, -1)).length === 0;
    const shown = [...requests.slice(0, openingRequests), last].filter(
      (request) => request.entry.event > this.#sentEvent || (request === last && isFirstMessageOfAnswer),
    );
    const requestLines = shown.map((write) => this.#requestLine(write));
    return [...requestLines, ...(isFirstMessageOfAnswer ? [this.#responseLine(answer)] : [])];
  }

  /** For a client that waits in vain: its last request, and the response to it. */
  #lastPoll(node: NodeId): readonly Line[] {
    const exchanges = this.#connections.exchanges.filter(({ client }) => client === node);
    const polls = exchanges.flatMap((exchange) => {
      const request = this.#requestsOf(exchange).at(-1);
      return request === undefined || request.entry.event < this.#sentEvent ? [] : { exchange, request };
    });
    const { exchange, request } = polls.sort((a, b) => a.request.entry.event - b.request.entry.event).at(-1) ?? {};
    if (exchange === undefined || request === undefined) return [];
    const response = exchange.responses.find(({ entry }) => entry.event > request.entry.event);
    return [this.#requestLine(request), ...(response === undefined ? [] : [this.#responseLine([response])])];
  }

  #openingRequestLines(accept: TraceEntry): readonly Line[] {
    const exchange = this.#connections.firstExchange(accept);
    const requests = exchange === undefined ? [] : this.#requestsOf(exchange);
    return requests.slice(0, openingRequests).map((write) => this.#requestLine(write));
  }

  /** The confirmation of a missing message often has the id that the server gave it. */
  #confirmation(entry: TraceEntry): readonly Line[] {
    if (entry.what !== 'send' || !isSegment(entry.detail)) return [];
    const { exchange, response } = this.#connections.responseWith(entry) ?? {};
    return response?.entry === entry && this.#connections.isMessageUpload(exchange!)
      ? [this.#responseLine([response])]
      : [];
  }

  /** The writes of a client that ask for something, and do not send a message. */
  #requestsOf(exchange: Exchange): readonly Write[] {
    if (this.#connections.isMessageUpload(exchange)) return [];
    return exchange.requests.filter(
      (write) => !routineWrite.test(write.segments[0]!.summary) && this.#connections.messagesIn([write]).length === 0,
    );
  }

  #requestLine(write: Write): Line {
    const { entry } = write;
    const [client, server] = [entry.node, entry.other].map(this.#failure.nameOf);
    const verb = opensStream(entry) ? `connects to ${server}` : `asks ${server}`;
    return { entry, text: `${client} ${verb}: ${describeWrites([write], [])}` };
  }

  #responseLine(writes: readonly Write[]): Line {
    const { entry } = writes.at(-1)!;
    const [server, client] = [entry.node, entry.other].map(this.#failure.nameOf);
    const messages = this.#connections.messagesIn(writes);
    const content = describeWrites(writes, messages);
    const ids = messages.map(({ id }) => id);
    const more = ids.length > maxListedMessages ? ` and ${ids.length - maxListedMessages} more` : '';
    const isVisible = ids.every((id) => content.includes(id));
    const list = isVisible ? '' : ` with ${ids.slice(0, maxListedMessages).join(', ')}${more}`;
    return { entry, text: `${server} answers ${client}${list}: ${content}` };
  }
}
