/** The runs that `tutti run` makes of each scenario: one for each seed, or one for each disk sync. */
import type { Regression } from '../failures/file.ts';
import {
  formatSyncPoint,
  parseSyncPoint,
  type SyncPoint,
  syncPointsOf,
  withPowerLossAt,
} from '../failures/sync-points.ts';
import type { BatchDimension } from '../run/index.ts';
import { InputError } from '../scenario/errors.ts';
import { seedError } from '../scenario/index.ts';
import { type PreparedScenario, scenarioForSchedule } from '../scenario/loader/prepare.ts';
import { describeSeed, scheduleOfSeed } from '../simulator/random/index.ts';
import type { Plan } from './inputs.ts';
import { conflictError, maxSeeds, parseCount } from './options.ts';

interface RunSelection {
  readonly seed?: string;
  readonly seeds?: string;
  readonly everySync?: boolean;
  readonly atSync?: string;
}

/** A scenario with its runs, or a regression with its single run. */
export interface ScenarioRuns {
  readonly prepared: PreparedScenario;
  /** The name in results. */
  readonly name: string;
  readonly runs: readonly PlannedRun[];
  readonly regression?: Regression;
}

export interface PlannedRun {
  readonly seed: string;
  /** The sync at which a node loses power, for `--every-sync` and `--at-sync`. */
  readonly syncPoint?: SyncPoint;
}

/** @throws InputError for a wrong seed or sync point. */
export function planRuns({ regressions, scenarios }: Plan, options: RunSelection): readonly ScenarioRuns[] {
  return [
    ...regressions.map((regression) => {
      const seed = describeSeed(regression.failureFile.failure.schedule);
      const { name, prepared } = regression;
      return { name, prepared, runs: [{ seed }], regression };
    }),
    ...scenarios.map(({ prepared }) => {
      const { scenario } = prepared;
      const seeds = batchSeeds(scenario.seed, options.seed, options.seeds);
      return { prepared, name: scenario.name, runs: seeds.flatMap((seed) => runsOf(prepared, seed, options)) };
    }),
  ];
}

function runsOf(prepared: PreparedScenario, seed: string, { everySync, atSync }: RunSelection): readonly PlannedRun[] {
  if (atSync !== undefined) {
    if (everySync === true) throw conflictError('--at-sync', '--every-sync');
    const syncPoint = parseSyncPoint(atSync);
    if (syncPoint === undefined) {
      const message = `expected the sync of a node, found ${JSON.stringify(atSync)}`;
      throw InputError.of('--at-sync', message, 'r1#17 is the 17th sync of r1');
    }
    return [{ seed, syncPoint }];
  }
  if (everySync !== true) return [{ seed }];
  const points = syncPointsOf(prepared, seed);
  if (points.length === 0) {
    const message = `no node of ${prepared.scenario.name} syncs its disk with seed ${seed}`;
    throw InputError.of('--every-sync', message);
  }
  return points.map((syncPoint) => ({ seed, syncPoint }));
}

/** The scenario of one run: with the faults that `chaos` picks for the seed, and the power loss at the sync point. */
export function scenarioOf(prepared: PreparedScenario, { seed, syncPoint }: PlannedRun): PreparedScenario {
  const generated = scenarioForSchedule(prepared, scheduleOfSeed(seed));
  return syncPoint === undefined ? generated : withPowerLossAt(generated, syncPoint);
}

/** Whether the runs of a batch differ by seed or by sync point. */
export function batchUnit([first]: readonly PlannedRun[]): BatchDimension {
  return first?.syncPoint === undefined ? 'seed' : 'sync';
}

/** The name of a run in results. */
export function runLabel({ seed, syncPoint }: PlannedRun): string {
  return syncPoint === undefined ? seed : `${seed} ${formatSyncPoint(syncPoint)}`;
}

/**
 * The seeds to run. Without `count`, that is `start` or the scenario's own seed. With it, the seeds are
 * consecutive numbers from `start` or 1.
 *
 * @throws InputError for a wrong seed or count.
 */
export function batchSeeds(
  scenarioSeed: string,
  start: string | undefined,
  count: string | undefined,
): readonly string[] {
  const problem = start === undefined ? undefined : seedError(start);
  if (problem !== undefined) throw InputError.of('--seed', problem);
  if (count === undefined) return [start ?? scenarioSeed];
  const length = parseCount('--seeds', count, 1, maxSeeds);
  if (start !== undefined && length === 1) return [start];
  if (start !== undefined && !/^(0|[1-9]\d{0,14})$/.test(start)) {
    const remedy = 'give a number, or leave out --seeds';
    throw InputError.of('--seed', `cannot count up from ${JSON.stringify(start)}`, remedy);
  }
  const first = Number(start ?? 1);
  return Array.from({ length }, (_, index) => String(first + index));
}
