/**
 * A client that starts at the end of a run to read the history. It runs until it has all messages, or times out. A
 * program that handles `read` gets that request, which is repeated while the answer is incomplete. For any other
 * program, the messages that it delivers count as its read.
 */
import type { Read } from '../../checker/index.ts';
import type { MessageId, NodeId, RoomId } from '../../contract/index.ts';
import type { FinalReader } from '../../simulator/index.ts';
import type { RecoveryContext } from './context.ts';
import type { FinalRead } from './final-read.ts';

/**
 * How long the client keeps waiting after the last new message. `duplicatesWaitUs` applies if it has the whole history
 * and does not handle `read`. `gapsWaitUs` applies if messages are missing, unless `Patience` allows a longer wait.
 */
const duplicatesWaitUs = 2_000_000;
const gapsWaitUs = 30_000_000;

/**
 * How long to wait before repeating a `read` request whose answer was incomplete. The first `read` is delayed by the
 * same time, because the program may not have connected yet.
 */
const askGapUs = 1_000_000;

/** An unanswered `read` is repeated after this timeout, which doubles each time. */
const firstTimeoutUs = 4_000_000;

/**
 * How long the client waits for an incomplete history:
 *
 * - `none`: it gives up after `gapsWaitUs`.
 * - `once-begun`: it waits for `heal.within` if some messages have arrived but not the newest, since loading may be
 *   slow.
 * - `always`: it also waits for `heal.within` if no message has arrived.
 */
export type Patience = 'none' | 'once-begun' | 'always';

export interface ReaderContext extends RecoveryContext {
  readonly finalRead: FinalRead;
  /** The messages to wait for, oldest first. */
  awaitedHistory(room: RoomId): readonly MessageId[];
}

/** The state of the `read` requests for one room. */
interface Asking {
  dueUs: number;
  timeoutUs: number;
  /**
   * `from` is the history position at which the pending page request starts. `farthest` is the highest `from` so far.
   */
  from: number | undefined;
  farthest: number;
  /** The messages of the latest complete answer. */
  ids: ReadonlySet<MessageId>;
  isWhole: boolean;
}

export class FreshClient {
  readonly node: NodeId;
  /** When the program last reported a failure, such as a refused connection. */
  failedUs: number | undefined;
  readonly #context: ReaderContext;
  readonly #status: FinalReader['status'];
  readonly #rooms: readonly RoomId[];
  readonly #asking = new Map<RoomId, Asking>();
  readonly #isContent: () => boolean;
  #receivedCount = 0;
  #failureCount = 0;
  #advancedUs: number;
  #isDone = false;

  /**
   * Boots the client. `isContent` is an extra condition for finishing: while it returns false, the client keeps
   * waiting, up to the recovery timeout `heal.within`.
   */
  constructor(context: ReaderContext, { node, status }: FinalReader, rooms: readonly RoomId[], isContent = () => true) {
    this.#isContent = isContent;
    this.node = node;
    this.#context = context;
    this.#status = status;
    this.#rooms = rooms;
    this.#advancedUs = context.simulator.nowUs;
    context.simulator.nodeControl.restart(node);
  }

  get isDone(): boolean {
    return this.#isDone;
  }

  get hasReceived(): boolean {
    return this.#receivedCount > 0;
  }

  hasReceivedIn(room: RoomId): boolean {
    return this.#receivedIn(room).size > 0;
  }

  get hasWholeRoom(): boolean {
    return this.#rooms.some((room) => this.#hasAll(room));
  }

  get answersReads(): boolean {
    return this.#status.handledRequests.has('read');
  }

  /** Whether the client is running, and is subscribed to the room or has received an answer to `read`. */
  isServed(room: RoomId): boolean {
    const { subscribedRooms, isRunning } = this.#status;
    const hasAnswer = this.answersReads ? this.readOf(room) !== undefined : subscribedRooms.has(room);
    return hasAnswer && isRunning;
  }

  /** Returns what the client has read in the room, or undefined if it has not answered yet. */
  readOf(room: RoomId): Read | undefined {
    return this.#context.checker.history.finalReadOf(this.node, room);
  }

