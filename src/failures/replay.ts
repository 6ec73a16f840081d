/**
 * Replays a failure: runs its schedule, and compares the run with the recorded one. If they
 * differ, the recorded checkpoints show where.
 */

import { type PreparedScenario, runOptionsOf, withPreferredViolationKind } from '../harness/prepare.ts';
import { type Execution, execute, type RunOptions } from '../run/execution.ts';
import {
  joinTracers,
  kindOfFinding,
  type RunResult,
  runWithDetails,
  signatureOf,
  type TimelineStep,
  withEachKindFirst,
} from '../run/index.ts';
import { stepOf } from '../run/trace/event-list.ts';
import { provesNothing, withVerdictOfRecordedRun } from '../run/verdict/verdict.ts';
import type { TraceEntry, Tracer } from '../simulator/index.ts';
import { type Decisions, faultName, idOf, patternOf } from '../simulator/random/index.ts';
import { causesIn, TraceRecorder, timelineOf } from '../timeline/causes.ts';
import { type ChangedScenario, changedScenarioOf } from './changed-scenario.ts';
import {
  compressCheckpoints,
  eventCount,
  type Failure,
  type FailureViolation,
  firstDifference,
  lastEventOf,
  violationOf,
} from './failure.ts';

/**
 * `reproduced`: the same violation in the same run. `diverged`: the same violation in a different run.
 * `not-reproduced`: no such violation. A regression `holds` (passes) or `fails`. Other binaries or `--set` give
 * another run, so with them the same violation counts as `reproduced`. `proves-nothing`: the run is vacuous, or a
 * new limit has cut it short, so it does not show whether the violation is gone.
 */
export type ReplayOutcome = 'reproduced' | 'diverged' | 'not-reproduced' | 'holds' | 'fails' | 'proves-nothing';

export interface Replay {
  readonly outcome: ReplayOutcome;
  /** Whether the finding is gone after a change, and no new one has come. */
  readonly isFixed: boolean;
  readonly failure: Failure;
  /** The result of the new run. If the recorded violation is among its violations, it comes first. */
  readonly result: RunResult;
  /** A copy of `result` for each further kind of finding, with that finding first and with its timeline. */
  readonly otherFindings: readonly RunResult[];
  /** The violation of the new run. */
  readonly violation: FailureViolation | undefined;
  /** The events between which the runs first differ. Undefined if they are the same, or the file has no checkpoints. */
  readonly divergence: ReplayDivergence | undefined;
  /** Whether the code under test has changed since the file was written. */
  readonly isChanged: boolean;
  /** The values of `--set` that have changed the stored scenario. */
  readonly sets: readonly string[];
  /** Whether the file's Linux programs ran on another architecture. Then no binary counts as changed. */
  readonly isOtherArchitecture: boolean;
  /** The binaries that differ from those in the file, by name. */
  readonly changedBinaries: readonly string[];
  /** Set if the scenario file now differs from the stored scenario, which the replay has used. */
  readonly changedScenario: ChangedScenario | undefined;
  /** Decisions and faults in the file that this run never used. */
  readonly unusedDecisions: readonly string[];
}

/** The first difference between the two runs is later than event `after`, and no later than event `by`. */
export interface ReplayDivergence {
  readonly after: number;
  readonly by: number;
  /** Whether the recorded run ended before `by`. */
  readonly hadEnded: boolean;
  /** The new run's timeline lines for event `by`, if `by` is `after + 1`. Empty if the run has ended. */
  readonly steps: readonly TimelineStep[];
}

/** If the run has several kinds of findings, the recorded kind comes first. */
export function replayOptionsOf({ schedule, violation, keepGoing }: Failure, prepared: PreparedScenario): RunOptions {
  return { ...runOptionsOf(withPreferredViolationKind(prepared, violation), schedule), keepGoing: keepGoing === true };
}

/**
 * `tracer` gets every event of the new run once.
 *
 * @throws SetupError if scenario, protocol and schedule no longer fit each other.
 */
