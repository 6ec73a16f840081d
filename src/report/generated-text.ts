/** Prints the case that `chaos` has generated for a seed or a test. */

import { printCase } from '../scenario/case-data.ts';
import type { Case } from '../scenario/index.ts';

const shownSections = [
  'topology',
  'settings',
  'network',
  'disk',
  'clocks',
  'workload',
  'operations',
  'faults',
  'tests',
];

/** The main sections of the case, with a line for each action and each phase. */
export function generatedLines(given: Case): readonly string[] {
  const printed = printCase(given);
  return shownSections.flatMap((key) => (key in printed ? linesOf(key, printed[key]) : []));
}

function linesOf(key: string, value: unknown): readonly string[] {
  if (!Array.isArray(value)) return [`${key}: ${flowYaml(value)}`];
  return [`${key}:`, ...value.map((entry) => `  - ${flowYaml(entry)}`)];
}

function flowYaml(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(flowYaml).join(', ')}]`;
  if (typeof value !== 'object' || value === null) return String(value);
  const entries = Object.entries(value).map(([key, item]) => `${key}: ${flowYaml(item)}`);
  return `{ ${entries.join(', ')} }`;
}
