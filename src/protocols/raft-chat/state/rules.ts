/**
 * The decisions that safety depends on, as pure functions. The rest of the code takes them as an argument, so a mutant
 * is the same code with one rule replaced. "Raft" is the paper by Ongaro and Ousterhout (2014); "thesis" is Ongaro's
 * dissertation (2014).
 */

import type { DiskError, NodeId } from '../../../contract/index.ts';
import type { ConfigurationHistory, VoterSets } from './configuration.ts';
import type { Effect } from './entry.ts';

/** Rules for sessions and for delivery to clients. */
export interface DeliveryRules {
  /** Whether to apply request `number` after request `last`: each once, in order (thesis, section 6.3). */
  isNext(number: number, last: number): boolean;
  /** The newest request of a session that the leader must not append again: applied, or already in its log. */
  lastKnownRequest(applied: number, proposed: number): number;
  /**
   * The last request of a session that may be acknowledged to its client. An uncommitted request can still be lost in
   * an election.
   */
  committedThrough(applied: number, proposed: number): number;
  /** Whether two running hashes of a session's requests match. */
  isSameDigest(known: number, own: number): boolean;
  /** A session's last applied request after a snapshot is restored: the saved one, so that retries are recognized. */
  lastRequestInSnapshot(last: number): number;
  /**
   * Whether a client may replace its session with this many requests unanswered. Request numbers belong to a
   * session.
   */
  mayReplaceSession(inFlight: number): boolean;
  /**
   * Whether a client must assume that its session has expired. `isIdle`: it has seen enough requests of others since
   * its own. A client that does not follow the room cannot count them.
   */
  mayHaveExpired(isIdle: boolean, isFollowing: boolean): boolean;
  /** The session that follows an expired one; 0 to request a new one. */
  sessionAfter(expired: number): number;
  /**
   * The effects that a gateway applies after it has looked up the client's rooms: all that arrived during the lookup.
   */
  effectsSince(effects: readonly Effect[]): readonly Effect[];
  /** Whether a gateway looks up memberships again when a room arrives in a shard. Earlier lookups lack the room. */
  needsLookupOnArrival(): boolean;
  /** Whether a gateway may request a page that no client needs yet. */
  mayPrefetch(wasRequestedLately: boolean): boolean;
  /** The position after which a client resumes: the last that it delivered, not the newest that it received. */
  resumeCursor(delivered: number, newest: number): number;
  /** The client's position after a page. The page may end before `head`. */
  cursorAfterPage(lastOfPage: number, head: number): number;
  /** The position after which a gateway continues when the client's flow-control window is full. It skips nothing. */
  resumePoint(acknowledged: number, head: number): number;
}

export const correctDeliveryRules: DeliveryRules = {
  isNext: (number, last) => number === last + 1,
  lastKnownRequest: (applied, proposed) => Math.max(applied, proposed),
  committedThrough: (applied) => applied,
  isSameDigest: (known, own) => known === own,
  lastRequestInSnapshot: (last) => last,
  mayReplaceSession: (inFlight) => inFlight === 0,
  mayHaveExpired: (isIdle, isFollowing) => isIdle || !isFollowing,
  sessionAfter: () => 0,
  effectsSince: (effects) => effects,
  needsLookupOnArrival: () => true,
  mayPrefetch: (wasRequestedLately) => !wasRequestedLately,
  resumeCursor: (delivered) => delivered,
  cursorAfterPage: (lastOfPage) => lastOfPage,
  resumePoint: (acknowledged) => acknowledged,
};

/** Identifies a log entry. Two logs with the same term at an index are identical up to there (Raft, section 5.3). */
export interface LogPosition {
  readonly term: number;
  readonly index: number;
}

/** The persistent state of Raft's figure 2, besides the log. `vote` is 0 if the replica has not voted in `term`. */
export interface TermAndVote {
  readonly term: number;
  readonly vote: NodeId;
}

