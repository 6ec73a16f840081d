/**
 * Answers queries about the current state of the cluster: the gateway of each client, which replicas are
 * healthy, whether some replicas form a quorum, and why a room makes no progress. The answers come from simulator
 * events and from disks. Nothing is checked here. Each replica's log records the membership changes, so replicas may
 * disagree about the voters.
 */
import type { DiskReader, LogSlot, NodeId, NodeInfo, RoomId } from '../../contract/index.ts';
import type { ObservedCluster } from './cluster.ts';
import { serversOf } from './connectivity.ts';
import { isAfter } from './durability.ts';

/** A reason why a room makes no progress, with the virtual time since which it applies. */
export type StallReason = { readonly sinceUs: number } & (
  | {
      /**
       * `down`: the processes are gone. `late`: they are paused or degraded. `cut-off`: they reach too few other
       * voters.
       */
      readonly kind: 'down' | 'late' | 'cut-off';
      readonly nodes: readonly NodeId[];
    }
  /** The last leader is gone, and no new one is elected. */
  | { readonly kind: 'leaderless'; readonly shard: number }
);

export class ClusterStatus {
  readonly #servers: readonly NodeInfo[];
  readonly #cluster: ObservedCluster;

  constructor(cluster: ObservedCluster) {
    this.#servers = serversOf(cluster.facts.nodes);
    this.#cluster = cluster;
  }

  /** Returns the gateway that the client last reported, or undefined if the client is disconnected. */
  gatewayOf(client: NodeId): NodeId | undefined {
    const { sessions } = this.#cluster.health;
    return sessions.isConnected(client) ? sessions.gatewayOf(client) : undefined;
  }

  /** Whether a replica is running, is not degraded, and has working two-way links to a majority of its shard. */
  isHealthy(replica: NodeId): boolean {
    const { connectivity } = this.#cluster.health;
    // Infinity: the replica is down, paused or degraded.
    if (connectivity.runningSinceUs(replica) === Number.POSITIVE_INFINITY) return false;
    return this.#cutOffSinceUs(replica, this.#votersOfShard(this.#shardOf(replica))) === undefined;
  }

  /**
   * Whether a replica is cut off from some node, but still reaches a majority of a voter set and so could be leader.
   */
  isPartlyCutOff(replica: NodeId): boolean {
    const { facts, health } = this.#cluster;
    const isCut = (other: NodeInfo | undefined) =>
      other !== undefined &&
      other.id !== replica &&
      health.connectivity.disconnectedSinceUs(replica, other.id) !== undefined;
    const mayLead = (voters: readonly NodeId[]) => this.#cutOffSinceUs(replica, voters) === undefined;
    return facts.nodes.some(isCut) && this.#voterSetsOfLogs(this.#shardOf(replica)).some(mayLead);
  }

  /**
   * Whether these replicas form a quorum of the shard. They must be a majority of every voter set in the latest
   * configuration of every replica's log, and include the fixed leader if there is one. If no disk shows the voters,
   * all replicas count as voters.
   */
  isQuorum(replicas: readonly NodeId[], shard: number): boolean {
    return this.#cluster.quorums.isQuorum(replicas, this.#voterSetsOfLogs(shard));
  }

  /** Returns the voter sets at the end of the shard's most up-to-date log, or the initial voters without any log. */
  voterSetsOf(shard: number): readonly (readonly NodeId[])[] {
    const [first, ...others] = this.#logsOf(shard);
    if (first === undefined) return this.#initialVoterSets(shard);
    const newest = others.reduce((latest, log) => (isAfter(log.head, latest.head) ? log : latest), first);
    return newest.disk.votersAt(newest.head);
  }

  /**
   * Returns the voter sets whose majorities the shard may need to make progress: those at the newest log entry that a
   * quorum has stored, and those at the end of any log that goes beyond that entry.
   */
  requiredVoterSets(shard: number): readonly (readonly NodeId[])[] {
    const agreed = this.#cluster.durability.quorumSlotOf(shard);
    if (agreed === undefined) return this.#voterSetsOfLogs(shard);
    const newer = this.#logsOf(shard).filter(({ head }) => isAfter(head, agreed.slot));
    return [...agreed.voterSets, ...newer.flatMap(({ disk, head }) => disk.votersAt(head))];
  }

