/**
 * Distinguishes a mistake in the user's `definePage` from a bug in the system under test. A browser callback takes
 * seconds to time out, and a fault may be injected in that time. So the run is repeated without faults, to see whether
 * the callback still fails.
 */
import { type RunDetails, type RunOptions, runCase, SetupError } from '../../run/index.ts';
import { screensAt } from '../../run/screens.ts';
import { defaultEnvironment } from '../../scenario/environment.ts';
import { completeAction } from '../../scenario/faults/action.ts';
import { type Case, withIds } from '../../scenario/index.ts';
import type { SystemUnderTest } from '../../simulator/index.ts';

/**
 * Checks that the user's `definePage` code works at all.
 * @throws SetupError if one of its callbacks, such as `open`, has never succeeded, and also fails in a run without the
 * scenario's faults.
 */
export function rejectBrokenCallbacks(options: RunOptions, { pages, scenario, hasBrokenClient }: RunDetails): void {
  if (pages.length === 0 || scenario.faults.length === 0 || !hasBrokenClient) return;
  runCase({ ...options, rejectsMisuse: true, case: { ...options.case, faults: [], seed: scenario.seed, pins: [] } });
}

/** For each system, the browser programs whose `open` callback is known to work after a reload. */
const provenPrograms = new WeakMap<SystemUnderTest, ReadonlySet<string>>();

/**
 * If a browser client's `open` callback has failed, checks whether that callback simply cannot handle a user who is
 * already logged in. A run without faults would not show this, because there the user is always logged out. So this
 * function makes a run whose only fault is one page reload.
 * @throws SetupError if `open` fails in that run too.
 */
export function rejectBrokenOpen({ system, case: given }: RunOptions, { pages }: RunDetails): void {
  const proven = provenPrograms.get(system.code) ?? new Set();
  const page = pages.find(({ failureOfOpen, program }) => failureOfOpen && !proven.has(program));
  if (page === undefined) return;
  const options = { system, case: withOnlyReload(given, page.name, system.scenario.seed) };
  const { result, details } = runCase(options);
  const failure = details.pages.find(({ name }) => name === page.name)?.failureOfOpen;
  if (failure === undefined || result.stuck === null) {
    provenPrograms.set(system.code, new Set([...proven, page.program]));
    return;
  }
  const screen = screensAt(options, { event: failure.event }).pages.find(({ name }) => name === page.name);
  const message = [
    `${page.name} cannot open its page after a reload, even without another fault: ${failure.error}`,
    '`open` must also work for a user who is still logged in',
  ];
  throw new SetupError(message.join('\n'), ['programs', page.program], undefined, screen?.png);
}

const oneMinuteUs = 60_000_000;

/** The same clients and rooms on a fault-free network, with no message and one reload of the page. */
function withOnlyReload(given: Case, page: string, seed: string): Case {
  const reload = completeAction({ verb: 'reload', target: page });
  return {
    ...given,
    ...defaultEnvironment(),
    seed,
    pins: [],
    workload: { ...given.workload, broadcasts: 0, reads: 0, membership: 0 },
    operations: [],
    faults: withIds([{ ...reload, timing: { kind: 'at', atUs: 0 }, atLeast: undefined }]),
    tests: [],
    healAtUs: undefined,
    heal: { ...given.heal, withinUs: oneMinuteUs },
    finalReads: { crash: false },
  };
}
