/**
 * Protocols of equal nodes, as papers describe them: each peer broadcasts, receives packets and delivers. tutti runs
 * such a protocol as clients. Each room is a separate group of peers, with fixed members. Tiers of servers, such as a
 * master, may run beside the peers.
 */
import { type Disk, withPromises } from './disk.ts';
import { type Observer, observationNames } from './observer.ts';
import { type PeerRoom, PeerWorld, withOthers } from './peer-world.ts';
import type { AnyPacket, Host, Process } from './process.ts';
import type { CommandSpec, Mutant, NodeSpec, Protocol, Tier, Topology } from './protocol.ts';
import { whenStarted } from './startup.ts';
import type { Message, MessageId, NodeId, RoomId } from './values.ts';

/** The environment of a server beside the peers, in one room. */
export interface TierHost<Packet extends AnyPacket> extends Host<Packet> {
  /** The room that this peer or server runs for. Reports such as `observe.custom` need it. */
  readonly room: RoomId;
  /** The ids of all peers in the room. Every node gets the same frozen list. */
  readonly peers: readonly NodeId[];
  /** The ids of the servers in each of the protocol's `tiers`. */
  readonly tiers: Readonly<Record<string, readonly NodeId[]>>;
  /** The values of the protocol's `settings`. */
  readonly settings: Topology['settings'];
}

/** The environment of one peer in one room. */
export interface PeerHost<Packet extends AnyPacket> extends TierHost<Packet> {
  /** The ids of the other peers in the room. Each peer that reads it gets a copy, so large rooms need `peers`. */
  readonly others: readonly NodeId[];
  /** Passes a message to the application. A peer's own message counts as acknowledged when that peer delivers it. */
  deliver(message: Message): void;
}

/** The handlers of a peer. The rules of `Process` apply. */
export interface Peer<Packet extends AnyPacket> {
  /** Broadcasts a message of the application, which all peers should deliver, including this one. */
  broadcast(message: Message): void;
  receive(from: NodeId, packet: Packet): void;
  /** Another peer of the room, or a server of a tier, has crashed. The rules of `Process.crashed` apply. */
  crashed?(node: NodeId): void;
  /** Takes one of the protocol's `commands`. The peers of all rooms get it, unless its argument `room` names one. */
  command?(name: string, values: Readonly<Record<string, string | number | boolean>>): void;
  /** The variables that reports show, such as `{ clock, pending }`. The rules of `Process.state` apply. */
  state?(): unknown;
}

/** The handlers of a server beside the peers. It has no application, so it neither broadcasts nor delivers. */
export type TierServer<Packet extends AnyPacket> = Omit<Peer<Packet>, 'broadcast'>;

/** Servers beside the peers. Their names are those of the tier with a number: master-1, master-2, … */
export interface PeerTier<Packet extends AnyPacket> extends Tier, Pick<NodeSpec, 'isReliable'> {
  /** Starts a server in one room. Like a peer, a server runs once for each room. */
  boot(host: TierHost<Packet>): TierServer<Packet> | Promise<TierServer<Packet>>;
}

/** A protocol whose peers all run the same code. `topology.clients` is their number, and their names are c1, c2, … */
export interface PeerProtocol<Packet extends AnyPacket>
  extends Omit<
    Protocol<Packet>,
    | 'layout'
    | 'topologyOptions'
    | 'hasFixedMembers'
    | 'positions'
    | 'codec'
    | 'admits'
    | 'diskReader'
    | 'commands'
    | 'mutants'
  > {
  /** The commands that an operator may give to a peer (under `client`), or to the servers of a tier. */
  readonly commands?: Readonly<Partial<Record<string, readonly (string | CommandSpec)[]>>>;
  /** The servers beside the peers, such as a master or a sequencer, by the name of their tier. */
  readonly tiers?: Readonly<Record<string, PeerTier<Packet>>>;
  /** Starts a peer in one room. It is called at the start of the run, and at each restart after a crash. */
  peer(host: PeerHost<Packet>): Peer<Packet> | Promise<Peer<Packet>>;
  /** Variants with known bugs, by name. */
  readonly mutants?: Readonly<Record<string, PeerMutant<Packet> | Mutant<Packet>>>;
}

