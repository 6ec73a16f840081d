import { describe, expect, it } from 'vitest';
import type { DiskFaults } from '../../../../src/simulator/disk/operations.ts';
import { bytes, FakeDiskContext } from '../fake-disk-context.ts';

/** A disk that may do so, with a durable file `a`, of sectors of four bytes. */
function diskThat(faults: Partial<DiskFaults>, content = 'aaaabbbb'): FakeDiskContext {
  return new FakeDiskContext(new Map([['a', bytes(content)]]), 4, faults);
}

const often = 500_000;

describe('a failure', () => {
  it('has the decision ID of its operation, and is only decided if it is configured', () => {
    const world = diskThat({ failWritePpm: often });
    world.write('a', 0, 'x');
    world.sync('a');
    world.ask((disk, done) => disk.read('a', 0, 1, done));
    expect([...world.asked]).toEqual([
      'write s1 a #1 latency',
      'write s1 a #1 failure',
      'sync s1 a #1 latency',
      'read s1 a #1 latency',
    ]);
  });

  it('of a read is an error and no bytes', () => {
    const world = diskThat({ failReadPpm: often });
    world.decided.set('read s1 a #1 failure', 1).set('list s1 directory #1 failure', 2);
    const { error, value } = world.ask<Uint8Array>((disk, done) => disk.read('a', 0, 4, done));
    expect([error?.code, value.length]).toEqual(['io', 0]);
    expect(world.ask<readonly string[]>((disk, done) => disk.list(done)).error?.code).toBe('io');
    expect([world.counters.get('failed-read'), world.failures]).toEqual([2, 2]);
  });

  it.each([
    [1, { a: 'aaaabbbb' }],
    [2, { a: 'xaaabbbb' }],
  ])('of a write, in way %i, leaves %o', (way, left) => {
    const world = diskThat({ failWritePpm: often });
    world.decided.set('write s1 a #1 failure', way);
    const { error } = world.ask<undefined>((disk, done) => disk.write('a', 0, bytes('x'), done));
    expect(error?.code).toBe('io');
    expect(world.files()).toEqual(left);
    expect(world.counters.get('failed-write')).toBe(1);
  });

  it('of a sync leaves pages that are clean, and gone when power is', () => {
    const world = diskThat({ failSyncPpm: often });
    world.decided.set('sync s1 a #1 failure', 1);
    world.write('a', 4, 'xx');
    expect(world.ask<undefined>((disk, done) => disk.sync('a', done)).error?.code).toBe('io');
    world.sync('a');
    expect([world.files(), world.durableFiles()]).toEqual([{ a: 'aaaaxxbb' }, { a: 'aaaabbbb' }]);
    world.crash();
    expect(world.files()).toEqual({ a: 'aaaaxxbb' });
    world.losePower();
    expect(world.files()).toEqual({ a: 'aaaabbbb' });
    expect([...world.asked].filter((decisionId) => decisionId.endsWith('kept'))).toEqual([]);
  });

  it('of a sync may leave what the platter holds, and the length', () => {
    const world = diskThat({ failSyncPpm: often });
    world.decided.set('sync s1 a #1 failure', 2);
    world.write('a', 6, 'xxxxx');
    world.ask<undefined>((disk, done) => disk.sync('a', done));
    expect(world.files()).toEqual({ a: 'aaaabbbb...' });
  });

  it('of a sync takes nothing from what is written again', () => {
    const world = diskThat({ failSyncPpm: often });
    world.decided.set('sync s1 a #1 failure', 1);
    world.write('a', 4, 'xx');
    world.port.sync('a', () => {});
    world.write('a', 4, 'yy');
    world.run();
    world.sync('a');
    expect(world.durableFiles()).toEqual({ a: 'aaaayybb' });
  });

  it('of a sync of the directory leaves the names to the next one', () => {
    const world = diskThat({ failSyncPpm: often });
    world.decided.set('syncDirectory s1 directory #1 failure', 1);
    world.rename('a', 'b');
    world.syncDirectory();
    expect(world.durableFiles()).toEqual({ a: 'aaaabbbb' });
    world.syncDirectory();
    expect(world.durableFiles()).toEqual({ b: 'aaaabbbb' });
  });
});

describe('a lying sync', () => {
  it('is answered as done, tells the reader nothing, and leaves all to a later one', () => {
    const world = diskThat({ liePpm: often });
    world.decided.set('sync s1 a #1 lie', 1);
    world.write('a', 0, 'xxxx');
    expect(world.ask<undefined>((disk, done) => disk.sync('a', done)).error).toBeUndefined();
    expect(world.durableFiles()).toEqual({ a: 'aaaabbbb' });
    expect([world.counters.get('lying-sync'), world.damages]).toEqual([1, ['lying-sync']]);
    world.sync('a');
    expect(world.durableFiles()).toEqual({ a: 'xxxxbbbb' });
  });

  it('of a directory brings no names', () => {
    const world = diskThat({ liePpm: often });
    world.decided.set('syncDirectory s1 directory #1 lie', 1).set('rename s1 a>b #1 name kept', 0);
    world.rename('a', 'b');
    world.syncDirectory();
    world.losePower();
    expect(world.files()).toEqual({ a: 'aaaabbbb' });
  });
});

