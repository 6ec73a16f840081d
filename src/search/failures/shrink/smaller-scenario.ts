/**
 * The pass that reduces the scenario, so that the file of a failure shows what matters: fewer clients, rooms and
 * servers, no unused fault rules, and default settings.
 */

import { defined } from '../../../base/assert.ts';
import type { RoomSpec } from '../../../contract/index.ts';
import { nodesOf, topologyOf } from '../../../run/index.ts';
import { ruleIdsOf } from '../../../run/nemesis/nemesis.ts';
import { type FaultId, ruleName, scheduleOfSeed } from '../../../simulator/random/index.ts';
import { type PreparedScenario, prepareWith } from '../../load/prepare.ts';
import { type Draft, type Edit, type Pass, type ScenarioData, sectionOf, withKeys, withRooms } from './edit.ts';
import type { Candidate, FailingRun } from './trials.ts';

/**
 * The prior probabilities that the failure needs a given part of the cluster (`partPrior`), or a scenario setting that
 * the schedule does not refer to (`linePrior`).
 */
const partPrior = 0.3;
const linePrior = 0.05;

/** At most this many client counts are tried, starting from the smallest. */
const maxClientCounts = 100;

export const reduceScenario: Pass = (run) => [
  ...fewerClientsAndRooms(run),
  ...fewerServers(run),
  ...smallerTiers(run),
  ...defaultKeys(run),
  ...withoutPhases(run),
  ...withoutUnusedRules(run),
  ...onExt4(run),
];

function edit(name: string, prior: number, change: (draft: Draft) => Partial<Draft>): Edit {
  return { name, weight: 1, prior, change };
}

/**
 * Proposes edits that remove the clients after the last one with an operation, and the rooms that neither an operation
 * nor the finding names. A remaining client is never removed from a room, because a client program subscribes
 * regardless of the topology.
 */
function fewerClientsAndRooms({ prepared, schedule: { operations = [] }, violation, details }: FailingRun) {
  const { rooms, clients } = prepared.scenario.topology;
  const changeRooms = (draft: Draft, change: (room: RoomSpec) => RoomSpec | []) => ({
    rooms: (draft.rooms ?? rooms).flatMap(change),
  });
  const withMembers = (draft: Draft, isKept: (client: number) => boolean) =>
    changeRooms(draft, ({ name, members }) => ({ name, members: members.filter(isKept) }));
  const nodes = nodesOf(details).filter(({ isFreshClient }) => !isFreshClient);
  const names = nodes.flatMap(({ name, role }) => (role === 'client' ? name : []));
  const active = new Set(operations.map(({ node }) => names.indexOf(node) + 1));
  const usedRooms = new Set([
    violation.room,
    ...operations.map(({ operation }) => 'room' in operation && operation.room),
  ]);
  const hasPeers = nodes.some(({ isPeer }) => isPeer);
  const fewest = hasPeers && needsWholeCluster(prepared) ? clients : Math.max(1, ...active);
  const counts = Array.from({ length: Math.min(clients - fewest, maxClientCounts) }, (_, more) => fewest + more);
  return [
    ...rooms
      .filter(({ name }) => !usedRooms.has(name))
      .map(({ name }) =>
        edit(`room ${name}`, linePrior, (draft) => changeRooms(draft, (room) => (room.name === name ? [] : room))),
      ),
    ...counts.map((count, rank) =>
      edit(`${count} clients`, partPrior / (rank + 1) ** 2, (draft) => ({
        ...withMembers(draft, (client) => client <= count),
        data: withAtMost(draft.data, 'clients', count),
      })),
    ),
  ];
}

/**
 * A fixed number in `model.faulty` forbids a smaller cluster: a system that survives two faulty nodes of five need not
 * survive two of three. In contrast, `minority` scales with the cluster.
 */
