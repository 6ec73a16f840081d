/**
 * Draws operations and faults as a series of episodes. Each episode is one outage with the messages around it:
 *
 *     messages   silence   in flight │ outage: messages, a nested fault │ recovery: the outage again, messages
 *
 * The seed's swarm configuration decides which parts occur. Costs are estimates of simulator events.
 */
import { defined } from '../../base/assert.ts';
import { itemAt } from '../../base/lists.ts';
import { formatDuration, type Scenario } from '../../scenario/index.ts';
import { type OutageKind, outageKinds } from '../outages.ts';
import type { RandomStream, ScenarioFragment } from '../random-stream.ts';
import { nodesHitBy, type Phase, type ProfiledNode, type ProgramProfile } from './profile.ts';
import type { Feature, SwarmConfig } from './swarm.ts';
import { type Sender, Traffic, type TrafficOptions } from './traffic.ts';

/** The dimension in which one episode goes as far as its budget allows. */
export type Extreme = 'count' | 'size' | 'time';

export interface EpisodeOptions extends Pick<TrafficOptions, 'senders' | 'sizeBytes' | 'endUs'> {
  readonly profile: ProgramProfile;
  readonly swarm: SwarmConfig;
  /** For each fault class of the seed, its kinds of outages. */
  readonly kinds: readonly (readonly OutageKind[])[];
  /** If given, faults hit no other server. */
  readonly onlyProgram: string | undefined;
  /** The members that can leave their room and join it. */
  readonly members: readonly Sender[];
  readonly limits: Scenario['limits'];
  /** Between a client and a server. */
  readonly roundTripUs: number;
}

/** An outage that has been placed. */
interface Placed {
  readonly kind: OutageKind;
  readonly client: string | undefined;
  readonly targets: readonly string[];
  readonly lengthUs: number;
}

const secondUs = 1_000_000;

/** Linux writes dirty pages back within this time, so a longer silence makes all earlier messages durable. */
const writeBackUs = 35 * secondUs;

/** The cost of the longest wait, and of the longest series of messages, in an episode that is not extreme. */
const ordinaryEvents = 1_500;

/** No episode begins after so many faults, because each makes a failure harder to shrink. */
const maxFaults = 40;
const maxSeries = 6;

export class Episodes {
  /** Entries for the scenario file's `faults:` and `operations:`. */
  readonly faults: ScenarioFragment[] = [];
  readonly operations: readonly ScenarioFragment[];
  nowUs: number;
  readonly #random: RandomStream;
  readonly #options: EpisodeOptions;
  readonly #traffic: Traffic;
  /** From a broadcast to its delivery and its confirmation. */
  readonly #latencyUs: number;
  readonly #clients: readonly string[];
  /** Most outages of a run hit the same client, because damage adds up. */
  readonly #mainClient: string | undefined;
  /** The estimated cost of the faults so far. */
  #faultEvents = 0;
  #maxCost = 0;

