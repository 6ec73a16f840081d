/**
 * Runs a scenario with a protocol, and finds the causes of its first violation: its timeline, and the state of the
 * disks when its message was lost.
 */

import { boundedLatency } from '../checker/properties/bounded-latency.ts';
import { nameOfReceiver } from '../contract/guarantees.ts';
import type { Violation } from '../contract/index.ts';
import { DiskDamage } from '../report/timeline/disk-damage.ts';
import { Removals } from '../report/timeline/removals.ts';
import { timelineOf } from '../report/timeline/timeline.ts';
import type { TimelineFinding } from '../report/timeline/types.ts';
import { formatDuration, type Scenario } from '../scenario/index.ts';
import type { EndReason, Simulator, TraceEntry } from '../simulator/index.ts';
import { describeSeed, type RecordedDecision, seedOf } from '../simulator/random/index.ts';
import { copiesBeforeLossOf } from './copies-before-loss.ts';
import { type Execution, type ExecutionOptions, execute, type RunOptions } from './execution.ts';
import { SetupError } from './layout.ts';
import { type Histogram, type Percentiles, type RunResult, withViolationKindFirst } from './result.ts';
import { notesOnUnusedSettings } from './unused-notes.ts';
import { decideVerdict, unmetExpectations } from './verdict.ts';

/**
 * Executes one run, from scenario and schedule to its verdict. Synchronous, and a pure function of code, scenario and
 * schedule, except for `wallMs`. After a violation the run is executed again, to find its causes.
 *
 * @throws SetupError when protocol and scenario do not fit each other, or a program misuses `tutti/user`.
 */
export function run(options: RunOptions): RunResult {
  const { onCheckpoints, tracer, onResult, stopwatch = () => 0 } = options;
  const startedMs = stopwatch();
  const executionOptions: ExecutionOptions = { tracer, checkpoints: onCheckpoints && { every: 1 } };
  const { result, execution } = runWithDetails(options, executionOptions);
  rejectMisuse(result, execution);
  onCheckpoints?.(execution.simulator.digest.checkpoints());
  onResult?.({ ...result, wallMs: stopwatch() - startedMs });
  return { ...result, ...(!options.skipsTimeline && causesOf(options, result)), wallMs: stopwatch() - startedMs };
}

/** The result without the causes of a violation, and the execution itself. */
export function runWithDetails(
  options: RunOptions,
  executionOptions: ExecutionOptions,
): { readonly result: RunResult; readonly execution: Execution } {
  const execution = execute(options, executionOptions);
  return { result: resultOf(options, execution), execution };
}

/**
 * Repeats a run whose first finding is known, and finds its causes in the same execution. The timeline follows the
 * message `messageId`.
 */
export function runWithCausalTrace(
  options: RunOptions,
  { messageId }: Pick<TimelineFinding, 'messageId'>,
  executionOptions: Pick<ExecutionOptions, 'checkpoints'>,
): ReturnType<typeof runWithDetails> {
  const recorder = new TraceRecorder(messageId, maxExplainedEvents, false);
  const { result, execution } = runWithDetails(options, { ...executionOptions, ...recorder.options });
  const causes = causesOf(options, result, ({ event }) => recorder.traceUntil(event, execution));
  return { result: { ...result, ...causes }, execution };
}

/** The decisions of a run that differ from their defaults, in order. */
export function recordedDecisions(options: RunOptions): readonly RecordedDecision[] {
  return execute({ ...options, keepGoing: true }, { recordDecisions: true }).simulator.decisions.recorded ?? [];
}

