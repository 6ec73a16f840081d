/**
 * The script of a large world. All sizes have the same phases, and differ only in their traffic:
 *
 * 1. A first message reaches all members.
 * 2. Up to two clients each send a message, and go away before the answer. A replica may go away too.
 * 3. The traffic of each large size passes, perhaps with a short fault in the middle of the first.
 * 4. The early client returns, and catches up while the servers still have the traffic in memory.
 * 5. The servers may restart.
 * 6. The late client and the replica return, and more messages follow.
 *
 * With a next version, the nodes are upgraded after step 1 or after step 3.
 *
 * No draw depends on the rung's counts, so that the shrinker can bisect the counts of the same script.
 */
import { groupBy, itemAt, lastOf } from '../../../base/lists.ts';
import { groupOf } from '../../../contract/groups.ts';
import type { PartialAction } from '../../../scenario/faults/action.ts';
import { failureGroupOf } from '../../../scenario/faults/faulty-nodes.ts';
import type { PhaseEnd } from '../../../scenario/index.ts';
import { cuts } from '../../../scenario/values/targets.ts';
import type { RandomStream } from '../../../simulator/random/index.ts';
import { AllowedFailures } from '../model.ts';
import type { Sender } from '../script.ts';
import { Script } from '../script.ts';
import type { LargeSize, Rung } from './large-sizes.ts';
import type { ProtocolProfile } from './profile.ts';

export interface LargeScriptOptions {
  readonly random: RandomStream;
  readonly rung: Rung;
  /** Of the small cluster, whose nodes the large one has too. */
  readonly profile: ProtocolProfile;
  /** Up to four members of the largest room. Two of them stay and send, so only four have an early client. */
  readonly talkers: readonly Sender[];
  /** One for each room, if the rooms are a large size. */
  readonly roomSenders: readonly Sender[];
  /** They share the messages of a burst. */
  readonly burstSenders: readonly Sender[];
  /** Whether the worlds of `rooms` and `bytes` send in each room, or fill a log. That multiplies their cost. */
  readonly hasMoreMessages: boolean;
  /** The time between two messages, if the scenario states it. */
  readonly statedGapUs: number | undefined;
  readonly sizeBytes: ProtocolProfile['scenario']['workload']['sizeBytes'];
  /** Whether the model and the scenario allow a fault. */
  allows(fault: string): boolean;
}

/** How often a client is away, in percent. */
const absencePercent: Readonly<Record<LargeSize, number>> = {
  members: 40,
  missed: 100,
  rooms: 70,
  senders: 30,
  bytes: 60,
  seconds: 90,
};

/** A phase stops waiting after this many failover times without progress, because a protocol may need the absent node. */
const patienceFailovers = 4;

const sampledRooms = 6;

export function largeScriptOf(options: LargeScriptOptions): Script {
  const { random, rung, profile, talkers, roomSenders, sizeBytes } = options;
  const { scenario, broadcastUs, failoverUs } = profile;
  const limits = { ...scenario.limits, sizeBytes };
  const script = new Script({ pace: 1, sizeBytes: 16, firstLoss: 'some', pages: [], model: scenario.model, limits });
  const faults = new LargeFaults(script, options);
  // The first peer usually leads, so it is seldom the one that goes away. Among many rooms, it has to send.
  const late = random.chance(20) && roomSenders.length === 0 ? itemAt(talkers, 0) : lastOf(talkers);
  const isAway = talkers.length > 1 && random.chance(Math.max(...rung.map(({ size }) => absencePercent[size])));
  const early = isAway && talkers.length > 3 ? itemAt(talkers, 2) : undefined;
  const senders = isAway ? talkers.filter((talker) => talker !== late && talker !== early) : talkers;
  const inRooms = roomSenders.length > 0 ? sampleOf(roomSenders) : [];
  // Any other traffic also reaches all members.
  const loads = rung.filter(({ size }) => size !== 'members' || rung.length === 1);
  script.send([itemAt(senders, 0), ...inRooms]);
  script.until('delivered');
  const upgradesFirst = random.fork('upgrade').chance(70);
  if (upgradesFirst) faults.upgrade();
  const leave = (sender: Sender, returns: 'early' | 'late') => {
    script.send([sender]);
    script.wait((broadcastUs * random.integer(40, 80)) / 100);
    faults.removeClient(sender.client, returns);
  };
  const comeBack = (sender: Sender, endAbsence: () => void, until: PhaseEnd) => {
    script.send([lastOf(senders)]);
    script.until('acknowledged');
    endAbsence();
    script.wait(random.oneOf([0, 1, 4]) * broadcastUs);
    script.send([sender, ...inRooms]);
    script.until(until);
  };
  const endEarlyAbsence = script.keepFrom(() => {
    if (early !== undefined) leave(early, 'early');
  });
  const endLateAbsence = script.keepFrom(() => {
    if (random.chance(35)) faults.removeReplica();
    if (isAway) leave(late, 'late');
  });
  script.until(undefined);
  const start = script.now;
  const laterMessages = early === undefined ? 1 : 3;
  const lengthsUs = loads.map(({ size, count }) =>
    traffic[size](script, senders, { ...options, count, laterMessages, random: random.fork('traffic') }),
  );
  const atUs = (Math.max(itemAt(lengthsUs, 0), 2 * broadcastUs) * random.integer(0, 100)) / 100;
  if (random.chance(50)) script.at({ ...start, atUs }, () => faults.interrupt());
  if (!upgradesFirst) faults.upgrade();
  if (early !== undefined) comeBack(early, endEarlyAbsence, 'delivered');
  if (random.chance(50)) faults.restartServers();
  comeBack(late, endLateAbsence, 'acknowledged');
  script.relax(patienceFailovers * failoverUs);
  return script;
}

