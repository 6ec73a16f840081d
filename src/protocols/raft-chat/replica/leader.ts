/**
 * The leader of a shard for one term (Raft, section 5.3). It appends requests to its log, replicates them in batches,
 * and commits what a majority has on disk. It steps down if it does not hear from a majority for an election timeout
 * (Ongaro's thesis, section 6.2).
 */
import { defined } from '../../../base/assert.ts';
import type { NodeId, RoomId } from '../../../contract/index.ts';
import type { Configuration } from '../state/configuration.ts';
import { isMajority } from '../state/rules.ts';
import type { PacketOf, RaftChatPacket } from '../wire/packets.ts';
import { Admission } from './admission.ts';
import { RoomMigrator } from './migration.ts';
import { ProgressTracker } from './progress.ts';
import type { ReplicaRole, ReplicaState } from './replica-state.ts';
import { Subscriptions } from './subscriptions.ts';

/**
 * Followers can commit without the leader's disk, but the leader cannot read older entries for them or for clients. It
 * steps down if its disk is stuck for this many election timeouts.
 */
const maxStuckTimeouts = 10;

/** With a limit of one, a slow commit would delay the next request, and a lost batch would wait for a heartbeat. */
const maxBatchesInFlight = 2;

export class Leader implements ReplicaRole {
  readonly name = 'leader';
  readonly #replica: ReplicaState;
  readonly #onDeposed: () => void;
  readonly #term: number;
  readonly #progress: ProgressTracker;
  /** The gateways that receive committed changes. */
  readonly #subscriptions: Subscriptions;
  readonly #reads: LeaderReads;
  /** Decides which client requests enter the log. */
  readonly #admission: Admission;
  /** Moves rooms between shards, part by part. */
  readonly #migrations: RoomMigrator;
  readonly #reconfiguration: Reconfiguration;
  readonly #transfer: LeadershipTransfer;
  /** The last index of each batch since the last heartbeat that may be uncommitted. */
  #batchesInFlight: number[] = [];
  #hasBatchTimer = false;
  /** The end of the minimum pause between batches (`batchUs`), by the monotonic clock. */
  #nextBatchUs = 0;
  /** `log.durable` at the last heartbeat, and when the disk last made progress. */
  #durable = 0;
  #syncedUs: number;

