import { expect, it } from 'vitest';
import { answerOf, coverageOf } from '../../../../src/report/pictures/overview.ts';
import { findingOf, reportOf, searchOf, suiteWith } from '../../../support/exploration-results.ts';
import { withoutDeliveries } from '../../../support/results.ts';

const hostile = '<img src=x>\ufdd0"><img ';
const plan = { entries: [], outcomes: [], smokeBeyondLimits: [], omissions: [hostile] };

it('each finding of a cell links to its own failure, if that has a page', () => {
  const findings = [findingOf('lost'), findingOf('altered'), findingOf('duplicated')];
  const report = reportOf([searchOf([{ findings }, withoutDeliveries], { plan })]);
  const linkTo = (file: string) => /lost|duplicated/.exec(file)?.[0];
  expect(coverageOf({ report, out: 'f', notes: [] }, linkTo).text).toContain(
    '<a href="lost">#1</a> #2 <a href="duplicated">#3</a> (1 inconclusive)',
  );
});

it('several scenarios each keep their table or their bounds, and text of programs stays text', () => {
  const runs = [{ warnings: [hostile], crashes: [{ program: hostile, reason: hostile }] }, withoutDeliveries];
  const report = reportOf([
    searchOf(runs, { suite: suiteWith({ name: hostile }), plan }),
    searchOf(runs, { suite: suiteWith({ name: 'feed' }) }),
  ]);
  const overview = { report, out: 'f', notes: [hostile] };
  const html = answerOf(hostile, overview).text + coverageOf(overview, () => undefined).text;
  expect(html).toMatch(/2 scenarios: 2 passed.*<th>random runs.*tutti run.*feed.*exercised/s);
  expect(html).not.toContain('<img');
});
