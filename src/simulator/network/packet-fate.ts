/**
 * Decides the fate of each packet. Packets are datagrams: each may be lost, duplicated, delayed, corrupted, or followed
 * by a straggler, each by a separate decision. A link fault affects only packets that are sent while it is active, not
 * those already in flight. Loopback packets take a microsecond and never fail. Reliable links only delay packets,
 * whatever a recorded decision says.
 */
import type { LinkOutage, Model, NodeId, Role } from '../../contract/index.ts';
import type { EventLog, FaultCounters } from '../engine/event-log.ts';
import { drawDeferrals, type EventQueue } from '../engine/event-queue.ts';
import type { LatencyDistribution } from '../engine/latency.ts';
import type { LossReason } from '../engine/trace.ts';
import { bernoulli, mix32, PacketDecisionKind, type PacketDecisions, uniformBelow } from '../random/index.ts';
import { type Clog, type GreyLink, LinkFaults } from './link-faults.ts';

/** More nodes than any run has. */
const maxNodes = 2 ** 24;

/**
 * The send buffer of each directed link with a bandwidth limit. Packets leave it in order at the link's rate. A packet
 * that does not fit is dropped, but an empty buffer takes a packet of any size. The only state is the time at which
 * each buffer will be empty.
 */
export class LinkQueues {
  readonly #drainedUs = new Map<number, number>();

