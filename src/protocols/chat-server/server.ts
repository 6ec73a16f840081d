/**
 * A chat server: all rooms in memory, and one file to recover them from. A change to a room is written and synced
 * first; only then does the server acknowledge it and send it to the members. Left out: retention, a second server, and
 * corrupted or missing files.
 */
import { messageOf } from '../../contract/bytes/index.ts';
import type { Host, NodeId, Process, RoomId } from '../../contract/index.ts';
import { encodeBatch, type LoggedRequest, logFile, readBatches } from './log.ts';
import { type ChatChange, type ChatCursor, type ChatPacket, idOfChange } from './packets.ts';

/** The most messages in one packet. */
const packetMessages = 50;
/** Delay before a failed disk operation is retried. */
const retryUs = 100_000;

/** A member gets the messages after position `since`, and up to `until` if it has left. */
interface Membership {
  readonly since: number;
  readonly until: number;
}

interface Room {
  readonly messages: Uint8Array[];
  /** Includes clients that have left: their last messages may still be in flight. */
  readonly memberships: Map<NodeId, Membership>;
}

export interface ServerOptions {
  /** Every room, with its first members. */
  readonly rooms: ReadonlyMap<RoomId, readonly NodeId[]>;
  /** The disk call after which a change is acknowledged. Only `sync` is safe: a power loss drops unsynced writes. */
  readonly acknowledgeAfter: 'write' | 'sync';
}

export class Server implements Process<ChatPacket> {
  readonly #host: Host<ChatPacket>;
  readonly #acknowledgeAfter: ServerOptions['acknowledgeAfter'];
  readonly #rooms: Map<RoomId, Room>;
  /** A random id of this process, so that clients notice a restart. */
  readonly #bootId: number;
  /** Clients that have sent a heartbeat since the server started. */
  readonly #online = new Set<NodeId>();
  /** Ids of all requests that changed something. A client repeats a request until it is acknowledged. */
  readonly #requests = new Map<string, 'waiting' | 'acknowledged'>();
  #waiting: LoggedRequest[] = [];
  #isRecovered = false;
  #isSaving = false;
  #fileBytes = 0;

