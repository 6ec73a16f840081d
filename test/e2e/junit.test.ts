/**
 * The JUnit report against the schema that Jenkins publishes for it, which other CI servers follow,
 * too. There is no package of its own for the schema: it comes with a reporter of another runner.
 */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { describe, expect, it } from 'vitest';
import { validateXML } from 'xmllint-wasm';
import { junitText } from '../../src/report/index.ts';
import type { ExplorationResults } from '../../src/search/results.ts';
import { mergeShards } from '../../src/search/shards.ts';
import { summarize } from '../../src/search/summary.ts';
import { explorationWith, failingAt, ranAt, recordedAt, suiteWith } from '../support/exploration-results.ts';

const require = createRequire(import.meta.url);
const schema = readFileSync(require.resolve('mocha-junit-reporter/test/resources/jenkins-junit.xsd'), 'utf8');

/** What is wrong with a document, by the schema or as XML. */
async function mistakesIn(contents: string): Promise<readonly string[]> {
  const { errors } = await validateXML({ xml: { fileName: 'junit.xml', contents }, schema });
  return errors.map(({ message }) => message);
}

const hostile = 'a < b & "c" \'d\' ]]> <![CDATA[ <!-- \u0000\u0007\u001b[31m\u0085\ud800\ufffe\uffff 🎵\r\n\ttwo';

const failing = failingAt(1, 'exactly-once/twice', 90);
const gap = failingAt(1, 'ordered/gap', 7, 1);
const told = recordedAt(failing, [`crash-${hostile} #1`, 'pause-leader #1']);

/**
 * Scenarios that pass, fail, are lost and cannot be run, and text that means harm.
 */
const everything: Partial<ExplorationResults> = {
  suites: [suiteWith({ name: hostile, file: hostile }), suiteWith({ name: 'steady' }), suiteWith()],
  runs: [ranAt(0), failing, ranAt(0, {}, 1), gap],
  recorded: [
    { ...told, failure: { ...told.failure, violation: { ...told.failure.violation, description: hostile } } },
    recordedAt(gap),
  ],
  runsWithoutResult: [
    { suite: 1, jobIndex: 2, seed: '3', why: hostile },
    { suite: 2, jobIndex: 0, seed: '1', why: 'out of memory' },
  ],
};
const errors = [{ file: hostile, line: 3, column: 7, message: hostile, remedy: null }];

describe('the JUnit report', () => {
  it('is checked with a schema that refuses unknown elements', async () => {
    const text = junitText(summarize(explorationWith(everything)), errors, 'failures');
    expect(await mistakesIn(text.replaceAll('<failure ', '<failure seed="7" '))).not.toEqual([]);
    expect(await mistakesIn(text.replaceAll('&lt;', '<'))).not.toEqual([]);
  });

  it('fits the schema for every kind of result', async () => {
    expect(await mistakesIn(junitText(summarize(explorationWith()), [], 'failures'))).toEqual([]);
    expect(await mistakesIn(junitText(summarize(explorationWith({ runs: [] })), errors, 'failures'))).toEqual([]);
    expect(await mistakesIn(junitText(summarize(explorationWith(everything)), errors, hostile))).toEqual([]);
  });

  it('fits the schema for merged shards', async () => {
    const part = (index: number, given: Partial<ExplorationResults>) => ({
      file: `shard-${index}-of-3.json`,
      results: explorationWith({ ...everything, shard: { index, of: 3 }, ...given }),
    });
    const other = failingAt(2, 'ordered/gap', 9);
    const { results } = mergeShards([
      part(1, {}),
      part(2, { runs: [ranAt(3), other], recorded: [recordedAt(other)], runsWithoutResult: [] }),
    ]);
    expect(await mistakesIn(junitText(summarize(results), errors, 'failures'))).toEqual([]);
  });
});
