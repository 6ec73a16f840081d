/** How a user gets from a failing seed to its file, and from there to its replay. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { tutti } from '../support/command.ts';
import { parseReport, scenarioOf } from '../support/json-report.ts';
import { temporaryFolder } from '../support/temporary-folder.ts';

const lossy = `
summary: A few words.
protocol: newsfeed
topology: { clients: 2, rooms: 1 }
workload: { broadcasts: 4, every: 5ms }
network: { loss: 40% }
`;

it('leads from a seed to a file, and from there to the same failure', async () => {
  const folder = temporaryFolder({ 'lossy.yaml': lossy });
  const run = await tutti(folder, ['run', 'lossy.yaml', '--seed', '3']);
  const [, file = ''] = /npx tutti shrink (failures\/\S+\.json)$/m.exec(run.out) ?? [];
  expect((await tutti(folder, ['replay', file])).out).toMatch(
    /^✗ {2}failed {2}reproduced {2}lossy {2}newsfeed {2}seed 3\n/,
  );

  const { code, out } = await tutti(folder, ['run', 'lossy.yaml', '-n', '3', '--json']);
  const { suite, entries } = scenarioOf(parseReport(out));
  expect(code).toBe(1);
  expect(suite).toMatchObject({ name: 'lossy', protocol: 'newsfeed' });
  expect(existsSync(join(folder, entries[0]?.file ?? 'none'))).toBe(true);
});

it('replay and shrink take a scenario with a seed', async () => {
  const folder = temporaryFolder({ 'lossy.yaml': lossy, 'calm.yaml': lossy.replace('40%', '0%') });
  const passed = await tutti(folder, ['replay', 'calm.yaml:3']);
  expect(passed).toMatchObject({ code: 0, out: expect.stringMatching(/^✓ {2}passed {2}.*seed 3\n/) });
  for (const command of ['replay', 'shrink']) {
    const { code, out } = await tutti(folder, [command, 'lossy.yaml:3']);
    expect(code).toBe(command === 'replay' ? 1 : 0);
    expect(out).toMatch(/^ {2}repeat +npx tutti \w+ failures\/lossy-[a-z-]+-network-3(-shrunk)?\.json$/m);
  }
});

it('run writes the failure and the page to --out', async () => {
  const folder = temporaryFolder({ 'lossy.yaml': lossy });
  const { code, out } = await tutti(folder, ['run', 'lossy.yaml', '--seed', '3', '--reporter', 'html', '--out', 'o']);
  const [failure, ...others] = readdirSync(join(folder, 'o')).sort();
  expect([code, others.at(-1)]).toEqual([1, 'report.html']);
  expect(out).toContain(`npx tutti shrink o/${failure}`);
});

it('replay of a seed that reaches a limit is no pass', async () => {
  const folder = temporaryFolder({ 'short.yaml': '{ protocol: chat-server, limits: { events: 60 } }' });
  const { code, out } = await tutti(folder, ['replay', 'short.yaml:3']);
  expect([code, out]).toEqual([3, expect.stringMatching(/inconclusive .*seed 3.*raise `limits.events`/s)]);
});
