/**
 * Tests persistence: reads every room once after all faults have ended (*heal*), from its oldest message. A member
 * reads if it can. Otherwise a *final reader* (a client that has never run) boots, and the history that it receives
 * counts as the read.
 */
import type { Message, NodeId, Operation, Property, RoomId } from '../contract/index.ts';
import type { FinalReader, ReadBack } from '../simulator/index.ts';
import { describeStall, type PostHealContext } from './probes.ts';
import type { Symptom } from './stuck.ts';
import { finalReads, nextPage } from './workload/index.ts';

type ReadOperation = Extract<Operation, { kind: 'read' }>;

const pageSize = 100;

/** Final reads are numbered from here, above all reads of a workload. */
export const firstReadNumber = 1_000_000_000;

/** The catch-up of a final reader counts as complete after this much silence. */
const catchUpQuietUs = 30_000_000;

export interface FinalReadPlan {
  readonly atUs: number;
  readonly readers: readonly { readonly node: NodeId; readonly room: RoomId }[];
}

/** A final reader that is receiving history. */
interface CatchUp extends FinalReader {
  deliveredCount: number;
  advancedUs: number;
}

/** It is a `Property` (a checker of one guarantee) only to receive the events of the run. */
export class FinalRead implements Property {
  /** Defined once the read has started. */
  plan: FinalReadPlan | undefined;
  readonly #context: PostHealContext;
  /**
   * Unanswered reads, by number. Includes those of the workload, unless the checker follows sequence numbers
   * (`checksByPosition`): then the liveness property waits for them.
   */
  readonly #pending = new Map<number, ReadOperation & { readonly node: NodeId }>();
  readonly #readBack: ReadBack;
  #nextRead = firstReadNumber;
  #catchUp: CatchUp | undefined;
  #isStuck = false;

  constructor(context: PostHealContext, readBack: ReadBack) {
    this.#context = context;
    this.#readBack = readBack;
  }

  get isPending(): boolean {
    return this.#pending.size > 0 || this.#catchUp !== undefined;
  }

  /** Empty if no read is needed or possible. */
  chooseReaders(stuckNodes: readonly NodeId[]): FinalReadPlan['readers'] {
    const { simulator, checker, roomMembers, guarantees, requests } = this.#context;
    const canRead = (node: NodeId) => !stuckNodes.includes(node) && simulator.node(node).handles('read');
    const members = finalReads({
      ...roomMembers,
      mustGetNextMessage: (room, node) => canRead(node) && roomMembers.mustGetNextMessage(room, node),
      firstRead: firstReadNumber,
      limit: pageSize,
    });
    const finalReader = this.#readBack.finalReaders()[0]?.node;
    if (finalReader === undefined) return members;
    const persistence = checker.messages?.checker.persistence;
    // A queue (`to: one`) keeps no history: its messages are persisted if they are delivered after the restart.
    // `not-exercised`: no server restarted after a message was committed (confirmed or delivered).
    if (guarantees.to === 'one' || persistence === 'not-claimed' || persistence === 'not-exercised') {
      return requests.performed.some(({ operation }) => operation.kind === 'read') ? members : [];
    }
    return members.length > 0 ? members : roomMembers.rooms.map(({ name }) => ({ node: finalReader, room: name }));
  }

  start(readers: FinalReadPlan['readers'], isStuck: boolean): void {
    const { simulator } = this.#context;
    this.plan = { atUs: simulator.nowUs, readers };
    this.#isStuck = isStuck;
    const finalReader = this.#readBack
      .finalReaders()
      .find(({ node }) => readers.some((reader) => reader.node === node));
    if (finalReader === undefined) {
      this.#read(readers);
      return;
    }
    simulator.nodeControl.restart(finalReader.node);
    this.#catchUp = { ...finalReader, deliveredCount: 0, advancedUs: simulator.nowUs };
  }

