/**
 * Zab, the atomic broadcast of ZooKeeper. A new leader gets a quorum's promise for a new epoch (discovery), makes the
 * quorum store the newest of its histories (synchronization), and then proposes messages in order (broadcast). Every
 * peer is a follower, and the leader also follows itself.
 *
 * Source: Junqueira, Reed and Serafini, "Zab: High-performance broadcast for primary-backup systems" (DSN 2011). The
 * mutants restore the mechanisms of fixed ZooKeeper bugs. Departures from the paper:
 *
 * - The paper assumes a leader oracle and TCP connections. The election, `Ping` and `Request` are ours, and a follower
 *   buffers proposals that overtake an earlier one.
 * - A follower also accepts `NewLeader` for a later epoch than it has promised, and stores that promise with the
 *   history. In step f.2.1 of the paper, it starts again.
 * - A new leader waits for its own promise, and not only for those of a quorum.
 * - Acknowledgements and commits are cumulative. The first `Commit` or `Ping` that commits anything takes the place of
 *   COMMIT-LD.
 * - Left out: snapshots, and replacing a leader that can send but not receive.
 *
 * Cost with n peers: 3 (n - 1) + 1 packets, and four message delays.
 */
import {
  defineProtocol,
  type Message,
  type MessageId,
  type NodeId,
  type Peer,
  type PeerHost,
  type StableStorage,
  withStableStorage,
} from '../../contract/index.ts';

const pingUs = 100_000;
/** A follower suspects a leader that is silent for this time. */
const timeoutUs = 300_000;
const retransmitUs = 200_000;

/** The epoch and the index in the history take the place of the zxid. */
type Transaction = { epoch: number; message: Message };

/** The persistent variables. */
interface Stored {
  /** The epoch of the last promise: f.p in the paper. */
  acceptedEpoch: number;
  /** The epoch of the last NewLeader: f.a in the paper. */
  currentEpoch: number;
  history: readonly Transaction[];
}

/** `length` and `committed` count transactions from the start of the history. */
type Body =
  | { kind: 'CurrentEpoch'; acceptedEpoch: number }
  | { kind: 'NewEpoch'; epoch: number }
  | { kind: 'AckEpoch'; epoch: number; currentEpoch: number; history: readonly Transaction[] }
  | { kind: 'NewLeader'; epoch: number; history: readonly Transaction[] }
  | { kind: 'AckLeader'; epoch: number; length: number }
  | { kind: 'Propose'; epoch: number; index: number; message: Message }
  | { kind: 'Ack'; epoch: number; length: number }
  | { kind: 'Commit'; epoch: number; committed: number }
  | { kind: 'Ping'; epoch: number; length: number; committed: number; isEstablished: boolean }
  | { kind: 'Request'; messages: readonly Message[] };

type BodyOf<Kind extends Body['kind']> = Extract<Body, { kind: Kind }>;
type Packet = Body & { round: number };

type Flaw = 'epoch-before-history' | 'acks-leader-before-storing' | 'keeps-uncommitted-tail' | 'epoch-from-last-zxid';

function leaderOf(round: number, { peers, id }: PeerHost<Packet>): NodeId {
  return peers[round % peers.length] ?? id;
}

/** The leader of one round. */
class Leader {
  phase: 'elected' | 'discovery' | 'synchronization' | 'broadcast' = 'elected';
  readonly #host: PeerHost<Packet>;
  readonly #round: number;
  readonly #quorum: number;
  readonly #acceptedEpochs = new Map<NodeId, number>();
  readonly #promises = new Map<NodeId, BodyOf<'AckEpoch'>>();
  /** For each follower that has stored this epoch's history, its stored length. */
  readonly #lengths = new Map<NodeId, number>();
  #epoch = 0;
  #history: Transaction[] = [];
  #committed = 0;

  constructor(host: PeerHost<Packet>, round: number, acceptedEpoch: number) {
    this.#host = host;
    this.#round = round;
    this.#quorum = Math.floor(host.peers.length / 2) + 1;
    this.#acceptedEpochs.set(host.id, acceptedEpoch);
    this.#ping();
  }

