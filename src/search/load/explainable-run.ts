/** Adds to `runCase` what a search or a command needs: checks of the user's setup, notes, and evidence on request. */

import { frequentTrafficLines } from '../../explain/frequent-traffic.ts';
import { explainFinding, focusOn } from '../../explain/index.ts';
import type { Finding } from '../../judge/index.ts';
import {
  type FailureReport,
  type FinishedRun,
  failureReportOf,
  findingToShow,
  type RunDetails,
  type RunOptions,
  type RunReport,
  type RunResult,
  runCase,
  withDescribingTrace,
} from '../../run/index.ts';
import type { Case } from '../../scenario/index.ts';
import type { Profile } from '../plan/index.ts';
import { rejectBrokenCallbacks, rejectBrokenOpen } from './broken-page.ts';
import { unlessAborted } from './deadline.ts';
import { completeProfile } from './generated.ts';
import type { PreparedScenario } from './prepare.ts';

export interface ExplainableRun extends FinishedRun {
  readonly case: Case;
  /** Collects the evidence for a finding or an allowed exit. May repeat the whole run, so a search does not call this. */
  explain(finding: Finding): FailureReport;
  /**
   * Measures the system profile. Valid only for the test plan's first run, which must have kept its trace. Undefined if
   * the measurement was cut off, because the plan must not depend on the machine.
   */
  profile(): Profile | undefined;
}

/** @throws SetupError if the case does not fit the system. */
export function explainableRun(ofRun: RunOptions<PreparedScenario>): ExplainableRun {
  const { system, case: given, onProgress } = ofRun;
  // The further runs get none of the options that record or watch this one.
  const options = { system, case: given, onProgress };
  const startedMs = performance.now();
  const finished = runCase({ mayBeCutOff: true, rejectsMisuse: true, ...ofRun });
  const { result, details } = finished;
  const { cutOffEvent } = details;
  // Check for mistakes in the user's browser callbacks. Generated cases skip this, because the test plan begins with a
  // test without faults, which would show them.
  if (!given.isDrawn) unlessAborted(() => rejectBrokenCallbacks(options, details));
  if (result.verdict !== 'passed') rejectBrokenOpen(options, details);
  const wallMs = performance.now() - startedMs;
  return {
    case: given,
    ...finished,
    result: {
      ...result,
      notes: notesOf(options, details),
      warnings: [...result.warnings, ...system.warnings],
      wallMs,
    },
    profile: () => (cutOffEvent === undefined ? unlessAborted(() => completeProfile(details, options)) : undefined),
    explain(finding) {
      // If the deadline passes during the repetition, the finding stays, and loses only what that run would record.
      const focus = focusOn(finding, details.events);
      const { trace } = unlessAborted(() => withDescribingTrace(options, details, focus)) ?? details;
      return trace === undefined ? failureReportOf(result, finding) : explainFinding(trace, result, finding);
    },
  };
}

function notesOf(options: RunOptions<PreparedScenario>, details: RunDetails): readonly string[] {
  const { ignored, code } = options.system;
  const traffic = details.end === 'events' ? (details.traffic ?? trafficOf(options)) : undefined;
  const ofTraffic = traffic === undefined ? [] : frequentTrafficLines(traffic);
  return [...ignored.map((name) => `${code.name} ignores ${name}`), ...ofTraffic];
}

function trafficOf(options: RunOptions): RunDetails['traffic'] {
  return unlessAborted(() => runCase({ ...options, samplesTraffic: true }, 'unjudged'))?.details.traffic;
}

/** The result of a run, with the evidence for one finding if it has any. */
export function withEvidence({ result, explain }: ExplainableRun): RunResult & RunReport {
  const finding = findingToShow(result);
  return finding === undefined ? { ...result, finding, timeline: [] } : { ...result, ...explain(finding) };
}
