/**
 * Issues the operations of one phase of a test script at their planned times, without waiting for answers. If a request
 * fails although the phase needs it to succeed, the system may be rate-limiting. The remaining requests are then sent
 * one at a time, with an adaptive backoff.
 */
import { assert, defined } from '../../base/assert.ts';
import {
  type ChangeKind,
  changeKinds,
  isChangeOperation,
  type MessageId,
  type NodeId,
  type Operation,
} from '../../contract/index.ts';
import type { PlannedOperation } from '../../scenario/index.ts';
import type { ScriptPlace } from '../workload/scripted.ts';
import type { ScriptContext } from './context.ts';

/** A failure multiplies the gap between requests by `factor`. Two successes in a row divide it by `factor`. */
export const backoff = { firstUs: 500_000, factor: 4 };

/** An unanswered request counts as failed after this time, unless the guarantees still require an answer. */
const lostAfterUs = 15_000_000;

/** A check for such requests reads all pending messages. So each further open request delays the next check this long. */
const lossCheckGapUs = 1_000;

interface Request {
  readonly planned: PlannedOperation;
  readonly id: MessageId;
  readonly sentUs: number;
  /** False if the client was down, or the message to edit or delete does not exist. */
  readonly isPerformed: boolean;
}

export interface TrafficOptions {
  /** The times are relative to the start of the phase. */
  readonly timetable: readonly PlannedOperation[];
  readonly retriesMessages: boolean;
  readonly place: ScriptPlace;
  readonly maxGapUs: number;
  readonly record: TrafficRecord;
}

/** The state that all phases of a script share. */
export interface TrafficRecord {
  /** The ids of the requests of the most recent phase that made any requests. */
  latestIds: ReadonlySet<MessageId>;
  readonly acknowledgedChanges: Set<ChangeKind>;
}

export class ScriptTraffic {
  readonly messageCount: number;
  /** Whether any message, edit, delete or kick of this phase was acknowledged. */
  hasAcknowledgement = false;
  rejectedCount = 0;
  /** The time of the latest request or acknowledgement. */
  progressUs: number;
  /** The current backoff between requests. It is 0 until a request that the phase needs has failed. */
  gapUs = 0;
  readonly #context: ScriptContext;
  readonly #options: TrafficOptions;
  readonly #startUs: number;
  readonly #timetable: readonly PlannedOperation[];
  readonly #usedChanges: readonly ChangeKind[];
  readonly #ids = new Set<MessageId>();
  readonly #acknowledged = new Set<PlannedOperation>();
  #dueCount = 0;
  #open: Request[] = [];
  /** The requests that wait for their turn. Failed ones come first. */
  #queue: PlannedOperation[] = [];
  #nextTurnUs = 0;
  #nextLossCheckUs = 0;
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
    this.#usedChanges = changeKinds.filter((kind) => this.#timetable.some(({ operation }) => operation.kind === kind));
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

  /** Whether a request has yet to be sent. The phase is then waiting for the script, and not for the system. */
  get isWaitingToSend(): boolean {
    return this.#dueCount < this.#timetable.length || this.nextTurnUs !== undefined;
  }

  get nextTurnUs(): number | undefined {
    return this.#queue.length > 0 && this.#open.length === 0 ? this.#nextTurnUs : undefined;
  }

  get isIdle(): boolean {
    return !this.isWaitingToSend && this.#open.length === 0;
  }

  /** Whether requests still fail at the maximum backoff. */
  get isExhausted(): boolean {
    return this.gapUs > this.#options.maxGapUs;
  }

  /**
   * An operation (edit, delete or kick) that this phase uses, and that the system has not acknowledged yet in this
   * script.
   */
  get unacknowledgedChange(): ChangeKind | undefined {
    return this.#usedChanges.find((kind) => this.#needsChange(kind));
  }

