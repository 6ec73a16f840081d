/**
 * The state that a replica keeps in every role: log, term, vote and state machine. Entries are applied as soon as they
 * are known to be committed; so the commit index is the index of the last applied entry.
 */
import type { Host, NodeId } from '../../../contract/index.ts';
import type { VoterSets } from '../state/configuration.ts';
import type { Effect } from '../state/entry.ts';
import { RecentEffects } from '../state/recent-effects.ts';
import type { Rules } from '../state/rules.ts';
import type { Settings } from '../state/settings.ts';
import { type InitialMembers, initialState, readState, type State, type StateOptions } from '../state/state.ts';
import type { DiskOptions } from '../storage/files.ts';
import type { HardState } from '../storage/hard-state.ts';
import type { Log } from '../storage/log.ts';
import type { RecoveredReplica } from '../storage/recovery.ts';
import { type Snapshot, storedSnapshotOf } from '../storage/snapshot.ts';
import { SnapshotTaker } from '../storage/snapshots.ts';
import type { RaftChatPacket, ReplicaPacketBody } from '../wire/packets.ts';
import { RoomQueries } from './queries.ts';
import { SnapshotReceiver } from './snapshot-receiver.ts';

export interface ReplicaOptions {
  readonly rules: Rules;
  readonly settings: Settings;
  /** Counted from 1. */
  readonly shard: number;
  /** The replicas of each shard: `shards[shard - 1]`. */
  readonly shards: readonly (readonly NodeId[])[];
  /** The id of the Raft group: the shard, and how often it was created. Packets of other groups are ignored. */
  readonly group: number;
  /** The initial voters. */
  readonly voters: readonly NodeId[];
  /** The shard's initial rooms and members. */
  readonly members: InitialMembers;
  /** Messages that each room keeps, at least. */
  readonly retention: number;
}

/** Follower, candidate or leader, for one term. */
export interface ReplicaRole {
  readonly name: 'follower' | 'candidate' | 'leader';
  receive(from: NodeId, packet: RaftChatPacket): void;
  /** This replica, or a leader heard within the shortest election timeout; otherwise 0. */
  readonly leader: NodeId;
  /** Clears the timers. Disk writes that complete later no longer affect this role. */
  stop(): void;
}

export class ReplicaState {
  readonly host: Host<RaftChatPacket>;
  readonly options: ReplicaOptions;
  readonly hardState: HardState;
  readonly log: Log;
  state: State;
  /** What the newest committed entries changed in rooms, for the gateways. */
  readonly recentEffects: RecentEffects;
  readonly queries: RoomQueries;
  readonly snapshots: SnapshotTaker;
  readonly snapshotReceiver: SnapshotReceiver;

