import type { RunResult, simulate } from '../../src/api/index.ts';
import { executePrepared } from '../../src/harness/prepare.ts';
import { neededFaults } from '../../src/judge/known.ts';

export type Simulated = ReturnType<typeof simulate>;

/** Of several classes, each finding keeps only those that control runs show it to need. */
export function withNeededFaults({ findings, prepared, schedule }: Simulated): RunResult['findings'] {
  if (findings.every(({ faults }) => faults.length < 2)) return findings;
  const { controls } = executePrepared(prepared, schedule);
  return findings.map((finding) => {
    const needed = neededFaults(finding, controls)!;
    return { ...finding, faults: needed === 'any' ? [] : needed };
  });
}
