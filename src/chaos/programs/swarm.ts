/** The features of runs of programs, and their sets. */
import type { RandomStream } from '../random-stream.ts';
import { drawFeatures } from '../swarm.ts';

/** All features, each with the percentage of seeds that get it in addition to their set. */
const extraPercent = {
  /** Faults begin at an event of the programs, or while messages are in flight. */
  'at-events': 20,
  /** Clients send during a fault. */
  during: 40,
  /** Clients send during the recovery. */
  'busy-recovery': 15,
  /** An outage repeats several times, with no ordinary traffic in between. */
  again: 20,
  /** A second fault hits other nodes while the first one lasts. */
  nested: 10,
  /** A long idle period precedes a fault. */
  silences: 10,
  /** Faults, idle periods and gaps between messages last about as long as one of the programs' own timers. */
  timers: 15,
  /** Many messages are sent at the same instant, also by several clients. */
  bursts: 15,
  /** All senders keep sending for several periods of a timer. */
  steady: 15,
  /** Messages contain more than letters and digits. */
  'hostile-texts': 40,
  /** Many messages need more than one packet. In a run without faults, one burst fills the buffers. */
  large: 5,
  /** Slow links and slow disks widen every race. */
  'slow-links': 25,
  'slow-disks': 15,
  /** In the class `network`, packets are lost, duplicated or reordered. */
  flaky: 15,
  /** Messages go to several rooms. */
  rooms: 10,
  /** The client that most faults hit does not send, so only a heartbeat shows it a dead connection. */
  lurker: 25,
  /** Members leave their room and join it again. */
  membership: 15,
  /** The faults of servers hit one program alone, often for long. All others live to the end. */
  'one-program': 10,
  /** The faults of servers hit all of them at once. */
  'all-servers': 10,
} as const;

export type Feature = keyof typeof extraPercent;

export type SwarmConfig = ReadonlySet<Feature>;

const withFaults: readonly (readonly Feature[])[] = [
  ['at-events', 'during', 'one-program'],
  ['during', 'again', 'nested', 'steady', 'slow-links', 'busy-recovery', 'flaky'],
  ['at-events', 'busy-recovery', 'during', 'again', 'timers', 'slow-links'],
  ['silences', 'during', 'lurker', 'one-program'],
  ['at-events', 'bursts', 'slow-disks', 'again', 'flaky'],
  ['busy-recovery', 'lurker', 'nested', 'slow-links'],
  ['at-events', 'large', 'hostile-texts', 'all-servers'],
  ['silences', 'again', 'membership', 'flaky'],
  ['at-events', 'timers', 'again', 'steady'],
];

const withoutFaults: readonly (readonly Feature[])[] = [
  ['bursts', 'hostile-texts'],
  ['steady', 'slow-links', 'large', 'hostile-texts'],
  ['timers', 'membership'],
  ['bursts', 'silences', 'rooms', 'membership', 'slow-links'],
];

/** `seedsBefore` counts the earlier seeds of the same fault class, so the seeds of a class cycle through all sets. */
export function drawSwarmConfig(random: RandomStream, seedsBefore: number, hasFaults: boolean): SwarmConfig {
  return drawFeatures(random, hasFaults ? withFaults : withoutFaults, seedsBefore, extraPercent);
}
