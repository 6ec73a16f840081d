/**
 * The swarm configuration of a seed: a few features, each made frequent for the whole run, because faults mask each
 * other (swarm testing: Groce et al., ISSTA 2012). A bug that needs three independent features is rarely hit, so
 * related features form sets, and seeds take the sets in turn.
 */
import type { RandomStream } from './random-stream.ts';

/** `extraPercent` has the percentage of seeds that get each feature in addition to their set. */
export function drawFeatures<Feature extends string>(
  random: RandomStream,
  sets: readonly (readonly Feature[])[],
  turn: number,
  extraPercent: Readonly<Record<Feature, number>>,
): ReadonlySet<Feature> {
  const features = Object.keys(extraPercent).sort() as Feature[];
  const extras = features.filter((feature) => random.fork(feature).chance(extraPercent[feature]));
  return new Set([...(sets[turn % sets.length] ?? []), ...extras]);
}
