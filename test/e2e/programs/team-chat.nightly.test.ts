/** Broken twins of the shipped chat with an SDK. `examples.nightly.test.ts` shows that the chat itself passes. */

import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { tutti } from '../../support/command.ts';
import { parseReport, scenarioOf } from '../../support/json-report.ts';
import { inRotation } from '../../support/rotation.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

function run(file: string, ...options: string[]) {
  return tutti(temporaryFolder({}), ['run', resolve(file), ...options]);
}

it("finds the example's bug, and leaves the caches of clients out of the rows", async () => {
  const bug = ['--set', 'programs.server.env.BUG=catch-up'];
  const { out } = await run('scenarios/examples/node/team-chat.yaml', ...bug, '--json');
  const entry = scenarioOf(parseReport(out)).entries.find(({ key }) => key.name === 'diverged');
  expect(entry?.sentences[0]).toMatch(/c2 shows the original of \S+ but \S+ shows the deletion/);
  expect(entry?.steps.map(({ text }) => text).join()).not.toContain('-general.json');
});

it.each(
  inRotation(2, [
    ['deletion-not-saved', 'restarts+changes', 'deletion-missed'],
    ['download-restores', 'large-messages+changes', 'edit-reverted'],
  ]),
)('finds %s in %s', async (variant, test, check) => {
  const sets = ['server', 'client'].flatMap((name) => ['--set', `programs.${name}.env.VARIANT=${variant}`]);
  const { out } = await run('test/bench/bugs/changes/tutti.yaml', '--test', test, ...sets, '--json');
  expect(scenarioOf(parseReport(out)).entries.flatMap(({ checks }) => checks)).toContain(check);
});
