/**
 * Runs the test of a finding without the other tests of its group, to get a smaller failure. Like a trial of
 * the shrinker, such a run is no part of the results: which failures are first differs between shards.
 */

import { itemAt } from '../base/lists.ts';
import { isSameKey } from '../contract/finding-key.ts';
import { differenceOf, isOtherDifference } from '../explain/groups.ts';
import { hasOtherCause, withFaults } from '../failures/failure.ts';
import { unwaivedKeys } from '../judge/index.ts';
import { recordOf } from './failure-log.ts';
import { isWorseThanBase, keyOfFailure } from './first-failures.ts';
import type { Job } from './job.ts';
import type { RecordedFailure } from './results.ts';
import type { RunDispatcher } from './run-dispatcher.ts';
import type { TaskResult } from './workers/tasks.ts';

export class RunsAlone {
  readonly #dispatcher: RunDispatcher;
  readonly #worker: number;
  /** By suite and test, because the findings of one test share a run. */
  readonly #replies = new Map<string, TaskResult>();

  constructor(dispatcher: RunDispatcher, worker: number) {
    this.#dispatcher = dispatcher;
    this.#worker = worker;
  }

  /** The failure of a run with only the test of the finding, if that run has it. */
  async tryAlone(found: RecordedFailure, job: Job | undefined): Promise<RecordedFailure> {
    if (isWorseThanBase(found)) return found;
    const [test, ...others] = found.planned;
    if (test === undefined || others.length === 0) return found;
    const ofJob = job?.requestAlone?.(test);
    if (ofJob === undefined || ofJob.deadline.hasPassed) return found;
    const request = { ...ofJob, seed: found.seed };
    const key = `${found.suite} ${test}`;
    const reply = this.#replies.get(key) ?? (await this.#dispatcher.run(this.#worker, request, [], false));
    this.#replies.set(key, reply);
    if (reply.kind !== 'ran') return found;
    const alone = reply.failures.map((each) => recordOf(each, request));
    const smaller = alone.find((each) => keyOfFailure(each) === keyOfFailure(found));
    // The base has not judged this run, so its other findings may be existing ones.
    const { hasBase } = itemAt(this.#dispatcher.suites, found.suite);
    const keysAlone = unwaivedKeys(reply.result).filter((each) => !hasBase || isSameKey(each, found.purpose.key));
    const { purpose } = found;
    if (smaller === undefined || hasOtherCause(smaller.failure.violation, purpose.needs))
      return { ...found, keysAlone };
    if (isOtherDifference(differenceOf(smaller.failure.violation), purpose.difference)) return { ...found, keysAlone };
    const report = hasBase ? { ...smaller.report, findings: smaller.report.findings.slice(0, 1) } : smaller.report;
    return { ...smaller, report, failure: withFaults(smaller.failure, purpose.needs), purpose, keysAlone };
  }
}
