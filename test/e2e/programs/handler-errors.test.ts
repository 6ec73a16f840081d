/** The fault `handler-error` in JavaScript. `client-libraries.nightly.test.ts` compares the three languages. */
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { prepareScenario } from '../../../src/api/inputs.ts';
import { planOf } from '../../../src/search/load/generated.ts';
import { outcomeOf } from '../../support/fixture-chat.ts';
import { simulateWithoutTimeline } from '../../support/simulate-case.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const folder = resolve('test/support/fixtures/programs/handlers');

function fileOf(library: string, keys: object): string {
  const scenario = {
    programs: {
      server: { run: join(folder, 'server.mjs') },
      client: {
        run: join(folder, 'client.mjs'),
        role: 'client',
        count: 2,
        after: ['server'],
        env: { LIBRARY: library },
      },
    },
    topology: { rooms: ['general'] },
    guarantees: { to: 'connected', order: 'per-sender' },
    heal: { within: '10s' },
    ...keys,
  };
  return join(temporaryFolder({ 'tutti.yaml': JSON.stringify(scenario) }), 'tutti.yaml');
}

const workload = { broadcasts: 10, every: '100ms', senders: ['c1'] };

function run(library: string, at = '450ms') {
  return simulateWithoutTimeline(fileOf(library, { workload, faults: [{ at, 'handler-error': 'c2' }] }));
}

it.each([
  ['catches', 'passed'],
  ['chains', 'passed'],
  ['mixes', 'passed'],
  ['repeats-later', 'passed'],
  ['reconnects', 'passed'],
  ['drops-next', 'lost'],
  ['repeats-previous', 'duplicated'],
  ['swaps-next', 'out-of-order'],
  ['reconnects-late', 'inconclusive'],
])('a library that %s gives %s, without an exit', (library, outcome) => {
  const result = run(library);
  expect(outcomeOf(result)).toBe(outcome);
  expect(Object.fromEntries(result.faults)).toEqual({ 'handler-error': 1 });
  expect(result.crashes).toEqual([]);
  for (const { faults } of result.findings) expect(faults).toEqual(['handler-errors']);
});

it('allows an exit from the error, and starts the client again although it has no `restart`', () => {
  const result = run('ignores');
  expect(outcomeOf(result)).toBe('passed');
  expect(result.crashes).toMatchObject([{ reason: expect.stringContaining('HandlerError') }]);
});

it('does not allow an exit long after the error', () => {
  const long = { ...workload, broadcasts: 70 };
  const faults = [{ at: '450ms', 'handler-error': 'c2' }];
  const { findings } = simulateWithoutTimeline(fileOf('exits-late', { workload: long, faults }));
  expect(findings.map(({ check }) => check)).toContain('threw');
});

it('waits for the first call of deliver, and fails the second', () => {
  expect(run('catches', '0ms').counts.ledger.toleratedLosses).toMatchObject([
    { message: 'c1-2', receiver: 'c2', reason: 'handler-error' },
  ]);
});

it('is inconclusive if no message follows the fault, and spares the probes', () => {
  const result = run('catches', '3s');
  expect(result.verdict).toBe('inconclusive');
  expect(result.faults.has('handler-error')).toBe(false);
});

it.each([
  ['catches', ['handler-errors'], { tests: ['handler-throws/client'], omits: false }],
  ['yields', ['handler-errors'], { tests: [], omits: true }],
  ['yields', ['clocks'], { tests: [], omits: false }],
])('the plan for a library that %s, under %s', (library, chaos, expected) => {
  const { entries, omissions } = planOf(prepareScenario(fileOf(library, { chaos, workload: { size: '40B' } }), {}));
  expect({
    tests: entries.map(({ name }) => name).filter((name) => name.startsWith('handler-throws')),
    omits: omissions.some((line) => line.startsWith('no handler throws in client')),
  }).toEqual(expected);
});
