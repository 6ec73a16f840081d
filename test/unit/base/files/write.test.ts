import { chmodSync, lstatSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { createFolder, requireWritable, writeAtomically } from '../../../../src/base/files/write.ts';
import { isWindows } from '../../../support/platform.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

describe('writing a whole file', () => {
  it('replaces the old one, and leaves nothing else', () => {
    const folder = temporaryFolder({ f: 'old and long' });
    writeAtomically(join(folder, 'f'), ['a', 'b']);
    expect(readdirSync(folder)).toEqual(['f']);
    expect(readFileSync(join(folder, 'f'), 'utf8')).toBe('ab');
  });

  it('keeps the old one if an error comes in between', () => {
    const folder = temporaryFolder({ f: 'old' });
    function* chunks() {
      yield 'a';
      throw new Error('no more');
    }
    expect(() => writeAtomically(join(folder, 'f'), chunks())).toThrow('no more');
    expect(readdirSync(folder)).toEqual(['f']);
    expect(readFileSync(join(folder, 'f'), 'utf8')).toBe('old');
  });

  it.skipIf(isWindows).each(['600', '666'])('keeps the permissions %s of the old one, despite the umask', (mode) => {
    const file = join(temporaryFolder({ f: 'old' }), 'f');
    chmodSync(file, mode);
    writeAtomically(file, ['new']);
    expect((lstatSync(file).mode & 0o777).toString(8)).toBe(mode);
  });

  it('does not mix its text with that of a concurrent writer', () => {
    const file = join(temporaryFolder({}), 'f');
    function* chunks() {
      yield 'a';
      writeAtomically(file, ['other']);
      yield 'b';
    }
    writeAtomically(file, chunks());
    expect(readFileSync(file, 'utf8')).toBe('ab');
  });

  it.skipIf(isWindows)('writes to where a link leads, and keeps the link', () => {
    const folder = temporaryFolder({ f: 'old' });
    symlinkSync('f', join(folder, 'link'));
    writeAtomically(join(folder, 'link'), ['new']);
    expect(lstatSync(join(folder, 'link')).isSymbolicLink()).toBe(true);
    expect(readFileSync(join(folder, 'f'), 'utf8')).toBe('new');
  });

  it.skipIf(process.getuid?.() === 0)('respects write protection', () => {
    const folder = temporaryFolder({ f: 'old' });
    chmodSync(join(folder, 'f'), 0o444);
    expect(() => writeAtomically(join(folder, 'f'), ['new'])).toThrow('permission denied');
  });

  it.skipIf(process.platform !== 'linux')('reports a full disk', () => {
    expect(() => writeAtomically('/dev/full', ['a'])).toThrow('/dev/full: cannot be written: the disk is full');
  });
});

describe('the check whether a file can be written', () => {
  it.skipIf(isWindows)('changes nothing', () => {
    const folder = temporaryFolder({ f: 'old' });
    symlinkSync('nowhere', join(folder, 'link'));
    for (const name of ['f', 'new', 'link']) requireWritable(join(folder, name));
    expect(readdirSync(folder)).toEqual(['f', 'link']);
    expect(readFileSync(join(folder, 'f'), 'utf8')).toBe('old');
  });

  it.each([
    ['.', 'expected a file, found a folder'],
    ['f/below', isWindows ? 'there is no such file or folder' : 'expected a folder, found a file'],
    ['none/below', 'there is no such file or folder'],
  ])('refuses %s', (name, reason) => {
    expect(() => requireWritable(join(temporaryFolder({ f: '' }), name))).toThrow(`cannot be written: ${reason}`);
  });
});

it.skipIf(process.platform !== 'linux')('does not hang where the system creates no folders', () => {
  expect(() => createFolder('/proc/none/below')).toThrow('cannot be written');
});
