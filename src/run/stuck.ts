/** Turns the symptom of a stuck run into its reason, with the cause that the system's diagnosis finds. */

import { printable } from '../base/escape.ts';
import { itemAt } from '../base/lists.ts';
import type { AwaitedMessage, Checker } from '../checker/index.ts';
import type { FindingKey } from '../contract/finding-key.ts';
import { nameOfReceiver } from '../contract/guarantees.ts';
import type { Guarantees, MessageId, Violation } from '../contract/index.ts';
import { formatDuration } from '../scenario/index.ts';
import type { Symptom as AnySymptom, Diagnosis, NodeOutput, Simulator } from '../simulator/index.ts';
import type { Stuck, StuckCause } from './result.ts';

export type Symptom = AnySymptom<StuckCause>;

/** Why the run cannot go on, and the check of a property that it therefore neither passes nor violates. */
export interface StuckReason {
  readonly reason: string;
  /** The cause comes first. */
  readonly notes: readonly string[];
  readonly rule: Pick<Violation, 'property' | 'check' | 'key'>;
  readonly details: Stuck;
  /** The end of the wait. The final reads may follow it. */
  readonly noticed: Pick<Violation, 'event' | 'atUs'>;
}

/** An overdue message, and the reason to report if a later message releases it. */
export interface StalledMessage {
  readonly messageId: MessageId;
  readonly stuck: StuckReason;
}

interface StuckRun {
  readonly simulator: Simulator;
  readonly checker: Checker;
  readonly diagnosis: Diagnosis;
  /** The symptom, with the overloaded program that may be its cause. */
  readonly overload?: Symptom | undefined;
  /** A loop during the wait. It is the cause, unless the diagnosis knows one. */
  readonly loop?: Symptom | undefined;
}

export function explainStuck(
  { simulator, checker, diagnosis, loop, overload }: StuckRun,
  observed: Symptom,
): StuckReason {
  const symptom = overload ?? observed;
  const { root = loop, output } = diagnosis.explain(symptom);
  const { cause, nodes } = root ?? symptom;
  const isCrashLoop = root?.cause === 'crash-loop' && !checker.isBystander(itemAt(nodes, 0));
  const key = keyOfStall(isCrashLoop ? root : observed, checker);
  return {
    reason: printable(symptom.reason),
    notes: [root?.reason ?? [], symptom.notes ?? []].flat().map(printable),
    rule: { property: observed.cause === 'read-back-short' ? 'persisted' : 'liveness', check: cause, key },
    details: { cause, nodes: nodes.map((id) => simulator.node(id).name), output: printableOutput(output) },
    noticed: { event: simulator.events, atUs: simulator.nowUs },
  };
}

/**
 * Most causes are no part of the key. Rates of events decide `loop` and `overloaded`, and a loop ends the wait before
 * probes show who cannot send or receive. Any program may have a dead connection, an unknown host or an exit.
 */
function keyOfStall({ cause, nodes, origin }: Symptom, checker: Checker): FindingKey {
  if (cause === 'crash-loop' || cause === 'not-ready') return checker.keyOfFailure(cause, itemAt(nodes, 0), origin);
  const isOfRead = cause === 'read-unanswered' || cause === 'read-back-short';
  return isOfRead ? { check: 'stuck', at: 'fresh-client' } : { check: 'stuck' };
}

/**
 * This message, or its acknowledgement, has not arrived for `waitedUs`, in which no fault happened and no new message
 * was sent. The scenario's `heal.within` sets that time.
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
  const missing =
    check === 'unresolved'
      ? `${messageId} was not acknowledged to ${name}`
      : `${messageId} did not reach ${nameOfReceiver(guarantees, name)}`;
  const reason = `${missing} in ${formatDuration(waitedUs)} without faults or new messages`;
  const note =
    'the wait ended only after a later message: a wake-up is missing, a timeout is longer than heal.within, ' +
    'or a list has moved past the gap';
  const stuck = explainStuck(run, { cause: 'stalled', nodes, reason, notes: [note] });
  return { messageId, stuck: { ...stuck, details: { ...stuck.details, stalledMessage: { messageId, event, atUs } } } };
}

export function printableOutput(output: readonly NodeOutput[]): readonly NodeOutput[] {
  return output.map(({ node, lines }) => ({ node, lines: lines.map(printable) }));
}
