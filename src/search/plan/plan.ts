/**
 * The test plan of programs: first the smoke tests, then the remaining single-fault tests (stage `steps`) and the two-fault tests
 * (stage `pairs`). Tests are batched into groups that share a run, and random runs alternate with the groups after the
 * smoke tests. The plan depends only on the scenario and the system profile. The stages after the smoke tests take
 * seconds to build, so they are built at their first use.
 */

import { defined } from '../../base/assert.ts';
import { itemAt } from '../../base/lists.ts';
import type { Case, FaultClass } from '../../scenario/index.ts';
import type { CaseBuilder } from './case-builder.ts';
import { changes } from './generators/changes.ts';
import { causes, injectionsOf, pairsRow, type Test, testsAt, trafficTests } from './generators/combine.ts';
import { conditions } from './generators/conditions.ts';
import type { PlanGenerator } from './generators/define.ts';
import { crashes, events, reconnects } from './generators/events.ts';
import { injectionPoints, whenIdle } from './generators/injection-points.ts';
import { keepTests, restOf, smokeTestsOf } from './generators/order.ts';
import { largeMessages, similarRooms, singleMessages, traffic } from './generators/traffic.ts';
import { type Group, groupingOf, groupsOf, inTurns, runCostOf } from './groups.ts';
import { omissionsOf } from './omissions.ts';
import { maxRandomRunCost } from './random-run.ts';
import { injectedClassesOf } from './script-phases.ts';

export const stages = ['smoke', 'steps', 'pairs'] as const;

export type Stage = (typeof stages)[number];

/** The name that selects the random runs, as in `--test random`. */
export const randomStage = 'random';

/** The description of one test for reports. */
export interface PlanEntry {
  /** Such as `crashes-when-idle/db2`. */
  readonly name: string;
  /** The test's row in the report's result table. */
  readonly row: string;
  /** The program that the test targets, and its column in the result table. Null if it targets none or several. */
  readonly program: string | null;
  readonly stage: Stage;
  /** The fault classes that the test injects. */
  readonly faults: readonly FaultClass[];
  /** Whether virtual users take part in the test. */
  readonly hasVirtualUsers: boolean;
  /** The zero-based index of the worker job that runs the test. */
  readonly job: number;
  /** An estimate of the test's CPU time. */
  readonly costUs: number;
}

/**
 * One unit of work: either the named tests that share a run, or one random run. `seedOffset` and `randomRun` count from
 * 0, and are added to the search's first seed.
 */
export type PlanJob =
  { readonly names: readonly string[]; readonly seedOffset: number } | { readonly randomRun: number };

/** The row names of the report's result table, in order. */
export const rowNames: readonly string[] = [...traffic, ...causes, changes].map(({ name }) => name).concat(pairsRow);

/** The result table's row for the test that tries several rooms. */
export const roomsRow = similarRooms.name;

/** All test generators, grouped by category. */
export const generators: Readonly<Record<string, readonly PlanGenerator[]>> = {
  traffic,
  conditions,
  events: [...events, changes],
  'injection points': injectionPoints,
};

/** The CPU time of a search if the user sets no budget. */
const defaultBudgetUs = 300_000_000;

/** After the smoke tests, a random run follows each this many groups of tests. */
const groupsPerRandomRun = 3;

/** The jobs of a plan from its start, up to the end of a stage. */
interface Listing {
  /** The tests of each job. Undefined for a random run. */
  readonly groups: readonly (Group | undefined)[];
  readonly jobs: readonly PlanJob[];
  readonly randomRuns: number;
  readonly tests: ReadonlyMap<string, Test>;
  readonly entries: readonly PlanEntry[];
}

export class Plan {
  /**
   * The test names for each run of the first job: the profiling run, and the runs that try large messages and several
   * rooms.
   */
  readonly profilingGroups: readonly (readonly string[])[];
  /** The names of the smoke tests that were dropped because they exceed `limits.virtual` or `limits.events`. */
  readonly smokeBeyondLimits: readonly string[];
  readonly #builder: CaseBuilder;
  readonly #selection: readonly string[] | undefined;
  readonly #hasRandomRuns: boolean;
  readonly #hasNamedTests: boolean;
  /** Includes the profiling tests, and the smoke tests that are not selected. */
  readonly #smokeNames: ReadonlySet<string>;
  readonly #smoke: Listing;
  #builtWhole: Listing | undefined;
  #defaultJobCount: number | undefined;

