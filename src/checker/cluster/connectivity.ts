/**
 * Tracks which nodes run at normal speed, which links work, and since when. Derived from events of the simulator, not
 * from reports of the protocol. Times are virtual microseconds, and `Infinity` for a node or link that fails now.
 * Single lost packets do not matter: the time limits for deliveries and responses allow for retries.
 */
import { groupBy, itemAt } from '../../base/lists.ts';
import type { LinkOutage, NodeId, NodeInfo } from '../../contract/index.ts';
import type { Voters } from './durability.ts';
import type { RoomLog } from './room-log.ts';

interface OutageRecord {
  readonly outage: LinkOutage;
  readonly sinceUs: number;
  /** `Infinity` while the outage lasts. */
  endedUs: number;
}

export class Connectivity {
  /** From this time on, the failure detector has reported all crashes. No protocol has to react earlier. */
  detectedUs = 0;
  readonly #isClient: readonly boolean[];
  readonly #servers: readonly NodeId[];
  /** The nodes with the role `server`, by tier. A node without a tier has no substitute. */
  readonly #tiers: readonly (readonly NodeInfo[])[];
  readonly #runningSinceUs: Float64Array;
  readonly #failingSinceUs: Float64Array;
  /** For each node, whether its process is up and not paused, and how many faults currently degrade it. */
  readonly #isRunning: Uint8Array;
  readonly #degradations: Uint16Array;
  readonly #degradationEndedUs = new Map<NodeId, number>();
  readonly #forgetAfterUs: number;
  /** The number of servers that are down, paused or degraded, plus the number of link outages between servers. */
  #failureCount: number;
  #serversHealthySinceUs = Number.POSITIVE_INFINITY;
  #outages: OutageRecord[] = [];

  /** Failures that ended more than `forgetAfterUs` ago are forgotten. */
  constructor(nodes: readonly (NodeInfo | undefined)[], forgetAfterUs: number) {
    this.#isClient = nodes.map((node) => node?.role === 'client');
    this.#servers = serversOf(nodes).map(({ id }) => id);
    const plainServers = serversOf(nodes).filter(({ role }) => role === 'server');
    this.#tiers = groupBy(plainServers, ({ tier, name }) => tier ?? name);
    this.#runningSinceUs = new Float64Array(nodes.length).fill(Number.POSITIVE_INFINITY);
    this.#failingSinceUs = new Float64Array(nodes.length);
    this.#isRunning = new Uint8Array(nodes.length);
    this.#degradations = new Uint16Array(nodes.length);
    this.#forgetAfterUs = forgetAfterUs;
    this.#failureCount = this.#servers.length;
  }

  /** Called when the node boots or resumes after a pause. */
  nodeUp(node: NodeId, nowUs: number): void {
    this.#isRunning[node] = 1;
    this.#update(node, nowUs);
  }

  /** Called when the node crashes or is paused. */
  nodeDown(node: NodeId, nowUs: number): void {
    this.#isRunning[node] = 0;
    this.#update(node, nowUs);
  }

  /** A degraded node (slow, or with a faulty disk or clock) is treated as not running. */
  degrade(node: NodeId, nowUs: number): void {
    this.#degradations[node] = itemAt(this.#degradations, node) + 1;
    this.#update(node, nowUs);
  }

  /** Ends one degradation of the node. */
  recover(node: NodeId, nowUs: number): void {
    this.#degradations[node] = Math.max(0, itemAt(this.#degradations, node) - 1);
    this.#degradationEndedUs.set(node, nowUs);
    this.#update(node, nowUs);
  }

  awaitDetection(dueUs: number): void {
    this.detectedUs = Math.max(this.detectedUs, dueUs);
  }

  addOutage(outage: LinkOutage, nowUs: number): void {
    // If a wider outage already covers these links, they have been down since the wider outage began.
    const wider = this.#activeOutages.filter(
      (each) => outage.from.isSubsetOf(each.outage.from) && outage.to.isSubsetOf(each.outage.to),
    );
    const sinceUs = Math.min(nowUs, ...wider.map((each) => each.sinceUs));
    this.#outages.push({ outage, sinceUs, endedUs: Number.POSITIVE_INFINITY });
    if (this.#isBetweenServers(outage)) this.#addFailure();
  }

