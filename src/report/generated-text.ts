/** Prints the scenario that `chaos` generated for a seed. */

import type { RunResult } from '../run/index.ts';

const generatedSections = [
  'topology',
  'settings',
  'network',
  'disk',
  'clocks',
  'workload',
  'phases',
  'operations',
  'faults',
];

/** The main sections of a scenario that `chaos` generated, as YAML. */
export function generatedLines(scenario: NonNullable<RunResult['generatedScenario']>): string[] {
  return generatedSections.flatMap((key) => {
    const value = key === 'workload' ? generatedWorkload(scenario[key]) : scenario[key];
    if (value === undefined) return [];
    // Omit `at-least`, because every fault of a random run has `at-least: 0` (the fault need not happen).
    if (Array.isArray(value))
      return [`${key}:`, ...value.map(({ 'at-least': _, ...entry }) => `  - ${flowYaml(entry)}`)];
    return `${key}: ${flowYaml(value)}`;
  });
}

/**
 * Leaves out two keys that only switch a default off: `rejected: 100%` (no limit on rejected messages) and `broadcasts:
 * 0` (no random messages).
 */
function generatedWorkload(workload: unknown = {}): object | undefined {
  const isOff = (key: string, value: unknown) =>
    (key === 'rejected' && value === '100%') || (key === 'broadcasts' && value === 0);
  const entries = Object.entries(workload as object).filter(([key, value]) => !isOff(key, value));
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

function flowYaml(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(flowYaml).join(', ')}]`;
  if (typeof value !== 'object' || value === null) return String(value);
  const entries = Object.entries(value).map(([key, item]) => `${key}: ${flowYaml(item)}`);
  return `{ ${entries.join(', ')} }`;
}
