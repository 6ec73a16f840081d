/**
 * Executes a failing run again with a tracer, to find the causes of its first violation: its timeline, and the state of
 * the disks when its message was lost.
 */
import type { Violation } from '../../contract/index.ts';
import { copiesBeforeLossOf } from '../../run/copies-before-loss.ts';
import { type Execution, type ExecutionOptions, execute, type RunOptions } from '../../run/execution.ts';
import type { RunResult } from '../../run/result.ts';
import { maxExplainedEvents, runWithDetails } from '../../run/run.ts';
import type { Simulator, TraceEntry } from '../../simulator/index.ts';
import { seedOf } from '../../simulator/random/index.ts';
import { DiskDamage } from './disk-damage.ts';
import { Removals } from './removals.ts';
import { timelineOf } from './timeline.ts';
import type { TimelineFinding } from './types.ts';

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

/** The time limit for an event handler that is already known never to return. */
const shortTimeLimitMs = 1_000;

/** Setup keeps its time limit, because large clusters need it. */
function withShortHandlerLimit(options: RunOptions): RunOptions {
  const { limits } = options.scenario;
  const { setupMs = limits.handlerMs } = options;
  const handlerMs = Math.min(limits.handlerMs, shortTimeLimitMs);
  return { ...options, setupMs, scenario: { ...options.scenario, limits: { ...limits, handlerMs } } };
}
