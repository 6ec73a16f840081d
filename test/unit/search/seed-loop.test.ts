import { describe, expect, it } from 'vitest';
import { Deadline } from '../../../src/failures/deadline.ts';
import type { RecordedFailure, RunRecord } from '../../../src/search/results.ts';
import { SeedLoop } from '../../../src/search/seed-loop.ts';
import { shrinkFailures } from '../../../src/search/shrink-failures.ts';
import { failedRunsOf, groupFailures } from '../../../src/search/summary.ts';
import type { Pool } from '../../../src/search/workers/pool.ts';
import type { Task, TaskResult } from '../../../src/search/workers/tasks.ts';
import { failingAt, ranAt, recordedAt, testCaseWith } from '../../support/exploration-results.ts';
import { stopRealTime } from '../../support/real-time.ts';

/** A pool of two workers that answers when the test says so, in any order. */
class HeldPool implements Pool {
  readonly size = 2;
  readonly open: { readonly task: Task; readonly answer: (reply: TaskResult) => void }[] = [];

  run(task: Task): Promise<TaskResult> {
    return new Promise((answer) => this.open.push({ task, answer }));
  }

  /** Answers the oldest open task or the one after it, and runs the code that waits for the answer. */
  async answer(which: 0 | 1, replyTo: (task: Task) => TaskResult): Promise<void> {
    const [one] = this.open.splice(which, 1);
    if (one === undefined) throw new Error(`no open task ${which}`);
    one.answer(replyTo(one.task));
    for (let turn = 0; turn < 4; turn++) await Promise.resolve();
  }

  async close(): Promise<void> {}
}

const deadline = new Deadline();
const testCases = [testCaseWith()];

function loopOn(
  pool: Pool,
  stopOnFirst: boolean,
  onFailure: (recorded: RecordedFailure) => void = () => undefined,
): SeedLoop {
  return new SeedLoop(testCases, pool, {
    buildsTimelines: false,
    toolVersion: 't',
    selfCheckPpm: 0,
    stopOnFirst,
    deadline,
    listener: { onFailure },
  });
}

function* seedRequests(count: number) {
  for (let place = 0; place < count; place++)
    yield { testCase: 0, seedIndex: place, seed: String(place + 1), deadline };
}

/** Seeds from 3 on fail, the later the faster. */
function replyTo(task: Task): TaskResult {
  if (task.kind === 'shrink' || task.kind === 'expand') return { kind: 'recorded', failure: undefined };
  const place = Number(task.kind === 'record' ? task.found.seed : task.seed) - 1;
  const ran: RunRecord = place < 2 ? ranAt(place) : failingAt(place, 'ordered/gap', 100 - place);
  if (task.kind === 'record') return { kind: 'recorded', failure: recordedAt(ran).failure };
  return { kind: 'ran', result: ran.result, selfCheck: undefined };
}

describe('a seed loop', () => {
  it('orders runs by seed, not by completion', async () => {
    const pool = new HeldPool();
    const loop = loopOn(pool, false);
    const done = loop.run(seedRequests(3));
    await pool.answer(1, replyTo);
    await pool.answer(1, replyTo);
    await pool.answer(0, replyTo);
    while (pool.open.length > 0) await pool.answer(0, replyTo);
    await done;
    expect(loop.runs.map(({ result }) => result.seed)).toEqual(['1', '2', '3']);
  });

  it('drops runs after the first failure, even if they are complete', async () => {
    const pool = new HeldPool();
    const loop = loopOn(pool, true);
    const done = loop.run(seedRequests(9));
    // Seed 1 takes long: 2, 3 and 4 are through before it, were they asked for.
    await pool.answer(1, replyTo);
    await pool.answer(1, replyTo);
    await pool.answer(0, replyTo);
    while (pool.open.length > 0) await pool.answer(0, replyTo);
    await done;
    expect(loop.isStoppedByFailure).toBe(true);
    expect(loop.runs.map(({ result }) => result.seed)).toEqual(['1', '2', '3']);
  });

  it('drops a failure if an earlier seed fails later', async () => {
    const pool = new HeldPool();
    const loop = loopOn(pool, true);
    const later = seedRequests(9);
    for (let nth = 0; nth < 2; nth++) later.next();
    const done = loop.run(later);
    await pool.answer(1, replyTo);
    await pool.answer(0, replyTo);
    while (pool.open.length > 0) await pool.answer(0, replyTo);
    await done;
    expect(loop.runs.map(({ result }) => result.seed)).toEqual(['3']);
  });

  it('records the first failure of a signature at once, and the shortest at the end', async () => {
    const pool = new HeldPool();
    const written: string[] = [];
    const loop = loopOn(pool, false, ({ seed }) => written.push(seed));
    const done = loop.run(seedRequests(6));
    while (pool.open.length > 0) await pool.answer(0, replyTo);
    await done;
    expect(written).toEqual(['3']);
    const recording = loop.record(
      groupFailures({ testCases, runs: loop.runs }).flatMap(({ runs: [fastest] }) =>
        failedRunsOf(fastest!, testCases[0]),
      ),
      deadline,
    );
    while (pool.open.length > 0) await pool.answer(0, replyTo);
    await recording;
    expect(written).toEqual(['3', '6']);
  });

  it('gives each failure an equal share of the time for shrinking', async () => {
    const advance = stopRealTime();
    const pool = new HeldPool();
    const failures = [2, 3, 4, 5].map((seedIndex) => recordedAt(failingAt(seedIndex, 'ordered/gap', 100)));
    const done = shrinkFailures(failures, loopOn(pool, false), pool, {
      shrinkRuns: 9,
      deadline: deadline.within(40_000),
      listener: {},
    });
    const shares = () => pool.open.map(({ task }) => task.kind === 'shrink' && task.shareMs);
    // Two at once, of four and then of three.
    expect(shares()).toEqual([20_000, 40_000 * (2 / 3)]);
    advance(30_000);
    await pool.answer(0, replyTo);
    expect(shares()).toEqual([40_000 * (2 / 3), 10_000]);
    advance(10_000);
    while (pool.open.length > 0) await pool.answer(0, replyTo);
    await done;
  });

  it('does not start to shrink a failure if its runs would end after the deadline', async () => {
    const pool = new HeldPool();
    const ran = failingAt(2, 'ordered/gap', 100);
    const loop = loopOn(pool, false);
    const running = loop.run([{ testCase: 0, seedIndex: ran.seedIndex, seed: ran.result.seed, deadline }].values());
    await pool.answer(0, () => ({ kind: 'ran', result: { ...ran.result, wallMs: 20_000 }, selfCheck: undefined }));
    while (pool.open.length > 0) await pool.answer(0, replyTo);
    await running;
    void shrinkFailures([recordedAt(ran)], loop, pool, {
      shrinkRuns: 9,
      deadline: deadline.within(40_000),
      listener: {},
    });
    expect(pool.open).toEqual([]);
  });

  it('continues after a lost seed', async () => {
    const pool = new HeldPool();
    const loop = loopOn(pool, false);
    const done = loop.run(seedRequests(2));
    await pool.answer(0, () => ({ kind: 'worker-died', why: 'out of memory' }));
    await pool.answer(0, replyTo);
    await done;
    expect(loop.runsWithoutResult).toEqual([{ testCase: 0, seedIndex: 0, seed: '1', why: 'out of memory' }]);
    expect(loop.runs.map(({ seedIndex }) => seedIndex)).toEqual([1]);
  });
});
