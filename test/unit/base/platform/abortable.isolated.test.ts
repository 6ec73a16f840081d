import { once } from 'node:events';
import { Session } from 'node:inspector';
import { Worker } from 'node:worker_threads';
import { expect, it, vi } from 'vitest';
import { runUntilSigint, runWithTimeout } from '../../../../src/base/platform/abortable.ts';
import { isWindows } from '../../../support/platform.ts';

const abortable = new URL('../../../../src/base/platform/abortable.ts', import.meta.url).href;

function spin() {
  for (;;);
}

it('a timeout aborts only its own call, and runs no job of the caller', () => {
  const steps: string[] = [];
  queueMicrotask(() => steps.push('job'));
  const hasFinished = runUntilSigint(() => {
    runWithTimeout(spin, 20);
    runWithTimeout(() => steps.push('second call'), 60_000);
  });
  expect(hasFinished).toBe(true);
  expect(steps).toEqual(['second call']);
});

it('a worker that is ended within a call does not go on after it', async () => {
  const calls = new Int32Array(new SharedArrayBuffer(4));
  const code = `
    const { parentPort, workerData: calls } = require('node:worker_threads');
    const { runWithTimeout } = require(require('node:url').fileURLToPath(${JSON.stringify(abortable)}));
    const spin = () => { calls[0]++; parentPort.postMessage('spins'); for (;;); };
    for (const timeoutMs of [60_000, 100]) runWithTimeout(spin, timeoutMs);`;
  const worker = new Worker(code, { eval: true, workerData: calls });
  await once(worker, 'message');
  await worker.terminate();
  expect(calls[0]).toBe(1);
});

it.skipIf(isWindows)('SIGINT within a call aborts its callers too, and later calls work', async () => {
  const steps: string[] = [];
  const interrupt = () => {
    process.kill(process.pid, 'SIGINT');
    spin();
  };
  const hasFinished = runUntilSigint(() => {
    runWithTimeout(interrupt, 60_000);
    steps.push('after the signal');
  });
  await Promise.resolve();
  runWithTimeout(() => steps.push('later call'), 60_000);
  expect({ hasFinished, steps }).toEqual({ hasFinished: false, steps: ['later call'] });
});

it('a timer that fires early ends only its own call', () => {
  const { post } = Session.prototype;
  const early = vi.spyOn(Session.prototype, 'post').mockImplementation(function (this: Session, method, values) {
    Reflect.apply(post, this, [method, String(method) === 'Runtime.evaluate' ? { ...values, timeout: 1 } : values]);
  });
  const hasFinished = runUntilSigint(() => runWithTimeout(spin, 60_000));
  early.mockRestore();
  expect(hasFinished).toBe(true);
});
