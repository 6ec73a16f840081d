/**
 * The durations and counts from which tests are built. The test plan picks them from short lists of fixed values,
 * according to the system's measured costs. So a small change to the code under test rarely changes a test. Random runs
 * draw their own values.
 */
import { usualBodyBytes } from '../../run/index.ts';
import { formatDuration, type Scenario } from '../../scenario/index.ts';
import { unsyncedLosses } from '../../simulator/index.ts';
import type { RandomStream } from '../../simulator/random/index.ts';
import { countPages, pageLimits } from './pages.ts';
import { type Profile, smallBytes } from './profile.ts';
import type { ScriptOptions } from './script.ts';

export interface Parameters extends Omit<ScriptOptions, 'limits' | 'model' | 'pages'> {
  /** The duration of an ordinary outage. */
  readonly outageUs: number;
  /** An outage that outlasts a few retries and an election, but not the usual timeouts of requests. */
  readonly shortUs: number;
  /** An outage of one instance that is long enough for the other instances to take over. */
  readonly failoverUs: number;
  /** An outage that outlasts timeouts, heartbeats and a failover. */
  readonly longUs: number;
  /** The longest outage whose CPU cost is still acceptable. */
  readonly extremeUs: number;
  /** The number of messages per sender in a short series. */
  readonly count: number;
  /** The number of messages that a receiver must catch up on, chosen to exceed one page of a paginated catch-up. */
  readonly backlog: number;
  /** A large message size that the service is known to deliver. */
  readonly largeBytes: number;
  /** Returns how many short messages fit into a budget of `events` simulator events. Expensive events count extra. */
  messagesFor(events: number): number;
}

const secondUs = 1_000_000;

/** The budgets for a long outage and for an extremely long one, in simulator events. */
const longEvents = 2_500;
const extremeEvents = 12_000;

/**
 * Bounds for the duration of a long outage. Programs fail over within seconds. The timeouts of a browser client cannot
 * be measured, and are often 30 s. Few ordinary timeouts exceed two minutes.
 */
const minLongUs = { pages: 35 * secondUs, programs: 15 * secondUs };
const maxLongUs = 150 * secondUs;
const longLadderUs = [maxLongUs, 70 * secondUs, 35 * secondUs, 15 * secondUs];
const extremeLadderUs = [12_000 * secondUs, 4_000 * secondUs, 1_000 * secondUs];

const fullSizes = { count: 3, backlog: 120 };

/** If a simulator event takes more CPU time than this, tests send fewer messages. */
const cheapEventUs = 800;

/** If a short message takes more CPU time than this, tests send fewer messages in a row. */
const dearMessageUs = 150_000;

export function usualParameters(profile: Profile, { limits }: Scenario): Parameters {
  const { events } = profile;
  const rungOf = (ladderUs: readonly number[], cost: number) =>
    ladderUs.find((us) => (us / secondUs) * events.idleSecond <= cost) ?? 0;
  const hasPages = countPages(profile) > 0;
  const longUs = Math.max(hasPages ? minLongUs.pages : minLongUs.programs, rungOf(longLadderUs, longEvents));
  const messageEvents = nearestPowerOfTwo(events.message * Math.max(1, profile.eventCostUs / cheapEventUs));
  const messagesFor = (cost: number) => Math.ceil(cost / messageEvents);
  const withinLimit = (us: number) => Math.min(us, limits.absenceUs);
  return {
    pace: 1,
    sizeBytes: usualBodyBytes,
    firstLoss: 'all',
    // The outage ends just after a typical retry timer (such as 1 s) fires, so that the next retry is a full period
    // away.
    outageUs: withinLimit(1_020_000),
    shortUs: withinLimit(3_300_000),
    failoverUs: withinLimit(10 * secondUs),
    longUs: withinLimit(longUs),
    extremeUs: withinLimit(Math.max(5 * longUs, rungOf(extremeLadderUs, extremeEvents))),
    count: events.message * profile.eventCostUs > dearMessageUs ? 2 : fullSizes.count,
    backlog: hasPages ? pageLimits.backlog : Math.min(fullSizes.backlog, messagesFor(4_000)),
    largeBytes: profile.maxBytes,
    messagesFor,
  };
}

