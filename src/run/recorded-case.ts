/**
 * Turns a run into a case that lists each operation and fault with its time. Such a case needs no workload, test or
 * adversary, so its actions can be removed one by one.
 */
import { overridesOf } from '../scenario/actions.ts';
import { type Case, isRepeated, originOf, type RecordedFault, type RecordedOperation } from '../scenario/index.ts';
import type { FaultChoice } from '../scenario/types.ts';
import { fraction } from '../scenario/values/units.ts';
import { type Decision, faultName, idOf, isOfFault, type Override } from '../simulator/random/index.ts';
import type { Execution } from './execution.ts';
import type { InjectedFault } from './nemesis/nemesis.ts';

/**
 * A case for the same run that needs no seed. It pins every decision that differs from its default. The execution must
 * have recorded its decisions. If it has recorded only those of faults, the case repeats it only with its seed and pins.
 */
export function recordedCaseOf(execution: Execution): Case {
  const { simulator, nemesis } = execution;
  // `determined`: choices that followed from the state of the run, such as which node "crash the leader" hit.
  const { recorded = [], determined = [] } = simulator.decisions;
  // One pin with a wildcard `pattern` may have set many decisions. List that pin once, and not each decision.
  const drawn = [...recorded, ...determined].map(({ decision, pattern = decision, value }) => ({
    decision: pattern,
    value,
  }));
  const overrides = [...drawn, ...nemesis.extensions.lengths, ...nemesis.chosenFaults.overrides];
  return { ...withRecordedActions(execution, overrides, simulator.nowUs), seed: undefined };
}

/**
 * A case that repeats what the adversary did. The seed still decides all else, such as latencies. Undefined for a run
 * without the adversary, and for one with tests, whose checks a list of operations would lose.
 */
export function recordedAttackOf(execution: Execution): Case | undefined {
  const { nemesis, case: given } = execution;
  if (!nemesis.hasAdversary || given.tests.length > 0) return undefined;
  const overrides = [...given.pins, ...given.faults.flatMap(overridesOf), ...nemesis.chosenFaults.overrides];
  return withRecordedActions(execution, overrides, Number.POSITIVE_INFINITY);
}

/** Of several `overrides` of one decision, the last counts. Operations after `untilUs` are left out. */
function withRecordedActions(execution: Execution, overrides: readonly Override[], untilUs: number): Case {
  const { case: given, simulator, nemesis, phases, operations, chaosEndUs } = execution;
  const pins: Override[] = [];
  const choices = new Map<string, FaultChoice[]>();
  for (const override of new Map(overrides.map((each) => [idOf(each.decision), each])).values()) {
    const { decision, value } = override;
    if (isReplacedByActions(decision)) continue;
    if (isOfFault(decision)) {
      const { fault, what, part } = decision;
      choices
        .getOrInsertComputed(faultName(fault), () => [])
        .push({ what, ...(part !== undefined && { part }), value });
    } else pins.push(override);
  }
  const nameOf = (id: number) => simulator.nodes[id]?.name ?? '';
  // Without generated operations, `from` says only when the capacities begin.
  const hasCapacities = simulator.participants.some(({ capacity }) => capacity !== undefined);
  const fromUs = hasCapacities ? given.workload.fromUs : 0;
  return {
    ...given,
    workload: { ...given.workload, fromUs, broadcasts: 0, reads: 0, membership: 0 },
    adversary: { ...given.adversary, forUs: 0, broadcasts: 0, commands: [] },
    lastMessageNumber: phases.lastMessageNumber,
    operations: operations
      .filter(({ atUs }) => atUs <= untilUs)
      .map(
        ({ atUs, node, operation }): RecordedOperation => ({ isRecorded: true, atUs, node: nameOf(node), operation }),
      ),
    faults: nemesis.injectedFaults.map((each) => recordedFaultOf(each, choices.get(faultName(each.fault)) ?? [])),
    tests: [],
    healAtUs: Math.max(chaosEndUs, operations.at(-1)?.atUs ?? 0),
    pins,
  };
}

/** Whether the decision is about the workload or the time of a fault. */
function isReplacedByActions(decision: Decision): boolean {
  return decision.about === 'workload' || (isOfFault(decision) && ['gap', 'delay', 'happens'].includes(decision.what));
}

/** Other code may leave a random fault without a target, so a run requires only the other faults. */
function recordedFaultOf({ action, fault, when }: InjectedFault, choices: readonly FaultChoice[]): RecordedFault {
  const { trips, through, ...rule } = action;
  return {
    ...rule,
    timing: { kind: 'recorded', origin: originOf(action.timing), nth: fault.nth, when, choices },
    atLeast: isRepeated(action.timing) ? { count: 0, ofPpm: fraction.max } : undefined,
  };
}
