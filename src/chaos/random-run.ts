/**
 * A random run of programs draws the situations of the plan with random lengths, and overlaps them. It finds what needs
 * three faults, or luck. Each seed uses only a few kinds, because faults mask each other (swarm testing: Groce et al.,
 * ISSTA 2012).
 */
import { latencyDistribution } from '../simulator/index.ts';
import type { GeneratedScenario, Generator, NamedScript } from './generator.ts';
import { browserStartsOf } from './pages.ts';
import { drawParameters } from './parameters.ts';
import { metro } from './protocols/outages.ts';
import { RandomStream, type ScenarioFragment } from './random-stream.ts';
import type { Script } from './script.ts';
import type { Situation } from './situations/combine.ts';
import { isBasic, keepSituations } from './situations/order.ts';

/** The processor time of a run's situations: a small share of a search. */
const maxCostUs = 3_000_000;

/** Even a dear system gets situations that cost so many restarts. */
const minCostRestarts = 12;

const maxSituations = 8;
const maxKinds = 4;
const maxOverlap = 2;

const crashPointPercent = 35;
const maxCrashPoint = 40;

/** The most events that the situations of one random run may cost. */
export function maxRandomRunCost({ system: { profile }, limits }: Generator): number {
  const affordable = Math.max(maxCostUs / profile.eventCostUs, minCostRestarts * profile.events.restart);
  // The situations must be worth the start of the browsers.
  return Math.min(affordable + browserStartsOf(profile), limits.events);
}

/** Seed 1 has no faults, so `tutti run` is a first check of a scenario. */
export function drawProgramRun(generator: Generator, seed: string): GeneratedScenario {
  const random = RandomStream.ofSeed(seed);
  const isFirst = seed === '1';
  const { environment, extraUs } = isFirst
    ? { environment: {}, extraUs: 0 }
    : drawEnvironment(random.fork('environment'), generator);
  const swarm = drawSwarm(random.fork('swarm'), generator, isFirst);
  const scripts: NamedScript[] = [];
  const left = { cost: maxRandomRunCost(generator), virtualUs: generator.limits.virtualUs };
  for (let draws = 0; swarm.length > 0 && draws < 3 * maxSituations && scripts.length < maxSituations; draws++) {
    const { name, script } = drawScript(random, generator, swarm, extraUs);
    if (!generator.system.failures.allowsScript(script)) continue;
    const cost = generator.costOf(script);
    if (cost > left.cost || script.endUs > left.virtualUs) continue;
    left.cost -= cost;
    left.virtualUs -= script.endUs;
    scripts.push({ name: `${scripts.length + 1}. ${name}`, script });
    if (script.placeInRun === 'last') break;
  }
  return generator.scenarioOf(scripts, environment);
}

/** The situations of a few kinds. Kinds that come early in the plan are more likely. */
function drawSwarm(
  random: RandomStream,
  generator: Generator,
  isFaultless: boolean,
): readonly (readonly Situation[])[] {
  const maxCost = maxRandomRunCost(generator) / 2;
  const isOrdinary = (situation: Situation) => {
    const script = generator.scriptOf(situation);
    const hasOwnWorld = Object.keys(script.world).length > 0 || script.placeInRun === 'alone';
    const isPlain = script.faults.length === 0 && script.operations.every(({ kind }) => kind === 'broadcast');
    return !hasOwnWorld && !script.triesSizes && generator.costOf(script) <= maxCost && (isPlain || !isFaultless);
  };
  const ordinary = keepSituations(generator.kinds, isOrdinary).toSorted((one, other) => one.rank - other.rank);
  const pools = [ordinary.filter(isBasic), ordinary.filter((kind) => !isBasic(kind))];
  const drawKind = () => {
    const pool = random.oneOf(pools.filter(({ length }) => length > 0));
    return random.oneOf(pool.slice(0, random.integer(1, pool.length))).situations;
  };
  return ordinary.length === 0 ? [] : Array.from({ length: random.integer(2, maxKinds) }, drawKind);
}

/** One situation, or two that overlap. One that ends the run happens only once. */
function drawScript(
  random: RandomStream,
  generator: Generator,
  swarm: readonly (readonly Situation[])[],
  extraUs: number,
): NamedScript {
  const { system, usual } = generator;
  const parameters = drawParameters(random, usual, system.profile, extraUs);
  const script = generator.newScript(parameters);
  const names: string[] = [];
  for (let left = random.integer(1, maxOverlap); left > 0 && script.placeInRun === 'any'; left--) {
    const situation = random.oneOf(random.oneOf(swarm));
    const { endUs } = script;
    script.nowUs = endUs === 0 ? 0 : random.oneOf([random.logUniform(1, endUs), random.integer(0, endUs)]);
    situation.write({ script, parameters, system });
    names.push(situation.name);
  }
  moveIntoSteps(random.fork(`crash points ${script.endUs}`), script);
  return { name: names.join(' + '), script };
}

/** A crash at a fixed time falls between two steps of its program. So some wait for a random send or disk call instead. */
function moveIntoSteps(random: RandomStream, { faults, endUs }: Script): void {
  for (const [index, timed] of faults.entries()) {
    const { fault, trigger, atUs } = timed;
    if (fault.verb !== 'crash' && fault.verb !== 'power-loss' && fault.verb !== 'posix-power-loss') continue;
    if (trigger !== undefined || atUs === endUs || !random.chance(crashPointPercent)) continue;
    const point = { event: { 'crash-point': fault.target }, nth: random.logUniform(1, maxCrashPoint) };
    faults[index] = { ...timed, trigger: { ...point, windowUs: endUs - atUs, isInStartup: false } };
  }
}

/** Slow links and slow disks widen every race. `extraUs` is the time that they add to a message. */
function drawEnvironment(
  random: RandomStream,
  { system }: Generator,
): { environment: ScenarioFragment; extraUs: number } {
  const network = random.oneOf([
    { oneWayUs: 0, keys: {} },
    { oneWayUs: 5_000, keys: { latency: metro } },
    { oneWayUs: latencyDistribution('wan').medianUs, keys: { latency: { 'client-server': 'wan' } } },
  ]);
  const disk = random.oneOf([
    { syncUs: 0, keys: {} },
    { syncUs: 0, keys: {} },
    { syncUs: 10 * latencyDistribution('hdd').medianUs, keys: { latency: 'hdd' } },
  ]);
  const packetFaults = [
    { loss: random.percentFromPpm(3_000, 30_000) },
    { duplicate: random.percentFromPpm(3_000, 200_000), reorder: random.percentFromPpm(10_000, 300_000) },
  ];
  const flaky = system.allows('network') ? random.oneOf([{}, {}, {}, {}, ...packetFaults]) : {};
  return {
    environment: { network: { ...network.keys, ...flaky }, disk: disk.keys },
    extraUs: 2 * network.oneWayUs + disk.syncUs,
  };
}