/** A variant with a known bug. Its `peer` or its `tiers` replace those of the protocol. */
export interface PeerMutant<Packet extends AnyPacket>
  extends Omit<Mutant<Packet>, 'apply'>,
    Partial<Pick<PeerProtocol<Packet>, 'peer' | 'tiers'>> {}

/**
 * Defines a protocol, either of equal peers or with a `layout` of clients and servers. `Packet` is the union of its
 * packets, and gives `host.send` and `receive` their types.
 *
 * @throws TypeError if the definition has both `peer` and `layout`.
 * @example
 * export default defineProtocol<{ kind: 'data'; message: Message }>({
 *   name: 'send-to-all',
 *   model: { links: 'reliable', failures: 'none' },
 *   guarantees: { order: 'none', persisted: false },
 *   peer: (host) => ({
 *     broadcast(message) {
 *       for (const peer of host.peers) host.send(peer, { kind: 'data', message });
 *     },
 *     receive: (_from, { message }) => host.deliver(message),
 *   }),
 * });
 */
export function defineProtocol<Packet extends AnyPacket>(
  definition: PeerProtocol<Packet> | Protocol<Packet>,
): Protocol<Packet> {
  if (!('peer' in definition)) return definition;
  if ('layout' in definition) throw new TypeError('a protocol has either `peer` or `layout`, not both');
  const { peer, commands = {}, mutants, ...declarations } = definition;
  const layout = (topology: Topology) => layoutOfPeers(topology, peer, definition.tiers);
  return {
    ...declarations,
    topologyOptions: [],
    hasFixedMembers: true,
    positions: 'sparse',
    commands,
    layout,
    ...(mutants && { mutants: mutantsOf(definition) }),
  };
}

function mutantsOf<Packet extends AnyPacket>({
  mutants = {},
  ...correct
}: PeerProtocol<Packet>): Record<string, Mutant<Packet>> {
  const entries = Object.entries(mutants).map(([name, mutant]) => {
    const { summary, breaks, ...replaced } = mutant;
    const apply = (protocol: Protocol<Packet>) => {
      const tiers = { ...correct.tiers, ...('tiers' in mutant && mutant.tiers) };
      const variant = 'apply' in mutant ? mutant.apply(protocol) : defineProtocol({ ...correct, ...replaced, tiers });
      if ('peer' in variant) throw new TypeError('`apply` cannot replace `peer`: write { summary, breaks, peer }');
      return variant;
    };
    if (!['peer', 'tiers', 'apply'].some((key) => key in mutant))
      throw new TypeError(`the mutant "${name}" changes nothing: give it a \`peer\` or \`tiers\``);
    return [name, { summary, breaks, apply }];
  });
  return Object.fromEntries(entries);
}

type StartPeer<Packet extends AnyPacket> = PeerProtocol<Packet>['peer'];

/** The peers come first, so that a peer's id is its client number. */
function layoutOfPeers<Packet extends AnyPacket>(
  topology: Topology,
  start: StartPeer<Packet>,
  declared: PeerProtocol<Packet>['tiers'] = {},
): readonly NodeSpec<Packet>[] {
  const nodes: NodeSpec<Packet>[] = [];
  const world = new PeerWorld(topology);
  const bootPeer = (host: Host<Packet>) => bootNode(host, world, (roomHost) => startPeer(roomHost, start));
  for (let number = 1; number <= topology.clients; number++)
    nodes.push({ name: `c${number}`, role: 'client', isPeer: true, boot: bootPeer });
  for (const [tier, ids] of Object.entries(world.tiers)) {
    const spec = declared[tier];
    if (spec === undefined) throw new TypeError(`there is no tier "${tier}"`);
    if (typeof spec.boot !== 'function') throw new TypeError(`the tier "${tier}" needs a \`boot\` function`);
    const { isReliable = false } = spec;
    const boot = (host: Host<Packet>) =>
      bootNode(host, world, (roomHost) => whenStarted(roomHost, spec.boot(roomHost)));
    for (const index of ids.keys())
      nodes.push({ name: `${tier}-${index + 1}`, role: 'server', tier, isReliable, boot });
  }
  return nodes;
}

