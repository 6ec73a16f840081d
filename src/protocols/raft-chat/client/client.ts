/**
 * A chat client. It is connected to one gateway at a time, and repeats its requests until they are committed. While its
 * user is offline, requests wait in memory. A durable client stores delivered messages on disk.
 */
import { messageOf } from '../../../contract/bytes/index.ts';
import type { Host, NodeId, Operation, Outcome, Process, RoomId } from '../../../contract/index.ts';
import type { ClientRequest } from '../state/entry.ts';
import type { DeliveryRules } from '../state/rules.ts';
import type { Settings } from '../state/settings.ts';
import type { Cursor, PacketOf, RaftChatPacket } from '../wire/packets.ts';
import { backoffUs, ClientConnection, type ConnectionOwner } from './connection.ts';
import { Outbox } from './outbox.ts';
import { ClientRooms } from './rooms.ts';
import { ClientStore } from './store.ts';

/** While the leader rejects requests as busy, the limit of the outbox (unanswered requests) is divided by this. */
const busyDivisor = 8;

/** The most pages to keep until the gateway accepts the connection. */
const maxEarlyPages = 4;
const noPages: readonly never[] = [];

export interface ClientOptions {
  readonly rules: DeliveryRules;
  readonly settings: Settings;
  readonly gateways: readonly NodeId[];
  readonly rooms: readonly RoomId[];
  /** Whether the client stores delivered messages on disk. */
  readonly isDurable: boolean;
  /** For a client without a disk: the last position that it has delivered in each room. */
  readonly cursors?: readonly Cursor[];
}

/** A simulation may have 100,000 clients, so rarely needed parts are created on first use. */
export class RaftChatClient implements Process<RaftChatPacket>, ConnectionOwner {
  readonly #host: Host<RaftChatPacket>;
  readonly #options: ClientOptions;
  readonly #nonce: number;
  readonly #connection: ClientConnection;
  readonly #rooms: ClientRooms;
  #reads: ClientReads | undefined;
  /** Created by the first request to the room. */
  #outboxes: Map<RoomId, Outbox> | undefined;
  /** Pages that arrived before the gateway's `helloResponse`. */
  #earlyPages: readonly PacketOf<'page'>[] = noPages;
  #isRetryScheduled = false;
  /** Retries since the last answer. */
  #retries = 0;
  /** Whether the user wants to be connected. */
  #isOnline = true;
  /** Whether the store was read. Always true for a client without one. */
  #isStoreOpen: boolean;
  #failure: string | undefined;

