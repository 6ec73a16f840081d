import { join } from 'node:path';
import { expect, it } from 'vitest';
import { replay, shrink, simulate } from '../../../src/api/index.ts';
import { compile, describeLinux, expectSameOutput } from './compare.ts';

const seeds = [1, 2, 3, 4, 5, 6, 7, 8];

function scenarioOf(exec: string): string {
  const programs = { main: { exec } };
  const operations = [{ at: '10s', node: 'main', command: 'end' }];
  const text = JSON.stringify({ summary: 'Two threads.', programs, workload: { broadcasts: 0 }, operations });
  return join(compile('race.c', { files: { 'tutti.yaml': text } }), 'tutti.yaml');
}

describeLinux('preemption', ['gcc'], () => {
  it('finds a race between two locks far from any call, and shrinks it to the preemptions that it needs', () => {
    const scenario = scenarioOf('./main racy');
    const seed = seeds.find((each) => simulate(scenario, { seed: each }).verdict === 'failed');
    expect(seed).toBeDefined();
    const failure = shrink(simulate(scenario, { seed }));
    expect(failure.counterexample).toMatchObject({
      isMinimal: true,
      elements: expect.arrayContaining([
        expect.objectContaining({ description: expect.stringContaining('preempted'), resultWithout: 'passed' }),
      ]),
    });
    const replayed = replay(failure, { scenario });
    expect(replayed.result.digest).toBe(failure.digest);
    expect(JSON.stringify(replayed)).toMatch(/"thread \d+ \(teller\) is preempted .*? in (un)?lock\+0x/);
  });

  it('finds nothing under one lock, although other threads poll for that lock', () => {
    const scenario = scenarioOf('./main');
    for (const seed of seeds) expect(simulate(scenario, { seed }).findings).toEqual([]);
  });

  it('hides its single steps from the program', () => void expectSameOutput('single-steps.c', { seeds }));
});