  /** `onDeposed`: the leader steps down within its term. */
  constructor(replica: ReplicaState, onDeposed: () => void) {
    this.#replica = replica;
    this.#onDeposed = onDeposed;
    this.#term = replica.hardState.term;
    replica.becomeLeader();
    this.#progress = new ProgressTracker(replica);
    this.#subscriptions = new Subscriptions(replica);
    this.#reads = new LeaderReads(replica, this.#progress);
    this.#admission = new Admission(replica);
    this.#migrations = new RoomMigrator(replica);
    this.#reconfiguration = new Reconfiguration(replica, this.#progress);
    this.#transfer = new LeadershipTransfer(replica, this.#progress);
    const { host, log } = replica;
    this.#syncedUs = host.monotonicUs();
    host.observe.becameLeader(replica.options.shard, this.#term);
    log.onSynced = this.#advance.bind(this);
    const inherited = log.last;
    // No commit relies on this disk's copy of this term's uncommitted entries, so their corruption needs no repair.
    const lastIndexReliedOn = () => Math.max(inherited, replica.commitIndex);
    log.lastIndexReliedOn = lastIndexReliedOn;
    log.propose(this.#term, { kind: 'no-op' });
    log.flush();
    this.#progress.sendAll();
    this.#migrations.requestProgress();
    this.#scheduleHeartbeat();
  }

  get leader(): NodeId {
    return this.#replica.host.id;
  }

  stop(): void {
    const { host, log } = this.#replica;
    this.#transfer.stop();
    host.clearTimer('heartbeat');
    host.clearTimer('batch');
    log.onSynced = () => {};
    log.lastIndexReliedOn = () => Number.POSITIVE_INFINITY;
  }

  receive(from: NodeId, packet: RaftChatPacket): void {
    this.#assertOwnTerm();
    this.#replica.options.rules.assert(packet.kind !== 'appendEntries', 'one leader per term');
    switch (packet.kind) {
      case 'snapshotChunkResponse':
        this.#progress.snapshots.onChunkResponse(from, packet);
        break;
      case 'appendEntriesResponse':
        if (packet.term !== this.#term) break;
        this.#progress.onAppendResponse(from, packet);
        this.#advance();
        break;
      case 'openSession':
        this.#proposeInRoom(packet.room, () => this.#admission.openSession(from, packet));
        break;
      case 'submit':
        this.#propose(() => this.#admission.submit(from, packet));
        break;
      case 'read':
      case 'sessionStatus':
        this.#reads.readIndex(() => this.#replica.queries.answer(from, packet));
        break;
      case 'readIndex':
        this.#reads.readIndex(() => {
          const { commitIndex: index } = this.#replica;
          this.#replica.send(from, { kind: 'readIndexResponse', term: this.#term, requestId: packet.requestId, index });
        });
        break;
      // A follower has forwarded a request.
      case 'relay':
        this.receive(packet.origin, packet.packet);
        break;
      case 'reconfigure':
        this.#reads.readIndex(() => this.#reconfigure(from, packet));
        break;
      case 'transferLeadership':
        if (packet.term !== this.#term) break;
        this.#transferLeadership(packet.transferee);
        this.#advance();
        break;
      case 'subscribe':
        this.#subscriptions.subscribe(from, packet.after);
        break;
      case 'leaderHint':
        this.#migrations.learnLeader(from, packet.leader);
        break;
      case 'prepareMove':
        this.#reads.readIndex(() => this.#migrations.prepareMove(from, packet));
        break;
      case 'moveRoom':
        this.#propose(() => this.#migrations.startMigration(from, packet));
        break;
      case 'ensureRoom':
        this.#proposeInRoom(packet.room, () => this.#admission.ensureRoom(from, packet));
        break;
      case 'migrationStatus':
        this.#migrations.reportProgress(from, packet);
        break;
      case 'migrationStatusResponse':
        this.#propose(() => this.#migrations.sendNextPart(from, packet));
        break;
      case 'migrationChunk':
        this.#propose(() => this.#migrations.acceptPart(from, packet));
        break;
    }
  }

  #assertOwnTerm(): void {
    const { hardState, options } = this.#replica;
    options.rules.assert(hardState.term === this.#term, 'a leader acts only in its own term');
  }

  /** Whether the leader's disk is up to date or has made progress within that time. */
  #syncsWithin(us: number): boolean {
    const { host, log } = this.#replica;
    const nowUs = host.monotonicUs();
    if (log.durable === log.last || log.durable > this.#durable) this.#syncedUs = nowUs;
    this.#durable = log.durable;
    return nowUs - this.#syncedUs < us;
  }

  #heartbeat(): void {
    this.#assertOwnTerm();
    const { host, options, voterSets } = this.#replica;
    const { electionUs } = options.settings;
    // A leader with a stuck disk does not count itself.
    const isHeard = (node: NodeId) =>
      node === host.id ? this.#syncsWithin(electionUs) : this.#progress.heardWithin(node, electionUs);
    if (!options.rules.isQuorum(voterSets, isHeard) || !this.#syncsWithin(maxStuckTimeouts * electionUs)) {
      host.observe.sometimes('stepped-down');
      this.#onDeposed();
      return;
    }
    this.#scheduleHeartbeat();
    this.#progress.sendHeartbeat();
    this.#migrations.requestProgress();
    // A stalled commit must not hold entries back: one of them may be the configuration that ends the stall.
    this.#batchesInFlight = [];
    this.#sendBatchIfDue();
  }

  #scheduleHeartbeat(): void {
    const { host, options } = this.#replica;
    host.setTimer('heartbeat', options.settings.heartbeatUs, () => this.#heartbeat());
  }

  #reconfigure(from: NodeId, { requestId, changeNumber, voters }: PacketOf<'reconfigure'>): void {
    const { commitIndex, log } = this.#replica;
    this.#replica.send(from, {
      kind: 'reconfigureResponse',
      requestId,
      changeCount: log.configurations.at(commitIndex).changeCount,
    });
    this.#proposeConfiguration(this.#reconfiguration.start(changeNumber, voters));
  }

  #proposeConfiguration(configuration: Configuration | undefined): void {
    if (configuration === undefined) return;
    const { commitIndex, log, options } = this.#replica;
    options.rules.assert(log.configurations.current.index <= commitIndex, 'one uncommitted configuration at a time');
    this.#propose(() => log.propose(this.#term, { kind: 'configuration', configuration }));
  }

  /** Transfers leadership to this voter; if it is 0, to the most up-to-date one. */
  #transferLeadership(transferee: NodeId): void {
    const voters = defined(this.#replica.voterSets.at(-1), 'the newest set of voters');
    this.#transfer.begin(transferee || this.#progress.mostUpToDate(voters));
  }

  /** If the leader does not know the room, it first makes sure that its state is current. */
  #proposeInRoom(room: RoomId, admit: () => void): void {
    const propose = () => this.#propose(admit);
    if (this.#replica.state.rooms.has(room)) propose();
    else this.#reads.readIndex(propose);
  }

  /** Proposes nothing during a leadership transfer. */
  #propose(admit: () => void): void {
    if (this.#transfer.isInProgress) return;
    admit();
    this.#sendBatchIfDue();
  }

  /**
   * Group commit: new entries go out at once, unless `maxBatchesInFlight` batches are uncommitted. Then they wait for
   * the next commit and share one batch. A full packet never waits, so latency does not limit throughput.
   */
  #sendBatchIfDue(): void {
    const { commitIndex, host, log, options } = this.#replica;
    const unsent = log.last - this.#progress.sentThrough;
    options.rules.assert(unsent >= 0, 'a leader never removes entries from its log');
    if (unsent === 0) return;
    const { append: maxPerPacket } = options.settings;
    if (unsent < maxPerPacket) {
      this.#batchesInFlight = this.#batchesInFlight.filter((end) => end > commitIndex);
      if (this.#batchesInFlight.length >= maxBatchesInFlight) return;
      const waitUs = this.#nextBatchUs - host.monotonicUs();
      if (waitUs > 0) {
        if (!this.#hasBatchTimer) host.setTimer('batch', waitUs, () => this.#sendBatch());
        this.#hasBatchTimer = true;
        return;
      }
    }
    this.#sendBatch();
  }

  /** Writes and sends all new entries. The disk and the followers work at the same time (thesis, section 10.2.1). */
  #sendBatch(): void {
    this.#assertOwnTerm();
    const { host, log, options } = this.#replica;
    if (this.#hasBatchTimer) host.clearTimer('batch');
    this.#hasBatchTimer = false;
    this.#nextBatchUs = host.monotonicUs() + options.settings.batchUs;
    this.#batchesInFlight.push(log.last);
    log.flush();
    this.#progress.sendAll();
    this.#advance();
  }

  #advance(): void {
    this.#assertOwnTerm();
    this.#advanceCommitIndex();
    this.#sendBatchIfDue();
    this.#reads.answerReady();
    this.#proposeConfiguration(this.#reconfiguration.nextConfiguration());
    // A removed leader commits the configuration without itself, then leaves (Raft, section 6).
    const isRemoved = !this.#replica.mayCampaign;
    if (isRemoved) this.#transferLeadership(0);
    if (!this.#transfer.advance() || !isRemoved) return;
    this.#replica.host.observe.sometimes('removed-leader-left');
    this.#onDeposed();
  }

  /**
   * Commits the highest index that a majority has. It uses the configuration at that index; Raft uses the
   * newest. Both are safe, since a change goes through a joint configuration.
   */
  #advanceCommitIndex(): void {
    const { commitIndex, host, log, options } = this.#replica;
    const { rules } = options;
    rules.assert(commitIndex <= log.last, 'a leader has every committed entry');
    if (log.last === commitIndex) return;
    let index = log.last;
    const holds = (node: NodeId) =>
      node === host.id ? rules.leaderMatchIndex(log.durable, log.last) >= index : this.#progress.matches(node, index);
    while (index > commitIndex && !rules.isQuorum(rules.votersAt(log.configurations, index), holds)) index--;
    if (index === commitIndex || !rules.mayCommitByCounting(log.termAt(index) ?? 0, this.#term)) return;
    if (index > log.durable) host.observe.sometimes('commit-without-leader-sync');
    if (log.termAt(commitIndex + 1) !== this.#term) host.observe.sometimes('committed-for-predecessor');
    const { configurations } = log;
    const leavesJoint = configurations.at(commitIndex).sets.length > 1 && configurations.at(index).sets.length === 1;
    if (leavesJoint) host.observe.sometimes('voters-changed');
    this.#replica.commitThrough(rules.leaderApplyIndex(index, log.durable));
    this.#subscriptions.publish();
    this.#migrations.acknowledgeAppliedParts();
  }
}

/**
 * Leadership transfer (thesis, section 3.10). The leader stops proposing, waits until the transferee has its whole log,
 * and tells it to campaign at once. If no new leader takes over within an election timeout, the leader continues.
 */
class LeadershipTransfer {
  readonly #replica: ReplicaState;
  readonly #progress: ProgressTracker;
  /** 0 if no transfer is in progress. */
  #transferee: NodeId = 0;

  constructor(replica: ReplicaState, progress: ProgressTracker) {
    this.#replica = replica;
    this.#progress = progress;
  }

  get isInProgress(): boolean {
    return this.#transferee !== 0;
  }

  /** Ignored if a transfer is in progress or the transferee does not vote. */
  begin(transferee: NodeId): void {
    const { host, options, voterSets } = this.#replica;
    if (this.isInProgress || transferee === host.id || !voterSets.some((voters) => voters.includes(transferee))) return;
    this.#transferee = transferee;
    host.setTimer('leadershipTransfer', options.settings.electionUs, () => {
      this.#transferee = 0;
    });
  }

  /** Tells the transferee to campaign once it has the whole log. Returns whether it did. */
  advance(): boolean {
    const { hardState, log } = this.#replica;
    if (!this.isInProgress || !this.#progress.matches(this.#transferee, log.last)) return false;
    this.#replica.send(this.#transferee, { kind: 'timeoutNow', term: hardState.term });
    return true;
  }

  stop(): void {
    this.#replica.host.clearTimer('leadershipTransfer');
  }
}

/**
 * Changes the voters (Raft, section 6). New voters first receive the log as learners (thesis, section 4.2.1).
 * When they have caught up, old and new voters decide jointly, then the new ones alone. Each step is a log
 * entry and waits until the one before it is committed. The log says which step is next, so a new leader
 * continues the change.
 */
class Reconfiguration {
  readonly #replica: ReplicaState;
  readonly #progress: ProgressTracker;

  constructor(replica: ReplicaState, progress: ProgressTracker) {
    this.#replica = replica;
    this.#progress = progress;
  }

  /**
   * The first step of an operator's change. Changes are numbered consecutively. Undefined if `number` is not the next
   * one, or another step is uncommitted.
   */
  start(number: number, voters: readonly NodeId[]): Configuration | undefined {
    const { current } = this.#replica.log.configurations;
    if (!this.#mayChange || number !== current.changeCount + 1) return undefined;
    return { sets: current.sets, targetVoters: this.#remainingTarget(current, voters), changeCount: number };
  }

  /** The next step of the change in progress, if it is due. */
  nextConfiguration(): Configuration | undefined {
    const { index, sets, targetVoters, changeCount } = this.#replica.log.configurations.current;
    const [voters = [], replacement] = sets;
    if ((replacement === undefined && targetVoters.length === 0) || !this.#mayChange) return undefined;
    if (replacement !== undefined) {
      const final = { sets: [replacement], changeCount };
      return { ...final, targetVoters: this.#remainingTarget(final, targetVoters) };
    }
    const isReady = (node: NodeId) => voters.includes(node) || this.#hasCaughtUp(node, index);
    if (!targetVoters.every(isReady)) return undefined;
    // A joint configuration cannot be taken back, and stops the shard unless a majority of the new voters is alive.
    const isAlive = (node: NodeId) => node === this.#replica.host.id || this.#progress.matches(node, index);
    if (!isMajority(targetVoters, isAlive)) return undefined;
    const joint = { sets: this.#replica.options.rules.transitionalVoters(voters, targetVoters), changeCount };
    return { ...joint, targetVoters: this.#remainingTarget(joint, targetVoters) };
  }

  get #mayChange(): boolean {
    const { hardState, commitIndex, log, options } = this.#replica;
    const isSettled = log.configurations.current.index <= commitIndex;
    return options.rules.mayChangeVoters(isSettled, log.termAt(commitIndex) ?? 0, hardState.term);
  }

  /** Whether the learner has the current configuration's entry, and lacks at most one packet of entries. */
  #hasCaughtUp(learner: NodeId, configurationIndex: number): boolean {
    const { log, options } = this.#replica;
    return this.#progress.matches(learner, Math.max(configurationIndex, log.last - options.settings.append));
  }

  /** Returns `wanted`, or an empty list if exactly these nodes are the voters already. */
  #remainingTarget({ sets }: Pick<Configuration, 'sets'>, wanted: readonly NodeId[]): readonly NodeId[] {
    const [voters = [], replacement] = sets;
    const isReached =
      replacement === undefined && wanted.length === voters.length && wanted.every((node) => voters.includes(node));
    return this.#replica.options.rules.continuesChange(isReached) ? wanted : [];
  }
}

interface PendingRead {
  readonly answer: () => void;
  /** A majority has to answer this round. */
  readonly requiredRound: number;
}

/** Further reads are dropped, and their clients ask again. */
const maxPendingReads = 1_024;

/**
 * Linearizable reads at the leader, called ReadIndex in the thesis (section 6.4). The leader must have
 * committed an entry of its own term, and a majority must answer a heartbeat that was sent after the read
 * arrived. No clock is involved.
 */
class LeaderReads {
  readonly #replica: ReplicaState;
  readonly #progress: ProgressTracker;
  readonly #pending: PendingRead[] = [];

  constructor(replica: ReplicaState, progress: ProgressTracker) {
    this.#replica = replica;
    this.#progress = progress;
  }

  /** Calls `answer` when this replica has applied everything that was committed before the call. */
  readIndex(answer: () => void): void {
    if (this.#pending.length >= maxPendingReads) return;
    this.#pending.push({ answer, requiredRound: this.#progress.round + 1 });
    this.answerReady();
  }

  /** Answers the reads whose round is confirmed, and starts the next round if reads need one. */
  answerReady(): void {
    if (this.#pending.length === 0) return;
    const { hardState, commitIndex, log, options } = this.#replica;
    const { rules } = options;
    if (!rules.knowsCommitIndex(log.termAt(commitIndex) ?? 0, hardState.term)) return;
    for (;;) {
      const oldest = this.#pending[0];
      if (oldest === undefined) return;
      if (rules.mayAnswerRead(oldest.requiredRound, this.#confirmedRound(oldest.requiredRound))) {
        this.#pending.shift();
        oldest.answer();
      } else {
        // One round at a time. Reads that arrive meanwhile share the next.
        if (oldest.requiredRound <= this.#progress.round) return;
        this.#progress.sendRound();
      }
    }
  }

  /** Returns `needed` if a majority has answered that round; otherwise 0. */
  #confirmedRound(needed: number): number {
    const { host, options, voterSets } = this.#replica;
    const hasBegun = needed <= this.#progress.round;
    const agrees = (node: NodeId) => (node === host.id ? hasBegun : this.#progress.hasAnsweredRound(node, needed));
    return options.rules.isQuorum(voterSets, agrees) ? needed : 0;
  }
}
