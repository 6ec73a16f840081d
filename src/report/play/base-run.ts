/**
 * Runs a scenario in Node, and records its operations, its faults and the time at which all faults end. With these
 * fixed in the schedule, the user's actions in the page cannot shift them.
 */

import { toolVersion } from '../../base/installation/version.ts';
import {
  decisionsOf,
  nodeNamerOf,
  nodeNamesOf,
  type RunDetails,
  type RunOptions,
  runUnjudged,
} from '../../run/index.ts';
import { InputError } from '../../scenario/errors.ts';
import { failureFormat, relativeToFolder } from '../../search/failures/failure.ts';
import type { SavedRun } from '../../search/failures/saved-run.ts';
import { scheduleToJson } from '../../search/failures/schedule-json.ts';
import { type PreparedScenario, runOptionsOf, scenarioForSchedule } from '../../search/load/prepare.ts';
import type { Schedule } from '../../simulator/random/index.ts';
import { formatCount } from '../format.ts';
import { drawingLimits } from './scene.ts';

/** @throws InputError if the scenario runs programs rather than a protocol. */
export function requireProtocol({ file, scenario }: PreparedScenario): void {
  if (scenario.programs === undefined) return;
  const remedy = 'to view a run of this scenario, use tutti replay with --html run.html';
  throw InputError.of(file, 'this scenario runs programs, but only a protocol can run in a browser', remedy);
}

/** @throws InputError if the run exceeds the limits. @throws SetupError as `run` does. */
export function baseRunOf(
  given: PreparedScenario,
  { schedule }: Pick<RunOptions, 'schedule'>,
  limits = drawingLimits,
): SavedRun {
  const prepared = scenarioForSchedule(given, schedule);
  const { file, data, protocolSpecifier, mutant, fingerprint } = prepared;
  const requireAtMost = (what: keyof typeof limits, count: number, smaller: string) => {
    if (count <= limits[what]) return;
    const problem = `this run is too large to draw: it has more than ${formatCount(limits[what])} ${what}`;
    throw InputError.of(
      file,
      problem,
      `shrink the failure first, or make the scenario smaller, for example with --set ${smaller}`,
    );
  };
  requireAtMost('nodes', nodeNamesOf(prepared).length, 'topology.clients=5');
  const onProgress: RunOptions['onProgress'] = ({ events }) =>
    requireAtMost('events', events, 'workload.broadcasts=20');
  const details = runUnjudged({ ...runOptionsOf(prepared, schedule), onProgress }, { recordDecisions: true });
  return {
    savedBy: 'tutti play',
    format: failureFormat,
    toolVersion,
    ...(protocolSpecifier !== undefined && { protocol: relativeToFolder(protocolSpecifier) }),
    ...(mutant !== undefined && { mutant }),
    fingerprint,
    digest: details.digest,
    scenario: data,
    schedule: scheduleToJson(listedScheduleOf(schedule, details)),
  };
}

/**
 * Returns a schedule that lists the run's operations and faults. It keeps the seed, so that the packets caused by a
 * user's action also get random latencies.
 */
function listedScheduleOf(schedule: Schedule, details: RunDetails): Schedule {
  const recorded = decisionsOf(details).schedule;
  const nameOf = nodeNamerOf(details);
  // The script of a generated test can prolong faults, and the adversary chooses their nodes and lengths. The returned
  // schedule runs neither, so copy the recorded fault decisions into it as overrides.
  const hasScript = details.tests.length > 0;
  const hasAdversary = details.scenario.faults.some(({ timing }) => timing.kind === 'adversary');
  const ofFaults =
    hasScript || hasAdversary ? recorded.overrides.filter(({ decision }) => decision.about === 'fault') : [];
  return {
    ...recorded,
    ...schedule,
    overrides: [...schedule.overrides, ...ofFaults],
    operations: details.operations.map((timed) => ({ ...timed, node: nameOf(timed.node) })),
  };
}
