/**
 * A trace as a graph. Its nodes are processes, and each edge is a hop: a socket write or a packet that carries a
 * message. The evidence and the diagram of a finding are both built from this graph. Each
 * `index` and `…Index` points into `entries`.
 */

import { itemAt, partitionPoint } from '../../base/lists.ts';
import type { Message, MessageId, NodeId, RoomId } from '../../contract/index.ts';
import { idFinder } from '../../run/mentions.ts';
import type { Trace } from '../../run/trace.ts';
import { broadcastOf, changeOf, eventKinds, isObservation, type TraceEntry } from '../../simulator/index.ts';
import { maskedEntries } from '../trace/masked-trace.ts';
import { attributeToUsers, processOf } from '../trace/shared-processes.ts';
import { type Transfer, transfersOf } from '../trace/transfers.ts';
import { NodeIndex } from './node-index.ts';

/** The part of the graph that belongs to one message, or to one edit. All lists are in the order of the trace. */
export interface MessagePath {
  readonly id: MessageId;
  readonly message: Message;
  readonly room: RoomId;
  readonly sender: NodeId;
  /** The trace entry in which the sender is asked to send the message. */
  readonly sentIndex: number;
  readonly isProbe: boolean;
  readonly isEdit: boolean;
  readonly hops: Transfer[];
  readonly deliveries: Delivery[];
  /** The requests to edit or delete the message. */
  readonly changes: { readonly id: MessageId; readonly index: number }[];
}

/** A client has given the message to its user: as a delivery, in a list, or in a read. */
export interface Delivery {
  readonly node: NodeId;
  readonly index: number;
  /** Its place among all deliveries. One trace entry can have several. */
  readonly nth: number;
  readonly message: Message;
}

export type ReadHop = Transfer & { readonly readIndex: number };

const graphsByTrace = new WeakMap<Trace, HopGraph>();

export class HopGraph {
  readonly trace: Trace;
  readonly entries: readonly TraceEntry[];
  /** All socket writes and packets, including those that carry no message. */
  readonly transfers: readonly Transfer[];
  /** The path of each message, in the order in which the messages were sent. */
  readonly paths = new Map<MessageId, MessagePath>();
  readonly messages = new Map<MessageId, Message>();
  /** Maps the id of a message or a change request to the trace entry of its last reported outcome. */
  readonly outcomes = new Map<MessageId, number>();
  readonly idsIn: (value: unknown) => readonly MessageId[];
  /**
   * The trace index at which the final reads begin, in which newly started clients read the history. If the run has no
   * such client, this is the length of the trace.
   */
  readonly finalReadsIndex: number;
  readonly peers: readonly NodeId[];
  readonly #written = new Map<number, Transfer>();
  readonly #read = new Map<number, Transfer[]>();
  readonly #ofNodes: NodeIndex;
  readonly #boots: NodeIndex;
  readonly #processEnds: NodeIndex;
  readonly #withList = new Set<NodeId>();
  #deliveryCount = 0;

  /** Returns the graph of the trace. It is cached, so that all findings of a run share one pass over the trace. */
  static of(trace: Trace): HopGraph {
    return graphsByTrace.getOrInsertComputed(trace, () => new HopGraph(trace));
  }

  private constructor(trace: Trace) {
    const { entries, nodes, secrets } = trace;
    const isShared = nodes.some((node) => node?.machine !== undefined);
    this.trace = trace;
    const unmasked = isShared ? attributeToUsers(entries, (id) => nodes[id]?.machine) : entries;
    this.entries = maskedEntries(unmasked, secrets);
    const finalReadsIndex = this.entries.findIndex(({ node }) => this.isFreshClient(node));
    this.finalReadsIndex = finalReadsIndex < 0 ? entries.length : finalReadsIndex;
    this.#ofNodes = new NodeIndex(this.entries, () => true);
    this.#boots = new NodeIndex(this.entries, ({ what }) => what === 'boot');
    this.#processEnds = new NodeIndex(this.entries, endsProcess);
    for (const [index, entry] of this.entries.entries()) {
      if (entry.what === 'operation') this.#addRequest(entry, index);
      if (entry.what === 'observe') this.#addReport(entry, index);
    }
    this.idsIn = idFinder(this.paths.keys());
    this.transfers = transfersOf(unmasked, this.messages, this.isClient, secrets);
    this.peers = nodes.flatMap((node, id) => (node?.isPeer ? id : []));
    const quotes = this.#findQuotes();
    for (const transfer of this.transfers) {
      if (quotes.size > 0) transfer.ids = withoutQuoted(transfer.ids, quotes);
      this.#written.set(transfer.index, transfer);
      for (const index of transfer.reads) this.#read.getOrInsertComputed(index, () => []).push(transfer);
      for (const id of new Set(transfer.ids)) this.paths.get(id)?.hops.push(transfer);
    }
  }

