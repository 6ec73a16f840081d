/** The pass that reduces all but the actions: fewer clients, rooms and servers, and default values. */

import { nodesOf, type System, scenarioOfRun, topologyOf } from '../../../run/index.ts';
import type { Case } from '../../../scenario/index.ts';
import type { FailingRun } from './candidate-runner.ts';
import { resetsOf } from './defaults.ts';
import { type Edit, type Proposal, propose, recordedOperationsOf } from './edit.ts';
import { isSimpler } from './measure.ts';
import type { Pass } from './pass.ts';
import { differing, sizesOf, withAtMost, withFirstClients, withOnlyRooms, withTierOfAtMost } from './sizes.ts';

/**
 * The prior probabilities that the failure needs a given part of the cluster (`partPrior`), or a value that no action
 * refers to (`valuePrior`).
 */
const partPrior = 0.3;
const valuePrior = 0.05;

/** At most this many client counts are tried, starting from the smallest. */
const maxClientCounts = 100;

export const reduceCluster: Pass = (run) => [
  ...defaultValues(run),
  unusedRooms(run),
  fewerClients(run),
  ...(needsWholeCluster(run.case) ? [] : [...fewerServers(run), ...smallerTiers(run)]),
];

/** The block of a finding names each setting that remains, so this pass comes before those that may use up the time. */
export const resetSettings: Pass = (run) =>
  defaultValues(run).filter(({ parts }) => parts.some(({ name }) => name.startsWith('settings.')));

/** A size of the case stays if the system's is larger. */
function defaultValues({ system, case: given }: FailingRun): readonly Proposal[] {
  return resetsOf(given)
    .filter(({ edit }) => isSimpler(system, edit(given), given))
    .map(({ name, edit }) => propose({ name, weight: 1, prior: valuePrior }, edit));
}

/** Removes the rooms that neither an operation nor the finding names. One room always stays. */
function unusedRooms({ system, case: given, violation }: FailingRun): Proposal {
  const rooms = sizesOf(system, given).rooms.map(({ name }) => name);
  const ofOperations = recordedOperationsOf(given).map(({ operation }) => 'room' in operation && operation.room);
  const used = new Set([violation.room, ...ofOperations]);
  const unused = rooms.filter((name) => !used.has(name));
  const removable = unused.length === rooms.length ? unused.slice(1) : unused;
  return {
    parts: removable.map((name) => ({ name: `room ${name}`, weight: 1, prior: valuePrior })),
    editOf: (chosen) => withOnlyRooms(system, ({ name }) => !chosen.has(`room ${name}`)),
  };
}

/** Removes clients after the last one with an operation. */
function fewerClients({ system, case: given, details }: FailingRun): Proposal {
  const { clients } = sizesOf(system, given);
  const nodes = nodesOf(details).filter(({ isFreshClient }) => !isFreshClient);
  const names = nodes.flatMap(({ name, role }) => (role === 'client' ? name : []));
  const active = new Set(given.operations.map(({ node }) => node));
  const lastActive = names.findLastIndex((name) => active.has(name)) + 1;
  const hasPeers = nodes.some(({ isPeer }) => isPeer);
  const fewest = hasPeers && needsWholeCluster(given) ? clients : Math.max(1, lastActive);
  const parts = Array.from({ length: Math.min(clients - fewest, maxClientCounts) }, (_, more) => ({
    name: `${fewest + more} clients`,
    weight: 1,
    prior: partPrior / (more + 1) ** 2,
  }));
  return {
    parts,
    editOf: (chosen) => withFirstClients(system, fewest + parts.findIndex(({ name }) => chosen.has(name))),
  };
}

/**
 * A fixed number in `model.faulty` forbids a smaller cluster: a system that survives two faulty nodes of five need not
 * survive two of three. In contrast, `minority` scales with the cluster.
 */
function needsWholeCluster({ model }: Case): boolean {
  return typeof model.faulty === 'number' && model.faulty > 0;
}

const serverCounts = [
  ['replicas', 1],
  ['replicas', 3],
  ['replicas', 5],
  ['gateways', 1],
  ['gateways', 2],
  ['shards', 1],
] as const;

function fewerServers({ system, case: given }: FailingRun): readonly Proposal[] {
  const sizes = sizesOf(system, given);
  return serverCounts
    .filter(([key, count]) => count < sizes[key] && system.code.topologyOptions?.includes(key) !== false)
    .map(([key, count]) => proposeCount(count, key, withAtMost(system, key, count)));
}

const tierCounts = [1, 2, 3];

function smallerTiers({ system, case: given }: FailingRun): readonly Proposal[] {
  return Object.entries(sizesOf(system, given).tiers).flatMap(([tier, current]) =>
    tierCounts
      .filter((count) => count < current)
      .map((count) => proposeCount(count, `of ${tier}`, withTierOfAtMost(system, tier, count))),
  );
}

function proposeCount(count: number, what: string, edit: Edit): Proposal {
  return propose({ name: `${count} ${what}`, weight: 1, prior: partPrior / count }, edit);
}

const seedsPerCluster = 20;
const broadcastsPerClient = 4;

/** Yields increasingly large subsets of a huge cluster, each with several seeds. */
export function* smallClusters(system: System, huge: Case): Generator<Case> {
  // Recorded operations name their clients, so they fit no smaller cluster.
  if (needsWholeCluster(huge) || recordedOperationsOf(huge).length > 0) return;
  for (let clients = 1; clients <= sizesOf(system, huge).clients / 2; clients += Math.ceil(clients / 2)) {
    const small = scaledDown(system, huge, clients);
    for (let seed = 1; seed <= seedsPerCluster; seed++) yield { ...small, seed: String(seed), pins: [] };
  }
}

/**
 * Sends fewer broadcasts over the same time. The protocol's window and log sizes are scaled down in proportion. A setting
 * that the scenario states stays, because the case would hide the user's later change of it.
 */
function scaledDown(system: System, huge: Case, clients: number): Case {
  const { scenario, code } = system;
  const { workload } = huge;
  const fraction = Math.min(1, (clients * broadcastsPerClient) / workload.broadcasts);
  const scaled = (count: number) => Math.ceil(count * fraction);
  const { settings } = topologyOf(scenarioOfRun({ system, case: huge }), code);
  const sizes = Object.entries(code.settings ?? {})
    .filter(([name, setting]) => !setting.isDuration && !(name in scenario.settings))
    .map(([name, setting]) => [name, Math.max(setting.min, scaled(settings[name] ?? setting.default))]);
  const edits = [
    withOnlyRooms(system, (_, index) => index < clients),
    withFirstClients(system, clients),
    // Clients need a second gateway to reconnect to.
    withAtMost(system, 'gateways', Math.max(2, clients)),
    ...Object.entries(code.tiers ?? {}).map(([tier, { count }]) =>
      withTierOfAtMost(system, tier, Math.max(count, clients)),
    ),
  ];
  return {
    ...edits.reduce((edited, edit) => edit(edited), huge),
    settings: differing({ ...huge.settings, ...Object.fromEntries(sizes) }, topologyOf(scenario, code).settings),
    workload: {
      ...workload,
      broadcasts: scaled(workload.broadcasts),
      reads: scaled(workload.reads),
      membership: scaled(workload.membership),
      everyUs: { min: Math.round(workload.everyUs.min / fraction), max: Math.round(workload.everyUs.max / fraction) },
    },
  };
}
