/** An exploration of programs under `chaos`, on workers that take virtual time. */

import { expect, it, onTestFinished, vi } from 'vitest';
import { explore } from '../../../src/api/index.ts';
import type { Pool, PoolOptions } from '../../../src/search/workers/pool.ts';
import { cluster, clusterProfile } from '../../support/cluster.ts';
import { runExploration } from '../../support/exploration.ts';
import { replyOf, testsOf } from '../../support/exploration-results.ts';
import { prepareText } from '../../support/failures.ts';
import { chatProgram } from '../../support/fixture-chat.ts';
import { resultWith, violationOf } from '../../support/results.ts';

const fake = vi.hoisted(() => ({ run: undefined as unknown as Pool['run'] }));

vi.mock('../../../src/search/workers/pool.ts', async (original) => ({
  ...(await original<object>()),
  openPool: (_: unknown, { workers }: PoolOptions) => ({ size: workers, run: fake.run, close: async () => {} }),
}));

/** The runs of 60 jobs, in the order in which they end. A test with a power loss fails. */
async function finishedRuns(workers: number, durationMsOf: (jobIndex: number) => number): Promise<string[]> {
  const plan = { regressions: [], scenarios: [prepareText({ file: 'chat.yaml', text: JSON.stringify(cluster) })] };
  const finished: string[] = [];
  fake.run = async (task) => {
    if (task.kind !== 'run') return { kind: 'checked', selfCheck: undefined };
    const { seed, jobIndex, planned = [], measuresProfile } = task;
    await new Promise((resolve) => setTimeout(resolve, durationMsOf(jobIndex)));
    finished.push(`${jobIndex}: ${seed} ${planned}`);
    const failing = planned.find((name) => name.startsWith('loses-power'));
    const findings = failing === undefined ? [] : [violationOf('persisted/acknowledged-lost')];
    const result = resultWith({ seed, planned, findings, tests: testsOf(planned, failing) });
    return { ...replyOf(result, jobIndex), profile: measuresProfile ? clusterProfile : undefined };
  };
  vi.useFakeTimers({ toFake: ['setTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  await Promise.all([runExploration(plan, { seeds: 60, workers }), vi.runAllTimersAsync()]);
  return finished;
}

it('other workers wait for the profile, and go on during any other slow run', async () => {
  const finished = await finishedRuns(2, (jobIndex) => (jobIndex <= 1 ? 10_000 : 1));
  expect([finished[0], finished.at(-1)]).toEqual([expect.stringMatching(/^0: /), expect.stringMatching(/^1: /)]);
});

it('the runs depend on results, but not on the number or speed of workers', async () => {
  const alone = await finishedRuns(1, () => 1);
  expect(alone.length).toBeGreaterThan(60);
  for (const workers of [2, 32]) {
    const finished = await finishedRuns(workers, (jobIndex) => 1 + ((jobIndex * 37) % 11) ** 3);
    expect(finished.sort()).toEqual(alone.toSorted());
  }
});

it('explore() of the library gives a run of programs the timeout of the command', async () => {
  const timeouts: unknown[] = [];
  fake.run = async (task) => {
    timeouts.push(task.kind === 'run' && task.timeoutMs);
    return { kind: 'no-result', why: 'unfinished after 300s' };
  };
  const client = { ...chatProgram('client', 'plain'), role: 'client' as const };
  const explored = await explore(
    { programs: { server: chatProgram('server', 'plain'), client } },
    { seeds: 1, workers: 1 },
  );
  expect(timeouts).toEqual([300_000]);
  expect(explored).toMatchObject({ verdict: 'inconclusive', questions: [{ kind: 'no-result' }] });
});
