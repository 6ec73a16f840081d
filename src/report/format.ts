/** Numbers and colours. Independent of the locale, so that output is the same everywhere. */

import { Chalk } from 'chalk';

/** `1234567` as `1,234,567`. Integers only. */
export function formatCount(count: number): string {
  return String(count).replace(/\B(?=(\d{3})+$)/g, ',');
}

/** Formats with at most one decimal, and with none for 100 or more: `4`, `12.5`, `1,235`. */
export function formatAverage(average: number): string {
  return average < 100 ? String(Math.round(average * 10) / 10) : formatCount(Math.round(average));
}

/** `3` and `packet` as `3 packets`. */
export function pluralize(count: number, noun: string, plural = `${noun}s`): string {
  return `${formatCount(count)} ${count === 1 ? noun : plural}`;
}

const timeUnits = [
  { name: 's', us: 1_000_000 },
  { name: 'ms', us: 1_000 },
  { name: 'us', us: 1 },
] as const;

/** Rounds to three significant digits, in the largest unit that gives at least 1: `2.1ms`, `412ms`, `12s`. */
export function shortDuration(us: number): string {
  const precisionUs = us < 1_000 ? 1 : 10 ** (String(Math.round(us)).length - 3);
  const rounded = Math.round(us / precisionUs) * precisionUs;
  const unit = timeUnits.find((one) => rounded >= one.us) ?? timeUnits[2];
  const value = rounded / unit.us;
  return `${value >= 1_000 ? formatCount(Math.round(value)) : String(value)}${unit.name}`;
}

/** Virtual time with all digits, so that times align in a column: `1.204310s`. */
export function formatTimestamp(atUs: number): string {
  const seconds = Math.floor(atUs / 1_000_000);
  return `${formatCount(seconds)}.${String(atUs % 1_000_000).padStart(6, '0')}s`;
}

/** Colours by meaning. Without colours, each function returns its text unchanged. */
export interface Colors {
  /** For results that are as expected. */
  good(text: string): string;
  /** For failures. */
  bad(text: string): string;
  /** Faults and warnings. */
  warn(text: string): string;
  /** Names and headings. */
  strong(text: string): string;
  /** Details. */
  faint(text: string): string;
  /** Gives each node in a log its own colour. */
  ofNode(nth: number, text: string): string;
}

/** `level` as chalk defines it: 0 is no colour, 3 is all colours. */
export function colorsAt(level: 0 | 1 | 2 | 3): Colors {
  const chalk = new Chalk({ level });
  return {
    good: (text) => chalk.green(text),
    bad: (text) => chalk.red(text),
    warn: (text) => chalk.yellow(text),
    strong: (text) => chalk.bold(text),
    faint: (text) => chalk.dim(text),
    ofNode: (nth, text) => chalk[nodeColors[nth % nodeColors.length] ?? 'cyan'](text),
  };
}

/** Excludes red and yellow, which are reserved for violations and faults. */
const nodeColors = ['cyan', 'green', 'magenta', 'blue', 'cyanBright', 'greenBright', 'magentaBright'] as const;

/** For an estimate: `40s`, `12 minutes`. */
export function roughTime(seconds: number): string {
  return seconds < 90 ? `${seconds}s` : `${formatCount(Math.round(seconds / 60))} minutes`;
}
