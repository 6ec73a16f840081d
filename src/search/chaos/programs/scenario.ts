/**
 * Generates a random scenario for programs: a series of episodes, each one outage with the messages around it. The
 * seed's number decides the fault classes, the size, and the swarm configuration. Times are scaled to a profile that a
 * short run has measured.
 */
import { clientName, type FaultClass, formatDuration, type Scenario } from '../../../scenario/index.ts';
import { latencyDistribution } from '../../../simulator/index.ts';
import type { SeedClasses } from '../classes.ts';
import { duration, type RandomStream, type ScenarioFragment } from '../random-stream.ts';
import { Episodes, type Sender } from './episodes.ts';
import { drawOutageKinds, nodesHitBy, type OutageKind } from './outages.ts';
import type { ProgramProfile } from './profile.ts';
import { drawSwarmConfig, type SwarmConfig } from './swarm.ts';

export interface ProgramInput {
  readonly scenario: Scenario;
  /** The scenario file as data. */
  readonly data: ScenarioFragment;
  readonly profile: ProgramProfile;
}

const secondUs = 1_000_000;

/** Unless the scenario states `workload.size`. Common frameworks accept 100 KiB. */
const defaultSizeBytes = { min: 0, max: 100_000 };

/**
 * The first two rounds of each cycle have few episodes, so a search that starts at a later cycle also begins with small
 * runs.
 */
const roundsPerCycle = 100;

/** Limits the CPU cost of idle time and long outages: about this many simulator events per episode. */
const idleEventsPerEpisode = 800;

/**
 * The sections to add to the scenario file. `seedsBefore` counts earlier seeds of the same class; if this seed mixes
 * classes, earlier seeds that do too.
 */
export function drawProgramRun(
  random: RandomStream,
  input: ProgramInput,
  { classes, round, seedsBefore }: SeedClasses,
): ScenarioFragment {
  const { scenario, profile, data } = input;
  const swarm = drawSwarmConfig(random.fork('swarm'), seedsBefore, classes.length > 0);
  const episodeCount = [3, 5][round % roundsPerCycle] ?? random.fork('size').logUniform(4, 12);
  const { network, roundTripUs } = drawNetwork(random.fork('network'), input, classes, swarm);
  const rooms = roomsOf(input, swarm);
  const connectedUs = secondUs + 20 * roundTripUs;
  // The other half is for the recovery.
  const endUs = Math.floor(scenario.limits.virtualUs / 2);
  const joiner = swarm.has('late-joiner') && 2 * connectedUs < endUs ? lateJoinerOf(input, rooms) : undefined;
  const senders = sendersOf(input, rooms).filter(({ client }) => client !== joiner);
  const kinds = classes
    .map((name) => drawOutageKinds(random.fork(name), name, seedsBefore, profile))
    .filter((kindsOfClass) => kindsOfClass.length > 0);
  const sizeBytes = isStated(data, 'workload', 'size') ? scenario.workload.sizeBytes : defaultSizeBytes;
  const startUs = joiner === undefined ? connectedUs : 2 * connectedUs;
  const affordableUs = episodeCount * Math.max(3 * secondUs, idleEventsPerEpisode * profile.idleEventGapUs);
  const lastStartUs = startUs + Math.min(affordableUs, Math.floor(scenario.limits.virtualUs / 3));
  const canDisconnect = classes.includes('disconnects');
  const options = { profile, swarm, kinds, senders, sizeBytes, roundTripUs, startUs, lastStartUs, endUs };
  const episodes = new Episodes(random.fork('episodes'), { ...options, canDisconnect, limits: scenario.limits });
  if (swarm.has('late-joiner') && joiner === undefined && canDisconnect) episodes.addInitialDisconnect();
  episodes.addAll(episodeCount);
  const restart = kinds.flat().findLast(({ restarts, hits }) => restarts && hits === 'server');
  const restarted = restart ? drawRestartedAtEnd(random.fork('restart'), restart, input, seedsBefore) : [];
  if (restart && restarted.length > 0) episodes.addFinalRestart(restart, restarted);
  else if (canDisconnect && classes.includes('network')) episodes.addFinalReconnect();
  const durationUs = Math.min(episodes.nowUs, endUs);
  const membership = [
    { at: formatDuration(connectedUs), client: joiner, leave: rooms[0]?.name },
    {
      at: duration(random.fork('join').integer(Math.min(startUs, durationUs), durationUs)),
      client: joiner,
      join: rooms[0]?.name,
    },
  ];
  return {
    summary: `Faults: ${classes.join(', ') || 'none'}. Swarm configuration: ${[...swarm].join(', ')}.`,
    topology: { rooms: rooms.length },
    network,
    disk: drawDisk(random.fork('disk'), profile, classes, swarm),
    'event-order': 'random',
    workload: workloadOf(data, swarm, senders.length > 0, durationUs),
    operations: [...(joiner === undefined ? [] : membership), ...episodes.operations],
    // `at-least: 0` allows that a generated fault never happens: it may find no target or no event.
    faults: episodes.faults.map((rule) => ({ ...rule, 'at-least': 0 })),
  };
}

/**
 * The servers that restart after the last message. A restart of all of them tests persistence, but it also repairs
 * every connection between them. So every second seed of a class restarts only the backends, such as a database.
 */
function drawRestartedAtEnd(
  random: RandomStream,
  kind: OutageKind,
  { scenario, profile }: ProgramInput,
  seedsBefore: number,
) {
  const servers = nodesHitBy(kind, profile).filter(({ isQueueWorker }) => !isQueueWorker);
  const backends = servers.filter(({ isBackend }) => isBackend);
  if (seedsBefore % 2 === 0 && backends.length > 0 && backends.length < servers.length) return backends;
  // A persisted job queue (`to: one`) needs this restart, because no other is sure to happen while jobs wait.
  const { persisted, to } = scenario.guarantees;
  return persisted && (to === 'one' || random.chance(60)) ? servers : [];
}