  /** When the packet has left the buffer, in microseconds from now; -1 when it does not fit. */
  enqueue(from: NodeId, to: NodeId, sizeBytes: number, { bytesPerS, bufferBytes }: Bandwidth, nowUs: number): number {
    const link = from * maxNodes + to;
    const waitsUs = Math.max(0, (this.#drainedUs.get(link) ?? 0) - nowUs);
    const waitingBytes = Math.ceil((waitsUs * bytesPerS) / 1_000_000);
    if (waitsUs > 0 && waitingBytes + sizeBytes > bufferBytes) return -1;
    const leavesInUs = waitsUs + Math.ceil((sizeBytes * 1_000_000) / bytesPerS);
    this.#drainedUs.set(link, nowUs + leavesInUs);
    return leavesInUs;
  }

  /** When the buffer is empty, if no more packets come. */
  drainedUs(from: NodeId, to: NodeId): number {
    return this.#drainedUs.get(from * maxNodes + to) ?? 0;
  }
}

/** Reports a link whose buffer dropped a packet as an outage, until the buffer is drained. */
class FullBuffers {
  readonly #queue: EventQueue;
  readonly #log: EventLog;
  readonly #linkQueues: LinkQueues;
  readonly #outages = new Map<string, LinkOutage>();

  constructor(queue: EventQueue, log: EventLog, linkQueues: LinkQueues) {
    this.#queue = queue;
    this.#log = log;
    this.#linkQueues = linkQueues;
  }

  report(from: NodeId, to: NodeId): void {
    const link = `${from}>${to}`;
    if (this.#outages.has(link)) return;
    const outage = { from: new Set([from]), to: new Set([to]) };
    this.#outages.set(link, outage);
    this.#log.observer.outageStarted(outage);
    this.#awaitDrained(link, from, to);
  }

  endAll(): void {
    for (const link of [...this.#outages.keys()]) this.#end(link);
  }

  #awaitDrained(link: string, from: NodeId, to: NodeId): void {
    this.#queue.schedule(this.#linkQueues.drainedUs(from, to), () => {
      if (this.#linkQueues.drainedUs(from, to) > this.#queue.nowUs) this.#awaitDrained(link, from, to);
      else this.#end(link);
    });
  }

  #end(link: string): void {
    const outage = this.#outages.get(link);
    if (outage !== undefined && this.#outages.delete(link)) this.#log.observer.outageEnded(outage);
  }
}

/** The fate of one packet. A delay is the time until its arrival; -1 is never. */
export interface Fate {
  delayUs: number;
  /** Whether the packet arrives once, unchanged and not deferred. If so, ignore the fields below. */
  arrivesNormally: boolean;
  duplicateDelayUs: number;
  stragglerDelayUs: number;
  lossReason: LossReason | undefined;
  clog: Clog | undefined;
  /** Selects the bits to flip; 0 for none. */
  flips: number;
  duplicateFlips: number;
  deferrals: number;
  duplicateDeferrals: number;
}

export class Network {
  readonly links: Model['links'];
  readonly linkFaults = new LinkFaults();
  /** Whether any link has a limit. Only then do the sizes of packets matter. */
  hasBandwidthLimit: boolean;
  readonly #table: LinkTable;
  readonly #stragglerUs: NetworkModel['stragglerUs'];
  readonly #decisions: PacketDecisions;
  readonly #counters: FaultCounters;
  readonly #linkQueues = new LinkQueues();
  readonly #fullBuffers: FullBuffers;
  readonly #queue: EventQueue;
  /** Whether events of the same microsecond happen in random order. */
  readonly #hasRandomOrder: boolean;
  #hasNoRandomFaults = false;
  #sizeBytes = 0;
  /** Overwritten by each call of `decide`. */
  readonly #fate: Fate = {
    delayUs: 0,
    arrivesNormally: true,
    duplicateDelayUs: -1,
    stragglerDelayUs: -1,
    lossReason: undefined,
    clog: undefined,
    flips: 0,
    duplicateFlips: 0,
    deferrals: 0,
    duplicateDeferrals: 0,
  };

  constructor(
    queue: EventQueue,
    log: EventLog,
    options: {
      readonly roles: readonly (Role | undefined)[];
      readonly model: NetworkModel;
      readonly packets: PacketDecisions;
    },
  ) {
    this.#queue = queue;
    this.links = options.model.links ?? 'fair-loss';
    this.#table = new LinkTable(options.roles, options.model);
    this.#stragglerUs = options.model.stragglerUs;
    this.#decisions = options.packets;
    this.#counters = log.counters;
    this.#fullBuffers = new FullBuffers(queue, log, this.#linkQueues);
    this.#hasRandomOrder = queue.hasRandomOrder;
    this.hasBandwidthLimit = this.#table.hasBandwidthLimit;
  }

  medianLatencyUs(from: NodeId, to: NodeId): number {
    return this.#table.modelOf(from, to).latency.medianUs;
  }

  allowRandomFaults(isAllowed: boolean): void {
    this.#hasNoRandomFaults = !isAllowed;
  }

  /** Ends random faults and bandwidth limits. Latency and link faults stay. */
  disableRandomFaults(): void {
    this.#hasNoRandomFaults = true;
    this.hasBandwidthLimit = false;
  }

  /** Ends the outages of links whose buffer is full. */
  endFullBufferOutages(): void {
    this.#fullBuffers.endAll();
  }

  /** Sets the packet size for the next call of `decide`. Needed only if `hasBandwidthLimit`. */
  setPacketSize(sizeBytes: number): void {
    this.#sizeBytes = sizeBytes;
  }

  /** The fate of a packet that is sent now. The result is reused by the next call. */
  decide(from: NodeId, to: NodeId, kind: string, key: string | undefined): Readonly<Fate> {
    const fate = this.#fate;
    if (!fate.arrivesNormally) resetFate(fate);
    if (from === to) {
      fate.delayUs = 1;
      return fate;
    }
    const decisions = this.#decisions;
    decisions.begin(from, to, kind, key);
    const hasLinkFaults = this.linkFaults.hasAny && this.linkFaults.onPacket(from, to, kind);
    if (hasLinkFaults && this.linkFaults.isCut(from, to, kind)) return this.#lose('cut');
    const link = this.#table.modelOf(from, to);
    let waitsUs = 0;
    if (this.hasBandwidthLimit && link.bandwidth !== undefined) {
      waitsUs = this.#queueDelayUs(from, to, link.bandwidth);
      if (waitsUs < 0) return this.#lose('tail-drop');
    }
    if (hasLinkFaults) {
      const delayUs = this.#linkFaultDelayUs(from, to, kind);
      if (delayUs < 0) return this.#lose('grey-drop');
      waitsUs += delayUs;
    }
    if (!this.#hasNoRandomFaults && this.links === 'fair-loss') {
      const { lossPpm, duplicatePpm, stragglePpm, corruptPpm } = link;
      if (this.#happens(PacketDecisionKind.loss, lossPpm)) return this.#lose('drop');
      if (this.#happens(PacketDecisionKind.duplicate, duplicatePpm)) {
        this.#counters.count('duplicate');
        fate.arrivesNormally = false;
        fate.duplicateDelayUs =
          waitsUs + this.#drawLatencyUs(link, PacketDecisionKind.duplicateLatency, PacketDecisionKind.duplicateReorder);
        if (this.#hasRandomOrder) fate.duplicateDeferrals = this.#drawDeferrals(PacketDecisionKind.duplicateOrder);
        if (corruptPpm > 0) fate.duplicateFlips = this.#drawFlips(PacketDecisionKind.duplicateCorrupt, corruptPpm);
      }
      if (stragglePpm > 0) fate.stragglerDelayUs = this.#drawStragglerUs(stragglePpm);
      if (corruptPpm > 0) fate.flips = this.#drawFlips(PacketDecisionKind.corrupt, corruptPpm);
    }
    fate.delayUs = waitsUs + this.#drawLatencyUs(link, PacketDecisionKind.latency, PacketDecisionKind.reorder);
    if (this.#hasRandomOrder) fate.deferrals = this.#drawDeferrals(PacketDecisionKind.order);
    return fate;
  }

  #lose(reason: LossReason): Readonly<Fate> {
    this.#counters.count(reason);
    this.#fate.arrivesNormally = false;
    this.#fate.delayUs = -1;
    this.#fate.lossReason = reason;
    return this.#fate;
  }

  /** The delay by the send buffer; -1 when the buffer is full. */
  #queueDelayUs(from: NodeId, to: NodeId, bandwidth: Bandwidth): number {
    const { nowUs } = this.#queue;
    const isBusy = this.#linkQueues.drainedUs(from, to) > nowUs;
    const limit = this.links === 'fair-loss' ? bandwidth : { ...bandwidth, bufferBytes: Number.POSITIVE_INFINITY };
    const leavesInUs = this.#linkQueues.enqueue(from, to, this.#sizeBytes, limit, nowUs);
    if (leavesInUs < 0) this.#fullBuffers.report(from, to);
    else if (isBusy) this.#counters.count('queued');
    return leavesInUs;
  }

  /** The delay by a grey link; -1 if that link loses the packet. Also notes in `#fate` if the packet is held. */
  #linkFaultDelayUs(from: NodeId, to: NodeId, kind: string): number {
    const grey = this.linkFaults.greyOn(from, to);
    const delayUs = grey === undefined ? 0 : this.#greyDelayUs(grey);
    const clog = this.linkFaults.clogOn(from, to, kind);
    if (clog !== undefined && delayUs >= 0) {
      this.#counters.count('held');
      this.#fate.arrivesNormally = false;
      this.#fate.clog = clog;
    }
    return delayUs;
  }

  #greyDelayUs({ lossPpm, latePpm, delayUs: { min, max } }: GreyLink): number {
    if (this.links === 'fair-loss' && this.#happens(PacketDecisionKind.greyLoss, lossPpm)) return -1;
    const decisions = this.#decisions;
    const word = decisions.word(PacketDecisionKind.greyDelay);
    const isLate = latePpm === undefined || bernoulli(mix32(word), latePpm);
    return decisions.resolve(PacketDecisionKind.greyDelay, 0, isLate ? min + uniformBelow(word, max - min + 1) : 0);
  }

  #happens(decisionKind: number, ppm: number): boolean {
    const drawn = ppm > 0 && bernoulli(this.#decisions.word(decisionKind), ppm) ? 1 : 0;
    return this.#decisions.resolve(decisionKind, 0, drawn) !== 0;
  }

  /** The delay of the straggler; -1 if there is none. The decision records none as 0. */
  #drawStragglerUs(ppm: number): number {
    const word = this.#decisions.word(PacketDecisionKind.straggle);
    const { min, max } = this.#stragglerUs;
    const drawnUs = bernoulli(word, ppm) ? min + uniformBelow(mix32(word), max - min + 1) : 0;
    const lateUs = this.#decisions.resolve(PacketDecisionKind.straggle, 0, drawnUs);
    if (lateUs === 0) return -1;
    this.#fate.arrivesNormally = false;
    this.#counters.count('straggler');
    return lateUs;
  }

  /** A random word that selects the bits to flip; 0 for none. */
  #drawFlips(decisionKind: number, ppm: number): number {
    const word = this.#decisions.word(decisionKind);
    const flips = this.#decisions.resolve(decisionKind, 0, bernoulli(word, ppm) ? mix32(word) >>> 0 || 1 : 0);
    if (flips !== 0) this.#fate.arrivesNormally = false;
    return flips;
  }