  constructor(host: Host<ChatPacket>, { rooms, acknowledgeAfter }: ServerOptions) {
    this.#host = host;
    this.#acknowledgeAfter = acknowledgeAfter;
    this.#bootId = Math.floor(host.random('boot') * 2 ** 32);
    this.#rooms = new Map(
      [...rooms].map(([room, members]) => [
        room,
        { messages: [], memberships: new Map(members.map((client) => [client, { since: 0, until: Infinity }])) },
      ]),
    );
    this.#recover();
  }

  receive(from: NodeId, packet: ChatPacket): void {
    // Packets that arrive during recovery are dropped; clients retry.
    if (!this.#isRecovered) return;
    switch (packet.kind) {
      case 'changes': {
        const state = this.#requests.get(packet.id);
        if (state === 'acknowledged') this.#host.send(from, { kind: 'ack', id: packet.id });
        if (state !== undefined) break;
        this.#requests.set(packet.id, 'waiting');
        this.#waiting.push({ client: from, request: packet });
        this.#saveNext();
        break;
      }
      case 'fetch': {
        const { messages } = this.#room(packet.room);
        const items = messages.slice(packet.from - 1, packet.from - 1 + packet.limit);
        this.#host.send(from, { kind: 'page', id: packet.id, from: packet.from, items, head: messages.length });
        break;
      }
      case 'heartbeat':
        this.#online.add(from);
        this.#host.send(from, { kind: 'alive', boot: this.#bootId });
        this.#sendMissing(from, packet.cursors);
        break;
    }
  }

  state() {
    return {
      recovered: this.#isRecovered,
      saving: this.#isSaving,
      waiting: this.#waiting.flatMap(({ request }) => request.changes.map(idOfChange)),
      heads: new Map(Array.from(this.#rooms, ([room, { messages }]) => [room, messages.length])),
    };
  }

  /** Saves all queued requests in one write. One write at a time, so that the file has no holes. */
  #saveNext(): void {
    if (this.#isSaving || this.#waiting.length === 0) return;
    this.#isSaving = true;
    const entries = this.#waiting;
    this.#waiting = [];
    this.#save(encodeBatch(entries), (diskCall) => {
      if (diskCall === this.#acknowledgeAfter) this.#acknowledge(entries.splice(0));
      if (diskCall === 'write') return;
      this.#isSaving = false;
      this.#saveNext();
    });
  }

  /** Appends `bytes` to the file. Retries the write too after a failed sync, which can drop the written bytes. */
  #save(bytes: Uint8Array, done: (diskCall: 'write' | 'sync') => void): void {
    const { disk } = this.#host;
    const retry = () => this.#host.setTimer('disk', retryUs, () => this.#save(bytes, done));
    disk.write(logFile, this.#fileBytes, bytes, (writeError) => {
      if (writeError !== undefined) return retry();
      done('write');
      disk.sync(logFile, (syncError) => {
        if (syncError !== undefined) return retry();
        this.#fileBytes += bytes.length;
        done('sync');
      });
    });
  }

  #acknowledge(entries: readonly LoggedRequest[]): void {
    for (const entry of entries) {
      this.#applyRequest(entry);
      this.#host.send(entry.client, { kind: 'ack', id: entry.request.id });
    }
  }

  /** Applies the changes of a saved request. */
  #applyRequest({ client, request }: LoggedRequest): void {
    this.#requests.set(request.id, 'acknowledged');
    for (const change of request.changes) this.#apply(client, change);
  }

  #apply(client: NodeId, change: ChatChange): void {
    const { observe } = this.#host;
    const { room } = change;
    const { messages, memberships } = this.#room(room);
    const membership = memberships.get(client) ?? { since: 0, until: 0 };
    if (change.kind === 'message') {
      messages.push(change.bytes);
      observe.applied(room, messages.length, messageOf(change.bytes));
      for (const member of memberships.keys()) this.#sendMessages(member, room, messages.length - 1);
    } else if (change.kind === 'join') {
      if (membership.until !== Infinity) memberships.set(client, { since: messages.length, until: Infinity });
      observe.memberJoined(room, client, change.request, messages.length);
    } else {
      memberships.set(client, { ...membership, until: Math.min(membership.until, messages.length) });
      observe.memberLeft(room, client, change.request, messages.length);
    }
  }

  /** Sends the messages that a client lacks. Ignores cursors of earlier memberships. */
  #sendMissing(client: NodeId, cursors: readonly ChatCursor[]): void {
    const byRoom = new Map(cursors.map((cursor) => [cursor.room, cursor]));
    for (const [room, { memberships }] of this.#rooms) {
      const since = memberships.get(client)?.since ?? 0;
      const known = byRoom.get(room);
      this.#sendMessages(client, room, known?.since === since ? known.cursor : since);
    }
  }

  /** Sends the messages after position `cursor`, if the client is online and its membership covers them. */
  #sendMessages(client: NodeId, name: RoomId, cursor: number): void {
    const { messages, memberships } = this.#room(name);
    const { since, until } = memberships.get(client) ?? { since: 0, until: 0 };
    const head = Math.min(until, messages.length);
    if (cursor >= head || !this.#online.has(client)) return;
    const items = messages.slice(cursor, Math.min(cursor + packetMessages, head));
    this.#host.send(client, { kind: 'messages', room: name, since, from: cursor + 1, items, head });
  }

  /**
   * Reads the file and truncates a torn write at its end. Saves the last batch once more: bytes that can be read after
   * a restart may still be unsynced.
   */
  #recover(): void {
    const { disk } = this.#host;
    const retry = () => this.#host.setTimer('disk', retryUs, () => this.#recover());
    disk.size(logFile, (sizeError, sizeBytes) => {
      if (sizeError !== undefined) return retry();
      disk.read(logFile, 0, sizeBytes, (readError, bytes) => {
        if (readError !== undefined) return retry();
        const batches = [...readBatches(bytes, 0)];
        const { begin, end } = batches.at(-1) ?? { begin: 0, end: 0 };
        disk.truncate(logFile, end, (truncateError) => {
          if (truncateError !== undefined) return retry();
          this.#fileBytes = begin;
          this.#save(bytes.subarray(begin, end), (diskCall) => {
            if (diskCall === 'write') return;
            for (const entry of batches.flatMap(({ entries }) => entries)) this.#applyRequest(entry);
            this.#isRecovered = true;
          });
        });
      });
    });
  }

  /** Creates the room on first use. */
  #room(name: RoomId): Room {
    const known = this.#rooms.get(name);
    if (known !== undefined) return known;
    const room = { messages: [], memberships: new Map() };
    this.#rooms.set(name, room);
    return room;
  }
}
