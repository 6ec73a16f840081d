/**
 * Draws fault rules that the protocol claims to survive: some for each feature that swarm testing has enabled for the
 * seed, and a few arbitrary ones.
 */
import type { FaultRule } from '../../../scenario/index.ts';
import type { RandomStream } from '../../../simulator/random/index.ts';
import { adversaryRulesOf, furtherAdversaryRulesOf } from './adversary-rules.ts';
import { fitToModel } from './model.ts';
import { type RuleContext, RuleGenerator } from './rules.ts';
import type { Feature } from './swarm.ts';

/** The fault rules that each swarm feature adds. Most other features change only the workload or the environment. */
const rulesOf: Partial<Record<Feature, (rules: RuleGenerator) => readonly FaultRule[]>> = {
  restarts: (rules) => rules.restarts(),
  cuts: (rules) => rules.outages('cuts', 1.2),
  stalls: (rules) => rules.outages('stalls', 1.5),
  clocks: (rules) => rules.outages('clocks', 5),
  'crash-points': (rules) => rules.crashPoints(),
  'slow-links': (rules) => rules.slowLinks(),
  rot: (rules) => rules.rot(),
  'lost-nodes': (rules) => rules.permanentLoss(),
};

export function drawFaults(random: RandomStream, context: RuleContext): readonly FaultRule[] {
  const { swarm, profile } = context;
  const generatorOf = (name: string) => new RuleGenerator(random.fork(name), context);
  const featureRules = [...swarm.features].sort().flatMap((feature) => rulesOf[feature]?.(generatorOf(feature)) ?? []);
  const hasAdversary = swarm.features.has('adversary');
  // Add only a few arbitrary fault rules. Under constant faults a cluster acknowledges no message, so the run could not
  // show a lost one.
  const count = Math.max(0, random.integer(1, 3) - featureRules.length - (hasAdversary ? 2 : 0));
  const others = Array.from({ length: count }, (_, nth) => generatorOf(`rule ${nth}`).any()).flat();
  const ofAdversary = hasAdversary
    ? [...adversaryRulesOf(profile, swarm.allows), ...furtherAdversaryRulesOf(profile, swarm.allows)]
    : [];
  return fitToModel(random.fork('model'), [...featureRules, ...others, ...ofAdversary], context);
}
