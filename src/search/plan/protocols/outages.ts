/** The outages that random runs draw: faults with a start and, mostly, a duration. */
import type { CutShape, FaultAction, Range, Target } from '../../../scenario/index.ts';
import { fraction } from '../../../scenario/values/units.ts';
import type { RandomStream } from '../../../simulator/random/index.ts';
import { all, crash, range } from './parts.ts';

interface Outage {
  readonly random: RandomStream;
  /** A client, or one or more servers, as `OutageKind.hits` says. */
  readonly target: Target;
  /** The links that a partition or a network stall (`clog`) hits. */
  readonly cut: CutShape;
  readonly length: Range;
  /** A random guess at the duration of one of the protocol's timers, such as a heartbeat or a timeout. */
  readonly timerUs: number;
  readonly maxStepUs: number;
}

type Action = (outage: Outage) => FaultAction;

export interface OutageKind {
  /** The relative probability of this outage. */
  readonly weight: number;
  /** The target of the fault. `disk` is a server that writes files. */
  readonly hits: 'client' | 'server' | 'disk';
  /** The fault restarts a process. */
  readonly restarts?: true;
  readonly action: Action;
}

function lasting(verb: 'stop-reading' | 'disk-stall' | 'disk-full' | 'pause'): Action {
  return ({ target, length }) => ({ verb, target, for: length });
}

function onLinks(verb: 'partition' | 'clog'): Action {
  return ({ cut, length }) => ({ verb, cut, packets: undefined, for: length });
}

function frozenClock(clock: 'wall' | 'monotonic'): Action {
  return ({ target, length }) => ({ verb: 'clock-freeze', target, clock, for: length });
}

/** The link of a client fails in one direction. */
const oneWayPartition: Action = ({ random, target, length }) => {
  const ends = random.chance(50) ? { from: target, to: all('server') } : { from: all('server'), to: target };
  return { verb: 'partition', cut: { kind: 'one-way', ...ends }, packets: undefined, for: length };
};

/** Slows the target's links so that a round trip takes about as long as the timer `timerUs`. */
const delay: Action = ({ random, target, length, timerUs }) => ({
  verb: 'grey',
  target,
  loss: random.oneOf([0, 0, 200_000]),
  delay: range(timerUs / 3, (2 * timerUs) / 3),
  for: length,
});

const clockStep: Action = ({ random, target, timerUs, maxStepUs }) => {
  const us = Math.min(maxStepUs, random.chance(25) ? 2 * timerUs : random.logUniform(1e6, 20 * maxStepUs));
  return { verb: 'clock-step', target, by: { min: us, max: us }, direction: 'either' };
};

const disconnect: Action = ({ target, length }) => ({ verb: 'disconnect', target, for: length, silent: false });

const storm: Action = ({ length }) => ({
  verb: 'storm',
  target: all('client'),
  fraction: fraction.max,
  for: length,
  jitter: range(0, 50_000),
});

const slow: Action = ({ target, length }) => ({ verb: 'slow', target, cost: range(1_000, 5_000), for: length });

const processCrash: Action = ({ target, length }) => crash('crash', target, length);

const powerLoss: Action = ({ target, length }) => crash('power-loss', target, length);

export const outageKinds: readonly OutageKind[] = [
  { weight: 2, hits: 'client', action: lasting('stop-reading') },
  { weight: 3, hits: 'client', action: onLinks('partition') },
  { weight: 11, hits: 'server', action: onLinks('partition') },
  { weight: 2, hits: 'client', action: oneWayPartition },
  { weight: 4, hits: 'server', action: onLinks('clog') },
  { weight: 2, hits: 'server', action: delay },
  { weight: 4, hits: 'client', action: disconnect },
  { weight: 1, hits: 'client', action: storm },
  { weight: 8, hits: 'server', restarts: true, action: processCrash },
  { weight: 3, hits: 'client', restarts: true, action: processCrash },
  { weight: 13, hits: 'disk', restarts: true, action: powerLoss },
  { weight: 5, hits: 'disk', action: lasting('disk-stall') },
  { weight: 1, hits: 'disk', action: lasting('disk-full') },
  { weight: 2, hits: 'server', action: clockStep },
  { weight: 3, hits: 'server', action: lasting('pause') },
  { weight: 1, hits: 'client', action: lasting('pause') },
  { weight: 2, hits: 'server', action: frozenClock('wall') },
  { weight: 1, hits: 'server', action: frozenClock('monotonic') },
  { weight: 1, hits: 'server', action: slow },
];
