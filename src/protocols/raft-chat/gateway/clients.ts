/** The connections of a gateway. Only a client's newest connection counts. A silent client is disconnected. */
import type { Host, NodeId, RoomId } from '../../../contract/index.ts';
import type { Settings } from '../state/settings.ts';
import type { ClientProcess, Cursor, PacketOf, RaftChatPacket, SessionProgress } from '../wire/packets.ts';

/** A client is disconnected after this many missed hellos. */
const maxMissedHellos = 4;

/** Most clients have few rooms, and an index for each of them would only cost memory. */
const maxUnindexedCursors = 16;

/** The session's requests are committed up to `through`. `reported` is the value that the client got last. */
interface ReportedProgress {
  current: SessionProgress;
  reported: SessionProgress | undefined;
}

export class GatewayConnection implements ClientProcess {
  readonly client: NodeId;
  readonly nonce: number;
  readonly connectionNumber: number;
  lastHelloUs = 0;
  /** The rooms that the client is a member of. */
  rooms: readonly RoomId[] = [];
  #cursors: readonly Cursor[] = [];
  /** An index of `cursors`, built on demand. Each room looks up its cursor, and a client may be in thousands. */
  #cursorsByRoom: ReadonlyMap<RoomId, Cursor> | undefined;
  /** By room. Undefined for the many clients that only listen. */
  #progress: Map<RoomId, ReportedProgress> | undefined;

  constructor(client: NodeId, { nonce, connectionNumber }: PacketOf<'hello'>) {
    this.client = client;
    this.nonce = nonce;
    this.connectionNumber = connectionNumber;
  }

  /** How far the client has delivered, as of its last hello. */
  get cursors(): readonly Cursor[] {
    return this.#cursors;
  }

  set cursors(cursors: readonly Cursor[]) {
    this.#cursors = cursors;
    this.#cursorsByRoom = undefined;
  }

