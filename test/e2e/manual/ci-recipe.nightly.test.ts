/** The commands of `ci.md`, for each kind of scenario. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { tutti } from '../../support/command.ts';
import { fixedStarter } from '../../support/starter.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { correctPrograms } from '../../support/user-project.ts';

const recipe = readFileSync('scenarios/manual/ci.md', 'utf8');
const smallChat = { protocol: 'chat-server', topology: { clients: 2, rooms: 1 }, workload: { broadcasts: 10 } };

const protocol = { 'tutti.yaml': JSON.stringify({ ...smallChat, chaos: ['crashes'] }) };
const programs = { 'tutti.yaml': JSON.stringify(correctPrograms) };

// Two shards of the smoke tests show as much as four of the whole search.
it.each([
  ['the project that init writes, without its race', fixedStarter, []],
  ['a protocol under chaos', protocol, ['--test', 'smoke']],
  ['programs under chaos', programs, ['--test', 'smoke']],
])('the shards and their merge pass for %s', async (_, files, options) => {
  const [explore = '', merge = ''] = [...recipe.matchAll(/- run: npx --no-install tutti (.*)$/gm)].map(
    ([, words]) => words,
  );
  const folder = temporaryFolder(files);
  for (const shard of ['1/2', '2/2']) {
    const words = explore.replace(/\$\{\{ matrix\.shard }}\/4/, shard).split(' ');
    expect(await tutti(folder, [...words, ...options])).toMatchObject({ code: 0 });
  }
  expect(await tutti(folder, merge.split(' '))).toMatchObject({ code: 0 });
});

it('the comparison with a base passes', async () => {
  const [, words = ''] = /^npx tutti (.* --base .*)$/m.exec(recipe) ?? [];
  const scenario = protocol['tutti.yaml'];
  const root = temporaryFolder({ 'change/tutti.yaml': scenario, 'base/tutti.yaml': scenario });
  expect(await tutti(join(root, 'change'), words.split(' '))).toMatchObject({ code: 0 });
});
