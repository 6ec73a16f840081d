import { expect, it } from 'vitest';
import { defaultModel } from '../../../src/contract/model.ts';
import { replay } from '../../../src/failures/replay.ts';
import { Deadline } from '../../../src/harness/deadline.ts';
import { prepare } from '../../../src/harness/prepare.ts';
import { merge } from '../../../src/judge/index.ts';
import { exhaustiveText } from '../../../src/report/exhaustive-text.ts';
import { colorsAt } from '../../../src/report/format.ts';
import { searchExhaustively } from '../../../src/search/search-exhaustively.ts';

it('does not say that everything passes with fewer deviations if a worker died', async () => {
  const text = `{ summary: One word., protocol: chat-server, mutant: ack-before-sync,
    topology: { clients: 1, rooms: 1 }, workload: { broadcasts: 1 } }`;
  const prepared = prepare({ file: 'a.yaml', text });
  if ('errors' in prepared) throw new Error(prepared.errors[0]?.message);
  const ignore = () => undefined;
  const search = { deviations: 1, workers: 0 };
  const result = await searchExhaustively(prepared, {
    ...search,
    toolVersion: 'tutti',
    heartbeatTimeoutMs: 120_000,
    deadline: new Deadline(),
    onOutput: ignore,
    onProgress: ignore,
  });
  const found = result.found.map((each) => ({ replay: replay(each.failure, each.prepared), file: 'a.json' }));
  const report = {
    model: defaultModel,
    ...search,
    scenario: 'a',
    protocol: 'chat-server',
    mutant: null,
    notes: [],
    found,
    wallMs: 1,
  };
  const textWith = (workerDeaths: readonly string[]) =>
    exhaustiveText(
      { ...report, ...merge(...found.map(({ replay }) => replay)), result: { ...result, workerDeaths } },
      colorsAt(0),
      {
        command: 'explore',
        file: 'a.yaml',
      },
    );
  expect(textWith([])).toContain('everything passes');
  expect(textWith(['out of memory'])).not.toContain('everything passes');
  expect(textWith(['out of memory'])).toContain('a worker died');
});
