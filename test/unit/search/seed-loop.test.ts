import { describe, expect, it } from 'vitest';
import { failureReportOf } from '../../../src/run/index.ts';
import type { Job, JobRunner } from '../../../src/search/job.ts';
import { Deadline } from '../../../src/search/load/deadline.ts';
import { emptyReportOf } from '../../../src/search/report.ts';
import { type SeedListener, SeedLoop, type SuiteSearch } from '../../../src/search/seed-loop.ts';
import { shrinkFailures } from '../../../src/search/shrink-failures.ts';
import type { Pool } from '../../../src/search/workers/pool.ts';
import type { TaskResult, WorkerTask } from '../../../src/search/workers/tasks.ts';
import { replyOf, suiteWith } from '../../support/exploration-results.ts';
import { preparedOf, twoPeople } from '../../support/failures.ts';
import { resultWith, violationOf } from '../../support/results.ts';

type OnStatus = Parameters<Pool['run']>[2];

/** A pool of two workers that answers when the test says so, in any order. */
class HeldPool implements Pool {
  readonly size = 2;
  readonly open: {
    readonly task: WorkerTask;
    readonly onStatus: OnStatus;
    readonly answer: (reply: TaskResult) => void;
  }[] = [];

  run(task: WorkerTask, _worker: number, onStatus: OnStatus): Promise<TaskResult> {
    return new Promise((answer) => this.open.push({ task, onStatus, answer }));
  }

  /** Answers the oldest open task or the one after it, and runs the code that waits for the answer. */
  async answer(which: 0 | 1, replyTo: (task: WorkerTask) => TaskResult): Promise<void> {
    const [one] = this.open.splice(which, 1);
    if (one === undefined) throw new Error(`no open task ${which}`);
    one.answer(replyTo(one.task));
    for (let turn = 0; turn < 32; turn++) await Promise.resolve();
  }

  async close(): Promise<void> {}
}

const deadline = new Deadline();
const loaded = preparedOf(twoPeople);

function openSearch(timeoutMs?: number): SuiteSearch {
  const code = { ...loaded.code, cost: { ...loaded.code.cost, timeoutMs } };
  return { prepared: { ...loaded, code }, report: emptyReportOf(suiteWith()), hasPlan: false, filesRead: new Set() };
}

const options = {
  toolVersion: 't',
  selfCheckPpm: 0,
  stopOnFirst: false,
  deadline,
  listener: {},
};

function loopOn(pool: Pool, stopOnFirst: boolean, listener: SeedListener = {}): SeedLoop {
  return new SeedLoop([openSearch()], pool, { ...options, stopOnFirst, listener });
}

function* seedJobs(count: number): Generator<Job> {
  for (let jobIndex = 0; jobIndex < count; jobIndex++) {
    const request = { suite: 0, jobIndex, seed: String(jobIndex + 1), deadline };
    yield { ...request, isOwn: true, run: (runner: JobRunner) => runner.attempt(request) };
  }
}

/** Seeds from 3 on fail. */
function replyTo(task: WorkerTask): TaskResult {
  if (task.kind !== 'run') return { kind: 'shrunk', shrunk: undefined };
  const findings = task.jobIndex < 2 ? [] : [violationOf('ordered/gap')];
  return replyOf(resultWith({ seed: task.seed, findings }), task.jobIndex, task.seen);
}

/** A loop whose jobs have failed, each with its own key, at these events. */
async function loopWithFailuresAt(events: readonly number[], pool: HeldPool, costUs = 0): Promise<SeedLoop> {
  const loop = loopOn(pool, false);
  const done = loop.run(seedJobs(events.length));
  for (const [jobIndex, event] of events.entries()) {
    const findings = [{ ...violationOf(`ordered/${jobIndex}`), event }];
    await pool.answer(0, () => ({ ...replyOf(resultWith({ findings }), jobIndex), costUs }));
  }
  await done;
  return loop;
}