describe('a torn sector', () => {
  it.each([
    [1, 'xxaabbbb'],
    [2, 'aaxxbbbb'],
  ])('is new in one half: %i', (half, left) => {
    const world = diskThat({ tearPpm: often });
    world.decided.set('write s1 a #1 sector 1 torn', half);
    world.write('a', 0, 'xxxx');
    world.losePower();
    expect([world.files(), world.durableFiles()]).toEqual([{ a: left }, { a: left }]);
    expect([...world.counters]).toEqual([
      ['torn-sector', 1],
      ['torn-write', 1],
    ]);
  });
});

describe('rot', () => {
  const resting = { file: 'a', excludesLastBatch: true };

  it('flips bits, and shows at once where nothing is to be written; the reader is not told', () => {
    const world = diskThat({}, 'aaaabbbb');
    world.write('a', 4, 'xxxx');
    world.disk.rot(resting, 1, 3);
    world.disk.rot(resting, 5, 3);
    expect([world.files(), world.durableFiles()]).toEqual([{ a: 'abaaxxxx' }, { a: 'aaaabbbb' }]);
    world.sync('a');
    world.losePower();
    expect([world.files(), world.durableFiles()]).toEqual([{ a: 'abaaxxxx' }, { a: 'aaaaxxxx' }]);
    expect(world.damages).toEqual(['rot', 'rot']);
  });

  it('exempts the sectors of the last sync of any file with the same masked name', () => {
    const world = new FakeDiskContext();
    world.establish('log-1', 'aaaabbbb');
    world.establish('log-2', 'cccc');
    world.write('log-2', 4, 'dddd');
    world.sync('log-2');
    const bytesOf = (file: string, excludesLastBatch = true) => world.disk.rottableBytes({ file, excludesLastBatch });
    expect([bytesOf('log-1'), bytesOf('log-2'), bytesOf('log-2', false)]).toEqual([8, 4, 8]);
    world.disk.rot({ file: 'log-2', excludesLastBatch: false }, 4, 1);
    expect(world.damages).toEqual(['rot', 'rot-of-last-batch']);
    expect(world.files()).toEqual({ 'log-1': 'aaaabbbb', 'log-2': 'cccceddd' });
  });

  it('exempts the sync before, until the file of the last one has a durable name', () => {
    const world = new FakeDiskContext();
    world.establish('log-1', 'aaaa');
    world.write('log-2', 0, 'bbbb');
    world.sync('log-2');
    const older = { file: 'log-1', excludesLastBatch: true };
    expect(world.disk.rottableBytes(older)).toBe(0);
    world.syncDirectory();
    expect(world.disk.rottableBytes(older)).toBe(4);
  });

  it('may befall a file that took its place by a rename', () => {
    const world = new FakeDiskContext();
    world.establish('snapshot.draft', 'aaaa');
    world.rename('snapshot.draft', 'snapshot');
    world.syncDirectory();
    expect(world.disk.rottableBytes({ file: 'snapshot', excludesLastBatch: true })).toBe(4);
  });
});

describe('a disk that stalls', () => {
  it('completes nothing until it goes on, and then all, in order', () => {
    const world = diskThat({});
    const done: string[] = [];
    world.disk.stall();
    world.decided.set('write s1 a #1 latency', 200);
    world.port.write('a', 0, bytes('x'), () => done.push('slow'));
    world.port.write('a', 1, bytes('y'), () => done.push('fast'));
    world.run(5_000);
    expect(done).toEqual([]);
    world.disk.resume();
    world.run();
    expect(done).toEqual(['fast', 'slow']);
  });

  it('answers no process that crashed meanwhile', () => {
    const world = diskThat({});
    world.disk.stall();
    world.port.write('a', 0, bytes('x'), () => expect.fail('liveness'));
    world.run(5_000);
    world.crash();
    world.disk.resume();
    world.run();
    expect(world.files()).toEqual({ a: 'xaaabbbb' });
  });
});

describe('a full disk', () => {
  it('refuses what would grow, and nothing else', () => {
    const world = diskThat({});
    world.disk.setFull(true);
    const code = (issue: Parameters<typeof world.ask<undefined>>[0]) => world.ask<undefined>(issue).error?.code;
    expect(code((disk, done) => disk.write('a', 7, bytes('xx'), done))).toBe('full');
    expect(code((disk, done) => disk.write('b', 0, bytes(''), done))).toBe('full');
    expect(code((disk, done) => disk.truncate('a', 9, done))).toBe('full');
    expect(code((disk, done) => disk.write('a', 7, bytes('x'), done))).toBeUndefined();
    expect(code((disk, done) => disk.truncate('a', 2, done))).toBeUndefined();
    expect([world.counters.get('refused-write'), world.files()]).toEqual([3, { a: 'aa' }]);
    world.disk.setFull(false);
    expect(code((disk, done) => disk.write('b', 0, bytes('x'), done))).toBeUndefined();
  });
});

it('nothing goes wrong by itself on a disk that was healed', () => {
  const all = { failReadPpm: 1e6, failWritePpm: 1e6, failSyncPpm: 1e6, liePpm: 1e6, tearPpm: 1e6 };
  const world = diskThat(all);
  world.draws = () => 1;
  world.disk.heal();
  world.write('a', 0, 'x');
  world.sync('a');
  expect([world.files(), world.durableFiles()]).toEqual([{ a: 'xaaabbbb' }, { a: 'xaaabbbb' }]);
  expect([...world.counters]).toEqual([]);
});
