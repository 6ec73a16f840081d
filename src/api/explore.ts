/** `explore()`: runs scenarios with many seeds, for a program or a test of the user's own. */

import { type Batch, signatureOf } from '../run/index.ts';
import type { PreparedScenario, ScenarioInput } from '../scenario/loader/prepare.ts';
import { toolVersion } from '../scenario/loader/version.ts';
import { batchOf } from '../search/batch/records.ts';
import { SeedLoop } from '../search/batch/seed-loop.ts';
import type { TestCaseSource } from '../search/workers/tasks.ts';
import { scheduleOfSeed } from '../simulator/random/index.ts';
import {
  InputError,
  type LoadOptions,
  parseSeed,
  prepareScenario,
  rejectUnknownOptions,
  resolveProtocol,
  type ScenarioSource,
} from './inputs.ts';
import { asRun, type Run } from './simulate.ts';
import { currentTimeLimit, exploreFractionOfTimeout } from './time-limit.ts';

export interface ExploreOptions extends LoadOptions {
  /** The name of a mutant of the protocol. */
  readonly mutant?: string | undefined;
  /** How many seeds each scenario gets, counted from 1, or a list of seeds. Default: 100. */
  readonly seeds?: number | readonly (string | number)[] | undefined;
  /**
   * Number of worker threads. Default: 0, which runs everything in this thread and lets timers fire between runs.
   * Worker threads load protocols from files, so a protocol that is passed as a value needs 0. Output of protocol code
   * in a worker thread is dropped.
   */
  readonly workers?: number | undefined;
  /** Aborting it ends the exploration after the runs in progress. Their results are returned. */
  readonly signal?: AbortSignal | undefined;
}

const optionNames: Readonly<Record<keyof ExploreOptions, true>> = {
  mutant: true,
  protocol: true,
  seeds: true,
  set: true, // Overrides keys of the scenario, like `--set`.
  signal: true,
  workers: true,
};

/** The results do not depend on the number of workers. */
export interface Exploration {
  /** Whether every scenario had its expected result, and every run was made. */
  readonly asExpected: boolean;
  /** Whether the signal, or the timeout of the vitest test, ended the exploration before all runs were made. */
  readonly isInterrupted: boolean;
  /** The runs and the verdict of each scenario with at least one run, in the given order. */
  readonly batches: readonly Batch[];
  /** For each scenario and each violated rule, the run that fails after the fewest events. */
  readonly failing: readonly Run[];
  /** Runs without a result, because their thread ran out of memory or did not answer for a minute. */
  readonly runsWithoutResult: readonly { readonly scenario: string; readonly seed: string; readonly why: string }[];
}

const defaultSeeds = 100;

/** A worker thread that is silent for longer is ended. */
const heartbeatTimeoutMs = 60_000;

/**
 * Runs scenarios with many seeds. With more than one seed, the first is run twice. If the two runs differ, the
 * scenario's entry in `batches` reports it. With `tutti/vitest`, it ends before the timeout of the test that calls it.
 *
 * @throws InputError for a wrong scenario, protocol or option.
 * @example
 * const { asExpected, failing } = await explore('tutti.yaml', { seeds: 20 });
 */
export async function explore(
  scenarios: ScenarioSource | readonly ScenarioSource[],
  options: ExploreOptions = {},
): Promise<Exploration> {
  rejectUnknownOptions('explore', options, optionNames);
  const { seeds = defaultSeeds, set, mutant, workers = 0, signal } = options;
  const timeLimit = currentTimeLimit();
  const protocol = options.protocol === undefined ? undefined : resolveProtocol(options.protocol);
  const prepared = (isList(scenarios) ? scenarios : [scenarios]).map((scenario) =>
    prepareScenario(scenario, { protocol, set, mutant }),
  );
  const seedList = seedsOf(seeds);
  const requests = prepared.flatMap((_, testCase) =>
    seedList.map((seed, seedIndex) => ({ testCase, seed, seedIndex })),
  );
  // Imported here, so that programs which only simulate do not load it.
  const { openPool, seedWorkersOf } = await import('../search/workers/pool.ts');
  const ignore = () => undefined;
  const pool = openPool(sourcesFor(prepared, workers), {
    workers,
    heartbeatTimeoutMs,
    memoryMb: undefined,
    onShrinkRun: ignore,
    onOutput: ignore,
  });
  const testCases = prepared.map(({ scenario: { expect, seed } }) => ({ expect, seed, isRegression: false }));
  const loop = new SeedLoop(testCases, seedWorkersOf(pool), {
    toolVersion,
    // The fraction of runs that are repeated and compared. The smallest fraction repeats only the first seed.
    selfCheckPpm: seedList.length > 1 ? 1 : 0,
    stopOnFirst: false,
    buildsTimelines: true,
    // No failing run is saved to a file.
    failuresOf: () => [],
    isInterrupted: () => signal?.aborted === true || (timeLimit?.usedFraction() ?? 0) >= exploreFractionOfTimeout,
    listener: {},
  });
  try {
    await loop.run(requests.values());
  } finally {
    await pool.close();
  }
  if (loop.setupErrors.size > 0) throw new InputError([...loop.setupErrors.values()]);
  if (loop.bug !== undefined) throw Object.assign(new Error(loop.bug.message), loop.bug);
  return explorationOf(prepared, loop, seedList.length);
}

