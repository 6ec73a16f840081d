/**
 * The operations of one phase. They follow their timetable, whatever the system answers. If the phase needs a request
 * and that one fails, the rest goes one at a time, with a gap that adapts to the system's rate limit.
 */
import { defined } from '../../base/assert.ts';
import {
  type ChangeKind,
  changeKinds,
  isChangeOperation,
  type MessageId,
  type NodeId,
  type Operation,
} from '../../contract/index.ts';
import type { PlannedOperation } from '../../scenario/index.ts';
import type { ScriptContext } from './context.ts';

/** A failure multiplies the gap by the factor, and each second success in a row divides it. */
export const backoff = { firstUs: 500_000, factor: 4 };

/** A request without an answer has failed after this time, unless the guarantees still require one. */
const lostAfterUs = 15_000_000;

interface Request {
  readonly planned: PlannedOperation;
  readonly id: MessageId;
  readonly sentUs: number;
  /** False if its client was down, or its message does not exist. */
  readonly isPerformed: boolean;
}

export interface TrafficOptions {
  /** Times count from now. */
  readonly timetable: readonly PlannedOperation[];
  readonly retriesMessages: boolean;
  /** A change is retried only until the script has one of its kind acknowledged. */
  readonly retriesChanges: boolean;
  readonly maxGapUs: number;
  readonly record: TrafficRecord;
}

/** What all phases of a script have done. */
export interface TrafficRecord {
  /** The requests of the latest phase that has any. */
  latestIds: ReadonlySet<MessageId>;
  readonly acknowledgedChanges: Set<ChangeKind>;
}

export class Traffic {
  readonly messageCount: number;
  /** Of a message or a change. */
  hasAcknowledgement = false;
  rejectedCount = 0;
  /** The time of the latest request or acknowledgement. */
  progressUs: number;
  /** 0 until a needed request fails. */
  gapUs = 0;
  readonly #context: ScriptContext;
  readonly #options: TrafficOptions;
  readonly #startUs: number;
  readonly #timetable: readonly PlannedOperation[];
  readonly #ids = new Set<MessageId>();
  readonly #acknowledged = new Set<PlannedOperation>();
  #dueCount = 0;
  #open: Request[] = [];
  /** The requests that wait for their turn. Failed ones come first. */
  #queue: PlannedOperation[] = [];
  #nextTurnUs = 0;
  #successStreak = 0;
  #retriesMessages: boolean;

  constructor(context: ScriptContext, options: TrafficOptions) {
    this.#context = context;
    this.#options = options;
    this.#retriesMessages = options.retriesMessages;
    this.#startUs = context.simulator.nowUs;
    this.progressUs = this.#startUs;
    this.#timetable = options.timetable.filter(
      (planned) => !this.#isForConsumer(planned) && !this.#isForRetired(planned),
    );
    this.messageCount = this.#timetable.filter(isMessage).length;
    if (this.#timetable.length > 0) options.record.latestIds = this.#ids;
    this.#scheduleNext();
  }

  get acknowledgedCount(): number {
    return this.#acknowledged.size;
  }

  /** The time of the last entry of the timetable. */
  get endUs(): number {
    return this.#startUs + (this.#timetable.at(-1)?.atUs ?? 0);
  }

  /** Whether a request has yet to be made. The system is not to blame for that wait. */
  get isWaitingToSend(): boolean {
    return this.#dueCount < this.#timetable.length || this.nextTurnUs !== undefined;
  }

  get nextTurnUs(): number | undefined {
    return this.#queue.length > 0 && this.#open.length === 0 ? this.#nextTurnUs : undefined;
  }

  get isIdle(): boolean {
    return !this.isWaitingToSend && this.#open.length === 0;
  }

  /** Whether requests fail even at the longest gap. */
  get isExhausted(): boolean {
    return this.gapUs > this.#options.maxGapUs;
  }

