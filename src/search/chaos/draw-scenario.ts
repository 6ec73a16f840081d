/** Generates a random scenario from a seed, for the scenario key `chaos`. Every value that the user states is kept. */
import { randomFaultRates } from '../../faults/index.ts';
import { allowedClasses, type FaultClass, type Scenario } from '../../scenario/index.ts';
import { allowedClassesOfSeed } from './classes.ts';
import { drawProgramCommands } from './commands.ts';
import { type ChaosInput, withDrawn } from './input.ts';
import { withAcceptedTexts } from './programs/accepted-texts.ts';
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
  return generatorOf(input.scenario).draw(input, seed, allowedClasses(input.scenario.chaos ?? 'everything'));
}

/** The classes of faults among which each seed picks its own. Undefined if every run mixes all of them. */
export function classesForSeeds(scenario: Scenario): readonly FaultClass[] | undefined {
  return scenario.chaos && generatorOf(scenario).picksClassesBySeed ? allowedClasses(scenario.chaos) : undefined;
}

function generatorOf({ programs }: Scenario) {
  return programs === undefined
    ? { draw: drawProtocolRun, picksClassesBySeed: false }
    : { draw: drawForPrograms, picksClassesBySeed: true };
}

/** By scenario, the measured timing of its programs. Cached, because measuring costs as much as a run. */
const measuredTimings = new WeakMap<ScenarioFragment, ProgramProfile>();

function drawForPrograms(input: ChaosInput, seed: string, allowed: readonly FaultClass[]): ScenarioFragment {
  const { scenario, data } = input;
  const profile = measuredTimings.get(data) ?? measurePrograms(input);
  measuredTimings.set(data, profile);
  const { chaos: _, ...stated } = data;
  const drawn = drawProgramRun(
    RandomStream.ofSeed(seed),
    { scenario, data, profile },
    allowedClassesOfSeed(seed, allowed),
  );
  // `at-least: 0`: the run is valid even if a generated fault never happens.
  const optional = randomFaultRates(scenario).flatMap(([name, ppm]) => (ppm === 0 ? [[name, 0]] : []));
  const accepted = withAcceptedTexts(input, profile, drawn);
  const operations = drawProgramCommands(RandomStream.ofSeed(seed).fork('commands'), scenario, accepted);
  return withDrawn(withDrawn(stated, accepted), { operations, 'at-least': Object.fromEntries(optional) });
}
