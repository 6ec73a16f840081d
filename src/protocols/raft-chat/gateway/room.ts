/**
 * A room at a gateway: its newest messages, and the members connected here. Each member has one cursor, for catching up
 * and for live messages alike. The gateway sends pages from there, at most a window ahead of what the client has
 * acknowledged. A slow client misses nothing and delays nobody. Messages that the gateway does not have are fetched
 * from a replica, once for all members.
 */
import { messageOf } from '../../../contract/bytes/index.ts';
import type { Host, Message, NodeId, RoomId } from '../../../contract/index.ts';
import type { Member } from '../state/entry.ts';
import type { DeliveryRules } from '../state/rules.ts';
import type { Settings } from '../state/settings.ts';
import type { PacketOf, Page, RaftChatPacket } from '../wire/packets.ts';
import type { GatewayConnection, GatewayIdAndEpoch } from './clients.ts';

/** A member that is connected here, and how far it has got. */
interface Subscriber {
  readonly connection: GatewayConnection;
  /** Identifies the client's membership: a later join has a higher number. It began after position `since`. */
  readonly joinNumber: number;
  readonly since: number;
  /** The client has delivered up to here. */
  acknowledged: number;
  /** Sent up to here. Invariant: acknowledged <= sent. */
  sent: number;
  /** The value of `sent` at the client's previous hello. */
  sentAtHello: number;
}

interface LatestPage {
  /** The limit that the page was made with. It may hold fewer messages. */
  readonly limit: number;
  readonly packet: PacketOf<'page'>;
}

/** Fetched pages that are kept for other members who are as far behind. */
const maxFetchedPages = 8;

export interface GatewayRoomOptions {
  readonly host: Host<RaftChatPacket>;
  readonly settings: Settings;
  readonly rules: DeliveryRules;
  readonly room: RoomId;
  readonly gatewayIdAndEpoch: GatewayIdAndEpoch;
  readonly requestPage: (packet: PacketOf<'fetch'>) => void;
}

export class GatewayRoom {
  readonly #options: GatewayRoomOptions;
  readonly #subscribers = new Map<NodeId, Subscriber>();
  /** Positions of the room's newest message, and of the oldest that the replicas keep. */
  #head = 0;
  #oldest = 1;
  /** The messages up to `#head`. At twice the setting `cache`, the older half is dropped. */
  #newestMessages: Message[] = [];
  #fetchedPages: Pick<Page, 'from' | 'items'>[] = [];
  /** Time of the last request for each page, by first position, oldest first. */
  readonly #requestedPages = new Map<number, number>();
  /** Requested pages that have not arrived. */
  readonly #pendingPages = new Set<number>();
  /** The last page that was sent. Most members need the same one, so it is built once. */
  #latestPage: LatestPage | undefined;

  constructor(options: GatewayRoomOptions) {
    this.#options = options;
  }

