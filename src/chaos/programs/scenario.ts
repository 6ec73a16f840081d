/**
 * Generates a random scenario for programs: a series of episodes, each one outage with the messages around it. The
 * seed's number decides the fault classes, the size, and the swarm configuration. Times are scaled to a profile that a
 * short run has measured.
 */
import { itemAt } from '../../base/lists.ts';
import { clientName, type FaultClass, type Scenario } from '../../scenario/index.ts';
import { latencyDistribution } from '../../simulator/index.ts';
import { type SeedClasses, singleClassSeeds } from '../classes.ts';
import { type ChaosInput, isStated } from '../input.ts';
import { drawOutageKinds, metro } from '../outages.ts';
import { duration, type RandomStream, type ScenarioFragment } from '../random-stream.ts';
import { Episodes, type Extreme } from './episodes.ts';
import { nodesHitBy, type ProgramProfile } from './profile.ts';
import { drawSwarmConfig, type SwarmConfig } from './swarm.ts';
import type { Sender } from './traffic.ts';

interface ProgramInput extends ChaosInput {
  readonly profile: ProgramProfile;
}

/** Unless the scenario states `workload.size`. */
const defaultSizeBytes = { min: 0, max: 4_000_000 };

/** Each cycle begins with small runs and small extremes, so that a search can start at any cycle. */
const roundsPerCycle = 100;

/** The cost of a run's episodes in simulator events, and their number: for the first seed of each class, and later. */
const small = { events: 1_500, count: 3 };
const ordinary = { events: 3_500, count: 20 };

/** Every third round, a seed of each class ends with one of these: from round 2 on, and for harsh classes from 3. */
const extremes: readonly Extreme[] = ['count', 'size', 'time'];

/** The cost of the first extreme episodes. It grows with the square root of their number. */
const extremeEvents = 12_000;

/** Unless the scenario states `limits.virtual`. */
const defaultEndUs = 40 * 86_400_000_000;

/** The sections to add to the scenario file. */
export function drawProgramRun(
  random: RandomStream,
  input: ProgramInput,
  { classes, round, slot, seedsBefore }: SeedClasses,
): ScenarioFragment {
  const { scenario, profile, data } = input;
  const swarm = drawSwarmConfig(random.fork('swarm'), seedsBefore, classes.length > 0);
  const { network, roundTripUs } = drawNetwork(random.fork('network'), input, classes, swarm);
  const rooms = roomsOf(input, swarm);
  const senders = sendersOf(input, rooms);
  const kinds = classes
    .map((name) =>
      drawOutageKinds(random.fork(name), name, seedsBefore, (kind) => nodesHitBy(kind, profile).length > 0),
    )
    .filter((kindsOfClass) => kindsOfClass.length > 0);
  const { limits } = scenario;
  // The other half is for the recovery.
  const endUs = isStated(data, 'limits', 'virtual') ? Math.floor(limits.virtualUs / 2) : defaultEndUs;
  const onlyProgram = swarm.has('one-program') ? programInTurn(profile, seedsBefore) : undefined;
  const sizeBytes = isStated(data, 'workload', 'size') ? scenario.workload.sizeBytes : defaultSizeBytes;
  const members = membersOf(input, rooms);
  const options = { profile, swarm, kinds, onlyProgram, senders, members, sizeBytes, limits, roundTripUs, endUs };
  const episodes = new Episodes(random.fork('episodes'), options);
  const growth = round % roundsPerCycle;
  if (swarm.has('steady') && growth + seedsBefore > 0) episodes.addSteadyTraffic();
  episodes.addOrdinary(growth === 0 && slot < singleClassSeeds ? small : ordinary);
  // An extreme comes last, because each later restart or reconnect would pay for it again.
  if (growth % 3 === (slot <= singleClassSeeds / 2 ? 1 : 2) && slot < singleClassSeeds) {
    const turn = Math.floor(growth / 3);
    const events = Math.min(extremeEvents * Math.sqrt(turn + 1), limits.events / 10);
    episodes.addExtreme(itemAt(extremes, (slot + turn) % extremes.length), Math.floor(events));
  }
  // Later traffic shows the damage of a fault, but it also hides a lost wake-up.
  if (kinds.length === 0 || !swarm.has('busy-recovery')) episodes.addMessages();
  const restart = kinds.flat().findLast(({ restarts, hits }) => restarts && hits === 'server');
  if (restart && (onlyProgram || random.fork('restart').chance(60))) episodes.addFinalRestart(restart);
  const durationUs = Math.min(episodes.nowUs, endUs);
  return {
    summary: `Faults: ${classes.join(', ') || 'none'}. Swarm configuration: ${[...swarm].join(', ')}.`,
    topology: { rooms: rooms.length },
    network,
    disk: drawDisk(random.fork('disk'), profile, classes, swarm),
    'event-order': 'random',
    workload: workloadOf(data, swarm, senders.length > 0, durationUs),
    limits: { virtual: duration(2 * durationUs + limits.virtualUs) },
    operations: episodes.operations,
    // `at-least: 0` allows that a generated fault never happens: it may find no target or no event.
    faults: episodes.faults.map((rule) => ({ ...rule, 'at-least': 0 })),
  };
}

/** Backends come first: only their restart tests the reconnects between servers. */
function programInTurn(profile: ProgramProfile, seedsBefore: number): string | undefined {
  const servers = nodesHitBy({ hits: 'server' }, profile);
  const programs = [...new Set([...servers.filter(({ isBackend }) => isBackend), ...servers].map((n) => n.program))];
  return programs[Math.floor(seedsBefore / 4) % programs.length];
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

/** The members that listen for `leave` and `join`, and leave somebody behind. */
function membersOf({ scenario, profile }: ProgramInput, rooms: Rooms): readonly Sender[] {
  const able = profile.nodes.filter(
    ({ handledRequests }) => handledRequests.has('join') && handledRequests.has('leave'),
  );
  return rooms
    .filter(({ members }) => members.length > 1)
    .flatMap(({ name, members }) => members.map((n) => ({ client: clientName(n, scenario.programs), room: name })))
    .filter(({ client }) => able.some(({ name }) => name === client));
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
    ...(swarm.has('hostile-texts') && { alphabet: 'multiline' }),
    // A service may refuse messages during any outage.
    refused: '100%',
  };
}

function drawNetwork(
  random: RandomStream,
  { scenario, data }: ProgramInput,
  classes: readonly FaultClass[],
  swarm: SwarmConfig,
) {
  const latency = random.oneOf([metro, 'wan', 'wan', { 'client-server': 'wan' }]);
  const slowUs = latency === metro ? 5_000 : 40_000;
  const isSlow = swarm.has('slow-links') && !isStated(data, 'network', 'latency');
  const stated = scenario.network.regions.length > 0 ? 'wan' : scenario.network['client-server'].latency;
  const oneWayUs = Math.max(isSlow ? slowUs : 0, latencyDistribution(stated).medianUs);
  const isFlaky = classes.includes('network') && swarm.has('flaky');
  const network = {
    ...(isSlow && { latency }),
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
