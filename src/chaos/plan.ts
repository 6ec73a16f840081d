/**
 * The plan: the smoke tests, and then the steps and pairs, in groups that share a run. Random runs alternate with the groups
 * after the smoke tests. The plan depends only on the scenario and the profile.
 */

import { defined } from '../base/assert.ts';
import { itemAt, lastOf } from '../base/lists.ts';
import { changes } from './generators/changes.ts';
import { causes, injectionsOf, pairsRow, type Test, testsAt, trafficTests } from './generators/combine.ts';
import { conditions } from './generators/conditions.ts';
import type { PlanGenerator } from './generators/define.ts';
import { crashes, events, reconnects } from './generators/events.ts';
import { injectionPoints, whenIdle } from './generators/injection-points.ts';
import { restOf, smokeTestsOf } from './generators/order.ts';
import { largeMessages, similarRooms, singleMessages, traffic } from './generators/traffic.ts';
import { omissionsOf } from './omissions.ts';
import { browserStartsOf } from './pages.ts';
import type { Profile } from './profile.ts';
import { maxRandomRunCost } from './random-run.ts';
import type { GeneratedScenario, ScenarioBuilder } from './scenario-builder.ts';
import type { Script } from './script.ts';

export const stages = ['smoke', 'steps', 'pairs'] as const;

export type Stage = (typeof stages)[number];

/** In a selection, this name means the random runs. */
export const randomStage = 'random';

/** A test as reports know it. */
export interface PlanEntry {
  /** Such as `crashes-when-idle/db2`. */
  readonly name: string;
  /** Its row in the table. */
  readonly row: string;
  /** Its column in the table. Null for a test of several programs. */
  readonly program: string | null;
  readonly stage: Stage;
  readonly hasFaults: boolean;
  /** Further `users` take part. */
  readonly hasVirtualUsers: boolean;
  /** The number of its job, from 0. */
  readonly job: number;
  /** An estimate of its CPU time. */
  readonly costUs: number;
}

/** The tests of one run, or else the number of a random run. Both numbers count from 0, and add to the first seed. */
export type PlanJob =
  | { readonly names: readonly string[]; readonly seedOffset: number }
  | { readonly randomRun: number };

/** The rows of the table, in order. */
export const rowNames: readonly string[] = [...traffic, ...causes, changes].map(({ name }) => name).concat(pairsRow);

/** The row of the run that tries several rooms. */
export const roomsRow = similarRooms.name;

/** All generators, by their part in a test. */
export const generators: Readonly<Record<string, readonly PlanGenerator[]>> = {
  traffic,
  conditions,
  events: [...events, changes],
  'injection points': injectionPoints,
};

/** The boot and the final reads cost as much as so many restarts of all servers. */
const restartsPerRun = 4;

/** Longer runs save boots and final reads. But they report later, replay more slowly, and occupy fewer workers. */
interface Grouping {
  readonly maxSize: number;
  /** The tests of each group may cost so many boots and final reads. The last number holds for all further groups. */
  readonly costsInRuns: readonly number[];
  /** A test that has to end a run joins the latest run whose end is free, even a full one. */
  readonly fillsEnds: boolean;
}

const groupings = {
  long: { maxSize: 20, costsInRuns: [3, 9, 18, 27], fillsEnds: true },
  short: { maxSize: 8, costsInRuns: [2, 3, 3, 4, 4, 5, 6], fillsEnds: false },
  pages: { maxSize: 12, costsInRuns: [2, 3, 3, 4, 4, 5, 6], fillsEnds: false },
} satisfies Record<string, Grouping>;

/** The CPU time of a search without a stated budget. */
const defaultBudgetUs = 300_000_000;

/** The events of an average random run of a protocol, with its own profiling run. */
const protocolRandomRunCost = 10_000;

/** After the smoke tests, so many of each four jobs are random runs. Those of a protocol find more than its steps and pairs. */
const randomJobsOfFour = { programs: 1, protocol: 3 };

