/**
 * Chooses what to remove next, so that each run removes as much as can be expected. This is probabilistic delta
 * debugging (Wang et al., "Probabilistic Delta Debugging", ESEC/FSE 2021, section 3), with a prior and a weight for
 * each item.
 */

export interface Removable {
  readonly name: string;
  /** The gain from removing it. */
  readonly weight: number;
  /** The probability that the failure needs it: above 0, and below 1. */
  readonly prior: number;
}

/** The names of items whose joint removal made the failure disappear. So the failure needs at least one of them. */
export type FailedRemoval = ReadonlySet<string>;

/** The items with the greatest expected gain. None if each item is known to be needed. */
export function nextRemoval<Item extends Removable>(
  items: readonly Item[],
  failedRemovals: readonly FailedRemoval[],
): readonly Item[] {
  const probabilities = new Map(items.map(({ name, prior }) => [name, prior]));
  const probabilityOf = (name: string) => probabilities.get(name)!;
  // Items that were removed since are not needed, so the others become more suspect.
  const suspects = failedRemovals.map((names) => [...names].filter((name) => probabilities.has(name)));
  for (const names of suspects) {
    const ofAny = 1 - names.reduce((product, name) => product * (1 - probabilityOf(name)), 1);
    for (const name of names) probabilities.set(name, probabilityOf(name) / ofAny);
  }
  const risk = ({ name, weight }: Item) => probabilityOf(name) / weight;
  const chosen: Item[] = [];
  const notChosen = suspects.map((names) => new Set(names));
  let best = { count: 0, gain: 0 };
  let [weight, success] = [0, 1];
  for (const item of items.toSorted((one, other) => risk(one) - risk(other))) {
    // The probabilities assume independence, and so allow a removal that includes a failed one.
    if (notChosen.some((names) => names.size === 1 && names.has(item.name))) continue;
    chosen.push(item);
    for (const names of notChosen) names.delete(item.name);
    weight += item.weight;
    success *= 1 - probabilityOf(item.name);
    if (weight * success > best.gain) best = { count: chosen.length, gain: weight * success };
  }
  return chosen.slice(0, best.count);
}
