/** The examples that run unchanged npm packages. They need `npm run fixtures`. */
import { describe, expect, it } from 'vitest';
import { loadScenario, simulate } from '../../../src/api/index.ts';
import { shippedFile } from '../../support/shipped.ts';

const seeds = (length: number) => Array.from({ length }, (_, index) => index + 1);

function runsOf(name: string, count: number, mutant?: string) {
  const scenario = loadScenario(shippedFile(name));
  return seeds(count).map((seed) => simulate(scenario, { seed, mutant }));
}

describe.each(['yjs', 'gossip', 'liferaft'])('the example %s', (name) => {
  it('passes', () => {
    for (const run of runsOf(name, 3)) expect(run).toMatchObject({ verdict: 'passed', findings: [] });
  });

  it('repeats a run after other runs have used its package', () => {
    const digests = () => runsOf(name, 2).map(({ digest }) => digest);
    expect(digests()).toEqual(digests());
  });
});

it.each([
  ['yjs', 'never-syncs'],
  ['gossip', 'does-not-relay'],
])('the example %s fails with the mutant %s', (name, mutant) => {
  const findings = runsOf(name, 2, mutant).flatMap((run) => run.findings);
  expect(findings).toContainEqual(expect.objectContaining({ property: 'all-or-nothing' }));
});

it('the peers of liferaft deliver different messages after a partition, and only then', () => {
  const file = shippedFile('liferaft-diverges');
  expect(simulate(file)).toMatchObject({ verdict: 'passed', unmet: [] });
  expect(simulate(file, { set: ['faults=[]', 'expect=passed'] }).findings).toEqual([]);
});
