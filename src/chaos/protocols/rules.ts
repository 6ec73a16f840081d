/**
 * Draws individual fault rules, mostly aimed at the nodes of one role (`swarm.role`). Most durations are multiples of
 * the measured failover time (`failoverUs`) or broadcast latency (`broadcastUs`).
 */
import { classOfFault } from '../../scenario/fault-catalogue.ts';
import { faultClasses } from '../../scenario/index.ts';
import { around, duration, type RandomStream, type ScenarioFragment } from '../random-stream.ts';
import { drawEpochs } from './epochs.ts';
import { type OutageKind, outageKinds } from './outages.ts';
import type { Phase, Profile } from './profile.ts';
import { type Feature, featureSpecs, type SwarmConfig, type TargetRole } from './swarm.ts';
import type { FrequentCommand } from './workload.ts';

/** The minimum duration of a link fault (1 ms), plus a margin for rounding. */
const minLinkUs = 1_100;

/** Slowing the links of four peers covers every link in a cluster of five. */
const maxGreyPeers = 4;

/** For each node role, the events that a protocol reports when such a node recovers. */
const recoveryObservations = {
  replica: ['becameLeader', 'restored'],
  gateway: ['connected'],
  client: ['connected', 'resumed'],
} as const;

/** Returns the rule's fault type, such as `crash`, or undefined if the rule has no fault. */
export function verbOf(rule: ScenarioFragment): string | undefined {
  return Object.keys(rule).sort().find(classOfFault);
}

type WeightedFault = readonly [weight: number, fault: ScenarioFragment];

export interface RuleContext {
  readonly profile: Profile;
  readonly swarm: SwarmConfig;
  /** The duration of the workload. */
  readonly durationUs: number;
}

export class RuleGenerator {
  readonly #random: RandomStream;
  readonly #profile: Profile;
  readonly #role: TargetRole;
  readonly #durationUs: number;
  readonly #powerLossPercent: number;
  /** Whether there are several replicas, so that the targets `leader` and `minority` make sense. */
  readonly #isReplicated: boolean;
  /** Whether the rules aim at clients that talk to each other. Those get the faults of servers. */
  readonly #aimsAtPeers: boolean;
  readonly #hasOnlyPeers: boolean;
  readonly #allows: SwarmConfig['allows'];

  constructor(random: RandomStream, { profile, swarm, durationUs }: RuleContext) {
    const { role, features, allows, hasOnlyPeers } = swarm;
    const hasPeers = profile.routes.some(({ from, to }) => from === 'client' && to === 'client');
    this.#random = random;
    this.#profile = profile;
    this.#role = profile.nodes.some((node) => node.role === role) ? role : 'replica';
    this.#durationUs = durationUs;
    this.#allows = allows;
    this.#hasOnlyPeers = hasOnlyPeers;
    this.#aimsAtPeers = hasOnlyPeers || (hasPeers && role === 'client');
    // With disk errors, prefer crashes: they keep the page cache, which may still show data that a failed sync lost.
    this.#powerLossPercent = features.has('disk-errors') ? 35 : 65;
    this.#isReplicated = profile.nodes.filter((node) => node.role === 'replica').length > 1;
  }

