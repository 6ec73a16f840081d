/** Programs of somebody who has tutti installed, where worker threads are to be had. */
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { explore } from '../../src/api/index.ts';
import { protocolTemplate, scenarioTemplate } from '../../src/cli/commands/init.ts';
import { temporaryFolder } from '../support/temporary-folder.ts';
import { project, runProgram } from '../support/user-project.ts';

const program = `
import { explore, loadProtocol, loadScenario } from 'tutti';
const protocol = loadProtocol(new URL('./echo-room.ts', import.meta.url));
const lossy = loadScenario('tutti.yaml', { protocol, set: ['network.loss=1%'] });
const steady = { summary: 'Six people talk.', protocol: 'chat-server', topology: { clients: 6 }, workload: { broadcasts: 10 } };
const told = [];
for (const workers of [0, 2]) {
  const { report, failures, runsWithoutResult, verdict } = await explore([lossy, steady], { seeds: 3, workers });
  const runs = report.map(({ runs }) => runs.map(({ seed, digest, notes }) => [seed, digest, notes]));
  told.push({ runs, verdict, runsWithoutResult, checks: report.map(({ selfChecks }) => selfChecks) });
  told.at(-1).failures = failures;
}
console.log(JSON.stringify(told));
`;

describe.concurrent('a program', () => {
  it('finds the same with any number of workers', async ({ expect, onTestFinished }) => {
    const files = { 'echo-room.ts': protocolTemplate, 'tutti.yaml': scenarioTemplate, 'explores.mjs': program };
    const folder = project(files, onTestFinished);
    const [here, threads] = JSON.parse(await runProgram(folder, 'explores.mjs'));
    expect(threads).toEqual(here);
    expect(here).toMatchObject({
      verdict: 'failed',
      runsWithoutResult: [],
      checks: [[{ seed: '1' }], [{ seed: '1' }]],
    });
    expect(here.runs.map(({ length }: { length: number }) => length)).toEqual([3, 3]);
    expect(here.failures[0]).toMatchObject({ protocol: 'echo-room.ts', violation: { kind: 'stuck' } });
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
