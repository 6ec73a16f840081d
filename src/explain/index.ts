/** Explains the findings of a run from its trace. Nothing here affects a verdict. `README.md` has the design. */
import type { Violation } from '../contract/index.ts';
import type { Explanation, Finding } from '../judge/verdict.ts';
import type { FinishedRun } from '../run/index.ts';
import {
  type FailureReport,
  failureReportOf,
  type ReportedFacts,
  type RunReport,
  type RunResult,
} from '../run/result.ts';
import { covers, type Trace, withCodeFrame } from '../run/trace.ts';
import { causeOf } from './cause/find-cause.ts';
import { conflictOf } from './conflict/conflict.ts';
import { HopGraph } from './graph/hop-graph.ts';
import { tableOf } from './state-table.ts';
import { subjectOf } from './subject.ts';
import { overviewOf, timelinesOf } from './timeline/timeline.ts';

/**
 * Adds an explanation to each finding, which costs one pass over the trace. A run without a trace is returned
 * unchanged.
 */
export function withExplanations<Run extends FinishedRun>(run: Run): Run {
  const { result, details, allowedExits } = run;
  const { trace } = details;
  if (trace === undefined) return run;
  const explain = (finding: Finding) => withExplanation(trace, finding);
  return {
    ...run,
    result: { ...result, findings: result.findings.map(explain) },
    allowedExits: allowedExits.map(explain),
  };
}

export function withExplanation(trace: Trace, finding: Finding): Finding {
  const explanation = explanationOf(trace, finding);
  return explanation === undefined ? finding : { ...finding, explanation };
}

/** Returns undefined if the trace does not cover the finding, or adds nothing to its description. */
export function explanationOf(trace: Trace, finding: Violation): Explanation | undefined {
  if (!covers(trace, finding.event)) return undefined;
  const graph = HopGraph.of(trace);
  const subject = subjectOf(graph, finding);
  const cause = causeOf(subject);
  if (cause === undefined) return undefined;
  const { step, node, text, headline, fix, output } = cause;
  return {
    text,
    ...(headline && { headline }),
    ...(fix && { fix }),
    ...(subject.path && { messageId: subject.path.id }),
    ...(step && { difference: { step, program: graph.programOf(node), ...(output && { output }) } }),
  };
}

/**
 * Builds the timeline and the explanation of a finding. A conflict between replicas also gets the table of their states.
 * Set `isShrunk` if the run was minimized, so that the finding needs every one of its faults and operations.
 */
export function explainFinding(trace: Trace, result: ReportedFacts, finding: Finding, isShrunk = false): FailureReport {
  const report = failureReportOf(result, withExplanation(trace, finding));
  if (!covers(trace, finding.event)) {
    const text = 'the run is too long to trace; `tutti replay --shrink` shortens it';
    const timeline = [{ atUs: finding.atUs, event: finding.event, actor: '', text, mark: 'violation' } as const];
    return { ...report, timeline, shortTimeline: timeline };
  }
  const graph = HopGraph.of(trace);
  const subject = subjectOf(graph, finding);
  const cause = causeOf(subject);
  const conflict = conflictOf(subject);
  const stateTable = conflict && tableOf(graph, conflict);
  const source = graph.entries[cause?.writeIndex ?? -1]?.source;
  return withCodeFrame(trace, {
    ...report,
    ...timelinesOf(subject, cause, isShrunk, conflict),
    ...(source && { source }),
    ...(stateTable && { stateTable }),
  });
}

/** Like `explainFinding`. Without a finding, the timeline shows the faults and the messages sent around them. */
export function explainRun(
  trace: Trace,
  result: RunResult,
  finding: Finding | undefined,
  isShrunk = false,
): RunResult & RunReport {
  if (finding === undefined) return { ...result, finding, timeline: overviewOf(HopGraph.of(trace)), shortTimeline: [] };
  return { ...result, ...explainFinding(trace, result, finding, isShrunk) };
}
