/**
 * A client that starts at the end of a run to read the history. It runs until it has all messages, or the wait ends. A
 * program that handles `read` gets that request, which is repeated while the answer is incomplete. For any other
 * program, the messages that it delivers count as its read.
 */
import type { Read } from '../../checker/index.ts';
import type { MessageId, NodeId, RoomId } from '../../contract/index.ts';
import type { FinalReader } from '../../simulator/index.ts';
import type { Coroutine } from '../coroutine.ts';
import type { RecoveryContext } from './context.ts';
import type { HistoryReader } from './history-reader.ts';
import type { RecoveryWait } from './wait.ts';

/** How long a client that does not handle `read` listens for duplicates, once it has the whole history. */
const duplicatesWaitUs = 2_000_000;

/**
 * The delay of the first `read`, because the program may not have connected yet. A `read` whose answer was incomplete
 * is repeated after the same time, or after a share of the stall so far if that is longer.
 */
const askGap = { minUs: 1_000_000, share: 1 / 8 };

/** An unanswered `read` is repeated after this timeout, which doubles each time. */
const firstTimeoutUs = 4_000_000;

export interface ReaderContext extends RecoveryContext {
  readonly historyReader: HistoryReader;
  readonly wait: RecoveryWait;
}

/** Waits until all readers are done, or none of them makes progress. `onPoll` may finish some of them early. */
export function* awaitReaders(wait: RecoveryWait, readers: readonly FreshClient[], onPoll = () => {}): Coroutine {
  yield* wait.until(() => {
    onPoll();
    for (const reader of readers) reader.poll();
    return readers.every(({ isDone }) => isDone);
  });
  for (const reader of readers) reader.finish();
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

  /** Boots the client. `isContent` is an extra condition for finishing. */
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

  poll(): void {
    const { nowUs } = this.#context.simulator;
    if (this.#isDone) return;
    if (this.answersReads) for (const room of this.#rooms) this.#ask(room);
    if (this.#status.failureCount > this.#failureCount) this.failedUs = nowUs;
    this.#failureCount = this.#status.failureCount;
    const receivedCount = this.#rooms.reduce((sum, room) => sum + this.#receivedIn(room).size, 0);
    if (receivedCount > this.#receivedCount) this.#onProgress();
    this.#receivedCount = Math.max(this.#receivedCount, receivedCount);
    if (this.#isComplete || this.#mayMissExpiry) this.finish();
  }

  finish(): void {
    const { simulator, historyReader } = this.#context;
    if (this.#isDone) return;
    this.#isDone = true;
    if (!this.answersReads) for (const room of this.#rooms) historyReader.read(this.node, room);
    simulator.nodeControl.freeze(this.node);
  }

  get #idleUs(): number {
    return this.#context.simulator.nowUs - this.#advancedUs;
  }

  get #isComplete(): boolean {
    const awaitsDuplicates = !this.answersReads && this.#idleUs < duplicatesWaitUs;
    return !awaitsDuplicates && this.#isContent() && this.#rooms.every((room) => this.#hasAll(room));
  }

  /** A history that is limited by age may drop the missing messages in a longer wait, which would hide their loss. */
  get #mayMissExpiry(): boolean {
    const { history } = this.#context.guarantees;
    return typeof history === 'object' && this.#idleUs >= history.ageUs / 2;
  }

  #onProgress(): void {
    this.#advancedUs = this.#context.simulator.nowUs;
    this.#context.wait.onProgress();
  }

  #hasAll(room: RoomId): boolean {
    if (this.answersReads) return this.#asking.get(room)?.isWhole === true;
    const { history, messages } = this.#context.checker;
    const items = Array.from(this.#receivedIn(room), (message) => ({ message }));
    const startedSeq = history.eventTimes.nextSeq;
    const gaps = history.gapsOf({ type: 'read', node: this.node, room, extent: 'final', startedSeq, items });
    // Even if the history may be empty, only a message shows that the client has read it.
    const hasRead = items.length > 0 || gaps.missing.length === 0;
    return hasRead && gaps.isWhole && !messages.queries.isOutdated(this.node, room);
  }

  #receivedIn(room: RoomId): ReadonlySet<MessageId> {
    return (this.answersReads ? this.#asking.get(room)?.ids : this.#status.deliveredIds.get(room)) ?? new Set();
  }

  #ask(room: RoomId): void {
    const { simulator, historyReader } = this.#context;
    const { nowUs } = simulator;
    const asking = this.#asking.get(room) ?? firstAsking(nowUs + askGap.minUs);
    this.#asking.set(room, asking);
    const from = historyReader.pendingPageOf(this.node, room);
    const hasAnswered = from !== asking.from;
    asking.from = from;
    if (hasAnswered && from === undefined) this.#onLastPage(room, asking);
    if (hasAnswered && from !== undefined) this.#onPage(from, asking);
    if (asking.isWhole || nowUs < asking.dueUs) return;
    if (from !== undefined) asking.timeoutUs *= 2;
    asking.from = 1;
    asking.dueUs = nowUs + asking.timeoutUs;
    historyReader.read(this.node, room);
  }

  #onPage(nextFrom: number, asking: Asking): void {
    const { nowUs } = this.#context.simulator;
    asking.dueUs = nowUs + asking.timeoutUs;
    if (nextFrom > asking.farthest) this.#onProgress();
    asking.farthest = Math.max(asking.farthest, nextFrom);
  }

  #onLastPage(room: RoomId, asking: Asking): void {
    const { simulator, checker } = this.#context;
    const read = this.readOf(room);
    asking.dueUs = simulator.nowUs + Math.max(askGap.minUs, Math.floor(this.#idleUs * askGap.share));
    asking.ids = new Set(read?.items.map(({ message }) => message));
    asking.isWhole = read !== undefined && asking.ids.size > 0 && checker.history.gapsOf(read).isWhole;
  }
}

function firstAsking(dueUs: number): Asking {
  return { dueUs, timeoutUs: firstTimeoutUs, from: undefined, farthest: 1, ids: new Set(), isWhole: false };
}
