/** How a user gets from a failing seed to its file, and from there to its replay. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parseReport, scenarioOf } from '../../support/json-report.ts';
import { tuttiIn } from '../../support/scenario-folder.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const lossy = `
summary: A few words.
protocol: newsfeed
topology: { clients: 2, rooms: 1 }
workload: { broadcasts: 4, every: 5ms }
network: { loss: 40% }
`;

async function replayJson(folder: string, given: string) {
  return JSON.parse((await tuttiIn(folder, ['replay', given, '--json'])).out);
}

it('leads from a seed to a file, and from there to the same failure', async () => {
  const folder = temporaryFolder({ 'lossy.yaml': lossy });
  const run = await tuttiIn(folder, ['run', 'lossy.yaml', '--seed', '3']);
  const [file = ''] = /failures\/\S+\.json/.exec(run.out) ?? [];
  expect(await replayJson(folder, file)).toMatchObject({ answer: 'occurs', scenario: 'lossy', seed: '3' });

  const { code, out } = await tuttiIn(folder, ['run', 'lossy.yaml', '-n', '3', '--json']);
  const { suite, entries } = scenarioOf(parseReport(out));
  expect(code).toBe(1);
  expect(suite).toMatchObject({ name: 'lossy', protocol: 'newsfeed' });
  expect(existsSync(join(folder, entries[0]?.file ?? 'none'))).toBe(true);
});

it('replay takes a scenario with a seed', async () => {
  const folder = temporaryFolder({ 'lossy.yaml': lossy, 'calm.yaml': lossy.replace('40%', '0%') });
  expect(await replayJson(folder, 'calm.yaml:3')).toMatchObject({ exitCode: 0, seed: '3' });
  const { exitCode, file } = await replayJson(folder, 'lossy.yaml:3');
  expect([exitCode, file]).toEqual([1, expect.stringMatching(/^failures.lossy-[a-z-]+-network-3\.json$/)]);
  const shrunk = JSON.parse((await tuttiIn(folder, ['replay', 'lossy.yaml:3', '--shrink', '--json'])).out);
  expect(shrunk).toMatchObject({ exitCode: 0, out: file.replace('.json', '-shrunk.json') });
});

it('replay takes --seed, but not for a failure file', async () => {
  const folder = temporaryFolder({ 'tutti.yaml': lossy });
  const { seed, file } = JSON.parse((await tuttiIn(folder, ['replay', '--seed', '3', '--json'])).out);
  expect(seed).toBe('3');
  expect((await tuttiIn(folder, ['replay', file, '--seed', '4'])).err).toContain('has its own seed');
});

it('run writes the failure and the page to --out', async () => {
  const folder = temporaryFolder({ 'lossy.yaml': lossy });
  const { code, out } = await tuttiIn(folder, ['run', 'lossy.yaml', '--seed', '3', '--reporter', 'html', '--out', 'o']);
  const [failure, ...others] = readdirSync(join(folder, 'o')).sort();
  expect([code, others.at(-1)]).toEqual([1, 'report.html']);
  expect(out).toContain(`o/${failure}`);
});

it('replay of a seed that reaches a limit is no pass', async () => {
  const folder = temporaryFolder({ 'short.yaml': '{ protocol: chat-server, limits: { events: 60 } }' });
  expect(await replayJson(folder, 'short.yaml:3')).toMatchObject({ exitCode: 3, questions: [{ kind: 'limit' }] });
});
