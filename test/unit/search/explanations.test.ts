import { expect, it } from 'vitest';
import type { Finding } from '../../../src/judge/index.ts';
import {
  colorsAt,
  explorationReport,
  explorationText,
  foundTexts,
  jobSummary,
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
  return { ...violationOf(`rule/${check}`, `saw ${check}`), key: { name: check }, messageId, explanation };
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

it('the first three differences of a key each get an entry and a file', () => {
  const results = resultsOf(...['x', undefined, 'y', 'x', 'y', 'z', 'w'].map((step) => [findingOf('a', step)]));
  const variants = [
    { explanation: { text: 'stopped at y' }, seeds: ['3', '5'], file: expect.stringContaining('variant-b') },
    { explanation: { text: 'stopped at z' }, seeds: ['6'], file: expect.stringContaining('variant-c') },
  ];
  expect(jsonOf(results).failures).toMatchObject([
    { explanation: { text: 'stopped at x' }, seeds: ['1', '2', '4', '7'] },
    ...variants,
  ]);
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

function checksOf(results: ExplorationResults) {
  return jsonOf(results).failures?.map((entry) => [entry, ...entry.alsoViolated].map(({ key }) => key.name).join(''));
}

it('findings are one entry only if they concern one message in one run', () => {
  expect(checksOf(resultsOf(chain, [findingOf('d', 'y')], [findingOf('e', undefined)]))).toEqual(['ac', 'b', 'd', 'e']);
});

const lost: Finding = { ...findingOf('b', 'y'), kind: 'lost' };

it('the worst finding leads its entry and the list, and the numbers follow the list', () => {
  const results = resultsOf([findingOf('c', 'y')], [findingOf('a', 'x'), lost]);
  expect(foundTexts(summarize(results), options)).toEqual([
    expect.stringMatching(/^#1 .*saw b.*saw a.*stopped at x.*tutti replay/s),
    expect.stringMatching(/^#2 .*saw c/s),
  ]);
  expect(explorationText(summarize(results), options).match(/^ +#\d/gm)).toEqual(['  #1', '  #2']);
  expect(jsonOf(results).failures?.[0]?.furtherFiles).toHaveLength(1);
});

it('a finding that was found alone keeps its entry', () => {
  expect(checksOf(resultsOf([findingOf('a', 'x')], [findingOf('a', 'x'), lost]))).toEqual(['ba', 'a']);
});

it('a run lists each finding once, with its variants', () => {
  const text = runText(resultWith({ findings: [...chain, findingOf('a', 'z')] }));
  expect(text.match(/saw \w/g)).toEqual(['saw a', 'saw c', 'saw a', 'saw b']);
});

function reportsOf(results: ExplorationResults): string[] {
  const summary = summarize(results);
  const text = [...foundTexts(summary, options), explorationText(summary, options)].join('\n');
  return [text, junitText(summary, [], 'f'), jobSummary(summary, [], 'f'), JSON.stringify(jsonOf(results))];
}

it('each report has the title, both sentences, the timeline, the usual fix and the command', () => {
  const finding = {
    ...findingOf('lost', 'x'),
    key: { name: 'lost' },
    faults: ['crashes'],
  } as const;
  const ran = ranAt(0, { findings: [finding], timeline: [{ atUs: 1, event: 1, text: 'HTTP 401', mark: undefined }] });
  for (const report of reportsOf(explorationWith({ runs: [ran], recorded: failuresOf(ran) }))) {
    expect(report).toMatch(
      /a delivered message is lost.*saw lost.*stopped at x.*HTTP 401.*usual fix.*tutti replay f\//s,
    );
    expect(report.split('usual fix')[0]).not.toContain('tutti accept');
  }
});

it('each report of a pass lists an allowed exit', () => {
  const exit = ranAt(0, { findings: [violationOf('allowed-exit/exit-after-fault', 'db crashes with EIO')] });
  for (const report of reportsOf(explorationWith({ recorded: [recordedAt(exit)] })))
    expect(report).toContain('db crashes with EIO');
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
