/**
 * Randomly blocks single link directions and packet types, each for about the duration of one failover (an epoch). Many
 * of these faults overlap, so each node sees a different subset of an election's packets. Each block is a separate
 * fault, so shrinking can remove them one by one.
 */
import { around, duration, type RandomStream, type ScenarioFragment } from '../random-stream.ts';
import type { PacketRoute, Profile } from './profile.ts';
import type { TargetRole } from './swarm.ts';

/** `maxEpochs` and `maxNodesOfRole` limit the number of faults in a long run and in a large cluster. */
const maxEpochs = 100;
const maxNodesOfRole = 5;

/** Draws the fault rules that block links and packet types. `durationUs` is the duration of the workload. */
export function drawEpochs(
  random: RandomStream,
  profile: Profile,
  role: TargetRole,
  durationUs: number,
): readonly ScenarioFragment[] {
  const { failoverUs, nodes, scenario } = profile;
  const epochUs = Math.max(random.logUniform(0.4 * failoverUs, 1.5 * failoverUs), durationUs / maxEpochs);
  const clogPercent = random.oneOf([0, 0, 50]);
  const block = (cut: ScenarioFragment, faultsPerEpoch: number) => ({
    every: `1us..${duration((2 * epochUs) / faultsPerEpoch)}`,
    [random.chance(clogPercent) ? 'clog' : 'partition']: cut,
    for: around(epochUs),
  });
  const countOf = (end: string) => Math.min(maxNodesOfRole, nodes.filter((node) => node.role === end).length);
  const routes = routesOf(profile, role);
  const directions = new Map(routes.map((route) => [`${route.from} ${route.to}`, route]));
  const faultsPerLink = random.oneOf([0.3, 0.5, 0.8]);
  const ofLinks = [...directions.values()].map(({ from, to }) => {
    const receivers = from === to ? countOf(to) - 1 : countOf(to);
    return block({ from, to }, faultsPerLink * countOf(from) * receivers);
  });
  // Blocking a single packet type would let other packets overtake it, which a FIFO link forbids.
  if (scenario.model.links === 'fifo') return ofLinks;
  const faultsPerSender = random.oneOf([0.1, 0.3, 0.5]);
  const ofKinds = routes.map(({ kind, from, to }) => ({
    ...block({ from, to: `${to}s` }, faultsPerSender * countOf(from)),
    packets: kind,
  }));
  return [...ofLinks, ...ofKinds];
}

/**
 * Returns the packet types that nodes of this role exchange with each other. If there are none, returns those that they
 * exchange with other roles.
 */
function routesOf({ routes }: Profile, role: TargetRole): readonly PacketRoute[] {
  const own = routes.filter(({ from, to }) => from === role || to === role);
  const inner = own.filter(({ from, to }) => from === to);
  return inner.length > 0 ? inner : own;
}
