/** The three verdicts, and the one function that decides between them. Source: Jepsen's `merge-valid`. */
import type { FaultClass } from '../scenario/index.ts';

/** `violated`: a finding has no waiver. `unknown`: else, a question is open. `held`: else. */
export type Verdict = 'held' | 'violated' | 'unknown';

/**
 * - `expect`: the scenario's `expect` names the finding.
 * - `known`: this entry of the scenario's `known` accepts it. Entries count from 0.
 * - `recorded`: a replay tests the fix of another finding, and the code with that bug had this one too.
 */
export type Waiver = { readonly by: 'expect' | 'recorded' } | { readonly by: 'known'; readonly entry: number };

/** The facts of a finding that tell which bug it is, and where it has struck. */
export interface FindingIdentity {
  /** A phrase without ids, times or situations. Findings with one signature count as one bug. */
  readonly signature: string;
  /** The situation that it belongs to. Null outside of situations. */
  readonly situation: string | null;
  /** The classes of faults under which it has struck. Empty only if no fault came before it. */
  readonly faults: readonly FaultClass[];
}

export interface JudgedFinding extends FindingIdentity {
  /** Such as `lost` or `stuck`. For a broken invariant or contract, `property/check`. */
  readonly kind: string;
  readonly description: string;
  readonly waiver: Waiver | null;
}

export const questionKinds = [
  // The ledger cannot decide about a confirmed message.
  'undecided',
  // No reader has checked the claimed history.
  'history',
  // A limit of events, time or memory has ended the run.
  'limit',
  // A run has no result, or was not made.
  'no-result',
  // A whole search has ended before its core.
  'no-core',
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
  /** Set if the question concerns only this situation of its run. */
  readonly situation?: string | undefined;
}

/** Only `merge` makes one. */
export interface Judgement {
  readonly verdict: Verdict;
  /** With and without waivers. */
  readonly findings: readonly JudgedFinding[];
  readonly questions: readonly OpenQuestion[];
}

/** Judges the findings and questions of all parts together, and drops none of them. A part may be a judgement. */
export function merge(...parts: readonly Partial<Omit<Judgement, 'verdict'>>[]): Judgement {
  const findings = parts.flatMap((part) => part.findings ?? []);
  const questions = parts.flatMap((part) => part.questions ?? []);
  if (findings.some(isUnwaived)) return { verdict: 'violated', findings, questions };
  return { verdict: questions.length > 0 ? 'unknown' : 'held', findings, questions };
}

export function isUnwaived({ waiver }: JudgedFinding): boolean {
  return waiver === null;
}

/** Each kind once, in order. */
export function unwaivedKinds({ findings }: Pick<Judgement, 'findings'>): readonly string[] {
  return [...new Set(findings.filter(isUnwaived).map(({ kind }) => kind))];
}

/** Each signature once, in order. */
export function unwaivedSignatures({ findings }: Pick<Judgement, 'findings'>): readonly string[] {
  return [...new Set(findings.filter(isUnwaived).map(({ signature }) => signature))];
}

/** Asks for the waiver of each finding that has none. Other findings, and all questions, stay as they are. */
export function waive<Judged extends Judgement>(
  judged: Judged,
  waiverOf: (finding: JudgedFinding) => Waiver | null,
): Judged {
  const findings = judged.findings.map((finding) => ({ ...finding, waiver: finding.waiver ?? waiverOf(finding) }));
  return { ...judged, ...merge({ findings, questions: judged.questions }) };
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
