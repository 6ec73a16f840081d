/** Collects the evidence for a finding from the trace of its run. Nothing here affects a verdict. */
import type { Finding } from '../judge/verdict.ts';
import type { Focus } from '../run/focus.ts';
import { idTester } from '../run/mentions.ts';
import {
  type FailureReport,
  failureReportOf,
  type ReportedFacts,
  type RunReport,
  type RunResult,
} from '../run/result.ts';
import { includesEvent, type Trace } from '../run/trace.ts';
import { evidenceOf } from './evidence/evidence.ts';
import { HopGraph } from './graph/hop-graph.ts';
import { missingIn, missingWithoutFinding, noEvidence } from './missing.ts';
import { overviewRowsOf } from './overview.ts';
import { subjectOf } from './subject.ts';

/** What the trace of a run with `runEvents` events must have for this finding. */
export function focusOn(finding: Finding, runEvents: number): Focus {
  const { event, messageId, related, stalledId, earlierId, room, nodes } = finding;
  const ids = [messageId, related, stalledId, earlierId].filter((id) => id !== undefined);
  return { event, runEvents, ids, rooms: room === undefined ? [] : [room], nodes, isNamedIn: idTester(ids) };
}

/** The evidence depends only on the trace and the finding, so each command shows the same block for one failure. */
export function explainFinding(trace: Trace, result: ReportedFacts, finding: Finding): FailureReport {
  const report = failureReportOf(result, finding);
  if (!includesEvent(trace, finding.event) || trace.entries.length === 0) {
    const { atUs, event, description: text } = finding;
    const evidence = { ...noEvidence, missing: missingWithoutFinding(trace) };
    return { ...report, evidence, timeline: [{ atUs, event, actor: '', text, mark: 'violation' }] };
  }
  const { evidence, timeline } = evidenceOf(subjectOf(HopGraph.of(trace), finding));
  return { ...report, evidence: { ...evidence, missing: missingIn(trace) }, timeline };
}

/** Like `explainFinding`. Without a finding, the timeline shows the faults and the messages sent around them. */
export function explainRun(trace: Trace, result: RunResult, finding: Finding | undefined): RunResult & RunReport {
  if (finding === undefined) return { ...result, finding, timeline: overviewRowsOf(HopGraph.of(trace)) };
  return { ...result, ...explainFinding(trace, result, finding) };
}
