import { once } from 'node:events';
import type { Worker } from 'node:worker_threads';
import { expect, it } from 'vitest';
import { openPool } from '../../src/search/workers/pool.ts';
import type { Task } from '../../src/search/workers/tasks.ts';
import { ackBeforeSync, failing, powerLoss } from '../support/failures.ts';

const options = {
  heartbeatTimeoutMs: 600_000,
  memoryMb: undefined,
  onShrinkRun: () => undefined,
  onOutput: () => undefined,
};

it('gives up what does not end, and takes no more tasks', async () => {
  const text = 'summary: Endless.\nprotocol: loops-in-handler\ntopology: { clients: 2 }\nworkload: { broadcasts: 3 }\n';
  const protocolSpecifier = './test/fixtures/protocols/loops-in-handler.ts';
  const input = { file: 'endless.yaml', text: `${text}limits: { handler: 30m }` };
  const pool = await openPool([{ kind: 'scenario', input, protocolSpecifier }], { ...options, workers: 1 });
  const task: Task = { kind: 'run', testCase: 0, seedIndex: 0, seed: '1', hasSelfCheck: false };
  const running = pool.run(task, 0);
  pool.giveUp();
  expect([await running, await pool.run(task, 0)]).toEqual([{ kind: 'given-up' }, { kind: 'given-up' }]);
  await pool.close();
});

it('replaces a worker that died while it was idle, and loses no task', async () => {
  const input = { file: 'a.yaml', text: 'protocol: newsfeed\ntopology: { clients: 2 }\nworkload: { broadcasts: 3 }\n' };
  const pool = openPool([{ kind: 'scenario', input, protocolSpecifier: undefined }], { ...options, workers: 1 });
  const task: Task = { kind: 'run', testCase: 0, seedIndex: 0, seed: '1', hasSelfCheck: false };
  const started = once(process, 'worker');
  expect(await pool.run(task, 0)).toMatchObject({ kind: 'ran' });
  const [worker] = (await started) as [Worker];
  await worker.terminate();
  expect(await pool.run(task, 0)).toMatchObject({ kind: 'ran' });
  await pool.close();
});

it('ends shrinking when its time is over, with the smallest failure so far', async () => {
  const { prepared, failure } = failing(powerLoss, '1', ackBeforeSync);
  const pool = await openPool([{ kind: 'prepared', prepared }], { ...options, workers: 0 });
  const reply = await pool.run({ kind: 'shrink', testCase: 0, failure, runs: 5_000, untilMs: 0 }, 0);
  expect(reply).toMatchObject({
    kind: 'recorded',
    failure: { violation: { signature: failure.violation.signature }, counterexample: { isMinimal: false } },
  });
});