/** Evenly spaced, with the first and the last. */
function sampleOf(all: readonly Sender[]): readonly Sender[] {
  const indexOf = (nth: number) => Math.round((nth * (all.length - 1)) / (sampledRooms - 1));
  return [...new Set(Array.from({ length: sampledRooms }, (_, nth) => itemAt(all, indexOf(nth))))];
}

/** Writes and closes the phases of the large traffic. Returns for how long the first one sends. */
type Traffic = (script: Script, senders: readonly Sender[], options: TrafficOptions) => number;

interface TrafficOptions extends LargeScriptOptions {
  readonly count: number;
  /** How many messages follow the traffic before the late client returns. */
  readonly laterMessages: number;
}

const traffic: Readonly<Record<LargeSize, Traffic>> = {
  members: (script, senders, options) => inTurn(script, senders, options, Array(5).fill(undefined)),

  missed(script, senders, { count: missed, laterMessages, profile, statedGapUs = 2 * profile.broadcastUs }) {
    const total = missed - laterMessages;
    for (const [nth, sender] of senders.entries()) {
      const count = Math.ceil((total - nth) / senders.length);
      if (count > 0) script.send([sender], { count, everyUs: senders.length * statedGapUs, isUnderLoad: true });
      script.wait(statedGapUs);
    }
    script.until('acknowledged');
    return total * statedGapUs;
  },

  // A message in each room pushes the sampled rooms out of any cache.
  rooms(script, _senders, options) {
    const { roomSenders, hasMoreMessages } = options;
    const inRooms = hasMoreMessages ? roomSenders : sampleOf(roomSenders);
    return inTurn(script, inRooms, options, Array(inRooms.length).fill(undefined));
  },

  senders(script, _senders, { count: total, burstSenders }) {
    for (const [nth, sender] of burstSenders.entries()) {
      const count = Math.ceil((total - nth) / burstSenders.length);
      if (count > 0) script.send([sender], { count, everyUs: 0, isUnderLoad: true });
    }
    // The later phases meet the rest of the burst.
    script.until('first-acknowledged');
    return 0;
  },

  // A limit may also break the messages just below it, or apply to their sum, as in a batch or a segment of a log.
  bytes(script, senders, options) {
    const { random, count } = options;
    const below = (minPercent: number) => Math.ceil((count * random.integer(minPercent, 100)) / 100);
    const further = Array.from({ length: options.hasMoreMessages ? 16 : 0 }, () => Math.ceil(below(50) / 4));
    return inTurn(script, senders, options, [below(25), count, undefined, below(85), ...further]);
  },

  seconds(script, senders, options) {
    const lengthUs = inTurn(script, senders, options, [undefined, undefined]);
    script.keepSilent(options.count * 1_000_000);
    script.until(undefined);
    return lengthUs;
  },
};

/** Sends one message of each size in quick succession. Undefined stands for the usual size. */
function inTurn(
  script: Script,
  senders: readonly Sender[],
  { random, profile, statedGapUs }: LargeScriptOptions,
  sizesBytes: readonly (number | undefined)[],
): number {
  const gapUs = statedGapUs ?? (profile.broadcastUs * random.oneOf([1, 4, 8])) / 4;
  for (const [nth, sizeBytes] of sizesBytes.entries()) {
    script.send([itemAt(senders, nth % senders.length)], sizeBytes === undefined ? {} : { sizeBytes });
    script.wait(gapUs);
  }
  script.until('acknowledged');
  return sizesBytes.length * gapUs;
}

/** The faults of a large world. Each method adds one that the model allows, or none. */
class LargeFaults {
  readonly #script: Script;
  readonly #options: LargeScriptOptions;
  readonly #random: RandomStream;
  /** The servers and the peers that may fail. */
  readonly #servers: ProtocolProfile['nodes'];
  readonly #failures: AllowedFailures;
  /** The nodes that are away during the large traffic. */
  readonly #absent: string[] = [];

  constructor(script: Script, options: LargeScriptOptions) {
    const { nodes, scenario } = options.profile;
    this.#script = script;
    this.#options = options;
    this.#random = options.random.fork('faults');
    this.#servers = nodes.filter(({ role, isPeer, isReliable }) => (role !== 'client' || isPeer) && !isReliable);
    this.#failures = new AllowedFailures(scenario.model, nodes);
  }