  poll(patience: Patience): void {
    const { nowUs } = this.#context.simulator;
    if (this.#isDone) return;
    if (this.answersReads) for (const room of this.#rooms) this.#ask(room);
    if (this.#status.failureCount > this.#failureCount) this.failedUs = nowUs;
    this.#failureCount = this.#status.failureCount;
    const receivedCount = this.#rooms.reduce((sum, room) => sum + this.#receivedIn(room).size, 0);
    if (receivedCount > this.#receivedCount) this.#advancedUs = nowUs;
    this.#receivedCount = Math.max(this.#receivedCount, receivedCount);
    if (nowUs - this.#advancedUs >= this.#waitUs(patience)) this.finish();
  }

  finish(): void {
    const { simulator, finalRead } = this.#context;
    if (this.#isDone) return;
    this.#isDone = true;
    if (!this.answersReads) for (const room of this.#rooms) finalRead.read(this.node, room);
    simulator.nodeControl.freeze(this.node);
  }

  #waitUs(patience: Patience): number {
    const { withinUs } = this.#context.heal;
    if (!this.#isContent()) return withinUs;
    const short = this.#rooms.filter((room) => !this.#hasAll(room));
    if (short.length === 0) return this.answersReads ? 0 : Math.min(duplicatesWaitUs, withinUs);
    const isUnderWay = short.some((room) => this.#isUnderWay(room, patience));
    return isUnderWay ? withinUs : Math.min(gapsWaitUs, withinUs);
  }

  #hasAll(room: RoomId): boolean {
    if (this.answersReads) return this.#asking.get(room)?.isWhole === true;
    const received = this.#receivedIn(room);
    const hasMessages = this.#context.awaitedHistory(room).every((id) => received.has(id));
    return hasMessages && !this.#context.checker.messages.queries.isOutdated(this.node, room);
  }

  #isUnderWay(room: RoomId, patience: Patience): boolean {
    const received = this.#receivedIn(room);
    if (received.size === 0) return patience === 'always';
    const newest = this.#context.awaitedHistory(room).at(-1);
    const lacksNewest = newest !== undefined && !received.has(newest);
    return lacksNewest && patience !== 'none';
  }

  #receivedIn(room: RoomId): ReadonlySet<MessageId> {
    return (this.answersReads ? this.#asking.get(room)?.ids : this.#status.deliveredIds.get(room)) ?? new Set();
  }

  #ask(room: RoomId): void {
    const { simulator, finalRead } = this.#context;
    const { nowUs } = simulator;
    const asking = this.#asking.get(room) ?? firstAsking(nowUs + askGapUs);
    this.#asking.set(room, asking);
    const from = finalRead.pendingPageOf(this.node, room);
    const hasAnswered = from !== asking.from;
    asking.from = from;
    if (hasAnswered && from === undefined) this.#onLastPage(room, asking);
    if (hasAnswered && from !== undefined) this.#onPage(from, asking);
    if (asking.isWhole || nowUs < asking.dueUs) return;
    if (from !== undefined) asking.timeoutUs *= 2;
    asking.from = 1;
    asking.dueUs = nowUs + asking.timeoutUs;
    finalRead.read(this.node, room);
  }

  #onPage(nextFrom: number, asking: Asking): void {
    const { nowUs } = this.#context.simulator;
    asking.dueUs = nowUs + asking.timeoutUs;
    if (nextFrom > asking.farthest) this.#advancedUs = nowUs;
    asking.farthest = Math.max(asking.farthest, nextFrom);
  }

  #onLastPage(room: RoomId, asking: Asking): void {
    const { simulator, checker } = this.#context;
    const read = this.readOf(room);
    asking.dueUs = simulator.nowUs + askGapUs;
    asking.ids = new Set(read?.items.map(({ message }) => message));
    asking.isWhole = read !== undefined && asking.ids.size > 0 && checker.history.gapsOf(read).isWhole;
  }
}

function firstAsking(dueUs: number): Asking {
  return { dueUs, timeoutUs: firstTimeoutUs, from: undefined, farthest: 1, ids: new Set(), isWhole: false };
}
