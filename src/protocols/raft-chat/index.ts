/**
 * The chat protocol: raft-chat on replicated shards, gateways, and clients that retry and resume. A shard is a Raft group
 * (Ongaro and Ousterhout 2014) of 1, 3, 5 or 7 voting replicas, plus spares: replicas that do not vote until an
 * operator adds them.
 */
import {
  type DiskReader,
  InvalidTopologyError,
  type NodeId,
  type NodeSpec,
  type Protocol,
  type RoomId,
  type Topology,
} from '../../contract/index.ts';
import { RaftChatClient } from './client/client.ts';
import { ClientStoreReader } from './client/store.ts';
import { commandsApplied } from './commands-applied.ts';
import { RoomsDiskReader } from './disk-reader.ts';
import { Gateway } from './gateway/gateway.ts';
import { mutants } from './mutants.ts';
import { bootReplica } from './replica/replica.ts';
import { correctRules, type Rules } from './state/rules.ts';
import { readSettings, settingDefinitions, shardOf } from './state/settings.ts';
import { hardStateFiles } from './storage/hard-state.ts';
import { initialFiles } from './storage/recovery.ts';
import { admits } from './wire/admits.ts';
import { codec } from './wire/codec.ts';
import type { RaftChatPacket } from './wire/packets.ts';

/** A node whose disk the checker can read. */
interface ReadableSpec extends NodeSpec<RaftChatPacket> {
  readonly reader: () => DiskReader;
}

interface Shard {
  readonly shard: number;
  /** The initial voters, then the spares. */
  readonly replicas: readonly NodeId[];
  readonly members: ReadonlyMap<RoomId, readonly NodeId[]>;
}

/** Node order: `s1r1`, `s1r2`, … with the shard's spares last, `s2r1`, …, then `gw1`, …, then clients. */
function layoutWith(rules: Rules, topology: Topology): readonly NodeSpec<RaftChatPacket>[] {
  const settings = readSettings(topology);
  const { clients, gateways: gatewayCount, retention } = topology;
  if (![1, 3, 5, 7].includes(topology.replicas)) {
    throw new InvalidTopologyError(`a shard of raft-chat has 1, 3, 5 or 7 replicas, not ${topology.replicas}`);
  }
  if (gatewayCount < 1) throw new InvalidTopologyError('raft-chat needs at least one gateway');
  const nodesPerShard = topology.replicas + settings.spares;
  const shards = shardsOf(topology, nodesPerShard);
  const firstGateway = shards.length * nodesPerShard + 1;
  const gateways = consecutive(firstGateway, gatewayCount);
  const rooms = topology.rooms.map(({ name }) => name);
  const groups = shards.map(({ replicas }) => replicas);
  const shardReplicas = shards.map(({ shard, replicas }) => ({ shard, replicas }));
  // All clients share their options and their `boot`: there may be 100,000.
  const bootOfClient = (isDurable: boolean): NodeSpec<RaftChatPacket>['boot'] => {
    const options = { rules, settings, gateways, rooms, isDurable };
    return (host) => new RaftChatClient(host, options);
  };
  const plainClient = { role: 'client', boot: bootOfClient(false) } as const;
  const durableClient = { role: 'client', boot: bootOfClient(true), reader: () => new ClientStoreReader() } as const;
  return [
    ...shards.flatMap(({ shard, replicas, members }) => {
      const voters = replicas.slice(0, topology.replicas);
      // Identifies the Raft group in packets. A shard that is created again has a new generation, and so a new group.
      const group = shard + (settings.generation - 1) * 2 ** 16;
      const options = { rules, settings, shard, shards: groups, group, voters, members, retention };
      return replicas.map((_, nth): ReadableSpec => {
        return {
          name: `s${shard}r${nth + 1}`,
          role: 'replica',
          shard,
          boot: (host) => bootReplica(host, options),
          initialFiles,
          reader: () => new RoomsDiskReader(shard, voters),
        };
      });
    }),
    ...gateways.map((_, nth): NodeSpec<RaftChatPacket> => {
      return {
        name: `gw${nth + 1}`,
        role: 'gateway',
        boot: (host) => new Gateway(host, { rules, settings, shards: shardReplicas }),
      };
    }),
    ...Array.from({ length: clients }, (_, nth): NodeSpec<RaftChatPacket> | ReadableSpec => {
      // The first `durable` clients store their deliveries on disk.
      return { name: `c${nth + 1}`, ...(nth < settings.durable ? durableClient : plainClient) };
    }),
  ];
}