  /** Processes new answers, and sends the next queued request if its backoff has passed. */
  advance(): void {
    this.#takeAnswers();
    const { nextTurnUs } = this;
    if (nextTurnUs === undefined || nextTurnUs > this.#context.simulator.nowUs || this.isExhausted) return;
    this.#perform(defined(this.#queue.shift(), 'a request whose turn has come'));
  }

  /**
   * Lets each sender send its last message once more, so that a fault that has had no effect yet gets traffic to
   * affect.
   */
  repeat(): void {
    const lastOfEach = new Map(this.#timetable.filter(isMessage).map((planned) => [planned.node, planned]));
    this.#retriesMessages = true;
    for (const planned of lastOfEach.values()) this.#perform(planned);
  }

  /** Called when the phase has ended. The remaining operations of its timetable are still issued. */
  stopRetries(): void {
    this.#retriesMessages = false;
    this.#queue = [];
  }

  /** Drops the remaining operations of the timetable. Called when the script has timed out. */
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
    const operation = scripted.create(planned, this.#options.place.test);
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
    const lost = this.#findLost();
    for (const request of this.#open) {
      const answer = this.#context.watch.answerTo(request.id);
      if (answer === 'rejected') this.rejectedCount++;
      if (answer === 'acknowledged') this.#onAcknowledged(request.planned);
      else if (answer !== undefined || !request.isPerformed || lost.has(request)) failed.push(request.planned);
      else open.push(request);
    }
    this.#open = open;
    const needed = failed.filter((planned) => this.#isNeeded(planned));
    if (needed.length === 0) return;
    this.#queue = [...new Set([...needed.flatMap((planned) => this.#withMessage(planned)), ...this.#queue])];
    // Increase the backoff only once for a burst of failures.
    const { nowUs } = this.#context.simulator;
    if (nowUs >= this.#nextTurnUs && (this.gapUs === 0 || open.length === 0))
      this.gapUs = Math.max(backoff.firstUs, this.gapUs * backoff.factor);
    this.#successStreak = 0;
    this.#nextTurnUs = nowUs + this.gapUs;
  }

  /** A message can be deleted only once, so the retry of an edit or delete first sends a new message to apply it to. */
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
    assert(this.acknowledgedCount <= this.messageCount, 'a phase counts each of its messages once');
    this.hasAcknowledgement = true;
    if (++this.#successStreak % 2 === 0 && this.gapUs > backoff.firstUs) this.gapUs /= backoff.factor;
    this.progressUs = this.#context.simulator.nowUs;
    this.#nextTurnUs = this.progressUs + this.gapUs;
  }

  #isNeeded({ operation }: PlannedOperation): boolean {
    const change = changeKinds.find((kind) => kind === operation.kind);
    return change === undefined ? this.#retriesMessages : this.#needsChange(change);
  }

  /** A failed edit, delete or kick is retried until the script has had one operation of that kind acknowledged. */
  #needsChange(kind: ChangeKind): boolean {
    return !this.#options.record.acknowledgedChanges.has(kind);
  }

  #findLost(): ReadonlySet<Request> {
    const { simulator, checker } = this.#context;
    const { nowUs } = simulator;
    const isOld = ({ sentUs }: Request) => nowUs - sentUs >= lostAfterUs;
    const old = nowUs < this.#nextLossCheckUs ? [] : this.#open.filter(isOld);
    if (old.length === 0) return new Set();
    this.#nextLossCheckUs = nowUs + (this.#open.length - 1) * lossCheckGapUs;
    const awaited = new Set(checker.history.pendingMessages().awaited.map(({ messageId }) => messageId));
    return new Set(old.filter(({ id }) => !awaited.has(id)));
  }

  /**
   * Whether a message is planned for a receive-only client, and so must be dropped. The test plan is made before tutti
   * knows which clients can send. If no client can send, this returns false, so that the run reports that mistake.
   */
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

/** Returns the id of a message, edit, delete or kick, and undefined for other operations. */
function idOf(operation: Operation): MessageId | undefined {
  if (operation.kind === 'broadcast') return operation.message.id;
  return isChangeOperation(operation) ? operation.request : undefined;
}