  receive(from: NodeId, packet: Packet): void {
    if ('epoch' in packet && packet.epoch !== this.#epoch) return;
    if (packet.kind === 'CurrentEpoch') this.#onCurrentEpoch(from, packet.acceptedEpoch);
    if (packet.kind === 'AckEpoch') this.#onAckEpoch(from, packet);
    if (packet.kind === 'AckLeader' || packet.kind === 'Ack') this.#onAck(from, packet.length);
    if (packet.kind === 'Request') this.#onRequest(packet.messages);
  }

  #send(body: Body, followers = this.#host.peers): void {
    const packet = { round: this.#round, ...body };
    for (const follower of followers) this.#host.send(follower, packet);
  }

  #ping(): void {
    const progress = { epoch: this.#epoch, length: this.#history.length, committed: this.#committed };
    this.#send({ kind: 'Ping', isEstablished: this.phase === 'broadcast', ...progress });
    this.#host.setTimer('ping', pingUs, () => this.#ping());
  }

  /** Step l.1.1, and l.3.3 for a follower that comes late. */
  #onCurrentEpoch(from: NodeId, acceptedEpoch: number): void {
    if (this.phase !== 'elected') {
      this.#sendNewEpochOrLeader([from]);
      return;
    }
    if (from !== this.#host.id) this.#acceptedEpochs.set(from, acceptedEpoch);
    if (this.#acceptedEpochs.size < this.#quorum) return;
    this.#epoch = Math.max(...this.#acceptedEpochs.values()) + 1;
    this.phase = 'discovery';
    this.#sendNewEpochOrLeader(this.#host.peers);
  }

  #sendNewEpochOrLeader(followers: readonly NodeId[]): void {
    if (this.phase === 'discovery') this.#send({ kind: 'NewEpoch', epoch: this.#epoch }, followers);
    else this.#send({ kind: 'NewLeader', epoch: this.#epoch, history: [...this.#history] }, followers);
  }

  /** Steps l.1.2 and l.2.1. The leader waits for its own promise, so that it takes a later epoch after a restart. */
  #onAckEpoch(from: NodeId, promise: BodyOf<'AckEpoch'>): void {
    if (this.phase !== 'discovery') return;
    this.#promises.set(from, promise);
    if (this.#promises.size < this.#quorum || !this.#promises.has(this.#host.id)) return;
    const all = [...this.#promises.values()];
    const [newest = promise] = all.sort(
      (a, b) => b.currentEpoch - a.currentEpoch || b.history.length - a.history.length,
    );
    this.#history = [...newest.history];
    this.phase = 'synchronization';
    this.#host.observe.becameLeader(1, this.#epoch);
    this.#sendNewEpochOrLeader(this.#host.peers);
  }

  /** Steps l.2.2 and l.3.2. The first Commit is the paper's COMMIT-LD. */
  #onAck(from: NodeId, length: number): void {
    this.#lengths.set(from, Math.max(length, this.#lengths.get(from) ?? 0));
    const committed = [...this.#lengths.values()].sort((a, b) => b - a)[this.#quorum - 1];
    if (committed === undefined) return;
    this.phase = 'broadcast';
    if (committed > this.#committed) this.#send({ kind: 'Commit', epoch: this.#epoch, committed });
    this.#committed = committed;
  }

  /** Step l.3.1. */
  #onRequest(messages: readonly Message[]): void {
    if (this.phase !== 'broadcast') return;
    const proposed = new Set(this.#history.map(({ message }) => message.id));
    for (const message of messages.filter(({ id }) => !proposed.has(id))) {
      this.#send({ kind: 'Propose', epoch: this.#epoch, index: this.#history.length, message });
      this.#history.push({ epoch: this.#epoch, message });
    }
  }
}

/** A follower's progress with the leader of this round. `reply` is its last acknowledgement, for retransmission. */
type Status = { name: 'looking' } | Promised | Following;
type Promised = { name: 'promised'; epoch: number; reply?: Body };
/** `early` has the proposals that have overtaken an earlier one, by index. */
type Following = { name: 'following'; epoch: number; reply?: Body; early: Map<number, Message> };

class Follower implements Peer<Packet> {
  readonly #host: PeerHost<Packet>;
  readonly #storage: StableStorage<Stored>;
  /** May be ahead of the disk, so each acknowledgement waits for its store. */
  readonly #stored: Stored;
  readonly #flaw: Flaw | undefined;
  /** This peer's own messages that it has not delivered, in order. */
  readonly #pending = new Map<MessageId, Message>();
  #round = 0;
  #status: Status = { name: 'looking' };
  #leader: Leader | undefined;
  #delivered = 0;

  constructor(host: PeerHost<Packet>, storage: StableStorage<Stored>, flaw: Flaw | undefined) {
    this.#host = host;
    this.#storage = storage;
    this.#stored = storage.retrieved;
    this.#flaw = flaw;
    if (flaw === 'epoch-from-last-zxid') {
      this.#stored.currentEpoch = this.#stored.history.at(-1)?.epoch ?? 0;
      this.#stored.acceptedEpoch = this.#stored.currentEpoch;
    }
    this.#enterRound(0);
  }

  broadcast(message: Message): void {
    this.#pending.set(message.id, message);
    this.#sendRequest();
  }

  receive(from: NodeId, packet: Packet): void {
    if (packet.round < this.#round) return;
    if (packet.round > this.#round) this.#enterRound(packet.round);
    if (packet.kind === 'Ping') this.#onPing(packet);
    else if (packet.kind === 'NewEpoch') this.#onNewEpoch(packet.epoch);
    else if (packet.kind === 'NewLeader') this.#onNewLeader(packet);
    else if (packet.kind === 'Propose') this.#onPropose(packet);
    else if (packet.kind === 'Commit') this.#onCommit(packet);
    else this.#leader?.receive(from, packet);
  }

  state() {
    const { acceptedEpoch, currentEpoch, history } = this.#stored;
    const status = this.#leader === undefined ? this.#status.name : `leader (${this.#leader.phase})`;
    const messages = history.map(({ message }) => message);
    return { status, acceptedEpoch, currentEpoch, history: messages, delivered: this.#delivered };
  }

  #send(body: Body): void {
    this.#host.send(leaderOf(this.#round, this.#host), { round: this.#round, ...body });
  }

  /** Each Request repeats all pending messages, which keeps them in order. */
  #sendRequest(): void {
    if (this.#pending.size === 0) return;
    this.#send({ kind: 'Request', messages: [...this.#pending.values()] });
    this.#host.setTimer('retransmit', retransmitUs, () => this.#sendRequest());
  }

  #storeAndReply(status: Promised | Following, reply: Body): void {
    this.#storage.store(this.#stored, () => {
      status.reply = reply;
      if (this.#status === status) this.#send(reply);
    });
  }

  #followingIn(epoch: number): Following | undefined {
    return this.#status.name === 'following' && this.#status.epoch === epoch ? this.#status : undefined;
  }

  // Election: the peers lead in turn, and all join the highest round. Rounds are not stored; safety rests on epochs.

  #enterRound(round: number): void {
    const host = this.#host;
    this.#round = round;
    this.#status = { name: 'looking' };
    host.clearTimer('ping');
    this.#leader = leaderOf(round, host) === host.id ? new Leader(host, round, this.#stored.acceptedEpoch) : undefined;
    this.#restartTimeout();
    this.#sendCurrentEpoch();
  }

  #restartTimeout(): void {
    this.#host.setTimer('timeout', timeoutUs, () => this.#enterRound(this.#round + 1));
  }

