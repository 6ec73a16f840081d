/**
 * The replicated state machine: the rooms of one shard, and what each log entry does to them. Duplicate requests are
 * recognised here and nowhere else, so all replicas agree on them.
 */
import { list, optional, pair, record, text, u32, u53, type ValueOf } from '../../../contract/bytes/format.ts';
import { ByteReader, ByteWriter, messageOf } from '../../../contract/bytes/index.ts';
import type { NodeId, Observer, RoomId } from '../../../contract/index.ts';
import {
  type Change,
  type ClientRequest,
  type Effect,
  type EntryBody,
  type LogEntry,
  type MigrationBody,
  memberFormat,
} from './entry.ts';
import { type ClientSession, initialMember, Room, type RoomOptions, Sessions } from './room.ts';
import type { Rules } from './rules.ts';

/** The rooms that exist before the first entry, with their initial members. */
export type InitialMembers = ReadonlyMap<RoomId, readonly NodeId[]>;

export interface StateOptions extends RoomOptions {
  readonly rules: Rules;
}

/** The state after the entry at `applied`. */
interface StateContents {
  readonly applied: number;
  readonly rooms: Iterable<readonly [RoomId, Room]>;
  readonly movedAway: Iterable<readonly [RoomId, MovedAway]>;
  readonly movingIn: Iterable<readonly [RoomId, MovingIn]>;
  readonly deletedRooms: Iterable<readonly [RoomId, Sessions]>;
}

export class State {
  readonly rooms: Map<RoomId, Room>;
  readonly migrations: RoomMigrations;
  /** Sessions of deleted rooms. Clients may still ask about their last requests. */
  readonly deletedRooms: Map<RoomId, Sessions>;
  readonly #options: StateOptions;
  readonly #rules: Rules;
  #applied: number;

  constructor(options: StateOptions, { applied, rooms, deletedRooms, ...moves }: StateContents) {
    this.#options = options;
    this.#rules = options.rules;
    this.deletedRooms = new Map(deletedRooms);
    this.#applied = applied;
    this.rooms = new Map(rooms);
    this.migrations = new RoomMigrations(
      this.rooms,
      (bytes, epoch) => readMigratingRoom(options, bytes, epoch),
      moves,
      this.deletedRooms,
    );
  }

  get applied(): number {
    return this.#applied;
  }

  /** The log indexes of all retained messages, ascending. */
  keptMessageIndexes(): readonly number[] {
    const rooms = [...this.rooms.values(), ...Array.from(this.migrations.movingIn.values(), ({ room }) => room)];
    return rooms.flatMap(({ messageIndexes }) => messageIndexes).sort((a, b) => a - b);
  }

  /** Applies the next entry, reports it to `observe`, and returns its effect. */
  apply({ index, body }: LogEntry, observe: Observer): Effect | undefined {
    if (index !== this.#applied + 1)
      throw new Error(`the next entry must have index ${this.#applied + 1}, not ${index}`);
    this.#applied = index;
    switch (body.kind) {
      case 'no-op':
      case 'configuration':
        return undefined;
      case 'openSession':
        return this.#openSession(index, body);
      case 'request':
        return this.#applyRequest(index, body, observe);
      case 'create':
        this.#createRoom(body.room);
        return undefined;
      case 'delete':
        return this.#deleteRoom(index, body.room, observe);
      default:
        return this.migrations.apply(index, body, observe);
    }
  }

  #createRoom(room: RoomId): void {
    if (this.deletedRooms.has(room) || this.migrations.epochOf(room) >= 0) return;
    this.rooms.set(room, new Room(this.#options));
  }

  #deleteRoom(index: number, name: RoomId, observe: Observer): Effect | undefined {
    const room = this.rooms.get(name);
    if (room === undefined || room.targetShard !== undefined) return undefined;
    this.rooms.delete(name);
    this.deletedRooms.set(name, room.sessions);
    observe.custom('deleted', name, room.head);
    return { index, room: name, sender: undefined, change: { kind: 'deleted' } };
  }

  #openSession(index: number, body: EntryBody & { readonly kind: 'openSession' }): Effect | undefined {
    const { room: name, client, nonce, previousSession } = body;
    const room = this.rooms.get(name);
    if (room === undefined || room.targetShard !== undefined) return undefined;
    const { number: session, last: number, digest, floor } = room.sessions.open(body, previousSession, room.head);
    const sender = { client, nonce, session, number, digest };
    return { index, room: name, sender, change: { kind: 'sessionOpened', floor } };
  }

  #applyRequest(index: number, body: EntryBody & { readonly kind: 'request' }, observe: Observer): Effect | undefined {
    const { sender, request } = body;
    const room = this.rooms.get(request.room);
    if (room === undefined || room.targetShard !== undefined) return undefined;
    const session = room.sessions.find(sender.client, sender.nonce);
    if (session?.number !== sender.session || !this.#rules.isNext(sender.number, session.last)) {
      observe.sometimes('duplicate-not-applied');
      return undefined;
    }
    session.last = sender.number;
    session.digest = sender.digest;
    room.sessions.touch(session);
    const { head } = room;
    const change = performRequest(room, index, sender.client, request, observe);
    this.#rules.assert(room.head === head + (change.kind === 'message' ? 1 : 0), 'positions have no gaps');
    return { index, room: request.room, sender, change };
  }
}

