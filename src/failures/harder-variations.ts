/**
 * A change may only narrow the window of a bug, or raise its limit. Other timing rarely shows that, so these variations
 * change the scenario: they move its faults to each step of a message, and raise its counts, lengths and sizes.
 */

import { itemAt } from '../base/lists.ts';
import type { NodeId } from '../contract/index.ts';
import { type ExecutedRun, type PreparedScenario, prepareWith } from '../harness/prepare.ts';
import { type Trail, Trails } from '../run/evidence/trails.ts';
import { traceOf } from '../run/index.ts';
import { ruleIdsOf } from '../run/nemesis/nemesis.ts';
import { isTcpPacket } from '../run/trace/mentions.ts';
import type { FaultRule, Scenario } from '../scenario/index.ts';
import { isObservation, operationOf, type TraceEntry } from '../simulator/index.ts';
import { ruleName } from '../simulator/random/index.ts';
import type { Target } from '../values/targets.ts';
import { duration, formatDuration, formatSize, type Range, readQuantity, readRange, size } from '../values/units.ts';
import { type Failure, lastEventOf } from './failure.ts';

type Data = PreparedScenario['data'];

export interface HarderScenario {
  /** Such as `crash-server at a step of c1-s4`. */
  readonly change: string;
  readonly prepared: PreparedScenario;
}

const maxMovedRules = 3;
const maxSteps = 8;
const minFactor = 2;
const maxFactor = 10;

/** The factor keeps a larger run within about this many events. */
const maxEvents = 60_000;

/** A body of the usual size tries no limit. */
const maxUsualBytes = 200;
const maxBytes = 5_000_000;
const maxBytesOfSeries = 50_000_000;

/**
 * `prepared` is the scenario of the failure. `neededFaults` are the labels of the rules that shrinking has kept. `measure`
 * runs a scenario with the failure's schedule, and keeps the trace: the steps are those of the current code.
 */
export function* harderScenariosOf(
  failure: Failure,
  neededFaults: readonly string[],
  prepared: PreparedScenario,
  measure: (prepared: PreparedScenario) => ExecutedRun,
): Iterable<HarderScenario> {
  // Such a schedule ignores the times and the workload of its scenario.
  if (failure.schedule.faults !== undefined || failure.schedule.operations !== undefined) return;
  // The scenario may forbid a change, such as a fault after `limits.virtual`.
  const ifValid = (change: string, data: Data | undefined): readonly HarderScenario[] => {
    const changed = data && prepareWith(prepared, data);
    return changed === undefined ? [] : [{ change, prepared: changed }];
  };
  for (const { index, label } of decidingRulesOf(failure, neededFaults, prepared.scenario)) {
    for (const { messageId, data } of withMovedFault(index, failure, prepared, measure))
      yield* ifValid(`${label} at a step of ${messageId}`, data);
  }
  const factor = factorOf(failure, prepared.scenario);
  if (factor > 1) yield* ifValid(`${factor} times the messages and lengths`, stretched(prepared, factor));
  yield* ifValid('larger messages', withLargerMessages(prepared));
}

/** A run without the fault shows the steps. With the same seed, a run with the fault is the same up to that fault. */
function withMovedFault(
  index: number,
  failure: Failure,
  prepared: PreparedScenario,
  measure: (prepared: PreparedScenario) => ExecutedRun,
): readonly { readonly messageId: string; readonly data: Data }[] {
  const { data, scenario } = prepared;
  const entries = listOf(data.faults);
  const withoutFault = prepareWith(prepared, { ...data, faults: entries.toSpliced(index, 1) });
  if (withoutFault === undefined) return [];
  const { execution, result } = measure(withoutFault);
  const trails = Trails.of(traceOf(execution));
  const rule = itemAt(scenario.faults, index);
  const { workloadStartUs = 0 } = execution.phases;
  const periods = [{ name: undefined, startUs: workloadStartUs }, ...result.situations];
  const originUs = periods.find(({ name }) => name === rule.situation)?.startUs ?? workloadStartUs;
  const trail = messageNear(originUs + startOf(rule), failure, trails);
  if (trail === undefined) return [];
  const { candidates, isOneOfThem } = victimsOf(rule);
  const isCandidate = (node: NodeId) => candidates?.includes(trails.nameOf(node)) ?? true;
  return stepsOf(trail, trails, isCandidate).map(({ atUs, node }) => {
    const period = periods.findLast(({ startUs }) => startUs <= atUs) ?? itemAt(periods, 0);
    const moved = {
      ...without(itemAt(entries, index), ['in', 'after', 'nth', 'times', 'wait', 'from', 'until']),
      ...(period.name !== undefined && { in: period.name }),
      at: formatDuration(atUs + 1 - period.startUs),
      ...(isOneOfThem && { [rule.verb]: trails.nameOf(node) }),
    };
    return { messageId: trail.message.id, data: { ...data, faults: entries.with(index, moved) } };
  });
}

