import { expect, it } from 'vitest';
import type { Finding } from '../../../src/judge/index.ts';
import { entriesOf } from '../../../src/report/entries.ts';
import { findingOf, reportOf, searchOf, suiteWith } from '../../support/exploration-results.ts';

const entriesOfRuns = (...runs: readonly Finding[][]) =>
  entriesOf(reportOf([searchOf(runs.map((findings) => ({ findings })))]));

it('each key has one entry with its first run, and the worst comes first', () => {
  const lost = findingOf('lost');
  expect(entriesOfRuns([findingOf('duplicated')], [lost, { ...lost, check: 'other' }], [lost])).toMatchObject([
    { file: 'leader-crash-lost-no-fault.json', run: { seed: '2' }, seeds: ['2', '3'], checks: ['lost', 'other'] },
    { file: 'leader-crash-duplicated-no-fault.json', seeds: ['1'] },
  ]);
});

it('fewer fault classes replace an entry, but "no fault" is a class of its own', () => {
  const findings = [
    findingOf('lost', 'crashes', 'deploys'),
    findingOf('lost', 'crashes'),
    findingOf('lost', 'power-loss'),
    findingOf('lost'),
  ];
  expect(entriesOfRuns(...findings.map((finding) => [finding]))).toMatchObject([
    { faults: [], seeds: ['4'] },
    { faults: ['crashes'], run: { seed: '2' }, seeds: ['1', '2'] },
    { faults: ['power-loss'], seeds: ['3'] },
  ]);
});

it('an expected finding is an entry without a file', () => {
  const suite = suiteWith({ expect: { kind: 'violated', names: ['lost'] } });
  const search = searchOf([{ findings: [findingOf('lost'), findingOf('duplicated')] }], { suite });
  expect(entriesOf(reportOf([search]))).toMatchObject([
    { status: 'expected', file: null },
    { status: 'failed', file: expect.any(String) },
  ]);
});

it('a message counts once in a run, and a finding without messages counts as one', () => {
  const losing = (...affectedMessageIds: string[]) => ({ ...findingOf('lost'), affectedMessageIds });
  const { findingCounts } = searchOf([{ findings: [losing('a', 'b'), losing('b', 'c')] }, { findings: [losing()] }]);
  expect(findingCounts.map(({ messagesBySeed }) => messagesBySeed)).toEqual([{ 1: 3, 2: 1 }]);
});
