/**
 * Draws the quality of links, disks and clocks for a random run. Each seed makes a few kinds of faults frequent
 * (`SwarmConfig.features`) and turns most others off, because one fault can mask another.
 */

import type { LatencyPlan } from '../../../scenario/index.ts';
import type { RandomStream } from '../../../simulator/random/index.ts';
import { type Drawn, type DrawnSection, rangeUs, roundedUs } from '../drawn.ts';
import type { ChaosInput } from '../input.ts';
import type { ProtocolProfile } from './profile.ts';
import type { Feature, SwarmConfig } from './swarm.ts';

/** Latencies are drawn before the profiling run, because they decide the timing of the protocol. */
export function drawLatencies(random: RandomStream): Drawn {
  return {
    link: { latency: random.oneOf(['lan', 'zone', 'zone', 'zone', 'zone', metro, metro, metro, metro, 'wan']) },
    disk: { latency: random.oneOf(['ssd', 'ssd', 'ssd', networkDisk, networkDisk, overloadedDisk, 'hdd']) },
  };
}

export function quantiles(p50Us: number, p90Us: number, p99Us: number, maxUs: number): LatencyPlan {
  return { minUs: Math.floor(p50Us / 2), p50Us, p90Us, p99Us, maxUs };
}

/** The latency within a city: between the presets `zone` (one availability zone) and `wan`. */
export const metro = quantiles(5_000, 15_000, 40_000, 100_000);

/** The latencies of a network-attached disk: between the presets `ssd` and `hdd`, with a long tail. */
const networkDisk = quantiles(300, 2_000, 20_000, 100_000);

/**
 * Write latencies of an overloaded disk. A sync takes ten times as long, so most syncs are fast and some take a second.
 */
const overloadedDisk = quantiles(200, 3_000, 100_000, 200_000);

export function drawNetwork(
  random: RandomStream,
  profile: ProtocolProfile,
  { features, allows }: SwarmConfig,
  { scenario, statedKeys }: ChaosInput,
): Drawn {
  if (!allows('queued')) return {};
  const { protocol, failoverUs } = profile;
  const mustBePlain = statedKeys.has('network.wire') && scenario.network.wire === 'plain';
  // Bits can flip only in encoded packets.
  const isEncoded = random.chance(10) && protocol.codec !== undefined && !mustBePlain;
  const fractionOf = (feature: Feature, percent: number, maxPpm: number) => {
    if (features.has(feature)) return random.chance(percent) && random.logUniform(maxPpm / 4, maxPpm);
    return random.chance(20) && random.logUniform(3_000, maxPpm / 2);
  };
  const loss = fractionOf('loss', 100, 150_000);
  const duplicate = fractionOf('late-packets', 40, 200_000);
  const reorder = fractionOf('late-packets', 60, 400_000);
  // Delay a late packet long enough that it arrives after its term, session or operation is over.
  const straggle = fractionOf('late-packets', 90, 400_000);
  const stragglerUs = rangeUs(failoverUs / 20, random.logUniform(failoverUs / 2, failoverUs * 10));
  const stragglers = straggle && allows('straggler');
  return {
    network: { ...(stragglers && { stragglerUs }), ...(isEncoded && { wire: 'encoded' }) },
    link: {
      ...(loss && allows('drop') && { lossPpm: loss }),
      ...(duplicate && allows('duplicate') && { duplicatePpm: duplicate }),
      ...(reorder && allows('reorder') && { reorderPpm: reorder }),
      ...(stragglers && { stragglePpm: straggle }),
      ...(isEncoded && allows('corrupt') && { corruptPpm: random.logUniform(1_000, 30_000) }),
      ...(random.chance(5) && { bandwidth: { bytesPerS: 1_024 * random.logUniform(64, 1_000), bufferBytes: 8_192 } }),
    },
  };
}

/** Draws only the disk errors that every protocol must survive. */
export function drawDisk(
  random: RandomStream,
  { usesDisks }: ProtocolProfile,
  { features }: SwarmConfig,
): DrawnSection<'disk'> {
  if (!usesDisks) return {};
  const errors = ['failReadPpm', 'failWritePpm', 'failSyncPpm'] as const;
  const guaranteedError = random.oneOf([...errors, 'failSyncPpm']);
  const isDrawn = (error: string) => error === guaranteedError || random.chance(35);
  const drawn = features.has('disk-errors') ? errors.filter(isDrawn) : [];
  return {
    ...Object.fromEntries(
      drawn.map((error) => [error, random.logUniform(error === 'failReadPpm' ? 50_000 : 20_000, 200_000)]),
    ),
    ...(random.chance(features.has('disk-errors') ? 80 : 40) && { sectorBytes: 64, tearPpm: 500_000 }),
  };
}

export function drawClocks(random: RandomStream, { features, allows }: SwarmConfig): DrawnSection<'clocks'> {
  return allows('clock-skew') && random.chance(features.has('clocks') ? 70 : 20)
    ? { skewUs: roundedUs(random.logUniform(1_000, 60_000_000)), driftPpm: random.logUniform(10, 10_000) }
    : {};
}
