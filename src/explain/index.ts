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
  type TimelineStep,
} from '../run/result.ts';
import { covers, type Trace, traceAround, withCodeFrame } from '../run/trace.ts';
import { type Conflict, conflictOf } from './conflict/conflict.ts';
import { HopGraph } from './graph/hop-graph.ts';
import { tableOf } from './state-table.ts';
import { overviewOf, stepsOf } from './timeline/timeline.ts';
import { titleOf } from './title/first-difference.ts';
import { subjectOf } from './title/subject.ts';
import { sentenceOf } from './title/title.ts';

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
  const title = titleOf(subject);
  const { step, node, output } = title;
  if (title.clauses.length === 0) return undefined;
  return {
    text: sentenceOf(title),
    ...(subject.path && { messageId: subject.path.id }),
    ...(step && { difference: { step, program: graph.programOf(node), ...(output && { output }) } }),
  };
}

/**
 * Builds the timeline and the explanation of a finding. If the run is so long that its trace does not cover the
 * finding, the run is executed again. A conflict between replicas also gets the table of their states.
 * Set `isShrunk` if the run was minimized, so that the finding needs every one of its faults and operations.
 */
export function explainFinding(trace: Trace, result: ReportedFacts, finding: Finding, isShrunk = false): FailureReport {
  const around = traceAround(trace, finding.event);
  const subject = covers(around, finding.event) ? subjectOf(HopGraph.of(around), finding) : undefined;
  const conflict = subject && conflictOf(subject, result.guarantees);
  const stateTable = conflict && tableOf(HopGraph.of(around), conflict);
  const timeline = timelineOf(around, finding, isShrunk, conflict);
  return withCodeFrame(around, {
    ...failureReportOf(result, withExplanation(around, finding)),
    timeline,
    shortTimeline: timeline.filter(({ actor, mark }) => actor !== '' || mark !== undefined).slice(-12),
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

export function timelineOf(
  trace: Trace,
  finding: Violation,
  isShrunk = false,
  conflict?: Conflict,
): readonly TimelineStep[] {
  if (!covers(trace, finding.event)) {
    const text =
      'no timeline: the run is too long to trace up to the violation. `tutti shrink` looks for a shorter run';
    return [{ atUs: finding.atUs, event: finding.event, actor: '', text, mark: 'violation' }];
  }
  const subject = subjectOf(HopGraph.of(trace), finding);
  return stepsOf(subject, titleOf(subject), isShrunk, conflict);
}
