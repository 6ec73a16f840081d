/**
 * The first step for a failure with a crowd, because each later trial costs as much as the crowd is large. It doubles
 * the number of users until the run fails, and then bisects. The result often names the cause: 101 users, for a batch
 * of 100.
 */
import { type PreparedScenario, prepareWith } from '../../harness/prepare.ts';
import { clientInstancesOf } from '../../scenario/index.ts';
import type { Schedule } from '../../simulator/random/index.ts';
import { withKeys, withRooms } from './edit.ts';
import type { FailingRun, Trials } from './trials.ts';

/** The bisection ends within this part of the number. */
const precision = 1 / 200;

/** Failing runs with ever fewer users. None if the scenario has no crowd, or no smaller one fails. */
export function* smallerCrowds(
  crowd: PreparedScenario,
  schedule: Schedule,
  trials: Trials,
): Generator<FailingRun, undefined> {
  const { programs, topology } = crowd.scenario;
  const instances = programs && clientInstancesOf(programs);
  if (instances === undefined || topology.clients <= instances) return;
  const runWith = (clients: number) => {
    const rooms = topology.rooms.map(({ name, members }) => ({
      name,
      members: members.filter((client) => client <= clients),
    }));
    const prepared = prepareWith(crowd, withKeys(withRooms(crowd.data, rooms, crowd), 'topology', { clients }));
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
