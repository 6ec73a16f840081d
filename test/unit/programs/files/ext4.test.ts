/** One test for each rule in src/programs/machine/files/README.md. Zero bytes are dots. */
import { describe, expect, it } from 'vitest';
import { openFlags } from '../../../../src/programs/machine/files/calls.ts';
import type { FileSystemModel, UnsyncedLoss } from '../../../../src/simulator/disk/context.ts';
import { TestFileSystem } from '../../../support/test-file-system.ts';

const { O_WRONLY, O_CREAT, O_TRUNC, O_APPEND } = openFlags;

type Step = (files: TestFileSystem) => unknown;

const write =
  (name: string, flags: number, text = 'NEW', sync?: 'fsync' | 'fdatasync'): Step =>
  (files) => {
    const file = files.open(`/d/${name}`, O_WRONLY | O_CREAT | flags);
    files.write(file, text);
    if (sync !== undefined) files.must(files.calls.fsync(file, sync === 'fdatasync'));
    files.calls.close(file);
  };
const rename =
  (from: string, to: string): Step =>
  (files) =>
    files.must(files.calls.rename(`/d/${from}`, `/d/${to}`));
const create: Step = (files) => files.open('/d/x');
const syncRoot: Step = (files) => files.sync('/');
const wait =
  (seconds: number): Step =>
  ({ context }) =>
    context.run(context.nowUs + seconds * 1e6);

/** All states that power losses leave after the steps, sorted. */
function outcomes(steps: readonly Step[], model: FileSystemModel = 'ext4', loses?: UnsyncedLoss): readonly string[] {
  const states = Array.from({ length: 100 }, (_, seed) => {
    const files = new TestFileSystem({ '/d/a': 'last' }, seed);
    for (const step of steps) step(files);
    files.losePower(model, loses);
    const entries = files.tree('/d').map((path) => `${path.slice(3)}=${files.read(path)}`);
    return entries.join(' ');
  });
  return [...new Set(states)].sort();
}

describe('a power loss on ext4', () => {
  it('keeps changes of names and truncations in one order', () => {
    const truncate: Step = (files) => files.open('/d/a', O_WRONLY | O_TRUNC);
    expect(outcomes([create, truncate])).toEqual(['a= x=', 'a=last', 'a=last x=']);
    expect(outcomes([create, truncate], 'posix')).toContain('a=');
  });

  it('keeps a name after 5 s, and its data after 35 s', () => {
    expect(outcomes([write('b', 0), wait(4)])).toEqual(['a=last', 'a=last b=', 'a=last b=NEW']);
    expect(outcomes([write('b', 0), wait(6)])).toEqual(['a=last b=', 'a=last b=NEW']);
    expect(outcomes([write('b', 0), wait(36)])).toEqual(['a=last b=NEW']);
    expect(outcomes([write('b', 0), wait(6)], 'posix')).toContain('a=last');
  });

  it('keeps appends up to the end of a write or of a block, without holes', () => {
    const appends = [write('a', O_APPEND, 'AAAAAA'), write('a', O_APPEND, 'BB')];
    expect(outcomes(appends)).toEqual(['a=last', 'a=lastAAAAAA', 'a=lastAAAAAABB']);
    expect(outcomes(appends, 'posix')).toContain('a=last....AABB');
    const long = outcomes([write('a', O_APPEND, 'A'.repeat(5_000))]);
    expect(long).toEqual([0, 4_092, 5_000].map((length) => `a=last${'A'.repeat(length)}`));
  });

  it('leaves zeros in the last block, if a commit has come between an append and its write-back', () => {
    for (const commit of [wait(6), syncRoot])
      expect(outcomes([write('a', O_APPEND), commit])).toEqual(['a=last...', 'a=lastNEW']);
  });

  it('keeps an overwrite without the earlier names, but not an append or a write into a hole', () => {
    expect(outcomes([create, write('a', 0, 'NEXT')])).toContain('a=NEXT');
    expect(outcomes([create, write('a', O_APPEND)])).toEqual(['a=last', 'a=last x=', 'a=lastNEW x=']);
    const sparse: Step = (files) => files.must(files.calls.ftruncate(files.open('/d/b'), 3));
    const intoHole = outcomes([sparse, syncRoot, create, write('b', 0)]);
    expect(intoHole).toEqual(['a=last b=...', 'a=last b=... x=', 'a=last b=NEW x=']);
  });

  it('keeps all earlier names after the sync of any directory, or of a file whose inode has changed', () => {
    expect(outcomes([create, syncRoot])).toEqual(['a=last x=']);
    expect(outcomes([create, write('b', 0, 'NEW', 'fdatasync')])).toEqual(['a=last b=NEW x=']);
    expect(outcomes([create, write('a', O_APPEND, 'NEW', 'fdatasync')])).toEqual(['a=lastNEW x=']);
    expect(outcomes([create, write('a', 0, 'NEXT', 'fsync')])).toEqual(['a=NEXT x=']);
    expect(outcomes([create, write('a', 0, 'NEXT', 'fdatasync')])).toEqual(['a=NEXT', 'a=NEXT x=']);
  });

  it('never keeps a rename over a file without the data, but may under a new name', () => {
    const replace = [write('b', 0), rename('b', 'a')];
    expect(outcomes(replace)).toEqual(['a=NEW', 'a=last', 'a=last b=', 'a=last b=NEW']);
    expect(outcomes(replace, 'posix')).toContain('a=');
    expect(outcomes([write('b', 0), rename('b', 'c'), syncRoot])).toEqual(['a=last c=', 'a=last c=NEW']);
  });

  it('may leave a rewritten file empty, until the first commit after its close', () => {
    expect(outcomes([write('a', O_TRUNC)])).toEqual(['a=', 'a=NEW', 'a=last']);
    expect(outcomes([write('a', O_TRUNC), wait(6)])).toEqual(['a=NEW']);
    const stillOpen: Step = (files) => files.write(files.open('/d/a', O_WRONLY | O_TRUNC), 'NEW');
    expect(outcomes([stillOpen, wait(6)])).toEqual(['a=', 'a=NEW']);
  });
});

describe.each(['ext4', 'posix'] as const)('a power loss with a fixed outcome, on %s,', (model) => {
  it.each([
    ['all', [write('b', 0), write('a', O_APPEND)], 'a=last'],
    ['data', [write('a', O_TRUNC), write('b', 0)], model === 'ext4' ? 'a=' : 'a= b='],
    ['tail', [write('a', O_APPEND, 'A'.repeat(9_000))], `a=last${'A'.repeat(4_092)}`],
    ['tail', [write('a', O_APPEND)], 'a=lastNEW'],
  ] as const)('loses %s, as a random one may', (loses, steps, state) => {
    expect(outcomes(steps, model, loses)).toEqual([state]);
    if (model === 'ext4') expect(outcomes(steps, model)).toContain(state);
  });
});
