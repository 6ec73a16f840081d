/** The judge's answer as text. */
import { type JudgedFinding, type Judgement, nameOfKind, type OpenQuestion, type Verdict } from '../judge/index.ts';
import { kindInWords } from './finding.ts';
import type { Colors } from './format.ts';

export const verdictStyles = {
  held: { mark: '✓', color: 'good' },
  violated: { mark: '✗', color: 'bad' },
  unknown: { mark: '?', color: 'warn' },
} as const satisfies Record<Verdict, { mark: string; color: keyof Colors }>;

/** `✓  held`, in its colour. */
export function verdictText(verdict: Verdict, colors: Colors): string {
  const { mark, color } = verdictStyles[verdict];
  return `${colors[color](mark)}  ${colors[color](verdict)}`;
}

/** Each reason with its remedy. Empty unless the verdict is `unknown`: a finding comes first. */
export function questionLines({ verdict, questions }: Omit<Judgement, 'findings'>, colors: Colors): string[] {
  const shown = questions.filter(({ kind }) => verdict === 'unknown' || kind === 'diverged');
  return shown.flatMap(({ reason, remedy }) => [`  ${colors.warn(`? ${reason}`)}`, `    ${remedy}`]);
}

export function questionText({ reason, remedy }: OpenQuestion): string {
  return `${reason}; ${remedy}`;
}

const waiverWords = { expect: 'expected', known: 'known', recorded: 'as recorded' } as const;

/** `not delivered`, or with a waiver `known: not delivered`. */
export function findingLabel({ kind, waiver }: Pick<JudgedFinding, 'kind' | 'waiver'>): string {
  const name = kindInWords(nameOfKind(kind));
  return waiver === null ? name : `${waiverWords[waiver.by]}: ${name}`;
}

/** One line for each label, with the description of its first finding. */
export function findingTexts(findings: readonly JudgedFinding[]): string[] {
  const labels = findings.map(findingLabel);
  return findings.flatMap(({ description }, index) => {
    const label = labels[index] ?? '';
    return labels.indexOf(label) === index ? `${label}  ${description}` : [];
  });
}
