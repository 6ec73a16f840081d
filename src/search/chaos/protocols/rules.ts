/**
 * Draws single rules of a fault plan, mostly aimed at one role of nodes (`swarm.role`). Most times are multiples of the
 * profile's `failoverUs` or `broadcastUs`.
 */
import { classOfFault } from '../../../faults/index.ts';
import { duration, type RandomStream, type ScenarioFragment } from '../random-stream.ts';
import type { Profile } from './profile.ts';
import type { SwarmConfig, TargetRole } from './swarm.ts';
import type { FrequentCommand } from './workload.ts';

/** The shortest time that a link keeps its state, with room for rounding. */
const minLinkUs = 1_100;

/** By role, the observations of a recovery. */
const recoveryObservations = {
  replica: ['becameLeader', 'restored'],
  gateway: ['connected'],
  client: ['connected', 'resumed'],
} as const;

/** Whether `leader` and `minority` mean anything. */
function isReplicated({ nodes }: Profile): boolean {
  return nodes.filter(({ role }) => role === 'replica').length > 1;
}

/** A range from half to one and a half times the duration. */
function around(us: number): string {
  return `${duration(us / 2)}..${duration((3 * us) / 2)}`;
}

/** Undefined if the rule has no fault. */
export function verbOf(rule: ScenarioFragment): string | undefined {
  return Object.keys(rule).sort().find(classOfFault);
}

export interface RuleContext {
  readonly profile: Profile;
  readonly swarm: SwarmConfig;
  /** The duration of the workload. */
  readonly durationUs: number;
  /** The admin commands in the workload, such as draining a node, in order of time. */
  readonly commands: readonly FrequentCommand[];
}

export class RuleGenerator {
  readonly #random: RandomStream;
  readonly #profile: Profile;
  readonly #role: TargetRole;
  readonly #durationUs: number;
  readonly #commands: readonly FrequentCommand[];
  readonly #powerLossPercent: number;
  readonly #isReplicated: boolean;
  readonly #allows: SwarmConfig['allows'];

  constructor(random: RandomStream, { profile, swarm: { role, features, allows }, durationUs, commands }: RuleContext) {
    this.#random = random;
    this.#profile = profile;
    this.#role = profile.nodes.some((node) => node.role === role) ? role : 'replica';
    this.#durationUs = durationUs;
    this.#commands = commands;
    this.#allows = allows;
    // With disk errors, prefer crashes: they keep the page cache, which may still show data that a failed sync lost.
    this.#powerLossPercent = features.has('disk-errors') ? 35 : 65;
    this.#isReplicated = isReplicated(profile);
  }

