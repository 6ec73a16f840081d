/** An exploration of programs under `chaos`, on workers that take virtual time. */

import { expect, it, onTestFinished, vi } from 'vitest';
import { explore } from '../../../src/api/index.ts';
import { classesOfSeed } from '../../../src/chaos/index.ts';
import type { Pool, PoolOptions } from '../../../src/search/workers/pool.ts';
import { runExploration } from '../../support/exploration.ts';
import { prepareText } from '../../support/failures.ts';
import { chatProgram } from '../../support/fixture-chat.ts';
import { resultWith, violationOf } from '../../support/results.ts';

const fake = vi.hoisted(() => ({ run: undefined as unknown as Pool['run'] }));

vi.mock('../../../src/search/workers/pool.ts', async (original) => ({
  ...(await original<object>()),
  openPool: (_: unknown, { workers }: PoolOptions) => ({ size: workers, run: fake.run, close: async () => {} }),
}));

/** The seeds of 60 runs, in the order in which they end. Runs with a power loss fail. */
async function finishedSeeds(workers: number, durationMsOf: (seed: number) => number): Promise<number[]> {
  const client = { ...chatProgram('client', 'plain'), role: 'client' };
  const text = JSON.stringify({ programs: { server: chatProgram('server', 'plain'), client }, chaos: 'everything' });
  const plan = { regressions: [], scenarios: [prepareText({ file: 'chat.yaml', text })] };
  const finished: number[] = [];
  fake.run = async (task) => {
    if (task.kind !== 'run') return { kind: 'checked', selfCheck: undefined };
    const { seed } = task;
    await new Promise((resolve) => setTimeout(resolve, durationMsOf(Number(seed))));
    finished.push(Number(seed));
    const { classes } = classesOfSeed(seed);
    const violations = classes.includes('power-loss') ? [violationOf('persisted/accepted-lost')] : [];
    const faults = new Map(classes.map((name) => [name, 1]));
    return { kind: 'ran', result: resultWith({ seed, violations, faults }), failures: [] };
  };
  vi.useFakeTimers({ toFake: ['setTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  await Promise.all([runExploration(plan, { seeds: 60, workers }), vi.runAllTimersAsync()]);
  return finished;
}

it('other workers go on during a slow run', async () => {
  const finished = await finishedSeeds(2, (seed) => (seed === 8 ? 1_000 : 1));
  expect(finished.indexOf(8)).toBe(14);
});

it('the seeds depend on results, but not on the number or speed of workers', async () => {
  const alone = await finishedSeeds(1, () => 1);
  expect(alone).toHaveLength(60);
  expect(alone.at(-1)).toBeGreaterThan(60);
  for (const workers of [2, 5, 32]) {
    const finished = await finishedSeeds(workers, (seed) => 1 + ((seed * 37) % 11) ** 3);
    expect(finished.sort((a, b) => a - b)).toEqual(alone);
  }
});

it('explore() of the library gives a run of programs the timeout of the command', async () => {
  const timeouts: unknown[] = [];
  fake.run = async (task) => {
    timeouts.push(task.kind === 'run' && task.timeoutMs);
    return { kind: 'timed-out', wallMs: 300_000, virtualUs: 0, events: 0, usage: [], output: [] };
  };
  const client = { ...chatProgram('client', 'plain'), role: 'client' };
  const explored = await explore(
    { programs: { server: chatProgram('server', 'plain'), client } },
    { seeds: 1, workers: 1 },
  );
  expect(timeouts).toEqual([300_000]);
  expect(explored).toMatchObject({ asExpected: false, runsWithoutResult: [{ seed: '1' }] });
});
