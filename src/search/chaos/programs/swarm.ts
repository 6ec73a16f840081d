/**
 * The swarm configuration of a seed: a few features, each made frequent for the whole run (swarm testing: Groce et al.,
 * ISSTA 2012). A bug that needs three independent features is rarely hit, so related features form sets, and seeds
 * cycle through the sets.
 */
import type { RandomStream } from '../random-stream.ts';

/** All features, each with the percentage of seeds that get it in addition to their set. */
const extraPercent = {
  /** Messages are in flight when a fault begins. */
  'in-flight': 25,
  /** Clients send during a fault. */
  during: 40,
  /** A burst comes right when a client connects again, or begins just before. */
  'at-reconnect': 10,
  /** A second fault hits the recovery from the first. */
  again: 15,
  /** A long idle period precedes a fault. */
  silences: 10,
  /** Faults and idle periods last about as long as one of the programs' own timers. */
  timers: 15,
  /** Many messages are sent at the same instant, also by several clients. */
  bursts: 15,
  /** Messages contain characters of several bytes. */
  unicode: 40,
  /** Message sizes go up to the workload's maximum. */
  large: 5,
  /** Slow links and slow disks widen every race. */
  'slow-links': 25,
  'slow-disks': 15,
  /** Messages go to several rooms. */
  rooms: 10,
  /** The client that most faults hit never sends, so only a heartbeat shows it a dead connection. */
  lurker: 25,
  /** One client joins or connects after the first messages. */
  'late-joiner': 10,
} as const;

export type Feature = keyof typeof extraPercent;

export type SwarmConfig = ReadonlySet<Feature>;

const withFaults: readonly (readonly Feature[])[] = [
  ['in-flight', 'during'],
  ['during', 'again'],
  ['at-reconnect', 'during', 'again'],
  ['silences', 'during', 'lurker'],
  ['in-flight', 'large', 'unicode'],
  ['silences', 'again'],
  ['in-flight', 'bursts', 'slow-disks'],
  ['at-reconnect', 'lurker'],
  ['timers', 'in-flight', 'during', 'slow-links'],
];

const withoutFaults: readonly (readonly Feature[])[] = [
  ['bursts', 'unicode'],
  ['large', 'unicode', 'bursts'],
  ['silences', 'timers'],
  ['bursts', 'rooms', 'late-joiner', 'slow-links'],
];

/** `seedsBefore` counts the earlier seeds of the same fault class, so the seeds of a class cycle through all sets. */
export function drawSwarmConfig(random: RandomStream, seedsBefore: number, hasFaults: boolean): SwarmConfig {
  const sets = hasFaults ? withFaults : withoutFaults;
  const features = Object.keys(extraPercent).sort() as Feature[];
  const set = sets[seedsBefore % sets.length]!;
  // Each feature draws from its own random stream.
  const extras = features.filter((feature) => random.fork(feature).chance(extraPercent[feature]));
  // A lurker has no messages in flight.
  return new Set([...set, ...extras.filter((feature) => feature !== 'lurker' || !set.includes('in-flight'))]);
}
