/** Judges one run, and one recorded log. */

import { exemptions, type LedgerEntry, type MessageCounts, type Unchecked } from '../checker/index.ts';
import type { Expectation, KnownFinding } from '../scenario/index.ts';
import {
  allRunsPpm,
  missingFinding,
  nothingDelivered,
  onlyEchoes,
  questionOfUnmet,
  type UnmetExpectation,
} from './expectations.ts';
import { knownWaiver } from './known.ts';
import { questionsOfScript, type TestFacts } from './test.ts';
import { type Finding, type Judgement, merge, type OpenQuestion, type Waiver, waive } from './verdict.ts';

/** The limit that has ended a run. `key` is the one in the scenario's `limits`; null for a real resource. */
export interface ReachedLimit {
  readonly key: 'events' | 'virtual' | 'handler' | null;
  readonly description: string;
}

/** The facts of a run that decide its verdict. */
export interface RunFacts {
  /** The findings. A run that is stuck, and a program that has crashed, are among them. */
  readonly findings: readonly Finding[];
  readonly counts: Pick<MessageCounts, 'ledger'>;
  readonly finalReads: {
    readonly isHistoryUnchecked: boolean;
    readonly states: 'none' | 'compared' | 'unanswered' | 'skipped';
  } | null;
  readonly limit: ReachedLimit | null;
  /** Not null if probes or reads did not get through, also as the consequence of another finding, or with a `stalledMessage`. */
  readonly stuck: { readonly stalledMessage?: object } | null;
  /** The parts of the run that the checker could not check. */
  readonly unchecked: readonly Unchecked[];
  readonly tests: readonly TestFacts[];
  readonly unmet: readonly UnmetExpectation[];
  /** Whether a violation or a real limit has ended the run, so that unmet expectations might still have been met. */
  readonly endedEarly: boolean;
}

/** The word for a kind of finding in reports. A broken invariant has the name of its check. */
export function nameOfKind(kind: string): string {
  return kind === 'contract/threw' ? 'crashed' : kind.replace(/^.*\//, '');
}

/** `expect` and `known` are the scenario's waivers. An entry with fault classes needs control runs, which follow. */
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
  return waive(judgement, (finding) => expectedWaiver(expected, finding) ?? knownWaiver(known, finding));
}

/** `expected` names kinds of findings, such as `lost`, and properties, such as `persisted`. */
function expectedWaiver(expected: readonly string[], { kind, property }: Finding): Waiver | null {
  return expected.some((name) => name === kind || name === property) ? { by: 'expect' } : null;
}

/** The questions that may hide a finding. A waiver answers none of them. */
export function doubtsOf(run: RunFacts): readonly OpenQuestion[] {
  // All messages that were under way are undecided, and the limit says why.
  if (run.limit !== null) return [limitQuestion(run.limit)];
  const undecided = run.counts.ledger.undecidedAcknowledged.find((entry) => !isPartOfFinding(entry, run));
  const ofLedger = undecided === undefined ? [] : [undecidedQuestion(undecided)];
  // A halted system serves no reader and no probe.
  if (isHalted(run)) return ofLedger;
  return [
    ...ofLedger,
    ...(run.finalReads?.isHistoryUnchecked ? [uncheckedHistory] : []),
    ...(run.finalReads?.states === 'unanswered' ? [uncheckedState] : []),
    ...run.unchecked.filter(({ mayHideFinding }) => mayHideFinding).map(questionOfUnchecked),
  ];
}

/** A finding that halts the system leaves messages under way. They get no question of their own. */
function isPartOfFinding({ reason }: LedgerEntry, run: RunFacts): boolean {
  const isUnderWay = reason === 'stuck' || reason === 'unfinished';
  return isUnderWay && isHalted(run);
}

/** A stalled or overdue message halts nothing: later messages have got through. */
export function isHalted({ stuck, endedEarly }: RunFacts): boolean {
  const isDead = stuck !== null && stuck.stalledMessage === undefined;
  return isDead || endedEarly;
}

/** Whether a halted system or a limit has ended the run, perhaps before some of its faults and messages. */
export function isCutShort(run: RunFacts): boolean {
  return run.limit !== null || isHalted(run);
}

/** A system that has stopped working explains the timeout of the last script. */
function gapsOfScripts(run: RunFacts): readonly OpenQuestion[] {
  return run.tests.filter(({ hasRecovered }) => hasRecovered || !isCutShort(run)).flatMap(questionsOfScript);
}

function coverageGapsOf(run: RunFacts): readonly OpenQuestion[] {
  if (isCutShort(run)) return [];
  const gaps = run.unmet.filter(({ ofPpm }) => ofPpm === allRunsPpm).map(questionOfUnmet);
  const untested = run.unchecked.filter(({ mayHideFinding }) => !mayHideFinding);
  return [...untested.map(questionOfUnchecked), ...gaps];
}

export function limitQuestion({ key, description }: ReachedLimit): OpenQuestion {
  const remedy =
    key === null
      ? 'make the scenario smaller, or run it on a larger machine'
      : `raise \`limits.${key}\`, or make the scenario smaller`;
  return { kind: 'limit', reason: description, remedy };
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
  reason: 'a client reports a `state`, and a new device of its user has reported none',
  remedy: 'let a user log in a second time, with the same `name` and another `device`',
};

function undecidedQuestion({ message, room, receiver, reason }: LedgerEntry): OpenQuestion {
  const lack = receiver === null ? 'nobody got' : `${receiver} never got`;
  const { text, remedy = 'give the system more time, with `heal.within`' } = exemptions[reason];
  return { kind: 'undecided', reason: `${lack} ${message} in room ${room}, which is undecided: ${text}`, remedy };
}

export interface LogFacts {
  readonly findings: readonly Finding[];
  readonly ledger: MessageCounts['ledger'];
  /** `echoes`: each delivery may be a local echo. */
  readonly deliveries: 'none' | 'echoes' | 'some';
  /** The log has every broadcast, join and fault. */
  readonly isComplete: boolean;
  /** The log ends after the last message has arrived. */
  readonly isFinished: boolean;
}

export function judgeLog(log: LogFacts): Judgement {
  return merge({
    findings: log.findings,
    questions: questionsOfLog(log),
  });
}

function questionsOfLog({ deliveries, ledger, isComplete, isFinished }: LogFacts): readonly OpenQuestion[] {
  if (deliveries === 'none') return [nothingDelivered];
  if (deliveries === 'echoes') return [onlyEchoes];
  if (!isFinished) return [];
  // A log that may lack lines leaves messages undecided, and its report lists them. But a room needs a member.
  const undecided = ledger.undecidedAcknowledged.find(({ reason }) => isComplete || reason === 'no-receiver');
  return undecided === undefined ? [] : [undecidedQuestion(undecided)];
}
