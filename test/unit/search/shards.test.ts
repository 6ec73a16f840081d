import { describe, expect, it } from 'vitest';
import type { ExplorationResults } from '../../../src/search/results.ts';
import { blobLines, blobName, mergeShards, readBlob } from '../../../src/search/shards.ts';
import { explorationWith, failingAt, ranAt, recordedAt } from '../../support/exploration-results.ts';

const ran = failingAt(0, 'persisted/lost', 9);

function part(index: number, given: Partial<ExplorationResults> = {}): { file: string; results: ExplorationResults } {
  return {
    file: `p/${index}`,
    results: explorationWith({ shard: { index, of: 2 }, runs: [ranAt(index - 1)], ...given }),
  };
}

describe('a blob', () => {
  const results = explorationWith({ runs: [ran, ranAt(1)], recorded: [recordedAt(ran, ['crash-leader #1'])] });

  it('is read as it was written', () => {
    expect(readBlob(blobLines(results), 'f')).toEqual(results);
    expect(blobName({ index: 2, of: 4 })).toBe('shard-2-of-4.json');
  });

  const lines = [...blobLines(results)];
  const [first = '', ...others] = lines;

  it.each([
    ['ends in a line', [first, others[0]?.slice(0, 40) ?? '']],
    ['ends between two lines', lines.slice(0, -1)],
    ['is empty', []],
    ['lacks a line', [first, ...others.slice(1)]],
  ])('is refused if it %s', (_, damaged) => {
    expect(readBlob(damaged, 'f')).toMatchObject({ file: 'f', message: 'is incomplete or damaged' });
  });

  it('is refused if any of its bytes has changed', () => {
    const text = lines.join('\n');
    for (let at = 0; at < text.length; at += 7) {
      const changed = text.slice(0, at) + (text[at] === '1' ? '2' : '1') + text.slice(at + 1);
      expect(readBlob(changed.split('\n'), 'f')).toMatchObject({ file: 'f', message: expect.any(String) });
    }
  });

  it.each([
    ['is something else', ['{ "blob": 2 }']],
    ['is of another version', [first.replace(/"blob":\d+/, '"blob":99'), ...others]],
  ])('says that it %s', (_, other) => {
    expect(readBlob(other, 'f')).toMatchObject({ file: 'f', message: 'was written by another version of tutti' });
  });
});

describe('parts', () => {
  it('are joined in order of suite and place', () => {
    const { results, problems } = mergeShards([
      part(2, { runs: [ranAt(1), ranAt(3)] }),
      part(1, { runs: [ranAt(0), ranAt(2)] }),
    ]);
    expect(problems).toEqual([]);
    expect(results).toMatchObject({ shard: undefined, ended: 'done', timing: { wallMs: 2_000, workers: 4 } });
    expect(results.runs.map(({ jobIndex }) => jobIndex)).toEqual([0, 1, 2, 3]);
  });

  it('keep the first failure of each kind, as one machine would', () => {
    const recorded = (places: readonly number[]) =>
      places.map((at) => recordedAt(failingAt(at, 'persisted/lost', 99 - at)));
    const { results } = mergeShards([
      part(1, { recorded: recorded([8, 4, 0]) }),
      part(2, { recorded: recorded([9, 7, 1]) }),
    ]);
    expect(results.recorded.map(({ jobIndex }) => jobIndex)).toEqual([0]);
  });

  it.each([
    ['missing', [part(2)], [{ file: undefined, description: 'shard 1 of 2 is missing' }]],
    [
      'there twice',
      [part(1), { ...part(1), file: 'p/x' }, part(2)],
      [{ file: 'p/x', description: 'was ignored, because p/1 is also shard 1 of 2' }],
    ],
    [
      'of something else',
      [part(1, { fingerprint: 'other' }), part(1), part(2)],
      [{ file: 'p/1', description: 'was ignored, because it is not from the same search as p/1' }],
    ],
  ])('are refused if they are %s', (_, parts, gaps) => {
    const [first, ...others] = parts;
    if (first === undefined) throw new Error('at least one');
    const merged = mergeShards([first, ...others]);
    expect(merged.problems).toEqual(gaps);
    expect(merged.results.ended).toBe(parts.length === 1 ? 'partial' : 'done');
  });

  it('pass on an interrupt and a bug', () => {
    const bug = { message: 'm', stack: 's' };
    const { results } = mergeShards([part(1), part(2, { ended: 'interrupted', bug })]);
    expect(results).toMatchObject({ ended: 'interrupted', bug });
  });
});
