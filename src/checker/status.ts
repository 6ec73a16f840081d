/**
 * The current state of the cluster: the gateway of each client, the leaders, which replicas are healthy, whether some
 * replicas are a quorum, and why a room makes no progress. Derived from events of the simulator and from disks. Nothing
 * here is checked. Each log records the changes of voters, so logs may disagree on them.
 */
import type { DiskReader, LogSlot, MessageId, NodeId, NodeInfo, Outcome, RoomId } from '../contract/index.ts';
import { storesMessages } from '../contract/values.ts';
import { Quorums } from './cluster/connectivity.ts';
import { isAfter } from './history/durability.ts';
import type { HistoryRecorder } from './history/history.ts';

/** Something that keeps a room from making progress, since a virtual time. */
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

/**
 * A stuck room waits for the next position, at one client or at all; or the acceptance of a message that was delivered
 * or refused.
 */
export type UnfinishedBroadcast =
  | { readonly client: NodeId | undefined; readonly position: number; readonly message?: MessageId | undefined }
  | { readonly messageId: MessageId; readonly outcome: Outcome | undefined };

/** The search for the lowest missing position stops after this many lagging clients. */
const maxSearchedClients = 64;

export class ClusterStatus {
  readonly #servers: readonly NodeInfo[];
  readonly #history: HistoryRecorder;
  readonly #quorums: Quorums;

  constructor(history: HistoryRecorder) {
    const { nodes } = history.context;
    this.#servers = nodes.flatMap((node) => (node === undefined || node.role === 'client' ? [] : [node]));
    this.#history = history;
    this.#quorums = new Quorums(nodes, history.health.connectivity, history.voters);
  }

  /** The gateway that the client reported last, while it is connected. */
  gatewayOf(client: NodeId): NodeId | undefined {
    const { sessions } = this.#history.health;
    return sessions.isConnected(client) ? sessions.gatewayOf(client) : undefined;
  }

  /** The last node that reported to lead the shard in its highest epoch. */
  leaderOf(shard: number): NodeId | undefined {
    return this.#history.health.leaders.of(shard);
  }

  /** Whether a replica runs, is not degraded, and reaches a majority of its shard both ways. */
  isHealthy(replica: NodeId): boolean {
    const { connectivity } = this.#history.health;
    // Infinity: the replica is down, paused or degraded.
    if (connectivity.runningSinceUs(replica) === Number.POSITIVE_INFINITY) return false;
    return this.#cutOffSinceUs(replica, this.#votersOfShard(this.#shardOf(replica))) === undefined;
  }

  /** Whether a replica reaches a majority of some set of voters, and so may lead, but does not reach every node. */
  isPartlyCutOff(replica: NodeId): boolean {
    const { context, health } = this.#history;
    const isCut = (other: NodeInfo | undefined) =>
      other !== undefined &&
      other.id !== replica &&
      health.connectivity.disconnectedSinceUs(replica, other.id) !== undefined;
    const mayLead = (voters: readonly NodeId[]) => this.#cutOffSinceUs(replica, voters) === undefined;
    return context.nodes.some(isCut) && this.#voterSetsOfLogs(this.#shardOf(replica)).some(mayLead);
  }

  /**
   * Whether these replicas are a quorum of the shard: they have a majority of each set of voters at the end of each
   * log, and include any fixed leader. If no disk shows the voters, all replicas vote.
   */
  isQuorum(replicas: readonly NodeId[], shard: number): boolean {
    return this.#quorums.isQuorum(replicas, this.#voterSetsOfLogs(shard));
  }

  /** The sets of voters at the end of the shard's newest log. All replicas if no disk shows the voters. */
  voterSetsOf(shard: number): readonly (readonly NodeId[])[] {
    const [first, ...others] = this.#logsOf(shard);
    if (first === undefined) return this.#initialVoterSets(shard);
    const newest = others.reduce((latest, log) => (isAfter(log.head, latest.head) ? log : latest), first);
    return newest.disk.votersAt(newest.head);
  }

  /**
   * The sets of voters that the shard may need: those at the newest slot that a quorum has stored, and those of newer
   * logs.
   */
  requiredVoterSets(shard: number): readonly (readonly NodeId[])[] {
    const agreed = this.#history.durability.quorumSlotOf(shard);
    if (agreed === undefined) return this.#voterSetsOfLogs(shard);
    const newer = this.#logsOf(shard).filter(({ head }) => isAfter(head, agreed.slot));
    return [...agreed.voterSets, ...newer.flatMap(({ disk, head }) => disk.votersAt(head))];
  }

