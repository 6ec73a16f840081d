/**
 * An incomplete fix may only narrow the time window of a bug, or raise the threshold at which it occurs. Other seeds
 * rarely reveal that, so these variations change the failure's case. They move its faults to each step on a message's
 * path and to its acknowledgement, and raise its message counts, durations and message sizes. Every failure gets the
 * same ones.
 */

import { isDeepStrictEqual } from 'node:util';
import { HopGraph, type MessagePath } from '../../explain/graph/hop-graph.ts';
import { participantsOf, type RunDetails, traceOf } from '../../run/index.ts';
import {
  type Case,
  type FaultStep,
  faultsOf,
  isRecordedFault,
  nameOfStep,
  type ParsedScenario,
} from '../../scenario/index.ts';
import { isObservation } from '../../simulator/index.ts';
import { ruleName } from '../../simulator/random/index.ts';
import {
  afterAnswer,
  atEachStep,
  holdAtEachStep,
  isSamePlace,
  type PlacedFault,
  placedFaultsOf,
  raceAtEachStep,
  type TracedMessage,
  withoutFault,
} from '../plan/transforms/at-each-step.ts';
import { maxBodyBytesOf, maxFactorOf, scale, scaleSizes, startOf } from '../plan/transforms/scale.ts';
import { lastEventOf, type RecordedRun } from './failure.ts';

export interface HarderCase {
  /** Describes the variation, such as `crash-server during the delivery of c1-4`. */
  readonly change: string;
  readonly case: Case;
}

/** Runs the case with the current code, and keeps its trace. */
type Trace = (given: Case) => RunDetails;

/** The current scenario. It may bound the growth of a case, because a system can have a limit by design. */
type Bounds = Pick<ParsedScenario, 'scenario' | 'statedKeys'>;

const maxMovedFaults = 3;
const minFactor = 2;
const maxFactor = 10;

/** A scaled-up run has at most about this many events, unless even `minFactor` takes it beyond that. */
const maxEvents = 60_000;

const maxUnstatedBytes = 5_000_000;

/** `found` is the run before shrinking, and `shrunk` shows which of its faults the finding needs. */
export function* harderCasesOf(found: RecordedRun, shrunk: Case, bounds: Bounds, trace: Trace): Iterable<HarderCase> {
  for (const race of raceAtEachStep(found.case, found.finding.test))
    yield { change: 'a hold at each step of the race', case: race };
  for (const fault of decidingFaultsOf(found, shrunk)) yield* withMovedFault(found, fault, trace);
  yield* withHigherCounts(found, bounds);
  yield* withLargerMessages(found.case, bounds);
}

/**
 * Moves the fault to each step of one message. A crash also follows the answer to that message and to its neighbour,
 * because a system that syncs every nth message may happen to protect one of the two.
 */
export function* withMovedFault(found: RecordedRun, fault: PlacedFault, trace: Trace): Iterable<HarderCase> {
  const name = nameOfStep(fault.step);
  if (fault.step.verb === 'hold') {
    for (const moved of holdAtEachStep(found.case, fault)) yield { change: `${name} at another step`, case: moved };
    return;
  }
  // With the same seed, the runs with and without the fault are identical up to the time of the fault.
  const rest = withoutFault(found.case, fault);
  const messages = tracedMessagesOf(trace(rest), fault, found);
  const [aim] = messages;
  if (aim === undefined) return;
  for (const moved of atEachStep(rest, fault, aim))
    yield { change: `${name} during the delivery of ${aim.id}`, case: moved };
  for (const message of messages)
    for (const moved of afterAnswer(rest, fault, message))
      yield { change: `${name} right after ${message.id}`, case: moved };
}

/** Empty if the case has nothing to scale, or the bounds allow no growth. */
export function withHigherCounts(found: RecordedRun, { scenario, statedKeys }: Bounds): readonly HarderCase[] {
  const { absenceUs } = statedKeys.has('limits.absence') ? scenario.limits : found.case.limits;
  const affordable = Math.max(minFactor, Math.floor(maxEvents / Math.max(1, lastEventOf(found))));
  const factor = Math.min(maxFactor, affordable, maxFactorOf(found.case, absenceUs));
  if (factor < minFactor) return [];
  return [{ change: `${factor} times the message counts and durations`, case: scale(found.case, factor, absenceUs) }];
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
  const stepsOf = ({ workload, operations, tests }: Case) => [workload.sizeBytes, operations, tests];
  return isDeepStrictEqual(stepsOf(larger), stepsOf(given)) ? [] : [{ change: 'larger messages', case: larger }];
}