export function replay(
  failure: Failure,
  prepared: PreparedScenario,
  tracer?: Tracer,
  onProgress?: RunOptions['onProgress'],
): Replay {
  const options = { ...replayOptionsOf(failure, prepared), onProgress };
  // The number of checkpoints is limited, so their spacing (`every`) doubles as a run gets longer. `until` keeps a
  // longer replay from spacing them wider than the recorded run did.
  const checkpointOptions = { every: 1, until: lastEventOf(failure) };
  const recorder = new TraceRecorder();
  const { result, execution } = runWithDetails(options, {
    tracer: joinTracers(recorder, tracer),
    checkpoints: checkpointOptions,
    recordDecisions: failure.schedule.overrides.length > 0,
  });
  const judged = withVerdictOfRecordedRun(result, failure.schedule, execution.nemesis);
  const reordered = withViolationFirst(judged, failure.violation.signature);
  const trace = recorder.traceOf(execution);
  const { sets } = prepared;
  const violation = violationOf(reordered, execution.simulator);
  const checkpoints = compressCheckpoints(execution.simulator.digest.checkpoints());
  const isSameRun =
    failure.digest === undefined ? isSameViolation(violation, failure.violation) : result.digest === failure.digest;
  // The place of the first difference matters only if the run was to be the same.
  const changes = changesSinceRecording(failure, prepared);
  const divergenceRange =
    isSameRun || sets.length > 0 || changes.isOtherArchitecture
      ? undefined
      : divergenceRangeOf(options, failure, { events: result.events, checkpoints });
  const isExact = isSameRun && violation?.event === failure.violation.event;
  const isOtherRun = changes.changedBinaries.length + sets.length > 0;
  const outcome = outcomeOf(failure, reordered, isExact || isOtherRun || changes.isOtherArchitecture);
  // Without a fingerprint, the code counts as changed. Another architecture may miss the finding without any change.
  const hasChange = !changes.isOtherArchitecture && (isOtherRun || changes.isChanged || failure.fingerprint === '');
  return {
    outcome,
    isFixed: outcome === 'not-reproduced' && hasChange && hasNoNewFinding(reordered, failure),
    failure,
    result: { ...reordered, ...causesIn(trace, execution, options, reordered) },
    otherFindings: withEachKindFirst(reordered)
      .slice(1)
      .map((other) => ({ ...other, timeline: timelineOf(trace, other) })),
    violation,
    divergence: divergenceRange && { ...divergenceRange, steps: stepsAt(options, divergenceRange, violation?.event) },
    ...changes,
    unusedDecisions: unusedDecisionsIn(options, execution),
  };
}

/** A failing run may end before all messages have had their time. It then cannot show that a finding is gone. */
function hasNoNewFinding({ verdict, violations, counts }: RunResult, { otherKinds = [] }: Failure): boolean {
  if (verdict !== 'violated') return verdict === 'held';
  const isDecided = counts.excused.every(({ reason }) => reason !== 'unfinished' && reason !== 'stuck');
  return isDecided && violations.every((violation) => otherKinds.includes(kindOfFinding(violation)));
}

export function changesSinceRecording(
  failure: Failure,
  prepared: PreparedScenario,
): Pick<Replay, 'isChanged' | 'sets' | 'isOtherArchitecture' | 'changedBinaries' | 'changedScenario'> {
  const { sets, folder } = prepared;
  const isOtherArchitecture = (failure.architecture ?? process.arch) !== process.arch;
  return {
    isChanged: isProtocolChanged(failure, prepared),
    sets,
    isOtherArchitecture,
    changedBinaries: isOtherArchitecture ? [] : changedBinariesOf(failure, prepared),
    changedScenario: sets.length > 0 ? undefined : changedScenarioOf(failure, folder),
  };
}

/**
 * Compares the hashes of the code under test. False for a protocol that was passed as an object instead of a file: its
 * code is unknown, and its hash is empty.
 */
function isProtocolChanged({ fingerprint: recorded }: Failure, { fingerprint: current }: PreparedScenario): boolean {
  return recorded !== current && recorded !== '' && current !== '';
}

function changedBinariesOf({ binaries = {} }: Failure, prepared: PreparedScenario): readonly string[] {
  const hashesByName = prepared.binaries();
  return Object.keys(binaries).filter((name) => binaries[name] !== hashesByName.get(name));
}

function outcomeOf({ expect, violation }: Failure, result: RunResult, isExpectedRun: boolean): ReplayOutcome {
  const signature = signatureOf(result);
  const isRecorded = signature === violation.signature;
  if (provesNothing(result) && !isRecorded) return 'proves-nothing';
  if (expect === 'held') return signature === undefined ? 'holds' : 'fails';
  if (!isRecorded) return 'not-reproduced';
  return isExpectedRun ? 'reproduced' : 'diverged';
}

/** For runs aborted because a handler did not return, which have no digest. The description names node and packet. */
function isSameViolation(found: Replay['violation'], { signature, description }: FailureViolation): boolean {
  return found?.signature === signature && found.description === description;
}

