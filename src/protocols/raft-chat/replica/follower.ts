/**
 * A follower (Raft, sections 5.2 and 5.3). It replaces conflicting entries by the leader's, and acknowledges entries
 * that match the leader's log and are on its own disk.
 */
import type { NodeId } from '../../../contract/index.ts';
import { isForLeader, type PacketOf, type RaftChatPacket } from '../wire/packets.ts';
import type { ReplicaRole, ReplicaState } from './replica-state.ts';

export class Follower implements ReplicaRole {
  readonly name = 'follower';
  readonly #replica: ReplicaState;
  readonly #onElectionTimeout: () => void;
  readonly #reads: FollowerReads;
  /** The leader of this term; 0 if unknown. */
  #leader: NodeId = 0;
  #heardUs = 0;
  /** The highest round number received from the leader. */
  #round = 0;
  /** Up to this index, the log matches the leader's. */
  #verifiedThrough = 0;
  readonly #electionTimeoutUs: number;

  constructor(replica: ReplicaState, firstTimeoutUs: number, onElectionTimeout: () => void) {
    this.#replica = replica;
    this.#onElectionTimeout = onElectionTimeout;
    this.#reads = new FollowerReads(replica);
    this.#electionTimeoutUs = replica.randomElectionTimeoutUs();
    replica.log.onSynced = this.#acknowledge.bind(this);
    replica.host.setTimer('election', firstTimeoutUs, onElectionTimeout);
  }

  get leader(): NodeId {
    const { host, options } = this.#replica;
    return host.monotonicUs() - this.#heardUs < options.settings.electionUs ? this.#leader : 0;
  }

  /** A leader was heard, or the replica voted. */
  resetElectionTimer(): void {
    this.#replica.host.setTimer('election', this.#electionTimeoutUs, this.#onElectionTimeout);
  }

  stop(): void {
    this.#replica.host.clearTimer('election');
    this.#replica.log.onSynced = () => {};
  }

