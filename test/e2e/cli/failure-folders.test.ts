/** A folder of failure files loses no run, and brings no code. */
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { loadFailure, replay, shrink } from '../../../src/api/index.ts';
import { tutti } from '../../support/command.ts';
import { parseReport, scenarioOf } from '../../support/json-report.ts';
import { isWindows } from '../../support/platform.ts';
import { tuttiIn } from '../../support/scenario-folder.ts';
import { temporaryFolder, workIn } from '../../support/temporary-folder.ts';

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
  const marksItself = 'console.count();';
  const code = `${marksItself}\n${protocol}`;

  /** Each of the `folders` gets a scenario and a protocol. `loaded` is called whenever such a protocol is loaded. */
  async function withCodeIn(...folders: readonly string[]) {
    const made = project();
    const loaded = vi.spyOn(console, 'count').mockImplementation(() => {});
    onTestFinished(() => loaded.mockRestore());
    await made.command('explore', '--seeds', '1', '--shard', '1/1', '--out', 'shards', ...quickly);
    const failure = JSON.parse(made.read('shards/x-not-delivered-network.json'));
    for (const folder of folders) {
      made.write(`${folder}/once.mjs`, code);
      made.write(`${folder}/tutti.yaml`, scenario);
    }
    const expectRefusal = async (words: readonly string[], reason = /git\s+does\s+not\s+track/, cwd = '.') => {
      const { code, out, err } = await tuttiIn(made.path(cwd), words);
      expect([code, out + err], words.join(' ')).toEqual([2, expect.stringMatching(reason)]);
      expect(loaded).not.toHaveBeenCalled();
    };
    const track = (paths: readonly string[], cwd = '.') => {
      for (const words of [
        ['init', '-q'],
        ['add', ...paths],
      ])
        execFileSync('git', words, { cwd: made.path(cwd) });
    };
    rmSync(made.path('.git'), { recursive: true });
    return { ...made, failure, expectRefusal, track, loaded };
  }

  it.each([
    ['failures/x.json', 'failures', { protocol: './once.mjs' }],
    ['failures/x.json', 'failures', { scenario: 'tutti.yaml' }],
    ['failures/x.json', 'failures/.hidden/deep', { scenario: '.hidden/deep/once.mjs' }],
    ['failures/previous/x.json', 'failures', { scenario: '../tutti.yaml' }],
    ['download/failures/x.json', 'download', { scenario: '../tutti.yaml' }],
    ['download/a/b/x.json', 'download/c', { scenario: '../../../download/c/tutti.yaml' }],
    ['download/regressions/x.json', 'download', { scenario: '../tutti.yaml', expect: 'passed' }],
    ['artifact/x.txt', 'artifact/sub', { protocol: '../failures/../artifact/sub/once.mjs' }],
  ])('is not loaded by %s from %s: %j', async (file, folder, edit) => {
    const { write, path, failure, expectRefusal, track } = await withCodeIn(folder);
    write(file, { ...failure, ...edit });
    await expectRefusal(['replay', file]);
    track(['tutti.yaml', 'once.mjs']);
    await expectRefusal(['replay', path(file)]);
  });

  it('is not trusted for a repository that has come with it, in the working folder or beside it', async () => {
    const { write, path, failure, expectRefusal, track } = await withCodeIn('download');
    write('download/failures/x.json', { ...failure, scenario: path('download/tutti.yaml') });
    write('mine/package.json', '{}');
    track(['.'], 'download');
    track(['tutti.yaml']);
    await expectRefusal(['replay', 'download/failures/x.json']);
    await expectRefusal(['replay', '../download/failures/x.json'], undefined, 'mine');
  });

  it('is loaded once git tracks it, but not without git', async () => {
    const { write, folder, failure, command, track, loaded } = await withCodeIn('lib/failures');
    write('lib/failures/x.json', { ...failure, scenario: 'tutti.yaml' });
    track(['lib/failures/tutti.yaml', 'lib/failures/once.mjs']);
    expect((await tuttiIn(folder, ['replay', 'lib/failures/x.json'], { PATH: '' })).code).toBe(2);
    expect(await command('replay', 'lib/failures/x.json')).toMatchObject({ code: 1, err: '' });
    expect(loaded).toHaveBeenCalled();
  });

  const importing = (name: string) => `import '${name}';\n${protocol}`;
  it.each([
    ['once.mjs', {}],
    ['next.mjs', { 'once.mjs': protocol, 'tutti.yaml': `${scenario}upgrade: ./next.mjs\n` }],
    ['helper.ts', { 'once.mjs': importing('./helper.ts') }],
    ['node_modules/pad/index.js', { 'once.mjs': importing('pad') }],
    ['inner.cjs', { 'once.mjs': importing('./outer.cjs'), 'outer.cjs': "require('./inner.cjs');" }],
  ])('is not loaded by tracked files: %s', async (untracked, tracked) => {
    const { write, failure, expectRefusal, track } = await withCodeIn();
    for (const [name, text] of Object.entries({ 'tutti.yaml': scenario, ...tracked })) write(`app/${name}`, text);
    track(['app']);
    write(`app/${untracked}`, marksItself);
    write('app/failures/x.json', failure);
    await expectRefusal(['replay', 'app/failures/x.json'], new RegExp(`not load app/${untracked}, which git`));
  });

  it.each([
    ['main.cjs', 'run: app/main.cjs'],
    ['node_modules/pad/package.json', 'run: app/tracked.cjs'],
    ['tsconfig.json', 'run: app/tracked.cjs'],
    ['main.cjs', 'run: once.mjs, cwd: app'],
  ])('is not left to a program: %s with %s', async (untracked, keys) => {
    const { write, failure, expectRefusal, track } = await withCodeIn();
    write('programs.yaml', `programs: { main: { ${keys} } }\nworkload: { broadcasts: 0 }\n`);
    write('app/tracked.cjs', '');
    track(['app']);
    write(`app/${untracked}`, '{}');
    write('app/failures/report.html', '');
    write('app/failures/x.json', { ...failure, scenario: '../../programs.yaml' });
    await expectRefusal(['replay', 'app/failures/x.json'], new RegExp(`load app/${untracked}, which git`));
  });

  it('is refused by each command', async () => {
    const { write, read, path, failure, expectRefusal, track } = await withCodeIn(
      'failures',
      'download',
      'regressions',
    );
    track(['tutti.yaml']);
    write('failures/x.json', { ...failure, scenario: 'tutti.yaml' });
    write('download/failures/x.json', failure);
    write('download/regressions/x.json', { ...failure, expect: 'passed' });
    write('regressions/x.json', { ...failure, protocol: './once.mjs', expect: 'passed' });
    const shard = read('shards/report-1-of-1.json');
    write('download/1/report-1-of-1.json', shard.replace('"scenario": "', '"scenario": "download/'));
    for (const words of [['keep'], ['play'], ['accept', '--reason', 'later'], ['replay', '--shrink']])
      await expectRefusal([...words, 'download/failures/x.json']);
    await expectRefusal(['replay', '--workers', '0']);
    await expectRefusal(['replay', 'download/failures', '--workers', '0']);
    await expectRefusal(['run', 'tutti.yaml', 'download/regressions/x.json']);
    await expectRefusal(['explore', 'download/regressions', ...quickly]);
    await expectRefusal(['explore', ...quickly]);
    await expectRefusal(['merge', 'download/1', '--reporter', 'html']);
    // Patterns of a shell make these arguments.
    await expectRefusal(['replay', 'failures/tutti.yaml']);
    await expectRefusal(['keep', 'download/once.mjs', 'download/x.json']);
    if (!isWindows) write('download/once.mjs:x.json', '{}');
    if (!isWindows) await expectRefusal(['replay', 'download/once.mjs:x.json'], /not a failure file/);

    workIn(path('.'));
    const file = 'download/failures/x.json';
    for (const given of [file, loadFailure(file), { ...loadFailure(file) }])
      expect(() => replay(given)).toThrow(/git does not track/);
    expect(() => shrink(loadFailure(file))).toThrow(/git does not track/);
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
      for (const folder of ['failures', 'link']) await expectRefusal(['replay', `${folder}/x.json`]);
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

  it('needs no git outside the folder of the file', async () => {
    const { command, loaded } = await withCodeIn('lib/failures');
    for (const words of [
      ['tutti.yaml', '--protocol', './lib/failures/once.mjs'],
      ['tutti.yaml', '--out', '.'],
      ['lib/failures/tutti.yaml'],
    ]) {
      const { out } = await command('explore', ...words, '--seeds', '1', ...quickly);
      const printed = /Replay +npx tutti (.*)/.exec(out)?.[1] ?? '';
      expect(await command(...printed.split(' ')), printed).toMatchObject({ code: 1, err: '' });
    }
    // The refusals above would notice a loaded module.
    expect(loaded).toHaveBeenCalled();
  });

  it('needs no git in a regression of a scenario that the command runs anyway', async () => {
    const { command, write, path, failure } = await withCodeIn();
    for (const name of ['tutti.yaml', 'once.mjs']) cpSync(path(name), path(`scenarios/chat/${name}`));
    write('scenarios/chat/regressions/x.json', { ...failure, expect: 'passed' });
    write('failures/x.json', { ...failure, scenario: '../scenarios/chat/tutti.yaml' });
    for (const words of [[], ['scenarios/chat/tutti.yaml'], ['scenarios/chat/regressions']]) {
      const { out } = await command(
        'explore',
        ...words,
        '--seeds',
        '1',
        '--workers',
        '1',
        '--no-shrink',
        '--json',
        '-o',
        'out',
      );
      expect(JSON.parse(out).scenarios[0].suite).toMatchObject({ isRegression: true });
    }
    expect(await command('replay', '--workers', '0')).toMatchObject({ code: 1, err: '' });
  });
});
