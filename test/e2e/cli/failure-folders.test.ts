/** A folder of failure files loses no run, and brings no code. */
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { loadFailure, replay } from '../../../src/api/index.ts';
import { tutti } from '../../support/command.ts';
import { parseReport, scenarioOf } from '../../support/json-report.ts';
import { isWindows } from '../../support/platform.ts';
import { tuttiIn } from '../../support/scenario-folder.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

/** It never retransmits, so it loses messages. */
const protocol = `
import { defineProtocol } from 'tutti/contract';
export default defineProtocol({
  name: 'once',
  model: { links: 'fair-loss', failures: 'crash-stop' },
  guarantees: { order: 'none', uniform: false, persisted: false },
  peer: (host) => ({
    broadcast(message) {
      host.deliver(message);
      for (const peer of host.others) host.send(peer, { kind: 'data', message });
    },
    receive: (_, { message }) => host.deliver(message),
  }),
});`;
const scenario = 'name: x\nprotocol: ./once.mjs\nnetwork: { loss: 40% }\nworkload: { broadcasts: 10 }\n';
const quickly = ['--workers', '0', '--no-shrink'];

function project(text = scenario) {
  const folder = temporaryFolder({ '.git/HEAD': '', 'tutti.yaml': text, 'once.mjs': protocol });
  const path = (file: string) => join(folder, file);
  return {
    folder,
    path,
    command: (...words: string[]) => tuttiIn(folder, words),
    read: (file: string) => readFileSync(path(file), 'utf8'),
    write(file: string, content: string | object) {
      mkdirSync(dirname(path(file)), { recursive: true });
      writeFileSync(path(file), typeof content === 'string' ? content : JSON.stringify(content));
    },
  };
}

describe('an announced file that a later entry covers', () => {
  /** A crash precedes the loss in about half of the runs. The search starts with such a run. */
  async function coveredSearch() {
    const made = project(`${scenario}faults: [{ every: 1us..400ms, until: 200ms, crash: c1, restart: never }]\n`);
    const runs = async (seed: number) => {
      const { out } = await made.command('run', '--seed', `${seed}`, '--json', '--out', 'tried');
      return scenarioOf(parseReport(out)).entries.map(({ name }) => name);
    };
    let seed = 1;
    while (seed < 20 && !(await runs(seed)).includes(covered.name)) seed++;
    return { ...made, search: ['explore', '--seed', `${seed}`, '--seeds', '12', ...quickly] };
  }
  const covered = {
    name: 'not delivered after network+crashes',
    file: 'failures/x-not-delivered-network+crashes.json',
  };

  it('stays, replays, and is listed in each report', async () => {
    const { command, read, path, search, folder } = await coveredSearch();
    const environment = { GITHUB_ACTIONS: 'true', GITHUB_STEP_SUMMARY: path('summary.md') };
    const { code, out } = await tuttiIn(folder, [...search, '--reporter', 'json,junit,html'], environment);
    expect(code).toBe(1);
    expect(scenarioOf(parseReport(read('failures/report.json'))).entries).toMatchObject([
      { name: 'not delivered after network', also: [covered] },
    ]);
    const annotation = out.match(/^::error.*$/m)?.[0];
    const files = ['summary.md', 'failures/junit.xml', 'failures/report.html'].map(read);
    for (const text of [out.replace(/^::error.*$/m, ''), annotation, ...files])
      expect(text).toMatch(/Also.*failures\/x-not-delivered-network\+crashes\.json/);
    expect((await command('replay', covered.file)).code).toBe(1);
  });

  it('is listed by merge, if a shard has announced it', async () => {
    const { command, path, search } = await coveredSearch();
    for (let index = 1; index <= 12; index++) await command(...search, '--shard', `${index}/12`, '--out', 'shards');
    const { entries } = scenarioOf(parseReport((await command('merge', 'shards', '--json')).out));
    expect(entries).toMatchObject([{ also: [covered] }]);
    expect(existsSync(path(covered.file))).toBe(true);
  });
});

it('searches at the same time lose no run', async () => {
  const { folder, path } = project();
  const seeds = ['1', '2', '3', '4'];
  await Promise.all(seeds.map((seed) => tutti(folder, ['explore', '--seed', seed, '--seeds', '1', ...quickly])));
  const names = readdirSync(path('failures'), { recursive: true, encoding: 'utf8' });
  const files = names.filter((name) => name.endsWith('.json')).map((name) => path(`failures/${name}`));
  expect([...new Set(files.map((file) => loadFailure(file).case.seed))].sort()).toEqual(seeds);
});

