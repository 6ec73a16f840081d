import { describe, expect, it } from 'vitest';
import { defined } from '../../../../src/base/assert.ts';
import { runCase } from '../../../../src/run/index.ts';
import { caseSchema, printCase } from '../../../../src/scenario/case-data.ts';
import { type Case, caseOf } from '../../../../src/scenario/index.ts';
import type { RunRecord } from '../../../../src/search/failures/failure.ts';
import { harderCasesOf } from '../../../../src/search/failures/harder-variations.ts';
import { explainableRun } from '../../../../src/search/load/explainable-run.ts';
import { maxBodyBytesOf } from '../../../../src/search/plan/transforms/scale.ts';
import { ackBeforeSync, failing, powerLoss, prepareText } from '../../../support/failures.ts';

const { finding } = failing(powerLoss, '1', ackBeforeSync).failure;

const systemWith = (keys: string) =>
  prepareText({ file: 'a.yaml', text: `protocol: chat-server\ntopology: { clients: 2, rooms: 1 }\n${keys}` }).prepared;

const system = systemWith(`workload: { broadcasts: 4, every: 100ms, size: 1kB }
faults: [{ at: 150ms, crash: chat1, restart: 100ms..200ms }]`);
const written = caseOf(system.scenario, '1');
const { decisions } = runCase({ system, case: written, recordDecisions: true }).details;
const recorded = { ...defined(decisions?.case, 'the recorded case'), seed: '1' };

const run = (given: Case) => explainableRun({ system, case: given, keepsTrace: true });

function harder(given: Case, bounds = systemWith('')) {
  const found: RunRecord = { case: given, finding, injectedRules: ['crash-chat1'] };
  return [...harderCasesOf(found, given, bounds, (each) => run(each).details)];
}

const caseWith = (change: RegExp, cases: ReturnType<typeof harder>) =>
  cases.find((each) => change.test(each.change))?.case;

describe.each([
  ['written', written],
  ['recorded', recorded],
])('the harder cases of %s steps', (_, given) => {
  const cases = harder(given);
  const outageUsOf = (each: Case) => {
    const entries = run(each).details.trace!.entries.filter(({ what }) => what === 'crash' || what === 'boot');
    return entries.at(-1)!.atUs - entries.at(-2)!.atUs;
  };

  it('move the fault, pass with a correct system, and can be saved', () => {
    expect(cases.filter(({ change }) => change.includes('during the delivery')).length).toBeGreaterThan(1);
    for (const { change, case: each } of cases) {
      const { verdict, digest } = run(each).result;
      expect(verdict, change).toBe('passed');
      expect(run(caseSchema.parse(printCase(each))).result.digest, change).toBe(digest);
    }
  });

  it('have ten times the messages, lengths and sizes', () => {
    const scaled = caseWith(/^10 times/, cases)!;
    const { result, details } = run(scaled);
    expect([result.broadcasts, details.arrivedMessages.length > 40]).toEqual([40, true]);
    expect(outageUsOf(scaled)).toBeGreaterThanOrEqual(1_000_000);
    expect(maxBodyBytesOf(caseWith(/larger/, cases)!)).toBe(10_000);
  });

  it('stay within the limits that the scenario states now, but are never milder', () => {
    const bounded = harder(given, systemWith('limits: { absence: 500ms }\nworkload: { size: 3kB }'));
    expect(outageUsOf(caseWith(/times/, bounded)!)).toBe(500_000);
    expect(maxBodyBytesOf(caseWith(/larger/, bounded)!)).toBe(3_000);

    const tight = harder(given, systemWith('limits: { absence: 1ms }\nworkload: { size: 16B }'));
    expect(outageUsOf(caseWith(/times/, tight)!)).toBe(outageUsOf(given));
    expect(caseWith(/larger/, tight)).toBeUndefined();
  });
});

it('checks no percentile in a harder case, because that holds only for the stated workload and faults', () => {
  const percentiles = [{ percent: 99, limitUs: 1_000 }];
  const cases = harder({ ...written, deadlines: { ...written.deadlines, percentiles } });
  expect(new Set(cases.map((each) => each.case.deadlines.percentiles))).toEqual(new Set([undefined]));
});