  /** Returns whether a final reader was still receiving history. The time limit for the read starts after that. */
  pollCatchUp(): boolean {
    const catchUp = this.#catchUp;
    if (catchUp === undefined) return false;
    const { simulator, checker, heal } = this.#context;
    const { readers } = this.plan!;
    const { deliveredIds } = catchUp;
    const answersReads = simulator.node(catchUp.node).handles('read');
    const expected = readers.flatMap(({ room }) =>
      checker.messages!.checker.committed(room).map((id) => ({ room, id })),
    );
    const deliveredCount = expected.filter(({ room, id }) => deliveredIds.get(room)?.has(id)).length;
    if (deliveredCount > catchUp.deliveredCount)
      Object.assign(catchUp, { deliveredCount, advancedUs: simulator.nowUs });
    const isQuiet = simulator.nowUs - catchUp.advancedUs >= Math.min(catchUpQuietUs, heal.withinUs);
    if (deliveredCount < expected.length && !isQuiet) return true;
    this.#catchUp = undefined;
    // The silence of a stuck system says nothing about its history.
    this.#read(readers.filter(({ room }) => !this.#isStuck || deliveredIds.has(room) || answersReads));
    return true;
  }

  /**
   * Stops waiting. Describes an unanswered read, unless the run had more damage than the protocol claims to survive
   * (its `budget`).
   */
  giveUp(): Symptom | undefined {
    const { simulator, requests, budget } = this.#context;
    const pending = new Set(this.#pending.keys());
    this.#pending.clear();
    // A client may run its reads in sequence. If damage beyond the budget can block one, it can block all later ones.
    const blockedReaders = new Set<NodeId>();
    for (const { node, operation } of requests.all) {
      if (operation.kind !== 'read') continue;
      const { room, read } = operation;
      if (budget.excuses({ nodes: [node], room })) blockedReaders.add(node);
      if (!pending.has(read) || blockedReaders.has(node)) continue;
      const stall = describeStall(this.#context, room);
      const { name } = simulator.node(node);
      // `read-back-short`: the final read is incomplete. `read-unanswered`: a read of the workload is.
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
    if (this.#context.checker.checksByPosition) return;
    if (operation.kind === 'read') this.#pending.set(operation.read, { ...operation, node });
    if (operation.kind === 'leave') this.#forget((read) => read.node === node && read.room === operation.room);
  }

  /** `from` and `head` are sequence numbers: of the first item, and of the room's newest message. */
  readReturned(_node: NodeId, read: number, from: number, items: readonly Message[], head: number): void {
    const pending = this.#pending.get(read);
    this.#pending.delete(read);
    if (pending === undefined || read < firstReadNumber) return;
    const { node, ...page } = pending;
    const next = nextPage(page, { from, count: items.length, head }, this.#nextRead);
    if (next === undefined) return;
    this.#pending.set(this.#nextRead++, { ...next, node });
    const { simulator, requests } = this.#context;
    simulator.schedule(simulator.nowUs, () => requests.perform(node, next));
  }

  crashed(node: NodeId): void {
    if (this.plan === undefined) this.#forget((read) => read.node === node);
  }

  /** The node is removed for good. */
  retired(node: NodeId): void {
    this.crashed(node);
  }

  roomDeleted(_node: NodeId, room: RoomId): void {
    this.#forget((read) => read.room === room);
  }

  #forget(matches: (read: { readonly node: NodeId; readonly room: RoomId }) => boolean): void {
    for (const [number, read] of this.#pending) if (matches(read)) this.#pending.delete(number);
  }

  #read(readers: FinalReadPlan['readers']): void {
    const first = this.#nextRead;
    this.#nextRead += readers.length;
    for (const [index, { node, room }] of readers.entries()) {
      const operation = { kind: 'read', read: first + index, room, from: 1, limit: pageSize } as const;
      this.#pending.set(operation.read, { ...operation, node });
      this.#context.requests.perform(node, operation);
    }
  }
}