  state() {
    return { head: this.#head, members: this.#subscribers.size };
  }

  /** Whether no member is connected here. */
  get isIdle(): boolean {
    return this.#subscribers.size === 0;
  }

  /** Forgets the room, but keeps the cursors of its members in case the gateway opens the room again. */
  close(): void {
    const { room } = this.#options;
    for (const { acknowledged: position, connection, joinNumber } of this.#subscribers.values()) {
      const others = connection.cursors.filter((known) => known.room !== room);
      connection.cursors = [...others, { room, joinNumber, position }];
      connection.rooms = connection.rooms.filter((name) => name !== room);
    }
    this.#subscribers.clear();
  }

  advanceHead(head: number): void {
    if (head <= this.#head) return;
    this.#head = head;
    this.#newestMessages = [];
  }

  addMessage(position: number, bytes: Uint8Array): void {
    if (position <= this.#head) return;
    if (position > this.#head + 1) this.#newestMessages = [];
    this.#head = position;
    this.#newestMessages.push(messageOf(bytes));
    const { cache } = this.#options.settings;
    if (this.#newestMessages.length > 2 * cache) this.#newestMessages = this.#newestMessages.slice(-cache);
  }

  /** Ignores a membership that is known, or older than the known one. */
  addMember(connection: GatewayConnection, { joinNumber, since }: Member): void {
    const { room } = this.#options;
    const known = this.#subscribers.get(connection.client);
    if (known?.connection === connection && known.joinNumber >= joinNumber) return;
    const cursor = connection.cursorIn(room);
    const from = cursor?.joinNumber === joinNumber ? cursor.position : since;
    const subscriber = { connection, joinNumber, since, acknowledged: from, sent: from, sentAtHello: from };
    this.#subscribers.set(connection.client, subscriber);
    if (!connection.rooms.includes(room)) connection.rooms = connection.rooms.concat(room);
  }

  /** Ends the membership unless its join number is higher than `joinNumber`. */
  removeMember(client: NodeId, joinNumber = Number.POSITIVE_INFINITY): void {
    const subscriber = this.#subscribers.get(client);
    if (subscriber === undefined || subscriber.joinNumber > joinNumber) return;
    this.#subscribers.delete(client);
    subscriber.connection.rooms = subscriber.connection.rooms.filter((name) => name !== this.#options.room);
  }

  /** `needsRetransmission`: the client misses messages after `cursor`. */
  acknowledge(client: NodeId, joinNumber: number, cursor: number, needsRetransmission: boolean): void {
    const subscriber = this.#subscribers.get(client);
    if (subscriber?.joinNumber !== joinNumber) return;
    advanceCursor(subscriber, cursor);
    if (needsRetransmission) subscriber.sent = subscriber.acknowledged;
    this.#sendPagesTo(subscriber);
  }

  /**
   * Handles a client's hello. Messages that were sent before its previous hello and are still unacknowledged count as
   * lost, and are retransmitted.
   */
  resume(connection: GatewayConnection): void {
    const subscriber = this.#subscribers.get(connection.client);
    if (subscriber === undefined) return;
    const cursor = connection.cursorIn(this.#options.room);
    if (cursor?.joinNumber === subscriber.joinNumber) advanceCursor(subscriber, cursor.position);
    if (subscriber.acknowledged < subscriber.sentAtHello) subscriber.sent = subscriber.acknowledged;
    this.#sendPagesTo(subscriber);
    subscriber.sentAtHello = subscriber.sent;
  }

  addFetched(packet: PacketOf<'fetchResponse'>): void {
    const { from, items, oldest } = packet;
    // The replica has no new messages. Asking again at once would not change that.
    if (items.length === 0 && oldest <= this.#oldest) return;
    for (const asked of this.#pendingPages) {
      if (asked <= from && from <= Math.max(asked, oldest)) this.#pendingPages.delete(asked);
    }
    this.#oldest = Math.max(this.#oldest, oldest);
    this.#options.host.observe.sometimes('page-fetched');
    if (items.length > 0)
      this.#fetchedPages = [...this.#fetchedPages.slice(1 - maxFetchedPages), { from, items: items.map(messageOf) }];
    this.sendPages();
  }

  /** Sends each member its next pages. */
  sendPages(): void {
    for (const subscriber of this.#subscribers.values()) this.#sendPagesTo(subscriber);
  }

  #sendPagesTo(subscriber: Subscriber): void {
    const { host, settings, room, rules } = this.#options;
    const { page: pageSize, window } = settings;
    while (subscriber.sent < this.#head) {
      const from = Math.max(subscriber.sent + 1, this.#oldest);
      const inFlight = from - 1 - Math.max(subscriber.acknowledged, this.#oldest - 1);
      const limit = Math.min(pageSize, window - inFlight, this.#head + 1 - from);
      if (limit <= 0) {
        // The window is full. A correct `resumePoint` keeps the cursor; a mutant's skips messages.
        advanceCursor(subscriber, rules.resumePoint(subscriber.acknowledged, this.#head));
        return;
      }
      const packet = this.#pageFor(subscriber, from, limit);
      if (packet === undefined) {
        this.#fetch(from, from + window - inFlight - 1);
        return;
      }
      subscriber.sent = from + packet.page.items.length - 1;
      // The page says which of the client's requests are committed. Mark that as reported.
      subscriber.connection.takeProgress(room);
      host.send(subscriber.connection.client, packet);
    }
  }

  /** At least one message from this position on; undefined if they have to be fetched. */
  #messagesFrom(from: number, limit: number): readonly Message[] | undefined {
    const first = this.#head - this.#newestMessages.length + 1;
    if (from >= first) return this.#newestMessages.slice(from - first, from - first + limit);
    const page = this.#fetchedPages.find((page) => page.from <= from && from < page.from + page.items.length);
    return page?.items.slice(from - page.from, from - page.from + limit);
  }

  /**
   * Requests the page at `first` unless it is pending, and the pages after it up to `last` unless they were
   * requested lately. The time limit matters: few pages are kept, and without it each answer could trigger a
   * new request, for ever.
   */
  #fetch(first: number, last: number): void {
    const { requestPage, host, settings, room, rules } = this.#options;
    const nowUs = host.monotonicUs();
    for (const [from, requestedUs] of this.#requestedPages) {
      if (nowUs - requestedUs < settings.retryUs) break;
      this.#requestedPages.delete(from);
      this.#pendingPages.delete(from);
    }
    for (let from = first; from <= Math.min(last, this.#head); from += settings.page) {
      if (this.#pendingPages.has(from)) continue;
      if (from > first && !rules.mayPrefetch(this.#requestedPages.has(from))) continue;
      this.#requestedPages.delete(from);
      this.#requestedPages.set(from, nowUs);
      this.#pendingPages.add(from);
      requestPage({ kind: 'fetch', room, from, limit: settings.page });
    }
  }

  /** Undefined if the messages have to be fetched. */
  #pageFor({ connection, joinNumber, since }: Subscriber, from: number, limit: number): PacketOf<'page'> | undefined {
    const { room, gatewayIdAndEpoch } = this.#options;
    const { gatewayId, connectionEpoch } = gatewayIdAndEpoch;
    // A page also tells the client how many of its own requests are committed.
    const progress = connection.progressIn(room);
    const latest = this.#latestPage;
    if (
      latest?.limit === limit &&
      latest.packet.connectionEpoch === connectionEpoch &&
      latest.packet.progress === progress
    ) {
      const { page } = latest.packet;
      const isCurrent = page.head === this.#head && page.oldest === this.#oldest;
      if (page.from === from && page.joinNumber === joinNumber && isCurrent) return latest.packet;
    }
    const items = this.#messagesFrom(from, limit);
    if (items === undefined) return undefined;
    const page = { room, joinNumber, since, from, items, head: this.#head, oldest: this.#oldest };
    const packet = { kind: 'page', gatewayId, connectionEpoch, page, progress } as const;
    this.#latestPage = { limit, packet };
    return packet;
  }
}

function advanceCursor(subscriber: Subscriber, cursor: number): void {
  subscriber.acknowledged = Math.max(subscriber.acknowledged, cursor);
  subscriber.sent = Math.max(subscriber.sent, subscriber.acknowledged);
}
