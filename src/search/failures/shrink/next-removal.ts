/**
 * Chooses the items to remove next, so that each candidate has the greatest expected gain. This is probabilistic delta
 * debugging (Wang et al., "Probabilistic Delta Debugging", ESEC/FSE 2021, section 3), with a prior and a weight for
 * each item. The gain is the logarithm of the factor by which a run shrinks. So the first candidates keep only a few
 * items, which makes them short.
 */
import { assert, defined } from '../../../base/assert.ts';

export interface Removable {
  readonly name: string;
  /** How much removing this item shrinks the run. */
  readonly weight: number;
  /** The prior probability that the failure needs this item, strictly between 0 and 1. */
  readonly prior: number;
}

/** The names of items whose joint removal made the failure disappear. So the failure needs at least one of them. */
export type FailedRemoval = ReadonlySet<string>;

/** Caps the probabilities. Items may depend on each other, so only removing an item alone proves that it is needed. */
const almostCertain = 0.99;

/** Returns the items whose removal has the greatest expected gain. Empty if every item is known to be needed. */
export function nextRemoval<Item extends Removable>(
  items: readonly Item[],
  failedRemovals: readonly FailedRemoval[],
): readonly Item[] {
  const probabilities = new Map(items.map(({ name, prior }) => [name, prior]));
  const probabilityOf = (name: string) => defined(probabilities.get(name), 'the probability of an item');
  // Each failed removal contains a needed item. Drop the items that have since been removed successfully: the needed
  // item must be among the rest.
  const suspects = failedRemovals.map((names) => [...names].filter((name) => probabilities.has(name)));
  for (const names of suspects) {
    const ofAny = 1 - names.reduce((product, name) => product * (1 - probabilityOf(name)), 1);
    for (const name of names) probabilities.set(name, Math.min(probabilityOf(name) / ofAny, almostCertain));
  }
  const risk = ({ name, weight }: Item) => -Math.log1p(-probabilityOf(name)) / weight;
  const chosen: Item[] = [];
  const notChosen = suspects.map((names) => new Set(names));
  let best = { count: 0, gain: 0 };
  const total = items.reduce((sum, item) => sum + item.weight, 1);
  let left = total;
  let success = 1;
  for (const item of items.toSorted((one, other) => risk(one) - risk(other))) {
    // Never remove all items of an earlier failed removal, because the failure would disappear again. The probabilities
    // alone do not rule this out, because they treat the items as independent.
    if (notChosen.some((names) => names.size === 1 && names.has(item.name))) continue;
    chosen.push(item);
    for (const names of notChosen) names.delete(item.name);
    left -= item.weight;
    success *= 1 - probabilityOf(item.name);
    const gain = success * Math.log(total / left);
    if (gain > best.gain) best = { count: chosen.length, gain };
  }
  assert(
    notChosen.every((names, nth) => names.size > 0 || suspects[nth]?.length === 0),
    'a removal does not include a failed one',
  );
  return chosen.slice(0, best.count);
}
