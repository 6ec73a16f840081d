/**
 * Runs a scenario in Node, and records its operations, its faults and the time at which all faults end. With these
 * fixed in the case, the user's actions in the page cannot shift them.
 */

import { decisionsOf, nodeNamerOf, nodeNamesOf, type RunDetails, type RunOptions, runCase } from '../../run/index.ts';
import { printCase } from '../../scenario/case-data.ts';
import { InputError } from '../../scenario/errors.ts';
import type { Case } from '../../scenario/index.ts';
import { runSourceOf } from '../../search/failures/failure.ts';
import { withDownloadPaths } from '../../search/failures/file-paths.ts';
import type { PreparedScenario } from '../../search/load/prepare.ts';
import { isOfFault } from '../../simulator/random/index.ts';
import { type BaseRun, drawingLimits, savedFolder } from './scene.ts';
import { TooLargeError } from './too-large.ts';

/** @throws InputError if the scenario runs programs rather than a protocol, or two versions of one. */
export function requireProtocol({ file, scenario, errorAt }: PreparedScenario): void {
  const remedy = 'to view a run of this scenario, use tutti replay with --html run.html';
  if (scenario.upgrade !== undefined)
    throw new InputError([errorAt(['upgrade'], 'the page of tutti play runs only one version of a protocol', remedy)]);
  if (scenario.programs === undefined) return;
  throw InputError.of(file, 'this scenario runs programs, but only a protocol can run in a browser', remedy);
}

/** @throws TooLargeError if the run exceeds the limits. @throws SetupError as `run` does. */
export function baseRunOf(system: PreparedScenario, given: Case, limits = drawingLimits): BaseRun {
  const { scenario, mutant } = system;
  const requireAtMost = (what: keyof typeof limits, count: number) => {
    if (count > limits[what]) throw new TooLargeError(system, what, limits[what]);
  };
  requireAtMost('nodes', nodeNamesOf({ system, case: given }).length);
  const onProgress: RunOptions['onProgress'] = ({ events }) => requireAtMost('events', events);
  const details = runCase({ system, case: given, onProgress, recordDecisions: true }, 'unjudged').details;
  const source = withDownloadPaths(runSourceOf(system), savedFolder);
  const printedCase = printCase(listedCaseOf(given, details));
  return { saved: { ...source, digest: details.digest }, printedCase, scenario: { ...scenario, mutant } };
}

/**
 * Returns a case that lists the run's operations and faults. It keeps the seed, so that the packets caused by a user's
 * action also get random latencies. It keeps the operations after an early end, because an action may prevent that end.
 */
function listedCaseOf({ seed, pins, healAtUs }: Case, details: RunDetails): Case {
  const recorded = decisionsOf(details).case;
  const nameOf = nodeNamerOf(details);
  return {
    ...recorded,
    seed,
    pins: pins.filter(({ decision }) => !isOfFault(decision)),
    ...(healAtUs !== undefined && { healAtUs }),
    operations: details.operations.map(({ atUs, node, operation }) => ({
      isRecorded: true,
      atUs,
      node: nameOf(node),
      operation,
    })),
  };
}
