/**
 * The base revision, as the change's process sees it. Each request gets a process of its own in the base's checkout, so
 * the two sides share no module and no cache in memory.
 */

import { fork } from 'node:child_process';
import { once } from 'node:events';
import { realpathSync } from 'node:fs';
import { assert } from '../../base/assert.ts';
import { kindOfPath, readFolder } from '../../base/files/read.ts';
import { shippedPath } from '../../base/installation/shipped-files.ts';
import { itemAt } from '../../base/lists.ts';
import type { NoCount } from '../../judge/gate.ts';
import { InputError } from '../../scenario/errors.ts';
import type { Base, BaseSearchOptions } from '../base-revision.ts';
import type { Failure } from '../failures/failure.ts';
import type { RoundDamage } from '../failures/longer-runs.ts';
import type { FailureCount } from '../failures/trial.ts';
import type { Deadline } from '../load/deadline.ts';
import type { PreparedScenario } from '../load/prepare.ts';
import type { BaseResults } from '../report.ts';
import type { BaseMessage, BaseReply, BaseRequest } from './base-process.ts';
import { findCheckouts, inBase } from './checkouts.ts';
import type { ScenarioPair } from './load.ts';

/** @throws InputError if the base is missing, or a scenario has no file. */
export function openBase(dir: string, scenarios: readonly PreparedScenario[]): Base {
  if (kindOfPath(dir) !== 'folder' || readFolder(dir).length === 0) {
    const remedy = 'check out the base, for example with `git worktree add ../base main`, then install and build it';
    throw InputError.of('--base', `there is no checkout in ${dir}`, remedy);
  }
  const folder = realpathSync(dir);
  const pairs = scenarios.map((change) => pairOf(folder, change));
  return new BaseCheckout(folder, pairs);
}

function pairOf(folder: string, change: PreparedScenario): ScenarioPair | undefined {
  const { scenarioFile, scenario, fingerprint, mutant } = change;
  if (scenarioFile === undefined)
    throw InputError.of('--base', 'a scenario without a file has no base', 'write the scenario into a file');
  const checkouts = findCheckouts(folder, scenarioFile);
  if (checkouts === undefined) return undefined;
  return { checkouts, file: inBase(scenarioFile, checkouts), change: { scenario, fingerprint, mutant } };
}

/** `stopped`: this process has given up the request. */
type Answer = BaseReply | { readonly kind: 'stopped' } | { readonly kind: 'died'; readonly why: string };

const pollMs = 100;

const notSearched: BaseResults = {
  findingCounts: [],
  finishedTests: [],
  nextSeed: 0,
  unfinishedSeeds: [],
  runs: 0,
  isCached: false,
  known: [],
  weakerClaims: [],
  hasScenario: true,
  scenarioHash: null,
  code: null,
};

const withoutScenario: BaseResults = { ...notSearched, hasScenario: false };

const lacksScenario: NoCount = { outcome: 'cannot-run', reason: 'the base lacks this scenario' };

function unfinished(answer: Answer): NoCount {
  const reason = answer.kind === 'died' ? answer.why : 'an interrupt or a time limit has ended the runs of the base';
  return { outcome: 'unfinished', reason };
}

class BaseCheckout implements Base {
  readonly #folder: string;
  readonly #pairs: readonly (ScenarioPair | undefined)[];
  /** For each running process, the promise of its end. */
  readonly #running = new Set<Promise<unknown>>();
  #workers = 1;
  #timeoutMs: number | undefined;
  #isClosed = false;

  constructor(folder: string, pairs: readonly (ScenarioPair | undefined)[]) {
    this.#folder = folder;
    this.#pairs = pairs;
  }