export interface Rules extends DeliveryRules {
  /**
   * Stops the replica if an invariant is broken. No client packet and no fault that the protocol claims to survive may
   * break one. Mutants turn this off: they test the checker, and an assertion could end their run before the checker
   * sees the bug.
   */
  assert(holds: boolean, invariant: string): void;
  /** Whether to vote for the candidate: once per term (Raft, figure 2 and section 5.2). */
  mayVote(own: TermAndVote, term: number, candidate: NodeId): boolean;
  /** Whether to grant a pre-vote: only for a later term, and if no leader was heard recently (thesis, section 9.6). */
  mayPreVote(own: TermAndVote, term: number, hasRecentLeader: boolean): boolean;
  /** Whether a log ending at `last` is at least as up to date as the own log (Raft, section 5.4.1). */
  isUpToDate(last: LogPosition, own: LogPosition): boolean;
  /** Whether a message that depends on term and vote may be sent. Both must be on disk first (Raft, figure 2). */
  isTermAndVoteDurable(saved: TermAndVote | undefined, current: TermAndVote): boolean;
  /** The value to persist when term or vote change: both together (Raft, figure 2). */
  hardStateToWrite(current: TermAndVote, saved: TermAndVote | undefined): TermAndVote;
  /** The log end that a candidate reports: the term of its last entry, not its current term (Raft, section 5.4.1). */
  candidateLogEnd(last: LogPosition, term: number): LogPosition;
  /** The log end that a voter compares with, even if a snapshot covers the whole log (Raft, section 7). */
  voterLogEnd(last: LogPosition, isCoveredBySnapshot: boolean): LogPosition;
  /**
   * Whether these nodes are a majority of the voters; while a change is joint, of both sets (Raft, sections 5.2
   * and 6).
   */
  isQuorum(sets: VoterSets, agrees: (node: NodeId) => boolean): boolean;
  /** The voter sets that commit the entry at `index`: those of the configuration at that index (Raft, section 6). */
  votersAt(configurations: ConfigurationHistory, index: number): VoterSets;
  /**
   * Whether `nodes` intersect every quorum since the last configuration known to be committed. If so, a candidate that
   * got the votes of `nodes` has every committed entry (Raft, sections 5.4.3 and 6).
   */
  isInEveryQuorum(configurations: readonly VoterSets[], nodes: ReadonlySet<NodeId>): boolean;
  /**
   * Whether an entry is committed once a majority has it: only one of the leader's own term (Raft, section
   * 5.4.2 and figure 8).
   */
  mayCommitByCounting(term: number, current: number): boolean;
  /** Whether a leader answers a follower's response with the next append: only if it has more entries. */
  mayContinue(hasMore: boolean): boolean;
  /** The leader's own match index: its last durable entry (thesis, section 10.2.1). */
  leaderMatchIndex(durable: number, last: number): number;
  /** The index that a follower acknowledges: its last durable entry that matches the leader's (Raft, figure 2). */
  followerMatchIndex(verified: number, durable: number): number;
  /** A follower's commit index after an append that matched up to `verified` (Raft, figure 2, AppendEntries 5). */
  followerCommitIndex(commit: number, leaderCommit: number, verified: number, last: number): number;
  /** The index up to which a leader applies entries: the commit index, not its last durable entry. */
  leaderApplyIndex(committed: number, durable: number): number;
  /** The state that a new leader starts with: the one that it built as a follower. */
  initialLeaderState<State>(applied: State, fresh: () => State): State;
  /** Whether an appended entry replaces the one at its index: only if their terms differ (Raft, section 5.3). */
  conflicts(ownTerm: number | undefined, appendedTerm: number, isCommitted: boolean): boolean;
  /** Whether a completed write covers the entry that is now at its index. Another entry may have replaced it. */
  isSyncCurrent(writtenTerm: number, term: number): boolean;
  /**
   * Whether a leader knows the commit index, and so may serve reads: after an entry of its own term is
   * committed (Raft, section 8; thesis, section 6.4).
   */
  knowsCommitIndex(commitTerm: number, term: number): boolean;
  /** The voter sets between an old and a new configuration: both (joint consensus; Raft, section 6). */
  transitionalVoters(voters: readonly NodeId[], target: readonly NodeId[]): VoterSets;
  /**
   * Whether the leader may append a configuration: after the last one and an entry of its own term are
   * committed (Ongaro on raft-dev, 2015).
   */
  mayChangeVoters(isLastCommitted: boolean, commitTerm: number, term: number): boolean;
  /** The target voters to queue when an operator requests a change while another is in progress: the new `voters`. */
  queuedChange(voters: readonly NodeId[]): readonly NodeId[];
  /** Whether a change of voters continues: only until exactly the target replicas vote. */
  continuesChange(isReached: boolean): boolean;
  /**
   * Whether a read may be answered: after a majority has answered a heartbeat sent since it arrived (thesis,
   * section 6.4).
   */
  mayAnswerRead(requiredRound: number, confirmedRound: number): boolean;
  /**
   * Whether a process continues after a disk operation that ended with `error` (Rebello et al. 2020, Can
   * Applications Recover from fsync Failures?).
   */
  continuesAfter(error: DiskError | undefined): boolean;
  /**
   * Whether a batch (entries written together) is durable only after its directory is synced (Pillai et al. 2014, All
   * File Systems Are Not Created Equal).
   */
  needsDirectorySync(isNewSegment: boolean): boolean;
  /** The offset of the next batch: after the last valid one, over a torn one (Alagappan et al. 2018, section 3.4). */
  nextBatchOffset(validEnd: number, sizeBytes: number): number;
  /**
   * Whether bad bytes are a torn write at the end of the log. If a valid batch follows them, they are corruption
   * (Alagappan et al. 2018, section 3.4).
   */
  isTornTail(hasLaterBatch: boolean): boolean;
  /** The index up to which the log matches the leader's after an append that ends at `end`. */
  verifiedThrough(end: number, last: number, followsSnapshot: boolean): number;
  /** Whether to keep the entries after a received snapshot: only if the log has its last entry (Raft, section 7). */
  keepsSuffix(ownTerm: number, snapshotTerm: number): boolean;
}

