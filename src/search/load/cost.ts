/**
 * The simulated cost of a run: an estimate of its CPU time, from counts that are equal on every machine. A budget in this
 * unit therefore ends at the same run everywhere. It cannot see what the code under test computes within one event.
 */

import { endsAtRealLimit, type FinishedRun } from '../../run/index.ts';
import { pageCostsUs } from '../plan/pages.ts';

/** Measured with eight chats on Node, whose runs of 100 to 9,000 events took between half and twice the estimate. */
const programCostsUs = { boot: 90_000, systemCall: 60 };

/** Returns an integer, so that a sum does not depend on the order in which runs end. */
export function costUsOf({ result, details }: FinishedRun): number {
  const boots = result.usage?.programs.reduce((sum, program) => sum + program.boots.count, 0) ?? 0;
  const parts = {
    events: result.events * details.eventCostUs,
    boots: boots * programCostsUs.boot,
    systemCalls: details.systemCallCount * programCostsUs.systemCall,
    browsers: details.pages.length * pageCostsUs.start,
    endlessHandler: result.findings.some(endsAtRealLimit) ? Math.ceil(details.scenario.limits.handlerMs * 1_000) : 0,
  };
  return Object.values(parts).reduce((sum, us) => sum + us);
}
