/** Finds the parts of a scenario that have no effect with its protocol. */
import type { Role } from '../contract/index.ts';
import { storesMessages } from '../contract/values.ts';
import { perLinkKeys, type RolePair, rolePairs, type Scenario, triggerEventsOf } from '../scenario/index.ts';
import type { SimNodeSpec, SystemUnderTest } from '../simulator/index.ts';
import { observationsOf } from './setup/create-checker.ts';

/** By node id. Empty if the protocol's code failed before it had created its nodes. */
type Nodes = readonly ({ readonly spec: Pick<SimNodeSpec, 'role'> } | undefined)[];

/** One note for the report about each such part. */
export function notesOnUnusedSettings(scenario: Scenario, system: SystemUnderTest, nodes: Nodes): readonly string[] {
  return [
    ...unusedTopology(scenario, system),
    ...missingLinks(scenario, system, nodes),
    ...unreportedEvents(scenario, system),
  ];
}

/** Parts of the topology that the protocol ignores. Empty if the scenario was written for this protocol. */
function unusedTopology(
  { protocol, topology }: Scenario,
  { name, topologyOptions }: SystemUnderTest,
): readonly string[] {
  if (name === protocol || topologyOptions === undefined) return [];
  const parts = ['shards', 'replicas', 'gateways', 'retention'] as const;
  return parts
    .filter((part) => !topologyOptions.includes(part))
    .map((part) => `${name} ignores topology.${part} (${topology[part]})`);
}

/** Settings for a pair of roles that this run does not have. */
function missingLinks({ network }: Scenario, { name }: SystemUnderTest, nodes: Nodes): readonly string[] {
  return rolePairs.flatMap((link) => {
    const keys = perLinkKeys(network, link);
    if (keys.length === 0 || nodes.length < 2 || hasLinks(link, nodes)) return [];
    return keys.map((key) => `${name} has no ${link} links, but network.${key} has settings for them`);
  });
}

/** A link joins a node of the first role to another node of any listed role, including the first. */
const rolesAtEnds: Readonly<Record<RolePair, readonly [Role, ...Role[]]>> = {
  'client-server': ['client', 'gateway', 'replica'],
  'gateway-replica': ['gateway', 'replica'],
  'server-server': ['replica'],
};

function hasLinks(link: RolePair, nodes: Nodes): boolean {
  const [one, ...others] = rolesAtEnds[link];
  // A plain `server` counts as a replica: both hold the state of rooms.
  const fits = (actual: Role | undefined, role: Role) =>
    role === 'replica' ? storesMessages(actual) : actual === role;
  const count = (role: Role) => nodes.filter((node) => fits(node?.spec.role, role)).length;
  const ones = count(one);
  return ones > 1 || (ones > 0 && others.some((role) => count(role) > 0));
}

/** Faults that wait for an observation or a coverage point that the protocol never reports. */
function unreportedEvents({ faults }: Scenario, system: SystemUnderTest): readonly string[] {
  const reported: ReadonlySet<string> = observationsOf(system);
  const { sometimes = [] } = system;
  const unreported = new Set<string>();
  for (const rule of faults) {
    for (const [event] of triggerEventsOf(rule)) {
      if (event.kind === 'observed' && !reported.has(event.name)) unreported.add(event.name);
      if (event.kind === 'sometimes' && !sometimes.includes(event.name)) unreported.add(event.name);
    }
  }
  return Array.from(unreported, (name) => `${system.name} does not report ${name}, but faults wait for it`);
}
