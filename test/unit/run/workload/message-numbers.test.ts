import { describe, expect, it } from 'vitest';
import { execute } from '../../../../src/run/execution.ts';
import { recordedCaseOf } from '../../../../src/run/recorded-case.ts';
import { findBrokenInvariant } from '../../../../src/scenario/case.ts';
import { caseSchema, printCase } from '../../../../src/scenario/case-data.ts';
import { type Case, caseOf } from '../../../../src/scenario/index.ts';
import { scale } from '../../../../src/search/plan/transforms/scale.ts';
import { withTests } from '../../../support/cases.ts';
import { inlineScenario } from '../../../support/inline-scenario.ts';

const system = inlineScenario(`protocol: chat-server, topology: { clients: 3, rooms: [general, side] },
  workload: { broadcasts: 2, senders: [c3], membership: 2 },
  operations: [
    { at: 2s, client: c1, broadcast: general, count: 2 },
    { at: 1s, client: c2, broadcast: general },
    { at: 3s, client: c2, join: side },
  ]`);

function runOf(given: Case) {
  const execution = execute({ system, case: given, recordDecisions: true });
  const operations = execution.requests.all.map(({ operation }) => operation);
  const broadcasts = operations.filter((operation) => operation.kind === 'broadcast');
  const idsOf = (isProbe: true | undefined) =>
    broadcasts.filter((each) => each.isProbe === isProbe).map(({ message }) => message.id);
  const requests = operations.flatMap((operation) => ('request' in operation ? operation.request : []));
  return { execution, messages: idsOf(undefined), probes: idsOf(true), requests };
}

const numberOf = (id: string) => Number(id.split('-').at(-1));

function expectDistinctNumbers(ids: readonly string[]): void {
  expect(ids.filter((id) => !/^c\d-\d+$/.test(id))).toEqual([]);
  expect(new Set(ids.map(numberOf)).size).toBe(ids.length);
}

describe('a scenario', () => {
  const stated = caseOf(system.scenario);

  it('numbers its listed messages in the order of the list, and then the generated ones', () => {
    expect(runOf(stated).messages).toEqual(['c3-4', 'c3-5', 'c2-3', 'c1-1', 'c1-2']);
  });

  it('gives listed and generated requests different numbers', () => {
    expect(runOf(stated).requests.map(numberOf).sort()).toEqual([1, 2, 3]);
  });

  it('gives new numbers to a series that grows', () => {
    const { messages } = runOf(scale(stated, 2, 60_000_000));
    expect(messages.filter((id) => !id.startsWith('c3'))).toEqual(['c2-3', 'c1-4', 'c1-5', 'c1-6', 'c1-7']);
  });

  it('has no action with a number that the case has not reserved', () => {
    expect(findBrokenInvariant({ ...stated, lastMessageNumber: 2 })).toContain('last-message-number');
  });
});

describe('a run of tests', () => {
  const series = (client: string) => [{ at: '10ms', client, broadcast: 'general', count: 2, every: '10ms' }];
  // c1 is down when its first message is due, so the script retries that message.
  const crash = { at: '0s', crash: 'c1', restart: '200ms' };
  const empty = caseOf({ ...system.scenario, operations: [] });
  const shared = withTests(
    { ...empty, workload: { ...empty.workload, membership: 0 } },
    {
      retried: [{ until: 'acknowledged', operations: series('c1'), faults: [crash] }],
      calm: [{ until: 'acknowledged', operations: series('c2') }],
    },
  );

  it('has one sequence of numbers for planned messages, retries and probes', () => {
    const { messages, probes } = runOf(shared);
    expect(messages).toEqual(['c1-1', 'c1-5', 'c1-2', 'c2-3', 'c2-4']);
    expect(probes.length).toBeGreaterThan(2);
    expectDistinctNumbers([...messages, ...probes]);
  });

  it('keeps the ids of a test that runs alone, also in a failure file', () => {
    const alone = caseSchema.parse(printCase({ ...shared, tests: shared.tests.slice(1) }));
    expect(runOf(alone).messages).toEqual(['c2-3', 'c2-4']);
  });

  it('keeps the ids of the final probes when recorded actions are removed', () => {
    const { execution, probes } = runOf(shared);
    const recorded = recordedCaseOf(execution);
    expect(runOf(recorded).probes).toEqual(probes);
    const operations = recorded.operations.filter(({ node }) => node === 'c2');
    const finalProbesOfC2 = (ids: readonly string[]) => ids.filter((id) => id.startsWith('c2'));
    const remaining = finalProbesOfC2(runOf({ ...recorded, operations, faults: [] }).probes);
    expect(remaining).toHaveLength(1);
    expect(remaining).toEqual(finalProbesOfC2(probes));
  });
});
