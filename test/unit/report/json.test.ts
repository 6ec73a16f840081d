import { describe, expect, it } from 'vitest';
import { incomplete } from '../../../src/judge/index.ts';
import { entriesOf } from '../../../src/report/entries.ts';
import { jobSummary, junitText, reportJson, reportSchema, searchSummary } from '../../../src/report/index.ts';
import { failureData } from '../../../src/search/failures/file-data.ts';
import type { Report } from '../../../src/search/report.ts';
import { savedReportSchema } from '../../../src/search/report-schema.ts';
import { type JudgedReport, judgeReport } from '../../../src/search/verdicts.ts';
import { planOf, runExploration } from '../../support/exploration.ts';
import { findingOf, reportOf, searchOf } from '../../support/exploration-results.ts';
import { stuckFor, withoutDeliveries } from '../../support/results.ts';

function jsonOf(report: JudgedReport, isSaved = false): unknown {
  return JSON.parse(JSON.stringify(reportJson(report, { exitCode: 0, errors: [], out: 'f', isSaved })));
}

describe('the JSON report', () => {
  it.each([false, true])('fits its schema for every kind of result (saved: %s)', (isSaved) => {
    const runs = [{ findings: [findingOf('lost')], wallMs: 0.4 }, stuckFor('no leader'), withoutDeliveries, {}];
    const json = jsonOf(reportOf(runs.map((run) => searchOf([run]))), isSaved);
    expect(reportSchema.parse(json)).toEqual(json);
  });

  it('has the verdict and the questions of the command', () => {
    expect(jsonOf(reportOf([searchOf([{}])], { ended: 'interrupted' }))).toMatchObject({
      verdict: 'inconclusive',
      questions: [incomplete],
    });
  });

  it('has the counters and the entries, but the content of a failure file only if it is saved', () => {
    const report = reportOf([searchOf([{}, { findings: [findingOf('lost', 'crashes')] }])]);
    const entry = { name: 'lost after crashes', seeds: ['2'], file: 'f/leader-crash-lost-crashes.json' };
    const counters = { runs: 2, deliveries: 9_600, faults: { crash: 6, drop: 424 } };
    expect(jsonOf(report)).toMatchObject({ scenarios: [{ verdict: 'failed', entries: [entry], counters }] });
    expect(jsonOf(report)).not.toHaveProperty('scenarios.0.entries.0.failure');
    expect(jsonOf(report, true)).toHaveProperty('scenarios.0.entries.0.failure');
  });
});

describe('a saved report', () => {
  function outputOf(report: JudgedReport) {
    const options = { out: 'f', isVerbose: true };
    return {
      summary: searchSummary(report, options),
      junit: junitText(report, [], options),
      markdown: jobSummary(report, [], options),
      json: jsonOf(report),
      files: entriesOf(report).map(({ failure }) => failureData(failure)),
    };
  }

  const stuck = 'protocol: chat-server\nfaults: [{ at: 10ms, crash: chat1, restart: never }]';
  const lossy = 'protocol: newsfeed\nnetwork: { loss: 40% }';

  it.each([
    ['a shrunk failure', 'failed', lossy],
    ['a stuck run', 'failed', stuck],
    ['an expected finding', 'passed', `${lossy}\nexpect: { violated: [all-or-nothing] }`],
    ['a known finding', 'inconclusive', `${stuck}\nknown: [{ finding: stuck, after: any, reason: a ticket }]`],
    ['a limit', 'inconclusive', 'protocol: chat-server\nlimits: { events: 60 }'],
    ['too few random runs', 'inconclusive', 'protocol: chat-server\nchaos: everything'],
  ])('with %s gives the same output after it is read', async (_, verdict, text) => {
    const report = await runExploration(planOf({ a: text }), { shrinkRuns: 10, hashesCode: true });
    expect(report).toMatchObject({ verdict, errors: [], bug: null });
    const read = savedReportSchema.parse(jsonOf(report, true)) as unknown as Report;
    expect(outputOf(judgeReport(read))).toEqual(outputOf(report));
  });
});