describe('the code that a failure file names', () => {
  // The guard of protocols bans `node:fs`, but is no sandbox.
  const marksItself = `process.binding('spawn_sync').spawn({
    file: process.execPath,
    args: ['node', '-e', 'fs.writeFileSync("RAN", "")'],
    stdio: [0, 1, 2].map(() => ({ type: 'ignore' })),
  });`;
  const code = `${marksItself}\n${protocol}`;

  /** Each of the `folders` gets a scenario and a protocol that leave the file `RAN` if they are loaded. */
  async function withCodeIn(...folders: readonly string[]) {
    const made = project();
    await made.command('explore', '--seeds', '1', '--shard', '1/1', '--out', 'shards', ...quickly);
    const failure = JSON.parse(made.read('shards/x-not-delivered-network.json'));
    for (const folder of folders) {
      made.write(`${folder}/once.mjs`, code);
      made.write(`${folder}/tutti.yaml`, scenario);
    }
    const expectRefusal = async (words: readonly string[], reason = /folder\s+of\s+failure\s+files/) => {
      const { code, out, err } = await made.command(...words);
      expect([code, out + err], words.join(' ')).toEqual([2, expect.stringMatching(reason)]);
      expect(existsSync(made.path('RAN'))).toBe(false);
    };
    return { ...made, failure, expectRefusal };
  }

  it.each([
    ['failures/x.json', 'failures', { protocol: './once.mjs' }],
    ['failures/x.json', 'failures', { scenario: 'tutti.yaml' }],
    ['failures/x.json', 'failures/.hidden/deep', { scenario: '.hidden/deep/once.mjs' }],
    ['failures/previous/x.json', 'failures', { scenario: '../tutti.yaml' }],
    ['artifact/x.txt', 'artifact/sub', { protocol: '../failures/../artifact/sub/once.mjs' }],
    ['failures/x.json', 'shards/sub', { protocol: '../shards/sub/once.mjs' }],
    ['x.json', 'failures', { scenario: 'failures/tutti.yaml' }],
  ])('is not loaded by %s from %s: %j', async (file, folder, edit) => {
    const { write, failure, expectRefusal } = await withCodeIn(folder);
    // A `.git` does not make the folder a project of its own.
    if (file.startsWith(folder) && 'scenario' in edit) write(`${folder}/.git/HEAD`, '');
    write(file, { ...failure, ...edit });
    await expectRefusal(['replay', file]);
  });

  it('is refused by each command', async () => {
    const { write, read, path, failure, expectRefusal } = await withCodeIn('failures', 'download');
    write('failures/x.json', { ...failure, scenario: 'tutti.yaml' });
    write('regressions/x.json', { ...failure, protocol: '../failures/once.mjs', expect: 'passed' });
    const shard = read('shards/report-1-of-1.json');
    write('download/1/report-1-of-1.json', shard.replace('"scenario": "', '"scenario": "download/'));
    for (const words of [['keep'], ['play'], ['accept', '--reason', 'later'], ['replay', '--shrink']])
      await expectRefusal([...words, 'failures/x.json']);
    await expectRefusal(['replay', '--workers', '0']);
    await expectRefusal(['replay', 'failures/once.mjs:x.json']);
    await expectRefusal(['explore', ...quickly]);
    await expectRefusal(['merge', 'download', '--reporter', 'html']);
    expect(() => replay(loadFailure(path('failures/x.json')))).toThrow(/outside the project|folder of failure files/);
  });

  it('is not found by a search of the whole project', async () => {
    const { command } = await withCodeIn('failures');
    const { out } = await command('run', '.', '--json');
    expect(JSON.parse(out).scenarios).toHaveLength(1);
  });

  it.skipIf(isWindows)('is not reached through a link', async () => {
    const { write, path, failure, expectRefusal } = await withCodeIn('failures');
    // This link leads to the user's scenario, whose protocol would then be the one beside the link.
    symlinkSync('../tutti.yaml', path('failures/link.yaml'));
    symlinkSync('failures', path('link'));
    symlinkSync('failures/once.mjs', path('link.mjs'));
    for (const edit of [{ scenario: 'link.yaml' }, { scenario: '../link/tutti.yaml' }, { protocol: '../link.mjs' }]) {
      write('failures/x.json', { ...failure, ...edit });
      await expectRefusal(['replay', 'failures/x.json']);
    }
  });

  it('is never a script of the project', async () => {
    const { write, failure, expectRefusal } = await withCodeIn();
    write('tools/deploy.mjs', marksItself);
    for (const key of ['protocol', 'scenario']) {
      write('failures/x.json', { ...failure, [key]: '../tools/deploy.mjs' });
      await expectRefusal(['replay', 'failures/x.json'], /is not a protocol/);
    }
  });

  it('may be the protocol of the command line, or lie beside the file', async () => {
    const { command, path } = await withCodeIn('lib');
    for (const name of ['tutti.yaml', 'once.mjs']) cpSync(path(name), path(`scenarios/${name}`));
    for (const words of [
      ['tutti.yaml', '--protocol', './lib/once.mjs'],
      ['tutti.yaml', '--out', '.'],
      ['scenarios', '--out', 'scenarios'],
    ]) {
      const { out } = await command('explore', ...words, '--seeds', '1', ...quickly);
      const printed = /Replay +npx tutti (.*)/.exec(out)?.[1] ?? '';
      expect(await command(...printed.split(' ')), printed).toMatchObject({ code: 1, err: '' });
    }
    // The refusals above would notice a loaded module.
    expect(existsSync(path('RAN'))).toBe(true);
  });
});
