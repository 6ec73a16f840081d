/**
 * Reduces the number of virtual users. This is the first stage of shrinking, because the cost of every later run is
 * proportional to that number. It doubles the number from the minimum until the run fails, and then bisects. The result
 * often points to the cause: for example, 101 users if the system has a batch size of 100.
 */

import { assert } from '../../../base/assert.ts';
import type { System } from '../../../run/index.ts';
import { type Case, clientInstancesOf } from '../../../scenario/index.ts';
import type { CandidateRunner, FailingRun } from './candidate-runner.ts';
import { isSimpler } from './measure.ts';
import { sizesOf, withFirstClients } from './sizes.ts';

/** The bisection stops when its interval is at most this fraction of the number of users. */
const precision = 1 / 200;

/** For a system with virtual users. Yields failing runs with fewer and fewer users, if a smaller number fails. */
export function* runsWithFewerUsers(system: System, given: Case, runner: CandidateRunner): Generator<FailingRun> {
  const instances = clientInstancesOf(system.scenario.programs);
  let passes = instances - 1;
  let fails = sizesOf(system, given).clients;
  while (fails - passes > Math.max(1, fails * precision) && !runner.hasUsed(1)) {
    const clients = passes < instances ? instances : Math.min(2 * passes, Math.floor((passes + fails) / 2));
    const fewer = withFirstClients(system, clients)(given);
    assert(isSimpler(system, fewer, given), 'a case with fewer users is simpler');
    const run = runner.reproduce({ case: fewer });
    if (run === undefined) passes = clients;
    else fails = clients;
    if (run !== undefined) yield run;
  }
}
