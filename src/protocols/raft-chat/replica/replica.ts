/**
 * A replica of a shard: it recovers from its disk, then switches between follower, candidate and leader. Terms and
 * votes are handled here, in every role (Raft, section 5.1 and figure 2). After a disk error the replica stops until it
 * is restarted. As a vote or a leader, node 0 means nobody.
 */
import { defined } from '../../../base/assert.ts';
import { messageIdOf } from '../../../contract/bytes/index.ts';
import type { Host, NodeId, Operation, Process } from '../../../contract/index.ts';
import { replicasNumbered } from '../state/configuration.ts';
import { messageOfEntry } from '../state/entry.ts';
import type { TermAndVote } from '../state/rules.ts';
import { recover } from '../storage/recovery.ts';
import type { PacketOf, RaftChatPacket, RaftPacket } from '../wire/packets.ts';
import { Candidate } from './candidate.ts';
import { Follower } from './follower.ts';
import { Leader } from './leader.ts';
import { type ReplicaOptions, type ReplicaRole, ReplicaState } from './replica-state.ts';

export function bootReplica(host: Host<RaftChatPacket>, options: ReplicaOptions): Process<RaftChatPacket> {
  let replica: Replica | undefined;
  let isStopped = false;
  /** Operations that came during recovery. */
  const queuedOperations: Operation[] = [];
  const onFailure = (): void => {
    isStopped = true;
    replica?.stop();
    replica = undefined;
  };
  const disk = { disk: host.disk, rules: options.rules, onFailure, isStopped: () => isStopped };
  recover({ voters: options.voters, ...options.settings, ...disk }, (recovered) => {
    if (recovered.log.isDamaged) host.observe.sometimes('damage-found');
    if (recovered.wasTorn) host.observe.sometimes('torn-tail-cut');
    replica = new Replica(new ReplicaState(host, options, recovered, disk));
    for (const operation of queuedOperations.splice(0)) replica?.perform(operation);
  });
  return {
    receive: (from, packet) => replica?.receive(from, packet),
    state: () => replica?.state() ?? { role: isStopped ? 'stopped' : 'recovering' },
    failure: () =>
      isStopped ? 'its vote or log is damaged beyond repair; let a spare replace this replica' : undefined,
    perform: (operation) => {
      if (replica !== undefined) replica.perform(operation);
      else if (!isStopped) queuedOperations.push(operation);
    },
  };
}

class Replica {
  readonly #replica: ReplicaState;
  readonly #operator: OperatorCommands;
  #role: ReplicaRole;

  constructor(replica: ReplicaState) {
    this.#replica = replica;
    this.#operator = new OperatorCommands(replica, () => this.#role.leader);
    this.#role = this.#newFollower(replica.firstElectionTimeoutUs());
    replica.log.onDamage = this.#onDamage.bind(this);
  }