  endOutage(outage: LinkOutage, nowUs: number): void {
    const record = this.#outages.find((each) => each.outage === outage);
    if (record === undefined) return;
    record.endedUs = nowUs;
    this.#outages = this.#outages.filter(({ endedUs }) => endedUs + this.#forgetAfterUs >= nowUs);
    if (this.#isBetweenServers(outage)) this.#removeFailure(nowUs);
  }

  /** Since when the node has been up without being paused or degraded. */
  runningSinceUs(node: NodeId): number {
    return this.#runningSinceUs[node] ?? Number.POSITIVE_INFINITY;
  }

  /** When the node last went down, was paused or was degraded; 0 if it never failed. */
  failingSinceUs(node: NodeId): number {
    return this.#failingSinceUs[node] ?? 0;
  }

  /** Since when the link has been blocked in at least one direction. Undefined if it works in both directions. */
  disconnectedSinceUs(a: NodeId, b: NodeId): number | undefined {
    const outages = this.#activeOutages.filter(({ outage }) => separates(outage, a, b));
    return outages.length === 0 ? undefined : Math.min(...outages.map(({ sinceUs }) => sinceUs));
  }

  /** Since when the link has worked in both directions. */
  linkUpSinceUs(a: NodeId, b: NodeId): number {
    let sinceUs = 0;
    for (const { outage, endedUs } of this.#outages) {
      if (endedUs > sinceUs && separates(outage, a, b)) sinceUs = endedUs;
    }
    return sinceUs;
  }

  /** Since when the client, all servers, and all links between them have been free of faults. */
  healthySinceUs(client: NodeId): number {
    let sinceUs = Math.max(this.#serversHealthySinceUs, this.runningSinceUs(client), this.detectedUs);
    for (const { outage, endedUs } of this.#outages) {
      if (endedUs > sinceUs && involves(outage, client)) sinceUs = endedUs;
    }
    return sinceUs;
  }

  /**
   * Since when each tier with the role `server` has been able to serve the client. One running server is enough, because
   * it should replace those that are down. But a server that is degraded, or has lost some links, may still send its
   * heartbeats, so nobody can be expected to replace it.
   */
  tiersWorkSinceUs(client: NodeId): number {
    const ofTiers = this.#tiers.flatMap((tier) => [
      Math.min(...tier.map(({ id }) => this.runningSinceUs(id))),
      ...tier.map(({ id }) => this.#unimpairedSinceUs(id, client)),
    ]);
    return Math.max(0, ...ofTiers);
  }

  #unimpairedSinceUs(server: NodeId, client: NodeId): number {
    if (this.#degradations[server] !== 0) return Number.POSITIVE_INFINITY;
    const ofLinks = [client, ...this.#servers].map((other) => this.linkUpSinceUs(server, other));
    return Math.max(this.#degradationEndedUs.get(server) ?? 0, ...ofLinks);
  }

  get #activeOutages(): readonly OutageRecord[] {
    return this.#outages.filter(({ endedUs }) => endedUs === Number.POSITIVE_INFINITY);
  }

  #update(node: NodeId, nowUs: number): void {
    const isRunning = this.#isRunning[node] === 1 && this.#degradations[node] === 0;
    if (isRunning === (this.#runningSinceUs[node] !== Number.POSITIVE_INFINITY)) return;
    this.#runningSinceUs[node] = isRunning ? nowUs : Number.POSITIVE_INFINITY;
    if (!isRunning) this.#failingSinceUs[node] = nowUs;
    if (this.#isClient[node]) return;
    if (isRunning) this.#removeFailure(nowUs);
    else this.#addFailure();
  }

  #addFailure(): void {
    this.#failureCount++;
    this.#serversHealthySinceUs = Number.POSITIVE_INFINITY;
  }

  #removeFailure(nowUs: number): void {
    this.#failureCount--;
    if (this.#failureCount === 0) this.#serversHealthySinceUs = nowUs;
  }

  #isBetweenServers({ from, to }: LinkOutage): boolean {
    return this.#servers.some((server) => from.has(server)) && this.#servers.some((server) => to.has(server));
  }
}

/** All nodes that are not clients. */
export function serversOf(nodes: readonly (NodeInfo | undefined)[]): readonly NodeInfo[] {
  return nodes.filter((node) => node !== undefined).filter(({ role }) => role !== 'client');
}

function involves({ from, to }: LinkOutage, node: NodeId): boolean {
  return from.has(node) || to.has(node);
}

/** Whether the outage blocks the link between the two nodes in at least one direction. */
function separates(outage: LinkOutage, a: NodeId, b: NodeId): boolean {
  return blocks(outage, a, b) || blocks(outage, b, a);
}

function blocks({ from, to }: LinkOutage, a: NodeId, b: NodeId): boolean {
  return from.has(a) && to.has(b);
}

/** With more voters than this, there are too many quorums to enumerate, so a node must reach all voters instead. */
const maxVoters = 9;

/**
 * Computes since when a node has been able to reach a working quorum of a room's voters. The members of that quorum
 * must also reach each other, and must include the fixed leader if there is one. If the voters are unknown, the node
 * must reach all possible voters. This only runs for deliveries that seem late, so it may take a few microseconds.
 */
export class Quorums {
  readonly #replicas: readonly NodeInfo[];
  readonly #connectivity: Connectivity;
  readonly #voters: Voters;

  constructor(nodes: readonly (NodeInfo | undefined)[], connectivity: Connectivity, voters: Voters) {
    this.#replicas = nodes.flatMap((node) => (node?.role === 'replica' ? [node] : []));
    this.#connectivity = connectivity;
    this.#voters = voters;
  }

  /** Returns a virtual time, or `Infinity` if the node cannot reach a working quorum now. */
  reachableSinceUs(room: RoomLog, from: NodeId): number {
    // There is one set of voters, or two during joint consensus. If the voters are unknown, each replica forms its own
    // set, so a quorum needs all replicas.
    const sets = this.#voters.setsOf(room);
    const voters = [...new Set(sets.flat())];
    if (voters.length > maxVoters) return this.#allReachableSinceUs(from, voters);
    let sinceUs = Number.POSITIVE_INFINITY;
    for (let mask = 1; mask < 1 << voters.length; mask++) {
      const quorum = voters.filter((_, index) => (mask & (1 << index)) !== 0);
      if (this.isQuorum(quorum, sets)) sinceUs = Math.min(sinceUs, this.#allReachableSinceUs(from, quorum));
    }
    return sinceUs;
  }

  /** Whether the nodes have a majority of each set of voters, and include every fixed leader in it. */
  isQuorum(nodes: readonly NodeId[], sets: readonly (readonly NodeId[])[]): boolean {
    const leaders = this.#replicas.filter(
      ({ id, isFixedLeader }) => isFixedLeader === true && sets.some((set) => set.includes(id)),
    );
    return (
      leaders.every(({ id }) => nodes.includes(id)) &&
      sets.every((set) => set.filter((id) => nodes.includes(id)).length * 2 > set.length)
    );
  }

  /** Since when all of these nodes run and reach each other, and `from` reaches each of them. */
  #allReachableSinceUs(from: NodeId, nodes: readonly NodeId[]): number {
    let sinceUs = this.#connectivity.detectedUs;
    for (const [index, node] of nodes.entries()) {
      sinceUs = Math.max(
        sinceUs,
        this.#connectivity.runningSinceUs(node),
        this.#connectivity.linkUpSinceUs(from, node),
      );
      for (const other of nodes.slice(index + 1))
        sinceUs = Math.max(sinceUs, this.#connectivity.linkUpSinceUs(node, other));
    }
    return sinceUs;
  }
}
