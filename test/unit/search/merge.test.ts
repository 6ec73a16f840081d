import { expect, it } from 'vitest';
import { mergeReports, type ReportFile } from '../../../src/search/merge.ts';
import type { Report, ScenarioReport } from '../../../src/search/report.ts';
import { judgeReport } from '../../../src/search/verdicts.ts';
import { reportOf, searchOf } from '../../support/exploration-results.ts';

function shard(index: number, given: Partial<Report> = {}, file = `shard-${index}`): ReportFile {
  return { file, report: reportOf([searchOf([{}])], { shard: { index, of: 2 }, ...given }) };
}

const merged = (...files: readonly ReportFile[]) => judgeReport(mergeReports(files, 'folder'));

it('all shards together pass', () => {
  expect(merged(shard(2), shard(1))).toMatchObject({
    verdict: 'passed',
    shard: null,
    errors: [],
    scenarios: [{ counters: { runs: 2 } }],
    measured: { wallMs: 2_000, workers: 4 },
  });
});

it('a missing shard is an error', () => {
  expect(merged(shard(2))).toMatchObject({
    verdict: 'inconclusive',
    ended: 'partial',
    errors: [{ file: 'folder', message: 'shard 1 of 2 is missing' }],
  });
});

it('a duplicate shard is an error, and counts once', () => {
  expect(merged(shard(1), shard(1, {}, 'copy'), shard(2))).toMatchObject({
    verdict: 'inconclusive',
    errors: [{ file: 'copy' }],
    scenarios: [{ counters: { runs: 2 } }],
  });
});

it.each<Partial<Report>>([
  { fingerprint: 'other' },
  { toolVersion: 'tutti 9' },
  { shard: { index: 1, of: 3 } },
  { scenarios: [] },
])('a shard of another search is an error, and replaces no shard: %j', (given) => {
  const stranger = shard(1, given, 'stranger');
  expect(merged(stranger, shard(1), shard(2))).toMatchObject({
    verdict: 'inconclusive',
    errors: [{ file: 'stranger' }],
    scenarios: [{ counters: { runs: 2 } }],
  });
  expect(merged(shard(2), stranger).ended).toBe('partial');
});

const codeWith = (hash: string) => ({ fingerprint: 'f', binaries: {}, files: { 'server.js': hash }, folders: {} });
const base = {
  findingCounts: [],
  finishedTests: [],
  nextSeed: 2,
  unfinishedSeeds: [],
  runs: 1,
  isCached: false,
  known: [],
  weakerClaims: [],
  hasScenario: true,
  scenarioHash: '',
  code: null,
};

it.each<[string, (hash: string) => Partial<ScenarioReport>]>([
  ['server.js differs', (hash) => ({ code: codeWith(hash) })],
  ['server.js differs in the base', (hash) => ({ base: { ...base, code: codeWith(hash) } })],
  ['the scenario differs in the base', (scenarioHash) => ({ base: { ...base, scenarioHash } })],
  [
    'the scenario differs in the base',
    (hash) => ({ base: { ...base, hasScenario: hash === 'a', scenarioHash: null } }),
  ],
])('shards are refused if %s', (difference, withHash) => {
  const shardWith = (index: number, hash: string) => shard(index, { scenarios: [searchOf([{}], withHash(hash))] });
  expect(merged(shardWith(1, 'a'), shardWith(2, 'a')).verdict).toBe('passed');
  expect(() => merged(shardWith(1, 'a'), shardWith(2, 'b'))).toThrow(difference);
});

it.each<Partial<Report>>([{ ended: 'interrupted' }, { bug: { message: 'broken', stack: 'there' } }])(
  'one shard with %j keeps the whole from passing',
  (given) => {
    expect(merged(shard(1), shard(2, given))).toMatchObject({ ...given, verdict: 'inconclusive' });
  },
);
