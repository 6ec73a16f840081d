import { mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { tutti } from '../../support/command.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

it.each([
  ['failures', []],
  ['new/out', ['--out', 'new/out']],
  ['old', ['--out', 'old']],
])('a program that lists its project does not see the output in %s', async (out, options) => {
  const folder = temporaryFolder({
    'package.json': '{}',
    'list.cjs': `require('node:net').createServer().listen(80);
      throw new Error(require('node:fs').readdirSync('.', { recursive: true }).join())`,
    'tutti.yaml': 'programs: { main: { run: ./list.cjs } }\nworkload: { broadcasts: 0 }',
  });
  mkdirSync(join(folder, 'old'));
  const run = await tutti(folder, ['run', 'tutti.yaml', ...options]);
  expect(run.out).toContain('list.cjs,old,package.json,tutti.yaml');
  const failure = readdirSync(join(folder, out)).find((name) => name.endsWith('.json'))!;
  const replay = await tutti(folder, ['replay', join(out, failure), '--trace', 'events.jsonl']);
  expect(replay.out).toContain('list.cjs,old,package.json,tutti.yaml');
  expect(replay.code).toBe(1);
});
