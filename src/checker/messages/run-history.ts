/**
 * Translates the reports of nodes and the faults of a simulated run to the events of the message checker. It checks
 * nothing. A *position* is the sequence number of a message in its room. If the system reports positions, cheaper
 * checks use them, and the message checker is needed only when those fail. So it reads the events lazily.
 *
 * A message is *owed* to a client that must get it; a client that need not is *exempt*. The *final read* fetches each
 * room's history at the end of the run. The *scope* of a fault is the part that it hits: a server that goes down
 * (`crash`), a `server` in any other way, one `client`, or the `network`.
 */
import { digest, messageIdOf } from '../../contract/bytes/index.ts';
import type {
  LinkOutage,
  Message,
  MessageId,
  NodeId,
  Operation,
  Outcome,
  Property,
  RoomId,
} from '../../contract/index.ts';
import { getOrCreate } from '../../contract/maps.ts';
import type { HistoryRecorder } from '../history/history.ts';
import type { RoomRecord } from '../history/room.ts';
import type { FaultScope, HistoryEvent, HistoryFact, MessageCopy, MessageFinding } from './events.ts';
import { MessageChecker } from './message-checker.ts';
import type { Read } from './reads.ts';
import type { MessageCheckerOptions } from './records.ts';

export interface RunHistoryOptions
  extends Pick<MessageCheckerOptions, 'guarantees' | 'checksLatency' | 'recoveryLimitUs'> {
  readonly history: HistoryRecorder;
  /** The number of the simulator's current event. */
  event(): number;
}

/**
 * Faults without a duration that the simulator only counts, by the names of their counters. `straggler` is a late copy
 * of a packet, `held` a packet that a blocked link delays, and `rot` is bit rot.
 */
const instantFaults: ReadonlyMap<string, FaultScope> = new Map([
  ...['drop', 'corrupt', 'tail-drop', 'straggler', 'held'].map((name) => [name, 'network'] as const),
  ...['clock-step', 'clock-rate', 'failed-read', 'refused-write', 'rot', 'signal'].map(
    (name) => [name, 'server'] as const,
  ),
]);

/** After a fault without a duration, further ones of the same scope are not recorded for this long. */
const instantFaultUs = 100_000;

/** A fact of the history, with the simulator's event number and time. */
interface Entry {
  readonly fact: HistoryFact;
  readonly event: number;
  readonly atUs: number;
}

export class RunHistory implements Property {
  /** By room, the pages that the final read has returned, once they are complete. */
  readonly finalReads = new Map<RoomId, Read>();
  hasFaults = false;
  /** The record of the same run by position: the log and the members of each room. */
  readonly #history: HistoryRecorder;
  readonly #event: () => number;
  readonly #checker: MessageChecker;
  /** The index of an entry is its event number (`at`) in the checker. */
  readonly #entries: Entry[] = [];
  #checkedCount = 0;
  #pending: { readonly entryCount: number; readonly finding: MessageFinding | undefined } | undefined;
  /**
   * By room, the clients that ever joined it, each with the number of positions that `exemptUnrequiredDeliveries` is
   * done with.
   */
  readonly #receivers = new Map<RoomId, Map<NodeId, number>>();
  /** Messages that a client went past without getting them, each with that client. */
  readonly #skipped = new Map<MessageId, NodeId>();
  /** `at` is that of the first event after the power loss. */
  readonly #powerLosses: { readonly node: NodeId; readonly at: number }[] = [];
  readonly #paused = new Set<NodeId>();
  readonly #disconnected = new Set<NodeId>();
  readonly #instantFaultsUs = new Map<FaultScope, number>();
  readonly #reads = new Map<number, { readonly startedAt: number; readonly limit: number }>();
  readonly #finalPages = new Map<RoomId, Read>();
  /** By client and room, the latest request to join, until it takes effect. */
  readonly #joins = new Map<string, MessageId>();

