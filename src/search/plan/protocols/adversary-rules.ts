/** The faults that the adversary may inject. `run/nemesis/adversary.ts` decides when and where. */
import type { CutShape, FaultAction, FaultRule, Target } from '../../../scenario/index.ts';
import { crash, optional, range } from './parts.ts';
import type { Profile } from './profile.ts';

const chosen: Target = { kind: 'chosen' };
const oneWay: CutShape = { kind: 'one-way', from: chosen, to: chosen };
const bothWays: CutShape = { kind: 'between', a: chosen, b: chosen };

/** The longest attack, in timeouts. It bounds the number of faults. */
const maxAttackTimeouts = 200;

/** Slows the adversary down if the scenario states a very long workload. */
export function withTimeoutFor(durationUs: number, profile: Profile): Profile {
  return { ...profile, timeoutUs: Math.max(profile.timeoutUs, durationUs / maxAttackTimeouts) };
}

/** Whether the model and the fault classes allow a fault. */
type Allows = (fault: string) => boolean;

export function adversaryRulesOf(
  { scenario: { model }, routes, usesDisks, timeoutUs }: Profile,
  allows: Allows,
): readonly FaultRule[] {
  // The adversary ends most faults earlier.
  const long = range(10 * timeoutUs, 10 * timeoutUs);
  const short = range(timeoutUs / 1_000, timeoutUs / 30);
  const lossy = model.links === 'fair-loss' ? 'partition' : 'clog';
  const linkVerbs = [...new Set([lossy, 'clog'] as const)];
  // Blocking one packet type would let other packets overtake it, which a FIFO link forbids.
  const kinds = model.links === 'fifo' ? [] : routes.map(({ kind }) => kind);
  const crashVerb = (usesDisks && allows('power-loss')) || !allows('crash') ? 'power-loss' : 'crash';
  const actions: readonly FaultAction[] = [
    ...linkVerbs.flatMap((verb) => [bothWays, oneWay].map((cut) => ({ verb, cut, packets: undefined, for: long }))),
    ...kinds.map((packets): FaultAction => ({ verb: lossy, cut: oneWay, packets, for: long })),
    { verb: 'grey', target: chosen, loss: 0, delay: range(0, 4 * timeoutUs), for: long },
    crash(crashVerb, chosen, short),
  ];
  return allowedRules(actions, allows);
}

/** More faults of nodes. Small worlds leave them out, because there they would take the place of quick restarts. */
export function furtherAdversaryRulesOf({ usesDisks, timeoutUs }: Profile, allows: Allows): readonly FaultRule[] {
  const length = range(timeoutUs, 10 * timeoutUs);
  const verbs = usesDisks ? (['pause', 'disk-stall'] as const) : (['pause'] as const);
  const stalls = verbs.map((verb) => ({ verb, target: chosen, for: length }));
  return allowedRules([crash('crash', chosen, length), ...stalls], allows);
}

function allowedRules(actions: readonly FaultAction[], allows: Allows): readonly FaultRule[] {
  return actions.filter(({ verb }) => allows(verb)).map((action) => optional({ kind: 'adversary' }, action));
}
