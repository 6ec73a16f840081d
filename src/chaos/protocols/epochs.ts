/**
 * Blocks directed links and kinds of packets at random, each for an epoch of about one failover. Many such faults
 * overlap, so each node sees another part of an election. Each is a fault of its own, which shrinking can remove.
 */
import { around, duration, type RandomStream, type ScenarioFragment } from '../random-stream.ts';
import type { PacketRoute, Profile } from './profile.ts';
import type { TargetRole } from './swarm.ts';

/** These limit the number of faults in a long run, and in a large cluster. */
const maxEpochs = 100;
const maxNodesOfRole = 5;

/** `durationUs` is that of the workload. */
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
  // On a FIFO link, no kind of packet can overtake another.
  if (scenario.model.links === 'fifo') return ofLinks;
  const faultsPerSender = random.oneOf([0.1, 0.3, 0.5]);
  const ofKinds = routes.map(({ kind, from, to }) => ({
    ...block({ from, to: `${to}s` }, faultsPerSender * countOf(from)),
    packets: kind,
  }));
  return [...ofLinks, ...ofKinds];
}

/** The packets among the nodes of the role. If there are none, their packets to and from other nodes. */
function routesOf({ routes }: Profile, role: TargetRole): readonly PacketRoute[] {
  const own = routes.filter(({ from, to }) => from === role || to === role);
  const inner = own.filter(({ from, to }) => from === to);
  return inner.length > 0 ? inner : own;
}
