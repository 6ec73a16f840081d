/** Adjusts the fault rules of a protocol's random run so that they stay within its fault model. */

import type { FaultRule, Target } from '../../../scenario/index.ts';
import type { RandomStream } from '../../../simulator/random/index.ts';
import { AllowedFailures } from '../model.ts';
import { at, type CrashVerb, one } from './parts.ts';
import type { Profile } from './profile.ts';
import type { RuleContext } from './rules.ts';

export function fitToModel(
  random: RandomStream,
  rules: readonly FaultRule[],
  { profile, swarm, durationUs }: RuleContext,
): readonly FaultRule[] {
  const { model, limits } = profile.scenario;
  const { failures, faulty } = model;
  if (failures === 'crash-recovery') return faulty === 'all' ? rules : rules.map(withOneVictim);
  const crashes = rules
    .map(withOneVictim)
    .filter(isCrash)
    .filter(({ timing }) => timing.kind !== 'adversary');
  const total = random.integer(1, maxCrashesOf(profile, swarm.role === 'client'));
  const permanent = crashes.flatMap((rule, index) => {
    const count = Math.ceil((total - index) / crashes.length);
    return count > 0 ? permanentCrashes(random, rule, count, Math.min(durationUs, limits.virtualUs / 2)) : [];
  });
  return [...rules.filter((rule) => !isCrash(rule)), ...permanent];
}

type CrashRule = Extract<FaultRule, { verb: CrashVerb }>;

function isCrash(rule: FaultRule): rule is CrashRule {
  return rule.verb === 'crash' || rule.verb === 'power-loss';
}

function memberOf(target: Target): Target {
  if (target.kind === 'all') return one(target.role);
  return target.kind === 'minority' || target.kind === 'majority' ? one('replica') : target;
}

/**
 * Makes a crash rule hit one node instead of a group. The simulator would skip a group crash that exceeds the model's
 * limit of faulty nodes, whereas single crashes can add up to that limit.
 */
function withOneVictim(rule: FaultRule): FaultRule {
  return isCrash(rule) ? { ...rule, target: memberOf(rule.target) } : rule;
}

/**
 * Returns how many nodes may crash permanently. It is at least 1, because a non-peer client may crash even if no server
 * may. One client must survive, so that messages can still be delivered.
 */
function maxCrashesOf({ scenario, nodes }: Profile, hitsClients: boolean): number {
  const counted = nodes.filter(({ role, isPeer }) => role !== 'client' || isPeer).map(({ name }) => name);
  const allowed = new AllowedFailures(scenario.model, nodes, 1).mostOf(counted);
  return Math.max(1, hitsClients ? Math.min(allowed.length, scenario.topology.clients - 1) : allowed.length);
}

/**
 * Turns a crash rule into up to `count` permanent crashes. A periodic rule would use them all up at the start of the
 * run, so it is replaced by crashes at random times up to `lastUs`.
 */
function permanentCrashes(random: RandomStream, rule: CrashRule, count: number, lastUs: number): readonly FaultRule[] {
  const { timing } = rule;
  if (timing.kind === 'after') return [{ ...rule, timing: { ...timing, times: count } }];
  return Array.from({ length: count }, () => ({ ...rule, timing: at(random.integer(0, lastUs)) }));
}
