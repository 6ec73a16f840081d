/** Fits the random runs of a protocol to its model: which faults may be drawn, and how the drawn rules change. */
import type { ModelPlan } from '../../scenario/model.ts';
import { AllowedFailures } from '../model.ts';
import { duration, type RandomStream, type ScenarioFragment } from '../random-stream.ts';
import type { Profile } from './profile.ts';

/** `fault` is a name from the catalogue. */
export function isInModel(fault: string, { links, failures, faulty }: ModelPlan): boolean {
  switch (fault) {
    case 'drop':
    case 'duplicate':
    case 'straggler':
    case 'corrupt':
      return links === 'fair-loss';
    case 'reorder':
      return links !== 'fifo';
    case 'crash':
    case 'power-loss':
    case 'wipe':
      return failures !== 'none';
    // `heal.mode: quorum` stops a minority, also while other replicas recover.
    case 'retire':
      return failures !== 'none' && faulty === 'all';
    // Any number of processes may exit at such an error, and are then restarted.
    case 'failed-sync':
    case 'disk-full':
      return failures === 'crash-recovery' && faulty === 'all';
    default:
      return true;
  }
}

/** `durationUs` is that of the workload. */
export function fitToModel(
  random: RandomStream,
  drawn: readonly ScenarioFragment[],
  { profile, durationUs }: { readonly profile: Profile; readonly durationUs: number },
): readonly ScenarioFragment[] {
  const { model, limits } = profile.scenario;
  const { links, failures, faulty } = model;
  const rules = drawn.map((rule) => ('grey' in rule && links !== 'fair-loss' ? { ...rule, loss: '0%' } : rule));
  if (failures === 'crash-recovery') return faulty === 'all' ? rules : rules.map(withOneVictim);
  const crashes = rules.filter(crashVerbOf).map(withOneVictim);
  const total = random.integer(1, maxCrashesOf(profile));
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

/** A run skips the crash of a group that is too large. Crashes of single nodes add up to the limit. */
function withOneVictim(rule: ScenarioFragment): ScenarioFragment {
  const verb = crashVerbOf(rule);
  return verb === undefined ? rule : { ...rule, [verb]: memberOfGroup.get(rule[verb]) ?? rule[verb] };
}

/** At least 1, because a plain client may crash even if no server may. A last peer must still deliver its own messages. */
function maxCrashesOf({ scenario, nodes }: Profile): number {
  const counted = nodes.filter(({ role, isPeer }) => role !== 'client' || isPeer).map(({ name }) => name);
  return Math.max(1, new AllowedFailures(scenario.model, nodes, 1).mostOf(counted).length);
}

/** A rule that repeats would use up all crashes at the start of the run, so it gets random times up to `lastUs`. */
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
