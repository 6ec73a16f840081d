/**
 * Draws operations and faults as a series of episodes. Each episode is one outage with the messages around it:
 *
 *     messages   silence   in flight │ outage: messages during it │ reconnect: burst, second fault │ recovery
 *
 * As in swarm testing, each seed enables a few features, such as `silences` or `in-flight`. They decide which parts
 * occur.
 */
import { formatDuration, type Range, type Scenario } from '../../../scenario/index.ts';
import { formatSize } from '../../../scenario/values/units.ts';
import { duration, type RandomStream, roundToTwoDigits, type ScenarioFragment } from '../random-stream.ts';
import { formatLength, nodesHitBy, type OutageKind } from './outages.ts';
import type { ProfiledNode, ProgramProfile } from './profile.ts';
import type { Feature, SwarmConfig } from './swarm.ts';

export interface Sender {
  readonly client: string;
  readonly room: string;
}

export interface EpisodeOptions {
  /** The nodes and their timing, as a short run has measured them. */
  readonly profile: ProgramProfile;
  readonly swarm: SwarmConfig;
  /** For each fault class of the seed, its kinds of outages. */
  readonly kinds: readonly (readonly OutageKind[])[];
  /** The seed's fault classes allow a client to go offline. */
  readonly canDisconnect: boolean;
  readonly senders: readonly Sender[];
  readonly sizeBytes: Range;
  /** Between a client and a server. */
  readonly roundTripUs: number;
  /** The first message waits until the clients have connected. */
  readonly startUs: number;
  /** No episode begins later. Outages and silences are shortened to end not long after it. */
  readonly lastStartUs: number;
  /** Messages and faults that would end later are left out. */
  readonly endUs: number;
  readonly limits: Pick<Scenario['limits'], 'absenceUs' | 'clockStepUs'>;
}

const secondUs = 1_000_000;

/** Linux writes dirty pages back within this time, so a longer silence makes all earlier messages durable. */
const writeBackUs = 35 * secondUs;

/** TCP retransmits a lost SYN after this time (RFC 6298, 2.1). */
const synRetransmitUs = secondUs;

/** Bounds the bytes of a run. A backlog needs up to 7 MiB to fill the buffers of a connection. */
const maxSentBytes = 8_000_000;

export class Episodes {
  /** Entries for the scenario file's `operations:` and `faults:`. */
  readonly operations: ScenarioFragment[] = [];
  readonly faults: ScenarioFragment[] = [];
  nowUs: number;
  readonly #random: RandomStream;
  readonly #options: EpisodeOptions;
  /** From a broadcast to its delivery and its confirmation. */
  readonly #messageLatencyUs: number;
  readonly #clients: readonly string[];
  /** Most outages of a run hit the same client, because damage adds up. */
  readonly #mainTarget: string | undefined;
  readonly #senders: readonly Sender[];
  #sentBytes = 0;
  #hasBacklog = false;

