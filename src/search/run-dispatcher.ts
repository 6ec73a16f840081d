/** Sends single runs to workers, each with its timeout, and reports their progress. It keeps no results. */

import { itemAt } from '../base/lists.ts';
import type { Deadline } from '../harness/deadline.ts';
import type { FilePurpose, PlannedRun, RunRecord, Suite } from './results.ts';
import type { Pool } from './workers/pool.ts';
import type { RunRequest } from './workers/seed-tasks.ts';
import type { TaskResult } from './workers/tasks.ts';

/** The default timeout of a run is multiplied by its number of tests divided by this value, rounded up. */
const testsPerTimeout = 7;

export interface RunListener {
  onRunStart?(request: RunRequest, suite: Suite): void;
  /** Called even if the run has no result. */
  onRunEnd?(request: RunRequest, suite: Suite): void;
  /**
   * Called during a run with a notice for the user, e.g. that a program failed to start or a client keeps failing. The
   * first run also reports its progress this way. Each distinct text is reported once.
   */
  onNotice?(text: string, suite: Suite): void;
}

export interface DispatchOptions {
  /** Name and version, for failure files. */
  readonly toolVersion: string;
  /** Whether to make control runs without some faults, to find out which fault classes each new finding needs. */
  readonly testsFaults: boolean;
  /** Whether every run keeps its trace, and every failed result gets its timeline. Regressions always do. */
  readonly buildsTimelines: boolean;
  /** The wall-time limit of one run. The default depends on the kind of system under test. */
  readonly timeoutMs?: number | undefined;
  readonly listener: RunListener;
}

export class RunDispatcher {
  /** A bug in tutti that a worker has reported. It ends the search. */
  bug: { readonly message: string; readonly stack: string } | undefined;
  readonly suites: readonly Suite[];
  readonly #pool: Pool;
  readonly #options: DispatchOptions;
  readonly #notices = new Set<string>();

  constructor(suites: readonly Suite[], pool: Pool, options: DispatchOptions) {
    this.suites = suites;
    this.#pool = pool;
    this.#options = options;
  }

  /** `isJudged` is false for an extra run that is not part of the search's results. */
  async run(worker: number, request: RunRequest, seen: readonly FilePurpose[], isJudged: boolean) {
    const explored = itemAt(this.suites, request.suite);
    const { toolVersion, buildsTimelines: buildsTimeline, listener } = this.#options;
    const asksBase = isJudged && explored.hasBase === true;
    const testsFaults = isJudged && !asksBase && this.#options.testsFaults;
    const recording = { toolVersion, seen, testsFaults };
    const timeoutMs = this.timeoutMsOf(request);
    const reportsMilestones = explored.hasPrograms && this.#isFirstRun(request);
    listener.onRunStart?.(request, explored);
    let provisional: TaskResult | undefined;
    const reply = await this.#pool.run(
      { kind: 'run', ...request, buildsTimeline, timeoutMs, recording, reportsMilestones, asksBase },
      worker,
      (status) => {
        if (status.kind === 'notice') this.#notify(status.text, explored);
        if (status.kind === 'provisional' && isJudged) provisional = status.reply;
      },
    );
    listener.onRunEnd?.(request, explored);
    if (reply.kind === 'bug') this.bug = reply;
    return reply.kind === 'given-up' ? (provisional ?? reply) : reply;
  }

  /** Repeats a run, to check that it is deterministic. */
  async repeat(
    worker: number,
    ran: RunRecord,
    generated: PlannedRun['generated'],
    deadline: Deadline,
  ): Promise<TaskResult> {
    const { suite, jobIndex } = ran;
    const { seed, planned, digest, findings, limit, endedEarly } = ran.result;
    const timeoutMs = this.timeoutMsOf({ suite, planned });
    const run = { suite, jobIndex, seed, planned, generated };
    const task = { ...run, digest, findings, limit, endedEarly, deadline, timeoutMs };
    const reply = await this.#pool.run({ kind: 'self-check', ...task }, worker);
    if (reply.kind === 'bug') this.bug = reply;
    return reply;
  }

  timeoutMsOf({ suite, planned = [] }: Pick<RunRequest, 'suite' | 'planned'>): number | undefined {
    const usualMs = itemAt(this.suites, suite).cost.timeoutMs;
    const factor = Math.max(1, Math.ceil(planned.length / testsPerTimeout));
    return this.#options.timeoutMs ?? (usualMs === undefined ? undefined : factor * usualMs);
  }

  /**
   * Only the first run of the first scenario prints progress. The first runs of later scenarios overlap other runs, so
   * the order of their output would depend on the workers.
   */
  #isFirstRun({ suite, beginsPlan = false }: RunRequest): boolean {
    return beginsPlan && suite === this.suites.findIndex(({ isRegression }) => !isRegression);
  }

  #notify(text: string, suite: Suite): void {
    const key = `${suite.file} ${text}`;
    if (!this.#notices.has(key)) this.#options.listener.onNotice?.(text, suite);
    this.#notices.add(key);
  }
}
