import { describe, expect, it } from 'vitest';
import {
  type FindingCount,
  isUncovered,
  judgeEntries,
  judgeEntry,
  type LongerRuns,
  needsAnotherRound,
  needsLongerRuns,
  needsTrial,
  type Round,
  roundOf,
  type SearchedFindings,
  type Trial,
  type WaivableEntry,
} from '../../../src/judge/gate.ts';
import type { FaultSet } from '../../../src/scenario/index.ts';
import { findingOf } from '../../support/exploration-results.ts';

const lost: WaivableEntry = { key: { name: 'lost' }, faults: ['crashes', 'deploys'], waiver: null };
const known: WaivableEntry = { ...lost, waiver: 'known' };

/** A side that has finished the tests a and b, and the seeds 1 to 10. */
function sideWith(...counts: readonly Partial<FindingCount>[]): SearchedFindings {
  const empty = { ...lost, checks: [], tests: {}, messagesByTest: {}, messagesBySeed: {} };
  const findingCounts = counts.map((count) => ({ ...empty, ...count }));
  return { findingCounts, finishedTests: ['a', 'b'], nextSeed: 11, unfinishedSeeds: [] };
}

const losing = (messages: number) => sideWith({ messagesByTest: { a: messages } });

describe('an entry is old if the report of the base covers it', () => {
  it.each<[Partial<FindingCount>, string]>([
    [{}, 'old'],
    [{ faults: ['crashes'] }, 'old'],
    [{ waiver: 'known' }, 'old'],
    [{ faults: ['crashes', 'deploys', 'power-loss'] }, 'undecided'],
    [{ faults: [] }, 'undecided'],
    [{ key: { name: 'duplicated' } }, 'undecided'],
  ])('a base with %j makes it %s', (count, status) => {
    expect(judgeEntry(lost, losing(1), sideWith(count)).status).toBe(status);
    expect(isUncovered(lost, sideWith(count))).toBe(status !== 'old');
  });

  it('without a base, only a waiver helps', () => {
    expect([lost, known].map((entry) => judgeEntry(entry, losing(99), null).status)).toEqual(['failed', 'known']);
  });
});

describe('an entry is worse if it affects three times as many messages, and at least 20 more', () => {
  it.each([
    { base: 2, change: 21, isWorse: false },
    { base: 2, change: 22, isWorse: true },
    { base: 100, change: 299, isWorse: false },
    { base: 100, change: 300, isWorse: true },
  ])('even if it is known: %j', ({ base, change, isWorse }) => {
    const judged = (entry: WaivableEntry) => judgeEntry(entry, losing(change), losing(base));
    expect(judged(lost)).toEqual({ status: isWorse ? 'worse' : 'old', damage: { base, change } });
    expect(judged(known).status).toBe(isWorse ? 'worse' : 'known');
  });

  it.each(['expected', 'allowed'] as const)('but not if it is %s', (waiver) => {
    expect(judgeEntry({ ...lost, waiver }, losing(99), losing(1)).status).toBe(waiver);
  });

  it('in the findings that it covers', () => {
    const side = sideWith(
      { messagesByTest: { a: 1 } },
      { messagesByTest: { a: 10 }, faults: ['crashes', 'deploys', 'power-loss'] },
      { messagesByTest: { a: 100 }, faults: ['power-loss'] },
    );
    expect(judgeEntry(lost, side, side).damage).toEqual({ change: 11, base: 11 });
  });

  it.each<[Partial<SearchedFindings>, number]>([
    [{}, 1111],
    [{ nextSeed: null }, 1111],
    [{ finishedTests: ['a'] }, 1101],
    [{ unfinishedSeeds: ['9'] }, 1011],
    [{ nextSeed: 10 }, 111],
  ])('in the jobs that both sides have finished: %j', (progress, messages) => {
    const whole = sideWith({ messagesByTest: { a: 1, b: 10 }, messagesBySeed: { 9: 100, 10: 1000 } });
    const part = { ...whole, ...progress };
    const damage = { change: messages, base: messages };
    expect(judgeEntry(lost, whole, part).damage).toEqual(damage);
    expect(judgeEntry(lost, part, whole).damage).toEqual(damage);
  });
});