function nearestPowerOfTwo(value: number): number {
  let power = 1;
  while (1.5 * power < value) power *= 2;
  return power;
}

/**
 * Returns a report line for each duration or count that was reduced because the system is expensive to simulate.
 * Reductions due to the scenario's own `limits` are not listed.
 */
export function shorteningsOf(system: Timed): readonly string[] {
  const { profile, scenario } = system;
  const { longUs, count, backlog } = usualParameters(profile, scenario);
  const fullLongUs = Math.min(maxLongUs, scenario.limits.absenceUs);
  const timerUs = Math.max(0, ...timersWithin(Number.POSITIVE_INFINITY, system));
  const outlivesTimers = timerUs <= Math.max(longestAffordableTimerUs(system), 2 * longUs);
  return [
    ...(longUs < fullLongUs ? [`long faults last ${formatDuration(longUs)}, not ${formatDuration(fullLongUs)}`] : []),
    ...(backlog < fullSizes.backlog
      ? [`a backlog has ${backlog} messages, not ${fullSizes.backlog}, and other loads are smaller too`]
      : []),
    ...(count < fullSizes.count ? [`a short series has ${count} messages, not ${fullSizes.count}`] : []),
    ...(outlivesTimers ? [] : [`no test stays idle long enough for the timer of ${formatDuration(timerUs)}`]),
  ];
}

interface Timed {
  readonly profile: Profile;
  readonly scenario: Scenario;
}

/** Tests with faults use only this many of the system's timers, because each is combined with every fault. */
const maxTimers = 4;

/**
 * Returns the durations of the system's timers, up to `limits.absence`, that cost at most `maxEvents` simulator events
 * to wait for, in the order of `Profile.timersUs`.
 */
function timersWithin(maxEvents: number, { profile, scenario }: Timed): readonly number[] {
  const isAffordable = (us: number) => (us / secondUs) * profile.events.idleSecond <= maxEvents;
  return profile.timersUs.filter((us) => us <= scenario.limits.absenceUs && isAffordable(us));
}

/** Returns the timer durations that are cheap enough for a test to wait for them many times. */
export function affordableTimers(system: Timed): readonly number[] {
  return timersWithin(500, system);
}

/** Returns the timer durations around which faults are injected. */
export function timersForFaults(system: Timed): readonly number[] {
  return affordableTimers(system).filter(isOutageLength).slice(0, maxTimers);
}

function isOutageLength(us: number): boolean {
  return us >= secondUs / 2;
}

/**
 * The CPU time that a test may spend on simulating its longest idle period. The real cost is lower than the estimate
 * that is compared with this, because the estimate includes the retries of an offline client.
 */
const maxSilenceCostUs = 40_000_000;

/** Returns the longest timer duration that a test can afford to wait for once, or 0 if there is none. */
export function longestAffordableTimerUs(system: Timed): number {
  return Math.max(0, ...timersWithin(maxSilenceCostUs / system.profile.eventCostUs, system));
}

export function drawParameters(random: RandomStream, usual: Parameters, { timersUs }: Profile): Parameters {
  const near = (value: number) => random.logUniform(value / 3, 2 * value);
  const timerUs = random.oneOf(timersUs.filter((us) => us <= usual.longUs)) ?? secondUs;
  const nearTimerUs = timerUs + random.oneOf([-1, 1]) * random.logUniform(100, 25_000);
  return {
    ...usual,
    pace: near(100) / 100,
    sizeBytes: random.logUniform(10, smallBytes),
    outageUs: random.oneOf([random.logUniform(2_000, 5 * secondUs), near(usual.outageUs), nearTimerUs]),
    shortUs: near(usual.shortUs),
    failoverUs: near(usual.failoverUs / 2),
    longUs: random.oneOf([random.logUniform(usual.longUs / 10, usual.longUs), timerUs + random.integer(0, timerUs)]),
    extremeUs: near(usual.extremeUs),
    count: random.logUniform(2, 8),
    largeBytes: random.logUniform(usual.largeBytes / 10, usual.largeBytes * 0.95),
    firstLoss: random.oneOf(unsyncedLosses),
  };
}
