/**
 * Smaller versions of a scenario: fewer broadcasts, smaller size limits of the protocol (send windows, logs), constant
 * latencies, fewer clients, rooms and servers. Functions return undefined if the smaller scenario is invalid.
 */

import type { RoomSpec } from '../../contract/index.ts';
import {
  clientName,
  type LatencyPlan,
  type Range,
  rolePairs,
  type TopologyPlan,
  type WorkloadPlan,
} from '../../scenario/index.ts';
import { type PreparedScenario, prepareWith } from '../../scenario/loader/prepare.ts';
import { latencyDistribution } from '../../simulator/index.ts';
import { scheduleOfSeed } from '../../simulator/random/index.ts';
import type { Shrinker } from './shrinker.ts';
import type { FailingCandidate, Trials } from './trials.ts';

type Section = Readonly<Record<string, unknown>>;

/**
 * Reduces the other operations in proportion. The gap between broadcasts grows, so the workload lasts as long as
 * before.
 */
export function fewerMessages(prepared: PreparedScenario, broadcasts: number): PreparedScenario | undefined {
  const { workload } = prepared.scenario;
  const scaled = (count: number) => Math.ceil((count * broadcasts) / workload.broadcasts);
  const part: Partial<Record<keyof WorkloadPlan, number>> = {
    broadcasts,
    reads: scaled(workload.reads),
    membership: scaled(workload.membership),
  };
  const every = scaleRange(workload.everyUs, workload.broadcasts / broadcasts);
  const workloadData = (prepared.data.workload ?? {}) as Section;
  return prepareWith(prepared, { ...prepared.data, workload: { ...workloadData, ...part, every } });
}

/** Multiplies all settings but times by `fraction`, so that fewer messages fill windows and logs. */
export function smallerWindows(prepared: PreparedScenario, fraction: number): PreparedScenario | undefined {
  const { system, scenario, data } = prepared;
  const settings = Object.entries(system.settings ?? {}).flatMap(([name, { default: defaultValue, min }]) => {
    const value = scenario.settings[name] ?? defaultValue;
    const smaller = Math.max(min, Math.ceil(value * fraction));
    return isTime(name) || smaller >= value ? [] : [[name, smaller] as const];
  });
  if (settings.length === 0) return undefined;
  const settingsData = (data.settings ?? {}) as Section;
  return prepareWith(prepared, { ...data, settings: { ...settingsData, ...Object.fromEntries(settings) } });
}

/** Names of settings end with their unit. */
function isTime(setting: string): boolean {
  return /(Us|Ms|Seconds)$/.test(setting);
}

/** Constant latencies, and no lost, duplicated, corrupted or reordered packets, and no stragglers. */
export function noNetworkFaults(prepared: PreparedScenario): PreparedScenario | undefined {
  const { data, scenario } = prepared;
  const constant = (latency: LatencyPlan) => {
    const latencyText = `${latencyDistribution(latency).medianUs}us`;
    return { min: latencyText, p50: latencyText, p90: latencyText, p99: latencyText, max: latencyText };
  };
  const links = rolePairs.map((link) => [link, constant(scenario.network[link].latency)] as const);
  const packets = { loss: '0%', duplicate: '0%', reorder: '0%', straggle: '0%', corrupt: '0%' };
  return prepareWith(prepared, {
    ...data,
    'event-order': 'fifo',
    network: { ...(data.network ?? {}), ...packets, latency: Object.fromEntries(links) },
    disk: { ...(data.disk ?? {}), latency: constant(scenario.disk.latency) },
  });
}

/** Keeps the first clients, and the rooms and gateways that they need. */
export function fewerClients(prepared: PreparedScenario, clients: number): PreparedScenario | undefined {
  const { rooms, gateways } = prepared.scenario.topology;
  const topologyData = (prepared.data.topology ?? {}) as Section;
  // Clients need a second gateway to reconnect to.
  const fewerGateways = Math.max(2, clients);
  const part = {
    clients,
    ...(fewerGateways < gateways && { gateways: fewerGateways }),
    rooms: roomsData(onlyFirstClients(rooms.slice(0, clients), clients), prepared),
  };
  return prepareWith(prepared, { ...prepared.data, topology: { ...topologyData, ...part } });
}

function scaleRange({ min, max }: Range, factor: number): string {
  return `${Math.round(min * factor)}us..${Math.round(max * factor)}us`;
}

/** Up to this many events, a failure is shrunk in its own cluster. */
const smallRunEvents = 200_000;

const seedsPerSize = 20;

const broadcastsPerClient = 4;

/**
 * Looks for a failure of a large cluster in a small one. A run with 100,000 clients takes most of a minute, its
 * recorded random choices do not fit into memory, and most failures need few clients. Undefined if the cluster is
 * small, or no smaller one fails. `events` counts the events of the failing run.
 */
export function inSmallerCluster(
  prepared: PreparedScenario,
  events: number,
  trials: Trials,
): FailingCandidate | undefined {
  if (events <= smallRunEvents) return undefined;
  const { topology, workload } = prepared.scenario;
  // The search may take as many events as the failure itself.
  const untilEvents = trials.events + events;
  for (let clients = 1; clients <= topology.clients / 2; clients += Math.ceil(clients / 2)) {
    const broadcasts = Math.min(workload.broadcasts, clients * broadcastsPerClient);
    const withFewerClients = fewerClients(prepared, clients);
    const withFewerBroadcasts = withFewerClients && fewerMessages(withFewerClients, broadcasts);
    const withSmallerWindows =
      withFewerBroadcasts && smallerWindows(withFewerBroadcasts, broadcasts / workload.broadcasts);
    for (const smallerScenario of [withSmallerWindows, withFewerClients]) {
      for (let seed = 1; smallerScenario !== undefined && seed <= seedsPerSize; seed++) {
        const eventsLeft = untilEvents - trials.events;
        if (eventsLeft <= 0) return undefined;
        const failing = trials.reproduce(
          { prepared: smallerScenario, schedule: scheduleOfSeed(String(seed)) },
          eventsLeft,
        );
        if (failing !== undefined) return failing;
      }
    }
  }
  return undefined;
}

