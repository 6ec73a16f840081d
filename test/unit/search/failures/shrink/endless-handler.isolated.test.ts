import { expect, it, vi } from 'vitest';
import { caseOf } from '../../../../../src/scenario/index.ts';
import { failureOf } from '../../../../../src/search/failures/failure.ts';
import { shrink } from '../../../../../src/search/failures/shrink/index.ts';
import { loadProtocol } from '../../../../../src/search/load/load-protocol.ts';
import { prepare } from '../../../../../src/search/load/prepare.ts';

/** Time limits that ended a handler, in milliseconds. The test waits for a tenth of each. */
const limitsMs = vi.hoisted((): number[] => []);

vi.mock('../../../../../src/simulator/sandbox/time-limit.ts', async (original) => {
  const actual = await original<typeof import('../../../../../src/simulator/sandbox/time-limit.ts')>();
  const runWithTimeLimit: typeof actual.runWithTimeLimit = (batch, ms) => {
    const ended = actual.runWithTimeLimit(batch, ms / 10);
    if (ended === 'timed-out') limitsMs.push(ms);
    return ended;
  };
  return { ...actual, runWithTimeLimit };
});

it('shrinks an endless handler with a short time limit, and checks the result with the full one', () => {
  const { protocol, reloadProtocol } = loadProtocol('test/support/fixtures/protocols/loops-in-handler.ts');
  if (protocol === undefined) throw new Error('it can be loaded');
  const text = `
summary: It does not end.
protocol: ${protocol.name}
topology: { clients: 3 }
workload: { broadcasts: 10 }
limits: { handler: 1500ms }
`;
  const chosen = {
    protocolSpecifier: './loops.ts',
    protocol,
    reloadProtocol,
    contractViolations: [],
    fingerprint: '0',
  };
  const prepared = prepare({ file: 'endless.yaml', text }, chosen);
  if ('errors' in prepared) throw new Error(prepared.errors[0]?.message);
  const failure = failureOf(prepared, caseOf(prepared.scenario, '1'));
  expect(limitsMs.splice(0)).toEqual([1_500]);
  const small = failure && shrink(prepared, failure, { runs: 20 });
  expect(small?.finding).toMatchObject({
    check: 'limit-exceeded',
    description: expect.stringContaining('1500 ms'),
  });
  expect(small?.case.limits.handlerMs).toBe(1_500);
  expect(limitsMs.length).toBeGreaterThan(3);
  expect(limitsMs.splice(0).filter((ms) => ms > 400)).toEqual([1_500]);
});
