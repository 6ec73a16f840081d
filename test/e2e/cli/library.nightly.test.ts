/** Programs of somebody who has tutti installed, where worker threads are to be had. */
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { explore } from '../../../src/api/index.ts';
import { protocolTemplate, scenarioTemplate } from '../../../src/cli/commands/init.ts';
import { fixedStarter } from '../../support/starter.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { project, runProgram } from '../../support/user-project.ts';

const program = `
import { explore, loadProtocol, loadScenario } from 'tutti';
const protocol = loadProtocol(new URL('./echo-room.ts', import.meta.url));
const lossy = loadScenario('tutti.yaml', { protocol, set: ['network.loss=1%'] });
const steady = { summary: 'Six people talk.', protocol: 'chat-server', topology: { clients: 6 }, workload: { broadcasts: 10 } };
const told = [];
for (const workers of [0, 2]) {
  const { report, failures, verdict } = await explore([lossy, steady], { seeds: 3, workers });
  const scenarios = report.scenarios.map(({ unfinished, counters: { measured, ...counters } }) => {
    return { unfinished, counters, isChecked: measured.repeatedRuns > 0 };
  });
  told.push({ scenarios, verdict, failures });
}
console.log(JSON.stringify(told));
`;

describe.concurrent('a program', () => {
  it('finds the same with any number of workers', async ({ expect, onTestFinished }) => {
    const files = { ...fixedStarter, 'explores.mjs': program };
    const folder = project(files, onTestFinished);
    const [here, threads] = JSON.parse(await runProgram(folder, 'explores.mjs'));
    expect(threads).toEqual(here);
    const scenario = { unfinished: [], counters: { runs: 3 }, isChecked: true };
    expect(here).toMatchObject({ verdict: 'failed', scenarios: [scenario, scenario] });
    expect(here.failures[0]).toMatchObject({ protocol: 'echo-room.ts', finding: { kind: 'unresolved' } });
  });
});

it.each([0, 1])('explore() loads the protocol file that a scenario names, with %i worker threads', async (workers) => {
  const folder = temporaryFolder({ 'echo-room.ts': protocolTemplate, 'tutti.yaml': scenarioTemplate });
  const { verdict, report } = await explore(join(folder, 'tutti.yaml'), { seeds: [1], workers });
  expect({ verdict, protocol: report.scenarios[0]?.suite.protocol }).toEqual({
    verdict: 'passed',
    protocol: 'echo-room',
  });
});