  /** A kind of change that this phase has, and of which the script has none acknowledged. */
  get unacknowledgedChange(): ChangeKind | undefined {
    const isUsed = (kind: ChangeKind) => this.#timetable.some(({ operation }) => operation.kind === kind);
    return changeKinds.find((kind) => this.#needsChange(kind) && isUsed(kind));
  }

  /** Takes the new answers, and makes the next request if its turn has come. */
  advance(): void {
    this.#takeAnswers();
    const { nextTurnUs } = this;
    if (nextTurnUs === undefined || nextTurnUs > this.#context.simulator.nowUs || this.isExhausted) return;
    this.#perform(defined(this.#queue.shift(), 'a request whose turn has come'));
  }

  /** Each sender sends its last message once more, for a fault that has met no traffic. */
  repeat(): void {
    const lastOfEach = new Map(this.#timetable.filter(isMessage).map((planned) => [planned.node, planned]));
    this.#retriesMessages = true;
    for (const planned of lastOfEach.values()) this.#perform(planned);
  }

  /** The phase has ended. The rest of its timetable goes on. */
  stopRetries(): void {
    this.#retriesMessages = false;
    this.#queue = [];
  }

  /** The script has timed out. */
  cancel(): void {
    this.#dueCount = this.#timetable.length;
  }

  #scheduleNext(): void {
    const planned = this.#timetable[this.#dueCount];
    if (planned === undefined) return;
    this.#context.simulator.schedule(this.#startUs + planned.atUs, () => {
      if (this.#dueCount === this.#timetable.length) return;
      this.#dueCount++;
      if (this.#retriesMessages && this.gapUs > 0 && isAboutMessage(planned)) this.#queue.push(planned);
      else this.#perform(planned);
      this.#scheduleNext();
    });
  }

  #perform(planned: PlannedOperation): void {
    const { simulator, scripted, watch, perform } = this.#context;
    const operation = scripted.create(planned);
    if (operation === undefined) return;
    const id = idOf(operation);
    if (id !== undefined) watch.expect(id);
    const isPerformed = perform(this.#nodeOf(planned), operation);
    this.progressUs = simulator.nowUs;
    if (id === undefined) return;
    this.#ids.add(id);
    this.#open.push({ planned, id, sentUs: simulator.nowUs, isPerformed });
  }

  #takeAnswers(): void {
    const open: Request[] = [];
    const failed: PlannedOperation[] = [];
    for (const request of this.#open) {
      const answer = this.#context.watch.answerTo(request.id);
      if (answer === 'rejected') this.rejectedCount++;
      if (answer === 'acknowledged') this.#onAcknowledged(request.planned);
      else if (answer !== undefined || this.#isLost(request)) failed.push(request.planned);
      else open.push(request);
    }
    this.#open = open;
    const needed = failed.filter((planned) => this.#isNeeded(planned));
    if (needed.length === 0) return;
    this.#queue = [...new Set([...needed.flatMap((planned) => this.#withMessage(planned)), ...this.#queue])];
    // The failures of one burst count once.
    const { nowUs } = this.#context.simulator;
    if (nowUs >= this.#nextTurnUs && (this.gapUs === 0 || open.length === 0))
      this.gapUs = Math.max(backoff.firstUs, this.gapUs * backoff.factor);
    this.#successStreak = 0;
    this.#nextTurnUs = nowUs + this.gapUs;
  }

  /** A message is deleted at most once, so the retry of a change begins with a new message. */
  #withMessage(planned: PlannedOperation): readonly PlannedOperation[] {
    const { operation } = planned;
    if (operation.kind !== 'edit' && operation.kind !== 'delete') return [planned];
    const isTarget = ({ operation: other }: PlannedOperation) =>
      other.kind === 'broadcast' && other.name === operation.name;
    return [...this.#timetable.filter(isTarget), planned];
  }

  #onAcknowledged(planned: PlannedOperation): void {
    const change = changeKinds.find((kind) => kind === planned.operation.kind);
    if (change === undefined) this.#acknowledged.add(planned);
    else this.#options.record.acknowledgedChanges.add(change);
    this.hasAcknowledgement = true;
    if (++this.#successStreak % 2 === 0 && this.gapUs > backoff.firstUs) this.gapUs /= backoff.factor;
    this.progressUs = this.#context.simulator.nowUs;
    this.#nextTurnUs = this.progressUs + this.gapUs;
  }

  #isNeeded({ operation }: PlannedOperation): boolean {
    const change = changeKinds.find((kind) => kind === operation.kind);
    return change === undefined ? this.#retriesMessages : this.#needsChange(change);
  }

  #needsChange(kind: ChangeKind): boolean {
    return this.#options.retriesChanges && !this.#options.record.acknowledgedChanges.has(kind);
  }

  #isLost({ id, sentUs, isPerformed }: Request): boolean {
    const { simulator, checker } = this.#context;
    if (!isPerformed) return true;
    if (simulator.nowUs - sentUs < lostAfterUs) return false;
    return checker.history.pendingMessages().awaited.every(({ messageId }) => messageId !== id);
  }

  /** Before the first run, `chaos` cannot know which clients send. If none does, the run reports that mistake. */
  #isForConsumer(planned: PlannedOperation): boolean {
    const { simulator, clients } = this.#context;
    const canSend = (client: NodeId) => simulator.node(client).handles('broadcast');
    return isMessage(planned) && !canSend(this.#nodeOf(planned)) && clients.some(canSend);
  }

  #isForRetired(planned: PlannedOperation): boolean {
    return this.#context.simulator.node(this.#nodeOf(planned)).runsOn.retired;
  }

  #nodeOf({ node }: PlannedOperation): NodeId {
    return defined(this.#context.nodeId(node), 'the node of an operation');
  }
}

function isMessage({ operation }: PlannedOperation): boolean {
  return operation.kind === 'broadcast';
}

function isAboutMessage({ operation: { kind } }: PlannedOperation): boolean {
  return kind === 'broadcast' || kind === 'edit' || kind === 'delete';
}

/** Undefined unless it is a message or a change. */
function idOf(operation: Operation): MessageId | undefined {
  if (operation.kind === 'broadcast') return operation.message.id;
  return isChangeOperation(operation) ? operation.request : undefined;
}