type PeerOrServer<Packet extends AnyPacket> = TierServer<Packet> & Partial<Peer<Packet>>;

/** A node runs one peer for each of its rooms, or one server for every room. */
function bootNode<Packet extends AnyPacket>(
  host: Host<Packet>,
  world: PeerWorld,
  start: (host: TierHost<Packet>) => PeerOrServer<Packet>,
): Process<Packet> {
  const { rooms, tiers, settings } = world;
  const onlyRoom = rooms.length === 1 ? rooms[0]?.name : undefined;
  const peersByRoom = new Map<RoomId | undefined, PeerOrServer<Packet>>();
  const ownRooms = world.roomsOf(host.id);
  const recoveringRooms = new Set(ownRooms);
  const ofNode = onlyRoom === undefined ? { ...membersOf(host), observe: boundMethodsOf(host.observe) } : host;
  for (const room of ownRooms) {
    // The node counts for `model.faulty` until it has recovered in all its rooms.
    const recoveryEnded = () => {
      recoveringRooms.delete(room);
      if (recoveringRooms.size === 0) host.observe.recoveryEnded();
    };
    const roomHost = onlyRoom === undefined ? hostForRoom(ofNode, room, rooms.length, recoveryEnded) : host;
    const tierHost = { room: room.name, peers: room.peers, tiers, settings, ...membersOf(roomHost) };
    peersByRoom.set(room.name, start(tierHost));
  }
  const onlyPeer = peersByRoom.get(onlyRoom);
  const hasState = [...peersByRoom.values()].some((peer) => 'state' in peer);
  let statesOfRooms: object | undefined;
  const state = () => {
    if (onlyRoom !== undefined) return onlyPeer?.state?.();
    statesOfRooms ??= lazyStatesOf(peersByRoom);
    return statesOfRooms;
  };
  const handlesCrashes = [...peersByRoom.values()].some((peer) => typeof peer.crashed === 'function');
  const crashed = (node: NodeId) => {
    for (const { name } of world.roomsOf(node)) peersByRoom.get(name)?.crashed?.(node);
  };
  return {
    ...(hasState && { state }),
    ...(handlesCrashes && { crashed }),
    receive: (from, packet: Packet & { readonly room?: RoomId }) =>
      (onlyRoom === undefined ? peersByRoom.get(packet.room) : onlyPeer)?.receive(from, packet),
    perform(operation) {
      if (operation.kind === 'command') {
        const { name, arguments: values } = operation;
        for (const [room, peer] of peersByRoom) {
          if (peer.command === undefined) throw new TypeError(`the node needs a \`command\` handler for "${name}"`);
          if ((values.room ?? room) === room) peer.command(name, values);
        }
      }
      if (operation.kind !== 'broadcast') return;
      const { room, message } = operation;
      host.observe.broadcast(room, message.id);
      const peer = peersByRoom.get(room);
      if (peer === undefined) return host.observe.outcome(room, message.id, 'rejected', 'not a member');
      return peer.broadcast?.(message);
    },
  };
}

/** A report shows only a few of a node's rooms, so the state of each room is a getter. */
function lazyStatesOf(peersByRoom: ReadonlyMap<RoomId | undefined, Pick<Peer<AnyPacket>, 'state'>>): object {
  const states = {};
  for (const [room, peer] of peersByRoom)
    Object.defineProperty(states, String(room), { enumerable: true, get: () => peer.state?.() });
  return states;
}

