import { expect, it } from 'vitest';
import type { Finding } from '../../../src/judge/index.ts';
import {
  colorsAt,
  explorationReport,
  explorationText,
  foundTexts,
  junitText,
  reportSchema,
  runText,
} from '../../../src/report/index.ts';
import { failuresToKeep, findingsToRecord } from '../../../src/search/fault-files.ts';
import type { ExplorationResults, RunRecord } from '../../../src/search/results.ts';
import { blobLines, mergeShards, readBlob } from '../../../src/search/shards.ts';
import { summarize } from '../../../src/search/summary.ts';
import { explorationWith, ranAt, recordedAt, suiteWith } from '../../support/exploration-results.ts';
import { resultWith, violationOf } from '../../support/results.ts';

function findingOf(check: string, step: string | undefined, messageId = 'm1'): Finding {
  const explanation = { text: `stopped at ${step}`, ...(step && { difference: { step, program: 'server' } }) };
  return { ...violationOf(`rule/${check}`, `saw ${check}`), key: { check }, messageId, explanation };
}

function failuresOf(ran: RunRecord) {
  return findingsToRecord(ran.result, []).map(({ finding, purpose }) => {
    const findings = [...new Set([finding, ...ran.result.findings])];
    const recorded = recordedAt({ ...ran, result: { ...ran.result, findings } });
    return { ...recorded, purpose, failure: { ...recorded.failure, violation: finding } };
  });
}

function resultsOf(...findingsByRun: readonly Finding[][]) {
  const runs = findingsByRun.map((findings, job) => ranAt(job, { findings }));
  return explorationWith({ runs, recorded: failuresToKeep(runs.toReversed().flatMap(failuresOf)) });
}

function jsonOf(results: ExplorationResults) {
  return reportSchema.parse(explorationReport(summarize(results), { exitCode: 1, errors: [], out: 'f' }));
}

const options = { colors: colorsAt(0), out: 'f', unwritten: new Set<string>() };

it('the first three differences of a key each get a block and a file', () => {
  const results = resultsOf(...['x', undefined, 'y', 'x', 'y', 'z', 'w'].map((step) => [findingOf('a', step)]));
  const variants = [
    { explanation: { text: 'stopped at y' }, seeds: ['3', '5'], file: expect.stringContaining('variant-b') },
    { explanation: { text: 'stopped at z' }, seeds: ['6'], file: expect.stringContaining('variant-c') },
  ];
  expect(jsonOf(results).failures).toMatchObject([{ explanation: { text: 'stopped at x' }, variants }]);
  expect(explorationText(summarize(results), options)).toMatch(/^#1b .*\n.*saw a.*\n +stopped at y\n.*variant-b/);
});

it('a variant is the same if a shard has shrunk it as its first failure', () => {
  const whole = resultsOf([findingOf('a', 'x')], [findingOf('a', 'y')]);
  const shardOf = (job: number) => {
    const found = whole.recorded[job]!;
    const { failure, report } = found;
    const smaller = { ...found, failure: { ...failure, violation: findingOf('a', 'x') } };
    const recorded = [{ ...smaller, original: { failure, report } }];
    const read = readBlob(blobLines({ ...whole, runs: [whole.runs[job]!], recorded }), 'blob') as ExplorationResults;
    return { file: 'blob', results: { ...read, shard: { index: job + 1, of: 2 } } };
  };
  expect(jsonOf(mergeShards([shardOf(0), shardOf(1)]).results).failures).toEqual(jsonOf(whole).failures);
});

const chain = [findingOf('a', 'x'), findingOf('b', 'y', 'm2'), findingOf('c', 'y')];

it('entries are grouped by a message of one run or by their difference, and form no chain', () => {
  expect(jsonOf(resultsOf(chain, [findingOf('d', 'y')], [findingOf('e', undefined)])).related).toMatchObject([
    { entry: '#2', to: '#1', by: 'message' },
    { entry: '#4', to: '#3', by: 'difference' },
  ]);
});

it('the related findings of one run are one block, which the worst one leads', () => {
  const lost: Finding = { ...findingOf('b', 'y'), kind: 'lost' };
  const summary = summarize(resultsOf([findingOf('a', 'x'), lost], [findingOf('c', 'y')]));
  expect(foundTexts(summary, options)).toEqual([
    expect.stringMatching(/^#1 .*saw b.*related .*\(#2\).*saw a.*tutti replay/s),
    expect.stringMatching(/^#3 .*saw c/s),
  ]);
});

it('the other findings of a run are listed in groups, with their variants', () => {
  const text = runText(resultWith({ findings: [...chain, findingOf('a', 'z')] }));
  expect(text.match(/saw \w|shares a message/g)).toEqual(['saw a', 'saw c', 'shares a message', 'saw a', 'saw b']);
});

it('the explanation follows the description, and the notes follow both', () => {
  const summary = summarize(resultsOf([{ ...findingOf('a', 'x'), notes: ['try this'] }]));
  for (const text of [...foundTexts(summary, options), junitText(summary, [], 'f')])
    expect(text).toMatch(/saw a.*\n *stopped at x\n *try this\n/);
});

it('the title of a work queue names a job and a worker', () => {
  const results = { ...resultsOf([findingOf('undelivered', 'x')]), suites: [suiteWith({ to: 'one' })] };
  expect(explorationText(summarize(results), options)).toContain('#1  no worker completes a job');
});
