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
  /** The number of overlapping messages in a test without faults. */
  readonly load: number;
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

const fullSizes = { count: 3, backlog: 120, load: 300 };

/** The budget for a load, in simulator events, and the number of messages that it has at any cost. */
const loadEvents = 5_000;
const minLoad = 60;

/** Tests with large messages need no more than this size, which is just above 64 KiB. */
export const maxLargeBytes = 66_000;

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
  const messagesFor = (cost: number) => Math.ceil(cost / messageEventsOf(profile));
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
    load: hasPages ? pageLimits.load : Math.max(minLoad, Math.min(fullSizes.load, messagesFor(loadEvents))),
    largeBytes: largeBytesOf(profile),
    messagesFor,
  };
}

function messageEventsOf({ events, eventCostUs }: Profile): number {
  return nearestPowerOfTwo(events.message * Math.max(1, eventCostUs / cheapEventUs));
}

export function largeBytesOf(profile: Profile): number {
  return Math.min(profile.maxBytes, largeLimitOf(profile));
}

function largeLimitOf(profile: Profile): number {
  return countPages(profile) > 0 ? pageLimits.maxBytes : maxLargeBytes;
}

const fineStepPercent = 15;

/** If a short message costs more simulator events than this, each size of a sweep is twice the previous one. */
const maxEventsForFineSteps = 256;

/**
 * Returns how the test `large-messages` sweeps the sizes. It goes up to twice the size that other tests need, because
 * they use only half of what it delivers.
 */
export function sweepOf(profile: Profile): { readonly maxBytes: number; readonly stepPercent: number } {
  const isDear = countPages(profile) > 0 || messageEventsOf(profile) > maxEventsForFineSteps;
  return { maxBytes: 2 * largeLimitOf(profile), stepPercent: isDear ? 100 : fineStepPercent };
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
export function shorteningsOf(system: Limited): readonly string[] {
  const { profile, scenario } = system;
  const { longUs, count, backlog, load } = usualParameters(profile, scenario);
  const fullLongUs = Math.min(maxLongUs, scenario.limits.absenceUs);
  const { stepPercent } = sweepOf(profile);
  return [
    ...(longUs < fullLongUs ? [`long faults last ${formatDuration(longUs)}, not ${formatDuration(fullLongUs)}`] : []),
    ...(backlog < fullSizes.backlog
      ? [`a backlog has ${backlog} messages, not ${fullSizes.backlog}, and other loads are smaller too`]
      : []),
    ...(count < fullSizes.count ? [`a short series has ${count} messages, not ${fullSizes.count}`] : []),
    ...(load < fullSizes.load ? [`the load without faults has ${load} messages, not ${fullSizes.load}`] : []),
    ...(stepPercent > fineStepPercent ? [`sizes grow in steps of ${stepPercent}%, not ${fineStepPercent}%`] : []),
    ...shortenedSilence(system),
  ];
}

function shortenedSilence(system: Limited): readonly string[] {
  const fullUs = silenceUs(Number.POSITIVE_INFINITY, system);
  const smokeUs = silenceUs(silenceCostsUs.smoke, system);
  const laterUs = silenceUs(silenceCostsUs.later, system);
  if (smokeUs === fullUs) return [];
  const later = laterUs > smokeUs ? `; a later test waits ${formatDuration(laterUs)}` : '';
  return [`the silence of the smoke tests lasts ${formatDuration(smokeUs)}, not ${formatDuration(fullUs)}${later}`];
}

interface Timed {
  readonly profile: Profile;
  readonly scenario: Scenario;
}

interface Limited extends Timed {
  readonly stated: { readonly virtualLimit: boolean };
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

/** The usual lifetimes of tokens and sessions. */
const silenceLadderUs = [1_440, 720, 480, 240, 120, 60, 30, 15, 10, 5].map((minutes) => minutes * 60 * secondUs);

/** The estimated CPU time that a silence may take in the smoke tests, and after them. */
const silenceCostsUs = { smoke: 2_000_000, later: 40_000_000 };

/** Returns the length of the silence in the smoke tests and, if more is affordable after them, a longer one. */
export function silencesUs(system: Limited): readonly number[] {
  return [...new Set([silenceUs(silenceCostsUs.smoke, system), silenceUs(silenceCostsUs.later, system)])];
}

function silenceUs(maxCostUs: number, { profile, scenario, stated }: Limited): number {
  const { absenceUs, virtualUs, events } = scenario.limits;
  const isAffordable = (us: number) => (us / secondUs) * profile.silentSecondCostUs <= maxCostUs;
  const isWithinLimits = (us: number) => {
    const hasTime = !stated.virtualLimit || us <= virtualUs / 4;
    const hasEvents = (us / secondUs) * profile.events.idleSecond <= events / 4;
    return us <= absenceUs && hasTime && hasEvents;
  };
  // At any cost, the last gap is as long as a long outage.
  const shortestUs = Math.floor((3 * usualParameters(profile, scenario).longUs) / 2);
  return silenceLadderUs.find((us) => isAffordable(us) && isWithinLimits(us)) ?? shortestUs;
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
