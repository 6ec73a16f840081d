/**
 * A gateway holds client connections, forwards requests to the leaders of the rooms' shards, and distributes committed
 * messages. It keeps no state that it cannot fetch again, does not retry for clients, and does not detect duplicates.
 * Operators can `drain` it, make it `serve` again, `move` a room to a shard, and `delete` or `create` one.
 */
import type { Host, NodeId, Operation, Process, RoomId } from '../../../contract/index.ts';
import type { Effect } from '../state/entry.ts';
import type { DeliveryRules } from '../state/rules.ts';
import type { Settings } from '../state/settings.ts';
import type { ClientMembership, PacketOf, RaftChatPacket } from '../wire/packets.ts';
import { GatewayClients, type GatewayConnection } from './clients.ts';
import { OperatorRequests } from './operator-requests.ts';
import { GatewayRoom } from './room.ts';
import { GatewayShard, RoutingTable, type ShardOptions } from './shard.ts';

export interface GatewayOptions {
  readonly rules: DeliveryRules;
  readonly settings: Settings;
  readonly shards: readonly Omit<ShardOptions, 'settings'>[];
}

export class Gateway implements Process<RaftChatPacket> {
  readonly #host: Host<RaftChatPacket>;
  readonly #settings: Settings;
  readonly #rules: DeliveryRules;
  readonly #shards: readonly GatewayShard[];
  readonly #shardOfReplica = new Map<NodeId, GatewayShard>();
  readonly #routes: RoutingTable;
  readonly #operatorRequests: OperatorRequests;
  readonly #clients: GatewayClients;
  /** The rooms that clients of this gateway are members of. */
  readonly #rooms = new Map<RoomId, GatewayRoom>();

