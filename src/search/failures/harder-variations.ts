/**
 * An incomplete fix may only narrow the time window of a bug, or raise the threshold at which it occurs. Other seeds
 * rarely reveal that, so these variations change the failure's scenario. They move its faults to each step on a
 * message's path, and increase its message counts, durations and message sizes.
 */

import { itemAt } from '../../base/lists.ts';
import { HopGraph, type MessagePath } from '../../explain/graph/hop-graph.ts';
import { participantsOf, type RunDetails, traceOf } from '../../run/index.ts';
import { ruleIdsOf } from '../../run/nemesis/nemesis.ts';
import type { PhaseStart } from '../../run/script/script-run.ts';
import { type FaultRule, type InvalidScenario, isRepeated, type Scenario } from '../../scenario/index.ts';
import { isMapping } from '../../scenario/values/fields.ts';
import { isObservation, type TraceEntry } from '../../simulator/index.ts';
import { ruleName } from '../../simulator/random/index.ts';
import { parseChanged } from '../load/generated.ts';
import type { ExecutedRun, PreparedScenario } from '../load/prepare.ts';
import { atEachStep, type TracedMessage, withPatience } from '../plan/transforms/at-each-step.ts';
import { withScript } from '../plan/transforms/data.ts';
import { maxFactorOf, scale, scaleSizes, startOf } from '../plan/transforms/scale.ts';
import { type Failure, lastEventOf } from './failure.ts';

export interface HarderScenario {
  /** Describes the variation, such as `crash-server during the delivery of c1-s4`. */
  readonly change: string;
  /** The scenario may forbid the change, such as a fault after `limits.virtual`. */
  readonly prepared: PreparedScenario | InvalidScenario;
}

const maxMovedRules = 3;
const minFactor = 2;
const maxFactor = 10;

/** A scaled-up run has at most about this many events, unless even `minFactor` takes it beyond that. */
const maxEvents = 60_000;

const maxUnstatedBytes = 5_000_000;

/**
 * `prepared` is the failure's scenario. `neededFaults` are the labels of the fault rules that shrinking has kept.
 * `measure` runs a scenario with the failure's schedule and keeps the trace, so that a message's steps are taken from
 * the current code.
 */
export function* harderScenariosOf(
  failure: Failure,
  neededFaults: readonly string[],
  prepared: PreparedScenario,
  measure: (prepared: PreparedScenario) => ExecutedRun,
): Iterable<HarderScenario> {
  if (ignoresScript(failure)) return;
  yield* movedFaultsOf(failure, neededFaults, prepared, measure);
  const { scenario } = prepared;
  const affordable = Math.max(minFactor, Math.floor(maxEvents / Math.max(1, lastEventOf(failure))));
  const factor = Math.min(maxFactor, affordable, maxFactorOf(scenario));
  if (factor > 1)
    yield {
      change: `${factor} times the message counts and durations`,
      prepared: vary(prepared, scale(scenario, factor)),
    };
  const larger = withLargerMessages(prepared);
  if (larger !== undefined) yield { change: 'larger messages', prepared: vary(prepared, larger) };
}

/** The part of `harderScenariosOf` that scales nothing. */
export function* movedFaultsOf(
  failure: Failure,
  neededFaults: readonly string[],
  prepared: PreparedScenario,
  measure: (prepared: PreparedScenario) => ExecutedRun,
): Iterable<HarderScenario> {
  if (ignoresScript(failure)) return;
  const { scenario } = prepared;
  for (const { rule, index, label } of decidingRulesOf(failure, neededFaults, scenario)) {
    const patient = withPatience(scenario, rule.test);
    const withInstead = (...rules: FaultRule[]) =>
      vary(prepared, { ...patient, faults: patient.faults.toSpliced(index, 1, ...rules) });
    // With the same seed, the runs with and without the fault are identical up to the time of the fault.
    const withoutFault = withInstead();
    if ('errors' in withoutFault) {
      yield { change: `${label} at other times`, prepared: withoutFault };
      continue;
    }
    const message = tracedMessageOf(measure(withoutFault).details, rule, failure);
    if (message === undefined) continue;
    for (const moved of atEachStep(scenario, rule, message))
      yield { change: `${label} during the delivery of ${message.id}`, prepared: withInstead(moved) };
  }
}

/** A schedule that lists its faults or operations ignores those of the scenario, so changing them has no effect. */
function ignoresScript({ schedule }: Failure): boolean {
  return schedule.faults !== undefined || schedule.operations !== undefined;
}

