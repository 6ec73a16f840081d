/**
 * Each folder of `fixtures/stored` was written by the build of the commit that names it. Never record them again: users
 * have files like these.
 */
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { failureText, readFailure } from '../../../src/search/failures/file-text.ts';
import { tuttiIn } from '../../support/scenario-folder.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const fixtures = 'test/support/fixtures/stored';

/** Includes the upgrade step of the changelog for scenarios. */
function project(build: string) {
  const folder = temporaryFolder({ '.git/HEAD': '' });
  cpSync(join(fixtures, build), folder, { recursive: true });
  for (const name of ['server.mjs', 'client.mjs']) cpSync(`test/support/fixtures/format-9/${name}`, join(folder, name));
  const read = (file: string) => readFileSync(join(folder, file), 'utf8');
  const edit = (file: string, from: string, to: string) =>
    writeFileSync(join(folder, file), read(file).replace(from, to));
  for (const file of ['named.yaml', 'fixed-protocol.yaml']) edit(file, 'protocol: rooms', 'protocol: raft-chat');
  const command = (...words: string[]) => tuttiIn(folder, words);
  const json = async (...words: string[]) => JSON.parse((await command(...words, '--json')).out);
  /** Runs the command that the build has printed for the file. */
  const replay = (file: string, ...words: string[]) =>
    json('replay', file, ...(JSON.parse(read(file)).set ?? []).flatMap((each: string) => ['--set', each]), ...words);
  return { folder, read, edit, command, json, replay };
}

const service = 'failures/service-lost-power-loss.json';
const unedited = { changed: 'environment', isCodeChanged: false, editedKeys: [], unusedKeys: [] };

interface StoredRun {
  readonly finding: { readonly explanation?: Readonly<Record<string, string>>; readonly notes?: readonly string[] };
  readonly found?: StoredRun;
}

function withNotes({ finding: { explanation, ...finding }, found, ...run }: StoredRun): object {
  const notes = [explanation?.headline, explanation?.text, explanation?.fix, ...(finding.notes ?? [])].filter(Boolean);
  const noted = { ...finding, ...(notes.length > 0 && { notes }) };
  return { ...run, finding: noted, ...(found && { found: withNotes(found) }) };
}

describe.each(readdirSync(fixtures))('the files of %s', (build) => {
  const filesIn = (folder: string) => readdirSync(join(fixtures, build, folder)).map((name) => `${folder}/${name}`);

  it.each([...filesIn('failures'), ...filesIn('regressions')])('%s keeps each field', (name) => {
    const { folder, read } = project(build);
    const file = join(folder, name);
    const failure = readFailure(read(name), file);
    if (!('case' in failure)) expect.unreachable(failure.message);
    const renamed = read(name).replace('"protocol": "rooms"', '"protocol": "raft-chat"').replace('/room-', '/raft-');
    expect(JSON.parse(failureText(failure, file))).toMatchObject(withNotes(JSON.parse(renamed)));
  });

  it.each(filesIn('failures'))('%s replays to its finding, and claims no edit', async (file) => {
    const { read, replay } = project(build);
    const { finding, found } = JSON.parse(read(file));
    const occurs = { answer: 'occurs', changes: unedited, replayed: { finding: { key: finding.key } } };
    expect(await replay(file)).toMatchObject(occurs);
    if (found !== undefined) expect(await replay(file, '--found')).toMatchObject(occurs);
  });

  it('the regressions pass, and fail when their bugs are back', async () => {
    const { json, edit } = project(build);
    const replay = async () => (await json('replay', 'regressions', '--workers', '0')).files;
    const passed = { verdict: 'passed', changes: { editedKeys: [], unusedKeys: [] } };
    for (const file of filesIn('regressions')) expect(await json('replay', file)).toMatchObject(passed);
    edit('fixed-protocol.yaml', 'topology', 'mutant: ack-before-sync\ntopology');
    edit('fixed-service.yaml', 'restart: 1s', 'restart: 1s, env: { BUG: sync }');
    expect(await replay()).toMatchObject([{ answer: 'occurs' }, { answer: 'occurs' }]);
  });

  it('a shard is refused as one of another build', async () => {
    const { code, err } = await project(build).command('merge', 'shards');
    expect([code, err]).toEqual([2, expect.stringMatching(/was written by another (build|version) of tutti/)]);
  });
});

it.each([
  ['4aa8d6bbc', { editedKeys: ['topology.rooms'], unusedKeys: [] }],
  ['e9e72cf9d', { editedKeys: [], unusedKeys: ['topology.rooms'] }],
])('a file of %s says whether it uses a real edit of the rooms', async (build, changes) => {
  const { edit, replay } = project(build);
  edit('service.yaml', '[general]', '[general, random]');
  expect(await replay(service)).toMatchObject({ changes });
});

it('a race that needs the slower commit of the released channel-servers is inconclusive, and not fixed', async () => {
  const file = 'races/channels-power-loss+no-gap-repair-not-delivered-network+power-loss.json';
  expect(await project('c9aebca74').replay(file)).toMatchObject({ answer: 'cannot-run', changes: unedited });
});

it("an edit of a user's own protocol named rooms is a change of the system", async () => {
  const { edit, replay } = project('4aa8d6bbc');
  edit('rooms.mjs', ', host.id]', ']');
  const changes = { changed: 'system', isCodeChanged: true, editedKeys: [] };
  expect(await replay('failures/own-duplicated-no-fault.json')).toMatchObject({ answer: 'gone', changes });
});

it('shrinking moves the rooms of --set into the case', async () => {
  const { json, read, replay } = project('4aa8d6bbc');
  await replay('failures/feed-out-of-order-no-fault.json', '--shrink');
  const file = 'failures/feed-out-of-order-no-fault-shrunk.json';
  const ofLobby = { case: { topology: { rooms: [{ name: 'lobby' }] } } };
  expect(JSON.parse(read(file))).toMatchObject({ ...ofLobby, found: ofLobby });
  expect(await json('replay', file)).toMatchObject({ answer: 'occurs', changes: { changed: 'nothing' } });
});

it('keep writes the rooms into the case, so that no later scenario can weaken the regression', async () => {
  const { command, edit, read } = project('4aa8d6bbc');
  edit('rooms.mjs', ', host.id]', ']');
  await command('keep', 'failures/own-duplicated-no-fault.json');
  const { topology } = JSON.parse(read('regressions/own-duplicated-no-fault.json')).case;
  expect(topology).toEqual({ members: 'all', rooms: [{ name: 'general' }] });
});
