import { assert } from '../../base/assert.ts';
import type { EventQueue } from '../engine/event-queue.ts';

export interface BusyTimeListener {
  /** The periods of one queue come in order, do not overlap, and lie in the past. */
  wasBusy(fromUs: number, toUs: number): void;
}

/** A node is overloaded once its backlog has not been empty for this long. A shorter one is an ordinary burst. */
const overloadUs = 1_000_000;

/** A FIFO of events that a paused or slow node cannot handle yet. It is stopped, or serves one event at a time. */
export class ServiceQueue {
  isStopped = false;
  /** Time that each event takes before the next is served, in microseconds. */
  costUs = 0;
  /** When the next event may be served. */
  readyUs = 0;
  /** The time of the scheduled wake-up callback; -1 if there is none. */
  wakeUs = -1;
  /** Called for each unit of work during an overload. */
  onOverload: (() => void) | undefined;
  busyTimeListener: BusyTimeListener | undefined;
  /** Two integers per event, from `#next` on: `kindAndNode` and `slot`. */
  #waiting: number[] = [];
  #next = 0;
  #busySinceUs = 0;
  /** The listener knows all busy time before this time. */
  #reportedUs = 0;

  /** Whether events pass at once, so that the queue is not needed. */
  get isPassThrough(): boolean {
    return !this.isStopped && this.costUs === 0 && this.isEmpty;
  }

  get isEmpty(): boolean {
    return this.#next === this.#waiting.length;
  }

  get length(): number {
    return (this.#waiting.length - this.#next) / 2;
  }

  get firstKindAndNode(): number {
    return this.#waiting[this.#next] as number;
  }

  isReady(nowUs: number): boolean {
    return !this.isStopped && this.readyUs <= nowUs;
  }

  add(kindAndNode: number, slot: number): void {
    this.#waiting.push(kindAndNode, slot);
  }

  takeFirst(serve: (kindAndNode: number, slot: number) => void): void {
    assert(!this.isEmpty && !this.isStopped, 'only a running queue with events serves one');
    const offset = this.#next;
    this.#next += 2;
    const kindAndNode = this.#waiting[offset] as number;
    const slot = this.#waiting[offset + 1] as number;
    if (this.isEmpty) {
      this.#waiting = [];
      this.#next = 0;
    }
    serve(kindAndNode, slot);
  }

  /** Moves all events back to the event queue, where they are due now. */
  requeueAll(queue: EventQueue): void {
    const waiting = this.#waiting;
    const first = this.#next;
    this.#waiting = [];
    this.#next = 0;
    for (let offset = first; offset < waiting.length; offset += 2) {
      queue.push(queue.nowUs, waiting[offset] as number, waiting[offset + 1] as number);
    }
  }

  /** Accounts for one unit of work: the next event waits `costUs` longer. */
  charge(nowUs: number): void {
    if (this.costUs === 0) return;
    if (this.readyUs < nowUs) {
      this.reportBusyTime(nowUs);
      this.#busySinceUs = nowUs;
    }
    this.readyUs = Math.max(this.readyUs, nowUs) + this.costUs;
    if (this.readyUs - this.#busySinceUs >= overloadUs) this.onOverload?.();
  }

  /** Drops the work that was charged for the time after now, as a crash does. */
  cancel(nowUs: number): void {
    this.readyUs = Math.min(this.readyUs, nowUs);
  }

  /**
   * Reports the busy time up to now. Later work is left out, because it may still be cancelled. The queue calls this
   * only when new work follows a gap, so the listener's owner must call it at the end of the run.
   */
  reportBusyTime(nowUs: number): void {
    const fromUs = Math.max(this.#busySinceUs, this.#reportedUs);
    const toUs = Math.min(this.readyUs, nowUs);
    if (fromUs >= toUs) return;
    this.#reportedUs = toUs;
    this.busyTimeListener?.wasBusy(fromUs, toUs);
  }

  /** Since then each unit of work has followed the one before without a gap. Undefined if the queue is idle. */
  busySinceUs(nowUs: number): number | undefined {
    return this.readyUs < nowUs ? undefined : this.#busySinceUs;
  }
}