function startPeer<Packet extends AnyPacket>(host: TierHost<Packet>, start: StartPeer<Packet>): Peer<Packet> {
  const { room } = host;
  const unacknowledged = new Set<MessageId>();
  const peerHost: Omit<PeerHost<Packet>, 'others'> = {
    room,
    peers: host.peers,
    tiers: host.tiers,
    settings: host.settings,
    deliver(message) {
      host.observe.delivered(room, 0, message);
      if (unacknowledged.delete(message.id)) host.observe.outcome(room, message.id, 'acknowledged');
    },
    ...membersOf(host),
  };
  const peer = whenStarted(host, start(withOthers(peerHost)), 'peer');
  return {
    ...(typeof peer.state === 'function' && { state: () => peer.state?.() }),
    ...(typeof peer.crashed === 'function' && { crashed: (node: NodeId) => peer.crashed?.(node) }),
    receive: (from, packet) => peer.receive(from, packet),
    ...(typeof peer.command === 'function' && { command: peer.command.bind(peer) }),
    broadcast(message) {
      unacknowledged.add(message.id);
      return peer.broadcast(message);
    },
  };
}

/** Copies the host's members by name, because a wrapper of the host may inherit them. */
function membersOf<Packet extends AnyPacket>(host: Host<Packet>): Host<Packet> {
  const { id, assumesDetector, wallClockUs, monotonicUs, random, send, setTimer, clearTimer, disk, observe } = host;
  return { id, assumesDetector, wallClockUs, monotonicUs, random, send, setTimer, clearTimer, disk, observe };
}

/** Keeps the packets, timers, files and leaders of one room apart from those of the node's other rooms. */
function hostForRoom<Packet extends AnyPacket>(
  host: Host<Packet>,
  { name: room, number }: PeerRoom,
  roomCount: number,
  recoveryEnded: () => void,
): Host<Packet> {
  const prefix = `${room}.`;
  return {
    ...membersOf(host),
    send: (to, packet) => host.send(to, { ...packet, room }),
    setTimer: (name, delayUs, fire) => host.setTimer(prefix + name, delayUs, fire),
    clearTimer: (name) => host.clearTimer(prefix + name),
    disk: diskWithPrefix(host.disk, prefix),
    observe: { ...observerForRoom(host.observe, number, roomCount), recoveryEnded },
  };
}

/** The rooms of a node share these functions. */
function boundMethodsOf(observe: Observer): Observer {
  return Object.fromEntries(observationNames.map((name) => [name, observe[name].bind(observe)])) as unknown as Observer;
}

/** Shard 1 of the n-th room becomes shard n. If a room has further shards, they follow those of all rooms. */
function observerForRoom(observe: Observer, roomNumber: number, roomCount: number): Observer {
  return {
    ...observe,
    becameLeader: (shard, epoch) => observe.becameLeader((shard - 1) * roomCount + roomNumber, epoch),
  };
}

function diskWithPrefix(disk: Disk, prefix: string): Disk {
  const ownNames = (files: readonly string[]) =>
    files.filter((file) => file.startsWith(prefix)).map((file) => file.slice(prefix.length));
  return withPromises({
    list: (done) => disk.list((error, files) => done(error, error ? files : ownNames(files))),
    size: (file, done) => disk.size(prefix + file, done),
    read: (file, offset, length, done) => disk.read(prefix + file, offset, length, done),
    write: (file, offset, bytes, done) => disk.write(prefix + file, offset, bytes, done),
    truncate: (file, size, done) => disk.truncate(prefix + file, size, done),
    sync: (file, done) => disk.sync(prefix + file, done),
    rename: (from, to, done) => disk.rename(prefix + from, prefix + to, done),
    remove: (file, done) => disk.remove(prefix + file, done),
    syncDirectory: (done) => disk.syncDirectory(done),
  });
}
