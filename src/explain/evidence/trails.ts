/**
 * The trace of a run of programs, by message: the writes that carry it, and the reports of clients about it. One pass
 * builds this index, because a run may have a thousand affected messages.
 */
import { itemAt, partitionPoint } from '../../base/lists.ts';
import { getOrCreate } from '../../base/maps.ts';
import type { Message, MessageId, NodeId, RoomId } from '../../contract/index.ts';
import type { Trace } from '../../run/trace.ts';
import { type EntryOf, isObservation, operationOf, type TraceEntry } from '../../simulator/index.ts';
import { idFinder, isOpaque } from '../trace/mentions.ts';
import { attributeToUsers, processOf } from '../trace/shared-processes.ts';
import { chainTo, type Transfer, transfersOf } from '../trace/transfers.ts';

export interface Trail {
  readonly message: Message;
  readonly room: RoomId;
  readonly sender: NodeId;
  /** The entry in which the sender is asked to send it. */
  readonly sentIndex: number;
  readonly carriers: Transfer[];
  readonly reports: Report[];
}

/** A client has given the message to its user: as a delivery, in a list, or in a read. */
export interface Report {
  readonly node: NodeId;
  readonly index: number;
  readonly message: Message;
  /** In a list, with the mark of a local echo. */
  readonly isPending: boolean;
  readonly room: RoomId;
  /** Counts the boots of the client and its reads from the start. Each may repeat all messages. */
  readonly pass: number;
}

export type ReadTransfer = Transfer & { readonly readIndex: number };

interface Carried {
  readonly transfer: Transfer;
  readonly trail: Trail;
}

const trailsByTrace = new WeakMap<Trace, Trails>();

export class Trails {
  /** Every `index` and `…Index` points into these. */
  readonly entries: readonly TraceEntry[];
  readonly transfers: readonly Transfer[];
  /** In the order of sending. */
  readonly byId = new Map<MessageId, Trail>();
  /** Whether a client has got a message that no bytes show, as under TLS. A missing carrier then proves nothing. */
  readonly isUnreadable: boolean;
  readonly #nodes: Trace['nodes'];
  /** By client, the writes to it that carry a message of another client. */
  readonly #inbound = new Map<NodeId, Carried[]>();
  /** By client, the writes to it that carry only its own messages. They may be mere confirmations. */
  readonly #echoes = new Map<NodeId, Carried[]>();
  readonly #reports = new Map<NodeId, Report[]>();
  readonly #lastExits = new Map<NodeId, EntryOf<'exit-reason'>>();
  readonly #withList = new Set<NodeId>();
  /** By message, the ids of its edits and deletions. */
  readonly #changes = new Map<MessageId, MessageId[]>();
  readonly #outcomeIndices = new Map<MessageId, number>();
  readonly #auditIndex: number;
  readonly #opaqueWrites = new Map<NodeId, readonly number[]>();

  static of(trace: Trace): Trails {
    const trails = trailsByTrace.get(trace) ?? new Trails(trace);
    trailsByTrace.set(trace, trails);
    return trails;
  }

