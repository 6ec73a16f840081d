/** The three verdicts, and the one function that decides between them. Source: Jepsen's `merge-valid`. */

import { distinctKeys, type FindingKey, isSameKey } from '../contract/finding-key.ts';
import type { Violation } from '../contract/index.ts';
import type { FaultClass } from '../scenario/index.ts';
import type { BaseComparison } from './comparison.ts';

/** `failed`: a finding has no waiver. `inconclusive`: else, a question is open. `passed`: else. */
export type Verdict = 'passed' | 'failed' | 'inconclusive';

/**
 * - `expect`: the scenario's `expect` names the finding.
 * - `known`: this entry of the scenario's `known` accepts it. Entries count from 0.
 * - `base`: the comparison with the base has not shown that it is new or worse.
 * - `recorded`: a replay tests the fix of another finding, and the code with that bug had this one too.
 */
export type Waiver = { readonly by: 'expect' | 'base' | 'recorded' } | { readonly by: 'known'; readonly entry: number };

/** A violation in its run, as plain data. Results, failure files and JSON reports all have this form. */
export interface Finding extends Violation {
  /** The test that it belongs to. Null outside of tests. */
  readonly test: string | null;
  /**
   * The fault classes that could be its cause: all that were injected before the last of its messages showed it. Empty if it
   * showed before any fault.
   */
  readonly faults: readonly FaultClass[];
  /** For the kind `not-delivered`: the name of the client that lacks the message. */
  readonly missedBy?: string | undefined;
  /** For an exit that has occurred several times in its test. */
  readonly exitCount?: number;
  /** Null if the finding fails its run. */
  readonly waiver: Waiver | null;
  /** Only in a search with a base. The findings of one symptom share it. */
  readonly comparison?: BaseComparison;
  /** Added after the judge, for people. It affects no key, no waiver and no verdict. */
  readonly explanation?: Explanation;
}

/** What the trace shows about a finding. `description` says what the user saw. */
export interface Explanation {
  /** One sentence, without a full stop: `server1 read c1-3 from bus, and did not send it to c2`. */
  readonly text: string;
  /** The message that the sentence and the timeline follow. */
  readonly messageId?: string | undefined;
  /** Undefined if the trace does not show it, as with encrypted traffic. */
  readonly difference?: PathDifference | undefined;
}

/** The step at which a message leaves the path of a healthy one. It names no message and no instance, so runs can share it. */
export interface PathDifference {
  /** Such as `not-sent`, `not-read` or `not-delivered`. `src/explain/README.md` has the list. */
  readonly step: string;
  /** The program of that step. For a protocol, the role of the node. */
  readonly program: string;
  /** A line that the program printed there, without numbers and ids. */
  readonly output?: string | undefined;
}

export const questionKinds = [
  // The ledger cannot decide about an acknowledged message.
  'undecided',
  // No reader has checked the claimed history.
  'history',
  // A limit of events, time or memory has ended the run.
  'limit',
  // A run has no result, or was not made.
  'no-result',
  // A whole search has ended before its smoke tests.
  'no-smoke-tests',
  // The base cannot run the test of a finding.
  'base',
  // Two executions of one run differ.
  'diverged',
  // The last four are gaps in coverage: the run shows nothing wrong, but has tested too little.
  'no-delivery',
  'persistence',
  'no-effect',
  'expectation',
] as const;

export interface OpenQuestion {
  readonly kind: (typeof questionKinds)[number];
  /** Why there is no answer. Without a full stop, like `remedy`. */
  readonly reason: string;
  readonly remedy: string;
  /** Set if the question concerns only this test of its run. */
  readonly test?: string | undefined;
}

/** Only `merge` makes one. */
export interface Judgement {
  readonly verdict: Verdict;
  /** With and without waivers. */
  readonly findings: readonly Finding[];
  readonly questions: readonly OpenQuestion[];
}

/** Judges the findings and questions of all parts together, and drops none of them. A part may be a judgement. */
export function merge(...parts: readonly Partial<Omit<Judgement, 'verdict'>>[]): Judgement {
  const findings = parts.flatMap((part) => part.findings ?? []);
  const questions = parts.flatMap((part) => part.questions ?? []);
  if (findings.some(isUnwaived)) return { verdict: 'failed', findings, questions };
  return { verdict: questions.length > 0 ? 'inconclusive' : 'passed', findings, questions };
}

export function isUnwaived({ waiver }: Finding): boolean {
  return waiver === null;
}