  constructor(
    host: Host<RaftChatPacket>,
    options: ReplicaOptions,
    { hardState, log, stateBytes }: RecoveredReplica,
    disk: DiskOptions,
  ) {
    this.host = host;
    this.options = options;
    this.hardState = hardState;
    this.log = log;
    this.state =
      stateBytes === undefined ? initialState(this.#stateOptions, options.members) : this.#stateOf(stateBytes);
    options.rules.assert(this.commitIndex === log.base.index, 'the recovered state ends where the log begins');
    const { snapshotBytes, append: chunkEntries, cache: cachedEntries } = options.settings;
    this.recentEffects = new RecentEffects(cachedEntries, this.state.applied);
    this.queries = new RoomQueries(this);
    const onTaken = () => host.observe.sometimes('snapshot-taken');
    this.snapshots = new SnapshotTaker({ log, onTaken, snapshotBytes, chunkEntries, ...disk });
    this.snapshotReceiver = new SnapshotReceiver(this, disk);
  }

  get commitIndex(): number {
    return this.state.applied;
  }

  /** The voters of the newest configuration in the log, committed or not (Raft, section 6). */
  get voterSets(): VoterSets {
    return this.log.configurations.current.sets;
  }

  /**
   * Whether the replica may campaign: if it votes in the committed configuration or in a later one, and its log has no
   * damage. A replica that is being removed may still be needed to commit its removal (Ongaro's thesis, section 4.2.2).
   */
  get mayCampaign(): boolean {
    return !this.log.isDamaged && this.log.configurations.isVoterFrom(this.commitIndex, this.host.id);
  }

  /** All other voters and learners of the committed configuration and of later ones. */
  get peers(): readonly NodeId[] {
    return [...this.log.configurations.recipientsFrom(this.commitIndex)].filter((node) => node !== this.host.id);
  }

  commitThrough(index: number): void {
    if (index <= this.commitIndex) return;
    this.options.rules.assert(index <= this.log.last, 'the commit index advances only within the log');
    const { observe } = this.host;
    const effects: Effect[] = [];
    for (const entry of this.log.slice(this.commitIndex, index)) {
      const effect = this.state.apply(entry, observe);
      if (effect !== undefined) effects.push(effect);
    }
    this.recentEffects.add(index, effects);
    this.log.evictFromMemoryThrough(index);
    this.snapshots.takeIfDue(this.state);
  }

  becomeLeader(): void {
    const { members, rules } = this.options;
    rules.assert(this.hardState.current.vote === this.host.id, 'a leader has voted for itself');
    rules.assert(!this.log.isDamaged, 'a leader has an undamaged log');
    rules.assert(this.commitIndex <= this.log.last, 'a leader has every committed entry');
    this.state = rules.initialLeaderState(this.state, () =>
      initialState(this.#stateOptions, members, this.commitIndex),
    );
  }

  /** Replaces state and log by a snapshot whose file is durable. */
  restore(snapshot: Snapshot): void {
    const { index } = snapshot.base;
    this.host.observe.sometimes('snapshot-received');
    if (index > this.commitIndex) {
      this.state = this.#stateOf(snapshot.stateBytes);
      this.recentEffects.resetTo(index);
    }
    this.options.rules.assert(this.commitIndex >= index, 'the state includes every entry of a restored snapshot');
    this.log.compact(storedSnapshotOf(snapshot));
  }

  get #stateOptions(): StateOptions {
    const { settings, retention, rules } = this.options;
    // A client's session expires after this many requests of others.
    return { rules, retention, sessionExpiryRequests: settings.sessions };
  }

  #stateOf(stateBytes: Uint8Array): State {
    const state = readState(this.#stateOptions, stateBytes);
    if (state === undefined) throw new Error('the snapshot was valid, but its state cannot be read');
    for (const [name, { head: lastPosition }] of state.rooms) {
      if (lastPosition > 0) this.host.observe.restored(name, lastPosition);
    }
    return state;
  }

  /** Sends to another replica of the shard. */
  send(to: NodeId, packet: ReplicaPacketBody): void {
    this.host.send(to, { group: this.options.group, ...packet });
  }

  /** Sends once term and vote are durable, unless the term has changed by then. */
  sendWhenDurable(to: NodeId, packet: ReplicaPacketBody): void {
    const { term } = this.hardState;
    this.hardState.whenDurable(() => {
      if (this.hardState.term === term) this.send(to, packet);
    });
  }

  /** Random, between one and two election timeouts (Raft, section 5.2). */
  randomElectionTimeoutUs(): number {
    const { electionUs } = this.options.settings;
    return electionUs + Math.floor(this.host.random('election') * electionUs);
  }

  /**
   * The first timeout after a boot is short, since a pre-vote cannot depose a leader: random, below a quarter of an
   * election timeout. Only the first voter of a new shard campaigns at once.
   */
  firstElectionTimeoutUs(): number {
    if (this.hardState.term === 0 && this.options.voters[0] === this.host.id) return 0;
    return Math.floor((this.host.random('first election') * this.options.settings.electionUs) / 4);
  }
}