  /** Repairs lost packets. A follower that has missed a proposal synchronizes again, as after a broken connection. */
  #onPing(ping: BodyOf<'Ping'>): void {
    this.#restartTimeout();
    const status = this.#followingIn(ping.epoch);
    const needsAcks = !ping.isEstablished || ping.committed < ping.length;
    if (status === undefined || this.#stored.history.length < ping.length) this.#sendCurrentEpoch();
    else if (needsAcks && status.reply !== undefined) this.#send(status.reply);
    this.#onCommit(ping);
  }

  // Phase 1: discovery

  #sendCurrentEpoch(): void {
    this.#send({ kind: 'CurrentEpoch', acceptedEpoch: this.#stored.acceptedEpoch });
  }

  /** A follower promises each epoch only once, so an epoch has at most one leader. */
  #onNewEpoch(epoch: number): void {
    const status = this.#status;
    const { acceptedEpoch, currentEpoch, history } = this.#stored;
    if (epoch > acceptedEpoch) {
      this.#stored.acceptedEpoch = epoch;
      this.#status = { name: 'promised', epoch };
      this.#storeAndReply(this.#status, { kind: 'AckEpoch', epoch, currentEpoch, history });
    } else if (status.name === 'looking' || status.epoch !== epoch) {
      this.#enterRound(this.#round + 1);
    } else if (status.reply !== undefined) {
      this.#send(status.reply);
    }
  }

  // Phase 2: synchronization

  /**
   * Step f.2.1 stores the epoch and the history atomically. If the epoch went first:
   *
   * 1. c1 commits a message with c2, and c3 misses it.
   * 2. c2 sends NewLeader. Only c3 stores the new epoch, and crashes before it has stored the history.
   * 3. The next leader takes the history of c3, because its epoch is the latest. The message is lost.
   */
  #onNewLeader({ epoch, history }: BodyOf<'NewLeader'>): void {
    const stored = this.#stored;
    if (epoch < stored.acceptedEpoch) {
      this.#enterRound(this.#round + 1);
      return;
    }
    // A late duplicate must not remove proposals that this follower has acknowledged.
    if (stored.history[history.length]?.epoch === epoch) return;
    stored.acceptedEpoch = epoch;
    stored.currentEpoch = epoch;
    if (this.#flaw === 'epoch-before-history') this.#storage.store(stored);
    const kept = this.#flaw === 'keeps-uncommitted-tail' ? stored.history : [];
    stored.history = [...kept, ...history.slice(kept.length)];
    this.#status = this.#followingIn(epoch) ?? { name: 'following', epoch, early: new Map() };
    const ack = { kind: 'AckLeader', epoch, length: history.length } as const;
    if (this.#flaw === 'acks-leader-before-storing') this.#send(ack);
    this.#storeAndReply(this.#status, ack);
  }

  // Phase 3: broadcast

  #onPropose({ epoch, index, message }: BodyOf<'Propose'>): void {
    const stored = this.#stored;
    const status = this.#followingIn(epoch);
    if (status === undefined) return;
    if (index > stored.history.length) status.early.set(index, message);
    if (index !== stored.history.length) return;
    for (let next: Message | undefined = message; next !== undefined; next = status.early.get(stored.history.length))
      stored.history = [...stored.history, { epoch, message: next }];
    this.#storeAndReply(status, { kind: 'Ack', epoch, length: stored.history.length });
  }

  #onCommit({ epoch, committed }: BodyOf<'Commit' | 'Ping'>): void {
    if (this.#followingIn(epoch) === undefined) return;
    for (const { message } of this.#stored.history.slice(this.#delivered, committed)) {
      this.#delivered++;
      this.#pending.delete(message.id);
      this.#host.deliver(message);
    }
  }
}

