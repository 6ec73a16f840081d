/** Provides randomized scenarios as a fast-check arbitrary, so that a property can combine them with other inputs. */
import '../base/installation/require-node.ts';
import * as fc from 'fast-check';
import { type LoadedScenario, type LoadOptions, loadScenario, type ScenarioSource } from './inputs.ts';

const maxSeed = 999_999;

/**
 * Returns an arbitrary that generates the scenario with random seeds, ready for `simulate`. A scenario without the key
 * `chaos` gets `chaos: everything`. fast-check does not shrink the seed, because a smaller seed does not give a simpler
 * run. `toPass()` shrinks the run itself.
 *
 * @throws InputError for an invalid scenario, protocol or option.
 * @example
 * const neverFails = (scenario) => simulate(scenario).verdict !== 'failed';
 * await fc.assert(fc.property(scenarios({ protocol: 'raft-chat' }), neverFails));
 */
export function scenarios(scenario: ScenarioSource, options: LoadOptions = {}): fc.Arbitrary<LoadedScenario> {
  const stated = loadScenario(scenario, options);
  const withChaos = stated.scenario.chaos ? stated : loadScenario(stated, { set: ['chaos=everything'] });
  return fc
    .noShrink(fc.noBias(fc.integer({ min: 1, max: maxSeed })))
    .map((seed) =>
      Object.assign(loadScenario(withChaos, { set: [`seed=${seed}`] }), { [fc.toStringMethod]: () => `seed ${seed}` }),
    );
}
