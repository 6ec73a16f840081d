/** A race of two sends exposes these windows with the smallest sample of steps, as an expensive system gets it. */
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { prepareScenario } from '../../../src/api/inputs.ts';
import { explainableRun } from '../../../src/search/load/explainable-run.ts';
import { planOf } from '../../../src/search/load/generated.ts';

const file = fileURLToPath(new URL('outbox/tutti.yaml', import.meta.url));
const planned = planOf(prepareScenario(file, {})).caseOf(['races/send-c1/send-c2'], '1');
const tests = planned.tests.map(({ name, phases }) => ({
  name,
  phases: phases.map((phase) => (phase.race ? { ...phase, race: { ...phase.race, sample: 2 } } : phase)),
}));

function run(...settings: string[]) {
  const system = prepareScenario(file, { set: settings.map((setting) => `programs.${setting}`) });
  return explainableRun({ system, case: { ...planned, tests } }).result;
}

it.each([
  ['late-commit', 'db.env.UNLOGGED=yes'],
  ['late-commit', 'client.env.ENCODED=yes'],
  ['between-turns', 'db.env.ENGINE=immediate'],
  ['between-turns', 'db.env.ENGINE=three-immediates'],
  ['between-turns', 'db.env.ENGINE=timer'],
])('exposes %s with %s, and passes without the mistake', (mistake, setting) => {
  const { findings } = run(setting, `db.env.MISTAKE=${mistake}`);
  expect(findings[0]).toMatchObject({ kind: expect.stringMatching(/^(lost|not-delivered)$/), faults: [] });
  expect(run(setting)).toMatchObject({ verdict: 'passed', findings: [] });
});