function isStated(data: ScenarioFragment, section: string, key: string): boolean {
  return key in ((data[section] ?? {}) as ScenarioFragment);
}

type Rooms = Scenario['topology']['rooms'];

/** Unless the scenario states its rooms, one is enough. Further ones must have worked in the profiling run. */
function roomsOf({ scenario, profile, data }: ProgramInput, swarm: SwarmConfig): Rooms {
  const { rooms } = scenario.topology;
  const usesAll = swarm.has('rooms') && rooms.every(({ name }) => profile.rooms.has(name));
  const namesRooms = scenario.operations.some(({ operation }) => 'room' in operation);
  return usesAll || namesRooms || isStated(data, 'topology', 'rooms') ? rooms : rooms.slice(0, 1);
}

/** If no client handles `broadcast`, all are senders, and the run reports the mistake. */
function sendersOf({ scenario, profile }: ProgramInput, rooms: Rooms): readonly Sender[] {
  const { senders } = scenario.workload;
  const broadcasters = profile.nodes.filter((node) => node.handledRequests.has('broadcast')).map(({ name }) => name);
  const nameOf = (client: number) => clientName(client, scenario.programs);
  const canSend = (client: number) =>
    typeof senders === 'string'
      ? broadcasters.length === 0 || broadcasters.includes(nameOf(client))
      : senders.includes(client);
  return rooms.flatMap(({ name, members }) => members.filter(canSend).map((n) => ({ client: nameOf(n), room: name })));
}

/** The last member of the first room, if it can leave and join. */
function lateJoinerOf({ scenario, profile }: ProgramInput, [room]: Rooms): string | undefined {
  const node = profile.nodes.find(({ name }) => name === clientName(room?.members.at(-1) ?? 0, scenario.programs));
  return node?.handledRequests.has('join') && node.handledRequests.has('leave') && room!.members.length > 1
    ? node.name
    : undefined;
}

/** Adds random messages only if the episodes send none (no sender, or `operations: []`) and no rate is stated. */
function workloadOf(
  data: ScenarioFragment,
  swarm: SwarmConfig,
  hasSenders: boolean,
  durationUs: number,
): ScenarioFragment {
  const hasOperations = hasSenders && (data.operations as readonly unknown[] | undefined)?.length !== 0;
  const hasStatedRate = isStated(data, 'workload', 'broadcasts') || isStated(data, 'workload', 'every');
  const broadcasts = hasOperations ? 0 : 30;
  return {
    ...(!hasStatedRate && { broadcasts }),
    ...(!hasStatedRate && broadcasts > 0 && { every: `0s..${duration((2 * durationUs) / broadcasts)}` }),
    ...(swarm.has('unicode') && { alphabet: 'unicode' }),
    // A service may refuse messages during any outage.
    refused: '100%',
  };
}

/** The latency within a city: between the presets `zone` and `wan`. */
const metro = { p50: '5ms', p90: '15ms', p99: '40ms', max: '100ms' };

function drawNetwork(
  random: RandomStream,
  { scenario, data }: ProgramInput,
  classes: readonly FaultClass[],
  swarm: SwarmConfig,
) {
  const slowUs = random.oneOf([5_000, 40_000]);
  const isSlow = swarm.has('slow-links') && !isStated(data, 'network', 'latency');
  const stated = scenario.network.regions.length > 0 ? 'wan' : scenario.network['client-server'].latency;
  const oneWayUs = Math.max(isSlow ? slowUs : 0, latencyDistribution(stated).medianUs);
  const isFlaky = classes.includes('network') && random.chance(60);
  const network = {
    ...(isSlow && { latency: slowUs === 5_000 ? metro : { 'client-server': 'wan' } }),
    ...(isFlaky && random.chance(70) && { loss: random.percentFromPpm(3_000, 50_000) }),
    ...(isFlaky && random.chance(30) && { duplicate: random.percentFromPpm(3_000, 200_000) }),
    ...(isFlaky && random.chance(50) && { reorder: random.percentFromPpm(10_000, 300_000) }),
  };
  return { network, roundTripUs: Math.max(100, 2 * oneWayUs) };
}

/**
 * A database that restarts at each error, such as Postgres, needs dozens of syncs to recover. Without a limit it would
 * crash until the faults are healed, which takes minutes of real time and tests nothing.
 */
const maxDiskErrors = 30;

/** Sectors never tear: real disks write 512 bytes atomically, and Postgres, etcd and SQLite rely on that. */
function drawDisk(
  random: RandomStream,
  { nodes }: ProgramProfile,
  classes: readonly FaultClass[],
  swarm: SwarmConfig,
): ScenarioFragment {
  const canFail = classes.includes('disk-errors') && nodes.some(({ usesDisk, isReliable }) => usesDisk && !isReliable);
  // Only a power loss shows whether a program has ignored a failed sync.
  const hasPowerLoss = classes.includes('power-loss') || classes.includes('posix-power-loss');
  const failing = random.weighted([
    [hasPowerLoss ? 12 : 1, 'fail-sync'],
    [1, 'fail-write'],
    [1, 'fail-read'],
  ]);
  const hasErrors = canFail && random.chance(hasPowerLoss ? 100 : 70);
  return {
    ...(swarm.has('slow-disks') && { latency: 'hdd' }),
    ...(hasErrors && { [failing]: random.percentFromPpm(40_000, 200_000), 'max-errors': maxDiskErrors }),
  };
}
