/**
 * The TCP connections of clients, as a trace shows them. An exchange is one HTTP request with its response. For any
 * other protocol, and after an upgrade to WebSocket, it lasts as long as the connection.
 */
import type { Message, NodeId } from '../../contract/index.ts';
import { getOrCreate } from '../../contract/maps.ts';
import { entriesAbout, isSegment, isTcpPacket, messageFinder, type Segment, segmentOf } from '../../run/mentions.ts';
import { packetOf, type TraceEntry } from '../../simulator/index.ts';
import { type Delivery, isDelivery, messageOf } from './deliveries.ts';
import type { TracedFailure } from './types.ts';

/** The contiguous bytes that one side sends on a connection in one event. Retransmissions are no part of a write. */
export interface Write {
  /** The sending of the first segment. */
  readonly entry: TraceEntry;
  readonly segments: Segment[];
}

export interface Exchange {
  readonly connection: string;
  readonly client: NodeId;
  /** The writes of the client. */
  readonly requests: Write[];
  /** The writes of the server. */
  readonly responses: Write[];
}

const httpRequestLine = /^[A-Z]+ \S+ HTTP\/1\.[01]\r\n/;

export class Connections {
  /** In order of their starts. */
  readonly exchanges: Exchange[] = [];
  readonly #entries: readonly TraceEntry[];
  readonly #connections = new Map<string, { readonly client: NodeId; readonly number: number }>();
  readonly #messagesIn: (bytes: Uint8Array) => readonly Message[];

  constructor({ entries, isClient }: TracedFailure) {
    this.#entries = entries;
    this.#messagesIn = messageFinder(entries);
    const counts = new Map<NodeId, number>();
    const sentBytes = new Map<string, number>();
    const current = new Map<string, Exchange>();
    for (const entry of entries) {
      const { what, node, detail } = entry;
      if (what !== 'send' || !isTcpPacket(detail)) continue;
      const { connection } = detail;
      if (!this.#connections.has(connection) && isClient(node) && detail.kind === 'syn') {
        counts.set(node, (counts.get(node) ?? 0) + 1);
        this.#connections.set(connection, { client: node, number: counts.get(node)! });
      }
      const client = this.clientOf(connection);
      const side = `${node} ${connection}`;
      if (client === undefined || !isSegment(detail) || detail.sequence < (sentBytes.get(side) ?? 0)) continue;
      sentBytes.set(side, detail.sequence + detail.bytes.length);
      if (node === client && httpRequestLine.test(latin1(detail.bytes))) current.delete(connection);
      const exchange = getOrCreate(current, connection, () => this.#begin(connection, client));
      const writes = node === client ? exchange.requests : exchange.responses;
      if (writes.at(-1)?.entry.event === entry.event) writes.at(-1)!.segments.push(detail);
      else writes.push({ entry, segments: [detail] });
    }
  }

  #begin(connection: string, client: NodeId): Exchange {
    const exchange = { connection, client, requests: [], responses: [] };
    this.exchanges.push(exchange);
    return exchange;
  }

  /** Undefined for a connection between servers. */
  clientOf(connection: string | undefined): NodeId | undefined {
    return this.#connections.get(connection ?? '')?.client;
  }

  /** Each client counts the connections that it opens, from 1. */
  numberOf(connection: string): number | undefined {
    return this.#connections.get(connection)?.number;
  }

  /** The segment in which a client got the message that it delivers to its application. */
  segmentCarrying(delivery: Delivery): TraceEntry | undefined {
    const { id } = messageOf(delivery);
    const ofClient = this.#entries.filter(({ node }) => node === delivery.node);
    const received = ofClient.filter(({ what, detail }) => what === 'receive' && isSegment(detail));
    const copies = entriesAbout(received, id);
    // The id cannot be found in compressed bytes.
    if (copies.length === 0) return received.find(({ event }) => event === delivery.event);
    const deliveries = ofClient
      .slice(ofClient.indexOf(delivery))
      .filter((each) => isDelivery(each) && messageOf(each).id === id);
    // Several segments may carry the message, and a client may read them late. So match backwards: each delivery takes
    // the latest segment that arrived before the segment of the next delivery.
    return deliveries.reduceRight<TraceEntry | undefined>((next, { event }) => {
      const arrived = copies.filter((copy) => copy.event <= event);
      if (arrived.at(-1)?.event === event) return arrived.at(-1);
      const canMatch = (copy: TraceEntry) => copy.event < (next?.event ?? event) && !this.#isConfirmation(copy);
      return arrived.findLast(canMatch) ?? arrived.at(-1);
    }, undefined);
  }

  #isConfirmation(segment: TraceEntry): boolean {
    const origin = this.responseWith(segment);
    return origin !== undefined && this.isMessageUpload(origin.exchange);
  }

  /** The exchange and the write that a segment of a server belongs to. */
  responseWith(packet: TraceEntry): { readonly exchange: Exchange; readonly response: Write } | undefined {
    const segment = segmentOf(packet);
    if (segment === undefined) return undefined;
    const { connection, sequence } = segment;
    const isBefore = ({ segments }: Write) => segments[0]!.sequence <= sequence;
    const exchange = this.exchanges.findLast((each) => each.connection === connection && each.responses.some(isBefore));
    return exchange && { exchange, response: exchange.responses.findLast(isBefore)! };
  }

  /** The messages of the workload in the writes, in order. */
  messagesIn(writes: readonly Write[]): readonly Message[] {
    return [...new Set(writes.flatMap((write) => this.#messagesIn(bytesOf([write]))))];
  }

  /** The first exchange on the connection of a packet. */
  firstExchange(packet: TraceEntry): Exchange | undefined {
    return this.exchanges.find(({ connection }) => connection === connectionOf(packet));
  }

  startsWithMessageUpload(packet: TraceEntry): boolean {
    const exchange = this.firstExchange(packet);
    return exchange !== undefined && this.isMessageUpload(exchange);
  }

  /** Whether the exchange is an HTTP request that sends a message. Its response is a confirmation. */
  isMessageUpload({ requests }: Exchange): boolean {
    const start = latin1(bytesOf(requests.slice(0, 1)));
    return httpRequestLine.test(start) && !start.startsWith('GET ') && this.messagesIn(requests).length > 0;
  }
}

/** The TCP connection of a packet. */
export function connectionOf(entry: TraceEntry): string | undefined {
  const packet = packetOf(entry);
  return packet !== undefined && isTcpPacket(packet) ? packet.connection : undefined;
}

/** Whether a segment has the first bytes that its sender writes to the connection. */
export function opensStream(entry: TraceEntry): boolean {
  return segmentOf(entry)?.sequence === 0;
}

export function bytesOf(writes: readonly Write[]): Uint8Array {
  return Buffer.concat(writes.flatMap(({ segments }) => segments.map(({ bytes }) => bytes)));
}

function latin1(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('latin1');
}
