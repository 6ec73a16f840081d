/**
 * Holds one step of the programs, while everything else goes on. A step is something that a program waits for. A hold
 * is a delay that a healthy machine can have, so it is no fault. Its length is fixed when it is armed.
 *
 * | Step | Taken when | The hold delays |
 * |---|---|---|
 * | `connection` | data, a FIN or a reset arrives | that direction of that connection |
 * | `disk` | a disk operation completes | its completion |
 * | `thread` | a Linux thread ends a system call, between a request that it has read since the arming and its answer | that thread, there and after each further call until it answers |
 * | `lock` | such a thread has run an atomic instruction, while a hold waits for one | that thread, like `thread` |
 * | `thread-pool` | Node starts work on another thread | its result |
 * | `timer` | a timer wakes a process that has set it since the arming | that wake-up; any other event still runs the timer |
 * | `turn` | Node's event loop is about to handle what is ready | the whole process, which then handles all that is ready in that one turn, and stays slow |
 *
 * Node runs an immediate right after the input of its turn, so no hold can delay an immediate alone. A second request
 * gets before it only by joining that turn.
 */
import type { AnyPacket, NodeId } from '../contract/index.ts';
import type { EventLog } from './engine/event-log.ts';
import type { EventQueue } from './engine/event-queue.ts';
import type { HeldStep, StepKind } from './engine/trace.ts';
import { isTcpPacket } from './network/tcp-packet.ts';

export interface ProgramStep {
  /** An `immediate` is never held. It says that the node's latest turn has run callbacks of `setImmediate`. */
  readonly kind: StepKind | 'immediate';
  /** The node that waits for the step. */
  readonly node: NodeId;
  /** The number of the event that has led to the step, such as the sending of its packet. */
  readonly cause: number;
  /** Only for a `connection`. */
  readonly arrival?: { readonly from: NodeId; readonly connection: string; readonly packet: AnyPacket };
  /** Only for a `lock`: the instructions that a hold must watch to get there. */
  readonly instructionCount?: number;
}

export interface HoldRequest {
  readonly kind: StepKind;
  isAt(node: NodeId): boolean;
  /** Which of the matching steps is held, counted from 1. */
  readonly nth: number;
  readonly forUs: number;
  /** The hold is disarmed if its step has not come within this time. */
  readonly withinUs: number;
  /** Called between two events, in the microsecond of the step. */
  onHeld(): void;
}

interface ArmedHold extends HoldRequest {
  readonly armedEvent: number;
  readonly untilUs: number;
  count: number;
  instructionCount: number;
}

export type StepListener = (step: ProgramStep) => void;

/** A program notices only these segments. */
const segmentsOfSteps: readonly string[] = ['data', 'fin', 'rst'];

/**
 * A lock that is free makes no system call, so only single steps show it. Each takes about 40 µs of CPU time, and a hold
 * is disarmed after this many. Go's `net/http` needs 29,000 for a small request.
 */
const maxInstructions = 32_768;

export class Holds {
  /** False until a hold is armed or a listener is added, which saves the other runs all calls. */
  isUsed = false;
  /** When the latest hold ends. */
  endUs = 0;
  /** The nodes that can take a step of the kind `lock`. */
  readonly nodesWithLocks = new Set<NodeId>();
  /** Whether a listener needs the turns of event loops. */
  listsTurns = false;
  readonly #queue: EventQueue;
  readonly #log: EventLog;
  readonly #listeners = new Set<StepListener>();
  #armed: readonly ArmedHold[] = [];
  /** The end of the hold of each direction of a connection, by sender and connection. */
  readonly #streamsUs = new Map<string, number>();
  /** The queued events that have been held. They are no step again when they come back. */
  readonly #heldSlots = { connection: new Set<number>(), disk: new Set<number>() };

  constructor(queue: EventQueue, log: EventLog) {
    this.#queue = queue;
    this.#log = log;
  }

  arm(request: HoldRequest): void {
    this.isUsed = true;
    const untilUs = this.#queue.nowUs + request.withinUs;
    this.#armed = [...this.#armed, { ...request, armedEvent: this.#log.event, untilUs, count: 0, instructionCount: 0 }];
  }

  /** No further step is held. The holds that have begun still last their time. */
  disarm(): void {
    this.#armed = [];
  }

