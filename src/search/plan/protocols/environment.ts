/**
 * Draws the quality of links, disks and clocks for a random run. Each seed makes a few kinds of faults frequent
 * (`SwarmConfig.features`) and turns most others off, because one fault can mask another.
 */

import type { RandomStream } from '../../../simulator/random/index.ts';
import { drawPercent, duration, type ScenarioFragment } from '../fragments.ts';
import type { Profile } from './profile.ts';
import type { Feature, SwarmConfig } from './swarm.ts';

/** Latencies are drawn before the profiling run, because they decide the timing of the protocol. */
export function drawLatencies(random: RandomStream): ScenarioFragment {
  return {
    network: { latency: random.oneOf(['lan', 'zone', 'zone', 'zone', 'zone', metro, metro, metro, metro, 'wan']) },
    disk: { latency: random.oneOf(['ssd', 'ssd', 'ssd', networkDisk, networkDisk, overloadedDisk, 'hdd']) },
  };
}

/** The latency within a city: between the presets `zone` (one availability zone) and `wan`. */
export const metro = { p50: '5ms', p90: '15ms', p99: '40ms', max: '100ms' };

/** The latencies of a network-attached disk: between the presets `ssd` and `hdd`, with a long tail. */
const networkDisk = { p50: '300us', p90: '2ms', p99: '20ms', max: '100ms' };

/**
 * Write latencies of an overloaded disk. A sync takes ten times as long, so most syncs are fast and some take a second.
 */
const overloadedDisk = { p50: '200us', p90: '3ms', p99: '100ms', max: '200ms' };

/** `stated` is the `network` section that the user wrote. */
export function drawNetwork(
  random: RandomStream,
  profile: Profile,
  { features, allows }: SwarmConfig,
  stated: ScenarioFragment,
): ScenarioFragment {
  if (!allows('queued')) return {};
  const { protocol, failoverUs } = profile;
  // Bits can flip only in encoded packets.
  const isEncoded = random.chance(10) && protocol.codec !== undefined && stated.wire !== 'plain';
  const fractionOf = (feature: Feature, percent: number, maxPpm: number) => {
    if (features.has(feature)) return random.chance(percent) && drawPercent(random, maxPpm / 4, maxPpm);
    return random.chance(20) && drawPercent(random, 3_000, maxPpm / 2);
  };
  const loss = fractionOf('loss', 100, 150_000);
  const duplicate = fractionOf('late-packets', 40, 200_000);
  const reorder = fractionOf('late-packets', 60, 400_000);
  // Delay a late packet long enough that it arrives after its term, session or operation is over.
  const straggle = fractionOf('late-packets', 90, 400_000);
  const delay = `${duration(failoverUs / 20)}..${duration(random.logUniform(failoverUs / 2, failoverUs * 10))}`;
  return {
    ...(loss && allows('drop') && { loss }),
    ...(duplicate && allows('duplicate') && { duplicate }),
    ...(reorder && allows('reorder') && { reorder }),
    ...(straggle && allows('straggler') && { straggle, 'straggle-delay': delay }),
    ...(isEncoded && { wire: 'encoded' }),
    ...(isEncoded && allows('corrupt') && { corrupt: drawPercent(random, 1_000, 30_000) }),
    ...(random.chance(5) && { bandwidth: { rate: `${random.logUniform(64, 1_000)}KiB/s`, buffer: '8KiB' } }),
  };
}

/** Draws the `disk` section. It uses only the disk errors that every protocol must survive. */
export function drawDisk(random: RandomStream, { usesDisks }: Profile, { features }: SwarmConfig): ScenarioFragment {
  if (!usesDisks) return {};
  const errors = ['fail-read', 'fail-write', 'fail-sync'];
  const guaranteedError = random.oneOf([...errors, 'fail-sync']);
  const isDrawn = (error: string) => error === guaranteedError || random.chance(15);
  const drawn = features.has('disk-errors') ? errors.filter(isDrawn) : [];
  return {
    ...Object.fromEntries(drawn.map((error) => [error, drawPercent(random, 10_000, 150_000)])),
    ...(random.chance(40) && { sector: '64B', tear: '50%' }),
  };
}

export function drawClocks(random: RandomStream, { features, allows }: SwarmConfig): ScenarioFragment {
  return allows('clock-skew') && random.chance(features.has('clocks') ? 70 : 20)
    ? { skew: duration(random.logUniform(1_000, 60_000_000)), drift: drawPercent(random, 10, 10_000) }
    : {};
}
