/**
 * The outages of each fault class: faults with a start and, mostly, a duration. Each is an entry of `faults:` in a
 * scenario file, without its start time.
 */
import { type FaultClass, formatDuration } from '../../../scenario/index.ts';
import { duration, type RandomStream, roundToTwoDigits, type ScenarioFragment } from '../random-stream.ts';
import type { ProgramProfile } from './profile.ts';

export interface Outage {
  readonly random: RandomStream;
  /** A client, or one or more servers, as `OutageKind.hits` says. */
  readonly target: string | readonly string[];
  /** All clients that faults may hit. */
  readonly clients: readonly string[];
  /** The duration, as scenario files write it. */
  readonly length: string;
  /** The duration of a timer that the programs set, such as a heartbeat or a timeout. One second if none fits. */
  readonly timerUs: number;
  readonly maxStepUs: number;
  /** A target has `stop-grace`. */
  readonly hasOwnGrace: boolean;
}

export interface OutageKind {
  /** Its relative probability within its class. */
  readonly weight: number;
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

const isolate = ({ target, length }: Outage) => ({ partition: { isolate: target }, for: length });

/** A round trip on the grey link takes about as long as the timer. */
const delay = ({ random, target, length, timerUs }: Outage) => ({
  grey: target,
  loss: random.oneOf(['0%', '0%', '20%']),
  delay: `${duration(timerUs / 3)}..${duration((2 * timerUs) / 3)}`,
  for: length,
});

const crash = ({ target, length }: Outage) => ({ crash: target, restart: length });
const pause = ({ target, length }: Outage) => ({ pause: target, for: length });

const powerLoss = (keys: ScenarioFragment): OutageKind => ({
  weight: 1,
  hits: 'server',
  restarts: true,
  losesUnsyncedData: true,
  rule: ({ target, length }) => ({ 'power-loss': target, restart: length, ...keys }),
});

function clockStep({ random, target, timerUs, maxStepUs }: Outage) {
  const stepUs = roundToTwoDigits(random.chance(70) ? 2 * timerUs : random.logUniform(1_000, 3_600_000_000));
  return { 'clock-step': target, by: formatDuration(Math.min(stepUs, maxStepUs)) };
}

const kinds: Readonly<Record<FaultClass, readonly OutageKind[]>> = {
  network: [
    {
      weight: 5,
      hits: 'client',
      needsBacklog: true,
      rule: ({ target, length }) => ({ 'stop-reading': target, for: length }),
    },
    { weight: 3, hits: 'client', rule: isolate },
    { weight: 3, hits: 'server', rule: isolate },
    { weight: 2, hits: 'client', rule: ({ target, length }) => ({ 'half-open': target, for: length }) },
    { weight: 1, hits: 'server', rule: ({ target, length }) => ({ clog: { isolate: target }, for: length }) },
    { weight: 2, hits: 'client', rule: delay },
    { weight: 1, hits: 'server', rule: delay },
    {
      weight: 1,
      hits: 'client',
      needsBacklog: true,
      rule: ({ target, length }) => ({ 'slow-reader': target, cost: '20ms..200ms', for: length }),
    },
  ],
  disconnects: [
    { weight: 8, hits: 'client', rule: ({ target, length }) => ({ disconnect: target, for: length }) },
    { weight: 2, hits: 'client', rule: ({ target, length }) => ({ disconnect: target, silent: true, for: length }) },
    { weight: 1, hits: 'client', rule: ({ clients, length }) => ({ storm: clients, for: length }) },
  ],
  // A SIGTERM without a later SIGKILL is never generated: a correct program may wait for its connections without end.
  deploys: [
    {
      weight: 1,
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
    { weight: 5, hits: 'server', restarts: true, rule: crash },
    { weight: 1, hits: 'client', restarts: true, rule: crash },
  ],
  'power-loss': [powerLoss({})],
  'posix-power-loss': [powerLoss({ 'file-system': 'posix' })],
  'disk-errors': [
    { weight: 1, hits: 'disk', rule: ({ target, length }) => ({ 'disk-stall': target, for: length }) },
    { weight: 1, hits: 'disk', rule: ({ target, length }) => ({ 'disk-full': target, for: length }) },
  ],
  clocks: [
    { weight: 3, hits: 'server', rule: clockStep },
    { weight: 1, hits: 'client', rule: clockStep },
    { weight: 3, hits: 'server', rule: pause },
    { weight: 2, hits: 'client', rule: pause },
    {
      weight: 1,
      hits: 'server',
      rule: ({ target, length }) => ({ 'clock-rate': target, by: '5%..40%', for: length }),
    },
  ],
};

/** The possible targets, without reliable nodes. A queue worker counts as a server too. */
export function nodesHitBy({ hits }: Pick<OutageKind, 'hits'>, { nodes }: ProgramProfile): ProgramProfile['nodes'] {
  return nodes.filter(
    ({ isClient, isQueueWorker, isReliable, usesDisk }) =>
      !isReliable && (isQueueWorker || isClient === (hits === 'client')) && (usesDisk || hits !== 'disk'),
  );
}

/**
 * One or two kinds of the class, for the whole run. None if the class has nothing to hit. `seedsBefore` counts the
 * earlier seeds of the class. It picks the first kind from a low-discrepancy sequence (multiples of 0.618, modulo 1),
 * so that a few seeds cover the kinds in proportion to their weights.
 */
export function drawOutageKinds(
  random: RandomStream,
  faultClass: FaultClass,
  seedsBefore: number,
  profile: ProgramProfile,
): readonly OutageKind[] {
  const possible = kinds[faultClass].filter((kind) => nodesHitBy(kind, profile).length > 0);
  const weighted = possible.flatMap((kind) => Array<OutageKind>(kind.weight).fill(kind));
  const first = weighted[Math.floor(((((seedsBefore % 1_000) * 618) % 1_000) * weighted.length) / 1_000)];
  return first === undefined ? [] : [first, random.oneOf(weighted)];
}

/** Faults of links last at least a millisecond. */
export function formatLength(us: number): string {
  return formatDuration(Math.max(1_000, us));
}
