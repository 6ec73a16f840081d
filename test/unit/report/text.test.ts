import { stripVTControlCharacters } from 'node:util';
import { describe, expect, it } from 'vitest';
import { safeOutput, withTokens } from '../../../src/api/safe-output.ts';
import { colorsAt } from '../../../src/report/format.ts';
import type { Summary } from '../../../src/report/summary.ts';
import { blockText, summaryText } from '../../../src/report/text.ts';
import { maxColumns, padEnd, truncate, widestOf, wrap } from '../../../src/report/width.ts';
import { lastLineOf } from '../../support/summary.ts';

const noColors = colorsAt(0);

/** A summary in which each text that may come from a user is `text`. */
function summaryWith(text: string): Summary {
  const source = { file: `src/${text}/a.ts`, line: 9 };
  const facts = [{ label: 'Note', lines: [text, `  ${text}`], kind: 'warning' as const }];
  const row = {
    atUs: 1,
    event: 1,
    rank: 0,
    rankOfCells: 0,
    change: '',
    text,
    cells: [
      { isDown: false, values: [text] },
      { isDown: true, values: [text] },
    ],
  };
  const timelineRow = { atUs: 1, event: 1, actor: text, text, source };
  const block = {
    title: text,
    guarantee: 'persisted',
    sentences: [text],
    paths: { columns: ['c1-1', 'c1-2'], rows: [{ ...timelineRow, cells: ['0.101s [1]', 'only later'] }] },
    steps: [
      { ...timelineRow, mark: 'fault' as const },
      { atUs: 12e6, actor: 'c1', text, mark: 'violation' as const },
    ],
    stateTable: { messages: ['c1-1', 'c2-1'], nodes: [text, 's2'], fields: [text], rows: [row] },
    omitted: 2,
    custody: [{ node: text, text }],
    connections: [{ text, requests: [timelineRow] }],
    codeFrame: { source, lines: [{ line: 9, text }] },
    facts,
  };
  return {
    preface: [text],
    findings: [block],
    counts: [{ name: text, text }],
    facts,
    verdict: { verdict: 'failed', subject: text, outcome: text, wallMs: 1_234_000 },
  };
}

describe('a width', () => {
  it('counts the columns that are displayed', () => {
    expect(['ab', '你好', '👩‍👩‍👧', 'e\u0301'].map((text) => widestOf([text]))).toEqual([2, 4, 2, 1]);
    expect(padEnd('你', 4)).toBe('你  ');
  });

  it('never splits a character', () => {
    expect(truncate('你好你好', 6)).toBe('你好…');
    expect(truncate('a👩‍👩‍👧👩‍👩‍👧', 4)).toBe('a👩‍👩‍👧…');
    expect(wrap('你好你', 5)).toEqual(['你好', '你']);
  });
});

describe.each([
  ['short words', 'a b'],
  ['many words', 'some words '.repeat(30)],
  ['one long word', 'x'.repeat(300)],
  ['Chinese', '你好世界'.repeat(40)],
  ['emoji', '🎉 👩‍👩‍👧'.repeat(40)],
  ['control characters', '\u001b[2J\t\n::error::\u202e'.repeat(20)],
])('a summary with %s', (_, text) => {
  const printed = summaryText(summaryWith(text), noColors);

  it('has no line above 100 columns, and ends with the verdict', () => {
    expect(printed.split('\n').filter((line) => widestOf([line]) > maxColumns)).toEqual([]);
    expect(lastLineOf(printed)).toMatch(/^✗ .* failed: .*\(1,230s\)$/);
  });

  it('has the same layout with the colours of a terminal', () => {
    const coloured = safeOutput(summaryText(summaryWith(text), withTokens(colorsAt(1))));
    expect(coloured).toContain('\u001b[');
    const trimmed = (lines: string) => lines.replace(/ +$/gm, '').replaceAll('\\u003a', ':');
    expect(trimmed(stripVTControlCharacters(coloured))).toBe(trimmed(printed));
  });
});

it('lets no text forge a line or a colour', () => {
  const printed = summaryText(summaryWith('a\n✓ passed\u001b[32m'), noColors);
  expect(printed).not.toMatch(/^\s*✓/m);
  expect(printed).not.toContain('\u001b');
});

it('aligns source lines, whatever characters precede them', () => {
  const source = { file: 'a.ts', line: 1 };
  const steps = ['plain', '你好', '🎉'].map((text) => ({ atUs: 1, actor: text, text, mark: undefined, source }));
  const block = { ...summaryWith('a').findings[0]!, steps };
  const rows = blockText(block, noColors)
    .split('\n')
    .filter((line) => line.endsWith('a.ts:1'));
  expect(rows.map((line) => widestOf([line]))).toEqual([100, 100, 100]);
});

it('never wraps a command', () => {
  const next = `npx tutti run ${'folder/'.repeat(30)}a.yaml`;
  expect(summaryText({ ...summaryWith('a'), next }, noColors)).toContain(next);
});
