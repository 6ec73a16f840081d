import { once } from 'node:events';
import type { Worker } from 'node:worker_threads';
import { expect, it, vi } from 'vitest';
import { Deadline } from '../../../src/search/load/deadline.ts';
import { openPool } from '../../../src/search/workers/pool.ts';
import type { WorkerTask } from '../../../src/search/workers/tasks.ts';

const options = {
  heartbeatTimeoutMs: 600_000,
};

const runTask = (): WorkerTask => ({
  kind: 'run',
  seen: [],
  suite: 0,
  jobIndex: 0,
  seed: '1',
  deadline: new Deadline(),
});

it('gives up a task that does not end after an interrupt', async () => {
  const text = 'summary: Endless.\nprotocol: loops-in-handler\ntopology: { clients: 2 }\nworkload: { broadcasts: 3 }\n';
  const protocol = './test/support/fixtures/protocols/loops-in-handler.ts';
  const input = { file: 'endless.yaml', text: `${text}limits: { handler: 30m }` };
  const pool = await openPool([{ kind: 'scenario', input, protocol }], { ...options, workers: 1 });
  const task = runTask();
  const started = once(process, 'worker');
  const running = pool.run(task, 0);
  const [worker] = (await started) as [Worker];
  await once(worker, 'message');
  // Lets the worker get into the handler. CPU time measures its progress on a busy machine too.
  const start = process.cpuUsage();
  await vi.waitUntil(() => process.cpuUsage(start).user > 2_000_000, { timeout: 600_000 });
  task.deadline.interrupt();
  expect(await running).toEqual({ kind: 'given-up' });
  await pool.close();
});

it('replaces a worker that died while it was idle, and loses no task', async () => {
  const input = { file: 'a.yaml', text: 'protocol: newsfeed\ntopology: { clients: 2 }\nworkload: { broadcasts: 3 }\n' };
  const pool = openPool([{ kind: 'scenario', input, protocol: undefined }], { ...options, workers: 1 });
  const task = runTask();
  const started = once(process, 'worker');
  expect(await pool.run(task, 0)).toMatchObject({ kind: 'ran' });
  const [worker] = (await started) as [Worker];
  await worker.terminate();
  expect(await pool.run(task, 0)).toMatchObject({ kind: 'ran' });
  await pool.close();
});
