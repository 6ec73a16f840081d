/**
 * The faults that the adversary may inject, with durations in its unit of time. `run/nemesis/adversary` decides when
 * and where, and ends most faults earlier than their rule does.
 */
import type { CutShape, FaultAction, FaultRule, Range, Target } from '../../../scenario/index.ts';
import type { RandomStream } from '../../../simulator/random/index.ts';
import { atLeastNone, rangeUs } from '../drawn.ts';
import type { ProtocolProfile } from './profile.ts';

export interface RuleContext {
  readonly random: RandomStream;
  readonly profile: ProtocolProfile;
  readonly unitUs: number;
  /** The length of the attack. */
  readonly durationUs: number;
  /** Whether the model and the seed's fault classes allow a fault. */
  allows(fault: string): boolean;
}

export type Faults = (context: RuleContext) => readonly FaultAction[];

const target: Target = { kind: 'chosen' };
const oneWay: CutShape = { kind: 'one-way', from: target, to: target };
const bothWays: CutShape = { kind: 'between', a: target, b: target };

export function adversaryRulesOf(faults: readonly Faults[], context: RuleContext): readonly FaultRule[] {
  return [...new Set(faults), upgrades]
    .flatMap((actionsOf) => actionsOf(context))
    .filter(({ verb }) => context.allows(verb))
    .map((action) => ({ timing: { kind: 'adversary' }, atLeast: atLeastNone, ...action }));
}

function untilEnd({ unitUs, durationUs }: RuleContext): Range {
  const us = Math.max(10 * unitUs, 2 * durationUs);
  return rangeUs(us, us);
}

function gateVerbsOf({ profile }: RuleContext) {
  return profile.scenario.model.links === 'fair-loss' ? (['partition', 'clog'] as const) : (['clog'] as const);
}

export const linkGates: Faults = (context) =>
  gateVerbsOf(context).flatMap((verb) =>
    [bothWays, oneWay].map((cut) => ({ verb, cut, packets: undefined, for: untilEnd(context) })),
  );

export const kindGates: Faults = (context) => {
  const { random, profile } = context;
  // Blocking one kind of packet would let other packets overtake it, which a FIFO link forbids.
  if (profile.scenario.model.links === 'fifo') return [];
  const verb = random.oneOf(gateVerbsOf(context));
  return profile.packetKinds.map((packets) => ({ verb, cut: oneWay, packets, for: untilEnd(context) }));
};

/** A few packets arrive after several timeouts. A protocol that has no timeouts can afford many of them. */
export const latePackets: Faults = (context) => {
  const { random, profile, unitUs } = context;
  const late = random.oneOf(profile.isSilent ? [350_000, 700_000] : [30_000, 100_000, 350_000]);
  const delay = rangeUs(0, random.oneOf([2, 6]) * unitUs);
  return [{ verb: 'grey', target, loss: 0, late, delay, for: untilEnd(context) }];
};

/** Round trips take nearly as long as the timeouts. */
export const slowLinks: Faults = (context) => {
  const { random, profile } = context;
  const delay = rangeUs(0, random.logUniform(profile.failoverUs / 10, profile.failoverUs / 2));
  return [{ verb: 'grey', target, loss: 0, late: undefined, delay, for: untilEnd(context) }];
};

function crashOf(verb: 'crash' | 'power-loss', restart: Range): FaultAction {
  return verb === 'crash'
    ? { verb, target, restart }
    : { verb, target, restart, 'file-system': undefined, loses: undefined };
}

/** The new process gets packets that were meant for the old one, from nodes that have not noticed the crash. */
export const quickRestarts: Faults = ({ profile, unitUs, allows }) => {
  const losesPower = (profile.usesDisks && allows('power-loss')) || !allows('crash');
  return [crashOf(losesPower ? 'power-loss' : 'crash', rangeUs(unitUs / 1_000, unitUs / 30))];
};

/** A crash keeps the page cache, which may still show data that a failed sync has lost. */
export const processCrashes: Faults = ({ random, unitUs }) => {
  const restartUs = random.logUniform(unitUs / 100, 3 * unitUs);
  return [crashOf('crash', rangeUs(restartUs, 3 * restartUs))];
};

/** Every world gets this rule if it has the class `deploys`, which needs a next version. */
const upgrades: Faults = ({ unitUs }) => [
  { verb: 'upgrade', target, grace: undefined, restart: rangeUs(unitUs / 1_000, unitUs) },
];

export const stalls: Faults = ({ profile, unitUs }) => {
  const verbs = profile.usesDisks ? (['pause', 'disk-stall'] as const) : (['pause'] as const);
  return verbs.map((verb) => ({ verb, target, for: rangeUs(unitUs, 10 * unitUs) }));
};

export const slowNodes: Faults = ({ unitUs }) => {
  const length = rangeUs(unitUs, 10 * unitUs);
  return [
    { verb: 'stop-reading', target, for: length },
    { verb: 'slow', target, cost: rangeUs(1_000, 5_000), for: length },
  ];
};

export const disconnects: Faults = ({ unitUs }) => [
  { verb: 'disconnect', target, for: rangeUs(unitUs / 10, 5 * unitUs), silent: false },
];

export const clockFaults: Faults = (context) => {
  const { random, profile, unitUs } = context;
  const maxUs = profile.scenario.limits.clockStepUs;
  const stepUs = Math.min(maxUs, random.chance(25) ? unitUs : random.logUniform(1e6, 20 * maxUs));
  return [
    { verb: 'clock-step', target, by: { min: stepUs, max: stepUs }, direction: 'either' },
    { verb: 'clock-freeze', target, clock: 'wall', for: rangeUs(unitUs, untilEnd(context).max) },
    { verb: 'clock-freeze', target, clock: 'monotonic', for: rangeUs(unitUs, 15 * unitUs) },
  ];
};

export const fullDisks: Faults = ({ random, profile, unitUs }) =>
  profile.usesDisks && random.chance(20) ? [{ verb: 'disk-full', target, for: rangeUs(unitUs / 10, unitUs) }] : [];

export const rot: Faults = ({ profile }) =>
  profile.scenario.model.damaged > 0 ? [{ verb: 'rot', target, exempt: 'budget' }] : [];

export const wipes: Faults = () => [{ verb: 'wipe', target }];
