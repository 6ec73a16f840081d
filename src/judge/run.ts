/** Computes the verdict of a single simulated run. */

import { assert } from '../base/assert.ts';
import { optionTexts } from '../base/option-texts.ts';
import { type ExemptionReason, exemptions, type LedgerEntry, type MessageCounts } from '../checker/index.ts';
import type { Expectation, KnownFinding } from '../scenario/index.ts';
import { findingsWithEntry } from './entry.ts';
import {
  allRunsPpm,
  missingFinding,
  questionOfUnmet,
  type UnmetExpectation,
  workloadUndelivered,
} from './expectations.ts';
import { knownWaiver } from './known.ts';
import { questionsOfScript, type TestFacts } from './test.ts';
import { type Finding, isUnwaived, type Judgement, merge, type OpenQuestion, type Waiver, waive } from './verdict.ts';

/**
 * The limit that ended a run. `key` names an entry of the scenario's `limits`, or is null if a physical resource ran
 * out. The limit of `duplicates` is fixed. `cut-off` is a limit of wall time, and `memory` is tutti's own heap.
 */
export interface ReachedLimit {
  readonly key: 'events' | 'virtual' | 'handler' | 'duplicates' | 'cut-off' | 'memory' | null;
  readonly description: string;
}

/** The facts of a run that decide its verdict. */
export interface RunFacts {
  /** Includes findings for a stuck run and for crashed programs. */
  readonly findings: readonly Finding[];
  readonly counts: Pick<MessageCounts, 'ledger' | 'exempted'>;
  readonly finalReads: {
    readonly isHistoryUnchecked: boolean;
    readonly states: 'none' | 'compared' | 'unanswered' | 'skipped';
  } | null;
  readonly limit: ReachedLimit | null;
  /**
   * Set if the system failed the liveness check: probe messages or reads did not get through, even if another finding
   * caused that. `stalledMessage` is set if a message arrived only after a later one was sent.
   */
  readonly stuck: { readonly stalledMessage?: object } | null;
  readonly tests: readonly TestFacts[];
  readonly unmet: readonly UnmetExpectation[];
  /**
   * Whether a violation, a handler timeout or a lack of resources aborted the run. A complete run might have met the
   * `unmet` expectations.
   */
  readonly endedEarly: boolean;
}

/** `expect` and `known` come from the scenario, and can waive findings. */
export function judgeRun(run: RunFacts, expect: Expectation, known: readonly KnownFinding[] = []): Judgement {
  const expected = expect.kind === 'violated' ? expect.names : [];
  const findings = run.findings.map((finding) => ({ ...finding, waiver: null }));
  const lacksExpected = expected.length > 0 && findings.length === 0;
  const judgement = merge({
    findings,
    questions: [
      ...doubtsOf(run),
      ...gapsOfScripts(run),
      ...coverageGapsOf(run),
      ...(lacksExpected ? [missingFinding(expected)] : []),
    ],
  });
  const judged = waive(judgement, (finding) => expectedWaiver(expected, finding) ?? knownWaiver(known, finding));
  if (judged.verdict === 'failed')
    assert(findingsWithEntry(judged.findings).some(isUnwaived), 'a failed run has an entry');
  return judged;
}

/** `expected` names kinds of findings, such as `lost`, and properties, such as `persisted`. */
function expectedWaiver(expected: readonly string[], { kind, property }: Finding): Waiver | null {
  return expected.some((name) => name === kind || name === property) ? { by: 'expect' } : null;
}

/**
 * Returns the reasons why the run may have missed a finding. They make it inconclusive even if all findings are waived.
 */
export function doubtsOf(run: RunFacts): readonly OpenQuestion[] {
  // If a limit ended the run, it explains all messages that were still in flight, so report only the limit.
  if (run.limit !== null) return [limitQuestion(run.limit)];
  // A failed read has a more specific report: the run is stuck, or its history is unchecked.
  const isDoubt = (reason: ExemptionReason) =>
    reason !== 'read-failed' && !(isHalted(run) && reasonsOfHalt.includes(reason));
  const ofMessages = doubtsOfMessages(run.counts, isDoubt);
  // A system that has stopped working cannot answer the final reads, so their absence is not reported separately.
  if (isHalted(run)) return ofMessages;
  return [
    ...ofMessages,
    ...(run.finalReads?.isHistoryUnchecked ? [uncheckedHistory] : []),
    ...(run.finalReads?.states === 'unanswered' ? [uncheckedState] : []),
  ];
}

