/**
 * Replays a failure: runs its schedule, and compares the run with the recorded one. If they
 * differ, the recorded checkpoints show where.
 */

import { defined } from '../../base/assert.ts';
import { isSameExceptMasks } from '../../base/secrets.ts';
import { isSameKey } from '../../contract/finding-key.ts';
import { explainFinding, withExplanations } from '../../explain/index.ts';
import { stepOf } from '../../explain/trace/event-list.ts';
import { maskedEntries } from '../../explain/trace/masked-trace.ts';
import {
  type Finding,
  isInDoubt,
  isUnwaived,
  type Judgement,
  judgementOf,
  occursIn,
  withEditsNotApplied,
  withOnlyClaimsChanged,
  withOnlyEnvironmentChanged,
  withUnexplainedDifference,
} from '../../judge/index.ts';
import { knownWaiver } from '../../judge/known.ts';
import {
  type FailureReport,
  type FinishedRun,
  findingsByKey,
  findingToShow,
  nodeNamerOf,
  observe,
  type RunDetails,
  type RunResult,
  runUnjudged,
  runWithDetails,
  type TimelineStep,
  traceOf,
  withDescribingTrace,
  withRecordedExit,
} from '../../run/index.ts';
import type { RunOptions } from '../../run/options.ts';
import type { TraceEntry, Tracer } from '../../simulator/index.ts';
import { faultName, idOf, patternOf } from '../../simulator/random/index.ts';
import { type PreparedScenario, runOptionsOf } from '../load/prepare.ts';
import { type Changes, changesSinceRecording, isOtherScenario } from './changes.ts';
import { withRecordedClaims } from './current-scenario.ts';
import {
  compressCheckpoints,
  eventCount,
  type Failure,
  failureOfRun,
  firstDifference,
  lastEventOf,
} from './failure.ts';
import { asRecordedRun } from './variations.ts';

/**
 * The result of a replay. The verdict is `passed` if the recorded finding has disappeared after a change to the code or
 * scenario, and `known` covers all other findings. A replay is one run, so it proves no fix: `tutti keep` does.
 */
export interface Replay extends Changes, Judgement {
  /** Whether the recorded finding covers a finding of the run. */
  readonly hasRecordedFinding: boolean;
  /**
   * Whether the run has the recorded finding and is identical to the recorded run. In another environment or with
   * another scenario, the same finding is enough.
   */
  readonly isReproduced: boolean;
  /**
   * Whether the scenario's `known` list covers the recorded finding. This does not affect the verdict: a replay never
   * waives the recorded finding.
   */
  readonly isKnown: boolean;
  readonly failure: Failure;
  /** The new run as a failure, if it has the recorded finding and differs only because of its environment. */
  readonly recordedAgain: Failure | undefined;
  /** The result of the new run. */
  readonly result: RunResult;
  /** Has the timeline of `violation`. */
  readonly report: FailureReport | undefined;
  /** If the recorded finding is gone: a report for each further key that fails the run. */
  readonly otherReports: readonly FailureReport[];
  /** The recorded finding as the new run has it, or else another finding. */
  readonly violation: Finding | undefined;
  /**
   * The events between which the runs first differ. Undefined if they are the same, if the file has no checkpoints,
   * with another scenario, or on another CPU architecture.
   */
  readonly divergence: ReplayDivergence | undefined;
  /** Decisions and faults in the file that this run never used. */
  readonly unusedDecisions: readonly string[];
}

/** The first difference between the two runs is later than event `after`, and no later than event `by`. */
export interface ReplayDivergence {
  readonly after: number;
  readonly by: number;
  /** Whether the recorded run ended before `by`. */
  readonly hadEnded: boolean;
  /** The new run's timeline lines for the first differing event. Empty unless that exact event is known and exists. */
  readonly steps: readonly TimelineStep[];
}

export function replayOptionsOf(
  failure: Failure,
  prepared: PreparedScenario,
  onProgress?: RunOptions['onProgress'],
): RunOptions {
  const { schedule, violation, stoppedAt } = failure;
  const stopsAt = stoppedAt === undefined ? undefined : { key: violation.key, check: stoppedAt };
  const options = { ...runOptionsOf(prepared, schedule), stopsAt, onProgress };
  return withRecordedEnd(options, failure, prepared);
}

