import { readFileSync } from 'node:fs';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { exitCodeOf } from '../../../src/judge/exit-codes.ts';
import type { Finding } from '../../../src/judge/index.ts';
import { entriesOf } from '../../../src/report/entries.ts';
import { searchSummary } from '../../../src/report/index.ts';
import { type ExplorationOptions, explore } from '../../../src/search/explore.ts';
import type { JobId } from '../../../src/search/job.ts';
import { Deadline } from '../../../src/search/load/deadline.ts';
import { mergeReports } from '../../../src/search/merge.ts';
import { type JudgedReport, judgeReport } from '../../../src/search/verdicts.ts';
import type { TaskResult, TaskStatus, WorkerTask } from '../../../src/search/workers/tasks.ts';
import { optionsWith, planOf, runExploration } from '../../support/exploration.ts';
import { findingOf, replyOf } from '../../support/exploration-results.ts';
import { ackBeforeSync, failing, forgets, powerLoss, prepareText } from '../../support/failures.ts';
import { resultWith } from '../../support/results.ts';
import { linesOf } from '../../support/summary.ts';
import { stopWallTime } from '../../support/wall-time.ts';

/** What is said of the runs of some tests in place of running them. */
const stand = vi.hoisted(
  (): {
    in: ((task: WorkerTask) => TaskResult) | undefined;
    around?: ((task: WorkerTask, run: () => TaskResult, hear: (status: TaskStatus) => void) => TaskResult) | undefined;
  } => ({ in: undefined }),
);

vi.mock('../../../src/search/workers/tasks.ts', async (original) => {
  const actual = await original<typeof import('../../../src/search/workers/tasks.ts')>();
  const openTaskRunner: typeof actual.openTaskRunner = (sources, wrapTask) => {
    const runner = actual.openTaskRunner(sources, wrapTask);
    return {
      run: (task, hear) =>
        stand.in?.(task) ?? stand.around?.(task, () => runner.run(task, hear), hear) ?? runner.run(task, hear),
    };
  };
  return { ...actual, openTaskRunner };
});

async function exploredWith(
  answer: (task: WorkerTask) => TaskResult | undefined,
  given: Partial<ExplorationOptions> = {},
) {
  stand.in = answer as (task: WorkerTask) => TaskResult;
  try {
    return await runExploration(planOf({ a: 'protocol: newsfeed', b: 'protocol: newsfeed' }), given);
  } finally {
    stand.in = undefined;
  }
}

const passed = (seed: string): TaskResult => replyOf(resultWith({ seed }), Number(seed) - 1);

function seedsRun({ runs }: Awaited<ReturnType<typeof runExploration>>): string[] {
  return runs.map(({ suite, result }) => `${suite}:${result.seed}`);
}