  constructor({ history, event, guarantees, checksLatency, recoveryLimitUs }: RunHistoryOptions) {
    const { nodes, rooms, deadlines } = history.context;
    this.#history = history;
    this.#event = event;
    this.#checker = new MessageChecker({
      guarantees,
      checksLatency,
      recoveryLimitUs,
      latencyLimitUs: deadlines.deliveryUs,
      listsAllFaults: true,
      lostPower: (node, { startAt, endAt }) =>
        this.#powerLosses.some((loss) => loss.node === node && startAt < loss.at && loss.at <= endAt),
      nameOfNode: (node) => nodes[node]?.name ?? `node ${node}`,
      nameOfMessage,
    });
    const clients = nodes.filter((node) => node?.role === 'client');
    for (const { name: room, members } of rooms) {
      for (const client of members.flatMap((number) => clients[number - 1] ?? []))
        this.#join('joined', client.id, room);
    }
  }

  /** The checker, after it has read all events so far. */
  get checker(): MessageChecker {
    while (this.#checkedCount < this.#entries.length) this.#checker.record(this.#eventAt(this.#checkedCount++));
    return this.#checker;
  }

  get events(): readonly HistoryEvent[] {
    return this.#entries.map((_, at) => this.#eventAt(at));
  }

  /** The `at` of the next event. */
  get length(): number {
    return this.#entries.length;
  }

  /** The simulator's event and time. */
  momentOf(at: number): Omit<Entry, 'fact'> {
    const { event, atUs } = this.#entries[at]!;
    return { event, atUs };
  }

  add(fact: HistoryFact): void {
    this.hasFaults ||= fact.type === 'fault';
    this.#entries.push({ fact, event: this.#event(), atUs: this.#history.context.nowUs() });
  }

  /** The finding about a delivery or an outcome that is still owed, if the run ended now. */
  pendingFinding(): MessageFinding | undefined {
    if (this.#pending?.entryCount !== this.length) {
      this.exemptUnrequiredDeliveries();
      this.#pending = { entryCount: this.length, finding: this.checker.pending() };
    }
    return this.#pending.finding;
  }

  /**
   * Exempts a client from messages that it need not get. Positions show them exactly: they reflect joins, retention and
   * the progress that clients have stored on disk.
   */
  exemptUnrequiredDeliveries(): void {
    // Positions are exact only if replicas report each message that they apply.
    if (!this.#history.context.observes.has('applied')) return;
    for (const [name, receivers] of this.#receivers) {
      const room = this.#history.room(name);
      for (const [node, done] of receivers) receivers.set(node, this.#exemptAfter(done, node, room));
    }
  }

  /** The client has skipped this message. The message stays owed to it, even if it leaves the room later. */
  keepRequired(node: NodeId, message: MessageId): void {
    this.#skipped.set(message, node);
  }

  /** Returns the position before the first one that the client lacks. */
  #exemptAfter(done: number, node: NodeId, { log, members }: RoomRecord): number {
    let firstLacking = Math.max(log.length, done + 1);
    log.slice(done + 1).forEach((entry, index) => {
      const position = done + 1 + index;
      if (entry === undefined) return;
      const message = entry.broadcast.messageId;
      if (this.#skipped.get(message) === node) return;
      if (members.lacks(node, position)) firstLacking = Math.min(firstLacking, position);
      else if (this.checker.mayBeOwedTo(node, message)) this.add({ type: 'exempt', node, message });
    });
    return firstLacking - 1;
  }

  #join(type: 'joined' | 'joining', node: NodeId, room: RoomId): void {
    getOrCreate(this.#receivers, room, () => new Map()).set(node, 0);
    this.add({ type, node, room });
  }

  /** A message that has a position and is still on a disk is not lost, even if no client got it. */
  ended(): void {
    const { broadcasts, context } = this.#history;
    for (const { messageId: message, location, delivered } of broadcasts.all) {
      if (delivered || location === undefined) continue;
      // `slotOf` finds the message in the log on a disk. A retired node is removed for good.
      const holder = context.nodes.find(
        (node) =>
          node?.role === 'replica' &&
          !this.#history.isRetired(node.id) &&
          node.disk?.slotOf(location.room.name, message),
      );
      if (holder !== undefined) this.add({ type: 'stored', node: holder.id, message });
    }
  }

  /** The simulator has counted a fault with this name. */
  faultCounted(name: string): void {
    const scope = instantFaults.get(name);
    if (scope === undefined) return;
    const nowUs = this.#history.context.nowUs();
    if (nowUs < (this.#instantFaultsUs.get(scope) ?? 0)) return;
    this.#instantFaultsUs.set(scope, nowUs + instantFaultUs);
    this.add({ type: 'fault', scope });
    this.add({ type: 'recovered', scope });
  }

  requested(node: NodeId, operation: Operation): void {
    switch (operation.kind) {
      case 'broadcast': {
        const { messageId, request } = this.#history.broadcasts.latestRequested!;
        this.add({ type: 'sent', node, room: operation.room, message: messageId, digest: request?.digest });
        break;
      }
      case 'join':
        this.#joins.set(`${node} ${operation.room}`, operation.request);
        this.#join('joining', node, operation.room);
        break;
      case 'leave':
        this.add({ type: 'leaving', node, room: operation.room });
        break;
      case 'read':
        this.#reads.set(operation.read, { startedAt: this.length, limit: operation.limit });
        break;
      case 'disconnect':
        this.#beginFault(this.#disconnected, node);
        break;
      case 'connect':
        this.#endFault(this.#disconnected, node);
        break;
    }
  }

  outcome(_node: NodeId, _room: RoomId, message: MessageId, outcome: Outcome): void {
    this.add({ type: 'outcome', message, outcome });
  }

  delivered(node: NodeId, room: RoomId, position: number, delivered: Message): void {
    // `isExpectedNextEntry` implies that the message equals its log entry, so it needs no hashing.
    const { isExpectedNextEntry, deliveredEntry: entry } = this.#history;
    const { message, digest } = isExpectedNextEntry
      ? { message: entry!.broadcast.messageId, digest: entry!.digest }
      : copyOf(delivered);
    this.add({ type: 'delivered', node, room, message, digest, position: position || undefined });
  }

  subscribed(node: NodeId, room: RoomId): void {
    this.add({ type: 'subscribed', node, room });
  }

  unsubscribed(node: NodeId, room: RoomId): void {
    this.add({ type: 'unsubscribed', node, room });
  }

  memberJoined(_replica: NodeId, room: RoomId, node: NodeId, request: MessageId): void {
    const key = `${node} ${room}`;
    if (this.#joins.get(key) === request && this.#joins.delete(key)) this.subscribed(node, room);
  }

  roomDeleted(_replica: NodeId, room: RoomId): void {
    for (const node of this.#history.context.nodes)
      if (node?.role === 'client') this.add({ type: 'leaving', node: node.id, room });
  }

  /** One page of the read `number`, from position `from`. The room keeps the positions `oldest` to `head`. */
  readReturned(
    node: NodeId,
    number: number,
    from: number,
    messages: readonly Message[],
    head: number,
    oldest: number,
  ): void {
    const [record, request] = [this.#history.reads.of(number, node), this.#reads.get(number)];
    const isRoomDeleted = record?.room.end !== undefined;
    if (record === undefined || request === undefined || isRoomDeleted) return;
    const isLast = messages.length === 0 || from + messages.length > head;
    const room = record.room.name;
    const page = { type: 'read', node, room, startedAt: request.startedAt, items: messages.map(copyOf) } as const;
    if (!record.isFinalRead || oldest > 1) {
      // `newest`: the page must also have all messages after its last one.
      this.add({ ...page, extent: isLast && messages.length < request.limit ? 'newest' : 'page' });
      return;
    }
    const earlier = this.#finalPages.get(room);
    // Pages overlap if positions have holes, or the oldest messages are gone.
    const known = new Set(earlier?.items.map(({ message }) => message));
    const read: Read = earlier
      ? { ...earlier, items: [...earlier.items, ...page.items.filter(({ message }) => !known.has(message))] }
      : { ...page, extent: 'final' };
    (isLast ? this.finalReads : this.#finalPages).set(room, read);
  }

  /** `incarnation` counts the boots of the node, from 1. */
  booted(node: NodeId, incarnation: number): void {
    if (incarnation > 1) this.add({ type: 'recovered', scope: this.#isClient(node) ? 'client' : 'crash', node });
  }

  crashed(node: NodeId): void {
    this.add({ type: 'fault', scope: this.#isClient(node) ? 'client' : 'crash', node });
    this.#endFault(this.#paused, node);
    this.#endFault(this.#disconnected, node);
    // A durable client remembers its deliveries across restarts.
    if (this.#isClient(node)) this.add({ type: 'restarted', node, isDurable: this.#history.isDurableClient(node) });
  }

  lostPower(node: NodeId): void {
    this.#powerLosses.push({ node, at: this.length });
  }

  /** The node is removed for good: it never restarts. */
  retired(node: NodeId): void {
    if (this.#isClient(node))
      for (const { name } of this.#history.rooms) this.add({ type: 'leaving', node, room: name });
  }

  paused(node: NodeId): void {
    this.#beginFault(this.#paused, node);
  }

  unpaused(node: NodeId): void {
    this.#endFault(this.#paused, node);
  }

  /** The node runs, but too slowly or with a faulty disk or clock. */
  degraded(node: NodeId): void {
    this.add({ type: 'fault', scope: this.#isClient(node) ? 'client' : 'server', node });
  }

  recovered(node: NodeId): void {
    this.add({ type: 'recovered', scope: this.#isClient(node) ? 'client' : 'server', node });
  }

  outageStarted(outage: LinkOutage): void {
    this.#addOutage('fault', outage);
  }

  outageEnded(outage: LinkOutage): void {
    this.#addOutage('recovered', outage);
  }

  /** A client is affected if the other side of the outage has a server, or if neither side has one. */
  #addOutage(type: 'fault' | 'recovered', { from, to }: LinkOutage): void {
    const [fromServer, toServer] = [from, to].map((side) => [...side].some((node) => !this.#isClient(node)));
    if (fromServer && toServer) this.add({ type, scope: 'server' });
    for (const node of [...(toServer || !fromServer ? from : []), ...(fromServer || !toServer ? to : [])]) {
      if (this.#isClient(node)) this.add({ type, scope: 'client', node });
    }
  }

  #beginFault(affectedNodes: Set<NodeId>, node: NodeId): void {
    if (!affectedNodes.has(node)) this.degraded(node);
    affectedNodes.add(node);
  }

  #endFault(affectedNodes: Set<NodeId>, node: NodeId): void {
    if (affectedNodes.delete(node)) this.recovered(node);
  }

  #isClient(node: NodeId): boolean {
    return this.#history.context.nodes[node]?.role === 'client';
  }

  #eventAt(at: number): HistoryEvent {
    const { fact, atUs } = this.#entries[at]!;
    return { ...fact, at, atUs };
  }
}

function copyOf({ bytes }: Message): MessageCopy {
  return { message: messageIdOf(bytes), digest: digest(bytes) };
}

const maxNameLength = 40;

/** An id as reports print it. In a recorded history, or for a message that nobody sent, it may be a whole text. */
export function nameOfMessage(id: MessageId): string {
  const short = id.length > maxNameLength ? `${id.slice(0, maxNameLength)}…` : id;
  return /^[\w.:@/+~-]+$/.test(short) ? short : JSON.stringify(short);
}