/** A state with only the initial rooms and members, and with `applied` as its last applied index. */
export function initialState(options: StateOptions, initial: InitialMembers, applied = 0): State {
  const rooms = Array.from(initial, ([name, clients]) => {
    const members = clients.map((client) => [client, initialMember] as const);
    return [name, new Room(options, { members })] as const;
  });
  return new State(options, { applied, rooms, movedAway: [], movingIn: [], deletedRooms: [] });
}

function performRequest(room: Room, index: number, client: NodeId, request: ClientRequest, observe: Observer): Change {
  const { head, members } = room;
  if (request.kind === 'message') {
    const { bytes } = request;
    const position = room.add(index);
    observe.applied(request.room, position, messageOf(bytes));
    return { kind: 'message', position, bytes };
  }
  if (request.kind === 'join') {
    const { joinNumber, since } = members.get(client) ?? { joinNumber: ++room.joinCount, since: head };
    // `request.request` is the id of this join request.
    const member = { joinNumber, since, request: request.request };
    members.set(client, member);
    observe.memberJoined(request.room, client, request.request, head);
    return { kind: 'joined', member };
  }
  const joinNumber = members.get(client)?.joinNumber ?? 0;
  members.delete(client);
  observe.memberLeft(request.room, client, request.request, head);
  return { kind: 'left', joinNumber };
}

/**
 * `opened` counts the sessions so far. `uses` counts their openings and requests. `lastUse` is the value of `uses` at a
 * session's last use; the session expires `sessionExpiryRequests` uses later.
 */
const sessionsFormat = record({
  opened: u53,
  uses: u53,
  sessions: list(
    record<ClientSession>({ client: u32, nonce: u32, floor: u53, number: u53, last: u53, digest: u32, lastUse: u53 }),
  ),
  expired: list(pair(u53, record({ last: u53, digest: u32 }))),
});

const roomFields = {
  targetShard: optional(u32),
  joinCount: u53,
  oldest: u53,
  messageIndexes: list(u53),
  members: list(pair(u32, memberFormat)),
  sessions: sessionsFormat,
};
const migratingRoomFormat = record({ head: u53, ...roomFields });
const stateFormat = record({
  applied: u53,
  rooms: list(pair(text, record({ epoch: u53, ...roomFields }))),
  movedAway: list(pair(text, record({ targetShard: u32, epoch: u53 }))),
  movingIn: list(pair(text, record({ head: u53, epoch: u53, ...roomFields }))),
  deletedRooms: list(pair(text, sessionsFormat)),
});

function sessionsData(sessions: Sessions): ValueOf<typeof sessionsFormat> {
  return { opened: sessions.opened, uses: sessions.uses, sessions: [...sessions], expired: sessions.expiredSessions };
}

function roomData({ epoch, head, joinCount, members, messageIndexes, oldest, sessions, targetShard }: Room) {
  const data = { epoch, head, joinCount, messageIndexes, oldest, targetShard };
  return { members: [...members], sessions: sessionsData(sessions), ...data };
}

/** `restoreLast` maps the stored number of a session's last request to the restored one. Only mutants change it. */
function sessionsFrom(
  options: RoomOptions,
  data: ValueOf<typeof sessionsFormat>,
  restoreLast = (last: number) => last,
) {
  const sessions = data.sessions.map((session) => ({ ...session, last: restoreLast(session.last) }));
  return new Sessions(options.sessionExpiryRequests, { ...data, sessions });
}

/** The state of a room that moves to another shard. Its messages follow separately. */
export function writeMigratingRoom(room: Room): Uint8Array {
  const writer = new ByteWriter(1024);
  migratingRoomFormat.write(writer, { ...roomData(room), messageIndexes: [] });
  return writer.finish();
}

function readMigratingRoom(options: RoomOptions, bytes: Uint8Array, epoch: number): MovingIn | undefined {
  const reader = new ByteReader(bytes);
  const { head, ...data } = migratingRoomFormat.read(reader);
  const sessions = sessionsFrom(options, data.sessions);
  return reader.atEnd
    ? { room: new Room(options, { ...data, epoch, sessions, targetShard: undefined }), head }
    : undefined;
}

export function writeState({ applied, deletedRooms, migrations, rooms }: State): Uint8Array {
  const writer = new ByteWriter(1024);
  stateFormat.write(writer, {
    applied,
    rooms: Array.from(rooms, ([name, room]) => [name, roomData(room)]),
    movedAway: [...migrations.movedAway],
    movingIn: Array.from(migrations.movingIn, ([name, { room, head }]) => [name, { ...roomData(room), head }]),
    deletedRooms: Array.from(deletedRooms, ([name, sessions]) => [name, sessionsData(sessions)]),
  });
  return writer.finish();
}

