/**
 * A random run of programs draws the records of the plan with random parameters, and overlaps them. It finds what needs
 * two faults, or luck. Each seed uses only a few kinds, because faults mask each other (swarm testing: Groce et al.,
 * ISSTA 2012).
 */
import { latencyDistribution } from '../simulator/index.ts';
import { endOf, type GeneratedScenario, type Generator, type NamedScript } from './generator.ts';
import { drawParameters } from './parameters.ts';
import { metro } from './protocols/outages.ts';
import { RandomStream, type ScenarioFragment } from './random-stream.ts';
import type { Situation } from './situations/define.ts';
import { families } from './situations/index.ts';

/** The cost of a run's situations in events, and their number. */
const maxCost = 6_000;
const maxSituations = 8;

const maxKinds = 4;
const maxOverlap = 3;

/** Seed 1 has no faults, so `tutti run` is a first check of a scenario. */
export function drawProgramRun(generator: Generator, seed: string): GeneratedScenario {
  const random = RandomStream.ofSeed(seed);
  const isFirst = seed === '1';
  const candidates = families
    .map((kinds) =>
      kinds.filter(
        (kind) =>
          kind.rooms === undefined &&
          !kind.hasCrowd &&
          !kind.triesSizes &&
          !(isFirst && (kind.classes.length > 0 || kind.endsRun)),
      ),
    )
    .map((kinds) => kinds.map((kind) => generator.situationsOf(kind)).filter(({ length }) => length > 0))
    .filter(({ length }) => length > 0);
  const { environment, extraUs } = isFirst
    ? { environment: {}, extraUs: 0 }
    : drawEnvironment(random.fork('environment'), generator);
  const swarm =
    candidates.length === 0
      ? []
      : Array.from({ length: random.integer(2, maxKinds) }, () => random.oneOf(random.oneOf(candidates)));
  const ordinary = swarm.filter((situations) => !situations.some(({ kind }) => kind.endsRun || kind.isExtreme));
  const last = swarm.find((situations) => !ordinary.includes(situations));
  const draw = (situations: readonly Situation[], startUs = 0) => {
    const parameters = drawParameters(random, generator.usual, generator.system.profile, extraUs);
    return generator.scriptOf(random.oneOf(situations), parameters, startUs);
  };
  // Each inner list overlaps.
  const drawn: NamedScript[][] = [];
  const sum = (of: (script: NamedScript) => number) =>
    drawn.reduce((total, scripts) => total + of(overlap(scripts)), 0);
  while (ordinary.length > 0 && drawn.length < maxSituations && sum((script) => generator.costOf(script)) < maxCost) {
    const first = draw(random.oneOf(ordinary));
    const others = Array.from({ length: random.integer(0, maxOverlap - 1) }, () =>
      draw(random.oneOf(ordinary), random.oneOf([random.logUniform(1, endOf(first)), random.integer(0, endOf(first))])),
    );
    drawn.push([first, ...others]);
  }
  if (last !== undefined) drawn.push([draw(last)]);
  const { limits } = generator;
  while (
    drawn.length > 0 &&
    (sum(endOf) > limits.virtualUs || sum((script) => generator.costOf(script)) > limits.events)
  )
    drawn.pop();
  const numbered = drawn.map(overlap).map((script, index) => ({ ...script, name: `${index + 1}. ${script.name}` }));
  return generator.scenarioOf(numbered, [], environment);
}

function overlap(scripts: readonly NamedScript[]): NamedScript {
  return {
    name: scripts.map(({ name }) => name).join(' + '),
    operations: scripts.flatMap(({ operations }) => operations),
    faults: scripts.flatMap(({ faults }) => faults),
    specialMessages: scripts.reduce((sum, { specialMessages }) => sum + specialMessages, 0),
  };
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