function needsWholeCluster({ scenario: { model } }: PreparedScenario): boolean {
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

function fewerServers({ prepared }: FailingRun): readonly Edit[] {
  const { scenario, system } = prepared;
  if (needsWholeCluster(prepared)) return [];
  return serverCounts
    .filter(([key, count]) => count < scenario.topology[key] && system.topologyOptions?.includes(key) !== false)
    .map(([key, count]) =>
      edit(`${count} ${key}`, partPrior / count, ({ data }) => ({ data: withAtMost(data, key, count) })),
    );
}

const tierCounts = [1, 2, 3];

function smallerTiers({ prepared }: FailingRun): readonly Edit[] {
  if (needsWholeCluster(prepared)) return [];
  return Object.entries(topologyOf(prepared.scenario, prepared.system).tiers).flatMap(([tier, current]) =>
    tierCounts
      .filter((count) => count < current)
      .map((count) =>
        edit(`${count} of ${tier}`, partPrior / count, ({ data }) => ({ data: withTierOfAtMost(data, tier, count) })),
      ),
  );
}

function withTierOfAtMost(data: ScenarioData, tier: string, count: number): ScenarioData {
  const tiers = sectionOf(sectionOf(data, 'topology'), 'tiers');
  return withKeys(data, 'topology', { tiers: { ...tiers, [tier]: Math.min(count, Number(tiers[tier] ?? count)) } });
}

function withAtMost(data: ScenarioData, key: string, count: number): ScenarioData {
  return withKeys(data, 'topology', { [key]: Math.min(count, Number(sectionOf(data, 'topology')[key] ?? count)) });
}

function without(data: ScenarioData, removed: string): ScenarioData {
  return Object.fromEntries(Object.entries(data).filter(([key]) => key !== removed));
}

function withoutKey(data: ScenarioData, section: string, key: string): ScenarioData {
  const rest = without(sectionOf(data, section), key);
  return Object.keys(rest).length === 0 ? without(data, section) : { ...data, [section]: rest };
}

/**
 * Proposes edits that reset scenario keys to their defaults. The sections `operations` and `adversary` are redundant,
 * because the schedule lists all operations and faults. They would prevent the removal of the nodes that they name.
 */
function defaultKeys({ prepared: { data } }: FailingRun): readonly Edit[] {
  return [
    ...['operations', 'adversary', 'at-least']
      .filter((section) => section in data)
      .map((section) => edit(section, linePrior ** 2, (draft) => ({ data: without(draft.data, section) }))),
    ...['settings', 'network', 'disk', 'clocks'].flatMap((section) =>
      Object.keys(sectionOf(data, section)).map((key) =>
        edit(`${section}.${key}`, linePrior, (draft) => ({ data: withoutKey(draft.data, section, key) })),
      ),
    ),
  ];
}

/**
 * Removes the scenario's `phases`, because the schedule already has the resulting times and durations. The phases would
 * only prevent the removal of the nodes that they name.
 */
function withoutPhases({ prepared }: FailingRun): readonly Edit[] {
  if (prepared.scenario.phases.length === 0) return [];
  const outsidePhase = ({ phase, trips: _trips, through: _through, ...rule }: ScenarioData) =>
    phase === undefined ? rule : { ...rule, 'at-least': 0 };
  const change = ({ data: { phases: _phases, operations: _operations, ...data } }: Draft) => ({
    data: Array.isArray(data.faults) ? { ...data, faults: data.faults.map(outsidePhase) } : data,
  });
  return [edit('phases', linePrior ** 2, change)];
}

/**
 * The schedule refers to a rule by its id, and removing a rule can change the ids of the others: `crash-leader/2`
 * becomes `crash-leader`.
 */
function withoutUnusedRules({ prepared: { scenario }, schedule: { faults = [] } }: FailingRun): readonly Edit[] {
  const rules = ruleIdsOf(scenario.faults).map(ruleName);
  const isUsed = (_: unknown, rule: number) => faults.some(({ fault }) => ruleName(fault) === rules[rule]);
  if (rules.every(isUsed)) return [];
  const oldNames = rules.filter(isUsed);
  const newIds = ruleIdsOf(scenario.faults.filter(isUsed));
  const renamed = (fault: FaultId) => {
    const rule = defined(newIds[oldNames.indexOf(ruleName(fault))], 'the new id of a used rule');
    return { ...rule, nth: fault.nth };
  };
  const change = ({ data, schedule }: Draft) => ({
    data: { ...data, faults: (data.faults as readonly unknown[]).filter(isUsed) },
    schedule: {
      ...schedule,
      faults: (schedule.faults ?? []).map(({ fault, when }) => ({ fault: renamed(fault), when })),
      overrides: schedule.overrides.flatMap(({ decision, value }) => {
        if (!('fault' in decision)) return { decision, value };
        const isOfUsedRule = oldNames.includes(ruleName(decision.fault));
        return isOfUsedRule ? { decision: { ...decision, fault: renamed(decision.fault) }, value } : [];
      }),
    },
  });
  return [edit('unused rules', linePrior ** 2, change)];
}

/** Tries the default file system, ext4. The failure keeps `file-system: posix` only if it does not occur on ext4. */
function onExt4({ prepared: { scenario } }: FailingRun): readonly Edit[] {
  const isPosix = scenario.faults.some((rule) => rule.verb === 'power-loss' && rule['file-system'] === 'posix');
  const change = ({ data }: Draft) => ({
    data: { ...data, faults: (data.faults as readonly ScenarioData[]).map(({ 'file-system': _, ...rule }) => rule) },
  });
  return isPosix ? [edit('ext4', partPrior, change)] : [];
}

const packetFaultKeys = ['loss', 'duplicate', 'straggle', 'straggle-delay', 'corrupt'];

/** The scenario whose network injects no random faults. Its latencies stay the same. */
export function withoutPacketFaults(prepared: PreparedScenario): PreparedScenario {
  const keys = packetFaultKeys.filter((key) => key in sectionOf(prepared.data, 'network'));
  const data = keys.reduce((rest, key) => withoutKey(rest, 'network', key), prepared.data);
  return keys.length === 0 ? prepared : (prepareWith(prepared, data) ?? prepared);
}

const seedsPerCluster = 20;
const broadcastsPerClient = 4;

/**
 * Yields increasingly large subsets of a huge cluster, each with several seeds. They send fewer broadcasts over the
 * same time, and the protocol's window and log sizes are scaled down in proportion.
 */
export function* smallClusters(huge: PreparedScenario): Generator<Candidate> {
  if (needsWholeCluster(huge)) return;
  const { topology, workload, settings } = huge.scenario;
  for (let clients = 1; clients <= topology.clients / 2; clients += Math.ceil(clients / 2)) {
    const fraction = Math.min(1, (clients * broadcastsPerClient) / workload.broadcasts);
    const scaled = (count: number) => Math.ceil(count * fraction);
    const rooms = topology.rooms
      .slice(0, clients)
      .map(({ name, members }) => ({ name, members: members.filter((client) => client <= clients) }));
    const sizes = Object.entries(huge.system.settings ?? {})
      .filter(([, setting]) => !setting.isDuration)
      .map(([name, setting]) => [name, Math.max(setting.min, scaled(settings[name] ?? setting.default))]);
    let data = withKeys(withRooms(huge.data, rooms, huge), 'topology', { clients });
    // Clients need a second gateway to reconnect to.
    if (topology.gateways > Math.max(2, clients)) data = withAtMost(data, 'gateways', Math.max(2, clients));
    for (const [tier, { count }] of Object.entries(huge.system.tiers ?? {}))
      if (tier in topology.tiers) data = withTierOfAtMost(data, tier, Math.max(count, clients));
    if (sizes.length > 0) data = withKeys(data, 'settings', Object.fromEntries(sizes));
    data = withKeys(data, 'workload', {
      broadcasts: scaled(workload.broadcasts),
      reads: scaled(workload.reads),
      membership: scaled(workload.membership),
      every: `${Math.round(workload.everyUs.min / fraction)}us..${Math.round(workload.everyUs.max / fraction)}us`,
    });
    const prepared = prepareWith(huge, data);
    for (let seed = 1; prepared !== undefined && seed <= seedsPerCluster; seed++)
      yield { prepared, schedule: scheduleOfSeed(String(seed)) };
  }
}
