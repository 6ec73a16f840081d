/**
 * Chain replication: the head numbers each message, and the peers pass it down the chain. The tail's acknowledgement
 * travels back up. A master that never fails removes crashed peers from the chain, so all peers but one may crash.
 *
 * Source: van Renesse and Schneider, "Chain Replication for Supporting High Throughput and Availability" (OSDI 2004),
 * section 3. Departures from the paper:
 *
 * - Each server is also a client, and delivers an update when that leaves its list `sent`.
 * - A server asks its new predecessor for missing updates directly, not through the master.
 * - So a new predecessor may send new updates before the missing ones, and the successor buffers these early updates.
 *   In the paper, the predecessor first sends the missing updates.
 * - Acknowledgements are cumulative, and a server repeats its last one to a new predecessor.
 * - Peers repeat their pending requests to a new head, which ignores those that it has applied. A server keeps the
 *   requests that arrive before it knows that it is the head. The paper leaves retries to the clients.
 * - Left out: queries, and the extension of a chain.
 *
 * Two messages of one sender keep their order only over FIFO links.
 * Cost with n peers: 2 n - 1 packets, and as many message delays. The head's own messages save one of each.
 */
import {
  defineProtocol,
  type Message,
  type MessageId,
  type NodeId,
  type Peer,
  type PeerHost,
  type TierHost,
  type TierServer,
} from '../../contract/index.ts';

/** The servers from the head to the tail. */
type Chain = readonly NodeId[];

interface Update {
  readonly kind: 'update';
  readonly sequence: number;
  readonly message: Message;
}

type Packet =
  | { readonly kind: 'request'; readonly message: Message }
  | Update
  /** The tail has all updates up to `sequence`. */
  | { readonly kind: 'ack'; readonly sequence: number }
  | { readonly kind: 'chain'; readonly chain: Chain }
  /** To a new predecessor: the sender has all updates up to `sequence`. */
  | { readonly kind: 'resume'; readonly chain: Chain; readonly sequence: number }
  /** Only for the mutant `timeouts`. */
  | { readonly kind: 'heartbeat' };

type Flaw = 'timeouts' | 'delivers-before-ack' | 'skips-sent-list' | 'applies-retries' | 'trusts-removed-server';

const heartbeatUs = 50_000;
const timeoutUs = 200_000;

class Server implements Peer<Packet> {
  readonly #host: PeerHost<Packet>;
  readonly #flaw: Flaw | undefined;
  #chain: Chain;
  /** Update Propagation Invariant: a server's history is a prefix of its predecessor's history. */
  readonly #history: Message[] = [];
  readonly #idsInHistory = new Set<MessageId>();
  /** The end of the history that the tail has not acknowledged. Invariant: it has all that the successor lacks. */
  readonly #sent: Update[] = [];
  /** The predecessor's updates that have arrived before their turn, by sequence number. */
  readonly #early = new Map<number, Message>();
  /** The requests of peers that have learned before this server that it is the head. */
  readonly #requests: Message[] = [];
  /** This peer's own messages that are not in its history yet. */
  readonly #pending = new Map<MessageId, Message>();

  constructor(host: PeerHost<Packet>, flaw?: Flaw) {
    this.#host = host;
    this.#flaw = flaw;
    this.#chain = host.peers;
    this.#onNewHead();
    if (flaw === 'timeouts') sendHeartbeats(host);
  }

