/** A planted bug that needs a command and a fault: a compaction that rewrites the log in place. */
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { simulate } from '../../../src/api/index.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const program = (name: string, traits: string) => ({
  run: resolve(`test/fixtures/clients/${name}.mjs`),
  env: { TRAITS: traits },
});

function scenarioOf(traits: string, keys: object = {}, commands: object = { compact: 'request' }): string {
  const programs = {
    server: { ...program('server', traits), commands },
    client: { ...program('client', 'retry'), role: 'client', count: 2, after: ['server'], reliable: true },
  };
  const scenario = { programs, chaos: ['crashes'], workload: { size: '0B..100B' }, heal: { within: '20s' }, ...keys };
  return join(temporaryFolder({ 'tutti.yaml': JSON.stringify(scenario) }), 'tutti.yaml');
}

it('chaos finds a compaction that a crash must interrupt', () => {
  const broken = scenarioOf('compacts in-place');
  const seeds = Array.from({ length: 40 }, (_, nth) => nth + 1);
  const seed = seeds.find((each) => simulate(broken, { seed: each }).verdict === 'violated');
  expect(seed).toBeDefined();
  const controls = [
    scenarioOf('compacts'),
    scenarioOf('compacts in-place', {}, {}),
    scenarioOf('compacts in-place', { chaos: [] }),
  ];
  expect(controls.map((file) => simulate(file, { seed }).verdict)).toEqual(['held', 'held', 'held']);
});

it('a line needs exec', () => {
  expect(() => simulate(scenarioOf('compacts', {}, { compact: 'sync' }))).toThrow('needs exec');
});
