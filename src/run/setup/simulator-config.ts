/** Turns a scenario into the configuration of one run: its topology, and the models of the simulator. */

import type { NodeId, Topology } from '../../contract/index.ts';
import type { LinkPlan, Scenario } from '../../scenario/index.ts';
import type { Declarations } from '../../simulator/index.ts';
import {
  type LinkModel,
  latencyDistribution,
  type NetworkModel,
  type RegionModel,
  type SimulatorOptions,
} from '../../simulator/index.ts';

/** The scenario's topology, with all tiers and settings of the protocol. */
export function topologyOf(scenario: Scenario, system: Declarations): Topology {
  const settings = Object.fromEntries(
    Object.entries(system.settings ?? {}).map(([name, setting]) => [name, scenario.settings[name] ?? setting.default]),
  );
  const tiers = Object.fromEntries(
    Object.entries(system.tiers ?? {}).map(([name, { count }]) => [name, scenario.topology.tiers[name] ?? count]),
  );
  return { ...scenario.topology, tiers, settings };
}

export function networkOf(scenario: Scenario, nodesByRegion: ReadonlyMap<string, readonly NodeId[]>): NetworkModel {
  const { network } = scenario;
  return {
    links: scenario.model.links,
    'client-server': linkOf(network['client-server']),
    'gateway-replica': linkOf(network['gateway-replica']),
    'server-server': linkOf(network['server-server']),
    stragglerUs: network.stragglerUs,
    regions: network.regions.length === 0 ? undefined : regionsOf(scenario, nodesByRegion),
  };
}

export function diskOf({ disk }: Scenario): SimulatorOptions['disk'] {
  const { latency, sectorBytes, ...faults } = disk;
  return { latency: latencyDistribution(latency), sectorBytes, faults };
}

function linkOf({ latency, ...link }: LinkPlan): LinkModel {
  return { latency: latencyDistribution(latency), ...link };
}

function regionsOf(
  { network: { regions } }: Scenario,
  nodesByRegion: ReadonlyMap<string, readonly NodeId[]>,
): RegionModel {
  const regionOf: number[] = [];
  for (const [region, { name }] of regions.entries()) {
    for (const node of nodesByRegion.get(name) ?? []) regionOf[node] = region;
  }
  const latencyTo = (a: string, b: string) =>
    regions.find(({ name }) => name === a)?.to.find(({ region }) => region === b)?.latency;
  const between = regions.map((a) =>
    regions.map((b) =>
      a === b ? undefined : latencyDistribution(latencyTo(a.name, b.name) ?? latencyTo(b.name, a.name) ?? 'wan'),
    ),
  );
  return { regionOf, between };
}
