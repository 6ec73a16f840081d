/**
 * The large worlds: each makes one or two sizes large, and keeps the others small. They take the servers and the timing of a
 * small world, and the protocol's own settings, whose defaults are the limits that its users will meet.
 */
import { itemAt } from '../../../base/lists.ts';
import type { RoomSpec } from '../../../contract/index.ts';
import { SetupError } from '../../../run/index.ts';
import { type Case, classesOf, rolePairs, type Scenario } from '../../../scenario/index.ts';
import { numberedRooms, type RoomInput } from '../../../scenario/topology.ts';
import { fraction } from '../../../scenario/values/units.ts';
import { RandomStream } from '../../../simulator/random/index.ts';
import { type Drawn, roundedUs, withDrawn } from '../drawn.ts';
import { type ChaosInput, isEmptied, scenarioIfFitting } from '../input.ts';
import { isAllowed } from '../model.ts';
import type { Script, Sender } from '../script.ts';
import { withTest } from '../script-phases.ts';
import { largeScriptOf } from './large-script.ts';
import {
  countIn,
  describeRung,
  keysAgainst,
  type LargeSeed,
  type LargeSize,
  type Rung,
  seedOfRung,
} from './large-sizes.ts';
import { smallCluster } from './small-worlds.ts';
import { timeLimitsOf } from './world.ts';