  /** Any fault, on any node. */
  any(): ScenarioFragment {
    if (this.#random.chance(45)) return this.afterEvent(this.#random.oneOf(['recovery', 'traffic']));
    const gapUs = this.#gapUs(0.25, 4);
    return { every: around(gapUs), ...this.#anyFault(false, gapUs / 3) };
  }

  /**
   * Draws mostly quick restarts, so that the new process gets packets meant for the old one, from peers that have not
   * noticed the crash.
   */
  restarts(): readonly ScenarioFragment[] {
    const gapUs = this.#gapUs(this.#role === 'replica' ? 0.5 : 0.2, 2.5);
    const restart = this.#random.durations(gapUs / 300, gapUs / 6);
    return [{ every: around(gapUs), [this.#crashVerb()]: this.#target(), restart }];
  }

  /**
   * Draws crashes just before random sends and disk calls. One rule may crash several nodes in a row, so the second
   * crash may hit the node that was about to take over the first victim's work.
   */
  crashPoints(): readonly ScenarioFragment[] {
    const random = this.#random;
    const { failoverUs, scenario } = this.#profile;
    const lastUs = Math.min(this.#durationUs, scenario.limits.virtualUs / 2);
    return Array.from({ length: random.integer(2, 8) }, () => ({
      after: { 'crash-point': this.#allOfRole() },
      from: duration(random.integer(0, lastUs)),
      nth: random.logUniform(1, 50),
      times: random.logUniform(1, 3),
      [this.#crashVerb()]: 'it',
      restart: random.durations(failoverUs / 300, failoverUs),
    }));
  }

  /**
   * Draws a rule that periodically injects one of the fault types of `feature`. Each fault lasts up to about `maxGaps`
   * times the interval between two faults.
   */
  outages(feature: Feature, maxGaps: number): readonly ScenarioFragment[] {
    const gapUs = this.#gapUs(0.4, 3);
    const length = around(Math.max(2 * minLinkUs, this.#random.logUniform((maxGaps * gapUs) / 4, maxGaps * gapUs)));
    const spared = this.#role === 'replica' || this.#aimsAtPeers ? 'client' : 'disk';
    const faults = this.#faultsOnTarget(this.#target(), ({ hits }) => hits !== spared && length);
    const own = faults.filter(([, fault]) => featureSpecs[feature].faults?.some((verb) => verb in fault));
    return [{ every: around(gapUs), ...this.#oneFault(own) }];
  }

  /**
   * Draws a fault that slows links until round trips take nearly as long as the protocol's timeouts. It ends before the
   * liveness checks, so their time limits need not allow for it.
   */
  slowLinks(): readonly ScenarioFragment[] {
    const { failoverUs, scenario, nodes } = this.#profile;
    const delay = `0s..${duration(this.#random.logUniform(failoverUs / 10, failoverUs / 2))}`;
    const length = duration(Math.max(1, Math.min(this.#durationUs, scenario.limits.virtualUs / 4)));
    // A `grey` fault slows the links between its targets and other nodes, but not those among its targets. So each peer
    // needs a separate rule.
    const peers = nodes.filter(({ role }) => role === 'client').slice(0, maxGreyPeers);
    const targets = this.#aimsAtPeers ? peers.map(({ name }) => name) : [this.#allOfRole()];
    return targets.map((grey) => ({ at: '0s', grey, loss: '0%', delay, for: length }));
  }

  /** Draws a fault that is triggered by an event of normal traffic, or of a recovery (such as an election). */
  afterEvent(phase: Phase): ScenarioFragment {
    const random = this.#random;
    const { protocol, nodes, routes, usesDisks, failoverUs, broadcastUs } = this.#profile;
    const own = routes
      .filter((route) => route.phase === phase)
      .flatMap(({ kind, from, to }) => [
        { event: { sent: kind }, role: from, peer: to },
        { event: { received: kind }, role: to, peer: from },
      ])
      .filter(({ role }) => role === this.#role);
    const amongPeers = own.filter(({ peer }) => peer === this.#role);
    const isRecovery = phase === 'recovery';
    const observed = isRecovery
      ? recoveryObservations[this.#role].filter((name) => protocol.observes?.includes(name))
      : [];
    const sometimes = (isRecovery && protocol.sometimes) || [];
    const after = random.weighted<ScenarioFragment | undefined>([
      [Math.min(1, own.length) * 3, random.oneOf(own)?.event],
      [Math.min(1, amongPeers.length) * 6, random.oneOf(amongPeers)?.event],
      [Math.min(1, observed.length) * 4, { observed: random.oneOf(observed) }],
      [Math.min(1, sometimes.length) * 3, { sometimes: random.oneOf(sometimes) }],
      [usesDisks ? 2 : 0, { synced: this.#allOfRole() }],
      [1, { observed: random.oneOf(['broadcast', 'outcome', 'delivered']) }],
    ]);
    // Often restrict the fault's trigger to one node. If every node failed at the same point of a recovery, no recovery
    // could ever finish.
    const onlyNode = random.chance(60)
      ? random.oneOf(nodes.filter(({ role }) => role === this.#role))?.name
      : undefined;
    const nodeKey = after && ('sent' in after ? 'from' : 'received' in after && 'to');
    const restart = random.durations(failoverUs / 1_000, failoverUs / 30);
    const canRestart = this.#allows('crash') || this.#allows('power-loss');
    const fault =
      random.chance(50) && canRestart
        ? { [this.#crashVerb()]: 'it', restart }
        : this.#anyFault(random.chance(70), failoverUs);
    const wait = random.chance(40) && { wait: `0s..${duration(random.logUniform(broadcastUs / 10, failoverUs / 2))}` };
    const event = { ...after, ...(onlyNode && nodeKey && { [nodeKey]: onlyNode }) };
    const nth = random.logUniform(1, isRecovery ? 6 : 100);
    return { after: event, nth, times: random.logUniform(isRecovery ? 8 : 1, isRecovery ? 80 : 20), ...wait, ...fault };
  }

  /**
   * Draws faults that follow operator commands closely, with time to recover in between. If a command names a minority
   * of a shard's replicas, the fault usually partitions them from the other replicas.
   */
  duringCommands(commands: readonly FrequentCommand[]): readonly ScenarioFragment[] {
    const random = this.#random;
    const { failoverUs, broadcastUs } = this.#profile;
    const cutUs = random.logUniform(failoverUs, 2 * failoverUs);
    const replicated = this.#isReplicated ? 1 : 0;
    const fault = this.#oneFault([
      [4 * replicated, { partition: { between: ['leader', 'replicas'] }, for: around(cutUs) }],
      [2 * replicated, { partition: { split: 'replicas' }, for: around(cutUs) }],
      [2, { [this.#crashVerb()]: this.#target(), restart: random.durations(failoverUs / 100, failoverUs / 2) }],
      [1, this.#anyFault(false, failoverUs)],
    ]);
    const longestWaitUs = random.logUniform(4 * broadcastUs, Math.max(8 * broadcastUs, failoverUs / 3));
    const cutsMinority =
      random.chance(75) && this.#allows('partition') && commands.some(({ minority }) => minority !== undefined);
    const rules: ScenarioFragment[] = [];
    let recoveredUs = 0;
    for (const { atUs: commandUs, minority } of commands) {
      if (commandUs < recoveredUs || (cutsMinority && minority === undefined)) continue;
      const cut = { partition: { between: [minority, 'replicas'] }, for: around(cutUs) };
      const atUs = commandUs + random.integer(0, longestWaitUs);
      rules.push({ at: `${Math.ceil(atUs / 1_000)}ms`, ...(cutsMinority ? cut : fault) });
      recoveredUs = atUs + 1.2 * cutUs;
    }
    return rules;
  }

  /** Draws bit rot together with restarts, because corruption shows only when a file is read again. */
  rot(): readonly ScenarioFragment[] {
    const gapUs = this.#gapUs(0.5, 3);
    const crash = this.#allows('crash') && { crash: this.#random.oneOf(['replica', 'majority', 'replicas']) };
    return [
      { every: around(gapUs / 3), rot: 'replica' },
      { every: around(1.5 * gapUs), ...crash, restart: around(this.#profile.failoverUs / 30) },
    ];
  }

  epochs(): readonly ScenarioFragment[] {
    return drawEpochs(this.#random, this.#profile, this.#role, this.#durationUs);
  }

  /**
   * Partitions each new leader soon after its election, so that it leaves unfinished work: entries that only a minority
   * has, and syncs in progress.
   */
  shortTerms(): readonly ScenarioFragment[] {
    if (!this.#isReplicated) return this.epochs();
    const random = this.#random;
    const { failoverUs, usesDisks } = this.#profile;
    const wait = `0s..${duration(random.logUniform(failoverUs / 12, failoverUs / 2))}`;
    const cutUs = random.logUniform(0.8 * failoverUs, 1.4 * failoverUs);
    const partition = random.weighted<ScenarioFragment>([
      [3, { from: 'leader', to: 'replicas' }],
      [1, { between: ['leader', 'replicas'] }],
      [1, { split: 'replicas' }],
    ]);
    const others = random.weighted<ScenarioFragment[]>([
      [1, []],
      [1, [this.#anyFault(false, failoverUs)]],
      [usesDisks && this.#allows('disk-stall') ? 3 : 0, [{ 'disk-stall': 'leader', for: around(2 * cutUs) }]],
    ]);
    const faults = [{ partition, for: around(cutUs) }, ...others];
    return faults.map((fault) => ({ after: { observed: 'becameLeader' }, times: 60, wait, ...fault }));
  }

  permanentLoss(): readonly ScenarioFragment[] {
    const { nodes, scenario } = this.#profile;
    const canLoseReplica =
      scenario.model.lost !== 0 &&
      scenario.topology.replicas >= 3 &&
      this.#isReplicated &&
      !nodes.some(({ isFixedLeader }) => isFixedLeader);
    const wipe = canLoseReplica && this.#role === 'replica' ? this.#random.oneOf(['leader', 'replica']) : 'client';
    const at = duration(this.#random.integer(0, Math.min(this.#durationUs, scenario.limits.virtualUs / 2)));
    return wipe === 'client' && scenario.topology.clients < 2 ? [] : [{ at, wipe }];
  }

  /** Draws the time between two faults of a rule. `min` and `max` are multiples of the failover time. */
  #gapUs(min: number, max: number): number {
    const { failoverUs } = this.#profile;
    return Math.max(this.#random.logUniform(min * failoverUs, max * failoverUs), this.#durationUs / 1_000);
  }

  #crashVerb(): string {
    const losesPower = this.#profile.usesDisks && this.#random.chance(this.#powerLossPercent);
    return (losesPower && this.#allows('power-loss')) || !this.#allows('crash') ? 'power-loss' : 'crash';
  }

  /** Picks one of the faults that this seed allows. Returns an empty object if it allows none. */
  #oneFault(faults: readonly WeightedFault[]): ScenarioFragment {
    return this.#random.weighted(faults.filter(([, fault]) => this.#allows(verbOf(fault) ?? ''))) ?? {};
  }

  /** Draws a fault target: one or more nodes with this role. */
  #target(role = this.#role): string {
    if (role !== 'replica') return this.#random.chance(70) ? role : this.#allOfRole(role);
    if (!this.#isReplicated) return this.#random.oneOf(['server', this.#allOfRole(role)]);
    return this.#random.oneOf(['leader', 'leader', 'leader', 'replica', 'replica', 'minority', 'majority', 'replicas']);
  }

  #allOfRole(role = this.#role): string {
    return this.#profile.nodes.some((node) => node.role === role) ? `${role}s` : 'servers';
  }

  /**
   * Draws any fault, lasting up to four times `scaleUs`. If `isAimed`, it hits the node on which the trigger happened.
   */
  #anyFault(isAimed: boolean, scaleUs: number): ScenarioFragment {
    const short = this.#random.durations(scaleUs / 300, scaleUs);
    const long = this.#random.durations(Math.max(minLinkUs, scaleUs / 4), scaleUs);
    const roles: readonly TargetRole[] = this.#hasOnlyPeers ? ['client'] : [this.#role, 'replica'];
    const target = isAimed ? 'it' : this.#target(this.#random.oneOf(roles));
    return this.#oneFault(this.#faultsOnTarget(target, ({ restarts }) => (restarts ? short : long)));
  }

  /**
   * Returns one weighted fault for each outage type for which `lengthOf` gives a duration. Client faults hit a random
   * client, and all other faults hit `server`.
   */
  #faultsOnTarget(server: string, lengthOf: (kind: OutageKind) => string | false): readonly WeightedFault[] {
    const random = this.#random;
    const { usesDisks, failoverUs, scenario } = this.#profile;
    const timerUs = random.logUniform(failoverUs / 10, failoverUs);
    const outage = { random, clients: 'clients', timerUs, maxStepUs: scenario.limits.clockStepUs };
    return faultClasses
      .flatMap((name) => outageKinds[name])
      .flatMap((kind) => {
        const length = lengthOf(kind);
        if (kind.hits === 'client' && this.#hasOnlyPeers) return [];
        if (!length || (!usesDisks && (kind.hits === 'disk' || kind.losesUnsyncedData))) return [];
        const target = kind.hits === 'client' ? 'client' : server;
        return [[kind.weight, kind.rule({ ...outage, target, cut: this.#cut(target), length })] as const];
      });
  }

  /**
   * Draws the links to cut between peers. It favours single links, because one delayed link lets a reply overtake the
   * message that caused it.
   */
  #cutAmongPeers(target: string): ScenarioFragment {
    const peer = target === 'it' ? target : 'client';
    return this.#random.weighted<ScenarioFragment>([
      [4, { from: peer, to: 'client' }],
      [2, { between: [peer, 'client'] }],
      [2, { from: peer, to: 'clients' }],
      [2, { isolate: peer }],
      [2, { split: 'clients' }],
      [1, { ring: 'clients' }],
    ]);
  }

  #cut(target: string): ScenarioFragment {
    if (this.#aimsAtPeers) return this.#cutAmongPeers(target);
    const replicated = this.#isReplicated ? 1 : 0;
    // The partitions below that name `replica` cut it off only from other replicas, so its clients still reach it.
    const replica = ['it', 'replica', 'minority'].includes(target) ? target : 'leader';
    return this.#random.weighted<ScenarioFragment>([
      [4, { split: 'nodes' }],
      [3, { isolate: target }],
      [1, { from: target, to: 'nodes' }],
      [1, { bridge: 'server' }],
      [1, { between: ['client', 'servers'] }],
      [4 * replicated, { split: 'replicas' }],
      [4 * replicated, { between: [replica, 'replicas'] }],
      [3 * replicated, { from: replica, to: this.#random.oneOf(['replicas', 'replica']) }],
      [replicated, { ring: 'replicas' }],
      [this.#profile.scenario.network.regions.length > 0 ? 4 : 0, { zone: 'any' }],
    ]);
  }
}
