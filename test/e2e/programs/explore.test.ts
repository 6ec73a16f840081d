import { expect, it } from 'vitest';
import { tutti } from '../../support/command.ts';
import { chaosChat } from '../../support/fixture-chat.ts';

it('explore finds that a chat in memory survives no crash, and the failure replays', async () => {
  const folder = chaosChat('memory', { chaos: ['crashes'], heal: { within: '20s' } });
  const search = await tutti(folder, [
    'explore',
    'chat.yaml',
    '--seeds',
    '3',
    '--workers',
    '1',
    '--no-shrink',
    '--json',
  ]);
  expect(search.code).toBe(1);
  const [withoutFaults, withCrashes] = JSON.parse(search.out).survival[0].rows;
  expect(withoutFaults.findings).toEqual([]);
  expect(withCrashes.findings).not.toEqual([]);

  const replay = await tutti(folder, ['replay', withCrashes.findings[0].file]);
  expect(replay).toMatchObject({ code: 1, out: expect.stringContaining('reproduced') });
});
