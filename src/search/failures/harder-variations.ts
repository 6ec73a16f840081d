/**
 * An incomplete fix may only narrow the time window of a bug, or raise the threshold at which it occurs. Other seeds
 * rarely reveal that, so these variations change the failure's case. They move its faults to each step on a message's
 * path and to its acknowledgement, send a burst before them, and raise its message counts, durations and message sizes,
 * or the count of a large world.
 * Every failure gets the same ones, except for a missed percentile, which holds only for the stated workload and faults.
 */

import { isDeepStrictEqual } from 'node:util';
import type { RunDetails } from '../../run/index.ts';
import { withoutPercentiles } from '../../scenario/deadlines.ts';
import {
  type Case,
  faultsOf,
  isRecordedFault,
  nameOfFault,
  type ParsedScenario,
  type ScheduledFault,
} from '../../scenario/index.ts';
import { ruleName } from '../../simulator/random/index.ts';
import { chaosOf } from '../load/generated.ts';
import type { PreparedScenario } from '../load/prepare.ts';
import { describeRung, parseLargeSeed, type Rung, topOf, withCount } from '../plan/index.ts';
import { crashVerbs } from '../plan/script.ts';
import {
  afterAnswer,
  atEachStep,
  holdAtEachStep,
  type PlacedFault,
  placedFaultsOf,
  raceAtEachStep,
  withoutFault,
} from '../plan/transforms/at-each-step.ts';
import { loadOf, withBurst } from '../plan/transforms/load.ts';
import { maxBodyBytesOf, maxFactorOf, scale, scaleSizes, startOf } from '../plan/transforms/scale.ts';
import { lastEventOf, missesPercentile, type RunRecord } from './failure.ts';
import { TracedMessages } from './traced-messages.ts';

export interface HarderCase {
  /** Describes the variation, such as `crash-server during the delivery of c1-4`. */
  readonly change: string;
  readonly case: Case;
  /** Set for a large world at other counts. */
  readonly rung?: Rung;
}

/** Runs the case with the current code, and keeps its trace. */
type Trace = (given: Case) => RunDetails;

/** The current scenario. It may bound the growth of a case, because a system can have a limit by design. */
type Bounds = Pick<ParsedScenario, 'scenario' | 'statedKeys'>;

const maxMovedFaults = 3;
const burstCount = 12;
const maxBurstSenders = 3;
const minFactor = 2;
const maxFactor = 10;

/** A scaled-up run has at most about this many events, unless even `minFactor` takes it beyond that. */
const maxEvents = 60_000;

const maxUnstatedBytes = 5_000_000;

/** `original` is the run before shrinking, and `shrunk` shows which of its faults the finding needs. */
export function* harderCasesOf(
  original: RunRecord,
  shrunk: Case,
  system: PreparedScenario,
  trace: Trace,
): Iterable<HarderCase> {
  if (missesPercentile(original.finding)) return;
  const found = { ...original, case: withoutPercentiles(original.case) };
  yield* inLargerWorld(found.case, system);
  for (const race of raceAtEachStep(found.case, found.finding.test))
    yield { change: 'a hold at each step of the race', case: race };
  for (const fault of decidingFaultsOf(found, shrunk)) yield* withMovedFault(found, fault, trace);
  yield* withHigherCounts(found, system);
  for (const fault of faultsAfterBurstOf(found, shrunk)) yield* afterBurst(found, fault, trace);
  yield* withLargerMessages(found.case, system);
}

/** A large world as the search has found it, and with each of its sizes four times as large. */
function inLargerWorld(given: Case, system: PreparedScenario): readonly HarderCase[] {
  const found = parseLargeSeed(given.seed ?? '')?.rung;
  if (found === undefined || system.scenario.chaos === undefined) return [];
  const higher = found
    .filter(({ size, count }) => count < topOf(size, system))
    .map(({ size, count }) => withCount(found, { size, count: Math.min(4 * count, topOf(size, system)) }));
  return [found, ...higher].flatMap((rung) => {
    const larger = chaosOf(system).resized(given, rung);
    return larger === undefined ? [] : { change: describeRung(rung), case: larger, rung };
  });
}

/**
 * Moves the fault to each step of one message. A crash also follows the answer to that message and to its neighbour,
 * because a system that syncs every nth message may happen to protect one of the two.
 */
export function* withMovedFault(found: RunRecord, fault: PlacedFault, trace: Trace): Iterable<HarderCase> {
  const name = nameOfFault(fault.action);
  if (fault.action.verb === 'hold') {
    for (const moved of holdAtEachStep(found.case, fault)) yield { change: `${name} at another step`, case: moved };
    return;
  }
  // With the same seed, the runs with and without the fault are identical up to the time of the fault.
  const rest = withoutFault(found.case, fault);
  const traced = new TracedMessages(trace(rest));
  const near = traced.near(fault, found);
  const messages = near === undefined ? [] : traced.withNeighbour(near);
  const [aim] = messages;
  if (aim === undefined) return;
  for (const moved of atEachStep(rest, fault, aim))
    yield { change: `${name} during the delivery of ${aim.id}`, case: moved };
  if (!crashVerbs.includes(fault.action.verb)) return;
  for (const message of messages)
    for (const moved of afterAnswer(rest, fault, message))
      yield { change: `${name} right after ${message.id}`, case: moved };
}

