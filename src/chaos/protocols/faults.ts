/**
 * Draws fault rules that the protocol claims to survive: some for each feature that swarm testing has enabled for the
 * seed, and a few arbitrary ones. Most bugs need a second fault before the protocol has recovered from the first.
 */
import type { RandomStream, ScenarioFragment } from '../random-stream.ts';
import { fitToModel } from './model.ts';
import { type RuleContext, RuleGenerator, verbOf } from './rules.ts';
import type { Feature } from './swarm.ts';
import type { FrequentCommand } from './workload.ts';

/** The fault rules that each swarm feature adds. Most other features change only the workload or the environment. */
const rulesOf: Partial<Record<Feature, (rules: RuleGenerator) => readonly ScenarioFragment[]>> = {
  restarts: (rules) => rules.restarts(),
  cuts: (rules) => rules.outages('cuts', 1.2),
  stalls: (rules) => rules.outages('stalls', 1.5),
  clocks: (rules) => rules.outages('clocks', 5),
  epochs: (rules) => rules.epochs(),
  'short-terms': (rules) => rules.shortTerms(),
  'second-fault': (rules) => [rules.afterEvent('recovery')],
  'crash-points': (rules) => rules.crashPoints(),
  'slow-links': (rules) => rules.slowLinks(),
  rot: (rules) => rules.rot(),
  'lost-nodes': (rules) => rules.permanentLoss(),
};

export function drawFaults(random: RandomStream, context: RuleContext, commands: readonly FrequentCommand[]) {
  const { swarm } = context;
  const generatorOf = (name: string) => new RuleGenerator(random.fork(name), context);
  const featureRules = [...swarm.features].sort().flatMap((feature) => rulesOf[feature]?.(generatorOf(feature)) ?? []);
  const interruptions = generatorOf('commands').duringCommands(commands);
  // Add only a few arbitrary fault rules. Under constant faults a cluster acknowledges no message, so the run could not
  // show a lost one.
  const count = Math.max(0, random.integer(1, 3) - featureRules.length - Math.min(1, interruptions.length));
  const others = Array.from({ length: count }, (_, nth) => generatorOf(`rule ${nth}`).any());
  const rules = [...featureRules, ...interruptions, ...others].filter(verbOf);
  // With `at-least: 0`, the run is valid even if a generated fault never happens, for lack of a target or a trigger.
  return fitToModel(random.fork('model'), rules, context).map((rule) => ({ ...rule, 'at-least': 0 }));
}