/**
 * Ends the replay where the recorded run was cut off. After a change, the finding may only come later. So if a trial
 * lacks the finding up to that event, the replay runs to its own end.
 */
function withRecordedEnd(options: RunOptions, failure: Failure, prepared: PreparedScenario): RunOptions {
  const { cutOffEvent, violation, expect } = failure;
  if (cutOffEvent === undefined) return options;
  const bounded = { ...options, cutOffEvent };
  const mayDiffer = expect === 'passed' || hasChange(failure, changesSinceRecording(failure, prepared));
  if (!mayDiffer) return bounded;
  const { result } = withRecordedExit(runWithDetails(bounded, {}), violation);
  return occursIn(result, violation) ? bounded : options;
}

/**
 * Repeats the recorded run. `tracer` gets each event of the run once.
 *
 * @throws SetupError if scenario, protocol and schedule no longer fit each other.
 */
export function replay(
  failure: Failure,
  prepared: PreparedScenario,
  tracer?: Tracer,
  onProgress?: RunOptions['onProgress'],
): Replay {
  const options = replayOptionsOf(failure, prepared, onProgress);
  const ran = withExplanations(runOfReplay(failure, prepared, options, tracer));
  const { result, details } = ran;
  const judged = asRecordedRun(ran, failure, prepared);
  const failing = { findings: judged.findings.filter(isUnwaived) };
  const violation = findingToShow(failing, failure.violation) ?? findingToShow(judged);
  const trace = traceOf(violation === undefined ? details : withDescribingTrace(options, details, violation.event));
  const checkpoints = compressCheckpoints(details.checkpoints);
  const isSameRun = isRecordedRun(failure, details, violation);
  // With another scenario or CPU architecture, the runs are expected to differ, so do not locate the difference.
  const changes = changesSinceRecording(failure, prepared, details.filesRead);
  const divergenceRange =
    isSameRun || isOtherScenario(changes) || changes.isOtherArchitecture
      ? undefined
      : divergenceRangeOf(options, failure, { events: result.events, checkpoints }, result.digest);
  const isExact = isSameRun && violation?.event === failure.violation.event;
  const hasFinding = occursIn(judged, failure.violation);
  const isReproduced = hasFinding && (isExact || isOtherSetup(changes));
  const isRegression = failure.expect === 'passed';
  const isExplained = hasFinding ? isReproduced || changes.isChanged : hasChange(failure, changes);
  // A run that ends at a limit, for example, does not show that the finding is absent.
  const isUndecided = judged.verdict === 'inconclusive' && isInDoubt(judged);
  const differs = !isRegression && !isExplained && !isUndecided;
  const claimed = hasFinding ? judged : withScenarioDoubts(judged, failure, prepared, onProgress);
  const compared = judgementOf(differs ? withUnexplainedDifference(claimed) : claimed);
  return {
    ...(changes.isOnlyEnvironment && !hasFinding ? withOnlyEnvironmentChanged(compared) : compared),
    hasRecordedFinding: hasFinding,
    isReproduced,
    isKnown: knownWaiver(prepared.scenario.known, failure.violation) !== null,
    failure,
    recordedAgain:
      hasFinding && !isExact && changes.isOnlyEnvironment
        ? recordAgain(failure, prepared, ran, defined(violation, 'the recorded finding'))
        : undefined,
    result: judged,
    report: violation && explainFinding(trace, judged, violation, failure.counterexample?.isMinimal),
    otherReports: (hasFinding ? [] : findingsByKey(failing))
      .filter(([other]) => !isSameKey(other.key, violation?.key))
      .map(([other]) => explainFinding(trace, judged, other)),
    violation,
    divergence: divergenceRange && {
      ...divergenceRange,
      steps: stepsAt(options, result.digest, divergenceRange, violation?.event),
    },
    ...changes,
    unusedDecisions: unusedDecisionsIn(options, details),
  };
}