function resultOf(options: RunOptions, execution: Execution): RunResult {
  const { schedule, mutant } = options;
  const { end, simulator, checker, phases, nemesis, statistics, reconnectTimes, budget, system, scenario } = execution;
  const { broadcasts, deliveries, outcomes, latenciesUs, sometimesCounts } = statistics;
  const faults = simulator.counters.all;
  const { violations, counts, persistence, hasDelivered } = checker.findings(phases.isFinished);
  const unmet = unmetExpectations(scenario, {
    deliveries: hasDelivered ? deliveries : 0,
    broadcasts,
    isPersistenceUntestable: persistence === 'untestable' && violations.length === 0,
    refused: outcomes.refused,
    faults,
    sometimes: sometimesCounts,
    nemesis,
  });
  const limit = limitReached(end, scenario, simulator);
  const stuck = phases.stuck?.reason;
  // The check that a stuck run was still waiting for, such as that a message is accepted. It neither passed nor failed.
  const undecidedCheck = (limit === undefined ? phases.stuck?.undecidedCheck : undefined) ?? null;
  const decided = decideVerdict({ violations, limit, stuck, undecidedCheck, unmet, expect: scenario.expect });
  const { warnings, crashes, clientPrograms } = execution.diagnosis.remarks();
  const deadline = statedDeadlineOf(execution);
  return {
    scenario: scenario.name,
    protocol: options.system.name,
    mutant: mutant ?? null,
    seed: describeSeed(schedule),
    ...decided,
    guarantees: scenario.guarantees,
    deliveryDeadlineUs: deadline.checkedUs,
    counts,
    persistence,
    stuck: decided.verdict === 'stuck' && limit === undefined ? (phases.stuck?.details ?? null) : null,
    warnings,
    crashes,
    clientPrograms: decided.verdict === 'violated' || decided.verdict === 'stuck' ? clientPrograms : [],
    undecidedCheck: decided.verdict === 'stuck' ? undecidedCheck : null,
    violations: withViolationKindFirst(violations, options.leadingKind).map((each) =>
      each.kind === 'not-delivered'
        ? { ...each, missedBy: nameOfReceiver(scenario.guarantees, simulator.nodes[each.nodes[0] ?? 0]?.name) }
        : each,
    ),
    digest: simulator.digest.hex(),
    events: simulator.events,
    virtualUs: simulator.nowUs,
    wallMs: 0,
    broadcasts,
    deliveries,
    outcomes,
    faults,
    sometimes: sometimesCounts,
    unreachedCoveragePoints: (system.sometimes ?? []).filter((name) => !sometimesCounts.has(name)),
    unmet,
    endedEarly: end === 'violation' || end === 'event-timeout',
    beyondBudget: budget.exceededBy,
    latencyUs: quantilesOf(latenciesUs),
    reconnects: { count: reconnectTimes.count, ...quantilesOf(reconnectTimes.durationsUs) },
    skippedChecks: checker.skippedChecks,
    // The caller fills this in if the scenario was generated at random.
    generatedScenario: null,
    notes: [
      ...notesOnUnusedSettings(scenario, options.system, simulator.nodes),
      ...deadline.notes,
      ...unexplainedNotes(violations),
    ],
    timeline: [],
    copiesBeforeLoss: null,
  };
}

/**
 * @throws SetupError if a misuse of tutti's API is a mistake in the scenario. After a fault or another violation it
 * stays a violation: it may follow from a bug in the system.
 */
function rejectMisuse({ violations }: RunResult, { simulator, scenario, diagnosis }: Execution): void {
  const violation = violations.find(({ property }) => property === 'contract');
  const node = violation?.check === 'misused' ? simulator.nodes[violation.nodes[0] ?? 0] : undefined;
  if (violation === undefined || node === undefined) return;
  const followsViolation = violations.some(({ event }) => event < violation.event);
  if (followsViolation || simulator.counters.firstFaultEvent <= violation.event) return;
  const { senders } = scenario.workload;
  const isListed = typeof senders !== 'string' && senders.some((client) => `c${client}` === node.name);
  const mistake = diagnosis.explainMisuse(node.id, violation.description, isListed);
  if (mistake !== undefined) throw new SetupError(mistake.message, mistake.path);
}

/** The limit that the scenario states for deliveries, or a note on why it was not checked. */
function statedDeadlineOf({ scenario: { deadlines }, checker, system }: Execution) {
  if (!deadlines.hasDeliveryDeadline) return { checkedUs: null, notes: [] };
  if (!checker.incompleteProperties.has(boundedLatency)) return { checkedUs: deadlines.deliveryUs, notes: [] };
  const note = `${system.name} does not report connected and disconnected, so deadlines.delivery is not checked`;
  return { checkedUs: null, notes: [note] };
}

function quantilesOf(durations: Histogram): Percentiles {
  return { p50: durations.quantile(500_000), p99: durations.quantile(990_000), max: durations.max };
}

/** The time limit for an event handler that is already known never to return. */
const shortTimeLimitMs = 1_000;

/** Setup keeps its time limit, because large clusters need it. */
function withShortHandlerLimit(options: RunOptions): RunOptions {
  const { limits } = options.scenario;
  const { setupMs = limits.handlerMs } = options;
  const handlerMs = Math.min(limits.handlerMs, shortTimeLimitMs);
  return { ...options, setupMs, scenario: { ...options.scenario, limits: { ...limits, handlerMs } } };
}

/**
 * After this many events the causes of a violation are not searched: keeping the whole trace takes longer than the run
 * itself.
 */
const maxExplainedEvents = 250_000;

/**
 * The timeline of a failure, and the state of the replicas when its message was lost. Executes the run again, unless
 * `traceOf` is given. Empty for a run that did not fail, or after too many events.
 */
