import { expect, it } from 'vitest';
import { chaosChat } from '../../support/fixture-chat.ts';
import { parseReport, scenarioOf } from '../../support/json-report.ts';
import { tuttiIn } from '../../support/scenario-folder.ts';

it('explore finds that a chat in memory survives no crash, and the failure replays', async () => {
  const folder = chaosChat('memory', { chaos: ['crashes'], heal: { within: '20s' }, workload: { size: '40B' } });
  const words = ['explore', 'chat.yaml', '--test', 'single-messages', '--workers', '1', '--no-shrink', '--json'];
  const search = await tuttiIn(folder, words);
  const { tests, entries } = scenarioOf(parseReport(search.out));
  expect(search.code).toBe(1);
  expect(search.err).toMatch(/^ {2}✗ lost after crashes /m);
  expect(tests.find(({ name }) => name === 'single-messages')?.verdict).toBe('passed');
  const file = entries.find(({ name }) => name === 'lost after crashes')?.file ?? '';

  expect(await tuttiIn(folder, ['replay', file])).toMatchObject({
    code: 1,
    out: expect.stringContaining('reproduced'),
  });
});