  #drawDeferrals(decisionKind: number): number {
    const decisions = this.#decisions;
    const deferrals = decisions.resolve(decisionKind, 0, drawDeferrals(decisions.word(decisionKind)));
    if (deferrals > 0) this.#fate.arrivesNormally = false;
    return deferrals;
  }

  #drawLatencyUs(link: LinkModel, decisionKind: number, reorder: number): number {
    const decisions = this.#decisions;
    const latencyUs = decisions.resolve(
      decisionKind,
      link.latency.medianUs,
      link.latency.draw(decisions.word(decisionKind)),
    );
    if (this.#hasNoRandomFaults) return latencyUs;
    const drawnUs = link.reorderPpm > 0 ? reorderDelayUs(link, decisions.word(reorder)) : 0;
    const extraUs = decisions.resolve(reorder, 0, drawnUs);
    if (extraUs > 0) this.#counters.count('reorder');
    return latencyUs + extraUs;
  }
}

/** An extra delay that lets later packets overtake; mostly 0. */
function reorderDelayUs({ reorderPpm, latency }: LinkModel, word: number): number {
  return bernoulli(word, reorderPpm) ? (1 + (word & 3)) * latency.medianUs : 0;
}

function resetFate(fate: Fate): void {
  fate.arrivesNormally = true;
  fate.duplicateDelayUs = -1;
  fate.stragglerDelayUs = -1;
  fate.lossReason = undefined;
  fate.clog = undefined;
  fate.flips = 0;
  fate.duplicateFlips = 0;
  fate.deferrals = 0;
  fate.duplicateDeferrals = 0;
}