  constructor(host: Host<RaftChatPacket>, options: ClientOptions) {
    const { rules, settings, gateways, isDurable } = options;
    this.#host = host;
    this.#options = options;
    this.#isStoreOpen = !isDurable;
    this.#nonce = Math.floor(host.random('nonce') * 2 ** 31);
    this.#connection = new ClientConnection({ host, settings, gateways, nonce: this.#nonce, owner: this });
    this.#rooms = new ClientRooms({
      observe: host.observe,
      rules,
      // The most unacknowledged messages in flight to the client, per room.
      window: settings.window,
      connection: this.#connection,
    });
    if (!isDurable) {
      // `skipped`: ranges of messages that retention removed before the client got them.
      this.#rooms.restore(undefined, { cursors: options.cursors ?? [], skipped: [] });
      this.#connection.connect();
      return;
    }
    const onFailure = () => {
      this.#failure = 'it cannot store messages; check the disk, and start the client again';
    };
    ClientStore.open({ disk: host.disk, storeBytes: settings.storeBytes, onFailure }, (store, stored) => {
      this.#rooms.restore(store, stored);
      this.#isStoreOpen = true;
      if (this.#isOnline) this.#connection.connect();
    });
  }

  failure(): string | undefined {
    return this.#failure;
  }

  state() {
    return {
      connected: this.#connection.isUp,
      unacknowledged: [...(this.#outboxes?.values() ?? [])].flatMap((outbox) => outbox.pendingIds),
      cursors: this.#rooms.deliveredPositions(),
    };
  }

  cursors(): readonly Cursor[] {
    return this.#rooms.cursors();
  }

  connected(): void {
    this.#retries = 0;
    // A session may have expired during the outage.
    this.#outboxes?.forEach((outbox) => {
      outbox.renewSession();
    });
    this.#sendAll();
  }

  perform(operation: Operation): void {
    const { observe } = this.#host;
    switch (operation.kind) {
      case 'connect':
        this.#isOnline = true;
        if (this.#isStoreOpen) this.#connection.connect();
        break;
      case 'disconnect':
        this.#isOnline = false;
        this.#connection.disconnect();
        break;
      case 'broadcast': {
        const { room, message } = operation;
        const outbox = this.#outboxOf(room);
        const { outbox: outboxLimit } = this.#options.settings;
        observe.broadcast(room, message.id);
        if (outbox === undefined || outbox.isRoomDeleted)
          observe.outcome(room, message.id, 'rejected', 'there is no such room');
        else if (outbox.length >= (outbox.isBusy ? outboxLimit / busyDivisor : outboxLimit)) {
          // The message was never sent, so it cannot be committed.
          observe.outcome(room, message.id, 'rejected', `${outbox.length} others wait`);
        } else this.#addRequest({ kind: 'message', room, bytes: message.bytes });
        break;
      }
      case 'join':
      case 'leave':
        // Ignores the outbox limit, because there is no way to reject a join or leave.
        this.#addRequest(operation);
        break;
      case 'read':
        this.#reads ??= new ClientReads({ host: this.#host, nonce: this.#nonce, send: (packet) => this.#send(packet) });
        this.#reads.add(operation);
        break;
    }
  }

  receive(_from: NodeId, packet: RaftChatPacket): void {
    switch (packet.kind) {
      case 'page':
        if (this.#connection.accepts(packet)) this.#takePage(packet);
        else this.#earlyPages = [...this.#earlyPages.slice(1 - maxEarlyPages), packet];
        break;
      case 'helloResponse':
        this.#connection.onHelloResponse(packet);
        this.#takeEarlyPages();
        break;
      case 'sessionProgress':
        if (!this.#connection.isCurrentConnection(packet)) break;
        this.#connection.onGatewayHeard();
        this.#outboxes?.get(packet.progress.room)?.onProgress(packet.progress);
        this.#stopRetrying();
        break;
      case 'redirect':
        if (!this.#connection.isCurrentConnection(packet)) break;
        this.#host.observe.sometimes('client-redirected');
        this.#connection.onRedirect();
        break;
      case 'unknownSession':
        if (packet.nonce === this.#nonce) this.#outboxes?.get(packet.room)?.checkSession(packet.session);
        break;
      case 'roomDeleted':
        if (packet.nonce === this.#nonce) this.#outboxes?.get(packet.room)?.onRoomDeleted(packet);
        break;
      case 'busy':
        if (packet.nonce === this.#nonce) this.#outboxes?.get(packet.room)?.onBusy();
        break;
      case 'roomNotFound':
        if (packet.nonce === this.#nonce) this.#outboxes?.get(packet.room)?.onRoomNotFound();
        break;
      case 'sessionStatusResponse':
        if (packet.nonce === this.#nonce) this.#outboxes?.get(packet.room)?.onSessionStatus(packet);
        break;
      case 'readResponse':
        this.#retries = 0;
        this.#reads?.onResponse(packet);
        this.#stopRetrying();
        break;
    }
  }

  /** Takes the pages that overtook the `helloResponse`. Drops those that belong to an earlier connection. */
  #takeEarlyPages(): void {
    if (this.#earlyPages === noPages) return;
    const early = this.#earlyPages;
    this.#earlyPages = noPages;
    for (const packet of early) if (this.#connection.accepts(packet)) this.#takePage(packet);
  }

  #takePage({ page, progress }: PacketOf<'page'>): void {
    this.#retries = 0;
    if (progress !== undefined) this.#outboxes?.get(progress.room)?.onProgress(progress);
    if (this.#rooms.takePage(page)) {
      if (!this.#isRetryScheduled) this.#scheduleRetry();
    } else if (progress !== undefined) this.#stopRetrying();
  }

  /** Undefined if there is no such room. */
  #outboxOf(room: RoomId): Outbox | undefined {
    const known = this.#outboxes?.get(room);
    if (known !== undefined) return known;
    // A room that was created again is called `general~2`.
    if (!this.#options.rooms.includes(room.replace(/~\d+$/, ''))) return undefined;
    const { rules, settings } = this.#options;
    const outbox = new Outbox({
      host: this.#host,
      rules,
      nonce: this.#nonce,
      room,
      maxPerPacket: settings.requestsPerPacket,
      send: (packet) => this.#send(packet),
      onOutcome: (request, outcome, reason) => this.#reportOutcome(request, outcome, reason),
    });
    this.#outboxes ??= new Map();
    this.#outboxes.set(room, outbox);
    return outbox;
  }

  #addRequest(request: ClientRequest): void {
    const { room } = request;
    const outbox = this.#outboxOf(room);
    const position = this.#rooms.lastKnownPosition(room);
    // A session expires after `settings.sessions` requests of other clients.
    const isIdle = outbox !== undefined && position - outbox.positionAtLastRequest >= this.#options.settings.sessions;
    if (this.#options.rules.mayHaveExpired(isIdle, this.#rooms.isFollowing(room))) outbox?.renewSession();
    outbox?.add(request, position);
  }

  #reportOutcome(request: ClientRequest, outcome: Outcome, reason?: string): void {
    this.#retries = 0;
    if (request.kind === 'leave') this.#rooms.markLeft(request.room);
    if (request.kind === 'join' && outcome === 'acknowledged') this.#rooms.markJoined(request.room);
    if (request.kind !== 'message') return;
    this.#host.observe.outcome(request.room, messageOf(request.bytes).id, outcome, reason);
  }

  #sendAll(): void {
    this.#outboxes?.forEach((outbox) => {
      outbox.send();
    });
    this.#reads?.sendOldest();
  }

  /** Sends a request, and repeats it if there is no answer. */
  #send(packet: RaftChatPacket): void {
    if (!this.#connection.isUp) return;
    this.#connection.send(packet);
    if (!this.#isRetryScheduled) this.#scheduleRetry();
  }

  get #hasRequests(): boolean {
    return this.#outboxes !== undefined && [...this.#outboxes.values()].some((outbox) => outbox.length > 0);
  }

  /** Cancels the retry if no answer is pending, so that the next request gets a full timeout. */
  #stopRetrying(): void {
    if (!this.#isRetryScheduled || this.#hasRequests || this.#reads?.isWaiting || this.#rooms.isBehind) return;
    this.#isRetryScheduled = false;
    this.#host.clearTimer('retry');
  }

  #scheduleRetry(): void {
    this.#isRetryScheduled = true;
    this.#host.setTimer('retry', backoffUs(this.#host, this.#options.settings.retryUs, this.#retries), () => {
      this.#isRetryScheduled = false;
      this.#retries++;
      if (!this.#connection.isUp) return;
      // The gateway may have restarted, and not know the client any more.
      if (this.#hasRequests) this.#connection.hello();
      this.#sendAll();
      this.#rooms.requestMissing();
      if (!this.#isRetryScheduled && this.#rooms.isBehind) this.#scheduleRetry();
    });
  }
}

export interface ClientReadsOptions {
  readonly host: Host<RaftChatPacket>;
  readonly nonce: number;
  /** Does nothing while disconnected. */
  readonly send: (packet: PacketOf<'read'>) => void;
}

/**
 * A client's history reads, one at a time. An unanswered read is repeated. Any answer to it is valid, because
 * it was given after the read had begun.
 */
class ClientReads {
  readonly #options: ClientReadsOptions;
  readonly #pending: Extract<Operation, { kind: 'read' }>[] = [];

  constructor(options: ClientReadsOptions) {
    this.#options = options;
  }

  get isWaiting(): boolean {
    return this.#pending.length > 0;
  }

  add(operation: Extract<Operation, { kind: 'read' }>): void {
    this.#options.host.observe.readStarted(operation.read, operation.room);
    this.#pending.push(operation);
    if (this.#pending.length === 1) this.sendOldest();
  }

  sendOldest(): void {
    const [oldest] = this.#pending;
    if (oldest === undefined) return;
    const { host, nonce, send } = this.#options;
    const { read: readId, room, from, limit } = oldest;
    send({ kind: 'read', client: host.id, nonce, readId, room, from: Math.max(1, from), limit });
  }

  /** `head` and `oldest` are the newest and the oldest position that the room keeps. */
  onResponse({ nonce, readId, from, items, head, oldest }: PacketOf<'readResponse'>): void {
    if (nonce !== this.#options.nonce || this.#pending[0]?.read !== readId) return;
    this.#pending.shift();
    this.#options.host.observe.readReturned(readId, from, items.map(messageOf), head, oldest);
    this.sendOldest();
  }
}