describe('an exploration', () => {
  it('runs every scenario with every seed, and reports in this order', async () => {
    const heard: string[] = [];
    const listener = {
      onRun: (_: unknown, { suite, jobIndex }: JobId) => heard.push(`${suite}:${jobIndex + 1}`),
    };
    const results = await runExploration(planOf({ a: 'protocol: newsfeed', b: 'protocol: newsfeed' }), {
      seeds: 2,
      listener,
    });
    expect(heard).toEqual(['0:1', '1:1', '0:2', '1:2']);
    expect(results.scenarios.map(({ suite, verdict }) => [suite.name, verdict])).toEqual([
      ['a', 'passed'],
      ['b', 'passed'],
    ]);
  });

  it('repeats a share of the runs', async () => {
    const twice: string[] = [];
    await exploredWith(
      (task) => {
        if (task.kind === 'self-check') twice.push(`${task.suite}:${task.seed}`);
        return task.kind === 'run' ? passed(task.seed) : { kind: 'checked', selfCheck: undefined };
      },
      { seeds: 5, selfCheckPpm: 300_000 },
    );
    expect(twice).toEqual(['0:1', '1:1', '0:5', '1:5']);
  });

  it('ends with the first failure, in order of seeds', async () => {
    const plan = planOf({ a: 'protocol: newsfeed', b: 'protocol: newsfeed\nnetwork: { loss: 60% }' });
    const results = await runExploration(plan, { seeds: 9, stopOnFirst: true });
    const last = results.runs.at(-1);
    expect(results.ended).toBe('first-failure');
    expect(results.runs.filter(({ result }) => result.verdict === 'failed')).toEqual([last]);
    expect(results.runs.length).toBeLessThan(18);
  });

  it('runs each scenario at least once, even if the time is short', async () => {
    stopWallTime();
    expect(
      seedsRun(
        await exploredWith((task) => (task.kind === 'run' ? passed(task.seed) : undefined), {
          seeds: undefined,
          forMs: 0,
        }),
      ),
    ).toEqual(['0:1', '1:1']);
  });

  it('reports a bug in tutti, and the results before it', async () => {
    const results = await exploredWith((task) => {
      if (task.kind !== 'run') return undefined;
      return task.seed === '2' ? { kind: 'bug', message: 'broken', stack: 'there' } : passed(task.seed);
    });
    expect(seedsRun(results)).toEqual(['0:1', '1:1']);
    expect(results.bug?.message).toBe('broken');
  });

  it('stops running a scenario that does not fit its protocol', async () => {
    const error = { file: 'a.yaml', line: 1, column: 1, message: 'there is no node "x"' };
    const results = await exploredWith((task) => {
      if (task.kind !== 'run') return undefined;
      return task.suite === 0 ? { kind: 'setup-error', error } : passed(task.seed);
    });
    expect(results.errors).toEqual([error]);
    expect(seedsRun(results)).toEqual(['1:1', '1:2', '1:3']);
  });

  it('reports no pass for a scenario that a later seed has aborted', async () => {
    const error = { file: 'a.yaml', line: 1, column: 1, message: 'c1 has no listener' };
    const results = await exploredWith((task) => {
      if (task.kind !== 'run') return undefined;
      return task.suite === 0 && task.seed === '3' ? { kind: 'setup-error', error } : passed(task.seed);
    });
    expect(results.scenarios.map(({ verdict }) => verdict)).toEqual(['inconclusive', 'passed']);
  });

  it('ends at an interrupt, and records the failures so far', async () => {
    const deadline = new Deadline();
    const listener = { onRun: (_: unknown, { jobIndex }: JobId) => jobIndex === 1 && deadline.interrupt() };
    const plan = planOf({ a: 'protocol: newsfeed\nnetwork: { loss: 60% }' });
    const results = await runExploration(plan, { seeds: 9, deadline, listener, shrinkRuns: 100 });
    expect(results.ended).toBe('interrupted');
    expect(seedsRun(results)).toEqual(['0:1', '0:2']);
    const failures = entriesOf(results);
    expect(failures.length).toBeGreaterThan(0);
    expect(failures.every(({ file, failure }) => file !== null && failure.counterexample === undefined)).toBe(true);
    expect(failures.every(({ report }) => report.timeline.length > 0)).toBe(true);
  });

  it('keeps the findings of a finished run if an interrupt abandons the measurement of its profile', async () => {
    const deadline = new Deadline();
    stand.around = (_, run, hear) => {
      const reply = run();
      if (reply.kind === 'ran') hear({ kind: 'found', reply });
      deadline.interrupt();
      return { kind: 'given-up' };
    };
    onTestFinished(() => {
      stand.around = undefined;
    });
    const plan = planOf({ a: 'protocol: newsfeed\nnetwork: { loss: 60% }' });
    const results = await runExploration(plan, { deadline });
    expect(results.ended).toBe('interrupted');
    expect(seedsRun(results)).toHaveLength(1);
    expect(entriesOf(results).length).toBeGreaterThan(0);
  });

  it('records failures and does not shrink them if the time is over', async () => {
    stopWallTime();
    const plan = planOf({ a: 'protocol: newsfeed\nnetwork: { loss: 60% }' });
    const failures = entriesOf(await runExploration(plan, { seeds: undefined, forMs: 0, shrinkRuns: 100 }));
    expect(failures.length).toBeGreaterThan(0);
    for (const { failure, report } of failures) {
      expect(failure.counterexample).toBeUndefined();
      expect(report.timeline).not.toEqual([]);
    }
  });

  it.each([
    [100, 'shrink'],
    [0, 'describe'],
  ])(
    'saves a failure before any other task, and describes it last, with %i runs to shrink it',
    async (shrinkRuns, repetition) => {
      const heard: string[] = [];
      stand.around = (task, run) => {
        heard.push(task.kind);
        return run();
      };
      onTestFinished(() => {
        stand.around = undefined;
      });
      const listener: ExplorationOptions['listener'] = {
        onEntry({ failure, report }) {
          heard.push(report.timeline.length > 0 ? 'shows' : 'no timeline');
          heard.push(failure.counterexample === undefined ? 'saves' : 'saves shrunk');
        },
      };
      const plan = {
        regressions: [],
        scenarios: [prepareText({ file: powerLoss, text: readFileSync(powerLoss, 'utf8') }, ackBeforeSync)],
      };
      const report = await runExploration(plan, {
        seeds: 2,
        shrinkRuns,
        selfCheckPpm: 0,
        listener,
      });
      expect(heard.slice(0, 5)).toEqual(['run', 'no timeline', 'saves', 'run', repetition]);
      expect(entriesOf(report).map(({ failure }) => failure.counterexample !== undefined)).toEqual([shrinkRuns > 0]);
      expect(heard.slice(heard.indexOf('describe'))).toEqual([
        'describe',
        'shows',
        shrinkRuns ? 'saves shrunk' : 'saves',
      ]);
    },
  );
});

