/** Failure files and shards from strangers: the project that they may use, and what they can print. */
import { existsSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { loadFailure, replay } from '../../../src/api/index.ts';
import { tutti } from '../../support/command.ts';
import { isWindows } from '../../support/platform.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const scenario = {
  name: 'x',
  programs: { main: { run: 'main.cjs' } },
  workload: { broadcasts: 0 },
  operations: [{ at: '1s', node: 'main', command: 'end' }],
};

const failingProgram = "require('./settings.cjs'); process.exit(3);";

/** A home folder with two equal projects. The commands run in `mine`. */
function projects(main = failingProgram) {
  const files = { 'package.json': '{}', 'tutti.yaml': JSON.stringify(scenario), 'main.cjs': main, 'settings.cjs': '' };
  const inProject = (name: string) => Object.entries(files).map(([path, text]) => [`${name}/${path}`, text]);
  const home = temporaryFolder(Object.fromEntries([...inProject('mine'), ...inProject('other')]));
  const write = (path: string, text: string) => writeFileSync(join(home, path), text);
  const command = (words: readonly string[], environment = {}, cwd = 'mine') =>
    tutti(join(home, cwd), words, { environment: { HOME: home, ...environment } });
  const record = async (cwd = 'mine') => {
    await command(['run', 'tutti.yaml'], {}, cwd);
    const name = readdirSync(join(home, cwd, 'failures')).find((each) => each.endsWith('.json'));
    return { file: `failures/${name}`, failure: JSON.parse(readFileSync(join(home, cwd, `failures/${name}`), 'utf8')) };
  };
  return { home, write, command, record };
}

describe('a failure file', () => {
  it.skipIf(isWindows)('cannot choose another project', async () => {
    const { home, write, command, record } = projects();
    const { failure } = await record();
    symlinkSync('../other', join(home, 'mine/link'));
    for (const folder of ['../other', 'link', join(home, 'other')]) {
      write('mine/edited.json', JSON.stringify({ ...failure, folder, scenarioFile: `${folder}/tutti.yaml` }));
      const { code, err } = await command(['replay', 'edited.json', '--copy', 'main:/app/main.cjs', 'out']);
      expect([code, existsSync(join(home, 'mine/out'))], err).toEqual([2, false]);
    }
    write('mine/edited.json', JSON.stringify({ ...failure, folder: '../other' }));
    expect(() => replay(loadFailure(join(home, 'mine/edited.json')))).toThrow('may not use');
  });

  it('is kept in the project, whatever scenario file it names', async () => {
    const { home, write, command } = projects();
    const protocolRun = { name: 'p', protocol: 'chat-server', workload: { broadcasts: 3 } };
    const { failure } = await projects().record();
    const kept = { ...failure, scenario: protocolRun, folder: undefined, scenarioFile: '../other/tutti.yaml' };
    write('mine/edited.json', JSON.stringify(kept));
    expect((await command(['keep', 'edited.json'])).out).toContain(' scenarios/regressions/edited.json');
    expect(existsSync(join(home, 'other/regressions'))).toBe(false);
  });

  it('cannot test guesses about files outside the project', async () => {
    const { write, command, record } = projects();
    const { failure } = await record();
    for (const guess of [{ files: { '../other/main.cjs': '00000000' } }, { folders: { '../other': '' } }]) {
      write('mine/edited.json', JSON.stringify({ ...failure, ...guess }));
      const { out } = await command(['replay', 'edited.json']);
      expect(out).toContain('reproduced');
      expect(out).not.toContain('../other');
    }
  });

  it('replays in another project if the user names it there', async () => {
    const { command, record } = projects();
    const { file } = await record('other');
    expect((await command(['replay', `../other/${file}`])).out).toContain('reproduced');
  });

  it('names the new and the removed files of a folder that the run has listed', async () => {
    const { home, write, command, record } = projects("console.log(require('fs').readdirSync('.')); process.exit(3);");
    const { file } = await record();
    expect((await command(['replay', file])).out).not.toContain('Changed');
    write('mine/notes.txt', '');
    rmSync(join(home, 'mine/settings.cjs'));
    const changed = { code: 1, out: expect.stringContaining('notes.txt is new, settings.cjs is gone') };
    expect(await command(['replay', file])).toMatchObject(changed);
  });
});

const hostile = '\u001b[8m\u001b]0;title\u0007\u009b\u007f\u202e\r\nforged\n::error::x ##[error]x';

