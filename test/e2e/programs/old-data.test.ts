/** The data of a client's `setup` is old when the first fault comes. Later data is not. */
import { cpSync } from 'node:fs';
import { expect, it } from 'vitest';
import { simulate } from '../../../src/api/index.ts';
import { describeLinux } from '../../fidelity/linux/compare.ts';
import { tuttiIn } from '../../support/scenario-folder.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const fixtures = 'test/support/fixtures/accounts';

function outcomeWith(...set: string[]) {
  const { verdict, findings } = simulate(`${fixtures}/tutti.yaml`, { set });
  return { verdict, kinds: findings.map(({ kind }) => kind) };
}

const passed = { verdict: 'passed', kinds: [] };

it.each([0, 60_000])('a power loss keeps accounts that the server writes after %i ms, without a sync', (bufferMs) => {
  expect(outcomeWith(`programs.server.env.BUFFER_MS=${bufferMs}`)).toEqual(passed);
});

it('a power loss takes accounts that are only in memory', () => {
  expect(outcomeWith('programs.server.env.BUFFER_MS=3600000').kinds).toContain('stuck');
});

it('a power loss takes unsynced messages', () => {
  expect(outcomeWith('programs.server.env.BUG=1').kinds).toContain('lost');
});

it('the idle time fits into a short run', () => {
  expect(outcomeWith('limits.virtual=1m')).toEqual(passed);
});

describeLinux('a Linux server', [], () => {
  const server = 'programs.server={ exec: node server.mjs, env: { BUFFER_MS: 60000 } }';

  it('keeps its accounts, and loses unsynced messages', () => {
    expect(outcomeWith(server)).toEqual(passed);
    expect(outcomeWith(server, 'programs.server.env.BUG=1').kinds).toContain('lost');
  });
});

it('a file of format 10, whose run had no idle time, replays to its finding', async () => {
  const folder = temporaryFolder({ '.git/HEAD': '' });
  cpSync(fixtures, folder, { recursive: true });
  const { out } = await tuttiIn(folder, ['replay', 'failures/late-loss-lost-power-loss.json', '--json']);
  expect(JSON.parse(out)).toMatchObject({ answer: 'occurs', changes: { changed: 'environment' } });
});
