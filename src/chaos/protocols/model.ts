/** Adjusts the fault rules of a protocol's random run so that they stay within its fault model. */
import { AllowedFailures } from '../model.ts';
import { duration, type RandomStream, type ScenarioFragment } from '../random-stream.ts';
import type { Profile } from './profile.ts';
import type { RuleContext } from './rules.ts';

export function fitToModel(
  random: RandomStream,
  drawn: readonly ScenarioFragment[],
  { profile, swarm, durationUs }: RuleContext,
): readonly ScenarioFragment[] {
  const { model, limits } = profile.scenario;
  const { links, failures, faulty } = model;
  const rules = drawn.map((rule) => ('grey' in rule && links !== 'fair-loss' ? { ...rule, loss: '0%' } : rule));
  if (failures === 'crash-recovery') return faulty === 'all' ? rules : rules.map(withOneVictim);
  const crashes = rules.filter(crashVerbOf).map(withOneVictim);
  const total = random.integer(1, maxCrashesOf(profile, swarm.role === 'client'));
  const permanent = crashes.flatMap((rule, index) => {
    const count = Math.ceil((total - index) / crashes.length);
    return count > 0 ? permanentCrashes(random, rule, count, Math.min(durationUs, limits.virtualUs / 2)) : [];
  });
  return [...rules.filter((rule) => !crashVerbOf(rule)), ...permanent];
}

function crashVerbOf(rule: ScenarioFragment): string | undefined {
  return ['crash', 'power-loss'].find((verb) => verb in rule);
}

const memberOfGroup: ReadonlyMap<unknown, string> = new Map([
  ['minority', 'replica'],
  ['majority', 'replica'],
  ['replicas', 'replica'],
  ['gateways', 'gateway'],
  ['servers', 'server'],
  ['clients', 'client'],
  ['nodes', 'node'],
]);

/**
 * Makes a crash rule hit one node instead of a group. The simulator would skip a group crash that exceeds the model's
 * limit of faulty nodes, whereas single crashes can add up to that limit.
 */
function withOneVictim(rule: ScenarioFragment): ScenarioFragment {
  const verb = crashVerbOf(rule);
  return verb === undefined ? rule : { ...rule, [verb]: memberOfGroup.get(rule[verb]) ?? rule[verb] };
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
function permanentCrashes(
  random: RandomStream,
  { every, ...rule }: ScenarioFragment,
  count: number,
  lastUs: number,
): readonly ScenarioFragment[] {
  const crash = { ...rule, restart: 'never' };
  if ('after' in rule) return [{ ...crash, times: count }];
  if (every === undefined) return [crash];
  return Array.from({ length: count }, () => ({ at: duration(random.integer(0, lastUs)), ...crash }));
}