/** Such as `lost`, or `contract/threw`. */
export function kindOfFinding({ kind, property, check }: Pick<Violation, 'kind' | 'property' | 'check'>): string {
  return kind ?? `${property}/${check}`;
}

/** The findings without a waiver, except for those that a report lists under their cause. */
export function findingsToReport({ findings }: Pick<Judgement, 'findings'>): readonly Finding[] {
  const unwaived = findings.filter(isUnwaived);
  const reported = unwaived.filter((finding) => causesAmong(unwaived, finding).length === 0);
  // Keys are coarse, so two consequences may name each other.
  return reported.length > 0 ? reported : unwaived;
}

function causesAmong(findings: readonly Finding[], { causedBy }: Finding): readonly Finding[] {
  if (causedBy === undefined) return [];
  return findings.filter((each) => isSameKey(each.key, causedBy.key) && !isSameKey(each.causedBy?.key, causedBy.key));
}

/** Of the findings to report: each kind once, in order. */
export function unwaivedKinds(judgement: Pick<Judgement, 'findings'>): readonly string[] {
  return [...new Set(findingsToReport(judgement).map(kindOfFinding))];
}

/** Of the findings to report: each key once, in order. */
export function unwaivedKeys(judgement: Pick<Judgement, 'findings'>): readonly FindingKey[] {
  return distinctKeys(findingsToReport(judgement));
}

/** Each key once, in order. A certain consequence does not count, because it shows no bug of its own. */
export function keysOf({ findings }: Pick<Judgement, 'findings'>): readonly FindingKey[] {
  return distinctKeys(findings.filter(({ causedBy }) => !causedBy?.isCertain));
}

/**
 * The keys of other bugs than the `recorded` one. Its likely consequences do not count either:
 *
 * 1. A replica overwrites an entry, and so a client misses its message.
 * 2. A change only keeps the invariant from noticing that.
 * 3. The missed message must not pass as another bug, which the old code had too.
 */
export function otherKeysOf({ findings }: Pick<Judgement, 'findings'>, recorded: FindingKey): readonly FindingKey[] {
  const isOfRecorded = ({ key, causedBy }: Finding) => isSameKey(key, recorded) || isSameKey(causedBy?.key, recorded);
  return keysOf({ findings: findings.filter((finding) => !isOfRecorded(finding)) });
}

/**
 * Asks for the waiver of each finding that has none, and passes waivers on to consequences. Other findings, and all
 * questions, stay as they are.
 */
export function waive<Judged extends Judgement>(judged: Judged, waiverOf: (finding: Finding) => Waiver | null): Judged {
  const findings = judged.findings.map((finding) => ({ ...finding, waiver: finding.waiver ?? waiverOf(finding) }));
  return { ...judged, ...merge({ findings: withInheritedWaivers(findings), questions: judged.questions }) };
}

/** A cause may itself be a consequence, so this repeats until nothing changes. */
function withInheritedWaivers(findings: readonly Finding[]): readonly Finding[] {
  const next = findings.map((finding) => ({
    ...finding,
    waiver: finding.waiver ?? inheritedWaiver(finding, findings),
  }));
  return next.filter(isUnwaived).length < findings.filter(isUnwaived).length ? withInheritedWaivers(next) : findings;
}

function inheritedWaiver(finding: Finding, all: readonly Finding[]): Waiver | null {
  const waivers = causesAmong(all, finding).map(({ waiver }) => waiver);
  const covers = (waiver: Waiver | null) => (finding.causedBy?.isCertain ? waiver !== null : waiver?.by === 'expect');
  return waivers.every(covers) ? (waivers[0] ?? null) : null;
}

export function withQuestions<Judged extends Judgement>(judged: Judged, questions: readonly OpenQuestion[]): Judged {
  return { ...judged, ...merge(judged, { questions }) };
}

const coverageGaps: readonly OpenQuestion['kind'][] = ['no-delivery', 'persistence', 'no-effect', 'expectation'];

/** Another run can close such a gap. Any other question may hide a finding, so no other run answers it. */
export function isCoverageGap({ kind }: OpenQuestion): boolean {
  return coverageGaps.includes(kind);
}

export function withoutCoverageGaps({ findings, questions }: Judgement): Judgement {
  return merge({ findings, questions: questions.filter((question) => !isCoverageGap(question)) });
}

/** Only the judgement of a value that has further fields. */
export function judgementOf({ verdict, findings, questions }: Judgement): Judgement {
  return { verdict, findings, questions };
}
