import { expect, it } from 'vitest';
import { answerOf, coverageOf } from '../../../../src/report/pictures/overview.ts';
import type { ResultTable } from '../../../../src/report/table.ts';
import { batchOf } from '../../../../src/run/index.ts';
import { resultWith, scenarioWith } from '../../../support/results.ts';

const hostile = '<img src=x>\ufdd0"><img ';
const batchNamed = (scenario: string) =>
  batchOf(scenarioWith({ kind: 'passed' }), [resultWith({ scenario, warnings: [hostile] })]);
const cells = ['drawn.json', 'other.json'].map((file) => ({
  text: 'lost',
  runs: 0,
  inconclusive: 0,
  mark: 'bad' as const,
  files: [file],
}));
const table: ResultTable = {
  title: hostile,
  inconclusive: [],
  columns: ['db', 'api'],
  rows: [{ name: 'crashes', cells }],
  facts: [{ label: 'crashed', lines: [hostile] }],
  advice: [{ text: `Claim \`${hostile}\`:`, command: hostile }],
};
const linkTo = (file: string) => (file === 'drawn.json' ? '#finding-1' : undefined);

it('a table links the cells that have a page', () => {
  const batch = batchNamed('chat');
  const overview = { batches: [batch], tables: new Map([[batch, table]]), known: [], notes: [] };
  expect(coverageOf(overview, linkTo).text.match(/<a /g)).toHaveLength(1);
});

it('each finding of a cell links to its own failure', () => {
  const batch = batchNamed('chat');
  const rows = [
    {
      name: 'crashes',
      cells: [{ text: '#1 #2 (1 inconclusive)', runs: 0, inconclusive: 1, mark: 'bad' as const, files: ['a', 'b'] }],
    },
  ];
  const overview = { batches: [batch], tables: new Map([[batch, { ...table, rows }]]), known: [], notes: [] };
  expect(coverageOf(overview, (file) => `#${file}`).text).toContain(
    '<a href="#a">#1</a> <a href="#b">#2</a> (1 inconclusive)',
  );
});

it('several scenarios each keep their table or their bounds, and text of programs stays text', () => {
  const batches = [batchNamed(hostile), batchNamed('feed')];
  const overview = { batches, tables: new Map([[batches[0]!, table]]), known: [], notes: [hostile] };
  const html = answerOf(hostile, overview).text + coverageOf(overview, linkTo).text;
  expect(html).toMatch(/2 scenarios: 2 passed.*<th>crashes.*feed.*exercised/s);
  expect(html).not.toContain('<img');
});
