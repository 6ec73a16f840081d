/**
 * A step of a page needs seconds to show that it does not work, and a fault may come first. A control run without that
 * fault then tells a wrong definition from a broken system.
 */
import { type Execution, type RunOptions, run, runWithDetails, SetupError } from '../run/index.ts';
import { pagesOf, screensAt } from '../run/screens.ts';
import type { ParsedScenario } from '../scenario/index.ts';
import type { SimNode, SystemUnderTest } from '../simulator/index.ts';
import { scheduleOfSeed } from '../simulator/random/index.ts';

/** @throws SetupError if a step has never worked, and fails without the written faults too. */
export function rejectBrokenSteps(options: RunOptions, { simulator, scenario, diagnosis }: Execution): void {
  const hasPage = pagesOf(simulator).length > 0;
  if (!hasPage || scenario.faults.length === 0 || diagnosis.findBrokenClient() === undefined) return;
  run({ ...options, scenario: { ...scenario, faults: [] }, schedule: scheduleOfSeed(scenario.seed) });
}

/** By system, the programs whose `open` has worked in a control run. */
const provenPrograms = new WeakMap<SystemUnderTest, ReadonlySet<string>>();

/**
 * A run without faults calls `open` only for a user who is logged out. So this control run has one reload, before the
 * first message. `optionsWith` replaces the operations and faults of the scenario.
 *
 * @throws SetupError
 */
export function rejectBrokenOpen(
  { simulator, system }: Execution,
  optionsWith: (script: ParsedScenario['data']) => RunOptions | undefined,
): void {
  const proven = provenPrograms.get(system) ?? new Set();
  const page = simulator.participants.find((node) => failureOfOpen(node) && !proven.has(programOf(node)));
  if (page === undefined) return;
  const options = optionsWith({
    faults: [{ at: '0s', reload: page.name }],
    workload: { broadcasts: 0 },
    heal: { within: '1m' },
  });
  if (options === undefined) return;
  const { result, execution } = runWithDetails(options, {});
  const failure = failureOfOpen(execution.simulator.node(page.id));
  if (failure === undefined || result.stuck === null) {
    provenPrograms.set(system, new Set([...proven, programOf(page)]));
    return;
  }
  const screen = screensAt(options, { event: failure.event }).pages.find(({ name }) => name === page.name);
  const message = [
    `${page.name} cannot open its page after a reload, even without another fault: ${failure.error}`,
    '`open` must also work for a user who is still logged in',
  ];
  throw new SetupError(message.join('\n'), ['programs', programOf(page)], undefined, screen?.png);
}

function failureOfOpen({ spec }: SimNode) {
  return spec.program?.persistentFailures.get('open');
}

function programOf({ name, spec }: SimNode): string {
  return spec.program?.name ?? name;
}
