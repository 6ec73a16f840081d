/** Offers the scenarios of `chaos` to fast-check, so that a property can combine them with inputs of its own. */
import * as fc from 'fast-check';
import { type LoadedScenario, type LoadOptions, loadScenario, type ScenarioSource } from './inputs.ts';

const maxSeed = 999_999;

/**
 * The scenario with one seed after another, for `simulate`. Without a key `chaos`, it gets `chaos: everything`. A
 * smaller seed is no simpler run, so fast-check does not shrink it. `toPass()` shrinks the run itself.
 *
 * @throws InputError for a wrong scenario, protocol or option.
 * @example
 * fc.assert(fc.property(scenarios({ protocol: 'rooms' }), (scenario) => simulate(scenario).verdict !== 'failed'));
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
