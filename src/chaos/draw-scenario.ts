/** Generates a random scenario from a seed, for the scenario key `chaos`. Every value that the user states is kept. */
import { randomFaultRates } from '../scenario/fault-catalogue.ts';
import { allowedClasses, type FaultClass, type Scenario } from '../scenario/index.ts';
import { allowedClassesOfSeed, type SeedClasses } from './classes.ts';
import { type ChaosInput, withDrawn } from './input.ts';
import { outageKinds } from './outages.ts';
import { withAcceptedTexts } from './programs/accepted-texts.ts';
import { drawProgramCommands } from './programs/commands.ts';
import { measurePrograms, type ProgramProfile } from './programs/profile.ts';
import { drawProgramRun } from './programs/scenario.ts';
import { drawProtocolRun } from './protocols/scenario.ts';
import { RandomStream, type ScenarioFragment } from './random-stream.ts';

/**
 * The data of a scenario file without `chaos`. It depends only on the input and the seed.
 *
 * @throws SetupError if the stated scenario does not fit its protocol or programs.
 */
export function drawScenario(input: ChaosInput, seed: string): ScenarioFragment {
  const { scenario } = input;
  const hasPrograms = scenario.programs !== undefined;
  const classes = allowedClassesOfSeed(seed, classesForSeeds(scenario), hasPrograms);
  const draw = hasPrograms ? drawForPrograms : drawProtocolRun;
  const { chaos: _, ...drawn } = draw(RandomStream.ofSeed(seed), input, classes);
  // `at-least: 0`: the run is valid even if a generated fault never happens.
  const optional = randomFaultRates(scenario).flatMap(([name, ppm]) => (ppm === 0 ? [[name, 0]] : []));
  return withDrawn(drawn, { 'at-least': Object.fromEntries(optional) });
}

/** The classes of faults among which each seed picks its own. Some classes have no faults for a protocol. */
export function classesForSeeds({ chaos = 'everything', programs }: Scenario): readonly FaultClass[] {
  return allowedClasses(chaos).filter((name) => outageKinds[name].some(({ weights }) => weights[programs ? 0 : 1] > 0));
}

/** By scenario, the measured timing of its programs. Cached, because measuring costs as much as a run. */
const measuredTimings = new WeakMap<ScenarioFragment, ProgramProfile>();

function drawForPrograms(random: RandomStream, input: ChaosInput, classes: SeedClasses): ScenarioFragment {
  const { scenario, data } = input;
  const profile = measuredTimings.get(data) ?? measurePrograms(input);
  measuredTimings.set(data, profile);
  const drawn = withAcceptedTexts(input, profile, drawProgramRun(random, { ...input, profile }, classes));
  const operations = drawProgramCommands(random.fork('commands'), scenario, drawn);
  return withDrawn(withDrawn(data, drawn), { operations });
}
