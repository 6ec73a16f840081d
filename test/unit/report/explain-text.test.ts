import { describe, expect, it } from 'vitest';
import type { Failure } from '../../../src/failures/failure.ts';
import { colorsAt, explainText } from '../../../src/report/index.ts';
import type { Explanation } from '../../../src/search/explain/index.ts';
import { resultWith, violationOf } from '../../support/results.ts';

const failure: Failure = {
  format: 2,
  toolVersion: 'tutti 0',
  scenario: {},
  fingerprint: '0',
  schedule: { base: 'defaults', overrides: [] },
  violation: {
    property: 'ordered',
    signature: 'ordered/gap',
    description: 's',
    event: 9,
    atUs: 30,
    nodes: [],
    messageId: 'c1-1',
  },
  counterexample: {
    elements: [{ kind: 'fault', description: 'q1 crashes', resultWithout: 'held' }],
    sizeBeforeShrinking: 1_200,
    runs: 9,
    isMinimal: true,
  },
};
const step = { atUs: 20, event: 7, text: 'q1 crashes', mark: 'fault' } as const;
const contrast: NonNullable<Explanation['contrast']> = {
  element: 'q1 crashes (20us)',
  kind: 'fault',
  verdict: 'held',
  event: 7,
  rows: [
    { atUs: 20, failing: step, holding: undefined },
    { atUs: 25, failing: undefined, holding: { ...step, text: `c1 reports ${'x'.repeat(80)}`, mark: undefined } },
    { atUs: 30, failing: { ...step, text: 'c1 delivers', mark: 'violation' }, holding: undefined },
  ],
  omitted: { after: 2, count: 1_000 },
  sameEvents: 3,
  unrelated: 12,
};
const changes = {
  failure,
  isChanged: false,
  changedBinaries: [],
  changedScenario: undefined,
  toolVersion: failure.toolVersion,
};

function told(given: Partial<Explanation> = {}): readonly string[] {
  const result = resultWith({ violations: [violationOf('ordered/gap')] });
  const whole: Explanation = { failure, wasShrunkFirst: true, result, contrast, ...given };
  return explainText(whole, { colors: colorsAt(0), file: 'f.json', changes }).split('\n');
}

describe('an explanation', () => {
  it('begins with the violation, and ends with the command', () => {
    const lines = told();
    expect(lines[0]).toBe('✗  explained  leader-crash  rooms  1 element, shrunk from 1,200');
    expect(told({ wasShrunkFirst: false })[0]).toMatch(/1 element$/);
    expect(lines[2]).toBe('  ✗ ordered/gap  c7 delivered general#41 twice');
    expect(lines.at(-1)).toBe('  repeat      npx tutti explain f.json');
  });

  it('shows both runs side by side, with long lines cut', () => {
    const lines = told();
    const from = lines.findIndex((line) => line.startsWith('  compare'));
    const divider = (lines[from + 4] ?? '').indexOf('│');
    expect(lines.slice(from, from + 9).map((line) => line.replace(/ {3,}/g, '  '))).toEqual([
      '  compare  the run holds without this: q1 crashes (20us)',
      '  the two runs differ from event 7',
      '  not shown: events of both runs (3), events of other messages (12)',
      '',
      '  the run that fails  │  without this element',
      '  0.000020s  ! q1 crashes  │',
      `  0.000025s  │  c1 reports ${'x'.repeat(48)}…`,
      '  … 1,000 lines more',
      '  0.000030s  ✗ c1 delivers  │',
    ]);
    for (const place of [5, 6, 8]) expect(lines[from + place]?.indexOf('│')).toBe(divider);
  });

  it('shows where long lines differ', () => {
    const page = (from: number) => `q1 sends page (link 7, room general, interval 0, since 0, after ${from}, items [])`;
    const row = (atUs: number, from: number) => ({ ...step, atUs, text: page(from), mark: undefined });
    const rows = [{ atUs: 20, failing: row(20, 41), holding: row(20, 17) }];
    const line = told({ contrast: { ...contrast, rows, omitted: undefined } }).find((one) => one.includes('q1 sends'));
    expect(line).toMatch(/ q1 sends page…[^│]* after 41, [^│]*│ {3}q1 sends page…[^│]* after 17, /);
  });

  it('says why there is no run to compare', () => {
    const bare = { ...failure, counterexample: { ...failure.counterexample, elements: [] } } as Failure;
    expect(told({ contrast: undefined, failure: bare })).toContain(
      '  compare     there is no similar run that holds: the failure needs no fault and no operation',
    );
    expect(told({ contrast: undefined })).toContain(
      '  compare     there is no similar run that holds: without any one element, the run still fails in some way',
    );
  });
});