export function causesOf(
  options: RunOptions,
  result: RunResult,
  traceOf?: typeof traceUntil,
): Pick<RunResult, 'timeline' | 'copiesBeforeLoss'> {
  const [violation] = result.violations;
  const end: TimelineFinding = {
    kind: 'stuck',
    nodes: [],
    event: result.events,
    atUs: result.virtualUs,
    // A stranded message stalls until a later one is sent. The timeline follows it until the run stops waiting for it.
    ...result.stuck?.stranded,
  };
  const finding = violation ?? (result.undecidedCheck === null ? undefined : end);
  if (finding === undefined || finding.event > maxExplainedEvents) return { timeline: [], copiesBeforeLoss: null };
  const { entries, damage, removals, execution } =
    traceOf?.(finding, options) ??
    (violation?.check === 'limit-exceeded' ? traceUntilTimeout(violation, options) : traceUntil(finding, options));
  const { nodes } = execution.simulator;
  const stuckNodes = result.stuck?.nodes.map((name) => nodes.findIndex((node) => node?.name === name)) ?? [];
  const timeline = timelineOf({
    finding: violation ?? { ...end, nodes: stuckNodes },
    entries,
    damage,
    removals,
    // A timeline may leave out unrelated faults, but not if the schedule lists them, as after shrinking.
    showsAllFaults: seedOf(options.schedule) === undefined || options.schedule.faults !== undefined,
    isQueue: options.scenario.guarantees.to === 'one',
    nameOf: (id) => nodes[id]?.name ?? 'the environment',
    isClient: (id) => nodes[id]?.spec.role === 'client',
  });
  const hasDiskReaders = violation !== undefined && execution.diskReaders.some((reader) => reader !== undefined);
  return { timeline, copiesBeforeLoss: hasDiskReaders ? copiesBeforeLossOf(options, violation, entries, nodes) : null };
}

/** The handler is known not to end, so a short limit is enough, unless that limit ends an earlier handler. */
function traceUntilTimeout(violation: Violation, options: RunOptions) {
  const traced = traceUntil(violation, withShortHandlerLimit(options));
  if (traced.entries.at(-1)?.event !== violation.event) return traceUntil(violation, options);
  // The violation in this trace names the short limit, and the user knows only the configured one.
  const { description } = violation;
  const entries = traced.entries.map((entry) =>
    entry.what === 'violation' ? { ...entry, detail: { ...entry.detail, description } } : entry,
  );
  return { ...traced, entries };
}

/** Executes the run up to the event of the finding. */
function traceUntil({ event, messageId }: TimelineFinding, options: RunOptions) {
  const recorder = new TraceRecorder(messageId, event, true);
  return recorder.traceUntil(event, execute({ ...options, keepGoing: false }, recorder.options));
}

/** Keeps the entries of an execution up to `lastEvent`, and the damage to the message `messageId` on disks. */
class TraceRecorder {
  readonly options: Pick<ExecutionOptions, 'tracer' | 'onStart'>;
  readonly #entries: TraceEntry[] = [];
  #damage: DiskDamage | undefined;
  #removals: Removals | undefined;

  constructor(messageId: TimelineFinding['messageId'], lastEvent: number, stopsThere: boolean) {
    let running: Simulator | undefined;
    const record = (entry: TraceEntry) => {
      this.#damage?.record(entry);
      this.#removals?.record(entry);
      if (entry.event <= lastEvent) this.#entries.push(entry);
      else if (stopsThere) running?.stop();
    };
    const onStart = ({ simulator }: Pick<Execution, 'simulator'>) => {
      running = simulator;
      this.#damage = new DiskDamage(simulator, messageId);
      this.#removals = new Removals(simulator, messageId);
    };
    this.options = { tracer: { record }, onStart };
  }

  traceUntil(event: number, execution: Execution) {
    this.#damage!.flush();
    const entries = this.#entries.filter((entry) => entry.event <= event);
    return { entries, damage: this.#damage!.byEvent, removals: this.#removals!.byEvent, execution };
  }
}

function unexplainedNotes([first]: RunResult['violations']): readonly string[] {
  if (first === undefined || first.event <= maxExplainedEvents) return [];
  return [
    `the causes of a violation after more than ${maxExplainedEvents} events are not searched; tutti explore looks for a shorter counterexample`,
  ];
}

function limitReached(end: EndReason, { limits }: Scenario, simulator: Simulator): string | undefined {
  const { events, nowUs } = simulator;
  if (end === 'event-timeout') {
    return `event ${events} took more than ${limits.handlerMs} ms of processor time (limits.handler), but no handler was running: perhaps a property or a disk reader does not return`;
  }
  if (end === 'events') {
    return `the limit of ${limits.events} events (limits.events) was reached at ${formatDuration(nowUs)} of virtual time; still to come are ${simulator.pending.join(', ')}`;
  }
  if (end === 'virtual-time') {
    return `the limit of ${formatDuration(limits.virtualUs)} of virtual time (limits.virtual) was reached after ${events} events`;
  }
  return undefined;
}