  constructor(host: Host<RaftChatPacket>, { rules, settings, shards }: GatewayOptions) {
    this.#host = host;
    this.#settings = settings;
    this.#rules = rules;
    this.#shards = shards.map((options) => {
      const shard = new GatewayShard(host, { settings, ...options });
      for (const replica of options.replicas) this.#shardOfReplica.set(replica, shard);
      return shard;
    });
    this.#routes = new RoutingTable(this.#shards);
    this.#operatorRequests = new OperatorRequests(host, settings, this.#routes);
    this.#clients = new GatewayClients(host, settings, ({ client, rooms }) => {
      for (const room of rooms) this.#removeMember(room, client);
    });
  }

  state() {
    return {
      ...Object.fromEntries(this.#shards.map((shard, index) => [`s${index + 1}`, shard.state()])),
      rooms: new Map(Array.from(this.#rooms, ([name, room]) => [name, room.state()])),
    };
  }

  perform(operation: Operation): void {
    if (operation.kind !== 'command') return;
    const { name, arguments: args } = operation;
    if (name === 'drain') this.#clients.drain();
    else if (name === 'serve') this.#clients.serve();
    else if (name === 'move' && this.#shards[Number(args.to) - 1] !== undefined)
      this.#operatorRequests.moveRoom(`${args.room}`, Number(args.to));
    else if (name === 'delete' || name === 'create')
      this.#operatorRequests.ensureRoom(`${args.room}`, name === 'create');
  }

  receive(from: NodeId, packet: RaftChatPacket): void {
    switch (packet.kind) {
      case 'leaderHint':
        this.#shardOfReplica.get(from)?.learnLeader(from, packet.leader);
        break;
      case 'effects':
        this.#receiveEffects(from, packet);
        break;
      case 'membershipsResponse':
        this.#receiveMemberships(from, packet);
        break;
      case 'fetchResponse':
        this.#rooms.get(packet.room)?.addFetched(packet);
        break;
      case 'roomMoved':
        this.#reroute(packet.room, this.#shards[packet.targetShard - 1], packet.epoch);
        break;
      case 'prepareMoveResponse':
        this.#operatorRequests.onMovePrepared(packet);
        break;
      case 'moveRoomResponse':
        this.#operatorRequests.onMoveEnded(packet);
        break;
      case 'ensureRoomResponse':
        this.#operatorRequests.onRoomEnsured(packet);
        break;
      case 'hello':
        this.#hello(from, packet);
        break;
      case 'disconnect':
        this.#clients.disconnect(from, packet);
        break;
      case 'ack': {
        const { room, joinNumber, position } = packet.cursor;
        if (this.#clients.current(from, packet) === undefined) break;
        this.#rooms.get(room)?.acknowledge(from, joinNumber, position, packet.needsRetransmission);
        break;
      }
      case 'openSession':
        this.#forwardRequest(packet);
        break;
      case 'submit': {
        // One long packet could fill the leader's queue. The client repeats the rest.
        const { requestsPerPacket: maxRequests } = this.#settings;
        const { requests } = packet;
        this.#forwardRequest(
          requests.length > maxRequests ? { ...packet, requests: requests.slice(0, maxRequests) } : packet,
        );
        break;
      }
      case 'submitResponse': {
        const connection = this.#clients.get(packet.client);
        if (connection?.nonce !== packet.nonce) break;
        connection.recordProgress(packet.progress);
        if (connection.hasUnreportedProgress(packet.progress.room))
          this.#sendProgress(connection, packet.progress.room);
        break;
      }
      case 'read':
      case 'sessionStatus':
        this.#routes.to(packet.room).send(packet);
        break;
      case 'unknownSession':
      case 'roomDeleted':
      case 'busy':
      case 'roomNotFound':
      case 'sessionStatusResponse':
      case 'readResponse':
        this.#host.send(packet.client, packet);
        break;
    }
  }

  #hello(client: NodeId, packet: PacketOf<'hello'>): void {
    const { connection, isNew } = this.#clients.connect(client, packet) ?? {};
    if (connection === undefined) return;
    const { nonce, connectionNumber, rooms } = connection;
    const { gatewayId, connectionEpoch } = this.#clients;
    this.#host.send(client, { kind: 'helloResponse', nonce, connectionNumber, gatewayId, connectionEpoch });
    if (isNew) for (const shard of this.#shards) shard.lookUpRoomsOfClient(connection);
    for (const room of rooms) this.#rooms.get(room)?.resume(connection);
  }

  /** Answers repeated requests that are known to be committed, and forwards the others to the leader. */
  #forwardRequest(packet: PacketOf<'openSession' | 'submit'>): void {
    const { client, nonce, room } = packet;
    const connection = this.#clients.get(client);
    const isCommitted =
      connection?.nonce === nonce &&
      (packet.kind === 'openSession'
        ? connection.hasNewerSession(room, packet.previousSession)
        : connection.isCommitted(room, packet.session, packet.first + packet.requests.length - 1));
    if (isCommitted) this.#sendProgress(connection, room);
    else this.#routes.to(room).send(packet);
  }

  #receiveEffects(from: NodeId, packet: PacketOf<'effects'>): void {
    const shard = this.#shardOfReplica.get(from);
    const effects = shard?.addEffects(from, packet);
    if (shard === undefined) return;
    if (effects !== undefined) {
      this.#applyEffects(shard, effects);
      return;
    }
    for (const name of this.#rooms.keys()) if (this.#routes.to(name) === shard) this.#forget(name);
    this.#lookUpAll(shard);
  }

  #receiveMemberships(from: NodeId, packet: PacketOf<'membershipsResponse'>): void {
    const shard = this.#shardOfReplica.get(from);
    const effectsSinceLookup = shard?.onMemberships(packet);
    if (shard === undefined || effectsSinceLookup === undefined) return;
    const changedRooms = new Set<GatewayRoom>();
    for (const { client, nonce, memberships } of packet.clients) {
      const connection = this.#clients.get(client);
      if (connection?.nonce !== nonce) continue;
      const rooms = new Set(memberships.map((membership) => this.#addMembership(shard, connection, membership)));
      for (const room of rooms) if (room !== undefined) changedRooms.add(room);
      for (const name of connection.rooms) {
        const room = this.#rooms.get(name);
        if (this.#routes.to(name) === shard && room !== undefined && !rooms.has(room)) this.#removeMember(name, client);
      }
      for (const { room } of memberships)
        if (connection.hasUnreportedProgress(room)) this.#sendProgress(connection, room);
    }
    this.#applyEffects(shard, this.#rules.effectsSince(effectsSinceLookup));
    for (const room of changedRooms) room.sendPages();
  }

  /** Records a client's membership in a room of this shard. Returns the room if the client is a member. */
  #addMembership(
    shard: GatewayShard,
    connection: GatewayConnection,
    { epoch, head, member, ...progress }: ClientMembership,
  ): GatewayRoom | undefined {
    this.#reroute(progress.room, shard, epoch);
    connection.recordProgress(progress);
    if (member === undefined || this.#routes.to(progress.room) !== shard) return undefined;
    const room = this.#roomOf(progress.room);
    room.advanceHead(head);
    room.addMember(connection, member);
    return room;
  }

  /** Effects that were applied before change nothing. */
  #applyEffects(shard: GatewayShard, effects: readonly Effect[]): void {
    const rooms = new Set<GatewayRoom>();
    for (const effect of effects) {
      const { room: name, sender, change } = effect;
      if (change.kind === 'movedAway') this.#reroute(name, this.#shards[change.targetShard - 1], change.epoch);
      if (change.kind === 'movedIn') {
        this.#reroute(name, shard, change.epoch);
        if (this.#rules.needsLookupOnArrival()) this.#lookUpAll(shard);
      }
      if (change.kind === 'deleted') this.#forget(name);
      if (sender !== undefined) this.#applyEffect(shard, effect, sender.client);
      const room = this.#rooms.get(name);
      if (room !== undefined) rooms.add(room);
    }
    for (const room of rooms) room.sendPages();
    for (const { room, sender } of effects) {
      const connection = sender && this.#clients.get(sender.client);
      if (connection?.hasUnreportedProgress(room)) this.#sendProgress(connection, room);
    }
  }

  /** Applies the effect of a client's request. */
  #applyEffect(shard: GatewayShard, { room: name, sender, change }: Effect, client: NodeId): void {
    const connection = this.#clients.get(client);
    if (sender !== undefined && connection?.nonce === sender.nonce) {
      // Only `sessionOpened` carries the session's `floor`.
      const floor = change.kind === 'sessionOpened' ? change.floor : 0;
      const { session, number: through, digest } = sender;
      connection.recordProgress({ room: name, session, floor, through, digest });
    }
    if (this.#routes.to(name) !== shard) return;
    if (change.kind === 'joined' && connection !== undefined) {
      const room = this.#roomOf(name);
      room.advanceHead(change.member.since);
      room.addMember(connection, change.member);
    } else if (change.kind === 'left') this.#removeMember(name, client, change.joinNumber);
    else if (change.kind === 'message') this.#rooms.get(name)?.addMessage(change.position, change.bytes);
  }

  /** The room has moved to another shard, so its memberships must be looked up there. */
  #reroute(room: RoomId, shard: GatewayShard | undefined, epoch: number): void {
    if (shard === undefined || !this.#routes.update(room, shard, epoch)) return;
    this.#host.observe.sometimes('room-rerouted');
    this.#forget(room);
    this.#lookUpAll(shard);
  }

  #lookUpAll(shard: GatewayShard): void {
    for (const connection of this.#clients) shard.lookUpRoomsOfClient(connection);
  }

  #forget(room: RoomId): void {
    this.#rooms.get(room)?.close();
    this.#rooms.delete(room);
  }

  #sendProgress(connection: GatewayConnection, room: RoomId): void {
    const { client, nonce, connectionNumber } = connection;
    const progress = connection.takeProgress(room);
    if (progress !== undefined) this.#host.send(client, { kind: 'sessionProgress', nonce, connectionNumber, progress });
  }

  #roomOf(name: RoomId): GatewayRoom {
    let room = this.#rooms.get(name);
    if (room === undefined) {
      const requestPage = (packet: PacketOf<'fetch'>) => this.#routes.to(name).send(packet);
      const shared = {
        host: this.#host,
        settings: this.#settings,
        rules: this.#rules,
        gatewayIdAndEpoch: this.#clients,
      };
      room = new GatewayRoom({ room: name, requestPage, ...shared });
      this.#rooms.set(name, room);
    }
    return room;
  }

  #removeMember(name: RoomId, client: NodeId, joinNumber?: number): void {
    const room = this.#rooms.get(name);
    room?.removeMember(client, joinNumber);
    if (room?.isIdle) this.#rooms.delete(name);
  }
}
