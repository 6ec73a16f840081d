/** Collects the findings of an execution: those of the checker, the exits of programs, and that it is stuck. */

import type { Violation } from '../../contract/index.ts';
import { faultClasses } from '../../faults/index.ts';
import { classOfFault } from '../../scenario/fault-catalogue.ts';
import type { JudgedExits } from '../../simulator/diagnosis.ts';
import type { Execution } from '../execution.ts';
import type { RunViolation } from '../result.ts';
import { signatureOfFinding } from '../signature.ts';
import type { StuckReason } from './stuck.ts';

/** `ofChecker` are in order of events. An exit follows them, and a stuck run comes last. */
export function findingsOf(execution: Execution, ofChecker: readonly Violation[]): readonly Violation[] {
  const { checker, phases } = execution;
  const { stuck } = phases;
  const exits = exitsOf(execution, ofChecker);
  if (stuck === undefined) return [...ofChecker, ...exits];
  // The reason of a stuck run says more than an overdue message.
  const found = ofChecker.filter(({ check }) => check !== 'overdue');
  const [first, ...others] = found;
  if (!checker.isDecided || first === undefined) return [...found, ...exits, stuckFinding(stuck, execution)];
  // After a broken invariant or a fatal error, a system owes no progress.
  const consequences = [...new Set([...(first.consequences ?? []), stuck.rule.property])];
  return [{ ...first, consequences }, ...others, ...exits];
}

/** Adds the signature, the situation and the classes of faults. */
export function identify(violation: Violation, execution: Execution): RunViolation {
  const situation = execution.phases.situations.results().findLast(({ startUs }) => startUs <= violation.atUs);
  const struck = [...execution.simulator.counters.all.keys()].map(classOfFault);
  return {
    ...violation,
    signature: signatureOfFinding(violation, execution),
    situation: situation?.name ?? null,
    faults: faultClasses.filter((faultClass) => struck.includes(faultClass)),
  };
}

export function judgeExits({ diagnosis, checker }: Execution): JudgedExits {
  return diagnosis.judgeExits((program, atUs) => checker.messages.faults.allowsExit(program, atUs));
}

/** The first exit that no other finding names. */
function exitsOf(execution: Execution, ofChecker: readonly Violation[]): readonly Violation[] {
  if (ofChecker.some(({ property }) => property === 'contract')) return [];
  const { cause, nodes = [] } = execution.phases.stuck?.details ?? {};
  const causesOfStuck = cause === 'crash-loop' || cause === 'exited' ? nodes : [];
  const isCauseOfStuck = (exit: Violation) => causesOfStuck.includes(execution.simulator.node(exit.nodes[0] ?? 0).name);
  const { fatal } = judgeExits(execution);
  return fatal.filter((exit) => !isCauseOfStuck(exit)).slice(0, 1);
}

function stuckFinding({ reason, rule, details }: StuckReason, { simulator }: Execution): Violation {
  const idOf = (name: string) => simulator.nodes.findIndex((node) => node?.name === name);
  return {
    kind: 'stuck',
    ...rule,
    description: reason,
    nodes: details.nodes.slice(0, maxStuckNodes).map(idOf),
    event: simulator.events,
    atUs: simulator.nowUs,
    // The timeline follows a stranded message until the run stops waiting for it.
    ...details.stranded,
  };
}

/** A whole crowd may be stuck. */
const maxStuckNodes = 100;