/** Undefined if the bytes are invalid. */
export function readState(options: StateOptions, bytes: Uint8Array): State | undefined {
  const reader = new ByteReader(bytes);
  const { applied, rooms, movedAway, movingIn, deletedRooms } = stateFormat.read(reader);
  if (!reader.atEnd) return undefined;
  const roomFrom = (data: (typeof rooms)[number][1]) =>
    new Room(options, { ...data, sessions: sessionsFrom(options, data.sessions, options.rules.lastRequestInSnapshot) });
  return new State(options, {
    applied,
    rooms: rooms.map(([name, data]) => [name, roomFrom(data)]),
    movedAway,
    movingIn: movingIn.map(([name, { head, ...data }]) => [name, { head, room: roomFrom(data) }]),
    deletedRooms: deletedRooms.map(([name, data]) => [name, sessionsFrom(options, data)]),
  });
}

interface MovedAway {
  readonly targetShard: number;
  readonly epoch: number;
}

/** A room that is being migrated to this shard. It is complete when its last message, at `head`, is here. */
interface MovingIn {
  readonly room: Room;
  /** The position of the room's newest message. */
  readonly head: number;
}

/**
 * Rooms that move between shards. A room is here, or sealed here (it accepts no requests) while the target shard copies
 * it, or gone. Moves are numbered (`epoch`), so late packets of one move never affect the next.
 */
class RoomMigrations {
  readonly movedAway: Map<RoomId, MovedAway>;
  readonly movingIn: Map<RoomId, MovingIn>;
  readonly #rooms: Map<RoomId, Room>;
  readonly #deleted: ReadonlyMap<RoomId, unknown>;
  readonly #readRoom: (bytes: Uint8Array, epoch: number) => MovingIn | undefined;

  constructor(
    rooms: Map<RoomId, Room>,
    readRoom: (bytes: Uint8Array, epoch: number) => MovingIn | undefined,
    {
      movedAway = [] as Iterable<readonly [RoomId, MovedAway]>,
      movingIn = [] as Iterable<readonly [RoomId, MovingIn]>,
    } = {},
    deleted: ReadonlyMap<RoomId, unknown> = new Map(),
  ) {
    this.#deleted = deleted;
    this.#rooms = rooms;
    this.#readRoom = readRoom;
    this.movedAway = new Map(movedAway);
    this.movingIn = new Map(movingIn);
  }

  apply(index: number, body: MigrationBody, observe: Observer): Effect | undefined {
    const { room: name, epoch } = body;
    const hostedRoom = this.#rooms.get(name);
    switch (body.kind) {
      case 'startMigration':
        if (hostedRoom?.epoch === epoch - 1) hostedRoom.targetShard ??= body.targetShard;
        return undefined;
      case 'finishMigration':
        if (hostedRoom?.targetShard === undefined || hostedRoom.epoch !== epoch - 1) return undefined;
        this.#rooms.delete(name);
        this.movedAway.set(name, { targetShard: hostedRoom.targetShard, epoch });
        return {
          index,
          room: name,
          sender: undefined,
          change: { kind: 'movedAway', targetShard: hostedRoom.targetShard, epoch },
        };
      case 'receiveRoom': {
        if (this.movingIn.get(name)?.room.epoch === epoch || this.epochOf(name) >= epoch) return undefined;
        const movingRoom = this.#readRoom(body.image, epoch);
        if (movingRoom !== undefined) this.movingIn.set(name, movingRoom);
        return this.#completeMigration(index, name, observe);
      }
      case 'receiveMessage': {
        const arrival = this.movingIn.get(name);
        if (arrival?.room.epoch !== epoch || arrival.room.head + 1 !== body.position) return undefined;
        arrival.room.add(index);
        observe.custom('copied', name, body.position);
        return this.#completeMigration(index, name, observe);
      }
    }
  }

  /** The epoch in which the room is, or last was, in this shard; -1 if it never was, and infinite if it is deleted. */
  epochOf(room: RoomId): number {
    if (this.#deleted.has(room)) return Number.POSITIVE_INFINITY;
    return this.#rooms.get(room)?.epoch ?? this.movedAway.get(room)?.epoch ?? -1;
  }

  #completeMigration(index: number, name: RoomId, observe: Observer): Effect | undefined {
    const movingRoom = this.movingIn.get(name);
    if (movingRoom === undefined || movingRoom.room.head < movingRoom.head) return undefined;
    const { room, head } = movingRoom;
    this.movingIn.delete(name);
    this.movedAway.delete(name);
    this.#rooms.set(name, room);
    // Reports that this replica has all positions up to `head`, although it did not apply them one by one.
    if (head > 0) observe.restored(name, head);
    observe.custom('arrived', name, room.epoch);
    return { index, room: name, sender: undefined, change: { kind: 'movedIn', epoch: room.epoch } };
  }
}
