/** The headline of a finding: the checker's description, with the facts that only the trace and the disks show. */

import type { Violation } from '../contract/index.ts';
import type { Finding } from '../judge/index.ts';
import { type ServerFile, traceOf } from '../run/details.ts';
import type { FinishedRun } from '../run/index.ts';
import { joinSectors } from '../simulator/disk/sparse-bytes.ts';
import { explainDivergence } from './evidence/changes.ts';
import type { StoredFile } from './evidence/disks.ts';
import { Evidence, type Explanation } from './evidence/explanation.ts';
import { explainByLoss, explainMissing } from './evidence/missing.ts';
import { explainExit, explainStall } from './evidence/stalls.ts';
import { explainAlteration, explainDuplicate, explainOrder } from './evidence/wrong-output.ts';

/**
 * Replaces the description of each finding by its headline. Call it once, and only for a run that somebody reads,
 * because it costs passes over the trace and the files. The findings of a protocol stay as they are.
 */
export function withHeadlines<Run extends FinishedRun>(run: Run): Run {
  const { result, details, allowedExits, serverFiles } = run;
  if (serverFiles === undefined) return run;
  const evidence = new Evidence(traceOf(details), details.events, contentsOf(serverFiles));
  const withHeadline = (finding: Finding): Finding => ({ ...finding, description: headlineOf(finding, evidence) });
  const findings = result.findings.map(withHeadline);
  return { ...run, result: { ...result, findings }, allowedExits: allowedExits.map(withHeadline) };
}

function headlineOf(violation: Violation, evidence: Evidence): string {
  const { event, nodes, description } = violation;
  if (event > evidence.trace.lastEvent || nodes.length === 0) return description;
  return explainFinding(evidence, violation).describe?.() ?? description;
}

export function explainFinding(evidence: Evidence, violation: Violation): Explanation {
  const { kind, check, messageId = '', related = '' } = violation;
  if (kind === undefined) return explainExit(evidence, violation);
  if (kind === 'stuck') return explainStall(evidence, violation);
  const trail = evidence.trails.byId.get(messageId);
  const other = evidence.trails.byId.get(related);
  if (trail === undefined || check === 'uniformity') return {};
  if (kind === 'lost' || kind === 'not-delivered') return explainMissing(evidence, violation, trail);
  if (kind === 'diverged') return explainDivergence(evidence, violation, trail);
  if (kind === 'altered') return explainAlteration(evidence, violation, trail);
  if (kind === 'duplicated')
    return explainByLoss(evidence, violation, trail) ?? explainDuplicate(evidence, violation, trail);
  if (kind !== 'out-of-order' || other === undefined) return {};
  const loss = explainByLoss(evidence, violation, trail) ?? explainByLoss(evidence, violation, other);
  return loss ?? explainOrder(evidence, violation, trail, other);
}

function* contentsOf(files: readonly ServerFile[]): Iterable<StoredFile> {
  for (const { node, file, content } of files) yield { node, file, bytes: joinSectors(content) };
}
