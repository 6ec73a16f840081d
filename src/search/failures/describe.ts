/**
 * The one further run of a failure. It records the trace, the states and the source lines for the report, and the
 * checkpoints for the file. It also checks that the run is deterministic. It goes as far as the recorded run, so its evidence is that of a replay.
 */

import { itemAt } from '../../base/lists.ts';
import { explainFinding } from '../../explain/index.ts';
import { asUnrepeatable } from '../../explain/missing.ts';
import {
  describingRun,
  type Focus,
  outcomeOfRepetition,
  type RunDetails,
  type RunOptions,
  runCase,
  traceOf,
} from '../../run/index.ts';
import type { NonDeterminism } from '../../run/non-determinism.ts';
import type { PreparedScenario } from '../load/prepare.ts';
import { nonDeterminismOf } from '../load/self-check.ts';
import {
  compressCheckpoints,
  type ExplainedFailure,
  focusOfFailure,
  recordedOptionsOf,
  withNeedsOf,
} from './failure.ts';

export interface Description {
  /** In the given order. A failure keeps its report if its run could not be repeated. */
  readonly failures: readonly ExplainedFailure[];
  /** Undefined if a limit of the real machine has prevented the comparison. */
  readonly check: { readonly divergence: NonDeterminism | undefined } | undefined;
}

/**
 * All failures must belong to one run. With `omitsEvidence`, a run that repeats is only compared, which takes half the
 * time in a large room.
 */
export function describeFailures(
  system: PreparedScenario,
  failures: readonly ExplainedFailure[],
  onProgress?: RunOptions['onProgress'],
  omitsEvidence = false,
): Description {
  const { failure } = itemAt(failures, 0);
  const { digest, cutOffEvent } = failure;
  const options = { ...recordedOptionsOf(failure, system), cutOffEvent, onProgress, checkpoints: { every: 1 } };
  const focuses = failures.map((each) => focusOfFailure(each.failure));
  const explained = (details: RunDetails | undefined) =>
    details === undefined ? failures : failures.map((each) => withReportFrom(details, each));
  if (digest !== undefined) {
    if (omitsEvidence && outcomeOfRepetition({ ...options, isolateProcesses: true }, digest) === 'same')
      return { failures, check: { divergence: undefined } };
    const { details, check } = repeat(options, digest, focuses);
    const hasDiffered = details === undefined && check !== undefined;
    if (!hasDiffered) return { failures: explained(details), check };
    return { failures: failures.map((each) => ({ ...each, report: asUnrepeatable(each.report) })), check };
  }
  // The run may have ended at a real limit, as in a handler that never returns. Each repetition takes as long as that limit.
  const lacksEvidence = failures.some(({ report }) => report.evidence === undefined);
  const details = lacksEvidence
    ? runCase({ ...options, keepsTrace: true, describes: true, focuses }, 'unjudged').details
    : undefined;
  return { failures: explained(details), check: undefined };
}

function repeat(options: RunOptions, digest: string, focuses: readonly Focus[]) {
  const isSame = (details: RunDetails) => details.digest === digest;
  const isolated = describingRun({ ...options, focuses, isolateProcesses: true }, isSame);
  if (isolated.outcome === 'same') return { details: isolated.run.details, check: { divergence: undefined } };
  if (isolated.outcome === 'cut-off') return { details: undefined, check: undefined };
  const details = describingRun({ ...options, focuses }, isSame).run?.details;
  return { details, check: { divergence: nonDeterminismOf(options, details !== undefined) } };
}

function withReportFrom(details: RunDetails, { failure, report }: ExplainedFailure): ExplainedFailure {
  const finding = { ...failure.finding, waiver: report.finding.waiver };
  const explained = explainFinding(traceOf(details, focusOfFailure(failure)), report, finding);
  const described =
    failure.digest === undefined ? failure : { ...failure, checkpoints: compressCheckpoints(details.checkpoints) };
  return { failure: described, report: withNeedsOf(failure, explained) };
}
