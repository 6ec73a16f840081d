/** The judge's answer as text. */

import {
  type Finding,
  type Judgement,
  kindOfFinding,
  nameOfKind,
  type OpenQuestion,
  type Verdict,
} from '../judge/index.ts';
import { resultInWords } from './base.ts';
import { explanationLines, kindInWords } from './finding.ts';
import type { Colors } from './format.ts';

export const verdictStyles = {
  passed: { mark: '✓', color: 'good' },
  failed: { mark: '✗', color: 'bad' },
  inconclusive: { mark: '?', color: 'warn' },
} as const satisfies Record<Verdict, { mark: string; color: keyof Colors }>;

export const failedAsExpected = 'failed, as expected';

/** A run with the findings that its scenario expects passes, but its guarantees have not held. */
export function verdictInWords({ verdict, findings }: Pick<Judgement, 'verdict' | 'findings'>): string {
  const isExpected = verdict === 'passed' && findings.some(({ waiver }) => waiver?.by === 'expect');
  return isExpected ? failedAsExpected : verdict;
}

/** `✓  passed`, in its colour. */
export function verdictText(judgement: Pick<Judgement, 'verdict' | 'findings'>, colors: Colors): string {
  const { mark, color } = verdictStyles[judgement.verdict];
  return `${colors[color](mark)}  ${colors[color](verdictInWords(judgement))}`;
}

/** Each reason with its remedy. Empty unless the verdict is `inconclusive`: a finding comes first. */
export function questionLines({ verdict, questions }: Omit<Judgement, 'findings'>, colors: Colors): string[] {
  const shown = questions.filter(({ kind }) => verdict === 'inconclusive' || kind === 'diverged');
  return shown.flatMap(({ reason, remedy }) => [`  ${colors.warn(`? ${reason}`)}`, `    ${remedy}`]);
}

export function questionText({ reason, remedy }: OpenQuestion): string {
  return `${reason}; ${remedy}`;
}

const waiverWords = { expect: 'expected', known: 'known', base: 'existing', recorded: 'as recorded' } as const;

/** `not delivered`, or with a waiver `known: not delivered`. */
export function findingLabel(finding: Finding): string {
  const { waiver, comparison } = finding;
  const name = kindInWords(nameOfKind(kindOfFinding(finding)));
  if (comparison !== undefined) return `${resultInWords(comparison)}: ${name}`;
  return waiver === null ? name : `${waiverWords[waiver.by]}: ${name}`;
}

/** The first finding of each label. Its description follows `prefix` and the label. */
export function findingTexts(findings: readonly Finding[], prefix = ''): string[] {
  const labels = findings.map(findingLabel);
  return findings.flatMap((finding, index) => {
    const label = labels[index] ?? '';
    if (labels.indexOf(label) < index) return [];
    const head = `${prefix}${label}  `;
    return [head + finding.description, ...explanationLines(finding).map((line) => ' '.repeat(head.length) + line)];
  });
}
