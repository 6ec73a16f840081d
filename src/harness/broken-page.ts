/**
 * A step of a page needs seconds to show that it does not work, and a fault may come first. A control run without that
 * fault then tells a wrong definition from a broken system.
 */
import { type RunDetails, type RunOptions, run, runWithDetails, SetupError } from '../run/index.ts';
import { screensAt } from '../run/screens.ts';
import type { ParsedScenario } from '../scenario/index.ts';
import type { SystemUnderTest } from '../simulator/index.ts';
import { scheduleOfSeed } from '../simulator/random/index.ts';

/** @throws SetupError if a step has never worked, and fails without the written faults too. */
export function rejectBrokenSteps(options: RunOptions, { pages, scenario, hasBrokenClient }: RunDetails): void {
  if (pages.length === 0 || scenario.faults.length === 0 || !hasBrokenClient) return;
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
  system: SystemUnderTest,
  { pages }: RunDetails,
  optionsWith: (script: ParsedScenario['data']) => RunOptions | undefined,
): void {
  const proven = provenPrograms.get(system) ?? new Set();
  const page = pages.find(({ failureOfOpen, program }) => failureOfOpen && !proven.has(program));
  if (page === undefined) return;
  const options = optionsWith({
    faults: [{ at: '0s', reload: page.name }],
    workload: { broadcasts: 0 },
    heal: { within: '1m' },
  });
  if (options === undefined) return;
  const { result, details } = runWithDetails(options, {});
  const failure = details.pages.find(({ name }) => name === page.name)?.failureOfOpen;
  if (failure === undefined || result.stuck === null) {
    provenPrograms.set(system, new Set([...proven, page.program]));
    return;
  }
  const screen = screensAt(options, { event: failure.event }).pages.find(({ name }) => name === page.name);
  const message = [
    `${page.name} cannot open its page after a reload, even without another fault: ${failure.error}`,
    '`open` must also work for a user who is still logged in',
  ];
  throw new SetupError(message.join('\n'), ['programs', page.program], undefined, screen?.png);
}