  constructor(random: RandomStream, options: EpisodeOptions) {
    this.#random = random;
    this.#options = options;
    this.nowUs = options.startUs;
    const syncUs = options.swarm.has('slow-disks') ? 50_000 : 0;
    this.#messageLatencyUs = options.profile.broadcastUs + options.roundTripUs + syncUs;
    this.#clients = nodesHitBy({ hits: 'client' }, options.profile).map(({ name }) => name);
    this.#mainTarget = random.oneOf(this.#clients);
    const others = options.senders.filter(({ client }) => client !== this.#mainTarget);
    // With the feature `lurker`, the main target never sends.
    this.#senders = options.swarm.has('lurker') && others.length > 0 ? others : options.senders;
  }

  /** Adds `count` episodes. If the seed has one fault class, an episode with a restart counts as two. */
  addAll(count: number): void {
    const { kinds, lastStartUs } = this.#options;
    for (let done = 0; done < count && this.nowUs < lastStartUs; done++) {
      this.#addMessages();
      if (this.#has('silences', 60)) this.nowUs += Math.min(this.#drawSilence(), this.#options.limits.absenceUs);
      if (kinds.length === 0) continue;
      const kindsOfClass = kinds[done % kinds.length]!;
      const kind = done < kinds.length ? kindsOfClass[0]! : this.#random.oneOf(kindsOfClass);
      // With `again`, a second fault hits the recovery from this one.
      this.#addOutage(kind, this.#has('again', 80));
      if (kind.restarts) done += kinds.length === 1 ? 1 : 0;
    }
    this.#addMessages();
  }

  /** Restarts the nodes after the last confirmation, so that no later sync or retry can hide a loss of data. */
  addFinalRestart(kind: OutageKind, nodes: readonly ProfiledNode[]): void {
    this.#fillQueue(kind);
    const target = nodes.map(({ name }) => name);
    this.#addFault(this.nowUs, { at: formatDuration(this.nowUs), ...this.#ruleOf(kind, target, 100_000) });
  }

  /**
   * A client connects again, and the last messages of the run commit while its server reads the backlog. A short cut
   * drops the backend's reply to that read. TCP retransmits the reply after at least 200 ms, so notifications on other
   * connections overtake it. No later message hides a lost wake-up.
   */
  addFinalReconnect(): void {
    const { profile, roundTripUs } = this.#options;
    const servers = profile.nodes.filter(({ isClient }) => !isClient);
    const from = servers.flatMap(({ name, isBackend }) => (isBackend ? name : []));
    const to = servers.flatMap(({ name, isBackend, isReliable }) => (isBackend || isReliable ? [] : name));
    // A reconnect of the main target could repair the damage of the earlier outages.
    const client = this.#random.oneOf(this.#clients.filter((name) => name !== this.#mainTarget));
    const senders = new Set(this.#options.senders.flatMap((sender) => (sender.client === client ? [] : sender.client)));
    const onlineUs = this.nowUs + this.#messageLatencyUs;
    const cutUs = 4 * roundTripUs + profile.broadcastUs;
    const endUs = onlineUs + 2 * profile.reconnectUs + 2 * cutUs + secondUs;
    if (client === undefined || senders.size === 0 || from.length === 0 || to.length === 0) return;
    if (endUs > this.#options.endUs) return;
    const reconnect = { from: formatDuration(onlineUs), after: { sent: 'syn', from: client } };
    this.faults.push(
      { at: formatDuration(this.nowUs), disconnect: client, for: formatLength(this.#messageLatencyUs) },
      { ...reconnect, partition: { from, to }, for: formatLength(cutUs) },
      { ...reconnect, wait: formatLength(cutUs), burst: [...senders].slice(0, 2), messages: 1, for: '1ms' },
    );
    // The client is online already. This operation only delays the heal, after which no fault would begin.
    this.operations.push({ at: formatDuration(endUs), connect: client });
    this.nowUs = endUs;
  }

  /** A restart can lose only jobs that are waiting. So the workers of a job queue stop until the servers are back. */
  #fillQueue(kind: OutageKind): void {
    const workers = nodesHitBy(kind, this.#options.profile).flatMap((node) => (node.isQueueWorker ? node.name : []));
    const producer = this.#options.senders.find(({ client }) => !workers.includes(client));
    if (workers.length === 0 || producer === undefined) return;
    // A worker may need a moment to shut down.
    const fillUs = secondUs + 10 * this.#messageLatencyUs;
    for (const worker of workers) {
      const rule = this.#ruleOf(kind, [worker], fillUs + secondUs);
      this.#addFault(this.nowUs + fillUs + secondUs, { at: formatDuration(this.nowUs), ...rule });
    }
    this.#send(producer, this.nowUs + secondUs, 3, this.#messageLatencyUs);
    this.nowUs += fillUs;
  }

  /** The client is offline from the start, and connects after the first messages. */
  addInitialDisconnect(): void {
    if (this.#mainTarget === undefined) return;
    const durationUs = this.nowUs + this.#random.logUniform(this.#messageLatencyUs, 3 * secondUs);
    this.#addFault(durationUs, { at: '0s', disconnect: this.#mainTarget, for: formatLength(durationUs) });
  }

  /** Whether the feature is in the seed's swarm configuration, and a draw with this chance succeeds. */
  #has(feature: Feature, percent = 100): boolean {
    return this.#options.swarm.has(feature) && this.#random.chance(percent);
  }

  /** Ordinary traffic, which has settled at the end. */
  #addMessages(): void {
    const random = this.#random;
    const isBurst = this.#has('bursts', 50);
    const count = isBurst ? random.logUniform(3, 20) : random.integer(1, 2);
    const everyUs =
      isBurst && random.chance(70) ? 0 : random.logUniform(this.#messageLatencyUs / 10, this.#messageLatencyUs);
    this.#send(this.#drawSender(), this.nowUs, count, everyUs);
    if (random.chance(isBurst ? 70 : 40)) this.#send(this.#drawSender(), this.nowUs, count, everyUs);
    this.nowUs += count * everyUs + 4 * this.#messageLatencyUs + random.logUniform(20_000, secondUs);
  }

  #addOutage(kind: OutageKind, hasSecondFault: boolean): void {
    const random = this.#random;
    const { profile, roundTripUs, kinds } = this.#options;
    const client = random.chance(80) ? this.#mainTarget : random.oneOf(this.#clients);
    const durationUs = Math.min(this.#drawLength(kind), this.#options.limits.absenceUs);
    const writers = kind.losesUnsyncedData ? nodesHitBy(kind, profile).filter((node) => node.writesMessages) : [];
    if (writers.length > 0 && random.chance(50)) this.#addFaultAfterWrite(kind, writers, client, durationUs);
    else {
      if (this.#has('in-flight', 85)) this.#addMessagesInFlight(client);
      const rule = this.#ruleOf(kind, this.#drawTarget(kind, client), durationUs);
      this.#addFault(this.nowUs + durationUs, { at: formatDuration(this.nowUs), ...rule });
    }
    if (kind.needsBacklog && !this.#hasBacklog) this.#addBacklog(client, durationUs);
    else if (this.#has('during', 90)) this.#addMessagesDuring(client, durationUs);
    if (kinds.length > 1 && random.chance(60)) this.#addOverlap(kind, client, durationUs);
    this.nowUs += durationUs;

    const reconnect = { from: formatDuration(this.nowUs), after: { sent: 'syn', from: client ?? 'clients' } };
    const handshakeUs =
      random.logUniform(2 * roundTripUs, 8 * roundTripUs) + random.integer(0, 2 * profile.broadcastUs);
    const hasBurst = this.#has('at-reconnect');
    const delayUs = hasBurst ? this.#addLostSyn(reconnect, client) : 0;
    if (hasBurst) this.#addBurst(reconnect, client, delayUs, handshakeUs);
    this.nowUs += delayUs;
    // Clients back off, so a longer outage takes longer to recover from.
    const recoveryUs = 2 * profile.reconnectUs + 20 * roundTripUs + Math.min(durationUs, 5 * secondUs) + secondUs / 2;
    const second = random.oneOf(random.oneOf(kinds));
    if (hasSecondFault && random.chance(this.#has('at-reconnect') ? 80 : 25)) {
      const secondRule = this.#ruleOf(second, this.#drawTarget(second, client), random.logUniform(10_000, secondUs));
      const wait = `${formatDuration(delayUs)}..${formatDuration(delayUs + roundToTwoDigits(handshakeUs))}`;
      this.#addFault(this.nowUs, { ...reconnect, wait, ...secondRule });
      this.nowUs += 2 * recoveryUs;
    } else if (hasSecondFault) {
      this.nowUs += random.chance(second.restarts ? 50 : 15) ? random.logUniform(1_000, recoveryUs) : recoveryUs;
      this.#addOutage(second, false);
    } else this.nowUs += recoveryUs;
  }

  /**
   * Sends a few messages, and injects the fault right after one of the writes that follow. A service that syncs each
   * write has unsynced data for about a millisecond, which a fault at a random time misses.
   */
  #addFaultAfterWrite(
    kind: OutageKind,
    writers: readonly ProfiledNode[],
    client: string | undefined,
    durationUs: number,
  ): void {
    const count = this.#random.integer(1, 4);
    const target = this.#drawServers(writers);
    const timing = { from: formatDuration(this.nowUs), after: { wrote: target }, nth: this.#random.integer(1, count) };
    this.#send(this.#drawSender(client), this.nowUs, count, this.#messageLatencyUs);
    this.nowUs += count * this.#messageLatencyUs;
    this.#addFault(this.nowUs + durationUs, { ...timing, ...this.#ruleOf(kind, target, durationUs) });
  }

  /** A short fault of another class begins during the outage, and after the client has sent a message. */
  #addOverlap(first: OutageKind, client: string | undefined, durationUs: number): void {
    const random = this.#random;
    const kind = random.oneOf(
      random.oneOf(this.#options.kinds.filter((kindsOfClass) => !kindsOfClass.includes(first))),
    );
    const afterUs = random.integer(0, Math.floor(durationUs / 2));
    this.#send(this.#drawSender(client), this.nowUs + Math.floor(afterUs / 2), 1, 0);
    const rule = this.#ruleOf(kind, this.#drawTarget(kind, client), random.logUniform(2_000, durationUs));
    this.#addFault(this.nowUs + afterUs + durationUs, { at: formatDuration(this.nowUs + afterUs), ...rule });
  }

  /** When the outage begins, some message is at each stage of its path. */
  #addMessagesInFlight(client: string | undefined): void {
    const count = this.#random.integer(2, 4);
    const everyUs = Math.ceil(this.#messageLatencyUs / count);
    const factor = this.#has('bursts', 70) ? 5 : 1;
    this.#send(this.#drawSender(client), this.nowUs, count * factor, Math.floor(everyUs / factor));
    this.#send(this.#drawOtherSender(client), this.nowUs, count, everyUs);
    this.nowUs += this.#random.integer(everyUs, Math.ceil(1.3 * this.#messageLatencyUs));
  }

  #addMessagesDuring(client: string | undefined, durationUs: number): void {
    const senders = [this.#drawOtherSender(client), ...(this.#random.chance(60) ? [this.#drawSender(client)] : [])];
    for (const sender of senders) {
      const count = this.#random.logUniform(1, this.#has('bursts') ? 20 : 4);
      const everyUs = Math.floor(durationUs / (count + 1));
      this.#send(sender, this.nowUs + this.#random.integer(1, everyUs), count, everyUs);
    }
  }

  /** Fills the buffers in the first third of the outage. Queues are bounded by bytes or by count, so both are tried. */
  #addBacklog(client: string | undefined, durationUs: number): void {
    this.#hasBacklog = true;
    const { min, max } = this.#options.sizeBytes;
    const isMany = this.#random.chance(60);
    const count = isMany ? this.#random.integer(150, 250) : this.#random.logUniform(6, 70);
    const sizeBytes = isMany ? Math.max(min, Math.min(max, this.#random.logUniform(4_000, 16_000))) : max;
    this.#send(this.#drawOtherSender(client), this.nowUs + 1, count, Math.floor(durationUs / (3 * count)), sizeBytes);
  }

  /**
   * A message takes longer to commit than a client to connect, so a burst that begins with the SYN is often too late.
   * Clients back off at random, so the time of the first SYN is unknown. But if that SYN is lost, the time of its
   * retransmission is known. Returns the delay of the connection: 0 if no SYN is lost.
   */
  #addLostSyn(reconnect: ScenarioFragment, client: string | undefined): number {
    // The other reconnects stay fast, and so race with the end of the old connection.
    const isLost = this.#random.fork(`syn ${this.nowUs}`).chance(75);
    if (!isLost || !this.#options.canDisconnect || client === undefined) return 0;
    const rule = { disconnect: client, silent: true, for: formatLength(synRetransmitUs / 2) };
    this.#addFault(this.nowUs + synRetransmitUs, { ...reconnect, ...rule });
    return synRetransmitUs;
  }

  /** The handshake begins `delayUs` after the first SYN. One burst spans it. With a delay, another precedes it. */
  #addBurst(reconnect: ScenarioFragment, client: string | undefined, delayUs: number, handshakeUs: number): void {
    const senders = [this.#drawOtherSender(client), this.#drawSender(client)].flatMap((sender) => sender?.client ?? []);
    if (senders.length === 0) return;
    const burst = [...new Set(senders.slice(0, this.#random.integer(1, 2)))];
    const rule = { ...reconnect, burst, messages: this.#random.integer(6, 20) };
    const add = (waitUs: number, forUs: number) =>
      this.#addFault(this.nowUs + waitUs, { ...rule, wait: formatDuration(waitUs), for: duration(forUs) });
    add(delayUs, handshakeUs);
    const leadUs = Math.min(delayUs, handshakeUs + this.#messageLatencyUs);
    if (leadUs > 0) add(delayUs - leadUs, leadUs);
  }

  #addFault(endUs: number, rule: ScenarioFragment): void {
    if (endUs <= this.#options.endUs) this.faults.push(rule);
  }

  #send(sender: Sender | undefined, atUs: number, wanted: number, everyUs: number, size = this.#drawSize()): void {
    if (sender === undefined || atUs + wanted * everyUs > this.#options.endUs) return;
    const fits = (bytes: number) => this.#sentBytes + wanted * bytes <= maxSentBytes;
    const sizeBytes = fits(size) ? size : this.#options.sizeBytes.min;
    const count = fits(sizeBytes) || sizeBytes < 1_000 ? wanted : 1;
    this.#sentBytes += count * sizeBytes;
    this.operations.push({
      at: formatDuration(atUs),
      client: sender.client,
      broadcast: sender.room,
      size: formatSize(sizeBytes),
      ...(count > 1 && { count, every: formatDuration(everyUs) }),
    });
  }

  #drawSize(): number {
    const { min, max } = this.#options.sizeBytes;
    const size = this.#has('large', 60) ? this.#random.logUniform(1_000, 2 * max) : this.#random.logUniform(10, 300);
    return Math.max(min, Math.min(max, size));
  }

  /** The given client if it can send, else any. */
  #drawSender(client?: string): Sender | undefined {
    return this.#drawSenderWhere((sender) => sender.client === client);
  }

  #drawOtherSender(client: string | undefined): Sender | undefined {
    return this.#drawSenderWhere((sender) => sender.client !== client);
  }

  #drawSenderWhere(isPreferred: (sender: Sender) => boolean): Sender | undefined {
    const senders = this.#senders;
    return this.#random.oneOf(senders.some(isPreferred) ? senders.filter(isPreferred) : senders);
  }

  #drawTarget(kind: OutageKind, client: string | undefined): readonly string[] {
    return kind.hits === 'client' ? [client!] : this.#drawServers(nodesHitBy(kind, this.#options.profile));
  }

  /** One of the nodes, all instances of its program, or all of them. */
  #drawServers(nodes: readonly ProfiledNode[]): readonly string[] {
    const one = this.#random.oneOf(nodes);
    const instances = nodes.filter(({ program }) => program === one.program);
    return this.#random.oneOf([[one], [one], [one], instances, nodes]).map(({ name }) => name);
  }

  #ruleOf(kind: OutageKind, names: readonly string[], durationUs: number): ScenarioFragment {
    const random = this.#random;
    const target = names.length === 1 ? names[0]! : names;
    return kind.rule({
      random,
      target,
      clients: this.#clients,
      length: formatLength(Math.min(durationUs, this.#options.limits.absenceUs)),
      timerUs: this.#drawTimer(),
      maxStepUs: this.#options.limits.clockStepUs,
      hasOwnGrace: this.#options.profile.nodes.some(
        ({ name, stopGraceUs }) => names.includes(name) && stopGraceUs !== undefined,
      ),
    });
  }

  /** Most outages are short. Some end just when a timer of the programs expires, and some outlast several. */
  #drawLength({ needsBacklog }: OutageKind): number {
    const random = this.#random;
    // `timers`: durations are close to those of the programs' own timers.
    if (this.#has('timers', 70)) return this.#drawNearTimer();
    // After a short outage, a retry races with the first attempt.
    if (!needsBacklog && this.#has('in-flight', 40)) return random.logUniform(2_000, 200_000);
    const isLong = random.chance(needsBacklog && !this.#hasBacklog ? 65 : 10);
    const [minUs, maxUs] = isLong ? [8 * secondUs, 60 * secondUs] : [random.chance(25) ? 2_000 : 100_000, 3 * secondUs];
    return Math.min(random.logUniform(minUs, maxUs), this.#leftUs);
  }

  /** Long enough for sessions to expire and for the cleanup that follows. */
  #drawSilence(): number {
    if (this.#has('timers', 80)) return this.#drawNearTimer();
    const longestUs = Math.max(writeBackUs, ...this.#options.profile.timersUs);
    return Math.min(writeBackUs + this.#random.integer(0, 5 * longestUs), this.#leftUs);
  }

  #drawNearTimer(): number {
    const timerUs = this.#drawTimer();
    const marginUs = Math.min(
      Math.floor(timerUs / 2),
      this.#random.oneOf([this.#messageLatencyUs, Math.floor(timerUs / 10)]),
    );
    return timerUs + this.#random.integer(-marginUs, marginUs);
  }

  #drawTimer(): number {
    const fitting = this.#options.profile.timersUs.filter((us) => us <= this.#leftUs);
    return this.#random.oneOf(fitting) ?? secondUs;
  }

  get #leftUs(): number {
    return Math.max(5 * secondUs, this.#options.lastStartUs - this.nowUs);
  }
}