  /**
   * The shards that a room may depend on. All of them without a room, or if an operator's command may have moved it.
   */
  shardsOf(room: RoomId | undefined): readonly number[] {
    const replicas =
      room === undefined || this.#history.requests.isNamedByCommand(room)
        ? this.#servers.flatMap(({ id, role }) => (storesMessages(role) ? [id] : []))
        : this.votersOf(room);
    return [...new Set(replicas.map((id) => this.#shardOf(id)))];
  }

  /** When a message was last copied to the log of another shard, because its room is moving there. */
  get lastCopyToNewShardUs(): number {
    return this.#history.durability.lastCopyToNewShardUs;
  }

  /** The last index of the node's log; 0 without one. */
  logLengthOf(node: NodeId): number {
    return this.#history.context.nodes[node]?.disk?.head()?.index ?? 0;
  }

  /** Whether something was requested in a room that does not exist. The request may wait for the room. */
  get isAbsentRoomRequested(): boolean {
    return [...this.#history.rooms].some(({ exists }) => !exists);
  }

  /** By shard, the end of its newest log. */
  newestSlots(): ReadonlyMap<number, LogSlot> {
    const slots = new Map<number, LogSlot>();
    for (const { id, role, shard = 1, disk } of this.#servers) {
      const head = role === 'replica' && !this.#history.isRetired(id) ? disk?.head() : undefined;
      const newest = slots.get(shard);
      if (head !== undefined && (newest === undefined || isAfter(head, newest))) slots.set(shard, head);
    }
    return slots;
  }

  /** The replicas whose logs end before the slot that `slots` gives for their shard. */
  logsBehind(
    slots: ReadonlyMap<number, LogSlot>,
  ): readonly { readonly id: NodeId; readonly head: LogSlot | undefined }[] {
    return this.#servers.flatMap(({ id, role, shard = 1, disk }) => {
      const slot = slots.get(shard);
      if (role !== 'replica' || disk === undefined || slot === undefined) return [];
      const head = disk.head();
      return head === undefined || isAfter(slot, head) ? [{ id, head }] : [];
    });
  }

  /** Why the room may make no progress: failures of its voters, of gateways, or a missing leader. */
  stallReasonsOf(room: RoomId): readonly StallReason[] {
    const { connectivity, leaders } = this.#history.health;
    const voters = this.#history.voters.of(this.#history.room(room));
    const found: { kind: 'down' | 'late' | 'cut-off'; nodes: NodeId[]; sinceUs: number }[] = [];
    const add = (node: NodeId, kind: 'down' | 'late' | 'cut-off', sinceUs: number) => {
      const same = found.find((each) => each.kind === kind && each.sinceUs === sinceUs);
      if (same === undefined) found.push({ kind, nodes: [node], sinceUs });
      else same.nodes.push(node);
    };
    const gateways = this.#servers.filter(({ role }) => role === 'gateway').map(({ id }) => id);
    for (const node of [...voters, ...gateways]) {
      if (connectivity.runningSinceUs(node) === Number.POSITIVE_INFINITY) {
        add(node, this.#history.isUp(node) ? 'late' : 'down', connectivity.failingSinceUs(node));
      } else if (voters.includes(node)) {
        const sinceUs = this.#cutOffSinceUs(node, voters);
        if (sinceUs !== undefined) add(node, 'cut-off', sinceUs);
      }
    }
    const shards = [...new Set(voters.map((voter) => this.#shardOf(voter)))];
    const leaderless = shards.flatMap((shard): readonly StallReason[] => {
      const sinceUs = leaders.leaderlessSinceUs(shard);
      return sinceUs === undefined ? [] : [{ kind: 'leaderless', shard, sinceUs }];
    });
    return [...found, ...leaderless];
  }

  votersOf(room: RoomId): readonly NodeId[] {
    return this.#history.voters.of(this.#history.room(room));
  }

  /** The broadcast that the room waits for, if any. `awaited` are messages that it has not accepted yet. */
  unfinishedBroadcastIn(name: RoomId, awaited: readonly MessageId[]): UnfinishedBroadcast | undefined {
    const room = this.#history.room(name);
    const sentMessages = awaited.flatMap((messageId) => this.#history.broadcasts.find(messageId) ?? []);
    // A message that was delivered or refused, but not accepted, is the more specific diagnosis, so it comes first.
    const unaccepted = sentMessages.find(({ delivered, outcome }) => delivered || outcome === 'refused');
    if (unaccepted !== undefined) return { messageId: unaccepted.messageId, outcome: unaccepted.outcome };
    const messageIdAt = (position: number) => room.log[position]?.broadcast.messageId;
    const { first: candidates } = room.members.missing(maxSearchedClients, messageIdAt, room.length);
    const [missing] = candidates.sort((a, b) => a.position - b.position);
    if (missing !== undefined) return { ...missing, message: messageIdAt(missing.position) };
    if (awaited.length === 0) return undefined;
    return { client: undefined, position: room.length + 1 };
  }

  /** Since when the node reaches no majority of the voters both ways; undefined if it does. */
  #cutOffSinceUs(node: NodeId, voters: readonly NodeId[]): number | undefined {
    const { connectivity } = this.#history.health;
    const outagesSinceUs = voters.flatMap((other) =>
      other === node ? [] : (connectivity.disconnectedSinceUs(node, other) ?? []),
    );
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

  /** The voters while all logs are still empty, which may be only some replicas. All replicas if no disk shows them. */
  #initialVoterSets(shard: number): readonly (readonly NodeId[])[] {
    const replicas = this.#replicasOf(shard);
    const disk = this.#servers.find(({ id, disk }) => replicas.includes(id) && disk !== undefined)?.disk;
    // Index 0 asks for the initial voters, whatever the log's name.
    const sets = disk?.votersAt({ log: '', epoch: 0, index: 0 }) ?? [];
    return sets.length > 0 ? sets : [replicas];
  }

  /** The non-empty disks of replicas that may still run. */
  #logsOf(shard: number): readonly { readonly disk: DiskReader; readonly head: LogSlot }[] {
    const replicas = this.#replicasOf(shard);
    return this.#servers.flatMap(({ id, disk }) => {
      const head = replicas.includes(id) && !this.#history.isRetired(id) ? disk?.head() : undefined;
      return disk === undefined || head === undefined ? [] : [{ disk, head }];
    });
  }

  #replicasOf(shard: number): readonly NodeId[] {
    const replicas = this.#servers.filter(({ role, id }) => storesMessages(role) && this.#shardOf(id) === shard);
    return replicas.map(({ id }) => id);
  }

  /** Protocols with one shard need not number it. */
  #shardOf(id: NodeId): number {
    return this.#servers.find((node) => node.id === id)?.shard ?? 1;
  }
}
