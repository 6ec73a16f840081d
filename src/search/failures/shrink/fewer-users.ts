/**
 * Reduces the number of virtual users. This is the first shrinking step, because the cost of every later run is
 * proportional to that number. It doubles the number from the minimum until the run fails, and then bisects. The result
 * often points to the cause: for example, 101 users if the system has a batch size of 100.
 */

import { clientInstancesOf } from '../../../scenario/index.ts';
import type { Schedule } from '../../../simulator/random/index.ts';
import { type PreparedScenario, prepareWith } from '../../load/prepare.ts';
import { withKeys, withRooms } from './edit.ts';
import type { FailingRun, Trials } from './trials.ts';

/** The bisection stops when its interval is at most this fraction of the number of users. */
const precision = 1 / 200;

/**
 * Yields failing runs with fewer and fewer users. Yields nothing without virtual users, or if no smaller number fails.
 */
export function* runsWithFewerUsers(
  original: PreparedScenario,
  schedule: Schedule,
  trials: Trials,
): Generator<FailingRun, undefined> {
  const { programs, topology } = original.scenario;
  const instances = programs && clientInstancesOf(programs);
  if (instances === undefined || topology.clients <= instances) return;
  const runWith = (clients: number) => {
    const rooms = topology.rooms.map(({ name, members }) => ({
      name,
      members: members.filter((client) => client <= clients),
    }));
    const prepared = prepareWith(
      original,
      withKeys(withRooms(original.data, rooms, original), 'topology', { clients }),
    );
    return prepared && trials.reproduce({ prepared, schedule });
  };
  let passes = instances - 1;
  let fails = topology.clients;
  while (fails - passes > Math.max(1, fails * precision) && !trials.isOver) {
    const clients = passes < instances ? instances : Math.min(2 * passes, Math.floor((passes + fails) / 2));
    const run = runWith(clients);
    if (run === undefined) passes = clients;
    else fails = clients;
    if (run !== undefined) yield run;
  }
}