  receive(from: NodeId, packet: RaftChatPacket): void {
    if (packet.kind === 'appendEntries') this.#appendEntries(from, packet);
    else if (packet.kind === 'readIndexResponse') {
      // The read index is committed, so this follower can apply up to there without waiting for the next append.
      if (packet.term === this.#replica.hardState.term) this.#commitThrough(packet.index, this.#verifiedThrough);
      this.#reads.onReadIndexResponse(packet);
    } else if (isForLeader(packet)) this.#serveOrForward(from, packet);
  }

  /**
   * Answers reads itself, and forwards new sessions, submissions and moves of a room to another shard to the leader.
   * The sender gets a leader hint unless the follower answers.
   */
  #serveOrForward(origin: NodeId, packet: RaftChatPacket): void {
    const { queries, host, options } = this.#replica;
    const { leader } = this;
    if (leader !== 0 && (packet.kind === 'read' || packet.kind === 'sessionStatus')) {
      this.#reads.readIndex(leader, () => {
        host.observe.sometimes('read-at-follower');
        queries.answer(origin, packet);
      });
    } else if (
      leader !== 0 &&
      (packet.kind === 'openSession' || packet.kind === 'submit' || packet.kind === 'moveRoom')
    ) {
      host.observe.sometimes('forwarded-to-leader');
      host.send(origin, { kind: 'leaderHint', leader });
      host.send(leader, { kind: 'relay', group: options.group, origin, packet });
    } else host.send(origin, { kind: 'leaderHint', leader });
  }

  #appendEntries(
    from: NodeId,
    { term, round, prevLogIndex, prevLogTerm, leaderCommit, entries }: PacketOf<'appendEntries'>,
  ): void {
    const { hardState, host, log, options } = this.#replica;
    options.rules.assert(term === hardState.term, 'a follower accepts entries only in its current term');
    options.rules.assert(this.#leader === 0 || this.#leader === from, 'one leader per term');
    this.#leader = from;
    this.#heardUs = host.monotonicUs();
    this.#round = Math.max(this.#round, round);
    this.resetElectionTimer();
    // Before the snapshot's last entry (`base`) the logs match, because only committed entries are in a snapshot.
    if (prevLogIndex >= log.base.index && log.termAt(prevLogIndex) !== prevLogTerm) {
      // The leader continues after `index`: the end of this log, or the commit index, up to which all logs match.
      const index = prevLogIndex > log.last ? log.last : this.#replica.commitIndex;
      this.#replica.sendWhenDurable(from, {
        kind: 'appendEntriesResponse',
        term,
        round,
        rejected: true,
        comparedIndex: prevLogIndex,
        index,
      });
      return;
    }
    const firstIndex = entries[0]?.index ?? prevLogIndex + 1;
    options.rules.assert(firstIndex === prevLogIndex + 1, 'new entries follow the compared entry');
    for (const entry of entries) {
      options.rules.assert(entry.term <= term, 'no entry is newer than the term of its leader');
      const own = log.termAt(entry.index);
      const isCommitted = entry.index <= this.#replica.commitIndex;
      if (options.rules.conflicts(own, entry.term, isCommitted)) this.#truncateFrom(entry.index);
      if (entry.index > log.last) log.append(entry);
    }
    const followsSnapshot = prevLogIndex > 0 && prevLogIndex === log.base.index;
    const verified = options.rules.verifiedThrough(prevLogIndex + entries.length, log.last, followsSnapshot);
    options.rules.assert(verified <= log.last, 'the log has every entry of an accepted append');
    this.#verifiedThrough = Math.max(this.#verifiedThrough, verified);
    this.#commitThrough(leaderCommit, verified);
    this.#reads.answerReady();
    log.flush();
    // Entries that are not durable yet are acknowledged later, by `onSynced`.
    if (entries.length === 0 || log.durable >= verified) this.#acknowledge();
  }

  /** Commits up to `index`, as far as the log matches the leader's. */
  #commitThrough(index: number, verified: number): void {
    const { commitIndex, log, options } = this.#replica;
    this.#replica.commitThrough(options.rules.followerCommitIndex(commitIndex, index, verified, log.last));
  }

  #truncateFrom(index: number): void {
    const { host, log, options, commitIndex } = this.#replica;
    options.rules.assert(index > commitIndex, 'committed entries are never truncated');
    host.observe.sometimes('divergent-tail-cut');
    log.truncateFrom(index);
  }

  #acknowledge(): void {
    if (this.#leader === 0) return;
    const { hardState, log, options } = this.#replica;
    const comparedIndex = this.#verifiedThrough;
    const index = options.rules.followerMatchIndex(comparedIndex, log.durable);
    options.rules.assert(index <= log.durable, 'a follower acknowledges only durable entries');
    const { term } = hardState;
    this.#replica.sendWhenDurable(this.#leader, {
      kind: 'appendEntriesResponse',
      term,
      round: this.#round,
      rejected: false,
      comparedIndex,
      index,
    });
  }
}

interface PendingRead {
  readonly answer: () => void;
  /** Undefined until the leader has answered. */
  index: number | undefined;
}

/** Pending reads; the oldest are dropped, and their clients ask again. */
const maxPendingReads = 1_024;

/**
 * Linearizable reads at a follower (Ongaro's thesis, section 6.4). It asks the leader for the read index, and answers
 * when it has applied the log up to there.
 */
class FollowerReads {
  readonly #replica: ReplicaState;
  /** By request number, the oldest first. */
  readonly #pending = new Map<number, PendingRead>();
  #lastRequestId: number;

  constructor(replica: ReplicaState) {
    this.#replica = replica;
    // A random start, so that answers to an earlier role of this replica do not match.
    this.#lastRequestId = Math.floor(replica.host.random('requestId') * 2 ** 31);
  }

  /** Calls `answer` when this replica has applied everything that was committed before the call. */
  readIndex(leader: NodeId, answer: () => void): void {
    const [oldest] = this.#pending.keys();
    if (oldest !== undefined && this.#pending.size >= maxPendingReads) this.#pending.delete(oldest);
    this.#pending.set(++this.#lastRequestId, { answer, index: undefined });
    this.#replica.send(leader, { kind: 'readIndex', requestId: this.#lastRequestId });
  }

  onReadIndexResponse({ requestId, index }: PacketOf<'readIndexResponse'>): void {
    const read = this.#pending.get(requestId);
    if (read === undefined) return;
    read.index = index;
    this.answerReady();
  }

  answerReady(): void {
    for (const [requestId, { index, answer }] of this.#pending) {
      if (index === undefined || index > this.#replica.commitIndex) continue;
      this.#pending.delete(requestId);
      answer();
    }
  }
}
