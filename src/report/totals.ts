/** Combines the figures of several runs: sums, the worst run, and groups of crashes. It formats nothing. */

import { getOrCreate } from '../base/maps.ts';
import type { RunResult } from '../run/index.ts';

export function sumOf(runs: readonly RunResult[], countOf: (run: RunResult) => number): number {
  return runs.reduce((total, run) => total + countOf(run), 0);
}

export function sumCounts(maps: readonly ReadonlyMap<string, number>[]): ReadonlyMap<string, number> {
  const total = new Map<string, number>();
  for (const counts of maps) {
    for (const [name, count] of counts) total.set(name, (total.get(name) ?? 0) + count);
  }
  return new Map([...total].sort(([a], [b]) => (a < b ? -1 : 1)));
}

export function uniqueTexts(texts: readonly string[]): string[] {
  return [...new Set(texts)];
}

export function worstOf(runs: readonly RunResult[], timeOf: (run: RunResult) => number): RunResult {
  return runs.reduce((worst, each) => (timeOf(each) > timeOf(worst) ? each : worst));
}

/** The coverage points that no run has reached. */
export function unreachedPoints(runs: readonly RunResult[]): string[] {
  const isUnreached = (name: string) => runs.every(({ sometimes }) => !sometimes.has(name));
  return runs[0]?.unreachedCoveragePoints.filter(isUnreached) ?? [];
}

interface CrashGroup {
  readonly program: string;
  readonly reason: string;
  readonly runs: Set<RunResult>;
}

/** Groups the crashes of programs by error, most common first. Errors that differ only in numbers form one group. */
export function crashGroups(runs: readonly RunResult[]): CrashGroup[] {
  const byPattern = new Map<string, CrashGroup>();
  for (const run of runs) {
    for (const { program, reason } of run.crashes) {
      const pattern = `${program}\n${reason}`.replace(/\d+/g, '#');
      getOrCreate(byPattern, pattern, () => ({ program, reason, runs: new Set<RunResult>() })).runs.add(run);
    }
  }
  return [...byPattern.values()].sort((one, other) => other.runs.size - one.runs.size);
}