function startPeer(host: PeerHost<Packet>, flaw?: Flaw): Peer<Packet> {
  const initial: Stored = { acceptedEpoch: 0, currentEpoch: 0, history: [] };
  return withStableStorage(host, initial, (storage) => new Follower(host, storage, flaw));
}

export default defineProtocol<Packet>({
  name: 'zab',
  summary: "Zab, ZooKeeper's atomic broadcast: a leader orders messages, and a majority keeps them on stable storage.",
  model: { links: 'fair-loss', failures: 'crash-recovery' },
  observes: ['becameLeader'],
  heartbeats: ['Ping'],
  peer: startPeer,
  mutants: {
    'epoch-before-history': {
      summary: "A follower stores the new leader's epoch before its history (ZOOKEEPER-4643).",
      breaks: ['persisted', 'all-or-nothing', 'ordered'],
      peer: (host) => startPeer(host, 'epoch-before-history'),
    },
    'acks-leader-before-storing': {
      summary: 'A follower acknowledges NewLeader before it has stored the history (ZOOKEEPER-3911 and 4646).',
      breaks: ['persisted', 'all-or-nothing', 'ordered'],
      peer: (host) => startPeer(host, 'acks-leader-before-storing'),
    },
    'keeps-uncommitted-tail': {
      summary: "A follower keeps proposals that the new leader's history lacks (ZOOKEEPER-1154).",
      breaks: ['all-or-nothing', 'ordered', 'exactly-once'],
      peer: (host) => startPeer(host, 'keeps-uncommitted-tail'),
    },
    'epoch-from-last-zxid': {
      summary:
        'A restarted peer takes its epochs from its last transaction, so an epoch is used twice (ZOOKEEPER-335).',
      breaks: ['one-leader'],
      peer: (host) => startPeer(host, 'epoch-from-last-zxid'),
    },
  },
});
