import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { protocolTemplate, scenarioTemplate } from '../../../src/cli/commands/init.ts';
import { tutti } from '../../support/command.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

it('the commands of the CI recipe run in the project that init writes', async () => {
  const recipe = readFileSync('scenarios/manual/ci.md', 'utf8');
  const [explore = '', merge = ''] = [...recipe.matchAll(/- run: npx tutti (.*)$/gm)].map(([, words]) => words);
  const folder = temporaryFolder({ 'echo-room.ts': protocolTemplate, 'tutti.yaml': scenarioTemplate });
  // Two shards show as much as four, and threads only make them slower.
  for (const shard of ['1', '2']) {
    const words = explore
      .replace(/\$\{\{ matrix\.shard }}/, shard)
      .replace('/4', '/2')
      .replace('10000', '2 --workers 0')
      .split(' ');
    expect(await tutti(folder, words)).toMatchObject({ code: 0 });
  }
  expect(await tutti(folder, merge.split(' '))).toMatchObject({ code: 0 });
});
