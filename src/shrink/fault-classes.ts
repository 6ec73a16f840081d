/**
 * Finds out which classes of faults (such as `power-loss`) a failure needs. `tutti explore` begins shrinking with this
 * if the scenario has `programs`. An *element* is one fault, operation or *decision* (the value of a random choice) of
 * the failing run, and the *schedule* lists them.
 */
import { classOfFault } from '../chaos/index.ts';
import { ruleLabels } from '../faults/index.ts';
import { type PreparedScenario, prepareWith } from '../loader/prepare.ts';
import type { FaultClass } from '../scenario/index.ts';
import { type ScheduleElement, withoutElements } from './elements.ts';
import { withNewSeed } from './new-seeds.ts';
import type { Shrinker } from './shrinker.ts';

/** Removing a fault changes the timing, so a race may hide in the same run and show again with another seed. */
const newSeeds = [1, 2, 3];

/** Tries the run without faults, and then with each class alone. */
export function dropFaultClasses(shrinker: Shrinker): void {
  // `prepared` is the scenario, parsed and ready to run.
  const { prepared, schedule } = shrinker.failing;
  const { faults: rules } = prepared.scenario;
  const verbs = new Map(ruleLabels(rules).map((label, at) => [label, rules[at]!.verb]));
  // The unsynced disk sectors that a power loss drops have no class: they disappear when the power loss is removed.
  const classOf = ({ kind, category: name, link }: ScheduleElement): FaultClass | undefined => {
    if (kind !== 'fault') return undefined;
    if (link !== undefined) return 'network';
    return name === 'disk failure' ? 'disk-errors' : classOfFault(verbs.get(name) ?? '');
  };
  const classes = new Set(shrinker.elements.flatMap((element) => classOf(element) ?? []));
  for (const kept of [undefined, ...classes]) {
    const removed = shrinker.elements.filter((element) => ![undefined, kept].includes(classOf(element)));
    if (removed.length === 0 || shrinker.drop(removed)) return;
    const rest = withoutElements(schedule, new Set(removed.map(({ name }) => name)));
    const variant = withOnlyRatesOf(prepared, kept);
    if (
      variant &&
      newSeeds.some((seed) => shrinker.tryCandidate({ prepared: variant, schedule: withNewSeed(rest, seed) }))
    )
      return;
  }
}

/** The probabilities of faults that `chaos` sets for programs: class of fault, section of the scenario, keys. */
const rateKeys = [
  ['network', 'network', ['loss', 'duplicate', 'reorder']],
  ['disk-errors', 'disk', ['failRead', 'failWrite', 'failSync']],
] as const;

/** A new seed would otherwise draw random faults of the removed classes again. */
function withOnlyRatesOf(prepared: PreparedScenario, kept: FaultClass | undefined): PreparedScenario | undefined {
  let { data } = prepared;
  for (const [faultClass, section, keys] of rateKeys) {
    for (const key of faultClass === kept ? [] : keys) {
      const values = (data[section] ?? {}) as object;
      if (key in values) data = { ...data, [section]: { ...values, [key]: '0%' } };
    }
  }
  return data === prepared.data ? prepared : prepareWith(prepared, data);
}