  cursorIn(room: RoomId): Cursor | undefined {
    if (this.#cursors.length <= maxUnindexedCursors) return this.#cursors.find((cursor) => cursor.room === room);
    this.#cursorsByRoom ??= new Map(this.#cursors.map((cursor) => [cursor.room, cursor]));
    return this.#cursorsByRoom.get(room);
  }

  /** Session and request numbers only grow; older reports are ignored. */
  recordProgress(current: SessionProgress): void {
    const known = this.#progress?.get(current.room);
    if (known === undefined) {
      if (current.session === 0) return;
      this.#progress ??= new Map();
      this.#progress.set(current.room, { current, reported: undefined });
    } else if (current.session > known.current.session) known.current = current;
    else if (current.session === known.current.session && current.through > known.current.through) {
      known.current = { ...current, floor: known.current.floor };
    }
  }

  /** Undefined if the client has no session in the room. */
  progressIn(room: RoomId): SessionProgress | undefined {
    return this.#progress?.get(room)?.current;
  }

  /** Like `progressIn`, and marks the progress as reported to the client. */
  takeProgress(room: RoomId): SessionProgress | undefined {
    const known = this.#progress?.get(room);
    if (known !== undefined) known.reported = known.current;
    return known?.current;
  }

  hasUnreportedProgress(room: RoomId): boolean {
    const known = this.#progress?.get(room);
    return known !== undefined && known.reported !== known.current;
  }

  isCommitted(room: RoomId, session: number, number: number): boolean {
    const progress = this.#progress?.get(room)?.current;
    return progress?.session === session && progress.through >= number;
  }

  /** Whether the client's session in the room is newer than `previousSession`. */
  hasNewerSession(room: RoomId, previousSession: number): boolean {
    return (this.#progress?.get(room)?.current.session ?? 0) > previousSession;
  }
}

/** A gateway puts these on packets, so that a client can ignore packets for its earlier connections. */
export interface GatewayIdAndEpoch {
  /** Names the gateway's process. Random, below 2^31. */
  readonly gatewayId: number;
  /** How many connections the process has accepted. */
  readonly connectionEpoch: number;
}

export class GatewayClients implements GatewayIdAndEpoch {
  readonly gatewayId: number;
  connectionEpoch = 0;
  readonly #host: Host<RaftChatPacket>;
  readonly #settings: Settings;
  readonly #onClosed: (connection: GatewayConnection) => void;
  readonly #connections = new Map<NodeId, GatewayConnection>();
  #isDraining = false;
  /** Accepted in the current rate-limit window. */
  #newConnections = 0;
  #windowStartUs = 0;

  /** `onClosed`: a connection ended, or a newer one replaced it. */
  constructor(host: Host<RaftChatPacket>, settings: Settings, onClosed: (connection: GatewayConnection) => void) {
    this.#host = host;
    this.#settings = settings;
    this.#onClosed = onClosed;
    this.gatewayId = Math.floor(host.random('gatewayId') * 2 ** 31);
    this.#closeSilent();
  }

  [Symbol.iterator](): Iterator<GatewayConnection> {
    return this.#connections.values();
  }

  get(client: NodeId): GatewayConnection | undefined {
    return this.#connections.get(client);
  }

  /** The client's connection, if the packet belongs to it. */
  current(
    client: NodeId,
    { nonce, connectionNumber }: { readonly nonce: number; readonly connectionNumber: number },
  ): GatewayConnection | undefined {
    const connection = this.#connections.get(client);
    return connection?.nonce === nonce && connection.connectionNumber === connectionNumber ? connection : undefined;
  }

  /**
   * Accepts a hello. Undefined if it is late, or the gateway accepts no connection now. `isNew`: the hello
   * opened the connection.
   */
  connect(client: NodeId, packet: PacketOf<'hello'>): { connection: GatewayConnection; isNew: boolean } | undefined {
    const known = this.#connections.get(client);
    if (known?.nonce === packet.nonce && known.connectionNumber > packet.connectionNumber) return undefined;
    let connection = this.current(client, packet);
    const isNew = connection === undefined;
    if (isNew && this.#isDraining) {
      this.#host.send(client, { kind: 'redirect', nonce: packet.nonce, connectionNumber: packet.connectionNumber });
      return undefined;
    }
    if (isNew && !this.#mayAcceptConnection()) return undefined;
    if (connection === undefined) {
      if (known !== undefined) this.#onClosed(known);
      connection = new GatewayConnection(client, packet);
      this.#connections.set(client, connection);
      this.connectionEpoch++;
    }
    connection.lastHelloUs = this.#host.monotonicUs();
    connection.cursors = packet.cursors;
    return { connection, isNew };
  }

  /** Redirects all clients, and accepts no new ones. */
  drain(): void {
    this.#isDraining = true;
    for (const connection of this.#connections.values()) {
      const { client, nonce, connectionNumber } = connection;
      this.#host.send(client, { kind: 'redirect', nonce, connectionNumber });
      this.#close(connection);
    }
  }

  /** Ends a `drain`. */
  serve(): void {
    this.#isDraining = false;
  }

  disconnect(client: NodeId, { nonce, connectionNumber }: PacketOf<'disconnect'>): void {
    const connection = this.#connections.get(client);
    if (connection?.nonce === nonce && connection.connectionNumber <= connectionNumber) this.#close(connection);
  }

  /** Limits new connections per heartbeat, so that a reconnect storm does not block connected clients. */
  #mayAcceptConnection(): boolean {
    const { maxNewConnections, heartbeatUs } = this.#settings;
    const nowUs = this.#host.monotonicUs();
    if (nowUs - this.#windowStartUs >= heartbeatUs) {
      this.#windowStartUs = nowUs;
      this.#newConnections = 0;
    }
    if (this.#newConnections >= maxNewConnections) {
      this.#host.observe.sometimes('connection-deferred');
      return false;
    }
    this.#newConnections++;
    return true;
  }

  #close(connection: GatewayConnection): void {
    this.#connections.delete(connection.client);
    this.#onClosed(connection);
  }

  #closeSilent(): void {
    const { helloUs } = this.#settings;
    const nowUs = this.#host.monotonicUs();
    for (const connection of this.#connections.values()) {
      if (nowUs - connection.lastHelloUs > maxMissedHellos * helloUs) this.#close(connection);
    }
    this.#host.setTimer('sweep', helloUs, () => this.#closeSilent());
  }
}
