/**
 * Reruns a failed test without the other tests of its group, to get a smaller failure. Only the first failure of each
 * finding key is rerun. That failure differs between CI shards, so these reruns do not count in the search's results.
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
  /** Cached by suite and test, because all findings of one test share a rerun. */
  readonly #replies = new Map<string, TaskResult>();

  constructor(dispatcher: RunDispatcher, worker: number) {
    this.#dispatcher = dispatcher;
    this.#worker = worker;
  }

  /** Reruns the failed test alone. Returns the smaller failure if the same finding occurs, or else the original one. */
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
    // This run was not compared with the base version, so its other findings may not be new. Leave them out.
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
