/**
 * A replica that campaigns. It first asks for pre-votes without a new term, so a partitioned replica does not disrupt
 * the cluster when it rejoins (Ongaro's thesis, section 9.6). With a majority of them it starts the new term and
 * requests votes (Raft, section 5.2).
 */
import type { NodeId } from '../../../contract/index.ts';
import { isForLeader, type RaftChatPacket } from '../wire/packets.ts';
import type { ReplicaRole, ReplicaState } from './replica-state.ts';

export class Candidate implements ReplicaRole {
  readonly name = 'candidate';
  readonly #replica: ReplicaState;
  readonly #onElected: () => void;
  readonly leader = 0;
  #isTransferee = false;
  #isStopped = false;
  /** The term of the campaign, once the replica's own vote is durable. */
  #campaignTerm: number | undefined;
  readonly #votes = new Set<NodeId>();
  readonly #preVotes = new Set<NodeId>();

  /** `isTransferee`: the leader has sent it TimeoutNow, so it skips the pre-vote (thesis, section 3.10). */
  constructor(replica: ReplicaState, onElected: () => void, isTransferee = false) {
    replica.options.rules.assert(replica.mayCampaign, 'a candidate is a voter with an undamaged log');
    this.#replica = replica;
    this.#onElected = onElected;
    if (isTransferee) this.#campaign(isTransferee);
    else this.#preCampaign();
  }

  stop(): void {
    this.#isStopped = true;
    this.#replica.host.clearTimer('election');
  }

  receive(from: NodeId, packet: RaftChatPacket): void {
    if (isForLeader(packet)) {
      this.#replica.host.send(from, { kind: 'leaderHint', leader: 0 });
    }
    if (packet.kind !== 'requestVoteResponse' || !packet.granted) return;
    if (packet.isPreVote) this.#addPreVote(from, packet.term);
    else if (packet.term === this.#campaignTerm) this.#addVote(from);
  }

  /** Requests pre-votes. They change no term, so they are retried sooner than a campaign. */
  #preCampaign(): void {
    const { hardState, host } = this.#replica;
    this.#preVotes.clear();
    host.setTimer('election', Math.floor(this.#replica.randomElectionTimeoutUs() / 2), () => this.#preCampaign());
    this.#addPreVote(host.id, hardState.term + 1);
  }

  #addPreVote(voter: NodeId, term: number): void {
    if (term !== this.#replica.hardState.term + 1) return;
    if (this.#countVote(this.#preVotes, voter, { term, isPreVote: true })) this.#campaign();
  }

  /** Requests votes in a new term. */
  #campaign(isTransferee = false): void {
    const { hardState, host } = this.#replica;
    const term = hardState.term + 1;
    this.#campaignTerm = undefined;
    this.#isTransferee = isTransferee;
    this.#votes.clear();
    // The timeout starts after the vote is durable. Otherwise a slow disk would cause term after term.
    host.clearTimer('election');
    hardState.set({ term, vote: host.id });
    hardState.whenDurable(() => {
      if (this.#isStopped || hardState.term !== term) return;
      this.#campaignTerm = term;
      host.setTimer('election', this.#replica.randomElectionTimeoutUs(), () => this.#preCampaign());
      this.#addVote(host.id);
    });
  }

  #addVote(voter: NodeId): void {
    const { hardState, host, options } = this.#replica;
    const { term, vote } = hardState.current;
    options.rules.assert(!this.#isStopped, 'only a candidate counts votes');
    options.rules.assert(term === this.#campaignTerm, 'a candidate counts only votes of its current term');
    options.rules.assert(vote === host.id, 'a candidate has voted for itself');
    if (!this.#countVote(this.#votes, voter, { term, isPreVote: false })) return;
    if (this.#isTransferee) host.observe.sometimes('transferee-elected');
    this.#onElected();
  }

  /**
   * Counts a vote, and returns whether the votes are a majority. The candidate counts its own vote first, and then
   * requests the others. Once the votes so far intersect every quorum, its log has every committed entry, and it asks
   * again with `isLogComplete`. A voter that has lost entries to disk corruption cannot compare logs, and relies on
   * that flag.
   */
  #countVote(votes: Set<NodeId>, voter: NodeId, request: { term: number; isPreVote: boolean }): boolean {
    if (votes.has(voter)) return false;
    votes.add(voter);
    const { hardState, host, log, options, voterSets } = this.#replica;
    const { rules } = options;
    if (rules.isQuorum(voterSets, (node) => votes.has(node))) return true;
    const configurations = log.configurations.lastTwo.map(({ sets }) => sets);
    const isLogComplete = rules.isInEveryQuorum(configurations, votes);
    if (voter !== host.id && !isLogComplete) return false;
    const { index: lastLogIndex, term: lastLogTerm } = rules.candidateLogEnd(log.lastPosition, hardState.term);
    for (const other of new Set(voterSets.flat())) {
      if (!votes.has(other))
        this.#replica.send(other, { kind: 'requestVote', ...request, isLogComplete, lastLogIndex, lastLogTerm });
    }
    return false;
  }
}
