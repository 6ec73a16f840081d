/**
 * The outages of each fault class: faults with a start and, mostly, a duration. Each is an entry of `faults:` in a
 * scenario file, without its start time.
 */
import { type FaultClass, formatDuration } from '../scenario/index.ts';
import { duration, type RandomStream, type ScenarioFragment } from './random-stream.ts';

export interface Outage {
  readonly random: RandomStream;
  /** A client, or one or more servers, as `OutageKind.hits` says. */
  readonly target: string | readonly string[];
  /** The links that a partition or a clog hits. */
  readonly cut: ScenarioFragment;
  /** All clients that faults may hit. */
  readonly clients: Outage['target'];
  /** The duration, as scenario files write it. */
  readonly length: string;
  /** The duration of a timer of the system, such as a heartbeat or a timeout. */
  readonly timerUs: number;
  readonly maxStepUs: number;
  /** A target has `stop-grace`. */
  readonly hasOwnGrace: boolean;
}

export interface OutageKind {
  /** Its relative probability: for programs within its class, and for protocols among all classes. */
  readonly weights: readonly [programs: number, protocols: number];
  /** The target of the fault. `disk` is a server that writes files. */
  readonly hits: 'client' | 'server' | 'disk';
  /** The fault restarts a process, which costs as much real time as a hundred messages. */
  readonly restarts?: true;
  /** The fault matters only once buffers are full. */
  readonly needsBacklog?: true;
  /** The fault can damage a file only between a write and its sync. */
  readonly losesUnsyncedData?: true;
  /** The entry of `faults:`. */
  rule(outage: Outage): ScenarioFragment;
}

/** The latency within a city: between the presets `zone` (one availability zone) and `wan`. */
export const metro = { p50: '5ms', p90: '15ms', p99: '40ms', max: '100ms' };

/** A fault that lasts for the outage. */
const lasting =
  (verb: string, keys?: ScenarioFragment) =>
  ({ target, length }: Outage) => ({ [verb]: target, ...keys, for: length });

const partition = ({ cut, length }: Outage) => ({ partition: cut, for: length });
const clog = ({ cut, length }: Outage) => ({ clog: cut, for: length });

const flap = ({ random, cut, length, timerUs }: Outage) => {
  const period = random.durations(Math.max(1_100, timerUs / 10), timerUs / 2);
  return { flap: cut, down: period, up: period, for: length };
};

/** A round trip on the grey link takes about as long as the timer. */
const delay = ({ random, target, length, timerUs }: Outage) => ({
  grey: target,
  loss: random.oneOf(['0%', '0%', '20%']),
  delay: `${duration(timerUs / 3)}..${duration((2 * timerUs) / 3)}`,
  for: length,
});

const crash = ({ target, length }: Outage) => ({ crash: target, restart: length });

const powerLoss = (weights: OutageKind['weights'], keys?: ScenarioFragment): OutageKind => ({
  weights,
  hits: 'server',
  restarts: true,
  losesUnsyncedData: true,
  rule: ({ target, length }) => ({ 'power-loss': target, restart: length, ...keys }),
});

const clockStep = ({ random, target, timerUs, maxStepUs }: Outage) => ({
  'clock-step': target,
  by: formatDuration(Math.min(maxStepUs, random.chance(25) ? 2 * timerUs : random.logUniform(1e6, 20 * maxStepUs))),
});

export const outageKinds: Readonly<Record<FaultClass, readonly OutageKind[]>> = {
  network: [
    { weights: [5, 2], hits: 'client', needsBacklog: true, rule: lasting('stop-reading') },
    { weights: [3, 0], hits: 'client', rule: clog },
    { weights: [2, 3], hits: 'client', rule: partition },
    { weights: [3, 11], hits: 'server', rule: partition },
    { weights: [2, 2], hits: 'client', rule: lasting('half-open') },
    { weights: [1, 4], hits: 'server', rule: clog },
    { weights: [2, 0], hits: 'client', rule: delay },
    { weights: [1, 2], hits: 'server', rule: delay },
    { weights: [1, 1], hits: 'client', needsBacklog: true, rule: lasting('slow-reader', { cost: '20ms..200ms' }) },
    { weights: [0, 1], hits: 'server', rule: flap },
    { weights: [0, 1], hits: 'server', rule: lasting('swizzle', { swizzle: 'nodes' }) },
  ],
  disconnects: [
    { weights: [8, 4], hits: 'client', rule: lasting('disconnect') },
    { weights: [2, 0], hits: 'client', rule: lasting('disconnect', { silent: true }) },
    { weights: [1, 1], hits: 'client', rule: ({ clients, length }) => ({ storm: clients, for: length }) },
  ],
  // A SIGTERM without a later SIGKILL is never generated: a correct program may wait for its connections without end.
  deploys: [
    {
      weights: [1, 0],
      hits: 'server',
      restarts: true,
      rule: ({ random, target, length, hasOwnGrace }) => ({
        deploy: target,
        ...(!hasOwnGrace && { grace: random.oneOf(['1s', '10s']) }),
        restart: length,
      }),
    },
  ],
  crashes: [
    { weights: [5, 8], hits: 'server', restarts: true, rule: crash },
    { weights: [1, 3], hits: 'client', restarts: true, rule: crash },
  ],
  'power-loss': [powerLoss([1, 13])],
  // The disks of protocols always keep only what POSIX guarantees.
  'posix-power-loss': [powerLoss([1, 0], { 'file-system': 'posix' })],
  'disk-errors': [
    { weights: [1, 5], hits: 'disk', rule: lasting('disk-stall') },
    { weights: [1, 1], hits: 'disk', rule: lasting('disk-full') },
  ],
  clocks: [
    { weights: [6, 2], hits: 'server', rule: clockStep },
    { weights: [1, 0], hits: 'client', rule: clockStep },
    { weights: [3, 3], hits: 'server', rule: lasting('pause') },
    { weights: [2, 1], hits: 'client', rule: lasting('pause') },
    { weights: [1, 1], hits: 'server', rule: lasting('clock-rate', { by: '5%..40%' }) },
    { weights: [0, 2], hits: 'server', rule: lasting('clock-freeze', { clock: 'wall' }) },
    { weights: [0, 1], hits: 'server', rule: lasting('clock-freeze', { clock: 'monotonic' }) },
    { weights: [0, 1], hits: 'server', rule: lasting('slow', { cost: '1ms..5ms' }) },
  ],
};

/**
 * One or two kinds of the class, for a run of programs. None if the class has nothing to hit. `seedsBefore` counts the
 * earlier seeds of the class. It picks the first kind from a low-discrepancy sequence (multiples of 0.618, modulo 1),
 * so that a few seeds cover the kinds in proportion to their weights.
 */
export function drawOutageKinds(
  random: RandomStream,
  faultClass: FaultClass,
  seedsBefore: number,
  canHit: (kind: OutageKind) => boolean,
): readonly OutageKind[] {
  const weighted = outageKinds[faultClass]
    .filter(canHit)
    .flatMap((kind) => Array<OutageKind>(kind.weights[0]).fill(kind));
  const first = weighted[Math.floor(((((seedsBefore % 1_000) * 618) % 1_000) * weighted.length) / 1_000)];
  return first === undefined ? [] : [first, random.oneOf(weighted)];
}
