/**
 * The outages of each fault class: faults with a start and, mostly, a duration. Each is an entry of `faults:` in a
 * scenario file, without its start time.
 */
import { type FaultClass, formatDuration } from '../../scenario/index.ts';
import { duration, type RandomStream, type ScenarioFragment } from '../random-stream.ts';

export interface Outage {
  readonly random: RandomStream;
  /** A client, or one or more servers, as `OutageKind.hits` says. */
  readonly target: string | readonly string[];
  /** The links that a partition or a network stall (`clog`) hits. */
  readonly cut: ScenarioFragment;
  /** All clients that faults may hit. */
  readonly clients: Outage['target'];
  /** The duration, as scenario files write it. */
  readonly length: string;
  /** A random guess at the duration of one of the protocol's timers, such as a heartbeat or a timeout. */
  readonly timerUs: number;
  readonly maxStepUs: number;
}

export interface OutageKind {
  /** The relative probability of this outage among the outages of all fault classes. */
  readonly weight: number;
  /** The target of the fault. `disk` is a server that writes files. */
  readonly hits: 'client' | 'server' | 'disk';
  /** The fault restarts a process. */
  readonly restarts?: true;
  /** The fault can damage a file only between a write and its sync. */
  readonly losesUnsyncedData?: true;
  /** Returns the fault rule for this outage, as an entry of a scenario's `faults` list. */
  rule(outage: Outage): ScenarioFragment;
}

/** The latency within a city: between the presets `zone` (one availability zone) and `wan`. */
export const metro = { p50: '5ms', p90: '15ms', p99: '40ms', max: '100ms' };

/** Builds a fault rule that lasts for the length of the outage. */
const lasting =
  (verb: string, keys?: ScenarioFragment) =>
  ({ target, length }: Outage) => ({ [verb]: target, ...keys, for: length });

const partition = ({ cut, length }: Outage) => ({ partition: cut, for: length });
const clog = ({ cut, length }: Outage) => ({ clog: cut, for: length });

/** The link of a client fails in one direction. */
const oneWayPartition = ({ random, target, length }: Outage) => ({
  partition: random.chance(50) ? { from: target, to: 'servers' } : { from: 'servers', to: target },
  for: length,
});

/** Slows the target's links so that a round trip takes about as long as the timer `timerUs`. */
const delay = ({ random, target, length, timerUs }: Outage) => ({
  grey: target,
  loss: random.oneOf(['0%', '0%', '20%']),
  delay: `${duration(timerUs / 3)}..${duration((2 * timerUs) / 3)}`,
  for: length,
});

const crash = ({ target, length }: Outage) => ({ crash: target, restart: length });

const powerLoss = ({ target, length }: Outage) => ({ 'power-loss': target, restart: length });

const clockStep = ({ random, target, timerUs, maxStepUs }: Outage) => ({
  'clock-step': target,
  by: formatDuration(Math.min(maxStepUs, random.chance(25) ? 2 * timerUs : random.logUniform(1e6, 20 * maxStepUs))),
});

export const outageKinds: Readonly<Record<FaultClass, readonly OutageKind[]>> = {
  network: [
    { weight: 2, hits: 'client', rule: lasting('stop-reading') },
    { weight: 3, hits: 'client', rule: partition },
    { weight: 11, hits: 'server', rule: partition },
    { weight: 2, hits: 'client', rule: oneWayPartition },
    { weight: 4, hits: 'server', rule: clog },
    { weight: 2, hits: 'server', rule: delay },
  ],
  disconnects: [
    { weight: 4, hits: 'client', rule: lasting('disconnect') },
    { weight: 1, hits: 'client', rule: ({ clients, length }) => ({ storm: clients, for: length }) },
  ],
  // Deploys do not apply, because a protocol's nodes are not OS processes and cannot get SIGTERM.
  deploys: [],
  // A protocol has no browser clients.
  tabs: [],
  crashes: [
    { weight: 8, hits: 'server', restarts: true, rule: crash },
    { weight: 3, hits: 'client', restarts: true, rule: crash },
  ],
  'power-loss': [{ weight: 13, hits: 'server', restarts: true, losesUnsyncedData: true, rule: powerLoss }],
  // This class adds nothing for a protocol: after any power loss, its disks already keep only what POSIX guarantees.
  'posix-power-loss': [],
  'disk-errors': [
    { weight: 5, hits: 'disk', rule: lasting('disk-stall') },
    { weight: 1, hits: 'disk', rule: lasting('disk-full') },
  ],
  clocks: [
    { weight: 2, hits: 'server', rule: clockStep },
    { weight: 3, hits: 'server', rule: lasting('pause') },
    { weight: 1, hits: 'client', rule: lasting('pause') },
    { weight: 2, hits: 'server', rule: lasting('clock-freeze', { clock: 'wall' }) },
    { weight: 1, hits: 'server', rule: lasting('clock-freeze', { clock: 'monotonic' }) },
    { weight: 1, hits: 'server', rule: lasting('slow', { cost: '1ms..5ms' }) },
  ],
};