export class Plan {
  /** In the order in which they run. */
  readonly entries: readonly PlanEntry[];
  /** The first job has the run that measures the profile, and those that try unstated sizes and several rooms. */
  readonly profilingGroups: readonly (readonly string[])[];
  /** The smoke tests, and as many further jobs as the default budget buys. A small plan ends earlier, after its last test. */
  readonly defaultJobCount: number;
  /** The names of the further smoke tests that the plan would have, if `limits.virtual` and `limits.events` allowed them. */
  readonly smokeBeyondLimits: readonly string[];
  readonly #builder: ScenarioBuilder;
  readonly #tests: ReadonlyMap<string, Test>;
  /** Random runs follow without end, unless the selection leaves them out. */
  readonly #jobs: readonly PlanJob[];
  readonly #hasRandomRuns: boolean;

  /** A `selection` has names of tests or stages. It chooses among the tests after those of the first job. */
  constructor(builder: ScenarioBuilder, selection?: readonly string[]) {
    const profiling = profilingGroupsOf(builder);
    const { smoke, rest, stageOf } = laterGroupsOf(builder, profiling.flat(), selection);
    this.#builder = builder;
    const hasSmokeTests = selection?.includes('smoke') ?? true;
    const allSmokeTests = hasSmokeTests ? smokeTestsOf(builder.allKinds, builder.system) : [];
    this.smokeBeyondLimits = namesOf(allSmokeTests.filter((test) => !builder.isWithinLimits(test)));
    this.#hasRandomRuns = selection?.includes(randomStage) ?? true;
    const share = this.#hasRandomRuns ? randomJobsOfFour[builder.system.hasPrograms ? 'programs' : 'protocol'] : 0;
    const groups = [profiling.flat(), ...smoke, ...withGaps(rest, share)];
    let randomRuns = 0;
    this.#jobs = groups.map((group, job) =>
      // A selection that fits one run gets the first seed, as in `tutti run`.
      group === undefined ? { randomRun: randomRuns++ } : { names: namesOf(group), seedOffset: Math.max(0, job - 1) },
    );
    this.profilingGroups = profiling.map(namesOf);
    this.#tests = new Map(groups.flatMap((group = []) => group.map((test) => [test.name, test])));
    this.entries = groups.flatMap((group = [], job) =>
      group.map((test) => {
        const { name, row, program = null } = test;
        const script = builder.scriptOf(test);
        const costUs = this.#usOf(builder.costOf(script) + this.#runCost / group.length);
        const traits = { hasFaults: script.faults.length > 0, hasVirtualUsers: script.world.clients !== undefined };
        return { name, row, program, stage: stageOf(test), ...traits, job, costUs };
      }),
    );
    this.defaultJobCount = this.#countDefaultJobs();
  }

  /** The names of the tests in each run. */
  get groups(): readonly (readonly string[])[] {
    return [...this.profilingGroups, ...this.#jobs.slice(1).flatMap((job) => ('names' in job ? [job.names] : []))];
  }

  /** The generators that the plan uses, each with the number of its tests. */
  get parts() {
    const tests = [...this.#tests.values()];
    const counted = (generator: PlanGenerator) => ({
      ...generator,
      count: tests.filter((test) => test.generators.includes(generator)).length,
    });
    return Object.entries(generators)
      .map(([title, all]) => ({ title, generators: all.map(counted).filter(({ count }) => count > 0) }))
      .filter((part) => part.generators.length > 0);
  }

  /** Each part of the whole plan that is shortened or left out. */
  get omissions(): readonly string[] {
    return omissionsOf(this.#builder);
  }

  get jobCount(): number {
    return this.#hasRandomRuns ? Number.POSITIVE_INFINITY : this.#jobs.length;
  }

  #countDefaultJobs(): number {
    if (!this.#hasRandomRuns) return this.#jobs.length;
    const costsUs = this.#jobs.map((job) => ('names' in job ? 0 : this.#randomRunUs));
    for (const { job, costUs } of this.entries) costsUs[job] = itemAt(costsUs, job) + costUs;
    const hasOnlyRandomRuns = this.#jobs.length === 1;
    const maxCount = hasOnlyRandomRuns ? 1 + defaultRandomRuns : this.#jobs.length;
    const smokeCount = 1 + (this.entries.findLast(({ stage }) => stage === 'smoke')?.job ?? 0);
    let count = 0;
    let spentUs = 0;
    while (count < maxCount && (count < Math.max(2, smokeCount) || spentUs < defaultBudgetUs))
      spentUs += costsUs[count++] ?? this.#randomRunUs;
    return count;
  }

  jobAt(index: number): PlanJob {
    const randomRuns = () => this.#jobs.filter((job) => 'randomRun' in job).length;
    return this.#jobs[index] ?? { randomRun: randomRuns() + index - this.#jobs.length };
  }

  /** The scenario in which these tests run, in this order. */
  scenarioOf(names: readonly string[]): GeneratedScenario {
    const builder = this.#builder;
    const scripts = names.map((name, index) => {
      const test = this.#test(name);
      return { name, script: index === 0 ? builder.firstScriptOf(test) : builder.scriptOf(test) };
    });
    return builder.scenarioOf(scripts);
  }

  /**
   * The tests that inject the same fault into the same nodes, each at one step. `name` may come from the plan of
   * other code, with other steps.
   */
  stepsLike(name: string): readonly string[] {
    const isAtStep = (test: Test) => this.#builder.scriptOf(test).faults.some(({ trigger }) => trigger);
    const alike = [...this.#tests.values()].filter(
      (each) => !each.name.includes('#') && withoutVariant(each.name) === withoutVariant(name),
    );
    return namesOf(alike.filter(isAtStep));
  }

  isInStartup(name: string): boolean {
    return this.#builder.scriptOf(this.#test(name)).faults.some(({ trigger }) => trigger?.isInStartup);
  }

  get #runCost(): number {
    return runCostOf(this.#builder.system.profile);
  }

  get #randomRunUs(): number {
    const { hasPrograms } = this.#builder.system;
    return this.#usOf(hasPrograms ? this.#runCost + maxRandomRunCost(this.#builder) : protocolRandomRunCost);
  }

  #usOf(events: number): number {
    return Math.ceil(events * this.#builder.system.profile.eventCostUs);
  }

  #test(name: string): Test {
    return defined(this.#tests.get(name), 'the test of a name');
  }
}

/** The boot and the final reads, in events. */
function runCostOf(profile: Profile): number {
  return restartsPerRun * profile.events.restart + browserStartsOf(profile);
}

/** The most random runs of a search that has nothing else, and no stated budget. */
const defaultRandomRuns = 100;

/** Whether a name from the user means this test: its stage, or its name, where each part may end at a slash. */
export function isMeant({ name, stage }: Pick<PlanEntry, 'name' | 'stage'>, given: string): boolean {
  const parts = name.split('+');
  const givenParts = given.split('+');
  const begins = (part: string, index: number) => `${part}/`.startsWith(`${givenParts[index]}/`);
  return given === stage || (parts.length === givenParts.length && parts.every(begins));
}

/** A name has the form `kind/subject/variant`, perhaps with `+changes` or the number of a further seed. */
function withoutVariant(name: string): string {
  return name.replace(/#\d+/, '').replace(/^([^/+]+\/[^+]+)\/[^/+]+/, '$1/');
}

type Group = readonly Test[];

function namesOf(group: Group): readonly string[] {
  return group.map(({ name }) => name);
}

/** A service may hang on a large message. So stated sizes come last in the first run, and others run alone. */
function profilingGroupsOf(builder: ScenarioBuilder): readonly Group[] {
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
  // A probe needs no acknowledgement, so only further messages show that the restarted servers work fully.
  const again = trafficTests(singleMessages, system).map((each) => ({ ...each, name: `${each.name}#2` }));
  const groups = system.stated.size ? [[...first, ...again, ...sizes], rooms] : [[...first, ...again], sizes, rooms];
  // A crash for good would end the run, and has no restart to measure.
  const isUsable = (test: Test) =>
    builder.isWithinModel(test) && builder.isWithinLimits(test) && builder.scriptOf(test).placeInRun !== 'last';
  return groups.map((group) => group.filter(isUsable)).filter(({ length }) => length > 0);
}

function laterGroupsOf(builder: ScenarioBuilder, profiling: Group, selection: readonly string[] | undefined) {
  const needsNoKinds = selection?.every((name) => name === randomStage) ?? false;
  const kinds = needsNoKinds ? [] : builder.kinds;
  const taken = new Set(namesOf(profiling));
  const smoke = smokeTestsOf(kinds, builder.system).filter(({ name }) => !taken.has(name));
  for (const { name } of smoke) taken.add(name);
  const restartsOf = (test: Test) => builder.costOf(builder.scriptOf(test)) / builder.system.profile.events.restart;
  const rest = restOf(kinds, builder.system, ({ name }) => taken.has(name), restartsOf);
  const stageOf = ({ name, row }: Test): Stage => (taken.has(name) ? 'smoke' : row === pairsRow ? 'pairs' : 'steps');
  const isWanted = (test: Test) =>
    selection?.some((given) => isMeant({ name: test.name, stage: stageOf(test) }, given)) ?? true;
  // The tests of any run of the plan must fit one run again, so that their names repeat it.
  const hasOnlyNames = selection?.every((given) => stages.every((stage) => stage !== given)) ?? false;
  const wantedGroupsOf = (all: Group, part: 'smoke' | 'rest') => {
    const grouping = groupingOf(part, builder);
    const costsInRuns = hasOnlyNames ? grouping.costsInRuns.slice(-1) : grouping.costsInRuns;
    return groupsOf(all.filter(isWanted), builder, { ...grouping, costsInRuns });
  };
  return { smoke: wantedGroupsOf(smoke, 'smoke'), rest: wantedGroupsOf(rest, 'rest'), stageOf };
}

/** The smoke tests always run to their end, so their runs are long. Later runs take turns with random runs until the budget ends. */
function groupingOf(part: 'smoke' | 'rest', { system }: ScenarioBuilder): Grouping {
  if (system.pages.length > 0) return groupings.pages;
  const { history } = system.scenario.guarantees;
  // The final reads would not cover the early tests of a long run.
  const hasLimitedHistory = history !== 'all' && history !== 'none';
  return part === 'smoke' && !hasLimitedHistory ? groupings.long : groupings.short;
}

/** Of each four places, `gaps` are left for random runs. */
function withGaps(groups: readonly Group[], gaps: number): readonly (Group | undefined)[] {
  const groupsInTurn = 4 - gaps;
  return groups.flatMap((group, index) =>
    index % groupsInTurn === groupsInTurn - 1 ? [group, ...Array<undefined>(gaps).fill(undefined)] : [group],
  );
}

interface OpenGroup {
  readonly tests: Test[];
  readonly world: string;
  readonly maxCost: number;
  cost: number;
  virtualUs: number;
  hasEnd: boolean;
}

/** An earlier group that has room takes a test, unless the test would overtake this many groups. */
const maxOvertakenGroups = 2;

function groupsOf(
  tests: Group,
  builder: ScenarioBuilder,
  { maxSize, costsInRuns, fillsEnds }: Grouping,
): readonly Group[] {
  const { limits, system } = builder;
  const maxCostAt = (place: number) => (costsInRuns[place] ?? lastOf(costsInRuns)) * runCostOf(system.profile);
  const hasRoom = (group: OpenGroup) => group.tests.length < maxSize && group.cost < group.maxCost;
  const fits = (group: OpenGroup, script: Script) => {
    const isWithinLimits =
      group.cost + builder.costOf(script) <= limits.events && group.virtualUs + script.endUs <= limits.virtualUs;
    const hasPlace = script.placeInRun === 'any' || (script.placeInRun === 'last' && !group.hasEnd);
    return isWithinLimits && hasPlace && group.world === JSON.stringify(script.world);
  };
  const groups: OpenGroup[] = [];
  const shared: OpenGroup[] = [];
  for (const test of tests) {
    const script = builder.scriptOf(test);
    let group =
      fillsEnds && script.placeInRun === 'last'
        ? shared.findLast((each) => fits(each, script))
        : shared.slice(-maxOvertakenGroups).find((each) => hasRoom(each) && fits(each, script));
    if (group === undefined) {
      const maxCost = maxCostAt(groups.length);
      group = { tests: [], world: JSON.stringify(script.world), maxCost, cost: 0, virtualUs: 0, hasEnd: false };
      groups.push(group);
      if (script.placeInRun !== 'alone') shared.push(group);
    }
    group.tests.push(test);
    group.cost += builder.costOf(script);
    group.virtualUs += script.endUs;
    group.hasEnd ||= script.placeInRun !== 'any';
  }
  // An earlier fault would exempt the exit of a program, so tests without faults come first.
  const placeOf = (test: Test) => {
    const { placeInRun, faults } = builder.scriptOf(test);
    return placeInRun === 'last' ? 2 : Number(faults.length > 0);
  };
  return groups.map((group) => group.tests.toSorted((one, other) => placeOf(one) - placeOf(other)));
}
