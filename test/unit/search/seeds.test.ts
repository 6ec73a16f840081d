import { describe, expect, it } from 'vitest';
import { isInShard } from '../../../src/search/report.ts';
import { isSelfChecked } from '../../../src/search/seed-loop.ts';

const places = Array.from({ length: 1_000 }, (_, place) => place);

describe('seeds', () => {
  it('belong to exactly one shard, in turn', () => {
    for (const place of places.slice(0, 20)) {
      expect([1, 2, 3].filter((index) => isInShard(place, { index, of: 3 }))).toEqual([(place % 3) + 1]);
    }
  });

  it.each([
    [0, []],
    [1, [0]],
    [20_000, [0, 50, 100, 150, 200]],
    [400_000, [0, 3, 5, 8, 10, 13]],
  ])('are repeated with a share of %i ppm, always the first one', (ppm, expected) => {
    const last = expected.at(-1) ?? 999;
    expect(places.filter((place) => place <= last && isSelfChecked(place, ppm))).toEqual(expected);
  });

  it('are all repeated with a share of 100%', () => {
    expect(places.every((place) => isSelfChecked(place, 1_000_000))).toBe(true);
  });
});
