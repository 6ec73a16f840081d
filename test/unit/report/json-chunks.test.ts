import { describe, expect, it } from 'vitest';
import { merge } from '../../../src/judge/index.ts';
import { joinLines, reportChunks, reportOf } from '../../../src/report/index.ts';
import { batchOf } from '../../../src/run/index.ts';
import { resultWith, scenarioWith } from '../../support/results.ts';

describe('chunks', () => {
  it.each([0, 1, 3])('of a report with %i runs join to the report', (count) => {
    const runs = Array.from({ length: count }, (_, nth) => resultWith({ seed: `${nth}`, notes: ['  "runs": []\n'] }));
    const batches = count === 0 ? [] : [batchOf(scenarioWith({ kind: 'passed' }), runs)];
    const report = reportOf({
      toolVersion: 'tutti 0',
      judgement: merge(...batches),
      exitCode: 0,
      interrupted: false,
      errors: [],
      batches,
      isVerbose: true,
    });
    const text = [...reportChunks(report)].join('\n');
    expect(JSON.parse(text)).toEqual(report);
    expect(text.split('\n').sort()).toEqual(JSON.stringify(report, undefined, 2).split('\n').sort());
  });

  it('are more for long lines', () => {
    expect([...joinLines(['a', 'b'])]).toEqual(['a\nb']);
    expect([...joinLines([])]).toEqual([]);
    const long = 'x'.repeat(1 << 24);
    expect([...joinLines([long, 'y'])].map(({ length }) => length)).toEqual([long.length, 1]);
  });
});
