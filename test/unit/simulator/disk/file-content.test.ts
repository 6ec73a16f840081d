import { describe, expect, it } from 'vitest';
import type { DurableUpdate } from '../../../../src/simulator/disk/file-content.ts';
import { FlatFile } from '../../../../src/simulator/disk/flat-volume.ts';
import { bytes, losing, named, text } from '../fake-disk-context.ts';

const file = (content: string) => new FlatFile(4, bytes(content));
const cached = (it: FlatFile) => text(it.read(0, it.size));
const durable = (it: FlatFile) => text(it.durableBytes());
/** The changes that a disk reader gets. */
const reported = (it: FlatFile, update: DurableUpdate | undefined) => it.uncorrupted.apply(update!);

describe('the initial bytes', () => {
  it('take up space, stay unchanged, and do not return when the file shrinks and grows', () => {
    const initial = bytes('aaaabbbbccccd');
    const it = new FlatFile(4, initial);
    it.write(1, bytes('x'), named('w1'));
    expect([cached(it), it.writtenBytes]).toEqual(['axaabbbbccccd', 16]);
    it.truncate(5, named('t1'));
    it.truncate(12, named('t2'));
    expect([...it.read(4, 8)]).toEqual([...bytes('b'), 0, 0, 0, 0, 0, 0, 0]);
    expect([it.writtenBytes, it.isAllocated(8, 4)]).toEqual([8, false]);
    expect([durable(it), text(initial)]).toEqual(['aaaabbbbccccd', 'aaaabbbbccccd']);
  });
});

describe('a sync', () => {
  it('brings to the platter what the cache held when the sync was issued', () => {
    const it = file('aaaa');
    it.write(2, bytes('bbb'), named('w1'));
    const capture = it.snapshot();
    it.write(0, bytes('ccc'), named('w2'));
    expect(reported(it, it.makeDurable(capture))).toEqual([
      { from: 2, to: 4, bytes: bytes('bb') },
      { from: 4, to: 5, bytes: bytes('b') },
    ]);
    expect([durable(it), cached(it)]).toEqual(['aabbb', 'cccbb']);
  });

  it('leaves a sector that was written again unsynced, with its content of the issue durable', () => {
    const it = file('');
    it.write(0, bytes('old'), named('w1'));
    const capture = it.snapshot();
    it.write(0, bytes('new'), named('w2'));
    it.makeDurable(capture);
    const loss = losing('w2 sector 1 kept');
    it.losePower(loss);
    expect([durable(it), loss.asked]).toEqual(['old', ['w2 sector 1 kept']]);
  });

  it('does not go back when an earlier sync completes after a later one', () => {
    const it = file('');
    it.write(0, bytes('old'), named('w1'));
    const first = it.snapshot();
    it.write(0, bytes('new'), named('w2'));
    it.truncate(2, named('t1'));
    const second = it.snapshot();
    it.makeDurable(second);
    expect(it.makeDurable(first)).toBeUndefined();
    expect(durable(it)).toBe('ne');
  });

  it('covers in a later sync what an earlier one in flight covers too', () => {
    const it = file('aaaaaaaa');
    it.truncate(2, named('t1'));
    it.write(4, bytes('bb'), named('w1'));
    const first = it.snapshot();
    it.write(0, bytes('c'), named('w2'));
    const second = it.snapshot();
    it.makeDurable(first);
    expect(durable(it)).toBe('aa..bb');
    it.makeDurable(second);
    expect(durable(it)).toBe('ca..bb');
  });

  it('leaves a later truncation unsynced', () => {
    const it = file('aaaa');
    it.write(0, bytes('b'), named('w1'));
    const capture = it.snapshot();
    it.truncate(2, named('t1'));
    it.makeDurable(capture);
    expect(durable(it)).toBe('baaa');
    it.makeDurable(it.snapshot());
    expect(durable(it)).toBe('ba');
  });

  it('tells of an append as an append, of a cut as a cut, and of nothing as nothing', () => {
    const it = file('aaaaa');
    const sync = () => reported(it, it.makeDurable(it.snapshot()));
    it.write(5, bytes('bb'), named('w1'));
    expect(sync()).toEqual([{ from: 5, to: 7, bytes: bytes('bb') }]);
    it.truncate(3, named('t1'));
    expect(sync()).toEqual([{ from: 3, to: 7, bytes: bytes('') }]);
    it.write(0, bytes('aaa'), named('w2'));
    expect(sync()).toEqual([]);
    it.truncate(5, named('t2'));
    expect(sync()).toEqual([{ from: 3, to: 5, bytes: bytes('\0\0') }]);
  });

  it('tells of changes far apart one by one, and of what was cut and grew again as one', () => {
    const it = file('aaaaaaaaaaaaaaaa');
    it.write(0, bytes('b'), named('w1'));
    it.write(9, bytes('b'), named('w2'));
    expect(reported(it, it.makeDurable(it.snapshot()))).toEqual([
      { from: 0, to: 1, bytes: bytes('b') },
      { from: 9, to: 10, bytes: bytes('b') },
    ]);
    it.truncate(10, named('t1'));
    it.write(12, bytes('cc'), named('w3'));
    expect(reported(it, it.makeDurable(it.snapshot()))).toEqual([{ from: 10, to: 16, bytes: bytes('\0\0cc') }]);
  });
});