export function isMajority(voters: readonly NodeId[], agrees: (voter: NodeId) => boolean): boolean {
  let count = 0;
  for (const voter of voters) if (agrees(voter)) count++;
  return count * 2 > voters.length;
}

export const correctRules: Rules = {
  ...correctDeliveryRules,
  assert: (holds, invariant) => {
    if (!holds) throw new Error(`assertion failed: ${invariant}`);
  },
  mayVote: (own, term, candidate) => term === own.term && (own.vote === 0 || own.vote === candidate),
  mayPreVote: (own, term, hasRecentLeader) => term > own.term && !hasRecentLeader,
  isUpToDate: (last, own) => last.term > own.term || (last.term === own.term && last.index >= own.index),
  isTermAndVoteDurable: (saved, { term, vote }) => saved?.term === term && saved.vote === vote,
  hardStateToWrite: (current) => current,
  candidateLogEnd: (last) => last,
  voterLogEnd: (last) => last,
  isQuorum: (sets, agrees) => sets.every((voters) => isMajority(voters, agrees)),
  votersAt: (configurations, index) => configurations.at(index).sets,
  isInEveryQuorum: (configurations, nodes) => {
    const isNeeded = (voters: readonly NodeId[]) =>
      voters.filter((voter) => !nodes.has(voter)).length * 2 <= voters.length;
    // After a joint configuration, the new voters alone may have committed entries that `configurations` lacks.
    return (
      configurations.every((sets) => sets.some(isNeeded)) && configurations.at(-1)?.slice(-1).some(isNeeded) === true
    );
  },
  mayCommitByCounting: (term, current) => term === current,
  mayContinue: (hasMore) => hasMore,
  leaderMatchIndex: (durable) => durable,
  followerMatchIndex: (verified, durable) => Math.min(verified, durable),
  followerCommitIndex: (commit, leaderCommit, verified) => Math.max(commit, Math.min(leaderCommit, verified)),
  leaderApplyIndex: (committed) => committed,
  initialLeaderState: (applied) => applied,
  conflicts: (ownTerm, appendedTerm) => ownTerm !== undefined && ownTerm !== appendedTerm,
  isSyncCurrent: (writtenTerm, term) => writtenTerm === term,
  knowsCommitIndex: (commitTerm, term) => commitTerm === term,
  transitionalVoters: (voters, target) => [voters, target],
  mayChangeVoters: (isLastCommitted, commitTerm, term) => isLastCommitted && commitTerm === term,
  queuedChange: (voters) => voters,
  continuesChange: (isReached) => !isReached,
  mayAnswerRead: (requiredRound, confirmedRound) => confirmedRound >= requiredRound,
  continuesAfter: (error) => error === undefined,
  needsDirectorySync: (isNewSegment) => isNewSegment,
  nextBatchOffset: (validEnd) => validEnd,
  isTornTail: (hasLaterBatch) => !hasLaterBatch,
  verifiedThrough: (end) => end,
  keepsSuffix: (ownTerm, snapshotTerm) => ownTerm === snapshotTerm,
};