/** The random behaviour of the links between two roles. */
export interface LinkModel {
  readonly latency: LatencyDistribution;
  readonly lossPpm: number;
  readonly duplicatePpm: number;
  readonly reorderPpm: number;
  readonly stragglePpm: number;
  readonly corruptPpm: number;
  /** The limit of each directed link; undefined: unlimited. */
  readonly bandwidth: Bandwidth | undefined;
}

/** `bytesPerS` is at least 1. */
interface Bandwidth {
  readonly bytesPerS: number;
  readonly bufferBytes: number;
}

/** The region of each node, by id, and the latencies between regions. */
export interface RegionModel {
  readonly regionOf: readonly (number | undefined)[];
  readonly between: readonly (readonly (LatencyDistribution | undefined)[])[];
}

/**
 * Links by class: `client-server` when one end is a client, else `gateway-replica` when one end is a gateway. The
 * latency between two regions replaces that of the class.
 */
export interface NetworkModel {
  /** Default: `fair-loss`. */
  readonly links?: Model['links'];
  readonly 'client-server': LinkModel;
  readonly 'gateway-replica': LinkModel;
  readonly 'server-server': LinkModel;
  /** The delay of stragglers; inclusive bounds, in microseconds. */
  readonly stragglerUs: { readonly min: number; readonly max: number };
  readonly regions?: RegionModel | undefined;
}

/** Indexed by rank. A link's class is given by the higher rank of its two ends. */
const rolePairs = ['server-server', 'gateway-replica', 'client-server'] as const;
const roleRanks: Readonly<Record<Role, number>> = { server: 0, replica: 0, gateway: 1, client: 2 };

export class LinkTable {
  readonly hasBandwidthLimit: boolean;
  /** The group of each node: its region (from 1; 0 is none) times the number of classes, plus the rank of its role. */
  readonly #groups: Int32Array;
  readonly #groupCount: number;
  /** By the groups of the two ends. */
  readonly #models: readonly LinkModel[];

  constructor(roles: readonly (Role | undefined)[], model: NetworkModel) {
    const { regions } = model;
    const between = regions?.between ?? [];
    const rankOf = (node: number) => roleRanks[roles[node] ?? 'replica'];
    this.#groups = Int32Array.from(roles, (_, node) => {
      return ((regions?.regionOf[node] ?? -1) + 1) * rolePairs.length + rankOf(node);
    });
    const groups = [undefined, ...between.keys()].flatMap((region) => rolePairs.map((_, rank) => ({ region, rank })));
    this.#groupCount = groups.length;
    this.#models = groups.flatMap((a) =>
      groups.map((b) => {
        const ofClass = model[rolePairs[Math.max(a.rank, b.rank)] ?? 'server-server'];
        const latency = a.region === undefined || b.region === undefined ? undefined : between[a.region]?.[b.region];
        return latency === undefined ? ofClass : { ...ofClass, latency };
      }),
    );
    this.hasBandwidthLimit = this.#models.some(({ bandwidth }) => bandwidth !== undefined);
  }

  modelOf(from: NodeId, to: NodeId): LinkModel {
    return this.#models[(this.#groups[from] as number) * this.#groupCount + (this.#groups[to] as number)] as LinkModel;
  }
}
