/**
 * Generates a random run for a scenario with `programs`. It picks tests from the test plan, gives them random
 * durations, and overlaps them, to find bugs that need three faults or rare timing. Each seed uses only a few test
 * kinds, because faults mask each other (swarm testing: Groce et al., ISSTA 2012).
 */

import { groupBy, itemAt } from '../../base/lists.ts';
import { maxHoldUs } from '../../scenario/faults/kinds/hold.ts';
import type { Case } from '../../scenario/index.ts';
import { stepKinds } from '../../simulator/index.ts';
import { RandomStream } from '../../simulator/random/index.ts';
import type { CaseBuilder } from './case-builder.ts';
import type { Drawn } from './drawn.ts';
import type { Test } from './generators/combine.ts';
import { isBasic, keepTests } from './generators/order.ts';
import type { ProfiledSystem } from './generators/system.ts';
import { browserStartsOf } from './pages.ts';
import { drawParameters } from './parameters.ts';
import { metro } from './protocols/environment.ts';
import type { Script, ScriptTime } from './script.ts';
import type { NamedScript } from './script-phases.ts';

/** The CPU budget for the tests of one random run. It is a small share of a search's budget. */
const maxCostUs = 3_000_000;

/** The minimum budget for a system that is expensive to simulate, measured in restarts of all servers. */
const minCostRestarts = 12;

const maxTests = 8;
const maxKinds = 4;
const overlapPercent = 50;

/**
 * One fault may prevent another from happening. So a random run requires none of its faults, and stops waiting for an
 * event after this time.
 */
const patienceUs = 10_000_000;

const crashPointPercent = 35;
const maxCrashPoint = 40;

const holdPercent = 50;
const maxHeldStep = 20;
const minHoldUs = 2_000;

/** The budget for the tests of one random run, in simulator events. */
export function maxRandomRunCost({ system: { profile }, limits }: CaseBuilder): number {
  const affordable = Math.max(maxCostUs / profile.eventCostUs, minCostRestarts * profile.events.restart);
  // Starting browsers is expensive, so raise the budget by that cost to make the run worthwhile.
  return Math.min(affordable + browserStartsOf(profile), limits.events);
}

/**
 * Generates the random run for a seed. Seed 1 has no faults, so that `tutti run` adds none to a scenario that states its
 * own workload or faults.
 */
export function drawProgramRun(builder: CaseBuilder, seed: string): Case {
  const random = RandomStream.ofSeed(seed);
  const isFirst = seed === '1';
  const environment = isFirst ? {} : drawEnvironment(random.fork('environment'), builder);
  const swarm = drawSwarm(random.fork('swarm'), builder, isFirst);
  const scripts: NamedScript[] = [];
  const left = { cost: maxRandomRunCost(builder), virtualUs: builder.limits.virtualUs };
  for (let draws = 0; swarm.length > 0 && draws < 3 * maxTests && scripts.length < maxTests; draws++) {
    const { name, script } = drawScript(random, builder, swarm);
    if (!isFirst) addHolds(random.fork(`holds ${draws}`), script, builder.system);
    if (!builder.system.failures.allowsScript(script)) continue;
    const cost = builder.costOf(script);
    if (cost > left.cost || script.endUs > left.virtualUs) continue;
    left.cost -= cost;
    left.virtualUs -= script.endUs;
    scripts.push({ name: `${scripts.length + 1}. ${name}`, script });
    if (script.placeInRun === 'last') break;
  }
  return builder.caseOf(scripts, environment);
}

/** Draws a few test kinds, and returns the tests of each. Kinds that come early in the test plan are more likely. */
function drawSwarm(random: RandomStream, builder: CaseBuilder, isFaultless: boolean): readonly (readonly Test[])[] {
  const maxCost = maxRandomRunCost(builder) / 2;
  const isOrdinary = (test: Test) => {
    const script = builder.scriptOf(test);
    const hasOwnWorld =
      Object.keys(script.world).length > 0 || script.placeInRun === 'alone' || script.needsEmptyHistory;
    const isPlain = script.faults.length === 0 && script.operations.every(({ kind }) => kind === 'broadcast');
    const isExtreme = script.triesSizes || script.displacesHistory;
    return !hasOwnWorld && !isExtreme && builder.costOf(script) <= maxCost && (isPlain || !isFaultless);
  };
  const ordinary = keepTests(builder.kinds, isOrdinary).toSorted((one, other) => one.rank - other.rank);
  const pools = [ordinary.filter(isBasic), ordinary.filter((kind) => !isBasic(kind))];
  const drawKind = () => {
    const pool = random.oneOf(pools.filter(({ length }) => length > 0));
    return random.oneOf(pool.slice(0, random.integer(1, pool.length))).tests;
  };
  return ordinary.length === 0 ? [] : Array.from({ length: random.integer(2, maxKinds) }, drawKind);
}