  /**
   * Returns the shards that a room may depend on. Returns all shards if `room` is undefined, or if an operator command
   * may have moved the room.
   */
  shardsOf(room: RoomId | undefined): readonly number[] {
    const replicas =
      room === undefined || this.#cluster.log(room).isNamedByCommand
        ? this.#servers.filter(({ role }) => role === 'replica').map(({ id }) => id)
        : this.votersOf(room);
    return [...new Set(replicas.map((id) => this.#shardOf(id)))];
  }

  /** Returns the last index of the node's on-disk log, or 0 if it has no log. */
  logLengthOf(node: NodeId): number {
    return this.#cluster.facts.nodes[node]?.disk?.head()?.index ?? 0;
  }

  /**
   * Whether a client has sent a request for a room that does not exist. That request may wait until the room exists.
   */
  get isAbsentRoomRequested(): boolean {
    return [...this.#cluster.logs].some(({ exists }) => !exists);
  }

  /** Maps each shard to the last entry of its most up-to-date log. */
  newestSlots(): ReadonlyMap<number, LogSlot> {
    const slots = new Map<number, LogSlot>();
    for (const { id, role, shard = 1, disk } of this.#servers) {
      if (role !== 'replica' || this.#cluster.isRetired(id)) continue;
      const head = disk?.head();
      if (head !== undefined && endsBefore(slots.get(shard), head)) slots.set(shard, head);
    }
    return slots;
  }

  /** Returns the replicas whose logs have not reached the entry that `slots` gives for their shard. */
  logsBehind(
    slots: ReadonlyMap<number, LogSlot>,
  ): readonly { readonly id: NodeId; readonly head: LogSlot | undefined }[] {
    return this.#servers.flatMap(({ id, role, shard = 1, disk }) => {
      const slot = slots.get(shard);
      const hasLog = role === 'replica' && disk !== undefined;
      if (!hasLog || slot === undefined) return [];
      const head = disk.head();
      return endsBefore(head, slot) ? [{ id, head }] : [];
    });
  }

  /** Why the room may make no progress: failures of its voters, of other servers, or a missing leader. */
  stallReasonsOf(room: RoomId): readonly StallReason[] {
    const { connectivity } = this.#cluster.health;
    const voters = this.#cluster.voters.of(this.#cluster.log(room));
    const found: { kind: 'down' | 'late' | 'cut-off'; nodes: NodeId[]; sinceUs: number }[] = [];
    const add = (node: NodeId, kind: 'down' | 'late' | 'cut-off', sinceUs: number) => {
      const same = found.find((each) => each.kind === kind && each.sinceUs === sinceUs);
      if (same === undefined) found.push({ kind, nodes: [node], sinceUs });
      else same.nodes.push(node);
    };
    const others = this.#servers.filter(({ role }) => role !== 'replica').map(({ id }) => id);
    for (const node of [...voters, ...others]) {
      if (connectivity.runningSinceUs(node) === Number.POSITIVE_INFINITY) {
        add(node, this.#cluster.isUp(node) ? 'late' : 'down', connectivity.failingSinceUs(node));
      } else if (voters.includes(node)) {
        const sinceUs = this.#cutOffSinceUs(node, voters);
        if (sinceUs !== undefined) add(node, 'cut-off', sinceUs);
      }
    }
    const shards = [...new Set(voters.map((voter) => this.#shardOf(voter)))];
    const leaderless = shards.flatMap((shard): readonly StallReason[] => {
      const sinceUs = this.#cluster.leaders.leaderlessSinceUs(shard);
      return sinceUs === undefined ? [] : [{ kind: 'leaderless', shard, sinceUs }];
    });
    return [...found, ...leaderless];
  }

  votersOf(room: RoomId): readonly NodeId[] {
    return this.#cluster.voters.of(this.#cluster.log(room));
  }

  /** Since when the node has lacked two-way links to a majority of the voters. Undefined if it has such links. */
  #cutOffSinceUs(node: NodeId, voters: readonly NodeId[]): number | undefined {
    const { connectivity } = this.#cluster.health;
    const others = voters.filter((other) => other !== node);
    const outagesSinceUs = others.flatMap((other) => connectivity.disconnectedSinceUs(node, other) ?? []);
    const toleratedOutages = Math.ceil(voters.length / 2) - 1;
    return outagesSinceUs.sort((a, b) => a - b)[toleratedOutages];
  }

  #votersOfShard(shard: number): readonly NodeId[] {
    return [...new Set(this.#voterSetsOfLogs(shard).flat())];
  }

  #voterSetsOfLogs(shard: number): readonly (readonly NodeId[])[] {
    const sets = this.#logsOf(shard).flatMap(({ disk, head }) => disk.votersAt(head));
    return sets.length > 0 ? sets : this.#initialVoterSets(shard);
  }

  /** Returns the initial voters, which may be a subset of the replicas. If no disk shows them, all replicas vote. */
  #initialVoterSets(shard: number): readonly (readonly NodeId[])[] {
    const replicas = this.#replicasOf(shard);
    const disk = this.#servers.find(({ id, disk }) => replicas.includes(id) && disk !== undefined)?.disk;
    // Index 0 asks for the initial voters, whatever the log's name.
    const sets = disk?.votersAt({ log: '', epoch: 0, index: 0 }) ?? [];
    return sets.length > 0 ? sets : [replicas];
  }

  /** Returns the shard's non-empty on-disk logs, except those of permanently removed replicas. */
  #logsOf(shard: number): readonly { readonly disk: DiskReader; readonly head: LogSlot }[] {
    const replicas = this.#replicasOf(shard);
    return this.#servers.flatMap(({ id, disk }) => {
      const mayRun = replicas.includes(id) && !this.#cluster.isRetired(id);
      if (!mayRun || disk === undefined) return [];
      const head = disk.head();
      return head === undefined ? [] : [{ disk, head }];
    });
  }

  #replicasOf(shard: number): readonly NodeId[] {
    const replicas = this.#servers.filter(({ role, id }) => role === 'replica' && this.#shardOf(id) === shard);
    return replicas.map(({ id }) => id);
  }

  /** Returns the node's shard number, with a default for protocols that have only one shard and do not number it. */
  #shardOf(id: NodeId): number {
    return this.#servers.find((node) => node.id === id)?.shard ?? 1;
  }
}

/** `head` is undefined for an empty log. */
function endsBefore(head: LogSlot | undefined, slot: LogSlot): boolean {
  return head === undefined || isAfter(slot, head);
}