/** The latest single faults in the situation of the finding. If shrinking has kept some of them, only those. */
function decidingRulesOf(failure: Failure, neededFaults: readonly string[], { faults }: Scenario) {
  if (failure.faults === 'any') return [];
  const { violation, struckFaults = [] } = failure;
  const labels = ruleIdsOf(faults).map(ruleName);
  const struck = faults
    .map((rule, index) => ({ rule, index, label: itemAt(labels, index) }))
    .filter(({ rule, label }) => struckFaults.includes(label) && rule.situation === violation.situation)
    .sort((one, other) => startOf(one.rule) - startOf(other.rule));
  const needed = struck.filter(({ label }) => neededFaults.includes(label));
  return (needed.length > 0 ? needed : struck).slice(-maxMovedRules);
}

function startOf({ timing }: FaultRule): number {
  return timing.kind === 'at' ? timing.atUs : (timing.fromUs ?? 0);
}

interface Victims {
  /** The names of the nodes that the rule may hit. Undefined if they depend on the run, or it hits links. */
  readonly candidates: readonly string[] | undefined;
  /** It hits one of them, and so should hit the one that takes the step. */
  readonly isOneOfThem: boolean;
}

function victimsOf(rule: FaultRule): Victims {
  const target = 'target' in rule ? rule.target : undefined;
  const named = target?.kind === 'it' ? placeOfTrigger(rule) : target;
  const candidates = named !== undefined && 'names' in named ? named.names : undefined;
  return { candidates, isOneOfThem: candidates !== undefined && target?.kind !== 'named' };
}

function placeOfTrigger({ timing }: FaultRule): Target | undefined {
  if (timing.kind !== 'after') return undefined;
  const { event } = timing;
  if ('of' in event) return event.of;
  return event.kind === 'sent' ? event.from : event.to;
}

/** The message of the finding, or else the one that is sent closest to this time. Probes come after all faults. */
function messageNear(atUs: number, { violation }: Failure, trails: Trails): Trail | undefined {
  const isProbe = ({ sentIndex }: Trail) => {
    const operation = operationOf(itemAt(trails.entries, sentIndex));
    return operation?.kind === 'broadcast' && operation.isProbe === true;
  };
  const distanceOf = ({ sentIndex }: Trail) => Math.abs(trails.timeOf(sentIndex) - atUs);
  const ordinary = [...trails.byId.values()].filter((trail) => !isProbe(trail));
  const own = ordinary.find(({ message }) => message.id === violation.messageId);
  return own ?? ordinary.sort((one, other) => distanceOf(one) - distanceOf(other))[0];
}

/** The moments at which a node acts, from the sending of the message to its confirmation and its last first delivery. */
function stepsOf(trail: Trail, trails: Trails, isCandidate: (node: NodeId) => boolean): readonly TraceEntry[] {
  const { message, sentIndex, reports } = trail;
  const firstReports = new Map(reports.toReversed().map(({ node, index }) => [node, index]));
  const deliveries = [...firstReports].flatMap(([node, index]) => (trails.isNewReader(node) ? [] : index));
  const answer = trails.entries.findIndex((entry) => isObservation(entry, 'outcome') && entry.detail[1] === message.id);
  const endIndex = deliveries.reduce((last, index) => Math.max(last, index), answer);
  const acts = trails.entries.slice(sentIndex, endIndex + 1).filter((entry) => isAct(entry) && isCandidate(entry.node));
  const steps = acts.filter(({ atUs }, nth) => atUs !== acts[nth + 1]?.atUs);
  if (steps.length <= maxSteps) return steps;
  return Array.from({ length: maxSteps }, (_, nth) =>
    itemAt(steps, Math.floor((nth * (steps.length - 1)) / (maxSteps - 1))),
  );
}

/** No program sees the segments of TCP, so its calls count instead. */
function isAct(entry: TraceEntry): boolean {
  if (entry.what === 'send') return !isTcpPacket(entry.detail);
  return entry.what === 'disk' || (entry.what === 'socket' && (entry.name === 'write' || entry.name === 'read'));
}

