/** What is left of a log when some of its bytes are damaged. */
import { describe, expect, it } from 'vitest';
import { batchesOf, readingOf, segmentsOf } from '../entries.ts';

/** Flips a bit in the nth batch, from 0, of the first segment. */
function rotten(segments: readonly Uint8Array[], nth: number): readonly Uint8Array[] {
  const [first, ...others] = segments;
  const bytes = first!.slice();
  bytes[batchesOf(bytes)[nth]!.to - 1]! ^= 4;
  return [bytes, ...others];
}

const sound = { damagedThrough: '0/0', end: 'contract', aside: 0 };

describe('a log’s segments', () => {
  it('contain the newest entry for each index, across segments', () => {
    expect(readingOf(segmentsOf(['1:1..3', '2:3..4'], ['2:5..6', '3:5..5']))).toEqual({ ...sound, terms: '11223' });
  });

  it('end before a torn batch', () => {
    const [first, second] = segmentsOf(['1:1..3'], ['1:4..5', '2:5..6']) as [Uint8Array, Uint8Array];
    expect(readingOf([first, second.subarray(0, -1)])).toEqual({ ...sound, terms: '11111', end: 'torn' });
    expect(readingOf([first, second.subarray(0, 9)])).toEqual({ ...sound, terms: '111', end: 'torn' });
  });

  it('detach entries after a damaged batch, and remember how far they reached', () => {
    const lost = rotten(segmentsOf(['1:1..3', '1:4..5', '1:6..7'], ['1:8..9']), 1);
    expect(readingOf(lost)).toEqual({ terms: '111', damagedThrough: '9/1', end: 'contract', aside: 4 });
  });

  it('continue after a damaged batch if the entry before is there in the right term', () => {
    expect(readingOf(rotten(segmentsOf(['1:1..3', '1:4..5', '2:4..4']), 1))).toEqual({ ...sound, terms: '1112' });
    const replaced = rotten(segmentsOf(['1:1..3', '1:4..5', '1:6..7'], ['2:4..4']), 1);
    expect(readingOf(replaced)).toEqual({ ...sound, terms: '1112' });
  });

  it('do not continue after a lost truncation', () => {
    const lost = rotten(segmentsOf(['1:1..5', '2:4..5', '2:6..6']), 1);
    expect(readingOf(lost)).toEqual({ terms: '11111', damagedThrough: '6/2', end: 'contract', aside: 1 });
  });

  it('remember how far a missing segment reached', () => {
    const [first, , third] = segmentsOf(['1:1..3'], ['1:4..5'], ['1:6..6']);
    expect(readingOf([first, undefined, third])).toEqual({
      terms: '111',
      damagedThrough: '6/1',
      end: 'contract',
      aside: 1,
    });
  });

  it('report an unknown end if nothing shows how far they reached', () => {
    const [first, second] = segmentsOf(['1:1..3', '1:4..5'], ['1:6..6']) as [Uint8Array, Uint8Array];
    expect(readingOf([first.subarray(0, -1), second.subarray(0, -1)])).toMatchObject({ end: 'cut short' });
  });
});
