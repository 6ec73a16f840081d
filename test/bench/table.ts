/** One line of the bench's table: a figure of this very run, and what it should reach. */
export interface Row {
  readonly figure: string;
  readonly value: number;
  /** What it should reach; undefined where none is set. */
  readonly goal: number | undefined;
  /** Whether more is better, or less. */
  readonly better: 'more' | 'less';
  readonly unit: string;
  /** What the figure is made of, in absolute terms of this machine. */
  readonly detail: string;
}

export function median(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[Math.floor(sorted.length / 2)] as number;
}

/** So wide is each column but the last, in characters. */
const widths = [72, 8, 6, 22, 6] as const;

export const heading = line(['figure', 'value', 'goal', 'unit', '', 'in this run']);

/** One row as text; one that misses its goal says so. Some take minutes: each is printed when it is there. */
export function rowText({ figure, value, goal, better, unit, detail }: Row): string {
  if (goal === undefined) return line([figure, value.toFixed(2), '', unit, '', detail]);
  const isMet = better === 'more' ? value >= goal : value <= goal;
  const asked = `${better === 'more' ? '≥' : '≤'} ${goal}`;
  return line([figure, value.toFixed(2), asked, unit, isMet ? 'met' : 'MISSED', detail]);
}

function line(cells: readonly string[]): string {
  return cells.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join('  ');
}
