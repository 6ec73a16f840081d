/**
 * Viewstamped Replication: Liskov and Cowling, "Viewstamped Replication Revisited" (MIT-CSAIL-TR-2012-021), sections
 * 4.1 to 4.3 and 5.2. The log is only in memory, so at most f of 2f + 1 replicas may be down or recovering. This version
 * corrects two published flaws of the paper, and its mutants restore them. Left out: checkpoints and reconfiguration.
 */
import {
  defineProtocol,
  type Host,
  type Message,
  type NodeId,
  type NodeSpec,
  type Operation,
  type Process,
  type RoomId,
  type StableStorage,
  type Topology,
  withStableStorage,
} from '../../contract/index.ts';

/** The interval of heartbeats and retransmissions among replicas. */
const retransmitUs = 100_000;
/** A backup suspects a primary that is silent for this time. Each failed view change adds the same time. */
const timeoutUs = 300_000;
const maxTimeoutUs = 3_000_000;
/** The interval of a client's polls and retransmissions. */
const clientRetryUs = 300_000;

type Post = { room: RoomId; message: Message };
/** A restarted client takes a new `session`, instead of recovering its request number (4.5). */
type Request = { client: NodeId; session: number; number: number; posts: readonly Post[] };
/** The op-number is the length of the log. */
type State = { view: number; log: readonly Request[]; commit: number };

type Packet =
  | { kind: 'Request'; request: Request }
  | { kind: 'Prepare'; view: number; request: Request; op: number; commit: number }
  | { kind: 'PrepareOk'; view: number; op: number }
  | { kind: 'Reply'; view: number; session: number; number: number }
  | { kind: 'Commit'; view: number; commit: number }
  | { kind: 'StartViewChange'; view: number }
  | ({ kind: 'DoViewChange'; lastNormalView: number } & State)
  | ({ kind: 'StartView' } & State)
  | { kind: 'Recovery'; promisedView: number; nonce: number }
  | ({ kind: 'RecoveryResponse'; nonce: number } & State)
  | { kind: 'GetState'; view: number; after: number }
  | { kind: 'NewState'; view: number; after: number; suffix: readonly Request[]; commit: number }
  // These two belong to the replicated service, and are not in the paper.
  | { kind: 'Deliver'; room: RoomId; after: number; messages: readonly Message[] }
  | { kind: 'Poll'; room: RoomId; after: number };

type PacketOf<Kind extends Packet['kind']> = Extract<Packet, { kind: Kind }>;

type Flaw = 'truncates-before-state-transfer' | 'diskless-recovery';

interface Configuration {
  readonly replicas: readonly NodeId[];
  /** A majority: f + 1 of 2f + 1 replicas. */
  readonly quorum: number;
  readonly members: ReadonlyMap<RoomId, readonly NodeId[]>;
  readonly flaw: Flaw | undefined;
}

function primaryOf(view: number, { replicas }: Configuration): NodeId {
  return (view % replicas.length) + 1;
}

function drawNonce(host: Host<Packet>): number {
  return Math.floor(host.random('nonce') * 2 ** 32);
}

/** `acknowledged` has the highest op-number of each backup's PrepareOk. */
type Normal = { name: 'normal'; acknowledged: Map<NodeId, number> };
/** `starters` have sent StartViewChange. */
type ViewChange = { name: 'view-change'; starters: Set<NodeId>; votes: Map<NodeId, PacketOf<'DoViewChange'>> };
type Recovering = { name: 'recovering'; nonce: number; responses: Map<NodeId, State> };
type Status = Normal | ViewChange | Recovering | { name: 'booting' } | { name: 'state-transfer' };

/** The view of the last DoViewChange, or 0. A replica that has never run has nothing to recover. */
type StoredView = number | 'first-boot';