  private constructor({ entries, nodes }: Trace) {
    const isShared = nodes.some((node) => node?.machine !== undefined);
    this.#nodes = nodes;
    this.entries = isShared ? attributeToUsers(entries, (id) => nodes[id]?.machine) : entries;
    const auditIndex = this.entries.findIndex(({ node }) => this.isNewReader(node));
    this.#auditIndex = auditIndex < 0 ? entries.length : auditIndex;
    this.#addReports();
    const messages = new Map(Array.from(this.byId, ([id, { message }]) => [id, message]));
    this.transfers = transfersOf(this.entries, messages, (node) => this.isClient(node));
    for (const transfer of this.transfers) this.#addCarrier(transfer);
    const trails = [...this.byId.values()];
    this.isUnreadable =
      trails.every(({ carriers }) => carriers.length === 0) || trails.some((trail) => this.#hasComeUnseen(trail));
  }

  nameOf(node: NodeId): string {
    const name = this.#nodes[Math.abs(node)]?.name ?? 'the environment';
    return node < 0 ? `the process of ${name}` : name;
  }

  /** The same for all copies. */
  programOf(node: NodeId): string {
    return this.#nodes[Math.abs(node)]?.program ?? this.nameOf(node);
  }

  isClient(node: NodeId): boolean {
    return this.#nodes[Math.abs(node)]?.isClient === true;
  }

  isNewReader(node: NodeId): boolean {
    return this.#nodes[Math.abs(node)]?.isNewReader === true;
  }

  /** Whether the client reports the list that its user sees, and so places each message by itself. */
  showsList(node: NodeId): boolean {
    return this.#withList.has(node);
  }

  /** The failing exit of a new reader, unless it has started again. */
  crashOf(reader: NodeId): EntryOf<'exit-reason'> | undefined {
    const exit = this.isNewReader(reader) ? this.#lastExits.get(reader) : undefined;
    return exit?.origin === undefined ? undefined : exit;
  }

  /** The process that a user shares with others; otherwise the node itself. */
  processOf(node: NodeId): NodeId {
    const machine = this.#nodes[node]?.machine;
    return machine === undefined ? node : processOf(machine);
  }

  /** The index behind the entries of this event. */
  endOf(event: number): number {
    return partitionPoint(this.entries, (entry) => entry.event <= event);
  }

  /** The same for a client that waits for a message. The reads of the audit do not bring it any closer to a member. */
  endOfWait(client: NodeId, event: number): number {
    return Math.min(this.endOf(event), this.isNewReader(client) ? Number.POSITIVE_INFINITY : this.#auditIndex);
  }

  timeOf(index: number): number {
    return itemAt(this.entries, index).atUs;
  }

  /** The clients, in the order of their first reports. */
  get reporters(): readonly NodeId[] {
    return [...this.#reports.keys()];
  }

  /** In order. */
  reportsOf(client: NodeId): readonly Report[] {
    return this.#reports.get(client) ?? [];
  }

  /** The writes to a client that carry a message of another client. */
  inboundOf(client: NodeId): readonly Transfer[] {
    return (this.#inbound.get(client) ?? []).map(({ transfer }) => transfer);
  }

  /** The hops from the first server to the client that the next message after this entry took, or else the last. */
  usualRoute(client: NodeId, index: number): readonly Transfer[] {
    const inbound = this.#inbound.get(client) ?? this.#echoes.get(client) ?? [];
    const example = inbound[partitionPoint(inbound, ({ transfer }) => transfer.index < index)] ?? inbound.at(-1);
    if (example === undefined) return [];
    const chain = chainTo(example.transfer, example.trail.carriers);
    return chain.slice(chain.findLastIndex(({ from }) => this.isClient(from)) + 1);
  }

  /** The bytes of a write, and at least `extraBytes` of its connection's next writes, if these precede an entry. */
  bytesFrom(first: Transfer, extraBytes: number, untilIndex: number): Uint8Array {
    const { transfers } = this;
    const parts: Uint8Array[] = [];
    let missingBytes = extraBytes;
    for (let nth = partitionPoint(transfers, ({ index }) => index < first.index); missingBytes > 0; nth++) {
      const each = transfers[nth];
      if (each === undefined || each.index > untilIndex) break;
      const isOfStream = each.connection === first.connection && each.from === first.from;
      if (!isOfStream || !(each.content instanceof Uint8Array)) continue;
      parts.push(each.content);
      if (each !== first) missingBytes -= each.content.length;
    }
    return Buffer.concat(parts);
  }

  /** Whether the node has written compressed or encrypted bytes between two entries. */
  hasOpaqueWrite(node: NodeId, fromIndex: number, untilIndex: number): boolean {
    const hides = ({ from, ids, content }: Transfer) =>
      from === node && ids.length === 0 && content instanceof Uint8Array && isOpaque(content);
    const indices = getOrCreate(this.#opaqueWrites, node, () => this.transfers.filter(hides).map(({ index }) => index));
    return (indices[partitionPoint(indices, (index) => index < fromIndex)] ?? untilIndex) < untilIndex;
  }

  /**
   * The sender's writes of the message that a server has read before this entry. An edit or a deletion names the message
   * too, but begins only after the message's outcome.
   */
  uploadsOf({ message, sender, carriers }: Trail, untilIndex: number): readonly Transfer[] {
    const outcomeIndex = this.#changes.has(message.id) ? this.#outcomeIndices.get(message.id) : undefined;
    const endIndex = Math.min(untilIndex, outcomeIndex ?? untilIndex);
    return carriers.filter((each) => each.from === sender && isRead(each) && each.index < endIndex);
  }

  /** Whether the write has the message itself. Each edit in it names the message once, and may be of no use alone. */
  hasOriginal({ message }: Trail, { ids, content }: Transfer): boolean {
    const edits = idFinder(this.#changes.get(message.id) ?? [])(content);
    return ids.filter((id) => id === message.id).length > edits.length;
  }

  #addReports(): void {
    const passes = new Map<NodeId, number>();
    for (const [index, entry] of this.entries.entries()) {
      const { node } = entry;
      const operation = operationOf(entry);
      if (operation?.kind === 'broadcast') {
        const { message, room } = operation;
        this.byId.set(message.id, { message, room, sender: node, sentIndex: index, carriers: [], reports: [] });
      }
      if (operation?.kind === 'edit' || operation?.kind === 'delete')
        getOrCreate(this.#changes, operation.messageId, () => []).push(operation.request);
      if (isObservation(entry, 'outcome')) this.#outcomeIndices.set(entry.detail[1], index);
      if (isObservation(entry, 'listed')) this.#withList.add(node);
      if (entry.what === 'exit-reason') this.#lastExits.set(node, entry);
      if (entry.what === 'boot') this.#lastExits.delete(node);
      // An entry that settles in a list is also observed as a delivery.
      if (isObservation(entry, 'delivered') && this.showsList(node)) continue;
      const beginsPass = entry.what === 'boot' || (isObservation(entry, 'readReturned') && entry.detail[1] === 1);
      if (beginsPass) passes.set(node, (passes.get(node) ?? 0) + 1);
      for (const { message, isPending } of reportedIn(entry))
        this.#addReport({ node, index, message, isPending, pass: passes.get(node) ?? 0 });
    }
  }

  #addReport(given: Omit<Report, 'room'>): void {
    const trail = this.byId.get(given.message.id);
    if (trail === undefined) return;
    const report = { ...given, room: trail.room };
    trail.reports.push(report);
    getOrCreate(this.#reports, report.node, () => []).push(report);
  }

  #addCarrier(transfer: Transfer): void {
    const { ids, to } = transfer;
    const trails = [...new Set(ids)].flatMap((id) => this.byId.get(id) ?? []);
    for (const { carriers } of trails) carriers.push(transfer);
    if (!this.isClient(to)) return;
    const foreign = trails.find(({ sender }) => sender !== to);
    const trail = foreign ?? trails[0];
    if (trail !== undefined)
      getOrCreate(foreign ? this.#inbound : this.#echoes, to, () => []).push({ transfer, trail });
  }

  #hasComeUnseen({ carriers, reports }: Trail): boolean {
    const seen = new Set(carriers.flatMap(({ from, to }) => [this.processOf(from), this.processOf(to)]));
    return reports.some(({ node }) => !seen.has(this.processOf(node)));
  }
}

export function isRead(transfer: Transfer): transfer is ReadTransfer {
  return transfer.readIndex !== undefined;
}

/** The last write with the message that the node has begun to read before this entry. Its rest may be another message. */
export function lastReadBy({ carriers }: Trail, node: NodeId, index: number): ReadTransfer | undefined {
  const reads = carriers.filter(isRead).filter(({ to, reads }) => to === node && itemAt(reads, 0) < index);
  return reads.sort((one, other) => one.readIndex - other.readIndex).at(-1);
}

function reportedIn(entry: TraceEntry): readonly Pick<Report, 'message' | 'isPending'>[] {
  const settled = (message: Message) => ({ message, isPending: false });
  if (isObservation(entry, 'delivered')) return [settled(entry.detail[2])];
  if (isObservation(entry, 'readReturned')) return entry.detail[2].map(settled);
  return isObservation(entry, 'listed') ? entry.detail[1].entries : [];
}