/** The scenario states a size that the rung would change, or the protocol refuses its topology. */
export class EndOfLadder extends SetupError {
  /** One of the `keys` of the scenario is the cause. */
  constructor(rung: Rung, keys: readonly string[]) {
    super(`${keys.map((key) => `\`${key}\``).join(' or ')} does not allow ${describeRung(rung)}`, ['seed']);
  }
}

/** If the scenario states these keys, a large world keeps them. */
const topologyKeys = ['topology.clients', 'topology.members', 'topology.rooms', 'workload.senders'];

/** The clients of a burst: all in one room, in rooms of a few, or only the few of a small world. */
const burstShapes = ['one room', 'small rooms', 'few senders'] as const;

/** Unless the scenario states a size, a service may refuse messages above those of the small worlds. */
const maxUsualBytes = 500;

/**
 * Draws the large world of a seed. With another `rung`, it has the same faults at other counts.
 *
 * @throws EndOfLadder if there is no such world.
 */
export function largeWorld(input: ChaosInput, seed: LargeSeed, rung = seed.rung): Case {
  const { statedKeys } = input;
  const exceeded = rung.flatMap((each) => keysAgainst(each, input));
  if (exceeded.length > 0) throw new EndOfLadder(rung, exceeded.slice(0, 1));
  // The costs of two rungs predict that of the next, so all rungs of a ladder have the same cluster and shape.
  const ofLadder = RandomStream.ofSeed(seed.ladderSeed).fork('ladder');
  const random = RandomStream.ofSeed(seedOfRung(seed.ladderSeed, seed.rung));
  const { case: cluster, profile } = smallCluster(ofLadder, input);
  // Two clients go on sending while two are away. Only one peer goes away, because the others need their majority.
  const { clients } = profile.scenario.topology;
  const talkerCount = profile.nodes.some(({ isPeer }) => isPeer) ? Math.min(3, clients) : 4;
  const fewest = Math.max(talkerCount, clients);
  // The ladders of one size take the shapes in turn.
  const turn = Math.floor(Number(seed.ladderSeed) / 60);
  const shapes = rung.length === 1 ? burstShapes : burstShapes.filter((each) => each !== 'small rooms');
  const shape = itemAt(shapes, turn % shapes.length);
  const sized = withDrawn(input, cluster, { topology: topologyOf(rung, shape, fewest, input) });
  const scenario = scenarioIfFitting(input, sized);
  const senders = scenario && sendersOf(rung, shape, talkerCount, scenario);
  if (senders === undefined) {
    const stated = topologyKeys.filter((key) => statedKeys.has(key));
    throw new EndOfLadder(rung, scenario === undefined || stated.length === 0 ? [...stated, 'protocol'] : stated);
  }
  const { workload, model, limits } = input.scenario;
  const allows = (fault: string) => seed.hasFaults && isAllowed(fault, model, classesOf(input.scenario));
  const script = largeScriptOf({
    ...senders,
    random: random.fork('script'),
    rung,
    profile,
    hasMoreMessages: turn % 2 === 0,
    statedGapUs: statedKeys.has('workload.every') ? (workload.everyUs.min + workload.everyUs.max) / 2 : undefined,
    sizeBytes: statedKeys.has('workload.size') ? workload.sizeBytes : { min: 0, max: Number.POSITIVE_INFINITY },
    allows: (fault) => allows(fault) && !isEmptied(input, 'faults'),
  });
  const hasTooLittleTime = statedKeys.has('limits.virtual') && script.endUs > limits.virtualUs / 4;
  if (hasTooLittleTime) throw new EndOfLadder(rung, ['limits.virtual']);
  const timeLimits = timeLimitsOf(profile, script.endUs);
  const drawn = withDrawn(input, sized, {
    link: drawLink(random.fork('link'), rung, allows),
    workload: {
      broadcasts: 0,
      rejectedPpm: fraction.max,
      ...(!statedKeys.has('workload.size') && { maxGuaranteedBytes: maxUsualBytes }),
    },
    ...timeLimits,
  });
  const deadlineUs = roundedUs(timeLimits.heal.withinUs + messageCountOf(script) * profile.failoverUs);
  const name = `large-${rung.map(({ size }) => size).join('-and-')}`;
  return withTest(withoutLimitsOfLoad(drawn, deadlineUs, input.scenario), { name, script });
}

type BurstShape = (typeof burstShapes)[number];

function topologyOf(rung: Rung, shape: BurstShape, fewest: number, input: ChaosInput): Case['topology'] {
  const { statedKeys } = input;
  const roomCount = countIn(rung, 'rooms');
  const hasManySenders = shape !== 'few senders' && !statedKeys.has('topology.clients');
  const clientCount = countIn(rung, 'members') ?? (hasManySenders ? countIn(rung, 'senders') : undefined);
  const ofRooms = roomCount === undefined ? {} : { rooms: numberedRooms(roomCount) };
  if (clientCount === undefined) return { clients: fewest, ...ofRooms };
  const clients = Math.max(fewest, clientCount);
  const isSplit =
    shape === 'small rooms' && countIn(rung, 'members') === undefined && !statedKeys.has('topology.members');
  return isSplit ? { clients, rooms: smallRooms(clients, fewest) } : { clients, ...ofRooms };
}

/** Each client is in one room. The last room also takes the clients that are left over. */
function smallRooms(clients: number, membersPerRoom: number): readonly RoomInput[] {
  const rooms = numberedRooms(Math.floor(clients / membersPerRoom));
  return rooms.map(({ name }, nth) => {
    const before = nth * membersPerRoom;
    const length = nth === rooms.length - 1 ? clients - before : membersPerRoom;
    return { name, members: Array.from({ length }, (_, index) => `c${before + index + 1}`) };
  });
}

/** Undefined if nobody may send, or the scenario keeps the topology from the size of the rung. */
function sendersOf(rung: Rung, shape: BurstShape, talkerCount: number, { topology, workload }: Scenario) {
  const stated = typeof workload.senders === 'string' ? undefined : new Set(workload.senders);
  const sendersIn = ({ name, members }: RoomSpec): readonly Sender[] =>
    members.filter((client) => stated?.has(client) ?? true).map((client) => ({ client: `c${client}`, room: name }));
  const { rooms } = topology;
  const largest = rooms.reduce((one, other) => (other.members.length > one.members.length ? other : one));
  const all = sendersIn(largest);
  const talkers = all.filter((_, index) => index < talkerCount - 1 || index === all.length - 1);
  const has = (size: LargeSize, count: number) => (countIn(rung, size) ?? count) === count;
  if (talkers.length === 0 || !has('members', largest.members.length) || !has('rooms', rooms.length)) return undefined;
  const ofAllRooms = new Map(rooms.flatMap(sendersIn).map((sender) => [sender.client, sender]));
  return {
    talkers,
    roomSenders: countIn(rung, 'rooms') === undefined ? [] : rooms.flatMap((room) => sendersIn(room).slice(0, 1)),
    burstSenders: shape === 'few senders' ? talkers.slice(0, 2) : [...ofAllRooms.values()],
  };
}

/** In a large room, some member meets each fault of a packet. */
function drawLink(random: RandomStream, rung: Rung, allows: (fault: string) => boolean): NonNullable<Drawn['link']> {
  if (!random.chance(countIn(rung, 'members') === undefined ? 40 : 85)) return {};
  return {
    ...(allows('drop') && { lossPpm: random.oneOf([10_000, 30_000]) }),
    ...(allows('reorder') && { reorderPpm: 100_000 }),
    ...(allows('duplicate') && random.chance(50) && { duplicatePpm: 30_000 }),
  };
}

function messageCountOf({ operations }: Script): number {
  return operations.reduce((sum, operation) => sum + ('count' in operation ? operation.count : 0), 0);
}

/** Capacities, bandwidths and deadlines hold for the load that the scenario states. */
function withoutLimitsOfLoad(given: Case, deadlineUs: number, { topology }: Scenario): Case {
  const network = { ...given.network };
  for (const pair of rolePairs) network[pair] = { ...network[pair], bandwidth: undefined };
  return {
    ...given,
    topology: { ...given.topology, ...(topology.capacity && { capacity: {} }) },
    network,
    deadlines: { responseUs: deadlineUs, deliveryUs: deadlineUs },
  };
}