  /** Calls the listener for each step, until the returned function is called. */
  listen(listener: StepListener): () => void {
    this.isUsed = true;
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Returns for how long the packet in this slot must still wait; 0 if it arrives now. */
  onPacket(slot: number, node: NodeId, from: NodeId, packet: AnyPacket, cause: number): number {
    if (!isTcpPacket(packet) || from === node || this.#heldSlots.connection.delete(slot)) return 0;
    const { nowUs } = this.#queue;
    const { connection } = packet;
    const stream = `${from} ${connection}`;
    let heldUs = Math.max(0, (this.#streamsUs.get(stream) ?? 0) - nowUs);
    if (heldUs === 0 && segmentsOfSteps.includes(packet.kind))
      heldUs = this.onStep({ kind: 'connection', node, cause, arrival: { from, connection, packet } });
    if (heldUs === 0) return 0;
    this.#streamsUs.set(stream, nowUs + heldUs);
    this.#heldSlots.connection.add(slot);
    return heldUs;
  }

  /** Like `onPacket`, for the completion of a disk operation. */
  onDiskCompletion(slot: number, node: NodeId, cause: number): number {
    if (this.#heldSlots.disk.delete(slot)) return 0;
    const heldUs = this.onStep({ kind: 'disk', node, cause });
    if (heldUs > 0) this.#heldSlots.disk.add(slot);
    return heldUs;
  }

  /** Whether a hold waits for a lock of the request that this event has read. If so, counts one instruction. */
  watchInstruction(node: NodeId, cause: number): boolean {
    if (this.#armed.length === 0) return false;
    const watching = this.#holdsFor({ kind: 'lock', node, cause });
    for (const hold of watching) hold.instructionCount++;
    return watching.length > 0;
  }

  /** A turn is a step only while this is true, because each costs a round trip between two threads. */
  watchesTurns(node: NodeId): boolean {
    if (this.#armed.length === 0) return this.listsTurns;
    return this.listsTurns || this.#holdsFor({ kind: 'turn', node, cause: this.#log.event }).length > 0;
  }

  /** Returns for how many microseconds the step is held; mostly 0. */
  onStep(step: ProgramStep): number {
    if (!this.isUsed) return 0;
    const { nowUs } = this.#queue;
    const matching = this.#holdsFor(step);
    const instructionCount = step.kind === 'lock' ? matching[0]?.instructionCount : undefined;
    for (const listener of this.#listeners) listener(instructionCount ? { instructionCount, ...step } : step);
    for (const hold of matching) hold.count++;
    const hold = matching.find(({ count, nth }) => count >= nth);
    if (hold === undefined) return 0;
    this.#armed = this.#armed.filter((other) => other !== hold && nowUs <= other.untilUs);
    // A step may be taken inside a handler, where no other event can begin.
    this.#queue.schedule(nowUs, () => this.#begin(hold, step));
    return hold.forUs;
  }

  #holdsFor(step: ProgramStep): readonly ArmedHold[] {
    const { nowUs } = this.#queue;
    const isWaiting = (hold: ArmedHold) => nowUs <= hold.untilUs && hold.instructionCount < maxInstructions;
    return this.#armed.filter((hold) => isWaiting(hold) && matches(hold, step));
  }

  #begin({ kind, forUs, onHeld }: ArmedHold, { node, cause, arrival }: ProgramStep): void {
    const log = this.#log;
    const detail: HeldStep = {
      forUs,
      ...(arrival && { from: arrival.from, connection: arrival.connection }),
    };
    log.recordEvent({ what: 'hold', name: kind, detail }, node, arrival?.from ?? 0, forUs, cause);
    this.endUs = this.#queue.nowUs + forUs;
    log.observer.holdStarted();
    this.#queue.schedule(this.endUs, () => log.observer.holdEnded());
    onHeld();
  }
}

function matches(hold: ArmedHold, step: ProgramStep): boolean {
  return hold.kind === step.kind && hold.isAt(step.node) && isStepSince(hold.armedEvent, step);
}

/** Whether the step may belong to an operation that began after this event. An older timer or request does not. */
export function isStepSince(event: number, { kind, cause }: ProgramStep): boolean {
  return !['timer', 'thread', 'lock'].includes(kind) || cause > event;
}
