/** Explains why a run is stuck, by combining the observed symptom with the root cause from the system's diagnosis. */

import { printable } from '../base/escape.ts';
import { itemAt } from '../base/lists.ts';
import type { AwaitedMessage, Checker } from '../checker/index.ts';
import { nameOfReceiver } from '../contract/guarantees.ts';
import type { Guarantees, MessageId, Violation } from '../contract/index.ts';
import { formatDuration } from '../scenario/index.ts';
import type { Symptom as AnySymptom, Diagnosis, NodeOutput, Simulator } from '../simulator/index.ts';
import type { Stuck, StuckCause } from './result.ts';

export type StuckSymptom = AnySymptom<StuckCause>;

/** Why the run cannot continue. `rule` names the property and check under which the stall is reported. */
export interface StuckReason {
  readonly reason: string;
  /** Further lines for the report. The root cause, if known, comes first. */
  readonly notes: readonly string[];
  readonly rule: Pick<Violation, 'property' | 'check' | 'key' | 'file'>;
  readonly details: Stuck;
  /** When the run stopped waiting. The run itself may end later, after the final reads. */
  readonly noticed: Pick<Violation, 'event' | 'atUs'>;
}

/**
 * A message that has not arrived in time. `stuck` is the report to use if it arrives only after a later message is
 * sent.
 */
export interface StalledMessage {
  readonly messageId: MessageId;
  readonly stuck: StuckReason;
}

interface StuckRun {
  readonly simulator: Simulator;
  readonly checker: Checker;
  readonly diagnosis: Diagnosis;
  /** A backlog that has grown during the wait. The stall is then an overload, whatever has noticed it. */
  readonly overload?: StuckSymptom | undefined;
  /** A livelock that was detected during the wait. It counts as the cause, unless the diagnosis finds another. */
  readonly loop?: StuckSymptom | undefined;
}

export function explainStuck(
  { simulator, checker, diagnosis, loop, overload }: StuckRun,
  observed: StuckSymptom,
): StuckReason {
  const symptom = overload === undefined || observed.cause === 'overloaded' ? observed : causedBy(overload, observed);
  const { root = loop, output } = diagnosis.explain(symptom);
  const { cause, nodes } = root ?? symptom;
  const isCrashLoop = root?.cause === 'crash-loop' && !checker.isBystander(itemAt(nodes, 0));
  const identity = identifyStall(isCrashLoop ? root : observed, checker);
  return {
    reason: printable(symptom.reason),
    notes: [root?.reason ?? [], symptom.notes ?? []].flat().map(printable),
    rule: { property: observed.cause === 'read-back-short' ? 'persisted' : 'liveness', check: cause, ...identity },
    details: { cause, nodes: nodes.map((id) => simulator.node(id).name), output: printableOutput(output) },
    noticed: { event: simulator.events, atUs: simulator.nowUs },
  };
}

function causedBy(overload: StuckSymptom, { nodes, reason, notes = [] }: StuckSymptom): StuckSymptom {
  return {
    ...overload,
    nodes: [...new Set([...overload.nodes, ...nodes])],
    reason,
    notes: [overload.reason, ...notes],
  };
}

/**
 * Returns the key by which a stall is recognized as the same bug in other runs. The key omits most causes, because they
 * vary from run to run for one bug. For example, `loop` and `overloaded` depend on event rates, and a dead connection
 * or an exit may be a coincidence.
 */
function identifyStall({ cause, nodes, origin }: StuckSymptom, checker: Checker): Pick<Violation, 'key' | 'file'> {
  if (cause === 'crash-loop' || cause === 'not-ready') return checker.identifyFailure(cause, itemAt(nodes, 0), origin);
  return { key: { name: 'stuck' } };
}

/**
 * Describes a message or acknowledgement that has not arrived for `waitedUs`, although no fault happened and no new
 * message was sent in that time. The scenario's `heal.within` sets the time.
 */
export function explainStalledMessage(
  run: StuckRun,
  { messageId, check, finding }: AwaitedMessage,
  guarantees: Guarantees,
  waitedUs: number,
): StalledMessage {
  const { nodes } = finding();
  const { events: event, nowUs: atUs } = run.simulator;
  const { name } = run.simulator.node(itemAt(nodes, 0));
  const missingByCheck: Readonly<Record<string, string>> = {
    unresolved: `${messageId} was not acknowledged to ${name}`,
    'send-failed': `${messageId} did not reach any client`,
    'still-pending': `${name} did not complete or remove its pending entry of ${messageId}`,
  };
  const missing = missingByCheck[check] ?? `${messageId} did not reach ${nameOfReceiver(guarantees, name)}`;
  const reason = `${missing} in ${formatDuration(waitedUs)} without faults or new messages`;
  const note = 'the wait ended only after a later message was sent';
  const stuck = explainStuck(run, { cause: 'stalled', nodes, reason, notes: [note] });
  return { messageId, stuck: { ...stuck, details: { ...stuck.details, stalledMessage: { messageId, event, atUs } } } };
}

export function printableOutput(output: readonly NodeOutput[]): readonly NodeOutput[] {
  return output.map(({ node, lines }) => ({ node, lines: lines.map(printable) }));
}