function shardsOf({ shards, gateways, rooms }: Topology, nodesPerShard: number): readonly Shard[] {
  const lastServer = shards * nodesPerShard + gateways;
  return consecutive(1, shards).map((shard) => {
    const members = new Map<RoomId, readonly NodeId[]>();
    for (const room of rooms) {
      if (shardOf(room.name, shards) !== shard) continue;
      const ids = room.members.map((number) => lastServer + number);
      members.set(room.name, ids);
    }
    return { shard, replicas: consecutive((shard - 1) * nodesPerShard + 1, nodesPerShard), members };
  });
}

function consecutive(first: number, count: number): readonly number[] {
  return Array.from({ length: count }, (_, nth) => first + nth);
}

function isReadable(node: NodeSpec<RaftChatPacket>): node is ReadableSpec {
  return 'reader' in node;
}

/** The coverage points of the protocol. */
const sometimes = [
  'torn-tail-cut',
  // A replica found corruption in its log.
  'damage-found',
  'snapshot-taken',
  'snapshot-received',
  'divergent-tail-cut',
  'stale-candidate-refused',
  'stepped-down',
  // Followers formed the majority before the leader's own write was durable.
  'commit-without-leader-sync',
  // A leader committed entries of an earlier term.
  'committed-for-predecessor',
  'duplicate-dropped',
  'duplicate-not-applied',
  'voters-changed',
  'removed-leader-left',
  // The target of a leadership transfer won.
  'transferee-elected',
  'read-at-follower',
  'forwarded-to-leader',
  'session-expired',
  // After its session expired, a client learned whether its unanswered requests were applied.
  'found-applied',
  'found-not-applied',
  // A gateway fell too far behind in the leader's stream of effects.
  'effects-restarted',
  // A gateway got a range of older messages from a replica.
  'page-fetched',
  // A client needed messages that the room no longer keeps.
  'truncated-reader',
  'leader-overloaded',
  // A gateway learned that a room has moved to another shard.
  'room-rerouted',
  'client-redirected',
  // A gateway reached its rate limit for new connections.
  'connection-deferred',
];

/** The protocol with these rules. */
export function raftChatWith(rules: Rules): Protocol<RaftChatPacket> {
  return {
    name: 'raft-chat',
    summary: 'Chat over Raft shards, gateways and clients that retry and resume.',
    layout: (topology) => layoutWith(rules, topology),
    topologyOptions: ['shards', 'replicas', 'gateways', 'retention'],
    settings: settingDefinitions,
    codec,
    admits,
    diskReader: (node) => (isReadable(node) ? node.reader() : undefined),
    observes: [
      'resumed',
      'truncated',
      'connected',
      'disconnected',
      'readStarted',
      'readReturned',
      'applied',
      'restored',
      'memberJoined',
      'memberLeft',
      'custom',
      'becameLeader',
    ],
    // Packets that an idle cluster keeps sending.
    heartbeats: [
      'appendEntries',
      'appendEntriesResponse',
      'subscribe',
      'effects',
      'leaderHint',
      'hello',
      'helloResponse',
      // A removed voter may never learn of its removal, and goes on asking for pre-votes (Ongaro's thesis, 4.2.3).
      'requestVote',
      'requestVoteResponse',
    ],
    heartbeatsNeedTimers: true,
    properties: [commandsApplied],
    // Each shard must survive one corrupted copy of each log entry, and the permanent loss of a minority of its voters.
    model: { lost: 'minority', damaged: 1 },
    redundantFiles: hardStateFiles,
    // The commands of operators. `drain` moves clients or leadership away from a node, `serve` accepts clients again,
    // `lead` asks for leadership, and `voters` changes the voters.
    commands: {
      gateway: [
        { name: 'drain', followedBy: 'serve' },
        { name: 'serve' },
        { name: 'move', arguments: { room: 'room', to: 'shard' } },
        { name: 'delete', arguments: { room: 'room' }, followedBy: 'create' },
        // A room that is created again is a new room, with a generation number.
        { name: 'create', arguments: { room: (name) => `${name}~2` } },
      ],
      replica: [{ name: 'voters', arguments: { replicas: 'replicas' } }, { name: 'lead' }, { name: 'drain' }],
    },
    sometimes,
  };
}

export const raftChat: Protocol<RaftChatPacket> = { ...raftChatWith(correctRules), mutants: mutants(raftChatWith) };