describe('a run that does not finish', () => {
  const output = [{ node: 'db', lines: ['PANIC: no space left'] }];
  const programs = [
    { program: 'db', cpuMs: 900, boots: { count: 1, wallMs: 9 }, timers: { events: 0, place: undefined } },
  ];
  const usage = { simulatorMs: 500, programs };

  /** Seed 2 of the first scenario is cut off, and uses up the time of the exploration. */
  async function reportAfter(by: 'timeout' | 'deadline', findings: readonly Finding[] = [], isHealed = false) {
    const advance = stopWallTime();
    const answer = (task: WorkerTask): TaskResult | undefined => {
      if (task.kind !== 'run') return undefined;
      if (task.seed !== '2') return passed(task.seed);
      advance(240_000);
      const result = resultWith({ seed: '2', wallMs: 113_000, usage, findings });
      return {
        ...replyOf(result, 1),
        cutOff: { by, isHealed, why: 'unfinished after 113s', state: { output }, traffic: undefined },
      };
    };
    const summary = await exploredWith(answer, { forMs: 240_000 });
    return { summary: searchSummary(summary, { out: 'failures' }), exitCode: exitCodeOf(summary) };
  }

  it('is inconclusive at the timeout of a run', async () => {
    const { summary, exitCode } = await reportAfter('timeout');
    expect(exitCode).toBe(3);
    expect(linesOf(summary, 'Open')).toEqual([expect.stringContaining('unfinished after 113s')]);
    expect(linesOf(summary, 'Cut off').join()).toMatch(/ db .*last output of db.*PANIC: no space left/);
    expect(summary.verdict.outcome).toContain('3 runs not finished');
  });

  it('counts as not run at the end of the time, however slow it was', async () => {
    const { summary, exitCode } = await reportAfter('deadline');
    expect(exitCode).toBe(0);
    expect(summary.verdict.outcome).toContain('4 runs not finished');
  });

  it('is inconclusive if the end of the time finds it waiting after its faults', async () => {
    const { summary, exitCode } = await reportAfter('deadline', [], true);
    expect(exitCode).toBe(3);
    expect(linesOf(summary, 'Open')).toEqual([expect.stringMatching(/time ran out before .*2 had recovered/)]);
  });

  it.each(['timeout', 'deadline'] as const)('keeps its findings at the %s', async (by) => {
    expect((await reportAfter(by, [findingOf('duplicated')])).exitCode).toBe(1);
  });

  it.each([
    { limits: { forMs: 10_000 }, isAtDeadline: true },
    { limits: { timeoutMs: 10_000 }, isAtDeadline: false },
  ])('is cut off by $limits, and alone is no pass', async ({ limits, isAtDeadline }) => {
    const advance = stopWallTime();
    // A run reports its progress between batches of events, so it must be longer than one batch.
    const text = '{ protocol: chat-server, workload: { broadcasts: 50000, every: 1ms } }';
    const report = await runExploration(
      { regressions: [], scenarios: [prepareText({ file: 'a.yaml', text })] },
      { ...limits, seeds: 1, wrapTask: (_, perform) => perform({ onProgress: () => advance(60_000) }) },
    );
    expect(report).toMatchObject({
      verdict: 'inconclusive',
      runs: [],
      scenarios: [{ unfinished: [{ isAtDeadline }] }],
    });
  });
});

