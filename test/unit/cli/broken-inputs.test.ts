/** Every command with files that are broken, missing or no files. Each is a mistake of the user, never a bug in tutti. */
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { runCommandLine } from '../../../src/cli/commands.ts';
import { twoPeople } from '../../support/failures.ts';
import { fakeTerminal } from '../../support/fake-terminal.ts';
import { isWindows } from '../../support/platform.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

async function told(...words: readonly string[]) {
  const { terminal, printed, logged } = fakeTerminal();
  const code = await runCommandLine(words, terminal);
  return { code, printed: printed.join('\n'), logged: logged.join('\n') };
}

const scenario = readFileSync(twoPeople, 'utf8');

/** Texts of files by name. */
const texts = {
  'empty.yaml': '',
  'zeros.yaml': 'a\0b',
  'brackets.yaml': '['.repeat(20_000),
  'empty.json': '',
  'number.json': '5',
  'null.json': 'null',
  'object.json': '{}',
  'cut.json': '{"format": 8, "schedule": {',
};

/** Other things than files: `links` lead there. */
const links = { 'broken.yaml': 'nowhere', 'loop.yaml': 'loop.yaml', 'broken.json': 'nowhere', 'broken.ts': 'nowhere' };

const commands: Readonly<Record<string, (file: string, good: string) => readonly string[]>> = {
  run: (file) => ['run', file],
  'run --protocol': (file, good) => ['run', good, '--protocol', file],
  explore: (file) => ['explore', file, '--seeds', '1', '--workers', '0'],
  replay: (file) => ['replay', file],
  'replay --shrink': (file) => ['replay', file, '--shrink'],
  merge: (file) => ['merge', file],
  list: (file) => ['list', 'scenarios', file],
};

describe('a broken input is reported with its name', () => {
  it.skipIf(isWindows).each(Object.entries(commands))('by %s', async (_, wordsFor) => {
    const folder = temporaryFolder({ ...texts, 'good.yaml': scenario });
    for (const [name, target] of Object.entries(links)) symlinkSync(target, join(folder, name));
    for (const name of [
      ...Object.keys(texts),
      ...Object.keys(links),
      'none.yaml',
      'good.yaml/below',
      'x'.repeat(300),
    ]) {
      const { code, logged } = await told(...wordsFor(join(folder, name), join(folder, 'good.yaml')));
      expect({ name, code, logged }).toEqual({ name, code: 2, logged: expect.stringContaining(name) });
      expect(logged).not.toContain('bug in tutti');
    }
  });
});

describe('a folder of scenarios', () => {
  it.skipIf(isWindows)('may have what editors and systems leave there', async () => {
    const folder = temporaryFolder({ 'good.yaml': scenario, '._good.yaml': '\0', 'sub.yaml/deep.yaml': scenario });
    symlinkSync('somebody@machine.1234', join(folder, '.#good.yaml'));
    symlinkSync('latest', join(folder, 'latest'));
    mkdirSync(join(folder, 'empty.yaml'));
    const { code, printed } = await told('list', 'scenarios', folder);
    expect([code, printed.split('\n').map((line) => line.split(' ')[0])]).toEqual([0, ['good', 'deep']]);
  });

  it.skipIf(isWindows)('reports all files that cannot be read, each with its reason', async () => {
    const folder = temporaryFolder({ 'good.yaml': scenario });
    symlinkSync('nowhere', join(folder, 'broken.yaml'));
    symlinkSync('.', join(folder, 'folder.yaml'));
    const { code, logged } = await told('run', folder);
    expect([code, logged.split('\n')]).toEqual([
      2,
      [
        `${folder}/broken.yaml: cannot be read: the link leads to nothing`,
        `${folder}/folder.yaml: cannot be read: expected a file, found a folder`,
      ],
    ]);
  });
});

it('an empty argument is reported, because it often comes from a variable that is not set', async () => {
  expect(await told('replay', 'a.yaml', '--trace', '')).toMatchObject({
    code: 2,
    logged: 'tutti replay a.yaml --trace "": the last argument shown is empty\n  is a shell variable not set?',
  });
  expect((await told('explore', '--out=')).logged).toContain('tutti explore --out=: the last argument shown is empty');
});
