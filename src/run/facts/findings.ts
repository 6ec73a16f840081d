/**
 * Collects the findings of an execution: those of the checker, the exits of programs, and that it is stuck. A run has
 * one finding for each pair of situation and signature.
 */

import { itemAt } from '../../base/lists.ts';
import type { RunFindings } from '../../checker/index.ts';
import type { NodeId, Violation } from '../../contract/index.ts';
import type { JudgedExits } from '../../simulator/diagnosis.ts';
import type { Execution } from '../execution.ts';
import type { RunViolation } from '../result.ts';
import { followUpsAmong, headlineOfFinding, signatureOfFinding } from '../signature.ts';
import type { StuckReason } from '../stuck.ts';
import { Circumstances } from './circumstances.ts';

interface ExecutionFindings extends RunFindings {
  /** Those of the checker come first, in order of events. Exits follow them, and a stuck run comes last. */
  readonly violations: readonly RunViolation[];
}

export function findingsOf(execution: Execution): ExecutionFindings {
  const { checker, phases } = execution;
  const circumstances = new Circumstances(execution);
  const identified = (violation: Violation) => identify(violation, execution, circumstances);
  let followUps: ReadonlyMap<Violation, Violation> = new Map();
  const groupOf = (violation: Violation) =>
    keyOf(circumstances.situationOf(violation), signatureOfFinding(violation, execution));
  const found = checker.findings(phases.isFinished, (singles) => {
    followUps = followUpsAmong(singles, execution, (loss) => circumstances.takenUsOf(loss));
    return singles.map((single) => (followUps.has(single) ? undefined : groupOf(single)));
  });
  const stuck = phases.stuckReasons.map((reason) => {
    const violation = stuckFinding(reason, execution);
    const situation = circumstances.situationOf(violation, reason.noticed);
    return { ...identified(violation), situation, faults: circumstances.faultsOf(violation, reason.noticed) };
  });
  // The reason of a stuck run says more than an overdue message.
  const isExplained = ({ check, situation }: RunViolation) =>
    check === 'overdue' && stuck.some((each) => each.situation === situation);
  const ofChecker = found.violations
    .map((violation) => withFollowUp(identified(violation), followUps, execution))
    .filter((violation) => !isExplained(violation));
  const exits = judgeExits(execution).fatal.map(identified);
  const failures = [...ofChecker, ...exits].filter(({ property }) => property === 'contract');
  const ownExits = exits.filter((exit) => !failures.some((failure) => explainsExit(failure, exit, execution)));
  const unnamedExits = ownExits.filter((exit) => !stuck.some((each) => namesExit(each, exit)));
  // After a broken invariant or a fatal error, a system owes no progress.
  const brokenUs = (ofChecker.length > 0 ? checker.breakage?.atUs : undefined) ?? Number.POSITIVE_INFINITY;
  const isOwed = ({ atUs }: RunViolation) => atUs < brokenUs;
  const consequences = stuck.filter((each) => !isOwed(each)).map(({ property }) => property);
  const violations = [...withConsequences(ofChecker, consequences), ...unnamedExits, ...stuck.filter(isOwed)];
  return { ...found, violations: withoutRepetitions(violations) };
}

/** Adds the signature, the situation and the classes of faults. */
export function identify(
  violation: Violation,
  execution: Execution,
  circumstances = new Circumstances(execution),
): RunViolation {
  return {
    ...violation,
    description: headlineOfFinding(violation, execution),
    signature: signatureOfFinding(violation, execution),
    situation: circumstances.situationOf(violation),
    faults: circumstances.faultsOf(violation),
  };
}

/** A waiver of a finding also accepts its follow-ups, so its headline names one. */
function withFollowUp(
  violation: RunViolation,
  followUps: ReadonlyMap<Violation, Violation>,
  { simulator }: Execution,
): RunViolation {
  const { kind, affectedMessageIds = [], description } = violation;
  const isOwn = ([, cause]: readonly [Violation, Violation]) =>
    cause.kind === kind && affectedMessageIds.includes(cause.messageId ?? '');
  const [followUp] = [...followUps].find(isOwn) ?? [];
  if (followUp === undefined) return violation;
  const { name } = simulator.node(itemAt(followUp.nodes, 0)).spec;
  const effect = followUp.kind === 'duplicated' ? `got ${followUp.messageId} again` : `missed ${followUp.messageId}`;
  return { ...violation, description: `${description}; ${name} later resumed from a wrong count, and ${effect}` };
}

export function judgeExits({ diagnosis, checker }: Execution): JudgedExits {
  return diagnosis.judgeExits((program, atUs) => checker.messages.faults.allowsExit(program, atUs));
}

function keyOf(situation: string | null, signature: string): string {
  return JSON.stringify([situation, signature]);
}

/**
 * Keeps the first finding of each situation and signature, with the messages of all. Two kinds with one signature stay
 * apart, because `expect` waives a kind.
 */
function withoutRepetitions(violations: readonly RunViolation[]): readonly RunViolation[] {
  const byKey = new Map<string, RunViolation>();
  for (const violation of violations) {
    const key = `${violation.kind} ${keyOf(violation.situation, violation.signature)}`;
    const first = byKey.get(key) ?? violation;
    const messageIds = new Set([first, violation].flatMap(({ affectedMessageIds = [] }) => affectedMessageIds));
    byKey.set(key, first.affectedMessageIds === undefined ? first : { ...first, affectedMessageIds: [...messageIds] });
  }
  return [...byKey.values()];
}

function withConsequences(violations: readonly RunViolation[], properties: readonly string[]): readonly RunViolation[] {
  if (properties.length === 0) return violations;
  const first = itemAt(violations, 0);
  return violations.with(0, { ...first, consequences: [...new Set([...(first.consequences ?? []), ...properties])] });
}

/**
 * A program may exit when a server that it depends on has failed, as after a fault. The checker knows of a failure only
 * if no supervisor repairs it.
 */
function explainsExit(failure: RunViolation, exit: RunViolation, { checker, simulator, scenario }: Execution): boolean {
  const node = itemAt(exit.nodes, 0);
  const [failed = node] = failure.nodes;
  const programOf = (id: NodeId) => simulator.node(id).spec.program?.name;
  // A client without a listener ends first, and only then shows its misuse.
  if (failure.check === 'misused' && programOf(failed) === programOf(node)) return true;
  if (failure === exit || failure.event > exit.event) return false;
  const isForGood = checker.violations.some(({ event }) => event === failure.event);
  if (failed === node) return isForGood;
  const isClient = (id: NodeId) => simulator.node(id).spec.role === 'client';
  const isNeeded = !isClient(failed) && checker.messages.faults.dependsOn({ node, isClient: isClient(node) }, failed);
  const isRecent = failure.situation === exit.situation && exit.atUs - failure.atUs < scenario.heal.withinUs;
  return isNeeded && (isForGood || isRecent);
}

function namesExit({ check, nodes, situation }: RunViolation, exit: RunViolation): boolean {
  const isAboutExits = check === 'crash-loop' || check === 'exited';
  return isAboutExits && situation === exit.situation && nodes.includes(itemAt(exit.nodes, 0));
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
