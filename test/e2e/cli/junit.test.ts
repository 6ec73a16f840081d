/**
 * The JUnit report against the schema that Jenkins publishes for it, which other CI servers follow,
 * too. There is no package of its own for the schema: it comes with a reporter of another runner.
 */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { describe, expect, it } from 'vitest';
import { validateXML } from 'xmllint-wasm';
import { junitText } from '../../../src/report/index.ts';
import { findingOf, reportOf, searchOf, suiteWith } from '../../support/exploration-results.ts';

const require = createRequire(import.meta.url);
const schema = readFileSync(require.resolve('mocha-junit-reporter/test/resources/jenkins-junit.xsd'), 'utf8');

/** What is wrong with a document, by the schema or as XML. */
async function mistakesIn(contents: string): Promise<readonly string[]> {
  const { errors } = await validateXML({ xml: { fileName: 'junit.xml', contents }, schema });
  return errors.map(({ message }) => message);
}

const hostile = 'a < b & "c" \'d\' ]]> <![CDATA[ <!-- \u0000\u0007\u001b[31m\u0085\ud800\ufffe\uffff 🎵\r\n\ttwo';

const unfinished = [{ job: 2, seed: '3', planned: [], isAtDeadline: false, why: hostile }];
const duplicated = { ...findingOf('duplicated', 'crashes'), description: hostile };

/** Scenarios that pass, fail and have no result, and text that means harm. */
const everything = reportOf([
  searchOf([{}]),
  searchOf([{}, { findings: [duplicated] }], { suite: suiteWith({ name: hostile, file: hostile }) }),
  searchOf([{ findings: [findingOf('lost')] }, { findings: [duplicated] }], { unfinished }),
  searchOf([], { unfinished }),
]);
const errors = [{ file: hostile, line: 3, column: 7, message: hostile, remedy: null }];

describe('the JUnit report', () => {
  it('is checked with a schema that refuses unknown elements', async () => {
    const text = junitText(everything, errors, { out: 'failures' });
    expect(await mistakesIn(text.replaceAll('<failure ', '<failure seed="7" '))).not.toEqual([]);
    expect(await mistakesIn(text.replaceAll('&lt;', '<'))).not.toEqual([]);
  });

  it('fits the schema for every kind of result', async () => {
    expect(await mistakesIn(junitText(reportOf([searchOf([{}])]), [], { out: 'failures' }))).toEqual([]);
    expect(await mistakesIn(junitText(reportOf([searchOf([])]), errors, { out: 'failures' }))).toEqual([]);
    expect(await mistakesIn(junitText(everything, errors, { out: hostile }))).toEqual([]);
  });
});
