/** Replays a failure: runs its case on the current system, and answers whether the recorded finding occurs. */

import { assert } from '../../base/assert.ts';
import { isSameKey } from '../../contract/finding-key.ts';
import { explainFinding, focusOn } from '../../explain/index.ts';
import {
  answerOfReplay,
  type Finding,
  isUnwaived,
  type Judgement,
  occursIn,
  type ReplayAnswer,
} from '../../judge/index.ts';
import { knownWaiver } from '../../judge/known.ts';
import {
  describingRun,
  type FailureReport,
  type FinishedRun,
  findingsByKey,
  findingToShow,
  type RunDetails,
  type RunOptions,
  type RunResult,
  runCase,
  traceOf,
  withDescribingTrace,
  withRecordedExit,
} from '../../run/index.ts';
import type { DivergenceWindow, Tracer } from '../../simulator/index.ts';
import type { PreparedScenario } from '../load/prepare.ts';
import { type Changes, changesSinceRecording } from './changes.ts';
import { checksNeededBy } from './checks.ts';
import {
  compressCheckpoints,
  divergenceWindowOf,
  type Failure,
  focusOfFailure,
  lastEventOf,
  needsStartedSystem,
  recordedOptionsOf,
  withNeedsOf,
} from './failure.ts';
import { awaitsConnection, runSkipping } from './skipped-faults.ts';
import { asRecordedRun } from './variations.ts';

/**
 * The result of a replay. The verdict is `passed` if the answer is `gone`, and `known` covers all other findings. A
 * replay is one run, so it says little about a fix: `tutti keep` makes many.
 */
export interface Replay extends Judgement {
  readonly answer: ReplayAnswer;
  readonly changes: Changes;
  /** Whether `known` covers the recorded finding. A replay never waives the recorded finding. */
  readonly isKnown: boolean;
  readonly failure: Failure;
  /** The result of the new run. */
  readonly result: RunResult;
  /** The recorded finding as the new run has it, or else another finding. */
  readonly finding: Finding | undefined;
  /** Has the evidence for `finding`. */
  readonly report: FailureReport | undefined;
  /** If the recorded finding does not occur: a report for each further key that fails the run. */
  readonly otherReports: readonly FailureReport[];
  /** The events between which the run first differs from the recorded one, if their checkpoints show a difference. */
  readonly divergence: DivergenceWindow | undefined;
}

/** The findings that get a block: the recorded one, or else all that fail the run. */
export function failingReports({ report, otherReports }: Replay): readonly FailureReport[] {
  return report?.verdict === 'failed' ? [report, ...otherReports] : [];
}

/**
 * A replay ends where the recorded run was cut off. After a change, the finding may only come later. So if a first
 * attempt lacks the finding up to that event, the replay runs to its own end.
 */
export function replayOptionsOf(
  failure: Failure,
  prepared: PreparedScenario,
  onProgress?: RunOptions['onProgress'],
): RunOptions {
  const { cutOffEvent, finding } = failure;
  const isFirstStart = needsStartedSystem(failure) && !isUnchanged(failure, prepared);
  const recorded = { ...recordedOptionsOf(failure, prepared), isFirstStart, onProgress };
  const maySkip = awaitsConnection(failure.case) && !isUnchanged(failure, prepared);
  const options = maySkip
    ? { ...recorded, case: runSkipping({ system: prepared, case: failure.case, isFirstStart, onProgress }).case }
    : recorded;
  if (cutOffEvent === undefined) return options;
  const bounded = { ...options, cutOffEvent };
  if (isUnchanged(failure, prepared)) return bounded;
  const { result } = withRecordedExit(runCase(bounded), finding);
  return occursIn(result, finding) ? bounded : options;
}

/** A regression test has the hashes of the code with the bug, and lacks most of them. */
export function isUnchanged(failure: Failure, prepared: PreparedScenario): boolean {
  return failure.expect === undefined && changesSinceRecording(failure, prepared).changed === 'nothing';
}

/**
 * Repeats the recorded run. `tracer` gets each event of the run once.
 *
 * @throws SetupError if the system and the case no longer fit each other.
 */
export function replay(
  failure: Failure,
  prepared: PreparedScenario,
  tracer?: Tracer,
  onProgress?: RunOptions['onProgress'],
): Replay {
  const options = replayOptionsOf(failure, prepared, onProgress);
  const ran = runOfReplay(failure, prepared, options, tracer);
  const { details } = ran;
  const result = asRecordedRun(ran, failure, prepared);
  const changes = changesSinceRecording(failure, prepared, details.filesRead);
  const { answer, ...judgement } = answerOfReplay(result, {
    recorded: failure.finding,
    changed: failure.expect === 'passed' ? 'system' : changes.changed,
    losses: lossesOf(failure, prepared, details),
  });
  assert(judgement.verdict !== 'passed' || answer === 'gone', 'only a replay whose finding is gone passes');

  const failing = { findings: result.findings.filter(isUnwaived) };
  const finding = findingToShow(failing, failure.finding) ?? findingToShow(result);
  const others = (answer === 'occurs' ? [] : findingsByKey(failing))
    .map(([other]) => other)
    .filter((other) => !isSameKey(other.key, finding?.key));
  const focusOf = (each: Finding) => focusOn(each, details.events);
  const described = finding ? withDescribingTrace(options, details, ...[finding, ...others].map(focusOf)) : details;
  const explain = (each: Finding) => explainFinding(traceOf(described, focusOf(each)), result, each);
  const report = finding && explain(finding);
  const isRecordedRun = details.digest === failure.digest && isSameKey(finding?.key, failure.finding.key);
  return {
    ...judgement,
    answer,
    changes,
    isKnown: knownWaiver(prepared.scenario.known, (answer === 'occurs' && finding) || failure.finding) !== null,
    failure,
    result,
    finding,
    report: report && isRecordedRun ? withNeedsOf(failure, report) : report,
    otherReports: others.map(explain),
    divergence:
      failure.checkpoints && divergenceWindowOf(failure.checkpoints, compressCheckpoints(details.checkpoints)),
  };
}

/**
 * If the run is expected to repeat the recorded one, it records states and source lines at once. The recorded digest
 * then shows that they have not changed it. A tracer must get each event once, so it never watches a first attempt.
 */
function runOfReplay(failure: Failure, prepared: PreparedScenario, options: RunOptions, tracer?: Tracer): FinishedRun {
  const recording = {
    keepsTrace: true,
    focuses: [focusOfFailure(failure)],
    // A run keeps a limited number of checkpoints, so it doubles their spacing as it gets longer. `until` stops this at
    // the recorded run's length, so that a longer replay does not get coarser checkpoints than the recording.
    checkpoints: { every: 1, until: lastEventOf(failure) },
  };
  if (failure.digest !== undefined && tracer === undefined && isUnchanged(failure, prepared)) {
    const described = describingRun({ ...options, ...recording }, ({ digest }) => digest === failure.digest).run;
    if (described !== undefined && occursIn(described.result, failure.finding)) return described;
  }
  return runCase({ ...options, ...recording, tracer });
}

/** Describes what the recorded run had for showing its finding, and this run lacks. */
function lossesOf(
  { finding, checks = [], cluster }: Failure,
  { code }: PreparedScenario,
  details: RunDetails,
): string[] {
  const current = checksNeededBy(finding, code, details);
  const losses = checks.filter((check) => !current.includes(check)).map((check) => `the protocol no longer ${check}`);
  const recordedClients = cluster?.client ?? 0;
  const clients = details.nodeCounts.client ?? 0;
  return clients < recordedClients ? [...losses, `the system has ${clients} of ${recordedClients} clients`] : losses;
}