describe('a covered entry is worse if each of five rounds of longer runs is far worse', () => {
  const far = { change: 60, base: 20 };
  const four = [far, far, far, far];
  const measured = (rounds: readonly Round[]): LongerRuns => ({ outcome: 'measured', rounds });

  it.each<[LongerRuns, string]>([
    [measured([...four, far]), 'worse'],
    [measured([...four, { change: 59, base: 20 }]), 'old'],
    [measured([{ change: 19, base: null }]), 'old'],
    [{ outcome: 'cannot-run', reason: '' }, 'old'],
    [{ outcome: 'unfinished', reason: '' }, 'undecided'],
  ])('%j makes it %s, even if it is known', (longerRuns, status) => {
    const statusOf = (entry: WaivableEntry) => judgeEntry({ ...entry, longerRuns }, losing(1), losing(1)).status;
    expect([statusOf(lost), statusOf(known)]).toEqual([status, status === 'old' ? 'known' : status]);
  });

  it('so the first other round ends the comparison', () => {
    const rounds = [[], four, [...four, far], [{ change: 19, base: 0 }]];
    expect(rounds.map(needsAnotherRound)).toEqual([true, true, false, false]);
  });

  it('which an entry gets unless the whole search has decided', () => {
    const needs = (base: SearchedFindings, isShard: boolean) => needsLongerRuns(lost, losing(99), base, isShard);
    const bases = [losing(99), losing(1), sideWith()];
    expect(bases.map((base) => needs(base, false))).toEqual([true, false, false]);
    expect(bases.map((base) => needs(base, true))).toEqual([true, true, true]);
  });

  it('without the timings in which only the base has stopped early', () => {
    const run = (messages: number, isCutShort = false) => ({ messages, isCutShort });
    const round = roundOf([run(100), run(10, true), run(1)], [run(200, true), run(20, true), run(2)]);
    expect(round).toEqual({ change: 11, base: 22 });
  });
});

describe('both sides try any other entry', () => {
  const counted = (base: number, change: number | null): Trial => ({
    outcome: 'counted',
    variations: 12,
    base,
    change,
  });
  const cannotRun: Trial = { outcome: 'cannot-run', reason: '' };
  const unfinished: Trial = { outcome: 'unfinished', reason: '' };

  it.each([
    [counted(0, null), 'new'],
    [counted(1, 1), 'old'],
    [counted(3, 9), 'old'],
    [counted(3, 10), 'new'],
    [cannotRun, 'new'],
    [unfinished, 'undecided'],
  ])('%j makes it %s', (trial, status) => {
    const tried = { ...lost, trial };
    expect(judgeEntry(tried, losing(99), sideWith())).toEqual({ status });
    expect(isUncovered(tried, sideWith())).toBe(status !== 'old');
  });

  it.each([
    [undefined, 'known'],
    [counted(0, 5), 'known'],
    [counted(0, 6), 'worse'],
    [counted(2, 6), 'worse'],
    [counted(3, 8), 'known'],
    [cannotRun, 'known'],
    [unfinished, 'undecided'],
  ])('%j makes a known one %s', (trial, status) => {
    const tried = { ...known, trial };
    expect(judgeEntry(tried, losing(99), sideWith()).status).toBe(status);
    expect(isUncovered(tried, sideWith())).toBe(status === 'worse');
  });

  it("a known entry only if the base's scenario knows it too", () => {
    const knowing = (faults: FaultSet) => ({ ...sideWith(), known: [{ key: lost.key, faults, reason: '' }] });
    expect([knowing(['crashes']), knowing(['network'])].map((base) => needsTrial(known, base))).toEqual([true, false]);
  });
});

it.each([
  ['new', null, 'failed'],
  ['worse', { by: 'known', entry: 0 }, 'failed'],
  ['undecided', null, 'inconclusive'],
  ['old', null, 'passed'],
] as const)('an entry that is %s, with the waiver %j, gives the verdict %s', (status, waiver, verdict) => {
  const finding = { ...findingOf('lost'), waiver };
  expect(judgeEntries([{ ...lost, status, report: { finding } }]).verdict).toBe(verdict);
});