  #onDamage(): void {
    this.#replica.host.observe.sometimes('damage-found');
    this.#become(() => this.#newFollower());
  }

  receive(from: NodeId, packet: RaftChatPacket): void {
    // Ignores packets of another Raft group, such as a shard that ran on these nodes before.
    if ('group' in packet && packet.group !== this.#replica.options.group) return;
    switch (packet.kind) {
      case 'requestVote':
      case 'requestVoteResponse':
      case 'appendEntries':
      case 'appendEntriesResponse':
      case 'timeoutNow':
      case 'transferLeadership':
        this.#receiveRaft(from, packet);
        break;
      case 'reconfigureResponse':
        this.#operator.onReconfigureResponse(packet);
        break;
      case 'memberships': // Of clients in rooms.
        this.#replica.queries.lookUpRoomsOfClient(from, packet);
        break;
      case 'fetch':
        this.#replica.queries.fetch(from, packet);
        break;
      case 'snapshotChunk':
        this.#replica.snapshotReceiver.receiveChunk(from, packet);
        break;
      default:
        this.#role.receive(from, packet);
    }
  }

  perform(operation: Operation): void {
    if (operation.kind === 'command') this.#operator.perform(operation);
  }

  /** Committed entries may be only on disk, so their ids are left out. */
  state() {
    const { hardState, log, commitIndex } = this.#replica;
    const uncommitted = log.cachedEntries(commitIndex, log.last)?.map(({ body }) => {
      const message = messageOfEntry(body);
      return message === undefined ? body.kind : messageIdOf(message.bytes);
    });
    return { role: this.#role.name, term: hardState.term, commit: commitIndex, durable: log.durable, uncommitted };
  }

  stop(): void {
    this.#operator.stop();
    this.#role.stop();
  }

  #receiveRaft(from: NodeId, packet: RaftPacket): void {
    const { hardState } = this.#replica;
    if (packet.term > hardState.term && !isPreVote(packet)) {
      // Writes the new term and the vote in it together.
      const grantsVote = packet.kind === 'requestVote' && this.#isUpToDate(packet);
      // A response to a vote request suggests that nobody leads, so use the short timeout of a first election.
      const delayUs =
        packet.kind === 'requestVoteResponse'
          ? this.#replica.firstElectionTimeoutUs()
          : this.#replica.randomElectionTimeoutUs();
      this.#enterTerm({ term: packet.term, vote: grantsVote ? from : 0 }, delayUs);
    }
    if (packet.kind === 'requestVote') this.#answerVoteRequest(from, packet);
    else if (packet.kind === 'appendEntries' && packet.term < hardState.term) {
      // Tells a deposed leader about the newer term.
      const { round, prevLogIndex: comparedIndex } = packet;
      this.#replica.sendWhenDurable(from, {
        kind: 'appendEntriesResponse',
        term: hardState.term,
        round,
        rejected: true,
        comparedIndex,
        index: 0,
      });
    } else if (packet.kind === 'timeoutNow') {
      const { mayCampaign } = this.#replica;
      if (packet.term === hardState.term && this.#role instanceof Follower && mayCampaign)
        this.#become(() => this.#newCandidate(true));
    } else {
      if (packet.kind === 'appendEntries' && this.#role instanceof Candidate) this.#become(() => this.#newFollower());
      this.#role.receive(from, packet);
    }
  }

  /**
   * Whether the candidate's log has every entry that may be committed. A replica that has lost entries to disk
   * corruption cannot compare; it trusts a candidate whose log is known to be complete.
   */
  #isUpToDate({ lastLogIndex, lastLogTerm, isLogComplete }: PacketOf<'requestVote'>): boolean {
    const { log, options } = this.#replica;
    if (isLogComplete && log.isDamaged) return true;
    const isCoveredBySnapshot = log.last === log.base.index;
    // `acknowledgedThrough` is the end of the log, including entries that were lost to corruption.
    const ownEnd = options.rules.voterLogEnd(log.acknowledgedThrough, isCoveredBySnapshot);
    return options.rules.isUpToDate({ index: lastLogIndex, term: lastLogTerm }, ownEnd);
  }

  #answerVoteRequest(from: NodeId, packet: PacketOf<'requestVote'>): void {
    const { hardState, host, options } = this.#replica;
    const { rules } = options;
    const { term, isPreVote } = packet;
    const isUpToDate = this.#isUpToDate(packet);
    if (!isUpToDate) host.observe.sometimes('stale-candidate-refused');
    if (isPreVote) {
      // A leader that requests a pre-vote has stepped down.
      const hasRecentLeader = this.#role.leader !== 0 && this.#role.leader !== from;
      const granted = isUpToDate && rules.mayPreVote(hardState.current, term, hasRecentLeader);
      this.#replica.sendWhenDurable(from, {
        kind: 'requestVoteResponse',
        term: granted ? term : hardState.term,
        isPreVote,
        granted,
      });
      return;
    }
    const granted = isUpToDate && rules.mayVote(hardState.current, term, from);
    if (granted && hardState.current.vote !== from) {
      hardState.set({ term, vote: from });
      if (this.#role instanceof Follower) this.#role.resetElectionTimer();
    }
    this.#replica.sendWhenDurable(from, { kind: 'requestVoteResponse', term: hardState.term, isPreVote, granted });
  }

  #enterTerm(vote: TermAndVote, delayUs: number): void {
    this.#replica.hardState.set(vote);
    this.#become(() => this.#newFollower(delayUs));
  }

  #become(role: () => ReplicaRole): void {
    this.#role.stop();
    this.#role = role();
  }

  /** A replica that may not campaign remains a follower. */
  #newFollower(firstTimeoutUs = this.#replica.randomElectionTimeoutUs()): Follower {
    const next = () => (this.#replica.mayCampaign ? this.#newCandidate() : this.#newFollower());
    return new Follower(this.#replica, firstTimeoutUs, () => this.#become(next));
  }

  #newCandidate(isTransferee = false): Candidate {
    return new Candidate(this.#replica, () => this.#become(() => this.#newLeader()), isTransferee);
  }

  #newLeader(): Leader {
    return new Leader(this.#replica, () => this.#become(() => this.#newFollower()));
  }
}