function expectHarmless(output: string): void {
  expect(output).not.toMatch(/(?!\n)[\p{Cc}\p{Bidi_Control}]/u);
  expect(output).not.toMatch(/^forged|^\s*::error::x|##\[/m);
}

describe('the text of a file', () => {
  it('reaches the terminal without control characters, and cannot forge a colour or a line', async () => {
    const { write, command, record } = projects();
    const { failure } = await record();
    const texts = { toolVersion: hostile, files: { [hostile]: '0' }, binaries: { [hostile]: '0' } };
    write('mine/edited.json', JSON.stringify({ ...failure, ...texts }));
    const { out } = await command(['replay', 'edited.json'], { FORCE_COLOR: '1' });
    expect(out).toContain('\\u001b]0;title');
    // biome-ignore lint/suspicious/noControlCharactersInRegex: these are tutti's own colours
    const ownColors = /\u001b\[(1|2|22|3\d)m/g;
    expect(out).toMatch(ownColors);
    expectHarmless(out.replace(ownColors, ''));

    const json = await command(['replay', 'edited.json', '--json']);
    expectHarmless(json.out);
    expect(JSON.parse(json.out).recorded.toolVersion).toBe(hostile);

    write('mine/edited.json', JSON.stringify({ ...failure, [hostile]: 1 }));
    expectHarmless((await command(['replay', 'edited.json'])).err);
  });
});

describe('merge', () => {
  const exploreShard = (index: number) =>
    `explore tutti.yaml --no-shrink --seeds 2 --workers 1 --shard ${index}/2 --out shards`.split(' ');

  it('refuses shards that have read different versions of a file', async () => {
    const { write, command } = projects();
    await command(exploreShard(1));
    write('mine/first.log', 'no program reads this');
    await command(exploreShard(2));
    expect(await command(['merge', 'shards'])).toMatchObject({ code: 1, err: '' });
    write('mine/settings.cjs', '// changed');
    await command(exploreShard(2));
    const err = expect.stringContaining('ran different code: settings.cjs differs');
    expect(await command(['merge', 'shards'])).toEqual({ code: 2, out: '', err });
  });

  /** `mergeWith` replaces a text in the first shard. */
  async function shards() {
    const { home, write, command } = projects();
    await command(exploreShard(1));
    await command(exploreShard(2));
    const file = 'mine/shards/report-1-of-2.json';
    const original = JSON.stringify(JSON.parse(readFileSync(join(home, file), 'utf8')));
    const mergeWith = (from: RegExp, to: string, environment = {}) => {
      expect(original).toMatch(from);
      write(file, original.replace(from, to));
      return command(['merge', 'shards', '--reporter', 'html'], environment);
    };
    return { home, write, mergeWith };
  }

  it('neither runs code nor writes a file outside the project', async () => {
    const { home, write, mergeWith } = await shards();
    write('other/main.cjs', "require('node:fs').writeFileSync(__dirname + '/loaded', '');");
    const before = readdirSync(join(home, 'other'));
    for (const [from, to] of [
      [/"run":"main.cjs"/g, '"run":"../other/main.cjs"'],
      [/"scenario":\{.*?"folder":"[^"]*"/g, '"scenario":{"name":"x"},"protocol":"../other/main.cjs"'],
    ] as const) {
      await mergeWith(from, to);
      expect(readFileSync(join(home, 'mine/failures/report.html'), 'utf8').includes('may not use'), to).toBe(true);
    }
    expect((await mergeWith(/"fileStem":"x"/, '"fileStem":"../../other/x"')).code).toBe(1);
    expect(readdirSync(join(home, 'other'))).toEqual(before);
  });

  it('checks the content of a shard', async () => {
    const { mergeWith } = await shards();
    for (const from of [/"failure":/, /"timeline":/, /"deliveries":/]) {
      const { code, err } = await mergeWith(new RegExp(from, 'g'), '"other":');
      expect([code, err]).toEqual([2, expect.stringContaining('report-1-of-2.json: is incomplete or damaged')]);
      expect(err).not.toMatch(/^\s+at /m);
    }
    const named = `"name":${JSON.stringify(hostile)}`;
    const { out, err } = await mergeWith(/"name":"x"/g, named, { GITHUB_ACTIONS: 'true' });
    const annotation = /^::error file=.*$/gm;
    expect(out).toMatch(annotation);
    expectHarmless((out + err).replace(annotation, ''));
  });
});
