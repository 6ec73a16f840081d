/** The times and counts from which situations build their scripts. The plan uses the usual ones, a random run draws its own. */
import { usualBodyBytes } from '../run/index.ts';
import type { Scenario } from '../scenario/index.ts';
import { countPages, pageLimits } from './pages.ts';
import { type Profile, smallBytes } from './profile.ts';
import type { RandomStream } from './random-stream.ts';
import type { ScriptOptions } from './script.ts';

export interface Parameters
  extends Omit<ScriptOptions, 'limits' | 'model' | 'pages'>,
    Pick<Profile, 'reconnectUs' | 'catchUpUs' | 'restartUs'> {
  /** An ordinary outage. */
  readonly outageUs: number;
  /** An outage that outlasts a few retries and an election, but not the usual timeouts of requests. */
  readonly shortUs: number;
  /** An outage that outlasts timeouts, heartbeats and a failover. */
  readonly longUs: number;
  /** The longest absence that a run can afford. */
  readonly extremeUs: number;
  /** The messages of each sender in a short series. */
  readonly count: number;
  /** The messages that a receiver must catch up on, to exceed a page. */
  readonly backlog: number;
  /** A large body that the service is known to deliver. */
  readonly largeBytes: number;
  /** As many short messages as cost so many events of a cheap system. */
  messagesFor(events: number): number;
}

const secondUs = 1_000_000;

/** The cost of a long outage, and of an extreme one, in events. */
const longEvents = 1_500;
const extremeEvents = 12_000;

/**
 * Programs fail over within seconds, and protocols much faster. The timeouts of a page are unknown, and often 30 s. Few
 * ordinary timeouts exceed two minutes.
 */
const minLongUs = { pages: 35 * secondUs, programs: 15 * secondUs, protocol: 2 * secondUs };
const maxLongUs = 150 * secondUs;

/** Where an event takes more processor time than this, situations get fewer messages. */
const cheapEventUs = 800;

/** A system whose short message takes this much processor time gets shorter series. */
const dearMessageUs = 150_000;

export function usualParameters(profile: Profile, { programs, limits }: Scenario): Parameters {
  const { reconnectUs, catchUpUs, events } = profile;
  const idleUsFor = (cost: number) => Math.floor(cost / events.idleSecond) * secondUs;
  const hasPages = countPages(profile) > 0;
  const kind = hasPages ? 'pages' : programs ? 'programs' : 'protocol';
  const longUs = Math.max(minLongUs[kind], Math.min(maxLongUs, idleUsFor(longEvents)));
  // The user of a page types on only after the confirmation.
  const messageUs = Math.min(profile.messageUs + (hasPages ? profile.confirmationLagUs : 0), secondUs / 5);
  const restartUs = Math.min(profile.restartUs, 20 * secondUs);
  const weight = Math.max(1, profile.eventCostUs / cheapEventUs);
  const messagesFor = (cost: number) => Math.ceil(cost / events.message / weight);
  return {
    messageUs,
    settleUs: 2 * Math.min(profile.deliveryUs, 2 * secondUs) + 5 * messageUs,
    sizeBytes: usualBodyBytes,
    reconnectUs,
    catchUpUs: Math.min(catchUpUs, secondUs),
    restartUs,
    // Just after the round periods of retry timers, so that the next attempt takes a whole period.
    outageUs: Math.min(1_020_000, limits.absenceUs),
    shortUs: Math.min(Math.max(programs ? 3_300_000 : secondUs, 2 * restartUs), longUs, limits.absenceUs),
    longUs: Math.min(longUs, limits.absenceUs),
    extremeUs: Math.min(Math.max(5 * longUs, idleUsFor(extremeEvents)), limits.absenceUs),
    count: events.message * profile.eventCostUs > dearMessageUs ? 2 : 3,
    backlog: hasPages ? pageLimits.backlog : Math.min(120, messagesFor(4_000)),
    largeBytes: profile.maxBytes,
    messagesFor,
  };
}

interface Timed {
  readonly profile: Profile;
  readonly scenario: Scenario;
}

/** More timers than these mostly belong to libraries that the messages never meet. */
const maxTimers = 4;

/** The measured timers whose wait costs at most so many events, the roundest first. */
function timersWithin(maxEvents: number, { profile, scenario }: Timed): readonly number[] {
  const isAffordable = (us: number) => (us / secondUs) * profile.events.idleSecond <= maxEvents;
  return profile.timersUs.filter((us) => us >= secondUs / 2 && us <= scenario.limits.absenceUs && isAffordable(us));
}

/** The timers for which a situation may wait many times. */
export function affordableTimers(system: Timed): readonly number[] {
  return timersWithin(500, system).slice(0, maxTimers);
}

/** The processor time that the longest silence may take. The estimate is high, because it counts a client's retries. */
const maxSilenceCostUs = 40_000_000;

/** 0 without such a timer. */
export function longestAffordableTimerUs(system: Timed): number {
  return Math.max(0, ...timersWithin(maxSilenceCostUs / system.profile.eventCostUs, system));
}

/**
 * The lengths of a condition below the long one. They end just after one, two and three failed retries of a backoff
 * that doubles, and just after each timer. Of lengths that are close, the longest stands for all.
 */
export function ladderOf(system: Timed): readonly number[] {
  const retryUs = Math.max(system.profile.reconnectUs, secondUs / 2);
  const waitsUs = [retryUs, 3 * retryUs, 7 * retryUs, ...timersWithin(longEvents, system).slice(0, 2 * maxTimers)];
  const lengthsUs = waitsUs.map((us) => Number((1.1 * us).toPrecision(2))).sort((one, other) => other - one);
  const rungsUs: number[] = [];
  for (const us of lengthsUs) if (us < 0.7 * (rungsUs[0] ?? system.scenario.limits.absenceUs)) rungsUs.unshift(us);
  return rungsUs;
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
    shortUs: near(usual.shortUs),
    longUs: random.oneOf([random.logUniform(usual.longUs / 10, usual.longUs), timerUs + random.integer(0, timerUs)]),
    extremeUs: near(usual.extremeUs),
    count: random.logUniform(2, 8),
    largeBytes: random.logUniform(usual.largeBytes / 10, usual.largeBytes * 0.95),
  };
}
