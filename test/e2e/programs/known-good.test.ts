import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { simulate } from '../../../src/api/index.ts';
import { describeLinux } from '../../fidelity/linux/compare.ts';
import { tutti } from '../../support/command.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

/** Each of these scripts breaks a part of tutti before the command starts. */
const damages = {
  nothing: '',
  loader: `const fs = require('node:fs'), { readFileSync } = fs;
    fs.readFileSync = (path, ...rest) => String(path).endsWith('main.cjs')
      ? readFileSync(path, ...rest).replace('.runMain(', '.runMain("/wrong" + ') : readFileSync(path, ...rest);`,
  compiler: `const Module = require('node:module'), { _load } = Module;
    Module._load = (name, ...rest) => _load(name.replace('@swc/wasm', 'missing'), ...rest);`,
  libraries: `const fs = require('node:fs'), { lstatSync } = fs;
    fs.lstatSync = (path, ...rest) => (String(path).includes('libc.so') ? undefined : lstatSync(path, ...rest));`,
};

function runWith(damage: keyof typeof damages, words: readonly string[], server: object = {}) {
  const programs = { server, client: { ...server, role: 'client', count: 2 } };
  const folder = temporaryFolder({
    'damage.cjs': damages[damage],
    'main.mjs': 'throw new Error("my bug");',
    'main.ts': 'throw new Error("my bug");',
    'tutti.yaml': JSON.stringify({ programs }),
  });
  const NODE_OPTIONS = `--require ${JSON.stringify(join(folder, 'damage.cjs'))}`;
  return tutti(folder, words, { environment: { NODE_OPTIONS, TMPDIR: folder, TEMP: folder } });
}

async function expectOwnFailure(kind: string, ...given: Parameters<typeof runWith>): Promise<void> {
  const { code, out, err } = await runWith(...given);
  expect(out + err).toMatch(new RegExp(`tutti cannot start ${kind} programs.*known-good.*To fix this`, 's'));
  // The tour begins with a protocol that is meant to fail.
  expect(out.replace(/^✗ newsfeed .*/m, '')).not.toMatch(/✗ \S+ failed|\d failed|flush/);
  expect(code).toBe(2);
}

describe('a Node program that does not start', () => {
  it('shows its own error if the known good program starts', async () => {
    const result = await runWith('nothing', ['run'], { run: './main.ts' });
    expect(result).toMatchObject({ code: 2, err: expect.stringMatching(/server fails at its start.*my bug/) });
  });

  it('is no finding if the loader is broken', () =>
    expectOwnFailure('JavaScript', 'loader', ['explore', '-w', '0'], { run: './main.mjs', restart: '1s' }));

  it('is no finding if the compiler is missing', () =>
    expectOwnFailure('TypeScript', 'compiler', ['run'], { run: './main.ts' }));

  it('is not the bug of the tour', () => expectOwnFailure('JavaScript', 'loader', ['tour']));
});

describeLinux('a Linux program that does not start', [], () => {
  it('shows its own error if the known good program starts', async () => {
    const result = await runWith('nothing', ['run'], { exec: 'ls /missing' });
    expect(result).toMatchObject({ code: 2, err: expect.stringMatching(/server fails at its start.*missing/) });
  });

  it('is no finding if no program gets its libraries', () =>
    expectOwnFailure('Linux', 'libraries', ['run'], { exec: 'sleep 100' }));
});

it('a Node program sees Linux on every platform', () => {
  expect(simulate('test/support/fixtures/programs/portable/portable.yaml').findings).toEqual([]);
});
