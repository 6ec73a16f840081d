import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { Checker } from '../../../../src/checker/index.ts';
import { execute } from '../../../../src/run/execution.ts';
import { scheduleOfSeed } from '../../../../src/simulator/random/index.ts';
import { inlineScenario } from '../../../support/inline-scenario.ts';

describe('the checker of a run', () => {
  it('is told about a sync after the disk reader has every change of it', () => {
    const heard: string[] = [];
    const settings = 'settings: { segmentBytes: 1024, snapshotBytes: 1024 }';
    const synced = vi.spyOn(Checker.prototype, 'synced').mockImplementation((node) => heard.push(`asked ${node}`));
    onTestFinished(() => synced.mockRestore());
    const options = inlineScenario(
      `protocol: rooms, topology: { replicas: 1, clients: 2 }, workload: { broadcasts: 30 }, ${settings}`,
    );
    execute(
      { ...options, schedule: scheduleOfSeed('1'), keepGoing: true },
      {
        onStart: ({ diskReaders }) => {
          for (const [node, reader] of diskReaders.entries()) {
            if (reader === undefined) continue;
            for (const method of ['changed', 'removed'] as const) {
              vi.spyOn(reader, method).mockImplementation(() => heard.push(`told ${node}`));
            }
          }
        },
      },
    );
    expect(heard.filter((what) => what === 'told 1').length).toBeGreaterThan(20);
    const unasked = heard.filter(
      (what, at) => what.startsWith('told') && heard[at + 1]?.split(' ')[1] !== what.split(' ')[1],
    );
    expect(unasked).toEqual([]);
    expect(heard.at(-1)).toMatch(/^asked/);
  });
});
