import { describe, expect, it } from 'vitest';
import { openFlags } from '../../../../src/programs/machine/files/calls.ts';
import type { Inode } from '../../../../src/programs/machine/files/inode.ts';
import type { Share } from '../../../../src/programs/machine/files/mount.ts';
import { SharedVolume } from '../../../../src/programs/machine/files/shared-volume.ts';
import { TestFileSystem } from '../../../support/test-file-system.ts';
import { bytes } from '../../simulator/fake-disk-context.ts';

/** Machine a mounts a volume at /a, and machine b at /mnt/b. A power loss keeps nothing that it may lose. */
function machines(ofB: Partial<Share> = {}, ofA: Partial<Share> = {}) {
  const image = { sourceRoot: import.meta.dirname, mountPoint: '/app', initialFiles: [['/seed/old', 'old']] as const };
  const subpaths = [ofB.subpath ?? ''];
  const volume = new SharedVolume({
    name: 'data',
    number: 1,
    seeds: () => [{ image, path: '/seed' }],
    subpaths,
    onContact() {},
  });
  const machine = (node: string, path: string, keys: Partial<Share>) => {
    const share = { volume, node, instances: [node], path, subpath: '', isReadOnly: false, ...keys };
    const files = new TestFileSystem({}, undefined, {}, [share]);
    files.context.draws = () => 0;
    return files;
  };
  return { volume, a: machine('a', '/a', ofA), b: machine('b', '/mnt/b', ofB) };
}

const put = (files: TestFileSystem, path: string) => files.write(files.open(path), 'text');
const inodeAt = (files: TestFileSystem, path: string) => files.system.inodes.find(path, true) as Inode;

describe('a shared volume', () => {
  it('shows each change to all machines, at their own paths', () => {
    const { a, b } = machines();
    a.must(a.calls.mkdir('/a/d', 0o755));
    put(a, '/a/d/new');
    const file = inodeAt(b, '/mnt/b/d/new');
    a.must(a.calls.rename('/a/d', '/a/e'));
    expect(b.tree('/mnt')).toEqual(['/mnt/b', '/mnt/b/e', '/mnt/b/e/new', '/mnt/b/old']);
    expect([file.path, b.calls.realpath('/mnt/b/e/../..'), b.read('/mnt/b/e/new')]).toEqual([
      '/mnt/b/e/new',
      '/mnt',
      'text',
    ]);
  });

  it('is a mount of its own, which may be read-only', () => {
    const { a, b } = machines({ isReadOnly: true });
    const { calls } = a;
    const answers = [calls.rename('/a/old', '/tmp/x'), calls.link('/a/old', '/tmp/x'), calls.rename('/a', '/c')];
    answers.push(b.calls.unlink('/mnt/b/old'), b.calls.mkdir('/mnt/b/d', 0o755));
    expect(answers).toEqual(['EXDEV', 'EXDEV', 'EBUSY', 'EROFS', 'EROFS'].map((errno) => ({ errno })));
    expect(b.calls.open('/mnt/b/old', openFlags.O_RDWR, 0)).toEqual({ errno: 'EROFS' });
  });

  it.each(['ext4', 'posix'] as const)('loses unsynced changes only with the power of its writer (%s)', (model) => {
    const { volume, a, b } = machines();
    put(a, '/a/synced');
    for (const path of ['/a/synced', '/a']) a.sync(path);
    put(a, '/a/new');
    b.losePower(model);
    expect(b.read('/mnt/b/new')).toBe('text');
    a.losePower(model);
    expect(b.tree('/mnt/b')).toEqual(['/mnt/b/old', '/mnt/b/synced']);
    expect(volume.sparedRegions).toEqual([]);
  });

  it('gives the errors and stalls of a disk only to its one writer', () => {
    const { a, b } = machines();
    const file = a.open('/a/new');
    for (const { context } of [a, b]) context.disk.setFull(true);
    expect(a.wait(a.calls.write(file, bytes('x')))).toEqual({ errno: 'ENOSPC' });
    put(b, '/mnt/b/other');
    a.context.disk.stall();
    a.context.disk.failNext({ operation: 'write', mode: 1 });
    expect(a.wait(a.calls.write(file, bytes('x')))).toBe(1);
  });

  it('is spared with several writers, until one has ended for good', () => {
    const { volume, a, b } = machines();
    put(a, '/a/first');
    put(b, '/mnt/b/second');
    a.losePower('posix');
    expect(volume.sparedRegions).toEqual([{ name: 'data', writers: ['a', 'b'] }]);
    b.system.programEnded();
    put(a, '/a/third');
    a.losePower('posix');
    expect(a.tree('/a')).toEqual(['/a/first', '/a/old', '/a/second']);
    expect(a.read('/a/second')).toBe('text');
  });

  it('is spared if its writer has further instances', () => {
    const { volume, a } = machines({}, { instances: ['a', 'b'] });
    put(a, '/a/new');
    a.losePower('ext4');
    expect([a.read('/a/new'), volume.sparedRegions.length]).toEqual(['text', 1]);
  });

  it('counts the writers of a mounted subfolder apart', () => {
    const { volume, a, b } = machines({ subpath: 'db' });
    put(a, '/a/log');
    put(b, '/mnt/b/table');
    b.losePower('ext4');
    expect([a.read('/a/log'), a.read('/a/db/table')]).toEqual(['text', '']);
    // The name of the table has survived, although nobody synced it.
    expect(volume.sparedRegions).toEqual([{ name: 'data/db', writers: ['a', 'b'] }]);
  });

  it('does not sync the files of another folder when a writer ends', () => {
    const { volume, a, b } = machines({ subpath: 'db' });
    put(a, '/a/log');
    put(b, '/mnt/b/table');
    a.system.programEnded();
    b.losePower('ext4');
    expect([a.read('/a/log'), a.read('/a/db/table'), volume.sparedRegions]).toEqual(['text', '', []]);
  });

  it.each([
    ['/tmp', /db is a link that leads out of the volume data/],
    ['missing/below', /cannot create .*db \(ENOENT\)/],
  ])('cannot be mounted through a link to %s', (target, problem) => {
    const { a, b } = machines({ subpath: 'db' });
    a.must(a.calls.rmdir('/a/db'));
    a.must(a.calls.symlink(target, '/a/db'));
    b.system.processStarts(undefined);
    expect(b.unsupported).toEqual([expect.stringMatching(problem)]);
  });

  it('rejects a socket only while another machine has bound it', () => {
    const { a, b } = machines();
    const ino = a.system.socketFiles.create('/a/socket');
    expect(a.system.socketFiles.find('/a/socket')).toBe(ino);
    expect(b.system.socketFiles.find('/mnt/b/socket')).toEqual({ errno: 'ECONNREFUSED' });
    a.system.processEnded();
    expect(b.system.socketFiles.find('/mnt/b/socket')).toBe(ino);
    expect([...a.unsupported, ...b.unsupported]).toEqual([expect.stringMatching(/\/mnt\/b\/socket, which a .* data/)]);
  });
});