function vary(prepared: PreparedScenario, changed: Scenario): HarderScenario['prepared'] {
  const parsed = parseChanged(prepared, withScript(prepared.data, changed));
  return 'errors' in parsed ? parsed : { ...prepared, ...parsed };
}

/**
 * Chooses the fault rules whose timing the variations will change: the last few non-repeating rules that injected a
 * fault in the finding's test. If shrinking has kept some of that test's faults, only those are considered.
 */
function decidingRulesOf(failure: Failure, neededFaults: readonly string[], { faults }: Scenario) {
  if (failure.violation.faults.length === 0) return [];
  const { violation, injectedRules = [] } = failure;
  const labels = ruleIdsOf(faults).map(ruleName);
  const injected = faults
    .map((rule, index) => ({ rule, index, label: itemAt(labels, index) }))
    .filter(({ rule, label }) => injectedRules.includes(label) && (rule.test ?? null) === violation.test)
    .sort((one, other) => (one.rule.phase ?? 0) - (other.rule.phase ?? 0) || startOf(one.rule) - startOf(other.rule));
  const needed = injected.filter(({ label }) => neededFaults.includes(label));
  return (needed.length > 0 ? needed : injected).filter(({ rule }) => !isRepeated(rule.timing)).slice(-maxMovedRules);
}

function tracedMessageOf(details: RunDetails, rule: FaultRule, failure: Failure): TracedMessage | undefined {
  const { workloadStartUs = 0, phaseStarts: starts } = details.times;
  // Build the graph without masking secrets, because a mask could hide a message and so change the chosen faults.
  const graph = HopGraph.of({ ...traceOf(details), secrets: undefined });
  const workload: PhaseStart = { place: {}, startUs: workloadStartUs };
  const ofRule = starts.find(({ place }) => place.test === rule.test && place.phase === rule.phase);
  const path = messageNear((ofRule ?? workload).startUs + startOf(rule), failure, graph);
  if (path === undefined) return undefined;
  const atUs = graph.timeOf(path.sentIndex);
  const { place, startUs } = starts.findLast((start) => start.startUs <= atUs) ?? workload;
  const nodes = participantsOf(details);
  return { id: path.message.id, place, sentUs: atUs - startUs, path: pathOf(path, graph), nodes };
}

/**
 * Returns the finding's message, or else the message sent closest to `atUs`. Probe messages are skipped because they
 * are sent after all faults have ended.
 */
function messageNear(atUs: number, { violation }: Failure, graph: HopGraph): MessagePath | undefined {
  const distanceOf = ({ sentIndex }: MessagePath) => Math.abs(graph.timeOf(sentIndex) - atUs);
  const ordinary = [...graph.paths.values()].filter(({ isProbe, isEdit }) => !isProbe && !isEdit);
  const own = ordinary.find(({ message }) => message.id === violation.messageId);
  return own ?? ordinary.sort((one, other) => distanceOf(one) - distanceOf(other))[0];
}

/** All events from the sending of the message until it is acknowledged and each receiver has delivered it once. */
function pathOf({ message, sentIndex, deliveries: reports }: MessagePath, graph: HopGraph): readonly TraceEntry[] {
  const firstReports = new Map(reports.toReversed().map(({ node, index }) => [node, index]));
  const deliveries = [...firstReports].flatMap(([node, index]) => (graph.isFreshClient(node) ? [] : index));
  const answer = graph.entries.findIndex((entry) => isObservation(entry, 'outcome') && entry.detail[1] === message.id);
  const endIndex = deliveries.reduce((last, index) => Math.max(last, index), answer);
  return graph.entries.slice(sentIndex, endIndex + 1);
}

/**
 * Returns the scenario with larger messages. If it sets `workload.size`, they grow only up to that size. If not, they
 * may outgrow all original messages; the service may reject such a message, but must not accept and then lose it.
 */
function withLargerMessages({ data, scenario }: PreparedScenario): Scenario | undefined {
  const { workload, operations } = scenario;
  const statesSize = isMapping(data.workload) && 'size' in data.workload;
  if (statesSize) return scaleSizes(scenario, maxFactor, workload.sizeBytes.max);
  const sizes = operations.map(({ operation }) => (operation.kind === 'broadcast' ? (operation.sizeBytes ?? 0) : 0));
  const maxGuaranteedBytes = workload.maxGuaranteedBytes ?? sizes.reduce((max, bytes) => Math.max(max, bytes), 0);
  return scaleSizes({ ...scenario, workload: { ...workload, maxGuaranteedBytes } }, maxFactor, maxUnstatedBytes);
}
