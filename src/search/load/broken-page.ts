/**
 * Distinguishes a mistake in the user's `definePage` from a bug in the system under test. A browser step takes seconds
 * to time out, and a fault may be injected in that time. So the run is repeated without faults, to see whether the step
 * still fails.
 */
import { type RunDetails, type RunOptions, run, runWithDetails, SetupError } from '../../run/index.ts';
import { screensAt } from '../../run/screens.ts';
import type { ParsedScenario } from '../../scenario/index.ts';
import type { SystemUnderTest } from '../../simulator/index.ts';
import { scheduleOfSeed } from '../../simulator/random/index.ts';

/**
 * Checks that the user's `definePage` code works at all.
 * @throws SetupError if one of its steps, such as `open`, has never succeeded, and also fails in a run without the
 * scenario's faults.
 */
export function rejectBrokenSteps(options: RunOptions, { pages, scenario, hasBrokenClient }: RunDetails): void {
  if (pages.length === 0 || scenario.faults.length === 0 || !hasBrokenClient) return;
  run({ ...options, scenario: { ...scenario, faults: [] }, schedule: scheduleOfSeed(scenario.seed) });
}

/** For each system, the browser programs whose `open` step is known to work after a reload. */
const provenPrograms = new WeakMap<SystemUnderTest, ReadonlySet<string>>();

/**
 * If a browser client's `open` step has failed, checks whether that step simply cannot handle a user who is already
 * logged in. A run without faults would not show this, because there the user is always logged out. So this function
 * makes a run whose only fault is one page reload. `optionsWith` replaces the scenario's operations and faults.
 * @throws SetupError if `open` fails in that run too.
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