function explorationOf(prepared: readonly PreparedScenario[], loop: SeedLoop, seeds: number): Exploration {
  const { runs, runsWithoutResult } = loop;
  const isInterrupted = runs.length + runsWithoutResult.length < prepared.length * seeds;
  const explored = prepared.flatMap((one, index) => {
    const records = runs.filter(({ testCase }) => testCase === index);
    if (records.length === 0) return [];
    const withRuns = records.map((ran) => ({
      ...ran,
      result: asRun(one, scheduleOfSeed(ran.result.seed), ran.result),
    }));
    const batch = batchOf(one.scenario, withRuns, { isPartial: isInterrupted && records.length < seeds });
    return [{ batch, failing: earliestFailures(withRuns.map(({ result }) => result)) }];
  });
  return {
    asExpected: !isInterrupted && runsWithoutResult.length === 0 && explored.every(({ batch }) => batch.asExpected),
    isInterrupted,
    batches: explored.map(({ batch }) => batch),
    failing: explored.flatMap(({ failing }) => failing),
    runsWithoutResult: runsWithoutResult.map(({ testCase, seed, why }) => ({
      scenario: prepared[testCase]?.scenario.name ?? '',
      seed,
      why,
    })),
  };
}

/** For each signature, the run that fails after the fewest events. */
function earliestFailures(runs: readonly Run[]): readonly Run[] {
  const bySignature = new Map<string, Run>();
  const lengthOf = ({ violations, events }: Run) => violations[0]?.event ?? events;
  for (const run of runs) {
    const signature = signatureOf(run);
    const known = signature === undefined ? undefined : bySignature.get(signature);
    if (signature === undefined || (known !== undefined && lengthOf(known) <= lengthOf(run))) continue;
    bySignature.set(signature, run);
  }
  return [...bySignature.values()];
}

function isList(scenarios: ScenarioSource | readonly ScenarioSource[]): scenarios is readonly ScenarioSource[] {
  return Array.isArray(scenarios);
}

function seedsOf(seeds: number | readonly (string | number)[]): readonly string[] {
  if (typeof seeds !== 'number') {
    if (seeds.length > 0) return seeds.map((seed) => parseSeed('seeds', seed));
  } else if (Number.isSafeInteger(seeds) && seeds > 0) {
    return Array.from({ length: seeds }, (_, index) => String(index + 1));
  }
  throw InputError.of('seeds', `expected a number or a list of seeds, found ${JSON.stringify(seeds)}`);
}

type ScenarioWithInput = PreparedScenario & { readonly input: ScenarioInput };

/** @throws InputError if a protocol cannot be sent to a worker thread. */
function sourcesFor(scenarios: readonly ScenarioWithInput[], workers: number): readonly TestCaseSource[] {
  if (!Number.isSafeInteger(workers) || workers < 0) {
    throw InputError.of('workers', `expected a number of threads, or 0, found ${workers}`);
  }
  if (workers === 0) return scenarios.map((prepared) => ({ kind: 'prepared', prepared }));
  return scenarios.map(({ input, protocolSpecifier, fingerprint }) => {
    // The fingerprint is empty for a protocol that was passed as a value.
    if (fingerprint !== '') return { kind: 'scenario', input, protocolSpecifier };
    const message = `${protocolSpecifier} is a value, which cannot be sent to worker threads`;
    throw InputError.of('protocol', message, 'give its file, or workers: 0');
  });
}
