/**
 * Tests the history: reads every room once after the heal, from its oldest message. A member reads if it can. Otherwise
 * a final reader boots, and the history that it receives counts as the read.
 */
import { itemAt } from '../../base/lists.ts';
import type { Room } from '../../checker/index.ts';
import type { Message, MessageId, NodeId, Operation, Property, RoomId } from '../../contract/index.ts';
import type { FinalReader, ReadBack } from '../../simulator/index.ts';
import { uniformBelow } from '../../simulator/random/index.ts';
import type { Symptom } from '../verdict/stuck.ts';
import { wrapOneBased } from '../workload/choices.ts';
import { describeStall, type RecoveryContext } from './context.ts';

type ReadOperation = Extract<Operation, { kind: 'read' }>;

const pageSize = 100;

/** Final reads are numbered from here, above all reads of a workload. */
export const firstReadNumber = 1_000_000_000;

/** A final reader waits this long for more: if it has all messages, and if it has none or lacks only older ones. */
const duplicatesWaitUs = 2_000_000;
const gapsWaitUs = 30_000_000;

interface Reader {
  readonly node: NodeId;
  readonly room: RoomId;
}

/** A final reader that is receiving history. */
interface CatchUp extends FinalReader {
  readonly readers: readonly Reader[];
  deliveredCount: number;
  advancedUs: number;
}

export class FinalRead implements Property {
  readonly #context: RecoveryContext;
  /** Unanswered reads by number, including those of the workload. */
  readonly #pending = new Map<number, ReadOperation & { readonly node: NodeId }>();
  readonly #readBack: ReadBack;
  #hasStarted = false;
  #nextRead = firstReadNumber;
  #catchUp: CatchUp | undefined;
  /** False if the run has given up on the messages that are still missing. */
  #awaitsMessages = true;

  constructor(context: RecoveryContext, readBack: ReadBack) {
    this.#context = context;
    this.#readBack = readBack;
  }

  get isPending(): boolean {
    return this.#catchUp !== undefined || this.#awaited().length > 0;
  }

  /** Empty if no read is needed or possible. */
  #chooseReaders(stuckNodes: readonly NodeId[]): readonly Reader[] {
    const { checker, guarantees, requests } = this.#context;
    const rooms = [...checker.messages.rooms.values()];
    const members = rooms.flatMap((room) => this.#drawMember(room, stuckNodes) ?? []);
    const finalReader = this.#readBack.finalReaders()[0]?.node;
    if (finalReader === undefined) return members;
    if (guarantees.history === 'none') {
      return requests.performed.some(({ operation }) => operation.kind === 'read') ? members : [];
    }
    const isCovered = rooms.every(
      ({ name, messages }) => messages.length === 0 || members.some(({ room }) => room === name),
    );
    return isCovered ? members : rooms.map(({ name }) => ({ node: finalReader, room: name }));
  }

  start(stuckNodes: readonly NodeId[], awaitsMessages: boolean): void {
    const { simulator } = this.#context;
    const readers = this.#chooseReaders(stuckNodes);
    this.#hasStarted = true;
    this.#awaitsMessages = awaitsMessages;
    const finalReader = this.#readBack
      .finalReaders()
      .find(({ node }) => readers.some((reader) => reader.node === node));
    if (finalReader === undefined) {
      this.#read(readers);
      return;
    }
    simulator.nodeControl.restart(finalReader.node);
    this.#catchUp = { ...finalReader, readers, deliveredCount: 0, advancedUs: simulator.nowUs };
  }

  /** Returns whether a final reader was still receiving history. The time limit for the read starts after that. */
  pollCatchUp(): boolean {
    const catchUp = this.#catchUp;
    if (catchUp === undefined) return false;
    const { simulator, heal } = this.#context;
    const { readers, deliveredIds } = catchUp;
    const answersReads = simulator.node(catchUp.node).handles('read');
    const expected = readers.flatMap(({ room }) => this.#awaitedHistory(room).map((id) => ({ room, id })));
    const deliveredCount = expected.filter(({ room, id }) => deliveredIds.get(room)?.has(id)).length;
    if (deliveredCount > catchUp.deliveredCount)
      Object.assign(catchUp, { deliveredCount, advancedUs: simulator.nowUs });
    // A history that has begun, and has not reached its newest message, may only be slow.
    const isUnderWay = readers.some(({ room }) => {
      const newest = this.#awaitedHistory(room).at(-1);
      return newest !== undefined && deliveredIds.get(room)?.has(newest) === false;
    });
    const waitUs = deliveredCount < expected.length ? gapsWaitUs : duplicatesWaitUs;
    if (simulator.nowUs - catchUp.advancedUs < (isUnderWay ? heal.withinUs : Math.min(waitUs, heal.withinUs)))
      return true;
    this.#catchUp = undefined;
    // Even a server that forgot everything has the probes. A reader that gets nothing cannot read the history.
    this.#read(readers.filter(({ room }) => deliveredIds.has(room) || answersReads));
    return true;
  }

  /** Stops waiting. Describes an unanswered read, unless damage beyond the fault budget explains it. */
  giveUp(): Symptom | undefined {
    const { simulator, requests, checker } = this.#context;
    const pending = new Set(this.#awaited());
    this.#pending.clear();
    // A client may run its reads in sequence. If damage beyond the budget can block one, it can block all later ones.
    const blockedReaders = new Set<NodeId>();
    for (const { node, operation } of requests.all) {
      if (operation.kind !== 'read') continue;
      const { room, read } = operation;
      if (checker.isBeyondBudget({ nodes: [node], room })) blockedReaders.add(node);
      if (!pending.has(read) || blockedReaders.has(node)) continue;
      const stall = describeStall(this.#context, room);
      const { name } = simulator.node(node);
      return read < firstReadNumber
        ? { cause: 'read-unanswered', nodes: [node], reason: `${name} got no answer to a read of ${room} ${stall}` }
        : {
            cause: 'read-back-short',
            nodes: [node],
            reason: `persisted is undecided: ${room} cannot be read back ${stall}`,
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

  /** A run that has given up does not wait again for a message that nobody got, once a later one has come. */
  #awaitedHistory(room: RoomId): readonly MessageId[] {
    const { messages } = this.#context.checker;
    const history = messages.committed(room);
    if (this.#awaitsMessages) return history;
    return history.filter((id) => id === history.at(-1) || messages.messages.get(id)?.firstReceiver !== undefined);
  }

  /** A room that is closed, or that no operator's command has created, need not answer. */
  #awaited(): readonly number[] {
    const { cluster } = this.#context.checker;
    return [...this.#pending].flatMap(([read, { room }]) => {
      const { exists = true, isClosed = false } = cluster?.log(room) ?? {};
      return exists && !isClosed ? [read] : [];
    });
  }

  /** If the drawn client cannot read the room, the member with the next higher number does. */
  #drawMember(room: Readonly<Room>, stuckNodes: readonly NodeId[]) {
    const { simulator, clients } = this.#context;
    const canRead = (node: NodeId) =>
      room.receiverOf(node)?.state === 'member' && !stuckNodes.includes(node) && simulator.node(node).handles('read');
    const readers = room.clients.filter(canRead).sort((a, b) => a - b);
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

  #read(readers: readonly Reader[]): void {
    const first = this.#nextRead;
    this.#nextRead += readers.length;
    for (const [index, { node, room }] of readers.entries()) {
      const operation = { kind: 'read', read: first + index, room, from: 1, limit: pageSize } as const;
      this.#pending.set(operation.read, { ...operation, node });
      this.#context.requests.perform(node, operation);
    }
  }
}