describe('a power loss', () => {
  it('keeps or loses sector by sector, and leaves holes of zeros', () => {
    const it = file('');
    it.write(2, bytes('aabbbbcc'), named('w1'));
    const loss = losing('w1 sector 2 kept');
    expect(reported(it, it.losePower(loss))).toEqual([{ from: 0, to: 10, bytes: bytes('\0\0aa\0\0\0\0cc') }]);
    expect([cached(it), durable(it)]).toEqual(['..aa....cc', '..aa....cc']);
    expect(loss.asked).toEqual(['w1 sector 1 kept', 'w1 sector 2 kept', 'w1 sector 3 kept']);
    expect(loss.counted.sort()).toEqual(['kept-sector', 'kept-sector', 'lost-sector', 'torn-write']);
  });

  it('is shorter when the extension was lost', () => {
    const it = file('aa');
    it.write(2, bytes('bbbbbb'), named('w1'));
    it.losePower(losing('w1 sector 2 kept'));
    expect(cached(it)).toBe('aabb');
  });

  it('a sector shared by two writes is one decision, named by the last', () => {
    const it = file('');
    it.write(0, bytes('aa'), named('w1'));
    it.write(2, bytes('bb'), named('w2'));
    const loss = losing('w2 sector 1 kept');
    it.losePower(loss);
    expect([cached(it), loss.asked, loss.counted]).toEqual(['', ['w2 sector 1 kept'], ['lost-sector']]);
  });

  it('does not count a write as torn that was lost or kept whole', () => {
    const it = file('');
    it.write(0, bytes('aaaaaaaa'), named('w1'));
    it.write(8, bytes('bbbbbbbb'), named('w2'));
    const loss = losing('w1 sector 1 kept', 'w1 sector 2 kept');
    it.losePower(loss);
    expect(loss.counted).not.toContain('torn-write');
    expect(cached(it)).toBe('........bbbbbbbb');
  });

  it('keeps or loses a truncation', () => {
    const kept = file('aaaabbbb');
    kept.truncate(2, named('t1'));
    expect(reported(kept, kept.losePower(losing()))).toEqual([{ from: 2, to: 8, bytes: bytes('') }]);
    expect(cached(kept)).toBe('aa');

    const lost = file('aaaabbbb');
    lost.truncate(2, named('t1'));
    expect(reported(lost, lost.losePower(losing('t1 kept')))).toEqual([]);
    expect(cached(lost)).toBe('aaaabbbb');
  });

  it('loses the writes and truncations after a lost truncation, but not those before', () => {
    const it = file('aaaabbbbcccc');
    it.write(0, bytes('dddd'), named('w1'));
    it.truncate(6, named('t1'));
    it.write(8, bytes('e'), named('w2'));
    it.truncate(10, named('t2'));
    it.losePower(losing('t1 kept'));
    expect(cached(it)).toBe('ddddbbbbcccc');
  });

  it('may keep an extension whose bytes it loses', () => {
    const it = file('aa');
    it.truncate(6, named('t1'));
    it.write(4, bytes('bb'), named('w1'));
    it.losePower(losing('w1 sector 1 kept'));
    expect(cached(it)).toBe('aa....');
  });

  it('asks nothing about what is synced, nor a second time', () => {
    const it = file('');
    it.write(0, bytes('aaaa'), named('w1'));
    it.truncate(2, named('t1'));
    it.makeDurable(it.snapshot());
    const loss = losing();
    it.losePower(loss);
    it.write(0, bytes('bb'), named('w2'));
    it.losePower(loss);
    it.losePower(loss);
    expect(loss.asked).toEqual(['w2 sector 1 kept']);
  });

  it('asks nothing about what was cut away, nor about writes of nothing and truncations to the same size', () => {
    const it = file('');
    it.write(0, bytes('aaaabbbb'), named('w1'));
    it.truncate(4, named('t1'));
    it.truncate(4, named('t2'));
    it.write(1, bytes(''), named('w2'));
    it.write(9, bytes(''), named('w3'));
    const loss = losing();
    it.losePower(loss);
    expect([loss.asked, cached(it)]).toEqual([['t1 kept', 'w1 sector 1 kept'], 'aaaa']);
  });
});