/** No silence may become longer than `limits.absence`. */
function factorOf(failure: Failure, { operations, faults, workload, limits }: Scenario): number {
  const starts = [
    ...operations,
    // Generated messages fill the time between faults.
    ...(workload.broadcasts > 0 ? [] : faults.map((rule) => ({ situation: rule.situation, atUs: startOf(rule) }))),
  ].sort((one, other) => one.atUs - other.atUs);
  const latestUs = new Map<string | undefined, number>();
  let longestGapUs = 1;
  for (const { situation, atUs } of starts) {
    longestGapUs = Math.max(longestGapUs, atUs - (latestUs.get(situation) ?? 0));
    latestUs.set(situation, atUs);
  }
  const affordable = Math.max(minFactor, Math.floor(maxEvents / Math.max(1, lastEventOf(failure))));
  return Math.min(maxFactor, affordable, Math.floor(limits.absenceUs / longestGapUs));
}

/** Each series of messages keeps its rate, and lasts longer. The faults keep their places in it. */
function stretched({ data, scenario }: PreparedScenario, factor: number): Data | undefined {
  const { operations, workload, limits } = scenario;
  const hasSeries = workload.broadcasts > 0 || listOf(data.operations).some((entry) => 'count' in entry);
  if (!hasSeries && scenario.faults.length === 0 && operations.length < 2) return undefined;
  const later = (us: number) => us * factor;
  const longer = (us: number) => Math.max(us, Math.min(us * factor, limits.absenceUs));
  const times = { at: later, from: later, until: later };
  const withCount = (entry: Data) => {
    const count = countOf(entry) * factor;
    return 'count' in entry && count * sizeOf(entry) <= maxBytesOfSeries ? { ...entry, count } : entry;
  };
  const withLengths = (entry: Data, index: number) =>
    withDurations(
      { ...lengthsOf(itemAt(scenario.faults, index)), ...entry },
      { ...times, for: longer, restart: longer },
    );
  return {
    ...data,
    workload: { ...sectionOf(data.workload), broadcasts: workload.broadcasts * factor },
    operations: listOf(data.operations).map((entry) => withCount(withDurations(entry, times))),
    faults: listOf(data.faults).map(withLengths),
  };
}

/** As a scenario would state them. They may be defaults. */
function lengthsOf(rule: FaultRule): Data {
  if ('for' in rule) return { for: formatRange(rule.for) };
  return 'restart' in rule && typeof rule.restart === 'object' ? { restart: formatRange(rule.restart) } : {};
}

function formatRange({ min, max }: Range): string {
  return [...new Set([min, max])].map(formatDuration).join('..');
}

function withDurations(entry: Data, changes: Readonly<Record<string, (us: number) => number>>): Data {
  const changed = Object.entries(changes).flatMap(([key, change]) => {
    const read = readRange(duration, entry[key]);
    if (!('value' in read)) return [];
    return [[key, formatRange({ min: change(read.value.min), max: change(read.value.max) })] as const];
  });
  return { ...entry, ...Object.fromEntries(changed) };
}

/** A stated size is a limit. Otherwise the service need not answer a larger message, but must not lose it. */
function withLargerMessages({ data, scenario }: PreparedScenario): Data | undefined {
  const workload = sectionOf(data.workload);
  const limitBytes = 'size' in workload ? scenario.workload.sizeBytes.max : maxBytes;
  const canGrow = (entry: Data) => sizeOf(entry) > maxUsualBytes && sizeOf(entry) < limitBytes;
  const entries = listOf(data.operations);
  if (!entries.some(canGrow)) return undefined;
  const grown = (entry: Data) => {
    const bytes = Math.min(sizeOf(entry) * maxFactor, limitBytes, Math.floor(maxBytesOfSeries / countOf(entry)));
    return canGrow(entry) && bytes > sizeOf(entry) ? { ...entry, size: formatSize(bytes) } : entry;
  };
  const owed = 'size' in workload ? {} : { 'owed-size': formatSize(Math.max(...entries.map(sizeOf))) };
  return { ...data, workload: { ...owed, ...workload }, operations: entries.map(grown) };
}

function sizeOf(operation: Data): number {
  const read = readQuantity(size, operation.size);
  return 'value' in read ? read.value : 0;
}

function countOf({ count }: Data): number {
  return typeof count === 'number' ? count : 1;
}

function listOf(section: unknown): readonly Data[] {
  return Array.isArray(section) ? section : [];
}

function sectionOf(section: unknown): Data {
  return (section ?? {}) as Data;
}

function without(entry: Data, keys: readonly string[]): Data {
  return Object.fromEntries(Object.entries(entry).filter(([key]) => !keys.includes(key)));
}
