/**
 * Answers queries about rooms: messages, memberships, and which requests of a session were applied. Committed state
 * never changes, so any replica may answer. Only `answer` guarantees the newest state; it runs after ReadIndex has
 * confirmed the commit index.
 */
import type { Host, NodeId, RoomId } from '../../../contract/index.ts';
import { type LogEntry, messageOfEntry } from '../state/entry.ts';
import type { LastRequest } from '../state/room.ts';
import type { Settings } from '../state/settings.ts';
import type { State } from '../state/state.ts';
import type { Log } from '../storage/log.ts';
import type { ClientMembership, ClientProcess, PacketOf, RaftChatPacket } from '../wire/packets.ts';

/** The parts of a replica that queries read. */
interface QueriedReplica {
  readonly host: Host<RaftChatPacket>;
  readonly options: { readonly settings: Settings };
  readonly log: Pick<Log, 'read'>;
  readonly state: State;
  readonly commitIndex: number;
}

/** Entries that a search for a session reads at a time. A whole room may not fit into memory. */
const searchStride = 1_024;
/** The most reads of messages in progress. Further requests are dropped, and their senders ask again. */
const maxPageReads = 256;

export class RoomQueries {
  readonly #replica: QueriedReplica;
  /** Clients for which the log is being searched. A client's further requests are dropped meanwhile. */
  readonly #searching = new Set<NodeId>();
  #pageReads = 0;

  constructor(replica: QueriedReplica) {
    this.#replica = replica;
  }

