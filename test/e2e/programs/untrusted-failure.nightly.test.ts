import { chmodSync, existsSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { type Failure, replay, shrink } from '../../../src/api/index.ts';
import { whyLinuxIsUnavailable } from '../../../src/programs/index.ts';
import { failureFileName } from '../../../src/search/failures/file-names.ts';
import { tutti } from '../../support/command.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const rest = { name: 'x', workload: { broadcasts: 0 }, operations: [{ at: '1s', node: 'main', command: 'end' }] };
const failureWith = (main: object | undefined, keys: object = {}) =>
  ({
    ...JSON.parse(readFileSync('test/fixtures/failures/redis-everysec.json', 'utf8')),
    scenario: main === undefined ? { name: 'x' } : { ...rest, programs: { main } },
    schedule: { base: { seed: '1' }, overrides: [] },
    folder: '.',
    found: undefined,
    ...keys,
  }) as Failure;

/** A home folder with the project `chat`, and private files beside it. */
function home(files: Readonly<Record<string, string>> = {}) {
  const folder = temporaryFolder({
    'chat/package.json': '{}',
    'chat/main.cjs': 'process.exit(3);',
    'private/main.cjs': `require('node:fs').writeFileSync(__dirname + '/loaded', '');`,
    'private/bin/tool': '#!/bin/sh\nexit 3\n',
    ...files,
  });
  chmodSync(join(folder, 'private/bin/tool'), 0o755);
  symlinkSync('../private', join(folder, 'chat/link'));
  const command = (words: readonly string[], cwd = 'chat', environment = {}) =>
    tutti(join(folder, cwd), words, { environment: { HOME: folder, ...environment } });
  const open = (failure: Failure, verb = 'replay', cwd = 'chat', environment = {}) => {
    writeFileSync(join(folder, cwd, 'failure.json'), JSON.stringify(failure));
    return command([verb, 'failure.json'], cwd, environment);
  };
  return { folder, command, open };
}

const refused = { code: 2, err: expect.stringContaining('a failure file may not use') };

describe('a failure file', () => {
  it.each([
    ['cwd', { run: 'main.cjs', cwd: '/' }, {}],
    ['run', { run: '../private/main.cjs' }, {}],
    ['a symbolic link', { run: 'link/main.cjs' }, {}],
    ['upgrade', { run: 'main.cjs', upgrade: { run: '../private/main.cjs' } }, {}],
    ['folder', { run: 'main.cjs' }, { folder: '../private' }],
    ['addons', { run: 'main.cjs', addons: ['sharp'] }, {}],
    ['protocol', undefined, { protocol: '../private/main.cjs' }],
  ])('gains no access through %s', async (_what, main, keys) => {
    const { folder, open } = home();
    expect(await open(failureWith(main, keys))).toMatchObject(refused);
    expect(existsSync(join(folder, 'private/loaded'))).toBe(false);
  });

  it.each([
    ['nowhere', 'there is no folder nowhere'],
    ['a\0b', 'a\\0b: a path cannot contain the character NUL'],
  ])('with the folder %j gives an error that names it', async (folder, message) => {
    const result = await home().open(failureWith({ run: 'main.cjs' }, { folder }));
    expect(result).toMatchObject({ code: 2, err: expect.stringContaining(message) });
  });

  it('gains none as a regression, by shrinking, or in the home folder', async () => {
    const { open } = home();
    const failure = failureWith({ run: 'main.cjs', cwd: '..' });
    expect(await open({ ...failure, expect: 'passed' }, 'run')).toMatchObject({ code: 2 });
    expect(await open(failure, 'shrink')).toMatchObject(refused);
    expect(await open(failureWith({ run: 'private/main.cjs' }), 'replay', '.')).toMatchObject(refused);
  });

  it('gains none through the API', () => {
    const file = join(home().folder, 'private/main.cjs');
    for (const failure of [failureWith({ run: file }), failureWith(undefined, { protocol: file })]) {
      expect(() => replay(failure)).toThrow('may not use');
      expect(() => shrink(failure)).toThrow('may not use');
    }
  });

  it('is not saved outside the output folder', () => {
    const key = { name: '/../a', program: '..\\y', function: '/z' };
    expect(failureFileName('../../x', { key, faults: [] }, '../b')).not.toMatch(/[/\\]/);
  });

  it('replays in the project of its scenario, but not in another project where it was found', async () => {
    const scenario = { ...rest, programs: { main: { run: 'main.cjs' } } };
    const { folder, command } = home({ 'chat/tutti.yaml': JSON.stringify(scenario), 'tools/package.json': '{}' });
    await command(['run', '../chat/tutti.yaml'], 'tools');
    const file = readdirSync(join(folder, 'tools/failures')).find((name) => name.endsWith('.json'));
    expect(await command(['replay', `failures/${file}`], 'tools')).toMatchObject(refused);
    expect((await command(['replay', `../tools/failures/${file}`], 'chat')).out).toContain('reproduced');
  });

  it('replays from a subfolder of a repository, with the addons of its scenario', async () => {
    const scenario = { ...rest, programs: { main: { run: '../main.cjs', addons: ['sharp'] } } };
    const files = { 'chat/.git/HEAD': '', 'chat/test/tutti.yaml': JSON.stringify(scenario) };
    const { folder, command } = home({ ...files, 'chat/docs/package.json': '{}' });
    await command(['run', 'test/tutti.yaml']);
    const file = readdirSync(join(folder, 'chat/failures')).find((name) => name.endsWith('.json'));
    expect((await command(['replay', `../failures/${file}`], 'chat/docs')).out).toContain('reproduced');
  });
});

describe.skipIf(whyLinuxIsUnavailable() !== undefined)('a failure file with exec', () => {
  it.each([
    { exec: 'true', cwd: '..' },
    { exec: 'cat ../private/main.cjs' },
    { exec: 'true', setup: 'true; ../private/bin/tool' },
    { exec: 'true', mounts: { '/loot': 'link' } },
    { exec: 'true', upgrade: { exec: '../private/bin/tool' } },
    { exec: 'true', upgrade: { exec: 'cat ../private/main.cjs' } },
    { image: { build: '../private' } },
    { image: { build: '.' } },
    { image: 'registry.example/app' },
    { image: 'oci:../private' },
  ])('gains no access through %j', async (main) => {
    expect(await home().open(failureWith(main))).toMatchObject(refused);
  });

  it('gains no access to another image through upgrade', async () => {
    const main = { image: 'registry.example/app' };
    const { open } = home({ 'chat/tutti.yaml': JSON.stringify({ ...rest, programs: { main } }) });
    const { err } = await open(failureWith({ ...main, upgrade: { image: 'registry.example/other' } }));
    expect(err).toMatch(/may not use the image .*other/);
  });

  it('runs a binary outside the project only if the PATH or a scenario names it', async () => {
    const { folder, open } = home();
    const main = { exec: join(folder, 'private/bin/tool') };
    const failure = failureWith(main);
    const ran = { out: expect.stringContaining('exit code 3') };
    expect(await open(failure)).toMatchObject(refused);
    const PATH = `${process.env.PATH}:${join(folder, 'private/bin')}`;
    expect(await open(failure, 'replay', 'chat', { PATH })).toMatchObject(ran);
    symlinkSync(main.exec, join(folder, 'chat/tool'));
    expect(await open(failureWith({ exec: './tool' }))).toMatchObject(ran);
    writeFileSync(join(folder, 'chat/tutti.yaml'), JSON.stringify({ ...rest, programs: { main } }));
    expect(await open(failure)).toMatchObject(ran);
  });
});
