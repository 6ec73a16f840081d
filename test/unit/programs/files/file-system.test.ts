import { describe, expect, it } from 'vitest';
import { openFlags } from '../../../../src/programs/machine/files/calls.ts';
import type { DiskFaults } from '../../../../src/simulator/index.ts';
import { TestFileSystem } from '../../../support/test-file-system.ts';
import { bytes } from '../../simulator/fake-disk-context.ts';

const { O_WRONLY, O_TRUNC, O_DSYNC } = openFlags;
const initial = { '/f': 'old text', '/d/a/1': '', '/d/b/': '' };
const always = 1_000_000;

type Use<Value> = (files: TestFileSystem) => Value;

const content: Use<string> = (files) => files.read('/f');
const names: Use<string> = (files) => files.tree('/d').join(' ').replaceAll('/d/', '');

/** All states that power losses leave after the changes, sorted. */
function outcomes(look: Use<string>, change: Use<unknown>, faults: Partial<DiskFaults> = {}): readonly string[] {
  const states = Array.from({ length: 50 }, (_, seed) => {
    const files = new TestFileSystem(initial, seed, faults);
    change(files);
    files.losePower('posix');
    return look(files);
  });
  return [...new Set(states)].sort();
}

describe('a power loss under the rules of POSIX', () => {
  it('keeps any of the unsynced sectors, or half of one', () => {
    const write = (text: string) => (files: TestFileSystem) => files.write(files.open('/f'), text);
    expect(outcomes(content, write('NEW TEXT'))).toEqual(['NEW TEXT', 'NEW text', 'old TEXT', 'old text']);
    expect(outcomes(content, write('NEW_'), { tearPpm: always })).toEqual(['NEd text', 'olW_text']);
  });

  it('never mixes the bytes from before and after a truncation', () => {
    const rewrite: Use<void> = (files) => files.write(files.open('/f', O_WRONLY | O_TRUNC), 'NEW');
    expect(outcomes(content, rewrite)).toEqual(['', 'NEW', 'old text']);
  });

  it('keeps a write with O_DSYNC, unless the disk lies', () => {
    const write: Use<void> = (files) => files.write(files.open('/f', O_WRONLY | O_DSYNC), 'NEW');
    expect(outcomes(content, write)).toEqual(['NEW text']);
    expect(outcomes(content, write, { liePpm: always })).toEqual(['NEW text', 'old text']);
  });

  it('keeps a new name for certain only after a sync of its own directory', () => {
    const afterSync = (path: string) => outcomes(names, (files) => [files.open('/d/b/2'), files.sync(path)]);
    expect(afterSync('/d/b')).toEqual(['a a/1 b b/2']);
    for (const path of ['/d', '/d/a', '/d/b/2']) expect(afterSync(path)).toEqual(['a a/1 b', 'a a/1 b b/2']);
  });

  it('finds a renamed directory whole, under one of its names', () => {
    expect(outcomes(names, ({ calls }) => calls.rename('/d/a', '/d/b/c'))).toEqual(['a a/1 b', 'b b/c b/c/1']);
  });

  it('takes nothing that is older than 35 s, unless the disk has stalled', () => {
    const countAfter = (seconds: number, stalls = false) =>
      outcomes(
        (files) => content(files) + names(files),
        (files) => {
          files.write(files.open('/f'), 'NEW');
          files.open('/d/2');
          if (stalls) files.context.disk.stall();
          files.context.run(seconds * 1e6);
          files.context.disk.resume();
        },
      ).length;
    expect([countAfter(29), countAfter(36), countAfter(36, true)]).toEqual([4, 1, 4]);
  });
});

describe('disk faults', () => {
  it('fail reads, but not those of unchanged source', () => {
    const files = new TestFileSystem(initial, 1, { failReadPpm: always });
    expect(() => files.read('/f')).toThrow('EIO');
    expect(files.read('/app/test-file-system.ts')).toContain('The file system');
  });

  it('report a failed sync once to each open file, and never write its sectors', () => {
    const files = new TestFileSystem(initial, undefined, { failSyncPpm: 1 });
    files.context.decided.set('sync s1 /f #1 failure', 1);
    const [first, second] = [files.open('/f'), files.open('/f')];
    files.write(first, 'NEW');
    const results = [first, first, second, second].map((file) => files.wait(files.calls.fsync(file)));
    expect(results).toEqual([{ errno: 'EIO' }, 0, { errno: 'EIO' }, 0]);
    expect(content(files)).toBe('NEW text');
    files.losePower('ext4');
    expect(content(files)).toBe('old text');
  });

  it('fail a sync whose sectors a concurrent sync has dropped', () => {
    const files = new TestFileSystem(initial, undefined, { failSyncPpm: 1 });
    files.context.decided.set('sync s1 /f #1 failure', 2);
    const file = files.open('/f');
    files.write(file, 'NEW');
    files.calls.fsync(file);
    expect([files.wait(files.calls.fsync(file)), content(files)]).toEqual([{ errno: 'EIO' }, 'old text']);
  });

  it('allow only overwriting on a full disk', () => {
    const files = new TestFileSystem(initial);
    const file = files.open('/f');
    files.context.disk.setFull(true);
    files.write(file, 'NEW TEXT');
    expect(() => files.write(file, '!')).toThrow('ENOSPC');
    expect(() => files.open('/g')).toThrow('ENOSPC');
  });

  it('rot files by their real names', () => {
    const files = new TestFileSystem({ '/app/data/my log': 'abc' });
    files.context.disk.rot({ file: 'data/my log', excludesLastBatch: true }, 1, 0x20);
    expect(files.read('/app/data/my log')).toBe('aBc');
  });

  it('never let the stalled write of a dead process surprise the next one', () => {
    const files = new TestFileSystem(initial);
    const size = () => files.must(files.calls.stat({ path: '/f', follows: true })).size;
    files.context.disk.stall();
    expect(files.wait(files.calls.write(files.open('/f'), bytes('late'), 8))).toBeUndefined();
    files.system.processEnded();
    const sizeAtStart = size();
    files.context.disk.resume();
    files.context.run();
    expect(size()).toBe(sizeAtStart);
  });
});
