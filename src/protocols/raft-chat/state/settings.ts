/** The settings of the protocol, and the placement of rooms on shards. */

import { ByteWriter, digest } from '../../../contract/bytes/index.ts';
import { InvalidTopologyError, type RoomId, type Setting, type Topology } from '../../../contract/index.ts';

export const settingDefinitions = {
  heartbeatUs: {
    summary: 'Interval between heartbeats of a leader.',
    isDuration: true,
    default: 100_000,
    min: 1_000,
    max: 10_000_000,
    chaos: { min: 40_000, max: 100_000 },
  },
  electionUs: {
    summary: 'Shortest election timeout of a replica; the longest is twice that.',
    isDuration: true,
    default: 300_000,
    min: 10_000,
    max: 60_000_000,
    chaos: { min: 250_000, max: 600_000 },
  },
  batchUs: {
    summary: 'Pause of a leader between two batches, unless one fills a packet. Saves packets in very large rooms.',
    isDuration: true,
    default: 0,
    min: 0,
    max: 1_000_000,
    chaos: { min: 0, max: 100_000 },
  },
  append: { summary: 'Most entries in one packet between servers.', default: 64, min: 1, max: 10_000 },
  pipeline: { summary: 'Most packets with entries in flight to one follower.', default: 8, min: 1, max: 1_000 },
  waiting: {
    summary: "Most uncommitted entries in a leader's log; further requests are rejected as busy.",
    default: 1_024,
    min: 1,
    max: 1 << 20,
  },
  sessions: {
    summary: "A room forgets a client's session after this many requests of others.",
    default: 1_024,
    min: 1,
    max: 1 << 20,
    chaos: { min: 5, max: 1 << 20 },
  },
  cache: {
    summary: 'Committed entries, and messages of each room, that replicas and gateways keep in memory.',
    default: 256,
    min: 1,
    max: 1 << 20,
  },
  maxNewConnections: {
    summary: 'New connections that a gateway accepts within one heartbeat; others retry.',
    default: 1_000,
    min: 1,
    max: 1 << 20,
  },
  page: { summary: 'Most messages in one packet to a client.', default: 32, min: 1, max: 1_000 },
  window: {
    summary: 'Most unacknowledged messages in flight to one member of a room.',
    default: 128,
    min: 1,
    max: 10_000,
  },
  outbox: {
    summary: 'Most unanswered broadcasts of a client to one room; more are rejected.',
    default: 1_024,
    min: 1,
    max: 1 << 20,
  },
  requestsPerPacket: { summary: 'Most requests to a room in one packet.', default: 8, min: 1, max: 1_000 },
  durable: {
    summary: 'How many clients, from the first on, store what they deliver on a disk.',
    default: 0,
    min: 0,
    max: 1 << 20,
    chaos: { min: 0, max: 6 },
  },
  storeBytes: { summary: 'Size at which such a client compacts its store.', default: 16_384, min: 64, max: 1 << 28 },
  helloUs: {
    summary: 'Interval between keep-alive packets (hellos) of a client to its gateway.',
    isDuration: true,
    default: 1_000_000,
    min: 10_000,
    max: 60_000_000,
    chaos: { min: 400_000, max: 2_000_000 },
  },
  retryUs: {
    summary: 'Time after which a client repeats an unanswered request.',
    isDuration: true,
    default: 150_000,
    min: 1_000,
    max: 60_000_000,
    chaos: { min: 80_000, max: 500_000 },
  },
  spares: {
    summary: 'Replicas of each shard that do not vote until an operator adds them.',
    default: 0,
    min: 0,
    max: 9,
    chaos: { min: 0, max: 3 },
  },
  generation: {
    summary: 'Increase it when shards are created again on the same nodes; they ignore older packets.',
    default: 1,
    min: 1,
    max: 65_535,
  },
  snapshotBytes: {
    summary: 'A replica takes a snapshot when its log has grown by this many bytes, and by the size of the last one.',
    default: 1 << 20,
    min: 1,
    max: 1 << 30,
  },
  chunkBytes: {
    summary: 'Most bytes of a snapshot in one packet.',
    default: 1 << 15,
    min: 1,
    max: 1 << 20,
    chaos: { min: 128, max: 1 << 20 },
  },
  segmentBytes: { summary: 'Size at which a log segment is full.', default: 1 << 16, min: 1, max: 1 << 30 },
} as const satisfies Readonly<Record<string, Setting>>;

export type Settings = { readonly [Name in keyof typeof settingDefinitions]: number };

/** @throws InvalidTopologyError if a setting is out of its bounds. */
export function readSettings(topology: Topology): Settings {
  const setting = (name: keyof typeof settingDefinitions): number => {
    const value = topology.settings[name] ?? settingDefinitions[name].default;
    const { min, max } = settingDefinitions[name];
    if (Number.isInteger(value) && value >= min && value <= max) return value;
    throw new InvalidTopologyError(`${name} must be an integer from ${min} to ${max}, not ${value}`);
  };
  const names = Object.keys(settingDefinitions).sort() as (keyof typeof settingDefinitions)[];
  return Object.fromEntries(names.map((name) => [name, setting(name)])) as Settings;
}

/**
 * The shard of `room`, from 1 to `shards`, by rendezvous hashing (Thaler and Ravishankar 1998). Adding a shard
 * moves only the rooms that the new shard gets.
 */
export function shardOf(room: RoomId, shards: number): number {
  let best = 1;
  let highestWeight = -1;
  for (let shard = 1; shard <= shards; shard++) {
    const weight = digest(new ByteWriter().u32(shard).text(room).finish());
    if (weight > highestWeight) {
      highestWeight = weight;
      best = shard;
    }
  }
  return best;
}