describe('equal failures', () => {
  const answer = (task: WorkerTask) =>
    task.kind === 'run'
      ? replyOf(resultWith({ seed: task.seed, findings: task.suite === 0 ? [findingOf('lost')] : [] }), task.jobIndex)
      : ({ kind: 'given-up' } as const);

  it('end the default seeds of their scenario, and the report says so', async () => {
    const report = await exploredWith(answer, { seeds: 'default' });
    expect(report).toMatchObject({
      isTimeLimited: false,
      scenarios: [
        { counters: { runs: 11 }, nextSeed: 12, verdict: 'failed' },
        { counters: { runs: 100 }, verdict: 'passed' },
      ],
    });
    expect(linesOf(searchSummary(report, { out: 'failures' }), 'Stopped').join()).toContain('10 failing seeds');
  });

  it.each([
    [{ seeds: 20 }, 20],
    [{ seeds: 'default', shard: { index: 1, of: 2 } }, 50],
  ] as const)('do not end a search with %j', async (options, runs) => {
    expect((await exploredWith(answer, options)).scenarios[0]?.counters.runs).toBe(runs);
  });
});

describe('a time limit', () => {
  const lossy = 'protocol: newsfeed\nnetwork: { loss: 60% }';

  /** Each task of this kind takes this much wall time. */
  function slowIn(kind: WorkerTask['kind'], ms: number): Partial<ExplorationOptions> {
    const advance = stopWallTime();
    return {
      wrapTask: (task, perform) => {
        if (task.kind === kind) advance(ms);
        return perform({ onProgress: () => undefined });
      },
    };
  }

  it.each([
    { describingMs: 10_000, hasEvidence: true },
    { describingMs: 12_000, hasEvidence: false },
  ])(
    'of 10 s gives a description of $describingMs ms evidence: $hasEvidence',
    async ({ describingMs, hasEvidence }) => {
      const plan = planOf({ a: lossy });
      const report = await runExploration(plan, { seeds: 1, forMs: 10_000, ...slowIn('describe', describingMs) });
      expect(report.verdict).toBe('failed');
      expect(entriesOf(report).map((entry) => entry.report.evidence !== undefined)).toEqual([hasEvidence]);
    },
  );

  it('also ends the first runs of the scenarios, and that is no pass', async () => {
    const plan = planOf({ a: 'protocol: newsfeed', b: 'protocol: newsfeed' });
    const advance = stopWallTime();
    const report = await runExploration(plan, { forMs: 1_000, listener: { onRun: () => advance(2_000) } });
    expect(report.scenarios.map(({ verdict }) => verdict)).toEqual(['passed', 'inconclusive']);
  });

  it('also ends the regressions, and that is no pass', async () => {
    const { failure } = failing(powerLoss, '1', ackBeforeSync);
    const { prepared } = prepareText({ file: powerLoss, text: readFileSync(powerLoss, 'utf8') });
    const failureFile = { file: 'old.json', text: '', failure };
    const plan = { scenarios: [], regressions: [{ name: 'old', failureFile, prepared }] };
    const advance = stopWallTime();
    const listener = { onRun: () => advance(4_000) };
    expect(await runExploration(plan, { forMs: 100_000, listener })).toMatchObject({ verdict: 'passed' });
    const report = await runExploration(plan, { forMs: 10_000, listener });
    expect(report).toMatchObject({ verdict: 'inconclusive', scenarios: [{ notStarted: 6 }] });
  });
});

