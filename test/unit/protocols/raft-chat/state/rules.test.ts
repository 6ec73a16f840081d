/** Each rule against the sentence of the paper that it implements. */
import { describe, expect, it } from 'vitest';
import { correctRules as rules } from '../../../../../src/protocols/raft-chat/state/rules.ts';

describe('a vote', () => {
  it('is given once per term, again to the same candidate, and never for another term (Raft, section 5.2)', () => {
    expect(rules.mayVote({ term: 5, vote: 0 }, 5, 2)).toBe(true);
    expect(rules.mayVote({ term: 5, vote: 2 }, 5, 2)).toBe(true);
    expect(rules.mayVote({ term: 5, vote: 3 }, 5, 2)).toBe(false);
    expect(rules.mayVote({ term: 5, vote: 0 }, 4, 2)).toBe(false);
  });

  it('is given to logs that are at least as up to date: by last term, then by length (Raft, section 5.4.1)', () => {
    const own = { term: 3, index: 7 };
    expect(rules.isUpToDate({ term: 4, index: 1 }, own)).toBe(true);
    expect(rules.isUpToDate({ term: 3, index: 7 }, own)).toBe(true);
    expect(rules.isUpToDate({ term: 3, index: 6 }, own)).toBe(false);
    expect(rules.isUpToDate({ term: 2, index: 99 }, own)).toBe(false);
  });

  it('as a pre-vote is refused while a leader is heard, or for an old term (thesis, section 9.6)', () => {
    expect(rules.mayPreVote({ term: 5, vote: 2 }, 6, false)).toBe(true);
    expect(rules.mayPreVote({ term: 5, vote: 2 }, 6, true)).toBe(false);
    expect(rules.mayPreVote({ term: 5, vote: 0 }, 5, false)).toBe(false);
  });
});

describe('an entry', () => {
  it('is committed by counting in its own term only (Raft, section 5.4.2)', () => {
    expect(rules.mayCommitByCounting(4, 4)).toBe(true);
    expect(rules.mayCommitByCounting(3, 4)).toBe(false);
  });

  it('is committed at a follower only if the append has verified it, and stays committed', () => {
    expect(rules.followerCommitIndex(3, 9, 5, 12)).toBe(5);
    expect(rules.followerCommitIndex(3, 4, 5, 12)).toBe(4);
    expect(rules.followerCommitIndex(3, 2, 5, 12)).toBe(3);
  });

  it('is replaced by one of another term', () => {
    expect(rules.conflicts(2, 3, false)).toBe(true);
    expect(rules.conflicts(3, 3, false)).toBe(false);
    expect(rules.conflicts(undefined, 3, false)).toBe(false);
  });
});

describe('a quorum', () => {
  it.each([
    [1, 1],
    [3, 2],
    [5, 3],
    [7, 4],
  ])('of %i is %i', (count, needed) => {
    const voters = Array.from({ length: count }, (_, nth) => nth + 1);
    expect(rules.isQuorum([voters], (node) => node <= needed)).toBe(true);
    expect(rules.isQuorum([voters], (node) => node < needed)).toBe(false);
  });

  it('of two voters needs both, as did all commits since (Raft, sections 5.4.3 and 6)', () => {
    const [two, three] = [
      [1, 2],
      [1, 2, 3],
    ];
    expect(rules.isInEveryQuorum([[two]], new Set([1]))).toBe(true);
    expect(rules.isInEveryQuorum([[two]], new Set([3]))).toBe(false);
    expect(rules.isInEveryQuorum([[three]], new Set([1]))).toBe(false);
    // The way from three to two, and on it; then the way back, which ends where others decide.
    expect(rules.isInEveryQuorum([[three], [three, two]], new Set([1]))).toBe(false);
    expect(rules.isInEveryQuorum([[three, two], [two]], new Set([1]))).toBe(true);
    expect(rules.isInEveryQuorum([[two], [two, three]], new Set([1]))).toBe(false);
    // Two of three miss no commit of the three, nor of any two of them.
    expect(rules.isInEveryQuorum([[three], [three, two]], new Set([1, 3]))).toBe(true);
  });
});