  readonly nameOf = (node: NodeId): string => {
    const name = this.trace.nodes[Math.abs(node)]?.name ?? 'the environment';
    return node < 0 ? `the process of ${name}` : name;
  };

  readonly isClient = (node: NodeId): boolean => this.trace.nodes[Math.abs(node)]?.isClient === true;

  /** A peer is a client too, but it also passes messages on. */
  isOnlyClient(node: NodeId): boolean {
    return this.isClient(node) && !this.peers.includes(node);
  }

  /** The instances of a server are alike. A client is only like itself, and like the process in which it runs. */
  areAlike(one: NodeId, other: NodeId): boolean {
    if (this.isClient(one) || this.isClient(other)) return this.isAt(one, other) || this.isAt(other, one);
    return this.programOf(one) === this.programOf(other);
  }

  isFreshClient(node: NodeId): boolean {
    return this.trace.nodes[Math.abs(node)]?.isFreshClient === true;
  }

  /**
   * Returns the name of the node's program, which all its instances share. Without a program, returns the node's name.
   */
  programOf(node: NodeId): string {
    return this.trace.nodes[Math.abs(node)]?.program ?? this.nameOf(node);
  }

  /**
   * For a virtual user, returns the id of the process that it shares with other users (see `shared-processes.ts`). For
   * any other node, returns the node itself.
   */
  processOf(node: NodeId): NodeId {
    const machine = this.trace.nodes[node]?.machine;
    return machine === undefined ? node : processOf(machine);
  }

  /** Whether `end`, the sender or receiver of a hop, is this node or the shared process in which the node runs. */
  isAt(end: NodeId, node: NodeId): boolean {
    return end === node || end === this.processOf(node);
  }

  /** Whether the trace has all entries from this one on. */
  isCompleteFrom(index: number): boolean {
    return this.at(index).event >= this.trace.firstEvent;
  }

  /** Whether the trace may lack hops, deliveries, writes or states of the message, because the run is long. */
  lacksStartOf({ id, sentIndex }: MessagePath): boolean {
    return !this.isCompleteFrom(sentIndex) && !this.trace.followedIds?.includes(id);
  }

  /** Whether the client reports the message list that its user sees. Such a client decides the display order itself. */
  showsList(node: NodeId): boolean {
    return this.#withList.has(node);
  }

  at(index: number): TraceEntry {
    return itemAt(this.entries, index);
  }

  timeOf(index: number): number {
    return this.at(index).atUs;
  }

  /** Returns the index just past the last trace entry of this event. */
  endOf(event: number): number {
    return partitionPoint(this.entries, (entry) => entry.event <= event);
  }

  /** Returns the index just past the last trace entry at or before this time. */
  endOfTime(atUs: number): number {
    return partitionPoint(this.entries, (entry) => entry.atUs <= atUs);
  }

  /** Returns the indices of the node's trace entries, from `fromIndex` to just before `endIndex`. */
  indicesOf(node: NodeId, fromIndex = 0, endIndex = this.entries.length): readonly number[] {
    return this.#ofNodes.between(node, fromIndex, endIndex);
  }

  /** Returns the start of the process that the node runs at this trace entry. */
  bootIndexOf(node: NodeId, index: number): number {
    return this.#boots.between(this.processOf(node), 0, index).at(-1) ?? 0;
  }

  /** Returns the first entry in this range at which the node's process ends. */
  endOfProcess(node: NodeId, fromIndex: number, endIndex = this.entries.length): number | undefined {
    return this.#processEnds.between(this.processOf(node), fromIndex, endIndex)[0];
  }