describe('shrinking', () => {
  const plan = planOf({ a: 'protocol: newsfeed\nnetwork: { loss: 60% }' });

  /** Each candidate takes this much wall time. */
  async function shrunkAtPace(candidateMs: number, forMs?: number) {
    const advance = stopWallTime();
    const listener = { onShrinkRun: () => advance(candidateMs) };
    return runExploration(plan, { seeds: 1, forMs, shrinkRuns: 200, listener });
  }

  it('gives the same failures on a fast and on a slow machine', async () => {
    const [fast, slow] = [entriesOf(await shrunkAtPace(0)), entriesOf(await shrunkAtPace(3_600_000))];
    expect(slow).toMatchObject([{ failure: { counterexample: { isMinimal: true } } }]);
    expect(slow).toEqual(fast);
  });

  it('ends with --for, and the report says how far it got', async () => {
    const report = await shrunkAtPace(40_000, 100_000);
    expect(entriesOf(report)).toMatchObject([{ cutOffShrinking: { runs: 3 } }]);
    const [block] = searchSummary(report, { out: 'failures' }).findings;
    expect(linesOf(block!, 'Cut off')).toEqual([expect.stringContaining('shrinking, after 3 runs')]);
  });
});

describe('regressions', () => {
  const { prepared, failure } = failing(forgets, '1');
  const failureFile = { file: 'regressions/old.json', text: JSON.stringify({ ...failure, expect: 'passed' }), failure };
  const regressions = [{ name: 'old', failureFile, prepared }];

  it('run first, with their variations, in the first shard, and get no failure file', async () => {
    const plan = { ...planOf({ a: 'protocol: newsfeed' }), regressions };
    const order: number[] = [];
    const results = await runExploration(plan, { seeds: 2, listener: { onRun: (_, { suite }) => order.push(suite) } });
    expect(order).toEqual([...Array(9).fill(0), 1, 1]);
    expect(results.scenarios).toMatchObject([
      { suite: { name: 'old' }, verdict: 'failed', entries: [{ file: null }] },
      { suite: { name: 'a' }, verdict: 'passed' },
    ]);
    const second = await runExploration(plan, { seeds: 2, shard: { index: 2, of: 2 } });
    expect(second.runs.map(({ suite }) => suite)).toEqual([1]);
  });

  it('that fail again end an exploration that stops at the first failure', async () => {
    const plan = { ...planOf({ a: 'protocol: newsfeed' }), regressions };
    expect((await runExploration(plan, { stopOnFirst: true })).runs).toHaveLength(1);
  });
});

describe('shards', () => {
  it('merge to the results of the whole, apart from wall time', async () => {
    const powerLoss =
      'protocol: chat-server\nfaults: [{ after: { sent: ack }, nth: 3, power-loss: it, restart: 10ms }]';
    const plan = planOf({ a: 'protocol: newsfeed\nnetwork: { loss: 60% }', b: powerLoss });
    const given = { seeds: 4, selfCheckPpm: 300_000, shrinkRuns: 40 };
    const parts = [1, 2].map(async (index) => {
      return { file: `${index}`, report: await explore(plan, optionsWith({ ...given, shard: { index, of: 2 } })) };
    });
    const merged = judgeReport(mergeReports(await Promise.all(parts), 'shards'));
    expect(withoutMeasurements(merged)).toEqual(withoutMeasurements(await runExploration(plan, given)));
  });
});

function withoutMeasurements({ verdict, scenarios, errors, ended }: JudgedReport): unknown {
  const report = { verdict, scenarios, errors, ended };
  return JSON.parse(JSON.stringify(report, (key, value) => (key === 'measured' ? undefined : value)));
}
