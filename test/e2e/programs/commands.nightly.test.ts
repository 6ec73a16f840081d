/** A planted bug that needs a command and a fault: a compaction that rewrites the log in place. */

import { dirname, join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { explore, simulate } from '../../../src/api/index.ts';
import { prepareScenario } from '../../../src/api/inputs.ts';
import { operationsOf } from '../../../src/scenario/index.ts';
import { planOf } from '../../../src/search/load/generated.ts';
import { runExploration } from '../../support/exploration.ts';
import { reportOf } from '../../support/json-report.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const program = (name: string, traits: string) => ({
  run: resolve(`test/support/fixtures/clients/${name}.mjs`),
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

it('the plan finds a compaction that a crash must interrupt', async () => {
  const verdictOf = async (traits: string) => {
    const options = ['--test', 'crashes-during-a-command', '--workers', '0', '--no-shrink'];
    const { scenarios } = await reportOf(dirname(scenarioOf(traits)), 'explore', ...options);
    return scenarios[0]?.tests.at(-1)?.verdict;
  };
  expect([await verdictOf('compacts in-place'), await verdictOf('compacts')]).toEqual(['failed', 'passed']);
});

it('the plan gives each command twice', async () => {
  const prepared = prepareScenario(scenarioOf('compacts'), {});
  const plan = { regressions: [], scenarios: [{ input: prepared.input, prepared }] };
  const { scenarios } = await runExploration(plan, { seeds: 'default', tests: ['runs-commands'] });
  expect(scenarios[0]?.tests.at(-1)).toMatchObject({ name: 'runs-commands/server', verdict: 'passed' });
  const commands = operationsOf(planOf(prepared).caseOf(['runs-commands/server'], '1')).filter(
    ({ operation }) => operation.kind === 'command',
  );
  expect(commands).toMatchObject([{ operation: { name: 'compact' } }, { operation: { name: 'compact' } }]);
});

it('a test in which each command fails gets no tick', async () => {
  const { scenarios } = await explore(scenarioOf(''), {
    tests: ['runs-commands'],
  });
  expect(scenarios[0]?.tests.at(-1)).toMatchObject({ name: 'runs-commands/server', verdict: 'inconclusive' });
});

it('a line needs exec', () => {
  expect(() => simulate(scenarioOf('compacts', {}, { compact: 'sync' }))).toThrow('needs a program with exec');
});