/** If the system has stopped working, the messages that are still in flight are part of that finding. */
const reasonsOfHalt: readonly ExemptionReason[] = ['stuck', 'unfinished'];

/** Doubt is no pass: returns a question about the first anomaly that the checker has seen, and could not judge. */
function doubtsOfMessages(
  { ledger, exempted }: RunFacts['counts'],
  isDoubt: (reason: ExemptionReason) => boolean,
): readonly OpenQuestion[] {
  const loss = ledger.undecidedLosses.find(({ reason }) => isDoubt(reason));
  if (loss !== undefined) return [undecidedQuestion(loss)];
  const other = exempted.find(({ reason }) => exemptions[reason].state === 'undecided' && isDoubt(reason));
  if (other === undefined) return [];
  const { kind, count, reason } = other;
  return [questionAbout(`${count === 1 ? 'a message' : `${count} messages`} may be ${kind}`, reason)];
}

/**
 * Whether the system has stopped working. A single stalled message does not count, because later messages got through.
 */
export function isHalted({ stuck, endedEarly }: RunFacts): boolean {
  const isDead = stuck !== null && stuck.stalledMessage === undefined;
  return isDead || endedEarly;
}

/** Whether the run ended at a limit or because the system stopped working, perhaps before some faults and messages. */
export function isCutShort(run: RunFacts): boolean {
  return run.limit !== null || isHalted(run);
}

/**
 * Reports test scripts that timed out. If the run was cut short, by a limit or because the system stopped working, that
 * already explains the timeout of a test that has not recovered, so such a test is left out.
 */
function gapsOfScripts(run: RunFacts): readonly OpenQuestion[] {
  return run.tests.filter(({ hasRecovered }) => hasRecovered || !isCutShort(run)).flatMap(questionsOfScript);
}

function coverageGapsOf(run: RunFacts): readonly OpenQuestion[] {
  if (isCutShort(run)) return [];
  const hasOtherDeliveries = run.counts.ledger.delivered > 0;
  return run.unmet
    .filter(({ ofPpm }) => ofPpm === allRunsPpm)
    .map((each) => (each.kind === 'deliveries' && hasOtherDeliveries ? workloadUndelivered : questionOfUnmet(each)));
}

function limitQuestion({ key, description }: ReachedLimit): OpenQuestion {
  return { kind: 'limit', reason: description, remedy: remedyOfLimit(key) };
}

function remedyOfLimit(key: ReachedLimit['key']): string {
  if (key === 'duplicates') return 'fix the duplicates first';
  if (key === 'cut-off') return `${optionTexts.moreTimeForRun.command}, or make the scenario smaller`;
  if (key === 'memory')
    return 'look for a memory leak, make the scenario smaller, or raise --max-old-space-size in NODE_OPTIONS';
  if (key === null) return 'make the scenario smaller, or run it on a larger machine';
  return `raise \`limits.${key}\`, or make the scenario smaller`;
}

const uncheckedHistory: OpenQuestion = {
  kind: 'history',
  reason: 'the scenario claims a history, and no fresh client has read all of it',
  remedy: 'let a fresh client load all old messages, or claim less in `guarantees`: `history: 50`, or `history: none`',
};

const uncheckedState: OpenQuestion = {
  kind: 'history',
  reason: '`state` could not be compared: a new device of the same user did not report it',
  remedy: 'let a user log in a second time, with the same `name` and another `device`',
};

function undecidedQuestion({ message, room, receiver, reason }: LedgerEntry): OpenQuestion {
  const lack = receiver === null ? 'nobody delivered' : `${receiver} never delivered`;
  return questionAbout(`${lack} ${message} in room ${room}`, reason);
}

function questionAbout(anomaly: string, reason: ExemptionReason): OpenQuestion {
  const { text, remedy = 'give the system more time, with `heal.within`' } = exemptions[reason];
  return { kind: 'undecided', reason: `${anomaly}, which is undecided: ${text}`, remedy };
}
