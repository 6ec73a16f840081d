import { expect, it } from 'vitest';
import { blockMarkup, resultsMarkup, verdictMarkup } from '../../../../src/report/pictures/parts.ts';
import { searchSummary } from '../../../../src/report/search-summary.ts';
import type { Fact, FindingBlock, Summary } from '../../../../src/report/summary.ts';
import { findingOf, reportOf, searchOf } from '../../../support/exploration-results.ts';
import { withoutDeliveries } from '../../../support/results.ts';

it('each finding of a cell links to its own failure, if that has a page', () => {
  const plan = { entries: [], outcomes: [], smokeBeyondLimits: [], omissions: [] };
  const findings = [findingOf('lost'), findingOf('altered'), findingOf('duplicated')];
  const report = reportOf([searchOf([{ findings }, withoutDeliveries], { plan })]);
  const linkTo = (file: string) => /lost|duplicated/.exec(file)?.[0];
  expect(resultsMarkup(searchSummary(report, { out: 'f', isVerbose: true }), linkTo).text).toContain(
    '<a href="lost">#1</a> #2 <a href="duplicated">#3</a> (1 inconclusive)',
  );
});

it('shows every text of a summary, and escapes it', () => {
  let count = 0;
  const hostile = () => `"></script><img>text${count++}.`;
  const facts = (): Fact[] => [
    { label: hostile(), lines: [hostile()] },
    { label: hostile(), lines: [hostile()], kind: 'command' },
  ];
  const timelineRow = () => ({
    atUs: 1,
    event: 1,
    actor: hostile(),
    text: hostile(),
    source: { file: hostile(), line: 1 },
  });
  const block: FindingBlock = {
    title: hostile(),
    guarantee: hostile(),
    sentences: [hostile(), hostile()],
    paths: { columns: [hostile()], rows: [{ ...timelineRow(), cells: [hostile()] }] },
    steps: [{ ...timelineRow(), mark: 'fault' }],
    omitted: 1,
    custody: [{ node: hostile(), text: hostile() }],
    connections: [{ text: hostile(), requests: [timelineRow()] }],
    codeFrame: { source: { file: hostile(), line: 2 }, lines: [1, 2].map((line) => ({ line, text: hostile() })) },
    facts: facts(),
  };
  const row = { name: hostile(), cells: [{ text: hostile(), mark: 'bad', files: [] }] } as const;
  const summary: Summary = {
    findings: [block],
    counts: [{ name: hostile(), text: hostile() }],
    tables: [{ title: hostile(), columns: [hostile()], rows: [row] }],
    facts: facts(),
    next: hostile(),
    verdict: { verdict: 'failed', subject: hostile(), outcome: hostile() },
  };
  const html = blockMarkup(block).text + resultsMarkup(summary).text + verdictMarkup(summary.verdict).text;
  expect(html).not.toMatch(/<img|<\/script/);
  expect(new Set(html.match(/text\d+/g)).size).toBe(count);
});
