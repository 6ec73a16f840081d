/** Reads what the code under test declares: operator commands, rare branches (`sometimes`) and settings. */
import { getOrCreate } from '../../base/maps.ts';
import type { ScenarioFragment } from './fragments.ts';
import type { Declared } from './generators/system.ts';
import { type ChaosInput, hasNamedNodes, isStated, withDrawn } from './input.ts';

const known = new WeakMap<ScenarioFragment, Declared>();

export function declaredOf(input: ChaosInput): Declared {
  const { commands = {}, sometimes, sometimesInSource } = input.system;
  return getOrCreate(known, input.data, () => ({
    commands,
    sometimes: sometimes ?? sometimesInSource ?? [],
    smallSettings: smallSettingsOf(input),
  }));
}

/**
 * Lowers each protocol setting that the scenario leaves unset to its minimum. A setting keeps its default if the
 * protocol rejects the cluster with the lower value.
 */
function smallSettingsOf(input: ChaosInput): Declared['smallSettings'] {
  const { settings = {} } = input.system;
  let small: Declared['smallSettings'] = {};
  for (const [name, setting] of Object.entries(settings).sort(([one], [other]) => (one < other ? -1 : 1))) {
    const { min } = setting.chaos ?? setting;
    if (min >= setting.default || isStated(input.data, 'settings', name)) continue;
    const tried = { ...small, [name]: min };
    const scenario = input.parse(withDrawn(input.data, { settings: tried }));
    if (scenario !== undefined && hasNamedNodes({ ...input, scenario })) small = tried;
  }
  return small;
}