  async search(given: BaseSearchOptions): Promise<readonly BaseResults[]> {
    const { seeds, firstSeed, tests, forMs, shard, timeoutMs, finishesIfHealed = true, deadline } = given;
    // With a worker thread, the base's main thread is free to notice that this process has died.
    const workers = Math.max(1, given.workers);
    this.#workers = workers;
    this.#timeoutMs = timeoutMs;
    const pairs = this.#pairs.filter((pair) => pair !== undefined);
    const options = { seeds, firstSeed, tests, forMs, shard, timeoutMs };
    const request: BaseRequest = { kind: 'search', pairs, options, workers, finishesIfHealed, leftMs: deadline.leftMs };
    let runs = 0;
    // The search keeps its time limit by itself, and still reports.
    const answer = await this.#ask(request, deadline.endingIn(Number.POSITIVE_INFINITY), () =>
      given.onProgress?.(++runs),
    );
    if (answer.kind === 'died') throw InputError.of('--base', answer.why, `run tutti explore in ${this.#folder}`);
    if (answer.kind === 'stopped') return this.#pairs.map((pair) => (pair ? notSearched : withoutScenario));
    assert(answer.kind === 'searched', 'the base answers a search with its report');
    return this.#pairs.map((pair) => (pair ? itemAt(answer.search, pairs.indexOf(pair)) : withoutScenario));
  }

  async tryFailure(scenario: number, failure: Failure, deadline: Deadline): Promise<FailureCount | NoCount> {
    const pair = this.#pairs[scenario];
    if (pair === undefined) return lacksScenario;
    const answer = await this.#ask({ kind: 'trial', pair, failure, timeoutMs: this.#timeoutMs }, deadline);
    return answer.kind === 'tried' ? answer.count : unfinished(answer);
  }

  async measureDamage(
    scenario: number,
    failure: Failure,
    round: number,
    deadline: Deadline,
  ): Promise<RoundDamage | NoCount> {
    const pair = this.#pairs[scenario];
    if (pair === undefined) return lacksScenario;
    const answer = await this.#ask({ kind: 'longer-runs', pair, failure, round, timeoutMs: this.#timeoutMs }, deadline);
    return answer.kind === 'measured' ? answer.damage : unfinished(answer);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.allSettled(this.#running);
  }

  /** Waits for a free core first. Throws the errors of the base. */
  async #ask(request: BaseRequest, deadline: Deadline, onRun?: () => void): Promise<Answer> {
    while (this.#running.size >= this.#workers) await Promise.race(this.#running);
    const running = this.#runProcess(request, deadline, onRun);
    this.#running.add(running);
    const answer = await running.finally(() => this.#running.delete(running));
    if (answer.kind === 'bug') throw answer.error;
    if (answer.kind !== 'invalid') return answer;
    throw new InputError(answer.errors.map((error) => ({ ...error, message: `in the base: ${error.message}` })));
  }

  /** Returns when the process has ended. */
  async #runProcess(request: BaseRequest, deadline: Deadline, onRun?: () => void): Promise<Answer> {
    const mustStop = () => this.#isClosed || deadline.hasPassed;
    if (mustStop()) return { kind: 'stopped' };
    const child = fork(shippedPath('dist/search/gate/base-process.js'), [String(process.pid)], {
      cwd: this.#folder,
      // A compose file may use `${PWD}`.
      env: { ...process.env, PWD: this.#folder },
      execArgv: [],
      serialization: 'advanced',
      stdio: 'ignore',
    });
    let answer: Answer | undefined;
    const endWith = (last: Answer) => {
      answer ??= last;
      child.kill('SIGKILL');
    };
    child.on('message', (message: BaseMessage) => (message === 'ran' ? onRun?.() : endWith(message)));
    // If the request cannot be sent, the process has died, and its exit says why.
    child.send(request, () => undefined);
    const timer = setInterval(() => mustStop() && endWith({ kind: 'stopped' }), pollMs);
    const [code, signal] = await once(child, 'exit').finally(() => clearInterval(timer));
    // A signal to the process group may end the child before this process has handled it.
    if (['SIGINT', 'SIGTERM', 'SIGHUP'].includes(signal)) deadline.interrupt();
    if (answer !== undefined) return answer;
    if (mustStop()) return { kind: 'stopped' };
    return { kind: 'died', why: `the base's process ended with ${signal ?? `exit code ${code}`}` };
  }
}
