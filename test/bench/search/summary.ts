/** The benchmark's Markdown table, and the lines below it. */
import { median } from '../table.ts';

export interface Find {
  /** The CPU time until the finding was printed. */
  readonly seconds: number;
}

export type Outcome = Find | 'missed';

export interface Row {
  readonly name: string;
  readonly own: Outcome;
  /** The outcome of the checkout that `--against` names. */
  readonly other?: Outcome;
}

export function heading(isPaired: boolean): string {
  const ofOther = isPaired ? ['Other: printed after', 'Ratio'] : [];
  const titles = ['Bug', 'Printed after', ...ofOther];
  return `${tableLine(titles)}\n|---|${'--:|'.repeat(titles.length - 1)}`;
}

export function rowText({ name, own, other }: Row): string {
  const ofOther = other === undefined ? [] : [secondsText(secondsOf(other)), ratioText(ratioOf(own, other))];
  return tableLine([name, secondsText(secondsOf(own)), ...ofOther]);
}

export function summaryLines(rows: readonly Row[]): readonly string[] {
  if (rows.length === 0) return [];
  const ownLine = `This checkout: ${totalsOf(rows.map(({ own }) => own))}`;
  const others = rows.flatMap(({ other }) => other ?? []);
  if (others.length === 0) return [ownLine];
  const ratios = rows.flatMap(({ own, other }) => (other && ratioOf(own, other)) ?? []);
  const lost = rows.filter(({ own, other }) => own === 'missed' && other !== 'missed');
  return [
    ownLine,
    `Other checkout: ${totalsOf(others)}`,
    `Median ratio: ${ratioText(median(ratios))}`,
    `Lost: ${lost.map(({ name }) => name).join(', ') || 'none'}`,
  ];
}

/** A miss counts as infinitely slow, so that losing a slow bug cannot improve a median. */
function secondsOf(outcome: Outcome): number {
  return outcome === 'missed' ? Infinity : outcome.seconds;
}

function ratioOf(own: Outcome, other: Outcome): number | undefined {
  return own === 'missed' && other === 'missed' ? undefined : secondsOf(own) / secondsOf(other);
}

function totalsOf(outcomes: readonly Outcome[]): string {
  const finds = outcomes.filter((outcome) => outcome !== 'missed');
  const found = `${finds.length} of ${outcomes.length} found`;
  if (finds.length === 0) return found;
  return `${found}; median: ${secondsText(median(outcomes.map(secondsOf)))}`;
}

function ratioText(ratio: number | undefined): string {
  if (ratio === undefined) return '–';
  if (ratio === Infinity) return 'LOST';
  return ratio === 0 ? 'gained' : ratio.toFixed(2);
}

function secondsText(seconds: number): string {
  return seconds === Infinity ? 'missed' : `${seconds.toFixed(1)} s`;
}

function tableLine(cells: readonly string[]): string {
  return `| ${cells.join(' | ')} |`;
}
