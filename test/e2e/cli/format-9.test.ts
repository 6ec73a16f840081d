/** tutti 0.1.0 wrote the files in `fixtures/format-9`. Never record them again: users have files like these. */
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { toolVersion } from '../../../src/base/installation/version.ts';
import { failureFormat } from '../../../src/search/failures/failure.ts';
import { tuttiIn } from '../../support/scenario-folder.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const fixtures = 'test/support/fixtures/format-9';

function project() {
  const folder = temporaryFolder({ '.git/HEAD': '' });
  cpSync(fixtures, folder, { recursive: true });
  const read = (file: string) => readFileSync(join(folder, file), 'utf8');
  return {
    folder,
    read,
    edit: (file: string, change: (text: string) => string) => writeFileSync(join(folder, file), change(read(file))),
    command: (...words: string[]) => tuttiIn(folder, words),
    json: async (...words: string[]) => JSON.parse((await tuttiIn(folder, [...words, '--json'])).out),
  };
}

/** It holds a step of Node's own modules, and their steps differ between versions. */
const race = 'race-not-delivered-no-fault.json';
const others = readdirSync(join(fixtures, 'failures')).filter((name) => name !== race);

it('a race of a Node that tutti no longer supports is inconclusive, and no command restores that Node', async () => {
  const { command, json } = project();
  const file = `failures/${race}`;
  for (const options of [[], ['--found']])
    expect(await json('replay', file, ...options)).toMatchObject({ answer: 'cannot-run', exitCode: 3 });
  const { out } = await command('replay', file);
  expect(out).toContain(`Node is ${process.version}, and was v20.20.2`);
  expect(out).toContain('explore the unfixed code');
  expect(out).not.toContain('Restore');
});

it('a race of another supported Node has the command that restores that Node', async () => {
  const { command, edit } = project();
  const file = `failures/${race}`;
  edit(file, (text) => text.replace('"v20.20.2"', '"v26.99.0"'));
  expect((await command('replay', file)).out).toContain(`npx --package node@26.99.0 tutti replay ${file}`);
});

it.each(others)('%s replays to its finding, shrunk and as found', async (name) => {
  const { json, read } = project();
  const file = `failures/${name}`;
  const { format, finding, found } = JSON.parse(read(file));
  expect(format).toBe(9);
  const occurs = { exitCode: 1, answer: 'occurs', replayed: { finding: { key: finding.key } } };
  expect(await json('replay', file)).toMatchObject(occurs);
  if (found !== undefined) expect(await json('replay', file, '--found')).toMatchObject(occurs);
});

it('a fault still happens if changed code moves its event just past the recorded heal', async () => {
  const { json, edit } = project();
  edit('client.mjs', (text) =>
    text.replace("(await call({ method: 'POST'", "Date.now();\n(await call({ method: 'POST'"),
  );
  expect(await json('replay', 'failures/stuck-stuck-crashes.json')).toMatchObject({ answer: 'occurs' });
});

it('the regressions pass, and fail when their bugs are back', async () => {
  const { json, edit } = project();
  const replay = async () => (await json('replay', 'regressions', '--workers', '0')).files;
  expect(await replay()).toMatchObject([{ verdict: 'passed' }, { verdict: 'passed' }]);
  edit('fixed-protocol.yaml', (text) => text.replace('chat-server', 'newsfeed'));
  edit('fixed-server.yaml', (text) => text.replace('restart: 1s', 'restart: 1s, env: { BUG: stuck }'));
  expect(await replay()).toMatchObject([{ answer: 'occurs' }, { answer: 'occurs' }]);
});

it('another run than the recorded one is non-determinism only in the present format', async () => {
  const { command, edit, json } = project();
  const file = 'failures/sync-lost-power-loss.json';
  // The version of Node is part of the recording.
  edit(file, (text) => text.replace(/"v\d+\.\d+\.\d+"/, `"${process.version}"`));
  edit(file, (text) => text.replace('"name": "lost"', '"name": "reverted"'));
  expect((await command('replay', file)).out).toContain(`this is ${toolVersion}, and was tutti 0.1.0`);
  edit(file, (text) => JSON.stringify({ ...JSON.parse(text), toolVersion }));
  expect((await command('replay', file)).out).toContain('an earlier build of tutti wrote the file');
  expect(await json('replay', file)).toMatchObject({ answer: 'cannot-run', changes: { changed: 'environment' } });
  edit(file, (text) => JSON.stringify({ ...JSON.parse(text), format: failureFormat }));
  expect(await json('replay', file)).toMatchObject({ answer: 'not-deterministic', exitCode: 4 });
});

it('accept takes the scope from a replay, and closes the file', async () => {
  const { command, json, read } = project();
  const file = 'failures/stuck-stuck-crashes.json';
  await command('accept', file, '--reason', 'later');
  expect(read('stuck.yaml')).toContain('{ finding: stuck, after: crashes, at: [server], served: none, reason: later }');
  expect(await json('replay', file)).toMatchObject({ answer: 'occurs', isKnown: true });
  const { files } = await json('replay', '--workers', '0');
  expect(files.filter(({ state }: { state: string }) => state === 'accepted')).toMatchObject([{ file }]);
});