  constructor(random: RandomStream, options: EpisodeOptions) {
    const { profile, swarm, roundTripUs } = options;
    this.#random = random;
    this.#options = options;
    // The first message waits until the clients have connected.
    this.nowUs = secondUs + 20 * roundTripUs;
    this.#latencyUs = profile.broadcastUs + roundTripUs + (swarm.has('slow-disks') ? 50_000 : 0);
    this.#clients = nodesHitBy({ hits: 'client' }, profile).map(({ name }) => name);
    this.#mainClient = random.oneOf(this.#clients);
    this.#traffic = new Traffic(random.fork('traffic'), {
      ...options,
      lurker: swarm.has('lurker') ? this.#mainClient : undefined,
      hasLargeMessages: swarm.has('large'),
      messageEvents: profile.messageEvents,
    });
    this.operations = this.#traffic.operations;
  }

  /** Adds episodes until they cost `events` more, or number `count`. */
  addOrdinary({ events, count }: { readonly events: number; readonly count: number }): void {
    const { kinds, endUs } = this.#options;
    this.#maxCost = this.#cost + events;
    for (let done = 0; done < count && (done < 2 || this.#hasBudget) && this.nowUs < endUs; done++) {
      this.addMessages();
      if (this.#has('silences', 60)) this.nowUs += this.#allowedLength(this.#drawSilence());
      const member = this.#has('membership', 50) ? this.#random.oneOf(this.#options.members) : undefined;
      if (member) this.#changeMembership('leave', member);
      const kindsOfClass = kinds[done >= kinds.length && this.#random.chance(50) ? 0 : done % kinds.length];
      const kind = done < kinds.length ? kindsOfClass?.[0] : this.#random.oneOf(kindsOfClass ?? []);
      const client = this.#random.chance(80) ? this.#mainClient : this.#random.oneOf(this.#clients);
      if (kind) this.#addEpisode(kind, client);
      if (member) this.#changeMembership('join', member);
    }
    const slowReader = kinds.flat().find(({ needsBacklog }) => needsBacklog);
    if (slowReader || (kinds.length === 0 && this.#has('large'))) this.#addBacklog(slowReader);
  }

  /** Adds one episode that spends `events` on the number of messages, on their size, or on the length of its outage. */
  addExtreme(extreme: Extreme, events: number): void {
    const random = this.#random;
    const traffic = this.#traffic;
    const { kinds, profile } = this.#options;
    const kind = kinds.flat().find(({ hits, restarts }) => hits === 'client' && !restarts) ?? kinds[0]?.[0];
    const wantedBytes = extreme === 'size' ? random.logUniform(120_000, 250 * events) : random.logUniform(10, 200);
    const series = traffic.affordable(extreme === 'time' ? 0 : events, extreme === 'time' ? 0 : wantedBytes);
    // The service keeps up with the messages, because overload is no fault of this run. The waits cost events too.
    const everyUs = this.#latencyUs * Math.ceil(series.sizeBytes / 20_000 + 0.1);
    series.count = Math.min(series.count, Math.ceil((events * profile.idleEventGapUs) / everyUs));
    const wantedUs = extreme === 'time' ? events * this.#eventGapUs(kind) : (series.count + 2) * everyUs;
    const lengthUs = this.#allowedLength(wantedUs);
    this.addMessages();
    // The messages are the backlog of a client that is away, or the history of a server that restarts.
    const isBacklog = extreme === 'time' || kind?.hits === 'client';
    traffic.send(traffic.notFrom(this.#mainClient), { ...series, atUs: this.nowUs + everyUs, everyUs });
    if (kind === undefined || !isBacklog) this.nowUs += lengthUs;
    if (kind === undefined) return;
    const outage = this.#drawOutage(kind, this.#mainClient, isBacklog ? lengthUs : this.#drawLength(kind));
    this.#addFault(outage);
    this.nowUs += outage.lengthUs + this.#recoveryUs(outage);
  }

  /** Restarts the nodes after the last confirmation, so that no later sync or retry can hide a loss of data. */
  addFinalRestart(kind: OutageKind): void {
    const targets = this.#serversFor(kind).map(({ name }) => name);
    this.#addFault({ kind, targets, client: undefined, lengthUs: this.#allowedLength(100_000) });
  }

  /** All senders keep sending for several periods of a timer, or as long as the budget lasts. */
  addSteadyTraffic(): void {
    const senders = this.#traffic.several();
    const count = Math.ceil(this.#traffic.affordable(2 * ordinaryEvents, 0).count / Math.max(1, senders.length));
    const everyUs = Math.min(Math.ceil((8 * this.#drawTimer(8)) / count), 2 * this.#latencyUs);
    this.#traffic.send(senders, { atUs: this.nowUs, count, everyUs });
    this.nowUs += count * everyUs + 5 * this.#latencyUs;
  }

  /** Ordinary traffic, which has settled at the end. */
  addMessages(): void {
    const random = this.#random;
    const traffic = this.#traffic;
    const latencyUs = this.#latencyUs;
    let senders = traffic.from();
    let count = random.integer(1, 2);
    let everyUs = random.logUniform(latencyUs / 10, latencyUs);
    if (this.#has('timers', 30)) {
      count = random.integer(3, 6);
      everyUs = this.#drawTimer(count) + random.integer(0, this.#options.roundTripUs);
    } else if (this.#has('bursts', 50)) {
      senders = [...senders, ...traffic.from()];
      count = random.logUniform(3, 20);
      if (random.chance(70)) everyUs = 0;
    } else if (random.chance(40)) senders = [...senders, ...traffic.from()];
    traffic.send(senders, { atUs: this.nowUs, count, everyUs });
    this.nowUs += (count - 1) * everyUs + 5 * latencyUs + random.logUniform(20_000, secondUs);
  }

  /** Whether the feature is in the seed's swarm configuration, and a draw with this chance succeeds. */
  #has(feature: Feature, percent = 100): boolean {
    return this.#options.swarm.has(feature) && this.#random.chance(percent);
  }

  get #hasBudget(): boolean {
    return this.#cost < this.#maxCost && this.faults.length < maxFaults;
  }

  get #cost(): number {
    return this.#traffic.events + this.#faultEvents + this.nowUs / this.#options.profile.idleEventGapUs;
  }

  /** The profile had one client that retried. While a server is down, all nodes do. */
  #eventGapUs(kind: OutageKind | undefined): number {
    const { idleEventGapUs, nodes } = this.#options.profile;
    return Math.ceil(idleEventGapUs / (kind?.hits === 'server' ? nodes.length : 1));
  }

  /** Other members send meanwhile. */
  #changeMembership(verb: 'leave' | 'join', { client, room }: Sender): void {
    const spanUs = 4 * this.#latencyUs;
    if (this.nowUs + spanUs > this.#options.endUs) return;
    this.#traffic.absent = client;
    this.#traffic.spread(this.#traffic.from(), this.nowUs, spanUs, 3);
    this.#traffic.operations.push({ at: formatDuration(this.nowUs + spanUs / 2), client, [verb]: room });
    this.nowUs += spanUs + this.#options.profile.reconnectUs;
    if (verb === 'join') this.#traffic.absent = undefined;
  }

  #addEpisode(kind: OutageKind, client: string | undefined): void {
    const random = this.#random;
    const traffic = this.#traffic;
    const isSeries = this.#has('again', 80);
    // A mere stall ends a connection only by a timeout.
    const isStall = isSeries && !kind.restarts && !outageKinds.disconnects.includes(kind);
    const wantedUs = isStall ? this.#drawNearTimer(2 * this.#options.profile.reconnectUs) : this.#drawLength(kind);
    const outage = this.#drawOutage(kind, client, wantedUs);
    const { lengthUs } = outage;
    this.#addFault(outage, this.#drawStartInTraffic(outage));
    if (this.#has('during', 90) || this.#has('nested')) {
      const senders = [...traffic.notFrom(client), ...(random.chance(50) ? traffic.from(client) : [])];
      for (const sender of senders)
        traffic.spread([sender], this.nowUs, lengthUs, random.logUniform(1, this.#has('bursts') ? 20 : 4));
    }
    if (this.#options.kinds.length > 1 ? random.chance(75) : this.#has('nested', 55)) this.#addNested(outage);
    this.nowUs += lengthUs;
    if (isSeries) this.#addRepetitions(outage);
    if (this.#has('busy-recovery'))
      traffic.spread(traffic.notFrom(client), this.nowUs, this.#returnUs(outage), random.logUniform(20, 60));
    this.nowUs += this.#recoveryUs(outage);
  }

  /** The outage comes back during its own recovery or just after it, while one client keeps sending. */
  #addRepetitions(outage: Placed): void {
    const random = this.#random;
    const { profile, limits } = this.#options;
    const { kind, targets, client, lengthUs } = outage;
    const isAimed = random.chance(this.#has('at-events') ? 90 : 40);
    const senders = isAimed ? this.#traffic.from(client) : this.#traffic.notFrom(client);
    const nodes = kind.restarts || client === undefined ? targets : [client];
    const phase = kind.restarts && kind.hits !== 'client' ? 'restart' : 'reconnect';
    const recoveryUs = this.#recoveryUs(outage);
    const maxCost = this.#cost + ordinaryEvents / 2;
    // Two faults must not wait for the same reconnect. Together they can be one long absence.
    const gapUs = Math.max(lengthUs, profile.reconnectUs);
    for (let nth = 1; nth < Math.min(maxSeries, Math.floor(limits.absenceUs / gapUs)) && this.#cost < maxCost; nth++) {
      const atEvent = isAimed ? this.#drawEvent(phase, nodes) : undefined;
      if (!atEvent)
        this.nowUs += random.chance(kind.restarts ? 50 : 15) ? random.logUniform(1_000, recoveryUs) : recoveryUs;
      this.#addFault(outage, atEvent);
      this.#traffic.send(senders, { atUs: this.nowUs, count: 2, everyUs: Math.floor(lengthUs / 2) });
      this.nowUs += atEvent ? gapUs : lengthUs;
    }
  }

  /** The outage begins while some message is at each stage of its path, or in an idle system. */
  #drawStartInTraffic({ kind, client, targets }: Placed): ScenarioFragment | undefined {
    const random = this.#random;
    const traffic = this.#traffic;
    // A service that syncs each write has unsynced data for about a millisecond.
    const atWrite =
      kind.losesUnsyncedData && random.chance(50) ? this.#drawEvent('message', targets, 'disk write') : undefined;
    if (atWrite === undefined && !this.#has('at-events', 85)) return undefined;
    const atEvent = atWrite ?? (random.chance(50) ? this.#drawEvent('message', targets) : undefined);
    const count = random.integer(2, 4) * (this.#has('bursts', 70) ? 5 : 1);
    const everyUs = Math.ceil(this.#latencyUs / count);
    traffic.send([...traffic.from(client), ...traffic.notFrom(client)], { atUs: this.nowUs, count, everyUs });
    this.nowUs += atEvent ? 2 * this.#latencyUs : random.integer(everyUs, Math.ceil(1.3 * this.#latencyUs));
    return atEvent;
  }

  /** One of the next events of these nodes, of a kind that the profiling run has shown in this phase. */
  #drawEvent(phase: Phase, names: readonly string[], onlyKind?: string): ScenarioFragment | undefined {
    const { nodes, events } = this.#options.profile;
    const shown = nodes.flatMap(({ name, program }) =>
      events
        .filter((event) => names.includes(name) && event.phase === phase && event.program === program)
        .filter(({ kind }) => kind === (onlyKind ?? kind))
        .map(({ patternAt, count }) => ({ after: patternAt(name), count })),
    );
    if (shown.length === 0) return undefined;
    const { after, count } = this.#random.oneOf(shown);
    const nth = this.#random.oneOf([this.#random.integer(1, count), this.#random.logUniform(1, count)]);
    return { from: formatDuration(this.nowUs), after, nth };
  }

  /** Other faults begin with the outage or during it. They are of another class if the seed has several. */
  #addNested(outer: Placed): void {
    const random = this.#random;
    const { kinds } = this.#options;
    const others = random.oneOf(kinds.filter((each) => kinds.length === 1 || !each.includes(outer.kind)));
    const count = others.some(({ restarts }) => restarts)
      ? 1
      : random.logUniform(1, Math.min(8, outer.lengthUs / 50_000));
    for (let nth = 0; nth < count; nth++) {
      const lengthUs = random.logUniform(2_000, outer.lengthUs / count);
      const inner = this.#drawOutage(random.oneOf(others), outer.client, lengthUs, outer.targets);
      if (inner.kind.restarts && outer.kind.restarts && outer.targets.includes(itemAt(inner.targets, 0))) continue;
      const afterUs = nth === 0 && random.chance(50) ? 0 : random.integer(0, outer.lengthUs);
      this.#addFault(inner, { at: formatDuration(this.nowUs + afterUs) });
    }
  }

  /** Fills the buffers, which are bounded by bytes or by count: early in a long outage, or else with one burst. */
  #addBacklog(kind: OutageKind | undefined): void {
    const series = this.#traffic.affordable(3 * ordinaryEvents, this.#random.logUniform(4_000, 20_000));
    const outage = kind && this.#drawOutage(kind, this.#mainClient, this.#drawLong(kind));
    const everyUs = Math.min(this.#latencyUs, Math.floor((outage?.lengthUs ?? 0) / (3 * series.count)));
    if (outage) this.#addFault(outage);
    this.#traffic.send(this.#traffic.notFrom(this.#mainClient), { ...series, atUs: this.nowUs + 1, everyUs });
    if (outage) this.nowUs += outage.lengthUs + this.#recoveryUs(outage);
    else this.nowUs += Math.min(series.count * this.#latencyUs, this.#longUs());
  }

  #drawOutage(kind: OutageKind, client: string | undefined, wantedUs: number, spared: readonly string[] = []): Placed {
    const lengthUs = this.#allowedLength(wantedUs);
    if (kind.hits === 'client')
      return { kind, client, lengthUs, targets: [defined(client, 'the client of an outage')] };
    const all = this.#serversFor(kind);
    const one = this.#random.oneOf(all.filter(({ name }) => !spared.includes(name))) ?? this.#random.oneOf(all);
    const copies = all.filter(({ program }) => program === one.program);
    const hit = this.#has('all-servers') ? all : this.#random.oneOf([[one], [one], copies, copies, all]);
    return { kind, client, lengthUs, targets: hit.map(({ name }) => name) };
  }

  #serversFor(kind: OutageKind): readonly ProfiledNode[] {
    const all = nodesHitBy(kind, this.#options.profile);
    const copies = all.filter(({ program }) => program === this.#options.onlyProgram);
    return copies.length > 0 ? copies : all;
  }

  #addFault({ kind, targets, lengthUs }: Placed, start: ScenarioFragment = { at: formatDuration(this.nowUs) }): void {
    const { profile, limits, endUs } = this.#options;
    if (this.nowUs + lengthUs > endUs) return;
    const retries = lengthUs / this.#eventGapUs(kind) - lengthUs / profile.idleEventGapUs;
    this.#faultEvents += retries + (kind.restarts ? profile.restartEvents : 0);
    const target = targets.length === 1 ? itemAt(targets, 0) : targets;
    const rule = kind.rule({
      random: this.#random,
      target,
      cut: { isolate: target },
      clients: this.#clients,
      length: formatDuration(Math.max(1_000, lengthUs)),
      timerUs: this.#drawTimer(),
      maxStepUs: limits.clockStepUs,
      hasOwnGrace: profile.nodes.some(({ name, stopGraceUs }) => targets.includes(name) && stopGraceUs !== undefined),
    });
    this.faults.push({ ...start, ...rule });
  }

  /** From the end of an outage until clients are connected again, if they do not back off. */
  #returnUs({ kind }: Placed): number {
    const { profile, roundTripUs } = this.#options;
    return Math.max(kind.restarts ? profile.restartUs : 0, Math.ceil(1.3 * profile.reconnectUs)) + 5 * roundTripUs;
  }

  /** Clients and TCP back off, so a longer outage takes longer to recover from. */
  #recoveryUs(outage: Placed): number {
    return 2 * this.#returnUs(outage) + Math.min(outage.lengthUs, this.#longUs()) + secondUs / 2;
  }

  /** Most outages are short. Some end just when a timer of the programs expires, and some outlast several. */
  #drawLength(kind: OutageKind): number {
    const random = this.#random;
    if (random.chance(this.#has('timers') ? 70 : 20)) return this.#drawNearTimer();
    if (random.chance(this.#has('one-program') ? 30 : 10)) return this.#drawLong(kind);
    // After a short outage, a retry races with the first attempt.
    const [minUs, maxUs] = this.#has('at-events', 50) ? [2_000, 200_000] : [50_000, 5 * secondUs];
    return random.logUniform(minUs, maxUs);
  }

  #drawLong(kind: OutageKind): number {
    return this.#random.logUniform(8 * secondUs, this.#longUs(kind));
  }

  #allowedLength(us: number): number {
    const { limits, endUs } = this.#options;
    return Math.max(1_000, Math.min(us, limits.absenceUs, Math.floor((endUs - this.nowUs) / 2)));
  }

  /** Long enough for sessions to expire and for the cleanup that follows. */
  #drawSilence(): number {
    if (this.#has('timers', 80)) return this.#drawNearTimer();
    const cleanupUs = this.#random.integer(0, 5 * Math.max(writeBackUs, this.#drawTimer()));
    return Math.min(writeBackUs + cleanupUs, this.#longUs());
  }

  /** Ends within a message's latency of a timer, or between its first and its second expiry. */
  #drawNearTimer(minUs = 0): number {
    const timerUs = this.#drawTimer(1, minUs);
    const marginUs = Math.min(Math.floor(timerUs / 2), this.#latencyUs);
    return timerUs + this.#random.integer(-marginUs, this.#random.chance(50) ? marginUs : timerUs);
  }

  /** A timer of the programs, of which so many periods fit into an ordinary episode. */
  #drawTimer(periods = 1, minUs = 0): number {
    const timersUs = this.#options.profile.timersUs.filter((us) => us >= minUs && periods * us <= this.#longUs());
    return this.#random.oneOf(timersUs) ?? secondUs;
  }

  /** The longest wait of an ordinary episode. */
  #longUs(kind?: OutageKind): number {
    const affordableUs = Math.max(10 * secondUs, ordinaryEvents * this.#eventGapUs(kind));
    return Math.min(affordableUs, this.#options.limits.absenceUs, Math.floor(this.#options.endUs / 3));
  }
}
