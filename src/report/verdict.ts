/** Formats verdicts, finding labels, and the reasons for an inconclusive verdict. */

import {
  type Finding,
  type Judgement,
  kindOfFinding,
  nameOfKind,
  type OpenQuestion,
  type Verdict,
} from '../judge/index.ts';
import { explanationLines, kindInWords } from './finding.ts';
import type { Colors } from './format.ts';

export const verdictStyles = {
  passed: { mark: '✓', color: 'good' },
  failed: { mark: '✗', color: 'bad' },
  inconclusive: { mark: '?', color: 'warn' },
} as const satisfies Record<Verdict, { mark: string; color: keyof Colors }>;

export const failedAsExpected = 'failed, as expected';

/**
 * A run passes if it has the findings that its scenario expects. It is shown as "failed, as expected", because its
 * guarantees were violated.
 */
export function verdictInWords({ verdict, findings }: Pick<Judgement, 'verdict' | 'findings'>): string {
  const isExpected = verdict === 'passed' && findings.some(({ waiver }) => waiver?.by === 'expect');
  return isExpected ? failedAsExpected : verdict;
}

/** `✓  passed`, in its colour. */
export function verdictText(judgement: Pick<Judgement, 'verdict' | 'findings'>, colors: Colors): string {
  const { mark, color } = verdictStyles[judgement.verdict];
  return `${colors[color](mark)}  ${colors[color](verdictInWords(judgement))}`;
}

/**
 * Lists each reason for an inconclusive verdict, with its remedy. For other verdicts, lists only nondeterminism and
 * limits, because findings take priority.
 */
export function questionLines({ verdict, questions }: Omit<Judgement, 'findings'>, colors: Colors): string[] {
  const shown = questions.filter(({ kind }) => verdict === 'inconclusive' || kind === 'diverged' || kind === 'limit');
  return shown.flatMap(({ reason, remedy }) => [`  ${colors.warn(`? ${reason}`)}`, `    ${remedy}`]);
}

export function questionText({ reason, remedy }: OpenQuestion): string {
  return `${reason}; ${remedy}`;
}

const waiverWords = { expect: 'expected', known: 'known', base: 'existing' } as const;

/**
 * Returns a finding's short label, such as `not delivered`. A waived finding gets a prefix, as in `known: not
 * delivered`.
 */
export function findingLabel(finding: Finding): string {
  const { waiver } = finding;
  const name = kindInWords(nameOfKind(kindOfFinding(finding)));
  return waiver === null ? name : `${waiverWords[waiver.by]}: ${name}`;
}

/**
 * Describes the findings, keeping only the first of those with the same label. Each text has `prefix`, the label, the
 * description, and then the explanation.
 */
export function findingTexts(findings: readonly Finding[], prefix = ''): string[] {
  const labels = findings.map(findingLabel);
  return findings.flatMap((finding, index) => {
    const label = labels[index] ?? '';
    if (labels.indexOf(label) < index) return [];
    const head = `${prefix}${label}  `;
    return [head + finding.description, ...explanationLines(finding).map((line) => ' '.repeat(head.length) + line)];
  });
}