  /** Reads messages that a gateway does not have. */
  fetch(gateway: NodeId, { room, from, limit }: PacketOf<'fetch'>): void {
    this.#readPage(room, from, limit, (page) =>
      this.#replica.host.send(gateway, { kind: 'fetchResponse', room, ...page }),
    );
  }

  /** Tells a gateway the memberships and sessions of clients, as of the last applied entry. */
  lookUpRoomsOfClient(gateway: NodeId, { clients }: PacketOf<'memberships'>): void {
    const { commitIndex: index, host } = this.#replica;
    const results = clients.map((clientProcess) => ({
      client: clientProcess.client,
      nonce: clientProcess.nonce,
      memberships: this.#membershipsOf(clientProcess),
    }));
    host.send(gateway, { kind: 'membershipsResponse', index, clients: results });
  }

  /** If the room has moved away, tells the gateway where to, and returns true. */
  redirectIfMoved(gateway: NodeId, room: RoomId): boolean {
    const { host, state } = this.#replica;
    const movedAway = state.migrations.movedAway.get(room);
    if (movedAway !== undefined) host.send(gateway, { kind: 'roomMoved', room, ...movedAway });
    return movedAway !== undefined;
  }

  /** If the room is deleted, reports the last applied request of the client's session, and returns true. */
  reportDeleted(
    gateway: NodeId,
    { client, nonce, room, session }: Omit<PacketOf<'roomDeleted'>, 'kind' | 'through' | 'digest'>,
  ): boolean {
    const { host, state } = this.#replica;
    const sessions = state.deletedRooms.get(room);
    if (sessions === undefined) return false;
    const { last: through, digest = 0 } = sessions.lastRequestOf(client, nonce, session) ?? {};
    host.send(gateway, { kind: 'roomDeleted', client, nonce, room, session, through, digest });
    return true;
  }

  /**
   * Answers a linearizable read. A room that is moving to a `targetShard` may have newer messages there, so it is not
   * answered.
   */
  answer(gateway: NodeId, packet: PacketOf<'read' | 'sessionStatus'>): void {
    if (this.redirectIfMoved(gateway, packet.room)) return;
    if (this.#replica.state.rooms.get(packet.room)?.targetShard !== undefined) return;
    if (packet.kind === 'sessionStatus' && this.reportDeleted(gateway, packet)) return;
    if (packet.kind === 'sessionStatus') this.#reportSession(gateway, packet);
    else {
      const { client, nonce, readId, room, from, limit } = packet;
      this.#readPage(room, from, limit, (page) =>
        this.#replica.host.send(gateway, { kind: 'readResponse', client, nonce, readId, ...page }),
      );
    }
  }

  /**
   * Reports the last applied request of a session. If the room has forgotten the session, the session's last message
   * gives the answer, because requests are applied in order. `isExact`: the room remembers the session. `isComplete`:
   * it does, or it retains all messages above `floor`.
   */
  #reportSession(gateway: NodeId, { client, nonce, room: name, session, floor }: PacketOf<'sessionStatus'>): void {
    const { host, state } = this.#replica;
    const room = state.rooms.get(name);
    const isOpen = room?.sessions.find(client, nonce)?.number === session;
    const known = room?.sessions.lastRequestOf(client, nonce, session);
    const isExact = known !== undefined;
    const isComplete = isExact || (room !== undefined && room.oldest <= floor + 1);
    const status = { isOpen, isExact, isComplete, joinRequest: room?.members.get(client)?.request };
    const answer = { client, nonce, room: name, session, ...status };
    const report = ({ last: through, digest }: LastRequest) =>
      host.send(gateway, { kind: 'sessionStatusResponse', ...answer, through, digest });
    if (known !== undefined) report(known);
    else if (!this.#searching.has(client)) {
      this.#searching.add(client);
      const indexes = room?.messageIndexesFrom(floor + 1, Number.POSITIVE_INFINITY) ?? [];
      this.#searchBackwards(session, indexes, indexes.length, (found) => {
        this.#searching.delete(client);
        if (found !== undefined) report(found);
      });
    }
  }

  /** Finds the session's last message among the first `count` indexes. Undefined if they cannot be read. */
  #searchBackwards(
    session: number,
    indexes: readonly number[],
    count: number,
    then: (found?: LastRequest) => void,
  ): void {
    const from = Math.max(0, count - searchStride);
    this.#replica.log.read(indexes.slice(from, count), (entries) => {
      const sender = entries
        ?.map(({ body }) => messageOfEntry(body)?.sender)
        .findLast((one) => one?.session === session);
      if (entries === undefined) then();
      else if (sender === undefined && from > 0) this.#searchBackwards(session, indexes, from, then);
      else then({ last: sender?.number ?? 0, digest: sender?.digest ?? 0 });
    });
  }

  #membershipsOf({ client, nonce }: ClientProcess): readonly ClientMembership[] {
    const memberships: ClientMembership[] = [];
    for (const [name, { epoch, head, members, sessions }] of this.#replica.state.rooms) {
      const member = members.get(client);
      const { number: session = 0, last: through = 0, digest = 0, floor = 0 } = sessions.find(client, nonce) ?? {};
      if (member === undefined && session === 0) continue;
      memberships.push({ room: name, session, floor, through, digest, epoch, head, member });
    }
    return memberships;
  }

  #readPage(
    name: RoomId,
    requestedFrom: number,
    limit: number,
    then: (page: Pick<PacketOf<'fetchResponse'>, 'from' | 'items' | 'head' | 'oldest'>) => void,
  ): void {
    if (this.#pageReads >= maxPageReads) return;
    const { log, options, state } = this.#replica;
    const { head = 0, oldest = 1 } = state.rooms.get(name) ?? {};
    const from = Math.max(requestedFrom, oldest);
    const { page: pageSize } = options.settings;
    const indexes = state.rooms.get(name)?.messageIndexesFrom(from, Math.min(limit, pageSize)) ?? [];
    this.#pageReads++;
    log.read(indexes, (entries) => {
      this.#pageReads--;
      if (entries === undefined) return;
      const items = entries.map(({ body }) => messageOfEntry(body)?.bytes).filter((bytes) => bytes !== undefined);
      then({ from, items, head, oldest });
    });
  }

  /** Reads log entries. If the disk fails there is no answer, and the sender asks again. */
  readEntries(indexes: readonly number[], then: (entries: readonly LogEntry[]) => void): void {
    this.#replica.log.read(indexes, (entries) => {
      if (entries !== undefined) then(entries);
    });
  }
}