/**
 * If the run is expected to repeat the recorded one, it records states and source lines at once. The recorded digest
 * then shows that they have not changed it. A tracer must get each event once, so its run is never a trial.
 */
function runOfReplay(failure: Failure, prepared: PreparedScenario, options: RunOptions, tracer?: Tracer): FinishedRun {
  const recording = {
    keepsTrace: true,
    focusEvent: failure.violation.event,
    // A run keeps a limited number of checkpoints, so it doubles their spacing as it gets longer. `until` stops this at
    // the recorded run's length, so that a longer replay does not get coarser checkpoints than the recording.
    checkpoints: { every: 1, until: lastEventOf(failure) },
    recordDecisions: failure.schedule.overrides.length > 0,
  };
  const isComparable = failure.digest !== undefined && failure.expect === undefined && tracer === undefined;
  if (isComparable && !hasChange(failure, changesSinceRecording(failure, prepared))) {
    const described = runWithDetails(options, { ...recording, describes: true });
    if (described.details.digest === failure.digest && occursIn(described.result, failure.violation)) return described;
  }
  return runWithDetails(options, { ...recording, tracer });
}

/** Marks a run without the recorded finding, if its scenario is outdated or only claims less. */
function withScenarioDoubts(
  judged: Judgement,
  failure: Failure,
  prepared: PreparedScenario,
  onProgress: RunOptions['onProgress'],
): Judgement {
  if (failure.edits?.problem !== undefined) return withEditsNotApplied(judged);
  return violatesRecordedClaims(failure, prepared, onProgress) ? withOnlyClaimsChanged(judged) : judged;
}

/** Whether the recorded key returns if the edits of the scenario's claims are undone. That takes another run. */
function violatesRecordedClaims(failure: Failure, prepared: PreparedScenario, onProgress: RunOptions['onProgress']) {
  const recorded = withRecordedClaims(failure, prepared);
  if (recorded === undefined) return false;
  const options = replayOptionsOf(recorded.failure, recorded.prepared, onProgress);
  const { result } = withRecordedExit(runWithDetails(options, {}), failure.violation);
  return occursIn(result, { key: failure.violation.key, faults: 'any' });
}

/** Records the replay as a new failure. It keeps the unshrunk run (`found`), from which variations start. */
function recordAgain(failure: Failure, prepared: PreparedScenario, run: FinishedRun, finding: Finding): Failure {
  const { schedule, toolVersion, found, counterexample, sharedRunDigest } = failure;
  const recorded = failureOfRun(prepared, schedule, toolVersion, run, finding);
  return {
    ...recorded,
    ...(found && { found }),
    ...(sharedRunDigest && { sharedRunDigest }),
    ...(counterexample && { counterexample }),
  };
}

function isOtherSetup(changes: Changes): boolean {
  return changes.otherMachine !== undefined || changes.changedBinaries.length > 0 || isOtherScenario(changes);
}

/**
 * Whether the code or its environment may differ from the recording. Code without a recorded hash counts as changed,
 * because it cannot be compared.
 */
function hasChange({ fingerprint }: Failure, changes: Changes): boolean {
  return changes.isChanged || isOtherSetup(changes) || fingerprint === '';
}

function isRecordedRun(failure: Failure, details: RunDetails, violation: Replay['violation']): boolean {
  if (failure.digest === undefined) return isSameViolation(violation, failure.violation);
  if (details.end !== 'memory' || failure.checkpoints === undefined) return details.digest === failure.digest;
  // This machine has less memory, so only the start of the run can be compared.
  return firstDifference(failure.checkpoints, compressCheckpoints(details.checkpoints)) === undefined;
}

/**
 * Compares two runs by their violations. This is for runs that have no digest because they exceeded a limit. If a
 * handler never returned, the violation's description identifies the node and the packet.
 */
function isSameViolation(found: Replay['violation'], { key, description }: Finding): boolean {
  return found !== undefined && isSameKey(found.key, key) && isSameExceptMasks(found.description, description);
}

type DivergenceRange = Omit<ReplayDivergence, 'steps'>;
type CheckpointedRun = { readonly events: number; readonly checkpoints: NonNullable<Failure['checkpoints']> };

