/**
 * Decides which client requests a leader appends to its log. Only the request that follows the session's newest one in
 * the log is appended; duplicates are answered or dropped. Other requests get `busy`, `unknownSession` or no answer,
 * and the client repeats them.
 */
import { defined } from '../../../base/assert.ts';
import type { NodeId, RoomId } from '../../../contract/index.ts';
import type { EntryBody, RequestSender } from '../state/entry.ts';
import { runningDigests } from '../state/room.ts';
import type { PacketOf } from '../wire/packets.ts';
import type { ReplicaState } from './replica-state.ts';

export class Admission {
  readonly #replica: ReplicaState;

  constructor(replica: ReplicaState) {
    this.#replica = replica;
  }

  openSession(gateway: NodeId, { client, nonce, room, previousSession }: PacketOf<'openSession'>): void {
    const { queries, host, state } = this.#replica;
    if (queries.redirectIfMoved(gateway, room)) return;
    if (queries.reportDeleted(gateway, { client, nonce, room, session: 0 })) return;
    const hostedRoom = state.rooms.get(room);
    if (hostedRoom === undefined && !state.migrations.movingIn.has(room))
      host.send(gateway, { kind: 'roomNotFound', client, nonce, room });
    // The target shard answers for a room that is moving.
    if (hostedRoom === undefined || hostedRoom.targetShard !== undefined) return;
    if ((hostedRoom.sessions.find(client, nonce)?.number ?? 0) > previousSession) return;
    const isSame = (body: EntryBody) =>
      body.kind === 'openSession' && body.room === room && body.client === client && body.nonce === nonce;
    if (this.#newestUnapplied(isSame) !== undefined) return;
    if (!this.#propose({ kind: 'openSession', room, client, nonce, previousSession }))
      this.#reportBusy(gateway, { client, nonce, room });
  }

  /** Creates or deletes a room. */
  ensureRoom(gateway: NodeId, { room, exists }: PacketOf<'ensureRoom'>): void {
    const { queries, host, state } = this.#replica;
    if (queries.redirectIfMoved(gateway, room)) return;
    if (state.rooms.has(room) === exists || state.deletedRooms.has(room)) {
      host.send(gateway, { kind: 'ensureRoomResponse', room, exists });
      return;
    }
    // The target shard deletes a room that is moving.
    if (state.rooms.get(room)?.targetShard !== undefined) return;
    const kind = exists ? 'create' : 'delete';
    const isSame = (body: EntryBody) => body.kind === kind && body.room === room;
    if (this.#newestUnapplied(isSame) === undefined) this.#propose({ kind, room });
  }

  submit(gateway: NodeId, packet: PacketOf<'submit'>): void {
    const { client, nonce, room, session, first, requests } = packet;
    const { queries, host, options, state } = this.#replica;
    if (queries.redirectIfMoved(gateway, room)) return;
    if (queries.reportDeleted(gateway, { client, nonce, room, session })) return;
    if (state.rooms.get(room)?.targetShard !== undefined) return;
    const applied = state.rooms.get(room)?.sessions.find(client, nonce);
    if (applied?.number !== session) {
      host.send(gateway, { kind: 'unknownSession', client, nonce, room, session });
      return;
    }
    const { rules } = options;
    const proposed = this.#newestProposed(room, session);
    const digestAt = (number: number) => (number === applied.last ? applied.digest : (proposed?.digest ?? 0));
    const through = rules.committedThrough(applied.last, proposed?.number ?? 0);
    if (through >= first) {
      const progress = { room, session, floor: applied.floor, through, digest: digestAt(through) };
      host.send(gateway, { kind: 'submitResponse', client, nonce, progress });
    }
    let last = rules.lastKnownRequest(applied.last, proposed?.number ?? 0);
    const digests = runningDigests(packet.digest, requests);
    // A different digest means that the client has lost count, or that another process has used these numbers.
    const clientDigest = digests[last + 1 - first];
    if (clientDigest !== undefined && !rules.isSameDigest(digestAt(last), clientDigest)) return;
    for (const [nth, request] of requests.entries()) {
      const number = first + nth;
      if (number <= last) host.observe.sometimes('duplicate-dropped');
      if (!rules.isNext(number, last)) continue;
      const sender = { client, nonce, session, number, digest: defined(digests[nth + 1], 'the digest of the request') };
      if (!this.#propose({ kind: 'request', sender, request })) {
        this.#reportBusy(gateway, { client, nonce, room });
        return;
      }
      last = Math.max(last, number);
    }
  }

  /** The session's newest request in the log that is not applied yet. */
  #newestProposed(room: RoomId, session: number): RequestSender | undefined {
    const isOfSession = (body: EntryBody) =>
      body.kind === 'request' && body.request.room === room && body.sender.session === session;
    const newest = this.#newestUnapplied(isOfSession);
    return newest?.kind === 'request' ? newest.sender : undefined;
  }

  #newestUnapplied(matches: (body: EntryBody) => boolean): EntryBody | undefined {
    const { commitIndex, log } = this.#replica;
    return log.slice(commitIndex, log.last).findLast(({ body }) => matches(body))?.body;
  }

  /** False if the leader has too many uncommitted entries. */
  #propose(body: EntryBody): boolean {
    const { hardState, commitIndex, log, options } = this.#replica;
    const { waiting: maxUncommitted } = options.settings;
    if (log.last - commitIndex >= maxUncommitted) return false;
    log.propose(hardState.term, body);
    return true;
  }

  #reportBusy(gateway: NodeId, sender: Omit<PacketOf<'busy'>, 'kind'>): void {
    const { host } = this.#replica;
    host.observe.sometimes('leader-overloaded');
    host.send(gateway, { kind: 'busy', ...sender });
  }
}