  /** Returns the packet or socket write that starts at this trace entry, if any. */
  writtenAt(index: number): Transfer | undefined {
    return this.#written.get(index);
  }

  /** Returns the transfers that this trace entry reads, completely or partly. */
  readAt(index: number): readonly Transfer[] {
    return this.#read.get(index) ?? [];
  }

  /** Maps each message to the ids of other messages that its text quotes, as in "did you get c1-2?". */
  #findQuotes(): ReadonlyMap<MessageId, readonly MessageId[]> {
    const quotes = Array.from(this.messages, ([id, { bytes }]) => {
      const others = this.idsIn(Buffer.from(bytes).toString('latin1')).filter((each) => each !== id);
      return [id, others] as const;
    });
    return new Map(quotes.filter(([, others]) => others.length > 0));
  }

  #addRequest(entry: TraceEntry, index: number): void {
    const add = (message: Message, fields: Pick<MessagePath, 'room' | 'isProbe' | 'isEdit'>) => {
      const origin = { id: message.id, message, sender: entry.node, sentIndex: index };
      this.paths.set(message.id, { ...origin, ...fields, hops: [], deliveries: [], changes: [] });
      this.messages.set(message.id, message);
    };
    const broadcast = broadcastOf(entry);
    if (broadcast) add(broadcast.message, { room: broadcast.room, isProbe: broadcast.isProbe === true, isEdit: false });
    const change = changeOf(entry);
    if (change === undefined || change.kind === 'kick') return;
    this.paths.get(change.messageId)?.changes.push({ id: change.request, index });
    if (change.kind !== 'edit') return;
    const bytes = Buffer.from(change.text.slice(change.messageId.length + 1));
    add({ id: change.request, bytes }, { room: change.room, isProbe: false, isEdit: true });
  }

  #addReport(entry: TraceEntry, index: number): void {
    const { node } = entry;
    if (isObservation(entry, 'outcome')) this.outcomes.set(entry.detail[1], index);
    if (isObservation(entry, 'listed')) this.#withList.add(node);
    // A message that stops being pending in a list is also reported as `delivered`. Do not count it twice.
    if (isObservation(entry, 'delivered') && this.showsList(node)) return;
    for (const message of deliveredIn(entry)) {
      const path = this.paths.get(message.id);
      const edit = path && this.paths.get(editShownBy(message, path) ?? '');
      for (const each of [path, edit]) each?.deliveries.push({ node, index, nth: this.#deliveryCount++, message });
    }
  }
}

/**
 * Removes the ids that occur only because one message's text quotes another message. A quoted id directly follows the
 * id of the message that quotes it.
 */
function withoutQuoted(ids: readonly MessageId[], quotes: ReadonlyMap<MessageId, readonly MessageId[]>) {
  let expected: readonly MessageId[] = [];
  return ids.filter((id) => {
    const isQuoted = id === expected[0];
    expected = isQuoted ? expected.slice(1) : (quotes.get(id) ?? []);
    return !isQuoted;
  });
}

function deliveredIn(entry: TraceEntry): readonly Message[] {
  if (isObservation(entry, 'delivered')) return [entry.detail[2]];
  if (isObservation(entry, 'readReturned')) return entry.detail[2];
  if (!isObservation(entry, 'listed')) return [];
  return entry.detail[1].entries.flatMap(({ message, isPending }) => (isPending ? [] : message));
}

/** Returns the id of the edit that the delivered text shows, if any. An edited text has that id as its second word. */
export function editShownBy({ bytes }: Message, { changes }: MessagePath): MessageId | undefined {
  if (changes.length === 0) return undefined;
  const [, secondWord] = Buffer.from(bytes).toString().split(' ', 2);
  return changes.find(({ id }) => id === secondWord)?.id;
}

/** Returns a function that computes its value once for each graph. */
export function perGraph<Value>(compute: (graph: HopGraph) => Value): (graph: HopGraph) => Value {
  const values = new WeakMap<HopGraph, Value>();
  return (graph) => values.getOrInsertComputed(graph, () => compute(graph));
}

export function endsProcess({ what }: TraceEntry): boolean {
  return what === 'exit-reason' || eventKinds[what].endsProcess;
}

export function isRead(hop: Transfer): hop is ReadHop {
  return hop.readIndex !== undefined;
}
