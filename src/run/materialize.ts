/** Turns the run of a seed into a schedule that lists its faults, operations and decisions, and so can be edited. */
import { type Decision, idOf, type Schedule, type ScheduledOperation } from '../simulator/random/index.ts';
import type { Execution } from './execution.ts';

/**
 * Whether the decision is about the workload or the timing of faults. A schedule that lists its faults and operations
 * does not need such decisions.
 */
function isReplaced(decision: Decision): boolean {
  return (
    decision.about === 'workload' || (decision.about === 'fault' && ['gap', 'delay', 'happens'].includes(decision.what))
  );
}

/**
 * A schedule for the same run that needs no seed. It lists every fault and operation with its time, and every other
 * decision that differs from its default. The execution must have recorded its decisions.
 */
export function materializeExecution({ simulator, nemesis, operations, chaosEndUs }: Execution): Schedule {
  // `determined`: choices that followed from the state of the run, such as which node "crash the leader" hit.
  const { recorded = [], determined = [] } = simulator.decisions;
  // One override with a wildcard `pattern` may have set many decisions. List that override once, and not each decision.
  const byId = new Map(
    [...recorded, ...determined].map(({ decision, decisionId, pattern, value }) => [
      pattern === undefined ? decisionId : idOf(pattern),
      { decision: pattern ?? decision, value },
    ]),
  );
  for (const length of nemesis.extensions.lengths) byId.set(idOf(length.decision), length);
  const overrides = [...byId.values()].filter(({ decision }) => !isReplaced(decision));
  const nameOf = (id: number) => simulator.nodes[id]?.name ?? '';
  return {
    base: 'defaults',
    overrides,
    operations: operations
      .filter(({ atUs }) => atUs <= simulator.nowUs)
      .map(({ atUs, node, operation }): ScheduledOperation => ({ atUs, node: nameOf(node), operation })),
    faults: nemesis.injectedFaults.map(({ fault, when }) => ({ fault, when })),
    healAtUs: Math.max(chaosEndUs, operations.at(-1)?.atUs ?? 0),
  };
}