  /** Any fault, on any node. */
  any(): ScenarioFragment {
    if (this.#random.chance(45)) return this.#afterEvent();
    const gapUs = this.#gapUs(0.25, 4);
    return { every: around(gapUs), ...this.#anyFault(false, gapUs / 3) };
  }

  /** Mostly quick restarts, so that the new process meets the packets and the peers of the old one. */
  restarts(): readonly ScenarioFragment[] {
    const gapUs = this.#gapUs(this.#role === 'replica' ? 0.5 : 0.2, 2.5);
    const restart = this.#random.durations(gapUs / 300, gapUs / 6);
    return [{ every: around(gapUs), [this.#crashVerb()]: this.#target(), restart }];
  }

  cuts(): readonly ScenarioFragment[] {
    const random = this.#random;
    const gapUs = this.#gapUs(0.5, 3);
    const length = around(Math.max(2 * minLinkUs, random.logUniform(gapUs / 3, 1.2 * gapUs)));
    const isSplit = this.#role === 'replica' && this.#isReplicated && random.chance(40);
    const cut = isSplit ? { split: 'replicas' } : this.#cut(this.#target());
    const fault = this.#oneFault([
      [6, { partition: cut, for: length }],
      [2, { clog: cut, for: length }],
      [this.#role === 'replica' ? 0 : 4, { disconnect: 'client', for: around(gapUs / 3) }],
      [this.#role === 'replica' ? 0 : 2, { 'half-open': 'client', for: length }],
    ]);
    return [{ every: around(gapUs), ...fault }];
  }

  stalls(): readonly ScenarioFragment[] {
    const gapUs = this.#gapUs(0.5, 3);
    const target = this.#target();
    const length = around(this.#random.logUniform(gapUs / 4, 1.5 * gapUs));
    const fault = this.#oneFault([
      [2, { pause: target, for: length }],
      [this.#profile.usesDisks && this.#role === 'replica' ? 4 : 0, { 'disk-stall': target, for: length }],
      [this.#role === 'client' ? 3 : 0, { 'stop-reading': target, for: length }],
    ]);
    return [{ every: around(gapUs), ...fault }];
  }

  /** A wall clock that freezes or jumps by up to an hour; or timers that freeze or drift. */
  clocks(): readonly ScenarioFragment[] {
    const random = this.#random;
    const gapUs = this.#gapUs(0.3, 2);
    const target = this.#target();
    const fault = random.weighted<ScenarioFragment>([
      [3, { 'clock-freeze': target, clock: 'wall', for: around(5 * gapUs) }],
      [3, { 'clock-step': target, by: `1ms..${duration(random.logUniform(gapUs, 3_600_000_000))}` }],
      [1, { 'clock-freeze': target, clock: 'monotonic', for: around(gapUs) }],
      [1, { 'clock-rate': target, by: '20%..40%', for: around(2 * gapUs) }],
    ]);
    return [{ every: around(gapUs), ...fault }];
  }

  /**
   * Round trips take nearly as long as the timeouts. The fault ends before the liveness checks, so their time limits
   * need not allow for it.
   */
  slowLinks(): readonly ScenarioFragment[] {
    const { failoverUs, scenario } = this.#profile;
    const delay = `0s..${duration(this.#random.logUniform(failoverUs / 10, failoverUs / 2))}`;
    const length = duration(Math.max(1, Math.min(this.#durationUs, scenario.limits.virtualUs / 4)));
    return [{ at: '0s', grey: this.#allOfRole(), loss: '0%', delay, for: length }];
  }

  /** Hits a node at a step of the recovery from another fault: in an election or a reconnect, for example. */
  secondFault(): readonly ScenarioFragment[] {
    const random = this.#random;
    const { protocol, nodes, recoveryEvents, sometimes, usesDisks, failoverUs, broadcastUs } = this.#profile;
    const of = this.#allOfRole();
    const own = recoveryEvents.filter(({ role }) => role === this.#role);
    const amongPeers = own.filter(({ peer }) => peer === this.#role);
    const observed = recoveryObservations[this.#role].filter((name) => protocol.observes?.includes(name));
    const after = random.weighted<ScenarioFragment | undefined>([
      [Math.min(1, own.length) * 3, random.oneOf(own)?.event],
      [Math.min(1, amongPeers.length) * 6, random.oneOf(amongPeers)?.event],
      [Math.min(1, observed.length) * 2, { observed: random.oneOf(observed) }],
      [Math.min(1, sometimes.length) * 2, { sometimes: random.oneOf(sometimes) }],
      [1, usesDisks ? { synced: of } : { observed: 'outcome' }],
    ]);
    // Other nodes must often survive the same step, or the recovery never gets further.
    const onlyNode = random.chance(60)
      ? random.oneOf(nodes.filter(({ role }) => role === this.#role))?.name
      : undefined;
    const nodeKey = after && ('sent' in after ? 'from' : 'received' in after && 'to');
    const restart = random.durations(failoverUs / 1_000, failoverUs / 30);
    const canRestart = this.#allows('crash') || this.#allows('power-loss');
    const fault =
      random.chance(60) && canRestart ? { [this.#crashVerb()]: 'it', restart } : this.#anyFault(true, failoverUs);
    const wait = random.chance(40) && { wait: `0s..${duration(random.logUniform(broadcastUs / 10, failoverUs / 2))}` };
    const event = { ...after, ...(onlyNode && nodeKey && { [nodeKey]: onlyNode }) };
    return [{ after: event, nth: random.logUniform(1, 6), times: random.logUniform(8, 80), ...wait, ...fault }];
  }

  /**
   * Injects a fault soon after admin commands, and leaves time to recover between faults. Replicas that a command
   * names are mostly cut off from the others, if they are a `minority` of their shard.
   */
  duringCommands(): readonly ScenarioFragment[] {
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
      random.chance(75) && this.#allows('partition') && this.#commands.some(({ minority }) => minority !== undefined);
    const rules: ScenarioFragment[] = [];
    let recoveredUs = 0;
    for (const { atUs: commandUs, minority } of this.#commands) {
      if (commandUs < recoveredUs || (cutsMinority && minority === undefined)) continue;
      const cut = { partition: { between: [minority, 'replicas'] }, for: around(cutUs) };
      const atUs = commandUs + random.integer(0, longestWaitUs);
      rules.push({ at: `${Math.ceil(atUs / 1_000)}ms`, ...(cutsMinority ? cut : fault) });
      recoveredUs = atUs + 1.2 * cutUs;
    }
    return rules;
  }

  /** Damage shows only when a file is read again, so rot comes with restarts. */
  rot(): readonly ScenarioFragment[] {
    const { failoverUs } = this.#profile;
    const gapUs = this.#random.logUniform(failoverUs / 2, 3 * failoverUs);
    const crash = this.#random.oneOf(['replica', 'majority', 'replicas']);
    return [
      { every: around(gapUs / 3), rot: 'replica' },
      {
        every: around(crash === 'replica' ? gapUs : 2 * gapUs),
        ...(this.#allows('crash') && { crash }),
        restart: around(failoverUs / 30),
      },
    ];
  }

  /**
   * Forces one failover after another, with just enough time between them for some messages. Often a second fault has
   * the same period, so that the two always overlap.
   */
  failovers(): readonly ScenarioFragment[] {
    const random = this.#random;
    const { failoverUs, usesDisks } = this.#profile;
    const gapUs = random.logUniform(0.7 * failoverUs, 2.5 * failoverUs);
    const length = around(random.logUniform(0.7 * failoverUs, gapUs));
    const replicated = this.#isReplicated ? 1 : 0;
    const stop = {
      [usesDisks && this.#allows('power-loss') ? 'power-loss' : 'crash']: this.#isReplicated ? 'leader' : 'server',
    };
    const fault = this.#oneFault([
      [2, { ...stop, restart: random.durations(failoverUs / 100, gapUs / 3) }],
      [3 * replicated, { partition: { between: ['leader', 'replicas'] }, for: length }],
      [replicated, { partition: { from: 'leader', to: 'replicas' }, for: length }],
      [3 * replicated, { partition: { split: random.oneOf(['replicas', 'replicas', 'nodes']) }, for: length }],
    ]);
    const stall = { 'disk-stall': this.#server(), for: around(2 * gapUs) };
    const second =
      usesDisks && this.#allows('disk-stall') && random.chance(40) ? stall : this.#anyFault(false, gapUs / 2);
    const faults = random.chance(50) ? [fault] : [fault, second];
    if (faults.length === 1) return [{ every: around(gapUs), ...fault }];
    const every = duration(1.5 * gapUs);
    return faults.map((one) => ({ every, from: this.#timeBefore(failoverUs / 2), ...one }));
  }

  /**
   * Each new leader is cut off soon, and leaves unfinished work: entries that only a minority has, and syncs in
   * progress.
   */
  shortTerms(): readonly ScenarioFragment[] {
    if (!this.#isReplicated) return this.failovers();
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

  /** Any fault, triggered by an event instead of a time. */
  #afterEvent(): ScenarioFragment {
    const random = this.#random;
    const { broadcastUs, failoverUs } = this.#profile;
    const { event, isFrequent } = this.#event();
    return {
      after: event,
      ...(isFrequent && { nth: random.logUniform(1, 100) }),
      times: isFrequent ? random.logUniform(1, 20) : random.logUniform(5, 60),
      ...(random.chance(60) && { wait: `0s..${duration(random.logUniform(broadcastUs / 10, failoverUs))}` }),
      ...this.#anyFault(random.chance(70), failoverUs),
    };
  }

  permanentLoss(): readonly ScenarioFragment[] {
    const { protocol, nodes, scenario } = this.#profile;
    const canLoseReplica =
      (protocol.faultBudget?.lostNodes ?? 0) !== 0 &&
      scenario.topology.replicas >= 3 &&
      this.#isReplicated &&
      !nodes.some(({ isFixedLeader }) => isFixedLeader);
    const wipe = canLoseReplica && this.#role === 'replica' ? this.#random.oneOf(['leader', 'replica']) : 'client';
    return wipe === 'client' && scenario.topology.clients < 2 ? [] : [{ at: this.#timeBefore(this.#durationUs), wipe }];
  }

  /** The time between two faults of a rule. `min` and `max` are in failover times. */
  #gapUs(min: number, max: number): number {
    const { failoverUs } = this.#profile;
    return Math.max(this.#random.logUniform(min * failoverUs, max * failoverUs), this.#durationUs / 1_000);
  }

  #crashVerb(): string {
    const losesPower = this.#profile.usesDisks && this.#random.chance(this.#powerLossPercent);
    return (losesPower && this.#allows('power-loss')) || !this.#allows('crash') ? 'power-loss' : 'crash';
  }

  /** One of the faults whose class the scenario allows. Empty if there is none. */
  #oneFault(faults: readonly (readonly [weight: number, fault: ScenarioFragment])[]): ScenarioFragment {
    return this.#random.weighted(faults.filter(([, fault]) => this.#allows(verbOf(fault) ?? ''))) ?? {};
  }

  /** Selects one or more nodes of the role that the seed aims at. */
  #target(): string {
    if (this.#role !== 'replica') return this.#random.chance(70) ? this.#role : this.#allOfRole();
    if (!this.#isReplicated) return this.#allOfRole();
    return this.#random.oneOf(['leader', 'leader', 'replica', 'replica', 'majority', 'replicas']);
  }

  #allOfRole(): string {
    return this.#profile.nodes.some(({ role }) => role === this.#role) ? `${this.#role}s` : 'servers';
  }

  #event(): { readonly event: ScenarioFragment; readonly isFrequent: boolean } {
    const random = this.#random;
    const { protocol, packets, sometimes, usesDisks } = this.#profile;
    const observes = protocol.observes ?? [];
    const [kind, count = 0] = random.oneOf([...packets]) ?? [];
    return random.weighted<{ event: ScenarioFragment; isFrequent: boolean }>([
      [observes.includes('becameLeader') ? 6 : 0, { event: { observed: 'becameLeader' }, isFrequent: false }],
      [usesDisks ? 3 : 0, { event: { synced: random.oneOf(['server', 'node']) }, isFrequent: true }],
      [sometimes.length > 0 ? 3 : 0, { event: { sometimes: random.oneOf(sometimes) }, isFrequent: false }],
      [count > 0 ? 5 : 0, { event: { [random.oneOf(['sent', 'received'])]: kind }, isFrequent: count > 15 }],
      [1, { event: { observed: random.oneOf(['broadcast', 'outcome', 'delivered']) }, isFrequent: true }],
    ]);
  }

  /** `isAimed`: the fault hits the node of the event. Its duration is up to four times `scaleUs`. */
  #anyFault(isAimed: boolean, scaleUs: number): ScenarioFragment {
    const random = this.#random;
    const { usesDisks, failoverUs, broadcastUs } = this.#profile;
    const server = isAimed ? 'it' : this.#server();
    const node = isAimed || random.chance(80) ? server : 'client';
    const cut = this.#cut(node);
    const short = random.durations(scaleUs / 300, scaleUs);
    const long = random.durations(Math.max(minLinkUs, scaleUs / 4), scaleUs);
    const brief = random.durations(Math.max(minLinkUs, failoverUs / 50), failoverUs / 4);
    const cost = random.durations(failoverUs / 1_000, failoverUs / 100);
    const disks = usesDisks ? 1 : 0;
    return this.#oneFault([
      [10, { crash: node, restart: short }],
      [14 * disks, { 'power-loss': node, restart: short }],
      [3, { pause: node, for: long }],
      [1, { slow: server, cost, for: long }],
      [14, { partition: cut, for: long }],
      [4, { clog: cut, for: long }],
      [1, { hold: cut, 'release-on': this.#event().event, for: long }],
      [1, { flap: cut, down: brief, up: brief, for: long }],
      [2, { grey: server, loss: random.percentFromPpm(50_000, 600_000), delay: brief, for: long }],
      [1, { swizzle: random.oneOf(['nodes', 'servers']), for: long }],
      [1, { 'half-open': 'client', for: long }],
      [5 * disks, { 'disk-stall': server, for: long }],
      [disks, { 'disk-full': server, for: long }],
      [1, { 'clock-step': node, by: random.durations(broadcastUs, 1_000 * failoverUs) }],
      [1, { 'clock-freeze': random.oneOf([node, 'nodes']), clock: 'wall', for: long }],
      [1, { 'clock-freeze': node, clock: 'monotonic', for: long }],
      [1, { 'clock-rate': node, by: '5%..40%', for: long }],
      [3, { disconnect: 'client', for: long }],
      [1, { storm: 'clients', for: short }],
      [1, { 'stop-reading': 'client', for: long }],
      [1, { 'slow-reader': 'client', cost, for: long }],
    ]);
  }

  #server(): string {
    const replicated = this.#isReplicated ? 1 : 0;
    return this.#random.weighted([
      [8 * replicated, 'leader'],
      [4 * replicated, 'replica'],
      [replicated, 'minority'],
      [replicated, 'majority'],
      [2 * replicated, 'replicas'],
      [this.#profile.nodes.some(({ role }) => role === 'gateway') ? 1 : 0, 'gateway'],
      [2, 'server'],
      [1, 'servers'],
    ]);
  }

  #cut(target: string): ScenarioFragment {
    const replicated = this.#isReplicated ? 1 : 0;
    // These partitions keep a replica connected to its clients.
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

  #timeBefore(endUs: number): string {
    return duration(this.#random.integer(0, Math.min(endUs, this.#profile.scenario.limits.virtualUs / 2)));
  }
}
