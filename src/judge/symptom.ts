/**
 * What a comparison looks for on both sides, and how much of it a run has. A symptom is coarser than a key, because
 * timing can move one bug between keys, and a refactoring renames the function of an error.
 */
import { itemAt } from '../base/lists.ts';
import type { FindingKey } from '../contract/finding-key.ts';
import type { MessageId } from '../contract/index.ts';
import { worseFactor } from './base.ts';
import { type Finding, kindOfFinding } from './verdict.ts';

interface ComparedRun {
  readonly findings: readonly Finding[];
  readonly deliveries: number;
}

export interface Symptom {
  readonly test: string | null;
  readonly kind: string;
  /** For the failure of a program, such as an exit or a crash loop: its names on both sides. Else empty. */
  readonly programs: readonly string[];
  /** Of an exit. */
  readonly status: FindingKey['status'];
  /** For a system that has stopped working: the deliveries of its run. */
  readonly haltsAfter: number | undefined;
  /** In the run that has found it. */
  readonly messageIds: ReadonlySet<MessageId>;
}

/** The findings of one run with the same id have one symptom. */
export function symptomIdOf(finding: Finding): string {
  const { test, key } = finding;
  return JSON.stringify([test, kindOfFinding(finding), isHalt(finding), key.program, key.status]);
}

/** `renames` leads from the change's name of a program to the base's. */
export function symptomOf(group: readonly Finding[], run: ComparedRun, renames: ReadonlyMap<string, string>): Symptom {
  const first = itemAt(group, 0);
  const { program, status } = first.key;
  return {
    test: first.test,
    kind: kindOfFinding(first),
    programs: program === undefined ? [] : [program, renames.get(program) ?? program],
    status,
    haltsAfter: isHalt(first) ? run.deliveries : undefined,
    messageIds: new Set(group.flatMap(({ affectedMessageIds = [] }) => affectedMessageIds)),
  };
}

/** The affected messages, or the exits. Any other finding counts as one. */
export function countIn(run: ComparedRun, symptom: Symptom): number {
  const alike = run.findings.filter((finding) => isAlike(finding, run, symptom));
  if (symptom.kind === 'contract/threw') return alike.reduce((sum, { exitCount = 1 }) => sum + exitCount, 0);
  const messages = new Set(alike.flatMap((finding) => countedMessagesOf(finding, symptom)));
  const hasOther = alike.some(({ affectedMessageIds }) => affectedMessageIds === undefined);
  return Math.max(messages.size, Number(hasOther));
}

function isAlike(finding: Finding, run: ComparedRun, symptom: Symptom): boolean {
  const { test, kind, programs, status, haltsAfter } = symptom;
  if (finding.test !== test || kindOfFinding(finding) !== kind) return false;
  const isSameFailure = programs.some((name) => name === finding.key.program) && status === finding.key.status;
  if (programs.length > 0 && !isSameFailure) return false;
  // Neither a delayed message nor a much later halt exempts a halt.
  return haltsAfter === undefined || (isHalt(finding) && run.deliveries <= worseFactor * haltsAfter);
}

/**
 * A certain consequence counts only for the messages of the symptom:
 *
 * 1. The base loses m1, and so c2 misses it.
 * 2. One change stores m1, but c2 still misses it. That is no new bug.
 * 3. With another change, c2 also misses m2. The loss of m1 does not exempt that.
 */
function countedMessagesOf({ affectedMessageIds = [], causedBy }: Finding, { messageIds }: Symptom) {
  return causedBy?.isCertain ? affectedMessageIds.filter((id) => messageIds.has(id)) : affectedMessageIds;
}

const checksOfOneMessage = ['overdue', 'unresolved'];

function isHalt({ kind, key }: Finding): boolean {
  return kind === 'stuck' && !checksOfOneMessage.includes(key.check);
}