  /** `selection` lists the names of the tests or stages to run. The profiling job always runs, whatever is selected. */
  constructor(builder: CaseBuilder, selection?: readonly string[]) {
    const { system } = builder;
    this.#builder = builder;
    this.#selection = selection;
    this.#hasRandomRuns = selection?.includes(randomStage) ?? true;
    this.#hasNamedTests = selection?.some((name) => name !== randomStage) ?? true;

    const profiling = profilingGroupsOf(builder);
    const profilingNames = namesOf(profiling.flat());
    this.profilingGroups = profiling.map(namesOf);

    const allKinds = this.#hasNamedTests ? builder.allSmokeKinds : [];
    const kinds = keepTests(allKinds, (test) => builder.isWithinLimits(test));
    const rounds = smokeTestsOf(kinds, system).map((round) =>
      round.filter(({ name }) => !profilingNames.includes(name)),
    );
    this.#smokeNames = new Set([...profilingNames, ...namesOf(rounds.flat())]);
    const hasSmokeStage = selection?.includes('smoke') ?? true;
    const allSmokeTests = hasSmokeStage ? smokeTestsOf(allKinds, system).flat() : [];
    this.smokeBeyondLimits = namesOf(allSmokeTests.filter((test) => !builder.isWithinLimits(test)));

    // The tests that the user names need no rounds, and run in as few runs as possible.
    const groups = (hasSmokeStage ? rounds : [rounds.flat()]).flatMap((round) =>
      inTurns(this.#selectedGroupsOf(round, 'smoke'), builder),
    );
    this.#smoke = this.#listingOf([profiling.flat(), ...groups]);
  }

  /** The tests of the stage `smoke`. Using them and their jobs builds no later stage. */
  get smokeEntries(): readonly PlanEntry[] {
    return this.#smoke.entries;
  }

  get smokeJobCount(): number {
    return this.#smoke.jobs.length;
  }

  /** All tests, in the order in which they run. */
  get entries(): readonly PlanEntry[] {
    return this.#whole.entries;
  }

  /**
   * The number of jobs in a default search: all smoke tests, and as many more jobs as fit into the default budget. A
   * small plan ends earlier, after its last test.
   */
  get defaultJobCount(): number {
    this.#defaultJobCount ??= this.#countDefaultJobs();
    return this.#defaultJobCount;
  }

  /** Unlimited random runs follow these jobs, unless the user's selection excludes random runs. */
  get #whole(): Listing {
    this.#builtWhole ??= this.#selectsLaterTests
      ? this.#listingOf([...this.#smoke.groups, ...this.#laterGroups()])
      : this.#smoke;
    return this.#builtWhole;
  }

