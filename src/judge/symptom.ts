/**
 * Defines the symptom that is compared between a code change and its base revision, and counts it in a run. A symptom
 * is coarser than a finding's key, because timing can give one bug different keys, and a refactoring can rename the
 * function that throws an error.
 */
import { itemAt } from '../base/lists.ts';
import type { FindingKey } from '../contract/finding-key.ts';
import type { MessageId } from '../contract/index.ts';
import { worseFactor } from './series.ts';
import { type Finding, kindOfFinding } from './verdict.ts';

interface ComparedRun {
  readonly findings: readonly Finding[];
  readonly deliveries: number;
}

export interface Symptom {
  readonly test: string | null;
  readonly kind: string;
  /**
   * For a program failure, such as an exit or a crash loop: the program's name in the changed code, and its name in the
   * base, which may differ. Otherwise empty.
   */
  readonly programs: readonly string[];
  /** The exit status, if the symptom is a program exit. */
  readonly status: FindingKey['status'];
  /** If the symptom is that the system stopped working: the number of deliveries in the run that first showed it. */
  readonly haltsAfter: number | undefined;
  /** The affected messages in the run that first showed the symptom. */
  readonly messageIds: ReadonlySet<MessageId>;
}

/** Findings of one run that get the same id count as one symptom. */
export function symptomIdOf(finding: Finding): string {
  const { test, key } = finding;
  return JSON.stringify([test, kindOfFinding(finding), isHalt(finding), key.program, key.status]);
}

/** `renames` maps a program's name in the changed code to its name in the base revision. */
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

/** Counts the messages that the symptom affects in this run, or the program exits. Any other finding counts as 1. */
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
  // If the symptom is that the system stops working, neither a single delayed message nor a much later stop matches it.
  return haltsAfter === undefined || (isHalt(finding) && run.deliveries <= worseFactor * haltsAfter);
}

/**
 * If a finding follows necessarily from another finding, count only the messages that the original symptom affected:
 *
 * 1. The base revision loses m1, so client c2 misses m1.
 * 2. One code change stores m1, but c2 still misses it. That is not a new bug.
 * 3. With another code change, c2 also misses m2. The base's loss of m1 does not exempt that.
 */
function countedMessagesOf({ affectedMessageIds = [], causedBy }: Finding, { messageIds }: Symptom) {
  return causedBy?.isCertain ? affectedMessageIds.filter((id) => messageIds.has(id)) : affectedMessageIds;
}

const checksOfOneMessage = ['overdue', 'unresolved'];

function isHalt({ kind, key }: Finding): boolean {
  return kind === 'stuck' && !checksOfOneMessage.includes(key.check);
}
