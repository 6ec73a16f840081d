/** The times and counts from which situations build their scripts. The plan uses the usual ones, a random run draws its own. */
import { usualBodyBytes } from '../run/index.ts';
import type { Scenario } from '../scenario/index.ts';
import { type Profile, smallBytes } from './profile.ts';
import type { RandomStream } from './random-stream.ts';
import type { ScriptOptions } from './script.ts';

export interface Parameters
  extends Omit<ScriptOptions, 'limits'>,
    Pick<Profile, 'reconnectUs' | 'catchUpUs' | 'restartUs'> {
  /** An ordinary outage. */
  readonly outageUs: number;
  /** An outage that outlasts timeouts, heartbeats and a failover. */
  readonly longUs: number;
  /** The longest absence that a run can afford. */
  readonly extremeUs: number;
  /** The messages of each sender in a short series. */
  readonly count: number;
  /** A large body that the service is known to deliver. */
  readonly largeBytes: number;
  /** As many short messages as cost so many events. */
  messagesFor(events: number): number;
}

const secondUs = 1_000_000;

/** The cost of a long outage, and of an extreme one, in events. */
const longEvents = 1_500;
const extremeEvents = 12_000;

/** Programs fail over within seconds, and protocols much faster. Few ordinary timeouts exceed two minutes. */
const minLongUs = { programs: 15 * secondUs, protocol: 2 * secondUs };
const maxLongUs = 150 * secondUs;

export function usualParameters(profile: Profile, { programs, limits }: Scenario): Parameters {
  const { reconnectUs, catchUpUs, events } = profile;
  const idleUsFor = (cost: number) => Math.floor(cost / events.idleSecond) * secondUs;
  const longUs = Math.max(minLongUs[programs ? 'programs' : 'protocol'], Math.min(maxLongUs, idleUsFor(longEvents)));
  const messageUs = Math.min(profile.messageUs, secondUs / 5);
  return {
    messageUs,
    settleUs: 2 * Math.min(profile.deliveryUs, 2 * secondUs) + 5 * messageUs,
    sizeBytes: usualBodyBytes,
    reconnectUs,
    catchUpUs: Math.min(catchUpUs, secondUs),
    restartUs: Math.min(profile.restartUs, 20 * secondUs),
    // Just after the round periods of retry timers, so that the next attempt takes a whole period.
    outageUs: Math.min(1_020_000, limits.absenceUs),
    longUs: Math.min(longUs, limits.absenceUs),
    extremeUs: Math.min(Math.max(5 * longUs, idleUsFor(extremeEvents)), limits.absenceUs),
    count: 4,
    largeBytes: profile.maxBytes,
    messagesFor: (cost) => Math.ceil(cost / events.message),
  };
}

/** `extraUs` is the time that the run's slower network and disks add to a message. */
export function drawParameters(
  random: RandomStream,
  usual: Parameters,
  { timersUs }: Profile,
  extraUs: number,
): Parameters {
  const near = (value: number) => random.logUniform(value / 3, 2 * value);
  const messageUs = usual.messageUs + extraUs;
  const timerUs = random.oneOf(timersUs.filter((us) => us <= usual.longUs)) ?? secondUs;
  const nearTimerUs = timerUs + random.integer(-Math.min(messageUs, timerUs / 2), messageUs);
  return {
    ...usual,
    messageUs: near(messageUs),
    settleUs: near(usual.settleUs + 5 * extraUs),
    sizeBytes: random.logUniform(10, smallBytes),
    reconnectUs: near(usual.reconnectUs + extraUs),
    catchUpUs: usual.catchUpUs + 3 * extraUs,
    restartUs: near(usual.restartUs + 3 * extraUs),
    outageUs: random.oneOf([random.logUniform(2_000, 5 * secondUs), near(usual.outageUs), nearTimerUs]),
    longUs: random.oneOf([random.logUniform(usual.longUs / 10, usual.longUs), timerUs + random.integer(0, timerUs)]),
    extremeUs: near(usual.extremeUs),
    count: random.logUniform(2, 12),
    largeBytes: random.logUniform(usual.largeBytes / 10, usual.largeBytes * 0.95),
  };
}