/** Removes rooms, members, clients and servers that the failure does not need. */
export function reduceTopology(shrinker: Shrinker): void {
  const used = usedBy(shrinker);
  const { rooms, clients } = topologyPlanOf(shrinker);
  const neededRooms = rooms
    .filter(({ name }) => used.rooms.has(name))
    .map(({ name, members }) => ({ name, members: members.filter((client) => used.clients.has(client)) }));
  const neededClients = Math.max(1, ...used.clients);
  if (!tryTopology(shrinker, { rooms: neededRooms, clients: neededClients })) {
    for (const { name } of rooms)
      if (!used.rooms.has(name)) tryTopology(shrinker, { rooms: withoutRoom(shrinker, name) });
    for (let fewer = neededClients; fewer < clients; fewer += Math.ceil((clients - fewer) / 2)) {
      if (tryTopology(shrinker, { clients: fewer, rooms: onlyFirstClients(topologyPlanOf(shrinker).rooms, fewer) }))
        break;
    }
    reduceMembers(shrinker, used.clients);
  }
  for (const replicas of [1, 3, 5])
    if (replicas < topologyPlanOf(shrinker).replicas && tryTopology(shrinker, { replicas })) break;
  for (const gateways of [1, 2])
    if (gateways < topologyPlanOf(shrinker).gateways && tryTopology(shrinker, { gateways })) break;
  if (topologyPlanOf(shrinker).shards > 1) tryTopology(shrinker, { shards: 1 });
}

/** Removes members without operations from all rooms: first halves, then one by one. */
function reduceMembers(shrinker: Shrinker, used: ReadonlySet<number>): void {
  const unused = [...new Set(topologyPlanOf(shrinker).rooms.flatMap(({ members }) => members))].filter(
    (client) => !used.has(client),
  );
  for (let size = Math.ceil(unused.length / 2); size >= 1; size = Math.floor(size / 2)) {
    for (let at = 0; at < unused.length; at += size) {
      const removed = new Set(unused.slice(at, at + size));
      const rooms = topologyPlanOf(shrinker).rooms.map(({ name, members }) => {
        return { name, members: members.filter((client) => !removed.has(client)) };
      });
      if (
        rooms.some(({ members }, nth) => members.length < (topologyPlanOf(shrinker).rooms[nth]?.members.length ?? 0))
      ) {
        tryTopology(shrinker, { rooms });
      }
    }
  }
}

function topologyPlanOf(shrinker: Shrinker): TopologyPlan {
  return shrinker.failing.prepared.scenario.topology;
}

/** The clients and rooms of the operations, and the violation's room. */
function usedBy({ failing: { prepared, schedule, result } }: Shrinker) {
  const numbers = clientNumbersByName(prepared);
  const clients = new Set<number>();
  const rooms = new Set<string>();
  for (const { node, operation } of schedule.operations ?? []) {
    const number = numbers.get(node);
    if (number !== undefined) clients.add(number);
    if ('room' in operation) rooms.add(operation.room);
    // An operator's command to a node may name rooms in its arguments.
    if (operation.kind === 'command') for (const value of Object.values(operation.arguments)) rooms.add(String(value));
  }
  for (const { room } of result.violations) if (room !== undefined) rooms.add(room);
  return { clients, rooms };
}

function clientNumbersByName({ scenario }: PreparedScenario): ReadonlyMap<string, number> {
  return new Map(
    Array.from({ length: scenario.topology.clients }, (_, index) => [
      clientName(index + 1, scenario.programs),
      index + 1,
    ]),
  );
}

function withoutRoom(shrinker: Shrinker, removed: string): readonly RoomSpec[] {
  return topologyPlanOf(shrinker).rooms.filter(({ name }) => name !== removed);
}

function onlyFirstClients(rooms: readonly RoomSpec[], clients: number): readonly RoomSpec[] {
  return rooms.map(({ name, members }) => ({ name, members: members.filter((client) => client <= clients) }));
}

/** Returns whether the run still fails with the changed topology. */
function tryTopology(
  shrinker: Shrinker,
  change: Partial<Pick<TopologyPlan, 'rooms' | 'clients' | 'replicas' | 'gateways' | 'shards'>>,
) {
  const { prepared, schedule } = shrinker.failing;
  const { rooms, ...counts } = change;
  const topologyData = (prepared.data.topology ?? {}) as Readonly<Record<string, unknown>>;
  const topology = { ...topologyData, ...counts, ...(rooms && { rooms: roomsData(rooms, prepared) }) };
  if (JSON.stringify(topology) === JSON.stringify(topologyData)) return false;
  const smaller: PreparedScenario | undefined = prepareWith(prepared, { ...prepared.data, topology });
  if (smaller === undefined) return false;
  const { clients } = smaller.scenario.topology;
  const numbers = clientNumbersByName(prepared);
  const exists = (node: string) => (numbers.get(node) ?? 0) <= clients;
  const operations = schedule.operations?.filter(({ node }) => exists(node));
  return shrinker.tryCandidate({ prepared: smaller, schedule: { ...schedule, ...(operations && { operations }) } });
}

/** Rooms as data of a scenario file. */
function roomsData(rooms: readonly RoomSpec[], { scenario }: PreparedScenario) {
  return Object.fromEntries(
    rooms.map(({ name, members }) => [
      name,
      { members: members.map((client) => clientName(client, scenario.programs)) },
    ]),
  );
}
