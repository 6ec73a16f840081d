import type { Violation } from '../contract/index.ts';
import { explainDivergence } from '../explain/evidence/changes.ts';
import type { StoredFile } from '../explain/evidence/disks.ts';
import { Evidence, type Explanation } from '../explain/evidence/explanation.ts';
import { explainByLoss, explainMissing } from '../explain/evidence/missing.ts';
import { explainExit, explainStall } from '../explain/evidence/stalls.ts';
import { explainAlteration, explainDuplicate, explainOrder } from '../explain/evidence/wrong-output.ts';
import type { Simulator } from '../simulator/index.ts';
import type { Execution } from './execution.ts';
import type { Trace } from './trace.ts';

/** The description of a finding, with the facts that only the trace shows. */
export function headlineOfFinding(violation: Violation, execution: Execution): string {
  return explain(violation, execution).describe?.() ?? violation.description;
}

function explain(violation: Violation, execution: Execution): Explanation {
  const evidence = evidenceOf(execution);
  const isTraced = evidence !== undefined && violation.event <= evidence.trace.lastEvent;
  return isTraced && violation.nodes.length > 0 ? explainFinding(evidence, violation) : {};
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

const evidenceByTrace = new WeakMap<Trace, Evidence>();

/** Only some runs of a protocol keep their trace, so its findings must not depend on it. */
function evidenceOf({ trace, system, simulator }: Execution): Evidence | undefined {
  if (trace === undefined || !system.cost.keepsTrace) return undefined;
  const evidence = evidenceByTrace.get(trace) ?? new Evidence(trace, simulator.events, filesOfServers(simulator));
  evidenceByTrace.set(trace, evidence);
  return evidence;
}

function* filesOfServers({ participants }: Simulator): Iterable<StoredFile> {
  for (const { id: node, spec, disk, retired } of participants) {
    if (spec.role === 'client' || retired) continue;
    for (const [file, bytes] of disk.cached()) yield { node, file, bytes };
  }
}