/**
 * Sends messages back to back, and injects the fault right after an answer to one of them. A system may treat a burst
 * differently, for example by skipping a sync that follows another one too closely.
 */
function* afterBurst(found: RunRecord, fault: PlacedFault, trace: Trace): Iterable<HarderCase> {
  const rest = withoutFault(found.case, fault);
  const before = new TracedMessages(trace(rest));
  const aim = before.near(fault, found);
  if (aim === undefined) return;
  const { place, sentUs } = before.traced(aim);
  const senders = before.sendersBeside(aim).slice(0, maxBurstSenders);
  const count = Math.ceil(burstCount / senders.length);
  const actions = senders.map((sender) => loadOf(sender, sentUs, { count, everyUs: 0 }));
  const burst = withBurst(rest, place, actions);
  const answered = new TracedMessages(trace(burst)).acknowledgedBetween(
    rest.lastMessageNumber,
    burst.lastMessageNumber,
  );
  // At the middle answer, messages are still in flight. And the system may happen to protect one of the last two.
  const middle = answered.slice(Math.floor(answered.length / 2)).slice(0, 1);
  for (const message of new Set([...middle, ...answered.slice(-2)]))
    for (const moved of afterAnswer(burst, fault, message))
      yield { change: `${nameOfFault(fault.action)} after messages back to back`, case: moved };
}

/** If the case has only rules that repeat at random times, each injects one fault after a burst instead. */
function faultsAfterBurstOf(found: RunRecord, shrunk: Case): readonly PlacedFault[] {
  const deciding = decidingFaultsOf(found, shrunk);
  if (deciding.length > 0 || found.finding.faults.length === 0)
    return deciding.filter(({ action }) => action.verb !== 'hold');
  const repeating = placedFaultsOf(found.case).filter(
    ({ action }) => action.timing.kind === 'every' && action.verb !== 'hold',
  );
  const needed = repeating.filter(({ action }) =>
    faultsOf(shrunk).some(({ id }) => ruleName(id) === ruleName(action.id)),
  );
  return needed.slice(-maxMovedFaults);
}

/** Empty if the case has nothing to scale, or the bounds allow no growth. */
export function withHigherCounts(found: RunRecord, { scenario, statedKeys }: Bounds): readonly HarderCase[] {
  const { absenceUs } = statedKeys.has('limits.absence') ? scenario.limits : found.case.limits;
  const affordable = Math.max(minFactor, Math.floor(maxEvents / Math.max(1, lastEventOf(found))));
  const factor = Math.min(maxFactor, affordable, maxFactorOf(found.case, absenceUs));
  if (factor < minFactor || missesPercentile(found.finding)) return [];
  const scaled = scale(withoutPercentiles(found.case), factor, absenceUs);
  return [{ change: `${factor} times the message counts and durations`, case: scaled }];
}

/**
 * If the scenario states `workload.size`, messages grow only up to that size. If not, they may outgrow all original
 * messages. The service may reject or ignore such a message, but must not acknowledge and then lose it.
 */
function withLargerMessages(given: Case, { scenario, statedKeys }: Bounds): readonly HarderCase[] {
  const { maxGuaranteedBytes = maxBodyBytesOf(given) } = given.workload;
  const larger = statedKeys.has('workload.size')
    ? scaleSizes(given, maxFactor, scenario.workload.sizeBytes.max)
    : scaleSizes({ ...given, workload: { ...given.workload, maxGuaranteedBytes } }, maxFactor, maxUnstatedBytes);
  const trafficOf = ({ workload, operations, tests }: Case) => [workload.sizeBytes, operations, tests];
  return isDeepStrictEqual(trafficOf(larger), trafficOf(given)) ? [] : [{ change: 'larger messages', case: larger }];
}

/**
 * The last few single faults that were injected in the finding's test. A rule that repeats at random times needs no
 * moving. If shrinking has kept some of these faults, only those count.
 */
export function decidingFaultsOf({ case: given, finding, injectedRules = [] }: RunRecord, shrunk: Case): PlacedFault[] {
  const injected = placedFaultsOf(given)
    .filter(({ action }) => finding.faults.length > 0 || action.verb === 'hold')
    .filter(({ action }) => isRecordedFault(action) || injectedRules.includes(ruleName(action.id)))
    .filter(({ place }) => (place?.test ?? null) === finding.test)
    .sort(
      (one, other) =>
        (one.place?.phase ?? 0) - (other.place?.phase ?? 0) || startOf(one.action) - startOf(other.action),
    );
  const namesOf = (action: ScheduledFault) => [nameOfFault(action), ruleName(action.id)];
  const neededNames = new Set(faultsOf(shrunk).flatMap(namesOf));
  const needed = injected.filter(({ action }) => neededNames.has(nameOfFault(action)));
  return (needed.length > 0 ? needed : injected).slice(-maxMovedFaults);
}
