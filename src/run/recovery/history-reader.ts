/**
 * Reads the history of rooms at the end of a run, page by page from the oldest message. An existing member reads the
 * room if the system is a protocol, or if the fresh clients could not read it.
 */
import { itemAt } from '../../base/lists.ts';
import type { RoomRecord } from '../../checker/index.ts';
import type { Message, NodeId, Operation, Property, RoomId } from '../../contract/index.ts';
import { uniformBelow } from '../../simulator/random/index.ts';
import type { StuckSymptom } from '../stuck.ts';
import { wrapOneBased } from '../workload/choices.ts';
import { describeStall, type RecoveryContext } from './context.ts';

type ReadOperation = Extract<Operation, { kind: 'read' }>;

const pageSize = 100;

/** Final reads are numbered from here, above all reads of a workload. */
export const firstReadNumber = 1_000_000_000;

export class HistoryReader implements Property {
  readonly #context: RecoveryContext;
  /** Unanswered reads by number, including those of the workload. */
  readonly #pending = new Map<number, ReadOperation & { readonly node: NodeId }>();
  #hasStarted = false;
  #nextRead = firstReadNumber;

  constructor(context: RecoveryContext) {
    this.#context = context;
  }

  get isPending(): boolean {
    return this.#awaited().length > 0;
  }

  /** Lets one member read each room that is not in `readRooms`. */
  start(stuckNodes: readonly NodeId[], readRooms: ReadonlySet<RoomId>): void {
    const { simulator, checker, guarantees, requests } = this.#context;
    this.#hasStarted = true;
    const hasFreshClients = simulator.standbyNodes.length > 0;
    const hasRead = requests.performed.some(({ operation }) => operation.kind === 'read');
    if (hasFreshClients && guarantees.history === 'none' && !hasRead) return;
    const rooms = [...checker.messages.rooms.values()].filter(({ name }) => !readRooms.has(name));
    const readers = rooms.flatMap((room) => this.#drawMember(room, stuckNodes) ?? []);
    const first = this.#nextRead;
    this.#nextRead += readers.length;
    for (const [index, { node, room }] of readers.entries()) this.#readFirstPage(node, room, first + index);
  }

  /** Starts a read of the room from its first page. It replaces any unanswered read of that room by this node. */
  read(node: NodeId, room: RoomId): void {
    this.#forget((read) => read.node === node && read.room === room);
    this.#readFirstPage(node, room, this.#nextRead++);
  }

  /** Returns the first position of the page that the node is currently reading, or undefined if no read is pending. */
  pendingPageOf(node: NodeId, room: RoomId): number | undefined {
    return [...this.#pending.values()].find((read) => read.node === node && read.room === room)?.from;
  }

  hasReadingMember(name: RoomId): boolean {
    const room = this.#context.checker.messages.rooms.get(name);
    return room !== undefined && this.#readingMembers(room).length > 0;
  }

  /** Stops waiting. Returns the symptom of an unanswered read, unless damage beyond the fault model explains it. */
  giveUp(): StuckSymptom | undefined {
    const pending = new Set(this.#awaited());
    const symptom = this.#symptomOf(pending);
    for (const { read, node, room } of symptom === undefined ? [] : this.#pending.values()) {
      if (pending.has(read) && read >= firstReadNumber)
        this.#context.checker.history.add({ type: 'read-failed', node, room });
    }
    this.#pending.clear();
    return symptom;
  }

  #symptomOf(pending: ReadonlySet<number>): StuckSymptom | undefined {
    const { simulator, requests, checker } = this.#context;
    // A client may run its reads one after another. So if one of its reads is exempt, because storage has more damage
    // than the protocol claims to tolerate, all its later reads are exempt too.
    const blockedReaders = new Set<NodeId>();
    for (const { node, operation } of requests.all) {
      if (operation.kind !== 'read') continue;
      const { room, read } = operation;
      if (checker.isOutsideModel({ nodes: [node], room })) blockedReaders.add(node);
      if (!pending.has(read) || blockedReaders.has(node)) continue;
      const stall = (symptom: string) => describeStall(this.#context, room, symptom);
      const { name } = simulator.node(node);
      return read < firstReadNumber
        ? { cause: 'read-unanswered', nodes: [node], ...stall(`${name} got no answer to a read of ${room}`) }
        : {
            cause: 'read-back-short',
            nodes: [node],
            ...stall(`persistence cannot be checked: the history of ${room} could not be read`),
          };
    }
    return undefined;
  }

  requested(node: NodeId, operation: Operation): void {
    if (operation.kind === 'read') this.#pending.set(operation.read, { ...operation, node });
    if (operation.kind === 'leave') this.#forget((read) => read.node === node && read.room === operation.room);
  }

  readReturned(_node: NodeId, read: number, from: number, items: readonly Message[], head: number): void {
    const pending = this.#pending.get(read);
    this.#pending.delete(read);
    if (pending === undefined || read < firstReadNumber) return;
    const { node, ...page } = pending;
    if (items.length === 0 || from + items.length > head) return;
    const next = { ...page, read: this.#nextRead, from: from + items.length };
    this.#pending.set(this.#nextRead++, { ...next, node });
    const { simulator, requests } = this.#context;
    simulator.schedule(simulator.nowUs, () => requests.perform(node, next));
  }

  crashed(node: NodeId): void {
    if (!this.#hasStarted) this.#forget((read) => read.node === node);
  }

  retired(node: NodeId): void {
    this.crashed(node);
  }

  /**
   * Returns the pending reads that must be answered. Reads of a closed room, or of a room that was never created, are
   * exempt. So are reads by fresh clients, which have their own timeouts.
   */
  #awaited(): readonly number[] {
    const { simulator, checker } = this.#context;
    return [...this.#pending].flatMap(([read, { node, room }]) => {
      const { exists = true, isClosed = false } = checker.cluster?.log(room) ?? {};
      const isOpen = exists && !isClosed;
      const isOfFreshClient = simulator.standbyNodes.some(({ id }) => id === node);
      return isOpen && !isOfFreshClient ? [read] : [];
    });
  }

  #readingMembers(room: Readonly<RoomRecord>): readonly NodeId[] {
    const { simulator } = this.#context;
    const canRead = (node: NodeId) => room.receiverOf(node)?.state === 'member' && simulator.node(node).handles('read');
    return room.clients.filter(canRead);
  }

  /** Picks a random client to read the room. If that client cannot read it, picks the next member that can. */
  #drawMember(room: Readonly<RoomRecord>, stuckNodes: readonly NodeId[]) {
    const { simulator, clients } = this.#context;
    const working = this.#readingMembers(room).filter((node) => !stuckNodes.includes(node));
    const readers = working.sort((a, b) => a - b);
    if (readers.length === 0) return undefined;
    const drawn = simulator.decisions.decide(
      { about: 'read-back', room: room.name },
      1,
      (word) => 1 + uniformBelow(word, clients.length),
    );
    const wanted = itemAt(clients, wrapOneBased(drawn, clients.length) - 1);
    return { node: readers.find((node) => node >= wanted) ?? itemAt(readers, 0), room: room.name };
  }

  #forget(matches: (read: { readonly node: NodeId; readonly room: RoomId }) => boolean): void {
    for (const [number, read] of this.#pending) if (matches(read)) this.#pending.delete(number);
  }

  #readFirstPage(node: NodeId, room: RoomId, read: number): void {
    const operation = { kind: 'read', read, room, from: 1, limit: pageSize } as const;
    this.#pending.set(read, { ...operation, node });
    this.#context.requests.perform(node, operation);
  }
}