/** Draws one test, or two that overlap. A test that must end the run is never chosen as the second. */
function drawScript(random: RandomStream, builder: CaseBuilder, swarm: readonly (readonly Test[])[]): NamedScript {
  const { system, usual } = builder;
  const parameters = drawParameters(random, usual, system.profile);
  const scriptOf = (test: Test) => {
    const script = builder.newScript(parameters);
    test.write({ script, parameters, system });
    return script;
  };
  const first = random.oneOf(random.oneOf(swarm));
  const second = random.oneOf(random.oneOf(swarm));
  const script = scriptOf(first);
  const other = scriptOf(second);
  const overlaps = random.chance(overlapPercent) && other.placeInRun === 'any';
  if (overlaps) addMainPhase(random, script, other);
  moveIntoSteps(random.fork(`crash points ${script.endUs}`), script);
  script.relax(patienceUs);
  return { name: overlaps ? `${first.name} + ${second.name}` : first.name, script };
}

/**
 * Copies the faults and messages of one phase of `other` into a random phase of `script`. Prefers phases with faults.
 */
function addMainPhase(random: RandomStream, script: Script, other: Script): void {
  const drawPhase = ({ faults, operations }: Script) =>
    random.oneOf<ScriptTime | undefined>(faults.length > 0 ? faults : operations)?.phase ?? 1;
  const source = drawPhase(other);
  const phase = Math.min(script.phases.length, drawPhase(script) + random.oneOf([0, 0, 1, 2]));
  const startsUs = script.phaseStartsUs();
  const lengthUs = itemAt(startsUs, phase) - itemAt(startsUs, phase - 1);
  const offsetUs = random.oneOf([random.logUniform(1, lengthUs), random.integer(0, lengthUs)]);
  const timeOf = ({ atUs, trips }: ScriptTime) => ({ phase, atUs: atUs + offsetUs, trips });
  for (const timed of other.faults.filter((each) => each.phase === source))
    script.faults.push({ ...timed, ...timeOf(timed), through: undefined });
  for (const operation of other.operations.filter((each) => each.phase === source)) {
    if (operation.kind === 'command') script.operations.push({ ...operation, ...timeOf(operation) });
    if (operation.kind !== 'broadcast') continue;
    const { client, room } = operation;
    script.at(timeOf(operation), () => script.send([{ client, room }], operation));
  }
}

/**
 * A crash at a fixed time rarely interrupts a program's work. So some crashes are changed to wait for a random send or
 * disk call instead.
 */
function moveIntoSteps(random: RandomStream, { faults, operations }: Script): void {
  for (const [index, timed] of faults.entries()) {
    const { fault, trigger, phase } = timed;
    if (fault.verb !== 'crash' && fault.verb !== 'power-loss') continue;
    const hasTraffic = operations.some((operation) => operation.phase === phase);
    if (trigger !== undefined || !hasTraffic || !random.chance(crashPointPercent)) continue;
    const event = { kind: 'crash-point', of: fault.target } as const;
    faults[index] = { ...timed, trigger: { event, nth: random.logUniform(1, maxCrashPoint) } };
  }
}

/** Holds a step in some of the phases that have operations. So a race may meet a fault, or a second hold. */
function addHolds(random: RandomStream, script: Script, system: ProfiledSystem): void {
  const firsts = groupBy(script.operations, ({ phase }) => phase).map((operations) => itemAt(operations, 0));
  for (const first of firsts.filter(() => random.chance(holdPercent))) {
    const hold = {
      verb: 'hold',
      target: system.instancesOf(random.oneOf(system.profile.nodes).program),
      'waits-for': random.oneOf(['connection', random.oneOf(stepKinds)] as const),
      step: random.logUniform(1, maxHeldStep),
      forUs: random.logUniform(minHoldUs, maxHoldUs),
    } as const;
    script.at(first, () => script.optional(() => script.fault(hold)));
  }
}

/** Slow links and slow disks widen every race. */
function drawEnvironment(random: RandomStream, { system }: CaseBuilder): Drawn {
  const latencies = random.oneOf<Drawn>([{}, { link: { latency: metro } }, { 'client-server': { latency: 'wan' } }]);
  const disk = random.oneOf([{}, {}, { latency: 'hdd' }]);
  const packetFaults = [
    { lossPpm: random.logUniform(3_000, 30_000) },
    { duplicatePpm: random.logUniform(3_000, 200_000), reorderPpm: random.logUniform(10_000, 300_000) },
  ];
  const flaky = system.allows('network') ? random.oneOf([{}, {}, {}, {}, ...packetFaults]) : {};
  return { ...latencies, link: { ...latencies.link, ...flaky }, disk };
}