/** The term of a pre-vote has not started yet, so nobody adopts it. */
function isPreVote(packet: RaftPacket): boolean {
  return (
    (packet.kind === 'requestVote' && packet.isPreVote) ||
    (packet.kind === 'requestVoteResponse' && packet.isPreVote && packet.granted)
  );
}

type Command = Extract<Operation, { kind: 'command' }>;

/**
 * The request to the leader is repeated after this many heartbeats; a transfer is requested at most
 * `maxTransferRequests` times.
 */
const retryHeartbeats = 2;
const maxTransferRequests = 10;

interface ReconfigureRequest {
  /** Distinguishes answers to this request from those to earlier ones. */
  readonly requestId: number;
  readonly voters: readonly NodeId[];
  /**
   * Makes retries idempotent: the leader starts the change only if this is one above the number of changes of voters so
   * far. 0 until the leader has reported the number of committed changes.
   */
  changeNumber: number;
}

/**
 * Operators' commands to a shard, at any of its replicas: `voters` sets the voters (`replicas: 1 2 4`), `lead` makes
 * this replica the leader, `drain` makes another one lead. The replica repeats its request to the leader until it is
 * done. It makes its own changes of voters one at a time. If several replicas request changes concurrently, any may
 * win. Invalid commands do nothing.
 */
class OperatorCommands {
  readonly #replica: ReplicaState;
  readonly #leader: () => NodeId;
  #pending: ReconfigureRequest | undefined;
  /** The voters to ask for after the pending change; empty for none. */
  #queued: readonly NodeId[] = [];

  constructor(replica: ReplicaState, leader: () => NodeId) {
    this.#replica = replica;
    this.#leader = leader;
  }

  /** The shard's replicas, including those that do not vote. */
  get #replicas(): readonly NodeId[] {
    const { shard, shards } = this.#replica.options;
    return defined(shards[shard - 1], 'the shard');
  }

  perform({ name, arguments: args }: Command): void {
    const { host } = this.#replica;
    if (name === 'voters') this.#reconfigure(replicasNumbered(this.#replicas, `${args.replicas}`));
    else if (name === 'lead') this.#requestTransfer(host.id, maxTransferRequests);
    else if (name === 'drain') this.#requestTransfer(0, maxTransferRequests);
  }

  onReconfigureResponse({ requestId, changeCount }: PacketOf<'reconfigureResponse'>): void {
    const pending = this.#pending;
    if (pending?.requestId !== requestId) return;
    if (pending.changeNumber === 0) {
      pending.changeNumber = changeCount + 1;
      this.#sendRequest();
    } else if (changeCount >= pending.changeNumber) {
      this.#pending = undefined;
      this.#replica.host.clearTimer('reconfigure');
      this.#reconfigure(this.#queued);
      this.#queued = [];
    }
  }

  stop(): void {
    this.#replica.host.clearTimer('reconfigure');
    this.#replica.host.clearTimer('requestTransfer');
  }

  #reconfigure(voters: readonly NodeId[]): void {
    if (voters.length === 0) return;
    // The pending change may be in the log. A new request would get the same `changeNumber`, and wrongly count as done.
    if (this.#pending !== undefined && this.#pending.changeNumber > 0) {
      this.#queued = this.#replica.options.rules.queuedChange(voters);
      return;
    }
    this.#pending = {
      requestId: Math.floor(this.#replica.host.random('reconfigure') * 2 ** 31),
      voters,
      changeNumber: 0,
    };
    this.#sendRequest();
  }

  #sendRequest(): void {
    if (this.#pending === undefined) return;
    const { host, options } = this.#replica;
    const leader = this.#leader();
    for (const node of leader === 0 ? this.#replicas : [leader])
      this.#replica.send(node, { kind: 'reconfigure', ...this.#pending });
    host.setTimer('reconfigure', retryHeartbeats * options.settings.heartbeatUs, () => this.#sendRequest());
  }

  /** Asks the leader to hand over to this node; if it is 0, to any other. */
  #requestTransfer(transferee: NodeId, tries: number): void {
    const { hardState, host, options } = this.#replica;
    const leader = this.#leader();
    const isDone = transferee === host.id ? leader === host.id : leader !== host.id;
    if (isDone || tries === 0) return;
    if (leader !== 0) this.#replica.send(leader, { kind: 'transferLeadership', term: hardState.term, transferee });
    host.setTimer('requestTransfer', retryHeartbeats * options.settings.heartbeatUs, () =>
      this.#requestTransfer(transferee, tries - 1),
    );
  }
}