/** Finds the range of events in which the replay first diverges from the recorded run, using their checkpoints. */
function divergenceRangeOf(
  options: RunOptions,
  failure: Failure,
  { events, checkpoints }: CheckpointedRun,
  digest: string,
): DivergenceRange | undefined {
  if (failure.checkpoints === undefined || failure.digest === undefined) return undefined;
  const difference = firstDifference(failure.checkpoints, checkpoints);
  if (difference !== undefined) return { ...difference, hadEnded: false };
  const ended = lastEventOf(failure);
  if (events > ended && digestAt(options, digest, ended) === failure.digest) {
    return { after: ended, by: ended + 1, hadEnded: true };
  }
  // All common checkpoints are equal, so the runs differ after the last of them.
  const every = Math.max(failure.checkpoints.every, checkpoints.every);
  const comparedEvents = Math.min(eventCount(failure.checkpoints), eventCount(checkpoints));
  const after = comparedEvents - (comparedEvents % every);
  const by = events < ended ? events + 1 : ended;
  return after < by ? { after, by, hadEnded: false } : undefined;
}

/** The digest after this event, in the run whose final digest is `digest`. */
function digestAt(options: RunOptions, digest: string, event: number): string {
  const { details } = observe(options, digest, { checkpoints: { every: event, until: event } });
  const checkpoint = details?.checkpoints.items[0];
  return [checkpoint?.a ?? 0, checkpoint?.b ?? 0].map((word) => (word >>> 0).toString(16).padStart(8, '0')).join('');
}

function stepsAt(
  options: RunOptions,
  digest: string,
  { after, by }: DivergenceRange,
  violatingEvent: number | undefined,
): readonly TimelineStep[] {
  if (by - after > 1) return [];
  const entries: TraceEntry[] = [];
  const record = (entry: TraceEntry) => {
    if (entry.event === by) entries.push(entry);
  };
  const { details } = observe(options, digest, { tracer: { record } });
  if (details === undefined) return [];
  return maskedEntries(entries, details.secrets).map((entry) => stepOf(entry, nodeNamerOf(details), violatingEvent));
}

/**
 * Decisions of the schedule that made no difference in this run, and faults that were never injected. They show that
 * the code has changed since the failure was recorded. The execution must have recorded its decisions.
 */
function unusedDecisionsIn(options: RunOptions, details: RunDetails): readonly string[] {
  const { schedule } = options;
  const { faults = [], base, overrides } = schedule;
  const made = recordedDecisionIds(details);
  const unmatched = overrides.filter(({ decision }) => !made.has(idOf(decision)));
  const injectedFaults = new Set(details.injectedFaults.map(({ fault }) => faultName(fault)));
  const unusedFaults = faults.map(({ fault }) => faultName(fault)).filter((fault) => !injectedFaults.has(fault));
  if (unmatched.length === 0 || base === 'defaults')
    return [...unmatched.map(({ decision }) => idOf(decision)), ...unusedFaults];
  // An override may look unused only because it sets the default value, which runs do not record. It still matters if
  // the seed would draw another value. To find out, run again without these overrides.
  const scheduleWithout = { ...schedule, overrides: overrides.filter((override) => !unmatched.includes(override)) };
  const madeWithout = recordedDecisionIds(
    runUnjudged({ ...options, schedule: scheduleWithout }, { recordDecisions: true }),
  );
  return [
    ...unmatched.map(({ decision }) => idOf(decision)).filter((decision) => !madeWithout.has(decision)),
    ...unusedFaults,
  ];
}

/**
 * Returns the ids of all decisions that did not have their default value, and the wildcard patterns that match these
 * ids. `recorded` decisions were drawn at random or overridden. `determined` decisions followed from the state of the
 * run, such as which node a "crash the leader" fault hit.
 */
function recordedDecisionIds({ decisions }: RunDetails): ReadonlySet<string> {
  const { recorded = [], determined = [] } = decisions ?? {};
  return new Set(
    [...recorded, ...determined].flatMap(({ decision, decisionId }) => [decisionId, idOf(patternOf(decision))]),
  );
}