  get #head(): NodeId {
    return this.#chain[0] ?? this.#host.id;
  }

  get #predecessor(): NodeId | undefined {
    return this.#chain[this.#chain.indexOf(this.#host.id) - 1];
  }

  get #successor(): NodeId | undefined {
    return this.#chain[this.#chain.indexOf(this.#host.id) + 1];
  }

  broadcast(message: Message): void {
    this.#pending.set(message.id, message);
    this.#host.send(this.#head, { kind: 'request', message });
  }

  receive(from: NodeId, packet: Packet): void {
    if (packet.kind === 'request') this.#onRequest(packet.message);
    else if (packet.kind === 'update') this.#onUpdate(from, packet);
    else if (packet.kind === 'ack') this.#onAck(packet.sequence);
    else if (packet.kind === 'chain') this.#onChain(packet.chain);
    else if (packet.kind === 'resume') this.#onResume(from, packet.chain, packet.sequence);
  }

  state() {
    return { chain: this.#chain, history: this.#history, sent: this.#sent.map(({ message }) => message) };
  }

  #onRequest(message: Message): void {
    if (this.#head !== this.#host.id) this.#requests.push(message);
    else if (!this.#idsInHistory.has(message.id) || this.#flaw === 'applies-retries') this.#append(message);
  }

  #onUpdate(from: NodeId, { sequence, message }: Update): void {
    // The last updates of a crashed head may arrive after the new head has given their numbers to other messages.
    if (from !== this.#predecessor && this.#flaw !== 'trusts-removed-server') return;
    if (sequence > this.#history.length) this.#early.set(sequence, message);
    const nextInTurn = () => this.#early.get(this.#history.length + 1);
    for (let next = nextInTurn(); next !== undefined; next = nextInTurn()) this.#append(next);
  }

  #append(message: Message): void {
    this.#history.push(message);
    this.#idsInHistory.add(message.id);
    this.#pending.delete(message.id);
    const update: Update = { kind: 'update', sequence: this.#history.length, message };
    this.#early.delete(update.sequence);
    this.#sent.push(update);
    if (this.#flaw === 'delivers-before-ack') this.#host.deliver(message);
    if (this.#successor === undefined) this.#onAck(update.sequence);
    else this.#host.send(this.#successor, update);
  }

  /** Every server has the updates that the tail has, so no crash can undo their delivery. */
  #onAck(sequence: number): void {
    const count = this.#sent.findLastIndex((update) => update.sequence <= sequence) + 1;
    if (count === 0) return;
    for (const { message } of this.#sent.splice(0, count))
      if (this.#flaw !== 'delivers-before-ack') this.#host.deliver(message);
    if (this.#predecessor !== undefined) this.#host.send(this.#predecessor, { kind: 'ack', sequence });
  }

  /** The paper's three cases: the failure of a middle server, of the tail, and of the head. */
  #onChain(chain: Chain): void {
    const oldHead = this.#head;
    const oldPredecessor = this.#predecessor;
    // A successor's `resume` may overtake the master's packets, so an older chain must not bring a server back.
    this.#chain = this.#chain.filter((server) => chain.includes(server));
    if (this.#predecessor !== oldPredecessor) this.#onNewPredecessor();
    if (this.#successor === undefined) this.#onAck(this.#history.length);
    if (this.#head !== oldHead) this.#onNewHead();
  }

  /** The crashed server may have taken both updates and acknowledgements with it. */
  #onNewPredecessor(): void {
    this.#early.clear();
    const predecessor = this.#predecessor;
    if (predecessor === undefined) return;
    const sequence = this.#history.length;
    this.#host.send(predecessor, { kind: 'resume', chain: this.#chain, sequence });
    this.#host.send(predecessor, { kind: 'ack', sequence: sequence - this.#sent.length });
  }

  #onResume(successor: NodeId, chain: Chain, sequence: number): void {
    this.#onChain(chain);
    if (this.#flaw === 'skips-sent-list') return;
    for (const update of this.#sent) if (update.sequence > sequence) this.#host.send(successor, update);
  }

  /** The requests that only the old head had are lost, so their senders repeat them. */
  #onNewHead(): void {
    const { id, peers, observe, send } = this.#host;
    for (const message of this.#pending.values()) send(this.#head, { kind: 'request', message });
    if (this.#head !== id) return;
    observe.becameLeader(1, peers.indexOf(id) + 1);
    for (const message of this.#requests.splice(0)) this.#onRequest(message);
  }
}

function startMaster(host: TierHost<Packet>) {
  let chain = host.peers;
  return {
    crashed(node: NodeId): void {
      chain = chain.filter((server) => server !== node);
      for (const server of chain) host.send(server, { kind: 'chain', chain });
    },
    receive() {},
    state: () => ({ chain }),
  };
}

function startMasterWithTimeouts(host: TierHost<Packet>): TierServer<Packet> {
  const { crashed, state } = startMaster(host);
  const awaitHeartbeat = (server: NodeId) => host.setTimer(`suspect-${server}`, timeoutUs, () => crashed(server));
  for (const server of host.peers) awaitHeartbeat(server);
  return { receive: awaitHeartbeat, state };
}

function sendHeartbeats(host: PeerHost<Packet>): void {
  for (const master of host.tiers.master ?? []) host.send(master, { kind: 'heartbeat' });
  host.setTimer('heartbeat', heartbeatUs, () => sendHeartbeats(host));
}

export default defineProtocol<Packet>({
  name: 'chain-replication',
  summary: 'Chain replication: messages pass from head to tail, and a reliable master removes crashed peers.',
  model: { links: 'fifo', failures: 'crash-stop', detector: 'perfect' },
  guarantees: { persisted: false },
  observes: ['becameLeader'],
  tiers: { master: { count: 1, isReliable: true, boot: startMaster } },
  peer: (host) => new Server(host),
  mutants: {
    timeouts: {
      summary: 'The master uses timeouts in place of the failure detector, and so removes servers that are only slow.',
      breaks: ['all-or-nothing', 'liveness'],
      peer: (host) => new Server(host, 'timeouts'),
      tiers: { master: { count: 1, isReliable: true, boot: startMasterWithTimeouts } },
    },
    'delivers-before-ack': {
      summary: 'A server delivers an update that the tail may never get: a dirty read (Terrace and Freedman 2009).',
      breaks: ['all-or-nothing', 'ordered'],
      peer: (host) => new Server(host, 'delivers-before-ack'),
    },
    'skips-sent-list': {
      summary: 'After the crash of a middle server, its predecessor does not resend the unacknowledged updates.',
      breaks: ['liveness', 'all-or-nothing'],
      peer: (host) => new Server(host, 'skips-sent-list'),
    },
    'applies-retries': {
      summary: 'A new head appends a repeated request, although the old head has already passed it on.',
      breaks: ['exactly-once'],
      peer: (host) => new Server(host, 'applies-retries'),
    },
    'trusts-removed-server': {
      summary: 'A server accepts the last updates of a crashed server after the master has removed that server.',
      breaks: ['exactly-once', 'ordered', 'all-or-nothing'],
      peer: (host) => new Server(host, 'trusts-removed-server'),
    },
  },
});