/** Several violations may happen in one event; moves the expected one to the front. */
function withViolationFirst(result: RunResult, signature: string): RunResult {
  const expected = result.violations.find((each) => `${each.property}/${each.check}` === signature);
  if (expected === undefined || signatureOf(result) === signature) return result;
  return { ...result, violations: [expected, ...result.violations.filter((each) => each !== expected)] };
}

type DivergenceRange = Omit<ReplayDivergence, 'steps'>;
type CheckpointedRun = { readonly events: number; readonly checkpoints: NonNullable<Failure['checkpoints']> };

/** The range of events in which a run with another digest first differs from the recorded one. */
function divergenceRangeOf(
  options: RunOptions,
  failure: Failure,
  { events, checkpoints }: CheckpointedRun,
): DivergenceRange | undefined {
  if (failure.checkpoints === undefined || failure.digest === undefined) return undefined;
  const difference = firstDifference(failure.checkpoints, checkpoints);
  if (difference !== undefined) return { ...difference, hadEnded: false };
  const ended = lastEventOf(failure);
  if (events > ended && digestAt(options, ended) === failure.digest) {
    return { after: ended, by: ended + 1, hadEnded: true };
  }
  // All common checkpoints are equal, so the runs differ after the last of them.
  const every = Math.max(failure.checkpoints.every, checkpoints.every);
  const comparedEvents = Math.min(eventCount(failure.checkpoints), eventCount(checkpoints));
  const after = comparedEvents - (comparedEvents % every);
  const by = events < ended ? events + 1 : ended;
  return after < by ? { after, by, hadEnded: false } : undefined;
}

/** The digest after this event. */
function digestAt(options: RunOptions, event: number): string {
  const { digest } = execute(options, { checkpoints: { every: event, until: event } }).simulator;
  const [checkpoint] = digest.checkpoints().items;
  return [checkpoint?.a ?? 0, checkpoint?.b ?? 0].map((word) => (word >>> 0).toString(16).padStart(8, '0')).join('');
}

function stepsAt(
  options: RunOptions,
  { after, by }: DivergenceRange,
  violatingEvent: number | undefined,
): readonly TimelineStep[] {
  if (by - after > 1) return [];
  const entries: TraceEntry[] = [];
  const record = (entry: TraceEntry) => {
    if (entry.event === by) entries.push(entry);
  };
  const { nodes } = execute(options, { tracer: { record } }).simulator;
  return entries.map((entry) => stepOf(entry, (id) => nodes[id]?.name ?? 'the environment', violatingEvent));
}

/**
 * Decisions of the schedule that made no difference in this run, and faults that were never injected. They show that
 * the code has changed since the failure was recorded. The execution must have recorded its decisions.
 */
function unusedDecisionsIn(options: RunOptions, { simulator, nemesis }: Execution): readonly string[] {
  const { schedule } = options;
  const { faults = [], base, overrides } = schedule;
  const made = recordedDecisionIds(simulator.decisions);
  const unmatched = overrides.filter(({ decision }) => !made.has(idOf(decision)));
  const injectedFaults = new Set(nemesis.injectedFaults.map(({ fault }) => faultName(fault)));
  const unusedFaults = faults.map(({ fault }) => faultName(fault)).filter((fault) => !injectedFaults.has(fault));
  if (unmatched.length === 0 || base === 'defaults')
    return [...unmatched.map(({ decision }) => idOf(decision)), ...unusedFaults];
  // An override may restore the default where the seed draws something else. Only a run without it shows that.
  const scheduleWithout = { ...schedule, overrides: overrides.filter((override) => !unmatched.includes(override)) };
  const madeWithout = recordedDecisionIds(
    execute({ ...options, schedule: scheduleWithout }, { recordDecisions: true }).simulator.decisions,
  );
  return [
    ...unmatched.map(({ decision }) => idOf(decision)).filter((decision) => !madeWithout.has(decision)),
    ...unusedFaults,
  ];
}

/**
 * Ids, and the wildcard patterns that match them, of all decisions that did not have their default value. `recorded`
 * ones were drawn or overridden; `determined` ones followed from the state of the run, such as which node "crash the
 * leader" hit.
 */
function recordedDecisionIds({ recorded = [], determined = [] }: Decisions): ReadonlySet<string> {
  return new Set(
    [...recorded, ...determined].flatMap(({ decision, decisionId }) => [decisionId, idOf(patternOf(decision))]),
  );
}