  get #selectsLaterTests(): boolean {
    const isSelectedLater = (test: Test) => this.#stageOf(test) !== 'smoke' && this.#isSelected(test);
    return this.#hasNamedTests && this.#builder.candidateKinds.some(({ tests }) => tests.some(isSelectedLater));
  }

  #laterGroups(): Listing['groups'] {
    const builder = this.#builder;
    const restartsOf = (test: Test) => builder.costOf(builder.scriptOf(test)) / builder.system.profile.events.restart;
    const rest = restOf(builder.kinds, builder.system, ({ name }) => this.#smokeNames.has(name), restartsOf);
    const groups = this.#selectedGroupsOf(rest, 'rest');
    return this.#hasRandomRuns ? withRandomRuns(groups) : groups;
  }

  #stageOf({ name, row }: Test): Stage {
    if (this.#smokeNames.has(name)) return 'smoke';
    return row === pairsRow ? 'pairs' : 'steps';
  }

  #isSelected(test: Test): boolean {
    return this.#selection?.some((given) => isMeant({ name: test.name, stage: this.#stageOf(test) }, given)) ?? true;
  }

  #selectedGroupsOf(tests: Group, part: 'smoke' | 'rest'): readonly Group[] {
    // If the user selects tests by name, allow the largest cost per run. Tests that share a run in the full plan then
    // share a run again when the user names exactly those tests.
    const hasOnlyNames = this.#selection?.every((given) => stages.every((stage) => stage !== given)) ?? false;
    const grouping = groupingOf(part, this.#builder);
    const costsInRuns = hasOnlyNames ? grouping.costsInRuns.slice(-1) : grouping.costsInRuns;
    const selected = tests.filter((test) => this.#isSelected(test));
    return groupsOf(selected, this.#builder, { ...grouping, costsInRuns });
  }

  #listingOf(groups: Listing['groups']): Listing {
    const builder = this.#builder;
    let randomRuns = 0;
    const jobs = groups.map((group, job) =>
      // Job 0 profiles the system, and job 1 also gets seed offset 0. So if the selected tests fit into one run, a
      // search runs them with the same seed as `tutti run`.
      group === undefined ? { randomRun: randomRuns++ } : { names: namesOf(group), seedOffset: Math.max(0, job - 1) },
    );
    const tests = new Map(groups.flatMap((group = []) => group.map((test) => [test.name, test])));
    const entries = groups.flatMap((group = [], job) =>
      group.map((test) => {
        const { name, row, program = null } = test;
        const script = builder.scriptOf(test);
        const costUs = this.#usOf(builder.costOf(script) + this.#runCost / group.length);
        const traits = { faults: injectedClassesOf(script), hasVirtualUsers: script.world.clients !== undefined };
        return { name, row, program, stage: this.#stageOf(test), ...traits, job, costUs };
      }),
    );
    return { groups, jobs, randomRuns, tests, entries };
  }

  /** The names of the tests in each run. */
  get groups(): readonly (readonly string[])[] {
    return [
      ...this.profilingGroups,
      ...this.#whole.jobs.slice(1).flatMap((job) => ('names' in job ? [job.names] : [])),
    ];
  }

  /** The generators that the plan uses, each with the number of its tests. */
  get parts() {
    const tests = [...this.#whole.tests.values()];
    const counted = (generator: PlanGenerator) => ({
      ...generator,
      count: tests.filter((test) => test.generators.includes(generator)).length,
    });
    return Object.entries(generators)
      .map(([title, all]) => ({ title, generators: all.map(counted).filter(({ count }) => count > 0) }))
      .filter((part) => part.generators.length > 0);
  }

  /** One report line for each part of the test plan that was shortened or left out. */
  get omissions(): readonly string[] {
    return this.#selectsLaterTests ? omissionsOf(this.#builder, this.#builder.allKinds) : this.smokeOmissions;
  }

  get smokeOmissions(): readonly string[] {
    return omissionsOf(this.#builder, this.#builder.allSmokeKinds);
  }

  get jobCount(): number {
    return this.#hasRandomRuns ? Number.POSITIVE_INFINITY : this.#whole.jobs.length;
  }

  #countDefaultJobs(): number {
    if (!this.#hasRandomRuns) return this.#whole.jobs.length;
    const costsUs = this.#whole.jobs.map((job) => ('names' in job ? 0 : this.#randomRunUs));
    for (const { job, costUs } of this.entries) costsUs[job] = itemAt(costsUs, job) + costUs;
    const hasOnlyRandomRuns = this.#whole.jobs.length === 1;
    const maxCount = hasOnlyRandomRuns ? 1 + defaultRandomRuns : this.#whole.jobs.length;
    let count = 0;
    let spentUs = 0;
    while (count < maxCount && (count < Math.max(2, this.smokeJobCount) || spentUs < defaultBudgetUs))
      spentUs += costsUs[count++] ?? this.#randomRunUs;
    return count;
  }

  jobAt(index: number): PlanJob {
    const { jobs, randomRuns } = index < this.smokeJobCount ? this.#smoke : this.#whole;
    return jobs[index] ?? { randomRun: randomRuns + index - jobs.length };
  }

  /** The case in which these tests run, in this order. */
  caseOf(names: readonly string[], seed: string): Case {
    const builder = this.#builder;
    const scripts = names.map((name, index) => {
      const test = this.#test(name);
      return { name, script: index === 0 ? builder.firstScriptOf(test) : builder.scriptOf(test) };
    });
    return { ...builder.caseOf(scripts), seed };
  }

  isInStartup(name: string): boolean {
    return this.#builder.scriptOf(this.#test(name)).faults.some(({ trigger }) => trigger?.isInStartup);
  }

  outweighsRun(names: readonly string[]): boolean {
    const builder = this.#builder;
    return names.reduce((sum, name) => sum + builder.costOf(builder.scriptOf(this.#test(name))), 0) > this.#runCost;
  }

  get #runCost(): number {
    return runCostOf(this.#builder.system.profile);
  }

  get #randomRunUs(): number {
    return this.#usOf(this.#runCost + maxRandomRunCost(this.#builder));
  }

  #usOf(events: number): number {
    return Math.ceil(events * this.#builder.system.profile.eventCostUs);
  }

  #test(name: string): Test {
    return defined(this.#smoke.tests.get(name) ?? this.#whole.tests.get(name), 'the test of a name');
  }
}

/** The maximum number of random runs if the user selects only random runs and sets no budget. */
const defaultRandomRuns = 100;

/**
 * Whether a name that the user has given selects this test. It must be the test's stage (such as `smoke`), its full
 * name, or its name up to a slash: `crashes` selects `crashes/db2`. For a test with two faults, each side of the `+` is
 * matched separately.
 */
export function isMeant({ name, stage }: Pick<PlanEntry, 'name' | 'stage'>, given: string): boolean {
  const parts = name.split('+');
  const givenParts = given.split('+');
  const begins = (part: string, index: number) => `${part}/`.startsWith(`${givenParts[index]}/`);
  return given === stage || (parts.length === givenParts.length && parts.every(begins));
}

function namesOf(group: Group): readonly string[] {
  return group.map(({ name }) => name);
}

/**
 * Returns the tests of each profiling run. A service may hang on a large message. So large messages come last in the
 * first run if the scenario sets their size, and get a separate run if it does not.
 */
function profilingGroupsOf(builder: CaseBuilder): readonly Group[] {
  const { system } = builder;
  const ofEachProgram = injectionsOf(reconnects, system).filter(({ subject }) => subject.program !== undefined);
  const servers = system.servers.map(({ name }) => name).join();
  const ofAllServers = injectionsOf(crashes, system).filter(({ subject }) => subject.nodes.join() === servers);
  const sizes = trafficTests(largeMessages, system);
  const first = [
    ...trafficTests(singleMessages, system),
    ...testsAt(ofEachProgram, whenIdle, system),
    ...testsAt(ofAllServers, whenIdle, system),
  ];
  const rooms = trafficTests(similarRooms, system);
  // Send ordinary messages again after the crash. A probe message needs no acknowledgement, so probes alone do not show
  // that the restarted servers work fully.
  const again = trafficTests(singleMessages, system).map((each) => ({ ...each, name: `${each.name}#2` }));
  const groups = system.stated.size ? [[...first, ...again, ...sizes], rooms] : [[...first, ...again], sizes, rooms];
  // Skip a test with a permanent crash: it would end the run, and there would be no restart to measure.
  const isUsable = (test: Test) =>
    builder.isWithinModel(test) && builder.isWithinLimits(test) && builder.scriptOf(test).placeInRun !== 'last';
  return groups.map((group) => group.filter(isUsable)).filter(({ length }) => length > 0);
}

/** Inserts an `undefined` placeholder for each random run. */
function withRandomRuns(groups: readonly Group[]): readonly (Group | undefined)[] {
  return groups.flatMap((group, index) => ((index + 1) % groupsPerRandomRun === 0 ? [group, undefined] : [group]));
}