/**
 * The last few single faults that were injected in the finding's test. A rule that repeats at random times needs no
 * moving. If shrinking has kept some of these faults, only those count.
 */
export function decidingFaultsOf(
  { case: given, finding, injectedRules = [] }: RecordedRun,
  shrunk: Case,
): PlacedFault[] {
  const injected = placedFaultsOf(given)
    .filter(({ step }) => finding.faults.length > 0 || step.verb === 'hold')
    .filter(({ step }) => isRecordedFault(step) || injectedRules.includes(ruleName(step.id)))
    .filter(({ place }) => (place?.test ?? null) === finding.test)
    .sort(
      (one, other) => (one.place?.phase ?? 0) - (other.place?.phase ?? 0) || startOf(one.step) - startOf(other.step),
    );
  const namesOf = (step: FaultStep) => [nameOfStep(step), ruleName(step.id)];
  const neededNames = new Set(faultsOf(shrunk).flatMap(namesOf));
  const needed = injected.filter(({ step }) => neededNames.has(nameOfStep(step)));
  return (needed.length > 0 ? needed : injected).slice(-maxMovedFaults);
}

/** The message at which the fault aims, and then the next or the previous message of the same test. */
function tracedMessagesOf(details: RunDetails, fault: PlacedFault, found: RecordedRun): readonly TracedMessage[] {
  const { workloadStartUs = 0, phaseStarts } = details.times;
  // Build the graph without masking secrets, because a mask could hide a message and so change the chosen faults.
  const graph = HopGraph.of({ ...traceOf(details), secrets: undefined });
  const workload = { place: undefined, startUs: workloadStartUs };
  const ofFault = phaseStarts.find(({ place }) => isSamePlace(place, fault.place)) ?? workload;
  // Probe messages are sent after all faults have ended.
  const ordinary = [...graph.paths.values()].filter(({ isProbe, isEdit }) => !isProbe && !isEdit);
  const aim = messageNear(ofFault.startUs + startOf(fault.step), found, ordinary, graph);
  if (aim === undefined) return [];
  const phaseOf = ({ sentIndex }: MessagePath) =>
    phaseStarts.findLast(({ startUs }) => startUs <= graph.timeOf(sentIndex)) ?? workload;
  const index = ordinary.indexOf(aim);
  const neighbour = [ordinary[index + 1], ordinary[index - 1]].find(
    (other) => other !== undefined && phaseOf(other).place?.test === phaseOf(aim).place?.test,
  );
  const nodes = participantsOf(details);
  return (neighbour ? [aim, neighbour] : [aim]).map((path) => {
    const { place, startUs } = phaseOf(path);
    const sentUs = graph.timeOf(path.sentIndex) - startUs;
    return { id: path.message.id, place, sentUs, nodes, ...eventsOf(path, graph) };
  });
}

/** Returns the finding's message, or else the message sent closest to `atUs`. */
function messageNear(atUs: number, { finding }: RecordedRun, paths: readonly MessagePath[], graph: HopGraph) {
  const distanceOf = ({ sentIndex }: MessagePath) => Math.abs(graph.timeOf(sentIndex) - atUs);
  const own = paths.find(({ message }) => message.id === finding.messageId);
  return own ?? paths.toSorted((one, other) => distanceOf(one) - distanceOf(other))[0];
}

/** The `path` ends when the message is acknowledged and each receiver has delivered it once. */
function eventsOf(
  { message, sentIndex, deliveries: reports }: MessagePath,
  graph: HopGraph,
): Pick<TracedMessage, 'path' | 'untilAnswer'> {
  const firstReports = new Map(reports.toReversed().map(({ node, index }) => [node, index]));
  const deliveries = [...firstReports].flatMap(([node, index]) => (graph.isFreshClient(node) ? [] : index));
  const answer = graph.entries.findIndex((entry) => isObservation(entry, 'outcome') && entry.detail[1] === message.id);
  const endIndex = deliveries.reduce((last, index) => Math.max(last, index), Math.max(sentIndex, answer));
  const path = graph.entries.slice(sentIndex, endIndex + 1);
  return { path, untilAnswer: answer < sentIndex ? path : graph.entries.slice(sentIndex, answer + 1) };
}