describe('a seed loop', () => {
  it('repeats the first run of the tests that the user has selected, instead of the profiling run', async () => {
    const repeated: number[] = [];
    const pool: Pool = {
      size: 1,
      close: async () => {},
      async run(task) {
        if (task.kind !== 'self-check') return replyTo(task);
        repeated.push(task.jobIndex);
        return { kind: 'checked', selfCheck: { seed: task.seed, divergence: undefined } };
      },
    };
    const loop = new SeedLoop([{ ...openSearch(), hasPlan: true }], pool, {
      ...options,
      selfCheckPpm: 1,
      tests: ['a'],
    });
    const jobs = Array.from(seedJobs(2), (job) => ({ ...job, measuresProfile: job.jobIndex === 0 }));
    await loop.run(jobs.values());
    await loop.checkDeterminism();
    expect(repeated).toEqual([1]);
  });

  it.each([
    { tests: 0, expectedMs: 1_000 },
    { tests: 7, expectedMs: 1_000 },
    { tests: 8, expectedMs: 2_000 },
    { tests: 15, expectedMs: 3_000 },
    { tests: 15, statedMs: 500, expectedMs: 500 },
  ])('scales only the default timeout by the tests of a run: %j', async ({ tests, statedMs, expectedMs }) => {
    const pool = new HeldPool();
    const loop = new SeedLoop([openSearch(1_000)], pool, { ...options, timeoutMs: statedMs });
    const planned = Array.from({ length: tests }, (_, nth) => `test-${nth}`);
    const request = { suite: 0, jobIndex: 0, seed: '1', deadline, planned };
    const done = loop.run([{ ...request, isOwn: true, run: (runner: JobRunner) => runner.attempt(request) }].values());
    expect(pool.open).toMatchObject([{ task: { timeoutMs: expectedMs } }]);
    await pool.answer(0, replyTo);
    await done;
  });

  it('drops runs after the first failure, even if they are complete', async () => {
    const pool = new HeldPool();
    const loop = loopOn(pool, true);
    const done = loop.run(seedJobs(9));
    // Seed 1 takes long: 2, 3 and 4 are through before it, were they asked for.
    await pool.answer(1, replyTo);
    await pool.answer(1, replyTo);
    await pool.answer(0, replyTo);
    while (pool.open.length > 0) await pool.answer(0, replyTo);
    await done;
    expect(loop.order.isStoppedByFailure).toBe(true);
    expect(loop.searches[0]?.report.counters.runs).toBe(3);
  });

  it('drops a failure if an earlier seed fails later', async () => {
    const pool = new HeldPool();
    const loop = loopOn(pool, true);
    const later = seedJobs(9);
    for (let nth = 0; nth < 2; nth++) later.next();
    const done = loop.run(later);
    await pool.answer(1, replyTo);
    await pool.answer(0, replyTo);
    while (pool.open.length > 0) await pool.answer(0, replyTo);
    await done;
    expect(loop.searches[0]?.report.counters).toMatchObject({ runs: 1, firstRun: { seed: '3' } });
  });

  it('announces an entry when its run ends, and reports that of the earliest seed', async () => {
    const pool = new HeldPool();
    const heard: string[] = [];
    const loop = loopOn(pool, false, { onEntry: ({ run }) => heard.push(run.seed) });
    const done = loop.run([...seedJobs(6)].slice(2).values());
    await pool.answer(1, replyTo);
    expect(heard).toEqual(['4']);
    await pool.answer(0, replyTo);
    expect(heard).toEqual(['4', '3']);
    while (pool.open.length > 0) await pool.answer(0, replyTo);
    await done;
    expect([heard.length, loop.openEntries.map(({ entry }) => entry.run.seed)]).toEqual([2, ['3']]);
  });

  it('shows only the earliest failure if it stops at the first', async () => {
    const pool = new HeldPool();
    const shown: string[] = [];
    const loop = loopOn(pool, true, { onEntry: ({ run }) => shown.push(run.seed) });
    const done = loop.run([...seedJobs(4)].slice(2).values());
    await pool.answer(1, replyTo);
    await pool.answer(0, replyTo);
    await done;
    expect(shown).toEqual(['3']);
  });

  it.each([
    { runUs: 1_000, budgetUs: 10_000_000, count: 4 },
    { runUs: 60_000_000, budgetUs: 60_000_000, count: 1 },
    { runUs: 6_000_000, budgetUs: 10_000_000, count: 2 },
  ])(
    'divides a budget of $budgetUs among $count failures if a run costs $runUs',
    async ({ runUs, budgetUs, count }) => {
      const pool = new HeldPool();
      const loop = await loopWithFailuresAt([100, 100, 100, 100], pool, runUs);
      const done = shrinkFailures(loop, pool, { shrinkRuns: 9, deadline, listener: {} });
      const shares: number[] = [];
      // Each task spends half of its share, and the later one ends first.
      while (pool.open.length > 0) {
        const which = pool.open.length > 1 ? 1 : 0;
        const { task, onStatus } = pool.open[which]!;
        if (task.kind !== 'shrink') throw new Error(task.kind);
        shares.push(task.budgetUs);
        onStatus?.({ kind: 'shrink-run', costUs: task.budgetUs / 2 });
        await pool.answer(which, replyTo);
      }
      await done;
      expect(shares.slice(0, count)).toEqual(Array(count).fill(budgetUs / count));
      expect(shares.slice(count).reduce((sum, share) => sum + share)).toBe(budgetUs / 2);
    },
  );

  it('makes each failure small, the shortest first, before it makes any minimal', async () => {
    const pool = new HeldPool();
    const loop = await loopWithFailuresAt([90, 80, 70], pool);
    const done = shrinkFailures(loop, pool, { shrinkRuns: 9, deadline, listener: {} });
    const heard: string[] = [];
    const reply = (task: WorkerTask): TaskResult => {
      if (task.kind !== 'shrink') throw new Error(task.kind);
      const { failure, enoughElements } = task;
      heard.push(`${failure.finding.event} ${enoughElements === undefined ? 'minimal' : 'small'}`);
      const counterexample = {
        elements: [],
        sizeBeforeShrinking: 9,
        runs: 1,
        isMinimal: failure.finding.event === 80,
      };
      return {
        kind: 'shrunk',
        shrunk: {
          failure: { ...failure, counterexample },
          report: failureReportOf(resultWith(), failure.finding),
        },
      };
    };
    while (pool.open.length > 0) await pool.answer(0, reply);
    await done;
    expect(heard).toEqual(['70 small', '80 small', '90 small', '70 minimal', '90 minimal']);
  });

  it.each([0, 1] as const)('stops ten failing seeds after the last new entry, if task %i ends first', async (which) => {
    const pool = new HeldPool();
    const loop = new SeedLoop([{ ...openSearch(), repeats: 0 }], pool, options);
    const done = loop.run(seedJobs(30));
    // Even seeds pass. Seeds 1, 7 and 29 each have a new finding.
    const reply = (task: WorkerTask) => {
      if (task.kind !== 'run') throw new Error(task.kind);
      const seed = Number(task.seed);
      const findings = seed % 2 === 0 ? [] : [violationOf(`ordered/${[7, 29].includes(seed) ? seed : 1}`)];
      return replyOf(resultWith({ seed: task.seed, findings }), task.jobIndex, task.seen);
    };
    while (pool.open.length > 0) await pool.answer(pool.open.length > 1 ? which : 0, reply);
    await done;
    expect(loop.searches[0]?.report).toMatchObject({
      isStoppedByRepeats: true,
      counters: { runs: 27 },
      entries: [{ run: { seed: '1' } }, { run: { seed: '7' } }],
    });
  });

  it('continues after a lost seed', async () => {
    const pool = new HeldPool();
    const loop = loopOn(pool, false);
    const done = loop.run(seedJobs(2));
    await pool.answer(0, () => ({ kind: 'no-result', why: 'out of memory' }));
    await pool.answer(0, replyTo);
    await done;
    expect(loop.searches[0]?.report).toMatchObject({
      unfinished: [{ seed: '1', why: 'out of memory', isAtDeadline: false }],
      counters: { runs: 1, firstRun: { seed: '2' } },
    });
  });
});
