import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { kindOfPath, readCompleteLines, readLines, readText } from '../../../../src/base/files/read.ts';
import { inputLimits } from '../../../../src/base/limits.ts';
import { isWindows } from '../../../support/platform.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

describe('the lines of a file', () => {
  it.each([
    ['', []],
    ['a\nb\n', ['a', 'b']],
    ['a\n\n', ['a', '']],
    // Longer than one chunk, with a character that crosses the border.
    [`${'x'.repeat((1 << 18) - 1)}é\ny\n`, [`${'x'.repeat((1 << 18) - 1)}é`, 'y']],
  ])('are the texts before line ends', (text, lines) => {
    expect([...readLines(join(temporaryFolder({ f: text }), 'f'))]).toEqual(lines);
  });

  it('have a limited length in bytes, wherever they begin', () => {
    const longest = 'é'.repeat(inputLimits.lineBytes / 2);
    const lines = readLines(join(temporaryFolder({ f: `a\n${longest}\n\n${longest}x\n` }), 'f'));
    expect([lines.next(), lines.next(), lines.next()].map(({ value }) => value?.length)).toEqual([
      1,
      longest.length,
      0,
    ]);
    expect(() => lines.next()).toThrow(
      expect.objectContaining({ line: 4, description: 'the line is longer than the limit of 32 MB' }),
    );
  });

  it('may leave out an incomplete last line', () => {
    const path = join(temporaryFolder({ f: 'a\nb' }), 'f');
    expect([[...readLines(path)], [...readCompleteLines(path)]]).toEqual([['a', 'b'], ['a']]);
  });
});

describe('a file that cannot be read', () => {
  it.skipIf(isWindows)('is an error with its path and the reason', () => {
    const folder = temporaryFolder({ file: '' });
    const path = (name: string) => join(folder, name);
    symlinkSync('nowhere', path('broken'));
    symlinkSync('loop', path('loop'));
    const read = (name: string) => () => readText(path(name));
    expect(read('none')).toThrow(`${path('none')}: there is no such file or folder`);
    expect(read('broken')).toThrow('cannot be read: the link leads to nothing');
    expect(read('loop')).toThrow('cannot be read: the link leads to itself');
    expect(read('.')).toThrow('cannot be read: expected a file, found a folder');
    expect(read('file/below')).toThrow('cannot be read: expected a folder, found a file');
    expect(read('x'.repeat(300))).toThrow('cannot be read: the path is too long');
  });

  it('leaves bugs as they are', () => {
    expect(() => readText(undefined as unknown as string)).toThrow(TypeError);
  });
});

it.skipIf(isWindows)('tells files, folders and missing ones apart', () => {
  const folder = temporaryFolder({ file: '' });
  symlinkSync('nowhere', join(folder, 'broken'));
  expect(['file', '.', 'none', 'broken'].map((name) => kindOfPath(join(folder, name)))).toEqual([
    'file',
    'folder',
    'missing',
    'missing',
  ]);
});
