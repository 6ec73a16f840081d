import { describe, expect, it } from 'vitest';
import { execute } from '../../../../src/run/execution.ts';
import { caseSchema, printCase } from '../../../../src/scenario/case-data.ts';
import type { Case } from '../../../../src/scenario/index.ts';
import { caseOfSeed } from '../../../../src/search/load/generated.ts';
import { partHashesOf } from '../../../../src/search/load/system-parts.ts';
import { maxFactorOf, scale, startOf } from '../../../../src/search/plan/transforms/scale.ts';
import { inlineScenario } from '../../../support/inline-scenario.ts';
import { run } from '../../../support/run.ts';
import { recordedCase, statedOptions } from '../../../support/run-options.ts';

const options = statedOptions(
  inlineScenario(`protocol: chat-server, topology: { clients: 3, rooms: 4 },
    workload: { from: 5s, broadcasts: 10, every: 10ms, rooms: even }, faults: [{ at: 5055ms, crash: server }]`),
);

function sendTimesUs(given: Case, { system } = options): readonly number[] {
  const { performedOperations } = execute({ ...options, system, case: given }).phases;
  return performedOperations.flatMap(({ atUs, operation }) =>
    operation.kind === 'broadcast' && !operation.isProbe ? atUs : [],
  );
}

describe('a workload that begins later', () => {
  it('runs the same from a file, also when its steps are recorded', () => {
    const { digest } = run(options);
    expect(sendTimesUs(options.case)[0]).toBe(5_010_000);
    for (const given of [options.case, recordedCase(options)])
      expect(run({ ...options, case: caseSchema.parse(printCase(given)) }).digest).toBe(digest);
  });

  it('is an edit of the workload, while the defaults keep the hash of stored files', () => {
    const hashWith = (keys: string) =>
      partHashesOf(inlineScenario(`protocol: chat-server, workload: { broadcasts: 20, ${keys} }`)).workload;
    expect(hashWith('from: 0s, rooms: first')).toBe('41e0269d');
    expect(new Set(['', 'from: 1s', 'rooms: even'].map(hashWith)).size).toBe(3);
  });

  it('keeps its fault in the middle when the case is stretched', () => {
    const scaled = scale(options.case, 4, 60_000_000);
    const timesUs = sendTimesUs(scaled);
    expect(timesUs).toHaveLength(40);
    expect(timesUs.filter((atUs) => atUs < startOf(scaled.faults[0]!))).toHaveLength(21);
  });

  it('is not stretched to an idle time beyond the longest absence', () => {
    expect(maxFactorOf(options.case, 60_000_000)).toBe(12);
  });

  it('begins later in the runs of a search too', () => {
    const system = inlineScenario('protocol: chat-server, chaos: everything, workload: { from: 5s }');
    for (let seed = 1; seed <= 6; seed++) {
      const [firstUs] = sendTimesUs(caseOfSeed(system, String(seed)), { ...options, system });
      expect(firstUs).toBeGreaterThanOrEqual(5_000_000);
    }
  });
});
