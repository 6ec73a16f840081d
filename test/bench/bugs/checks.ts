/** Groups the checks by what a user would notice. One bug fails different checks of a group, depending on the timing. */
import { messageChecks } from '../../../src/checker/messages/checks.ts';
import type { FindingKind } from '../../../src/contract/index.ts';
import type { StuckCause } from '../../../src/run/result.ts';

/** `stall`: a wait has exceeded `heal.within`, whether or not it has ended. */
type Symptom = Exclude<FindingKind, 'stuck' | 'unresolved' | 'send-failed'> | 'stall';

const stalls: Readonly<Record<StuckCause | 'overdue' | 'unresolved', 'stall'>> = {
  overdue: 'stall',
  unresolved: 'stall',
  'crash-loop': 'stall',
  exited: 'stall',
  'not-ready': 'stall',
  'unknown-host': 'stall',
  'dead-connection': 'stall',
  'not-resubscribed': 'stall',
  'cannot-receive': 'stall',
  'cannot-send': 'stall',
  'not-acknowledged': 'stall',
  stalled: 'stall',
  loop: 'stall',
  overloaded: 'stall',
  'probe-unaccepted': 'stall',
  'read-unanswered': 'stall',
  'read-back-short': 'stall',
};

const kinds = Object.entries(messageChecks).map(([check, { kind }]) => [check, kind] as const);
const symptomsOfChecks = new Map<string, string>([...kinds, ...Object.entries(stalls), ['send-failed', 'lost']]);

export function checksOf(...symptoms: readonly Symptom[]): readonly string[] {
  return [...symptomsOfChecks.keys()].filter((check) => symptoms.some((each) => each === symptomOf(check)));
}

/** A check outside of all groups, such as `threw`, is a symptom of its own. */
export function symptomOf(check: string): string {
  return symptomsOfChecks.get(check) ?? check;
}