class Replica implements Process<Packet> {
  readonly #host: Host<Packet>;
  readonly #config: Configuration;
  readonly #storage: StableStorage<StoredView>;
  readonly #rooms: Rooms;
  #status: Status = { name: 'booting' };
  #view = 0;
  #durableView = 0;
  #lastNormalView = 0;
  #log: Request[] = [];
  /** The commit-number. The requests up to it are executed. */
  #commit = 0;
  #timeoutUs = timeoutUs;

  constructor(host: Host<Packet>, config: Configuration, storage: StableStorage<StoredView>) {
    this.#host = host;
    this.#config = config;
    this.#rooms = new Rooms(host, config);
    this.#storage = storage;
    if (storage.retrieved === 'first-boot') storage.store(0, () => this.#endRecovery({ view: 0, log: [], commit: 0 }));
    else this.#startRecovery(storage.retrieved);
  }

  receive(from: NodeId, packet: Packet): void {
    const status = this.#status;
    if (status.name === 'booting' || ('view' in packet && packet.view < this.#view)) return;
    if (status.name === 'recovering') {
      if (packet.kind === 'RecoveryResponse') this.#onRecoveryResponse(from, packet, status);
      return;
    }
    switch (packet.kind) {
      case 'Request':
        if (this.#isPrimary) this.#onRequest(packet.request);
        break;
      case 'Prepare':
      case 'Commit':
        this.#onPrepareOrCommit(from, packet);
        break;
      case 'PrepareOk':
        if (packet.view === this.#view) this.#onPrepareOk(from, packet.op);
        break;
      case 'StartViewChange':
      case 'DoViewChange':
        this.#onViewChange(from, packet);
        break;
      case 'StartView':
        if (!this.#isNormalIn(packet.view)) this.#enterView(packet);
        break;
      case 'Recovery':
        this.#onRecovery(from, packet);
        break;
      case 'GetState':
        this.#onGetState(from, packet);
        break;
      case 'NewState':
        this.#onNewState(packet);
        break;
      case 'Poll':
        this.#rooms.onPoll(from, packet);
        break;
    }
  }

  state() {
    const log: Message[] = [];
    for (const { posts } of this.#log) for (const { message } of posts) log.push(message);
    const status = this.#isPrimary ? 'primary' : this.#status.name;
    return { status, view: this.#view, log, op: this.#log.length, commit: this.#commit };
  }

  get #primary(): NodeId {
    return primaryOf(this.#view, this.#config);
  }

  get #isPrimary(): boolean {
    return this.#status.name === 'normal' && this.#primary === this.#host.id;
  }

  get #state(): State {
    return { view: this.#view, log: [...this.#log], commit: this.#commit };
  }

  #isNormalIn(view: number): boolean {
    return this.#status.name === 'normal' && this.#view === view;
  }

  #sendToOthers(packet: Packet): void {
    for (const replica of this.#config.replicas) if (replica !== this.#host.id) this.#host.send(replica, packet);
  }

  // Normal operation (4.1)

  #onRequest(request: Request): void {
    // The log is never cut, so it also serves as the client-table.
    const index = this.#log.findLastIndex((each) => each.client === request.client && each.session === request.session);
    const latestNumber = this.#log[index]?.number ?? 0;
    if (request.number === latestNumber && index < this.#commit) this.#reply(request);
    if (request.number <= latestNumber) return;
    this.#log.push(request);
    this.#sendPrepareOrCommit();
    this.#acknowledge();
  }

  /** Only the last Prepare is retransmitted. A backup gets earlier requests by state transfer. */
  #sendPrepareOrCommit(): void {
    const header = { view: this.#view, commit: this.#commit };
    const request = this.#log.slice(this.#commit).at(-1);
    if (request === undefined) this.#sendToOthers({ kind: 'Commit', ...header });
    else this.#sendToOthers({ kind: 'Prepare', ...header, op: this.#log.length, request });
    this.#host.setTimer('retransmit', retransmitUs, () => this.#sendPrepareOrCommit());
  }

  #onPrepareOrCommit(primary: NodeId, packet: PacketOf<'Prepare' | 'Commit'>): void {
    const { view, commit } = packet;
    this.#restartTimeout();
    if (!this.#isNormalIn(view)) {
      this.#startStateTransfer(view);
      return;
    }
    const op = packet.kind === 'Prepare' ? packet.op : commit;
    if (packet.kind === 'Prepare' && op === this.#log.length + 1) this.#log.push(packet.request);
    if (op > this.#log.length) this.#host.send(primary, { kind: 'GetState', view, after: this.#log.length });
    else if (packet.kind === 'Prepare') this.#acknowledge();
    this.#executeUpTo(commit);
  }

  /** The primary counts itself, so a commit needs f backups. */
  #acknowledge(): void {
    const op = this.#log.length;
    if (this.#isPrimary) this.#onPrepareOk(this.#host.id, op);
    else this.#host.send(this.#primary, { kind: 'PrepareOk', view: this.#view, op });
  }

  #onPrepareOk(from: NodeId, op: number): void {
    if (this.#status.name !== 'normal') return;
    const { acknowledged } = this.#status;
    acknowledged.set(from, Math.max(op, acknowledged.get(from) ?? 0));
    const descending = [...acknowledged.values()].sort((a, b) => b - a);
    this.#executeUpTo(descending[this.#config.quorum - 1] ?? 0);
  }

  #executeUpTo(commit: number): void {
    for (const request of this.#log.slice(this.#commit, commit)) {
      this.#commit++;
      for (const post of request.posts) this.#rooms.execute(post, this.#isPrimary);
      if (this.#isPrimary) this.#reply(request);
    }
  }

  #reply({ client, session, number }: Request): void {
    this.#host.send(client, { kind: 'Reply', view: this.#view, session, number });
  }

  // View changes (4.2)

  #restartTimeout(): void {
    this.#host.setTimer('timeout', this.#timeoutUs, () => this.#startViewChange(this.#view + 1));
  }

  #startViewChange(view: number): void {
    if (this.#status.name === 'view-change') this.#timeoutUs = Math.min(this.#timeoutUs + timeoutUs, maxTimeoutUs);
    this.#view = view;
    this.#status = { name: 'view-change', starters: new Set(), votes: new Map() };
    this.#restartTimeout();
    this.#sendStartViewChange();
  }

  #sendStartViewChange(): void {
    this.#sendToOthers({ kind: 'StartViewChange', view: this.#view });
    this.#host.setTimer('retransmit', retransmitUs, () => this.#sendStartViewChange());
  }

  #onViewChange(from: NodeId, packet: PacketOf<'StartViewChange' | 'DoViewChange'>): void {
    if (packet.view > this.#view) this.#startViewChange(packet.view);
    if (this.#status.name !== 'view-change') return;
    if (packet.kind === 'DoViewChange') {
      this.#onDoViewChange(from, packet, this.#status);
    } else {
      this.#status.starters.add(from);
      this.#sendDoViewChange();
    }
  }

  /**
   * A DoViewChange is a promise never to work in an earlier view, so the view goes to disk first. The paper omits this
   * write. Michael, Ports, Sharma and Szekeres show the result ("Recovering Shared Objects Without Stable Storage",
   * DISC 2017, section 6):
   *
   * 1. r2 sends a slow StartViewChange for view 1, crashes, and recovers into view 0.
   * 2. r3 answers with a slow DoViewChange, crashes, and recovers into view 0.
   * 3. r1 commits a request with r3.
   * 4. r2 gets the DoViewChange, and starts view 1 without that request.
   */
  #sendDoViewChange(): void {
    const status = this.#status;
    if (status.name !== 'view-change' || status.starters.size < this.#config.quorum - 1) return;
    const view = this.#view;
    if (this.#durableView < view && this.#config.flaw !== 'diskless-recovery') {
      this.#storage.store(view, () => {
        this.#durableView = view;
        this.#sendDoViewChange();
      });
      return;
    }
    const vote = { kind: 'DoViewChange', lastNormalView: this.#lastNormalView, ...this.#state } as const;
    if (this.#primary === this.#host.id) this.#onDoViewChange(this.#host.id, vote, status);
    else this.#host.send(this.#primary, vote);
  }

  #onDoViewChange(from: NodeId, vote: PacketOf<'DoViewChange'>, { votes }: ViewChange): void {
    votes.set(from, vote);
    if (votes.size < this.#config.quorum || !votes.has(this.#host.id)) return;
    const all = [...votes.values()];
    const [newest = vote] = all.sort((a, b) => b.lastNormalView - a.lastNormalView || b.log.length - a.log.length);
    this.#enterView({ view: this.#view, log: newest.log, commit: Math.max(...all.map(({ commit }) => commit)) });
    this.#sendToOthers({ kind: 'StartView', ...this.#state });
  }

  #enterView({ view, log, commit }: State): void {
    this.#status = { name: 'normal', acknowledged: new Map() };
    this.#view = view;
    this.#lastNormalView = view;
    this.#log = [...log];
    this.#timeoutUs = timeoutUs;
    if (this.#isPrimary) {
      this.#host.observe.becameLeader(1, view);
      this.#host.clearTimer('timeout');
      this.#host.setTimer('retransmit', retransmitUs, () => this.#sendPrepareOrCommit());
    } else {
      this.#host.clearTimer('retransmit');
      this.#restartTimeout();
    }
    if (commit < log.length) this.#acknowledge();
    this.#executeUpTo(commit);
  }

  // Recovery (4.3)

  #startRecovery(promisedView: number): void {
    const nonce = drawNonce(this.#host);
    this.#status = { name: 'recovering', nonce, responses: new Map() };
    // From now on, `receive` drops the responses of earlier views.
    this.#view = promisedView;
    this.#sendRecovery(nonce);
  }

  #sendRecovery(nonce: number): void {
    this.#sendToOthers({ kind: 'Recovery', promisedView: this.#view, nonce });
    this.#host.setTimer('retransmit', retransmitUs, () => this.#sendRecovery(nonce));
  }

  #onRecovery(from: NodeId, { promisedView, nonce }: PacketOf<'Recovery'>): void {
    // The sender may be the only replica that remembers this view change, and it cannot recover into an earlier view.
    if (promisedView > this.#view) this.#startViewChange(promisedView);
    if (this.#status.name !== 'normal') return;
    const state = this.#isPrimary ? this.#state : { view: this.#view, log: [], commit: 0 };
    this.#host.send(from, { kind: 'RecoveryResponse', nonce, ...state });
  }

  #onRecoveryResponse(from: NodeId, response: PacketOf<'RecoveryResponse'>, { nonce, responses }: Recovering): void {
    if (response.nonce !== nonce) return;
    responses.set(from, response);
    const latestView = Math.max(...[...responses.values()].map(({ view }) => view));
    const ofPrimary = responses.get(primaryOf(latestView, this.#config));
    if (responses.size >= this.#config.quorum && ofPrimary?.view === latestView) this.#endRecovery(ofPrimary);
  }

  #endRecovery(state: State): void {
    this.#enterView(state);
    this.#host.observe.recoveryEnded();
  }

  // State transfer (5.2)

  /**
   * The replica has missed the start of this view. It keeps its log and its last normal view until the new log arrives.
   * The paper changes both at once, and Vanlightly shows the result ("VR Revisited: An analysis with TLA+", 2022, part 3):
   *
   * 1. r1 commits a request with r2, and r2 does not learn of the commit.
   * 2. r3 starts a later view with r1's log. Its StartView reaches nobody.
   * 3. r2 gets a Prepare of that view, and truncates the request.
   * 4. r1 and r2 start the next view. They take r2's log, because its last normal view is the later one.
   */
  #startStateTransfer(view: number): void {
    if (this.#config.flaw === 'truncates-before-state-transfer') {
      this.#log.splice(this.#commit);
      this.#lastNormalView = view;
    }
    this.#status = { name: 'state-transfer' };
    this.#view = view;
    this.#host.clearTimer('retransmit');
    this.#host.send(this.#primary, { kind: 'GetState', view, after: this.#commit });
  }

  #onGetState(from: NodeId, { view, after }: PacketOf<'GetState'>): void {
    if (!this.#isNormalIn(view)) return;
    this.#host.send(from, { kind: 'NewState', view, after, suffix: this.#log.slice(after), commit: this.#commit });
  }

  #onNewState({ view, after, suffix, commit }: PacketOf<'NewState'>): void {
    // A view change may have replaced the uncommitted requests of an earlier view.
    const valid = this.#isNormalIn(view) ? this.#log : this.#log.slice(0, this.#commit);
    if (after <= valid.length)
      this.#enterView({ view, log: [...valid, ...suffix.slice(valid.length - after)], commit });
  }
}

/** The replicated service: the messages of each room. The primary pushes them, and any replica answers a poll. */
class Rooms {
  readonly #host: Host<Packet>;
  readonly #members: Configuration['members'];
  readonly #messages = new Map<RoomId, Message[]>();

  constructor(host: Host<Packet>, { members }: Configuration) {
    this.#host = host;
    this.#members = members;
  }

  execute({ room, message }: Post, isPrimary: boolean): void {
    const messages = this.#messages.get(room) ?? [];
    this.#messages.set(room, messages);
    messages.push(message);
    this.#host.observe.applied(room, messages.length, message);
    if (!isPrimary) return;
    const packet: Packet = { kind: 'Deliver', room, after: messages.length - 1, messages: [message] };
    for (const member of this.#members.get(room) ?? []) this.#host.send(member, packet);
  }

  onPoll(client: NodeId, { room, after }: PacketOf<'Poll'>): void {
    const messages = this.#messages.get(room)?.slice(after) ?? [];
    if (messages.length > 0) this.#host.send(client, { kind: 'Deliver', room, after, messages });
  }
}

/** Has at most one request outstanding (section 4). The next request takes all messages that have waited. */
class Client implements Process<Packet> {
  readonly #host: Host<Packet>;
  readonly #config: Configuration;
  readonly #session: number;
  /** For each room of this client, the number of delivered messages. */
  readonly #cursors = new Map<RoomId, number>();
  readonly #waiting: Post[] = [];
  #outstanding: Request | undefined;
  #requestNumber = 0;
  #view = 0;

  constructor(host: Host<Packet>, config: Configuration) {
    this.#host = host;
    this.#config = config;
    this.#session = drawNonce(host);
    for (const [room, members] of config.members) if (members.includes(host.id)) this.#cursors.set(room, 0);
    this.#poll(0);
  }

  state() {
    const posts = [...(this.#outstanding?.posts ?? []), ...this.#waiting];
    return { view: this.#view, unacknowledged: posts.map(({ message }) => message), cursors: this.#cursors };
  }

  perform(operation: Operation): void {
    if (operation.kind !== 'broadcast') return;
    const { room, message } = operation;
    this.#host.observe.broadcast(room, message.id);
    if (this.#cursors.has(room)) this.#waiting.push({ room, message });
    else this.#host.observe.outcome(room, message.id, 'rejected', 'not a member');
    this.#sendNextRequest();
  }

  receive(from: NodeId, packet: Packet): void {
    if (packet.kind === 'Reply') this.#onReply(packet);
    if (packet.kind === 'Deliver') this.#onDeliver(from, packet);
  }

  #sendNextRequest(): void {
    if (this.#outstanding !== undefined || this.#waiting.length === 0) return;
    this.#requestNumber++;
    const posts = this.#waiting.splice(0);
    this.#outstanding = { client: this.#host.id, session: this.#session, number: this.#requestNumber, posts };
    this.#sendRequest(this.#outstanding, [primaryOf(this.#view, this.#config)]);
  }

  /** A retransmission goes to all replicas, because the view may have changed. */
  #sendRequest(request: Request, replicas: readonly NodeId[]): void {
    const packet: Packet = { kind: 'Request', request };
    for (const replica of replicas) this.#host.send(replica, packet);
    this.#host.setTimer('retransmit', clientRetryUs, () => this.#sendRequest(request, this.#config.replicas));
  }

  #onReply({ view, session, number }: PacketOf<'Reply'>): void {
    if (session !== this.#session || number !== this.#outstanding?.number) return;
    for (const { room, message } of this.#outstanding.posts)
      this.#host.observe.outcome(room, message.id, 'acknowledged');
    this.#view = view;
    this.#outstanding = undefined;
    this.#host.clearTimer('retransmit');
    this.#sendNextRequest();
  }

  #onDeliver(replica: NodeId, { room, after, messages }: PacketOf<'Deliver'>): void {
    let cursor = this.#cursors.get(room) ?? 0;
    if (after > cursor) {
      this.#host.send(replica, { kind: 'Poll', room, after: cursor });
      return;
    }
    for (const message of messages.slice(cursor - after)) this.#host.observe.delivered(room, ++cursor, message);
    this.#cursors.set(room, cursor);
  }

  /** The last Deliver may be lost, so the client asks each replica in turn. */
  #poll(turn: number): void {
    const replica = primaryOf(turn, this.#config);
    for (const [room, after] of this.#cursors) this.#host.send(replica, { kind: 'Poll', room, after });
    this.#host.setTimer('poll', clientRetryUs, () => this.#poll(turn + 1));
  }
}

/** The replicas are the first nodes, and the clients follow. */
function layout({ replicas, clients, rooms }: Topology, flaw?: Flaw): readonly NodeSpec<Packet>[] {
  const config: Configuration = {
    replicas: Array.from({ length: replicas }, (_, index) => index + 1),
    quorum: Math.floor(replicas / 2) + 1,
    members: new Map(rooms.map(({ name, members }) => [name, members.map((client) => replicas + client)])),
    flaw,
  };
  const replicaOf = (id: NodeId): NodeSpec<Packet> => ({
    name: `r${id}`,
    role: 'replica',
    shard: 1,
    boot: (host) =>
      withStableStorage(host, 'first-boot' as StoredView, (storage) => new Replica(host, config, storage)),
  });
  const clientOf = (number: number): NodeSpec<Packet> => ({
    name: `c${number}`,
    role: 'client',
    boot: (host) => new Client(host, config),
  });
  return [...config.replicas.map(replicaOf), ...Array.from({ length: clients }, (_, index) => clientOf(index + 1))];
}

export const viewstampedReplication = defineProtocol<Packet>({
  name: 'viewstamped-replication',
  summary: 'Viewstamped Replication: a primary orders messages, and a majority keeps them in memory.',
  model: { links: 'fair-loss', failures: 'crash-recovery', faulty: 'minority' },
  topologyOptions: ['replicas'],
  hasFixedMembers: true,
  commands: {},
  observes: ['applied', 'becameLeader', 'recoveryEnded'],
  heartbeats: ['Commit', 'Poll'],
  layout,
  mutants: {
    'truncates-before-state-transfer': {
      summary: 'A replica that hears of a later view truncates its log before it has the new one (Vanlightly 2022).',
      breaks: ['persisted', 'all-or-nothing', 'ordered'],
      apply: (protocol) => ({ ...protocol, layout: (topology) => layout(topology, 'truncates-before-state-transfer') }),
    },
    'diskless-recovery': {
      summary: 'A replica that recovers forgets its part in a view change (Michael et al. 2017).',
      breaks: ['persisted', 'all-or-nothing', 'ordered'],
      apply: (protocol) => ({ ...protocol, layout: (topology) => layout(topology, 'diskless-recovery') }),
    },
  },
});
