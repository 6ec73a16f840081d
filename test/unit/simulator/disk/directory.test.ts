import { describe, expect, it } from 'vitest';
import { DiskDirectory } from '../../../../src/simulator/disk/directory.ts';
import { DiskFile } from '../../../../src/simulator/disk/file.ts';
import { losing, named } from '../fake-disk-context.ts';

const file = () => new DiskFile(4, new Uint8Array(0));

describe('DiskDirectory', () => {
  it('makes durable what was changed before the sync was issued, and no more', () => {
    const names = new DiskDirectory();
    const [a, b] = [file(), file()];
    names.create('a', a, named('w1'));
    const capture = names.snapshot();
    names.create('b', b, named('w2'));
    expect(names.makeDurable(capture)).toEqual({ removed: [], added: new Map([['a', a]]) });
    expect([...names.durable().keys()]).toEqual(['a']);
    expect([a.durableName, b.durableName]).toEqual(['a', undefined]);
    expect(names.list()).toEqual(['a', 'b']);
  });

  it('tells of a replacing rename as both names gone and one given', () => {
    const names = new DiskDirectory();
    const [old, fresh] = [file(), file()];
    names.addDurable('log', old);
    names.addDurable('log.tmp', fresh);
    names.rename('log.tmp', 'log', named('r1'));
    expect(names.find('log')).toBe(fresh);
    const { removed, added } = names.makeDurable(names.snapshot());
    expect([removed, added]).toEqual([['log.tmp', 'log'], new Map([['log', fresh]])]);
    expect([old.durableName, fresh.durableName]).toEqual([undefined, 'log']);
  });

  it('tells nothing of what came and went between two syncs', () => {
    const names = new DiskDirectory();
    names.create('a', file(), named('w1'));
    names.rename('a', 'b', named('r1'));
    names.remove('b', named('d1'));
    expect(names.makeDurable(names.snapshot())).toEqual({ removed: [], added: new Map() });
  });

  it('tells nothing of a name that has its old file back, nor of a rename to itself', () => {
    const names = new DiskDirectory();
    const a = file();
    names.addDurable('a', a);
    names.rename('a', 'b', named('r1'));
    names.rename('b', 'a', named('r2'));
    expect(names.makeDurable(names.snapshot())).toEqual({ removed: [], added: new Map() });
    expect(a.durableName).toBe('a');
    names.rename('a', 'a', named('r3'));
    const loss = losing();
    names.losePower(loss);
    expect(loss.asked).toEqual([]);
  });

  it('does nothing when an earlier sync completes after a later one', () => {
    const names = new DiskDirectory();
    const a = file();
    names.create('a', a, named('w1'));
    const first = names.snapshot();
    names.remove('a', named('d1'));
    names.makeDurable(names.snapshot());
    names.makeDurable(first);
    expect(names.durable().size).toBe(0);
  });

  it('gives a file its new name when names swap', () => {
    const names = new DiskDirectory();
    const [a, b] = [file(), file()];
    names.addDurable('a', a);
    names.addDurable('b', b);
    names.rename('a', 'c', named('r1'));
    names.rename('b', 'a', named('r2'));
    names.rename('c', 'b', named('r3'));
    names.makeDurable(names.snapshot());
    expect([a.durableName, b.durableName]).toEqual(['b', 'a']);
  });

  it('keeps or loses each change at a power loss', () => {
    const names = new DiskDirectory();
    const [a, b, c] = [file(), file(), file()];
    names.addDurable('a', a);
    names.remove('a', named('d1'));
    names.create('b', b, named('w1'));
    names.create('c', c, named('w2'));
    const loss = losing('d1 name kept', 'w1 name kept');
    names.losePower(loss);
    expect(names.list()).toEqual(['a', 'c']);
    expect(loss.asked).toEqual(['d1 name kept', 'w1 name kept', 'w2 name kept']);
    expect(loss.counted).toEqual(['lost-directory-entry', 'lost-directory-entry']);
  });

  it('keeps no change without the earlier ones of the same names', () => {
    const names = new DiskDirectory();
    const [old, fresh] = [file(), file()];
    names.addDurable('a', old);
    names.rename('a', 'b', named('r1'));
    names.create('a', fresh, named('w1'));
    names.remove('b', named('d1'));
    const loss = losing('r1 name kept');
    expect(names.losePower(loss)).toEqual({ removed: [], added: new Map() });
    expect([names.list(), names.find('a')]).toEqual([['a'], old]);
    expect([loss.asked, loss.counted.length]).toEqual([['r1 name kept'], 3]);
  });

  it('asserts that what is renamed or removed is there', () => {
    expect(() => new DiskDirectory().rename('a', 'b', named('r1'))).toThrow('expected a file a to rename to b');
    expect(() => new DiskDirectory().remove('a', named('d1'))).toThrow('expected a file a to remove');
  });
});
