/** Computes the verdict of a single simulated run. */

import { assert } from '../base/assert.ts';
import { exemptions, type LedgerEntry, type MessageCounts, type Unchecked } from '../checker/index.ts';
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
  readonly counts: Pick<MessageCounts, 'ledger'>;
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
  /** The parts of the run that the checker could not check. */
  readonly unchecked: readonly Unchecked[];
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
  const undecided = run.counts.ledger.undecidedAcknowledged.find((entry) => !isPartOfFinding(entry, run));
  const ofLedger = undecided === undefined ? [] : [undecidedQuestion(undecided)];
  // A system that has stopped working cannot answer the final reads, so their absence is not reported separately.
  if (isHalted(run)) return ofLedger;
  return [
    ...ofLedger,
    ...(run.finalReads?.isHistoryUnchecked ? [uncheckedHistory] : []),
    ...(run.finalReads?.states === 'unanswered' ? [uncheckedState] : []),
    ...run.unchecked.filter(({ mayHideFinding }) => mayHideFinding).map(questionOfUnchecked),
  ];
}

/**
 * If the system has stopped working, the messages still in flight are part of the finding about that stop, and are not
 * reported separately.
 */
function isPartOfFinding({ reason }: LedgerEntry, run: RunFacts): boolean {
  const isUnderWay = reason === 'stuck' || reason === 'unfinished';
  return isUnderWay && isHalted(run);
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
  const gaps = run.unmet
    .filter(({ ofPpm }) => ofPpm === allRunsPpm)
    .map((each) => (each.kind === 'deliveries' && hasOtherDeliveries ? workloadUndelivered : questionOfUnmet(each)));
  const untested = run.unchecked.filter(({ mayHideFinding }) => !mayHideFinding);
  return [...untested.map(questionOfUnchecked), ...gaps];
}

function limitQuestion({ key, description }: ReachedLimit): OpenQuestion {
  return { kind: 'limit', reason: description, remedy: remedyOfLimit(key) };
}

function remedyOfLimit(key: ReachedLimit['key']): string {
  if (key === 'duplicates') return 'fix the duplicates first';
  if (key === 'cut-off') return 'allow more time with --timeout or --for, or make the scenario smaller';
  if (key === 'memory')
    return 'look for a memory leak, make the scenario smaller, or raise --max-old-space-size in NODE_OPTIONS';
  if (key === null) return 'make the scenario smaller, or run it on a larger machine';
  return `raise \`limits.${key}\`, or make the scenario smaller`;
}

function questionOfUnchecked({ reason, remedy, mayHideFinding }: Unchecked): OpenQuestion {
  return { kind: mayHideFinding ? 'undecided' : 'no-effect', reason, remedy };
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

export function undecidedQuestion({ message, room, receiver, reason }: LedgerEntry): OpenQuestion {
  const lack = receiver === null ? 'nobody got' : `${receiver} never got`;
  const { text, remedy = 'give the system more time, with `heal.within`' } = exemptions[reason];
  return { kind: 'undecided', reason: `${lack} ${message} in room ${room}, which is undecided: ${text}`, remedy };
}