  /** The early client keeps its memory too, so it asks for exactly the messages that it has missed. */
  removeClient(name: string, returns: 'early' | 'late'): void {
    if (returns === 'late') this.#absent.push(name);
    const mayDisconnect = this.#options.allows('disconnect') && !this.#servers.some(({ isPeer }) => isPeer);
    const disconnect = (): PartialAction => ({ verb: 'disconnect', target: name, forUs: 0 });
    const restart = returns === 'late' && this.#restart([name], 0, 1);
    // The name of the last client depends on the counts, and the id of a fault must not.
    this.#addOneOf([mayDisconnect && [3, disconnect], this.#isolation(name, 0, 2), restart], `${returns}-client`);
  }

  /** The replica has to catch up with the whole traffic. */
  removeReplica(): void {
    const replicas = this.#servers.filter((node) => !node.isPeer && node.role === 'replica' && this.#hasSpare(node));
    if (replicas.length === 0) return;
    const { name } = this.#random.oneOf(replicas);
    this.#absent.push(name);
    this.#addOneOf([this.#isolation(name, 0, 1), this.#restart([name], 0, 1)]);
  }

  /** A short fault of one server, or of many clients. */
  interrupt(): void {
    const { profile, allows } = this.#options;
    if (this.#servers.length === 0) return;
    const server = this.#random.oneOf(this.#servers);
    const forUs = this.#random.oneOf([2 * profile.broadcastUs, 2 * profile.failoverUs]);
    const hasClients = allows('storm') && !this.#servers.some(({ isPeer }) => isPeer);
    const storm = (): PartialAction => ({ verb: 'storm', target: 'clients', forUs });
    const mayStop = profile.scenario.model.failures === 'crash-stop' && this.#hasSpare(server);
    this.#addOneOf([
      hasClients && [2, storm],
      this.#isolation(server.name, forUs, 1),
      mayStop ? this.#crash([server.name], forUs, 3) : this.#restart([server.name], forUs, 3),
    ]);
  }

  /** Restarts as many servers at once as the model allows, in a phase of its own. */
  restartServers(): void {
    const names = this.#failures.mostOf(this.#random.shuffled(this.#servers).map(({ name }) => name));
    const restart = this.#restart(names, 2 * this.#options.profile.broadcastUs, 1);
    if (restart === false) return;
    this.#addOneOf([restart]);
    this.#script.until('healed');
  }

  /**
   * Upgrades one tier after another, in any order. Half of the worlds leave the last one behind. A tier that can spare no
   * node beside the absent ones is left out, because its rollout would wait for their return.
   */
  upgrade(): void {
    const { allows } = this.#options;
    if (!allows('upgrade')) return;
    const maySpareEach = (names: readonly string[]) =>
      names.every((name) => this.#failures.allows([...this.#absent, name]));
    const servers = this.#servers.filter(({ role }) => role !== 'client');
    const tiers = groupBy(servers, groupOf).map((nodes) => nodes.map(({ name }) => name));
    const peers = this.#servers.filter(({ role }) => role === 'client').map(({ name }) => name);
    const clients = maySpareEach(peers) ? (['clients'] as const) : [];
    const targets = this.#random.shuffled([...tiers.filter(maySpareEach), ...clients]);
    if (targets.length > 1 && this.#random.chance(50)) targets.pop();
    for (const target of targets) {
      this.#script.fault({ verb: 'upgrade', target, forUs: 0 });
      this.#script.until('healed');
    }
  }

  /** Whether a majority of the node's group remains without it. */
  #hasSpare(node: ProtocolProfile['nodes'][number]): boolean {
    const group = failureGroupOf({ spec: node });
    return this.#servers.filter((spec) => failureGroupOf({ spec }) === group).length >= 3;
  }

  #isolation(name: string, forUs: number, weight: number): Choice {
    const verb = this.#options.profile.scenario.model.links === 'fair-loss' ? 'partition' : 'clog';
    return this.#options.allows(verb) && [weight, () => ({ verb, cut: cuts.isolate(name), forUs })];
  }

  #restart(names: readonly string[], forUs: number, weight: number): Choice {
    return this.#options.profile.scenario.model.failures === 'crash-recovery' && this.#crash(names, forUs, weight);
  }

  #crash(names: readonly string[], forUs: number, weight: number): Choice {
    const verbs = (['crash', 'power-loss'] as const).filter((verb) => this.#options.allows(verb));
    const isAllowed = verbs.length > 0 && names.length > 0 && this.#failures.allows(names);
    return isAllowed && [weight, () => ({ verb: this.#random.oneOf(verbs), target: names, forUs })];
  }

  #addOneOf(choices: readonly Choice[], subject?: string): void {
    const allowed = choices.filter((choice) => choice !== false);
    if (allowed.length > 0) this.#script.fault(this.#random.weighted(allowed)(), subject);
  }
}

/** A weight and a function that draws the fault, or false if the fault is not allowed. */
type Choice = readonly [weight: number, draw: () => PartialAction] | false;
