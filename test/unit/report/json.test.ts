import { describe, expect, it } from 'vitest';
import { incomplete, merge } from '../../../src/judge/index.ts';
import { reportJsonSchema, reportOf, reportSchema } from '../../../src/report/index.ts';
import { batchOf, type SelfCheck } from '../../../src/run/index.ts';
import { resultWith, scenarioWith, stuckFor, violationOf, withoutDeliveries } from '../../support/results.ts';

const passed = scenarioWith({ kind: 'passed' });
const base = {
  toolVersion: 'tutti 0.1.0',
  judgement: merge(),
  exitCode: 0,
  interrupted: false,
  errors: [],
  batches: [],
  isVerbose: true,
};

describe('the JSON report', () => {
  it('fits its schema for every kind of result', () => {
    const failed = resultWith({
      findings: [violationOf('ordered/gap'), { ...violationOf('no-stale-reads/stale'), nodes: [] }],
      wallMs: 0.4,
    });
    const stuck = resultWith(stuckFor('no leader'));
    const errors = [{ file: '--seed', line: null, column: null, message: 'wrong', remedy: null }];
    const batches = [failed, stuck, resultWith(withoutDeliveries), resultWith()].map((run) => batchOf(passed, [run]));
    for (const report of [reportOf(base), reportOf({ ...base, exitCode: 2, errors, batches })]) {
      expect(reportSchema.parse(JSON.parse(JSON.stringify(report)))).toEqual(report);
    }
  });

  it('has the verdict and the questions of the command', () => {
    expect(reportOf(base).verdict).toBe('passed');
    const judgement = merge({ questions: [incomplete] });
    expect(reportOf({ ...base, judgement })).toMatchObject({ verdict: 'inconclusive', questions: [incomplete] });
  });

  it('says what was exercised, and has no runs without --verbose', () => {
    const report = reportOf({ ...base, isVerbose: false, batches: [batchOf(passed, [resultWith()])] });
    expect(report).not.toHaveProperty('runs');
    expect(report.scenarios[0]?.exercised).toEqual({ runs: 1, deliveries: 4_800, faults: { crash: 3, drop: 212 } });
  });

  it('has each run, with its counts by name', () => {
    const [run] = reportOf({ ...base, batches: [batchOf(passed, [resultWith()])] }).runs!;
    expect(run).toMatchObject({ verdict: 'passed', findings: [], digest: '9f31c2d40b77aa01', seed: '1' });
    expect(JSON.stringify(run?.faults)).toBe('{"crash":3,"drop":212}');
  });

  it('separates the first violation from the others', () => {
    const findings = [violationOf('ordered/gap'), violationOf('no-stale-reads/stale')];
    const [run] = reportOf({ ...base, batches: [batchOf(passed, [resultWith({ findings })])] }).runs!;
    expect(run?.findings[0]).toMatchObject({ property: 'ordered', check: 'gap' });
    expect(run?.findings.slice(1).map(({ property }) => property)).toEqual(['no-stale-reads']);
  });

  it('lists the findings of each scenario', () => {
    const run = resultWith(stuckFor('no leader'));
    const [scenario] = reportOf({ ...base, batches: [batchOf(passed, [run])] }).scenarios;
    expect(scenario).toMatchObject({ verdict: 'failed', questions: [] });
    expect(scenario?.findings).toMatchObject([{ kind: 'stuck', description: 'no leader', waiver: null }]);
  });

  it('has the results of self-checks', () => {
    const batchWith = (selfCheck?: SelfCheck) =>
      reportOf({
        ...base,
        batches: [batchOf(passed, [resultWith()], { selfChecks: selfCheck === undefined ? [] : [selfCheck] })],
      });
    expect(batchWith().scenarios[0]?.selfChecks).toEqual([]);
    expect(batchWith({ seed: '1', divergence: undefined }).scenarios[0]?.selfChecks[0]).toEqual({
      seed: '1',
      divergence: null,
    });
    const firstDifference = { event: 3, first: { atUs: 4, text: 'c1 boots' }, second: null };
    for (const divergence of [
      { cause: 'shared' as const, firstDifference },
      { cause: 'unrepeatable' as const, firstDifference: undefined },
    ]) {
      const report = batchWith({ seed: '1', divergence });
      expect(reportSchema.parse(JSON.parse(JSON.stringify(report)))).toEqual(report);
      const { cause } = divergence;
      const event = divergence.firstDifference ?? { event: null, first: null, second: null };
      expect(report.scenarios[0]?.selfChecks[0]).toEqual({ seed: '1', divergence: { cause, ...event } });
    }
  });

  it('has a JSON Schema', () => {
    expect(reportJsonSchema()).toMatchObject({ type: 'object', required: expect.arrayContaining(['scenarios']) });
  });
});
