/**
 * Timers of processes. A timer that is armed again keeps its event in the queue and moves its deadline, because
 * protocols re-arm far more often than they let a timer fire. Only an earlier deadline needs a new event.
 */
import { assert } from '../../base/assert.ts';
import type { NodeId } from '../../contract/index.ts';
import type { EventLog } from '../engine/event-log.ts';
import { type EventQueue, encodeEvent, QueuedEvent } from '../engine/event-queue.ts';
import { type Decision, hashText } from '../random/index.ts';
import type { NodeClock } from './clock.ts';

export class Timer {
  readonly node: NodeId;
  readonly name: string;
  readonly nameHash: number;
  readonly slot: number;
  fire: () => void = doNothing;
  isArmed = false;
  delayUs = 0;
  /** Its deadline on the node's monotonic clock. */
  dueClockUs = 0;
  /** Its deadline in virtual time, at the clock's present rate; `Infinity` while the clock is frozen. */
  fireAtUs = 0;
  /** Number of the event that armed it. */
  cause = 0;
  /** Time of its live event in the queue; -1 without one. */
  queuedUs = -1;
  /** Events in the queue that refer to it, stale ones included. */
  queuedEntries = 0;
  /** The deferrals that remain; -1 until they are decided. */
  deferrals = -1;

  constructor(node: NodeId, name: string, slot: number) {
    this.node = node;
    this.name = name;
    this.nameHash = hashText(name);
    this.slot = slot;
  }
}

function doNothing(): void {}

/** The timers of all nodes, by slot. */
export class Timers {
  firedCount = 0;
  /** The timers that have come due since `stop`. Undefined while timers fire. */
  #held: Timer[] | undefined;
  readonly #timers: (Timer | undefined)[] = [];
  readonly #free: number[] = [];
  readonly #queue: EventQueue;
  readonly #log: EventLog;

  constructor(queue: EventQueue, log: EventLog) {
    this.#queue = queue;
    this.#log = log;
  }

  get(slot: number): Timer {
    return this.#timers[slot] as Timer;
  }

  /** The longest delay of all armed timers; 0 without one. */
  get longestDelayUs(): number {
    return this.#timers.reduce((us, timer) => (timer?.isArmed ? Math.max(us, timer.delayUs) : us), 0);
  }

  /** No timer fires until `resume`. */
  stop(): void {
    this.#held ??= [];
  }

  /** The timers that have come due meanwhile fire now. */
  resume(): void {
    const held = this.#held ?? [];
    this.#held = undefined;
    for (const timer of held) if (timer.isArmed) this.#setFireTime(timer, Math.max(timer.fireAtUs, this.#queue.nowUs));
  }

  create(node: NodeId, name: string): Timer {
    const slot = this.#free.pop() ?? this.#timers.length;
    const timer = new Timer(node, name, slot);
    this.#timers[slot] = timer;
    return timer;
  }

  arm(timer: Timer, clock: NodeClock, delayUs: number, fire: () => void): void {
    const { nowUs } = this.#queue;
    timer.isArmed = true;
    timer.delayUs = delayUs;
    timer.dueClockUs = clock.monotonicUs(nowUs) + delayUs;
    timer.fire = fire;
    timer.cause = this.#log.event;
    timer.deferrals = -1;
    this.#setFireTime(timer, nowUs + clock.virtualUs(delayUs));
  }

  /** Moves the deadline of an armed timer after the rate of its clock has changed. */
  reschedule(timer: Timer, clock: NodeClock): void {
    const { nowUs } = this.#queue;
    const delayUs = Math.max(0, timer.dueClockUs - clock.monotonicUs(nowUs));
    this.#setFireTime(timer, nowUs + clock.virtualUs(delayUs));
  }

  /**
   * Whether a popped timer is due but deferred within its microsecond. If so, it is queued again. `decisionOf` gives the
   * decision about that, and is called once per expiry.
   */
  isDeferred(timer: Timer, decisionOf: () => Decision): boolean {
    const { nowUs } = this.#queue;
    if (!timer.isArmed || timer.queuedUs === -1 || timer.queuedUs > nowUs || timer.fireAtUs > nowUs) return false;
    if (timer.deferrals === -1) timer.deferrals = Math.max(0, this.#queue.decideDeferrals(decisionOf()));
    if (timer.deferrals === 0) return false;
    timer.deferrals--;
    this.#enqueue(timer, nowUs);
    return true;
  }

  /** Whether a popped timer is due; after a pause it may be overdue. If its deadline has moved, it is queued again. */
  takeIfDue(timer: Timer): boolean {
    const { nowUs } = this.#queue;
    assert(timer.queuedEntries > 0, 'a timer counts its events in the queue');
    timer.queuedEntries--;
    if (timer.queuedUs === -1 || timer.queuedUs > nowUs) return false;
    timer.queuedUs = -1;
    if (!timer.isArmed) return false;
    if (this.#held !== undefined) {
      this.#held.push(timer);
      return false;
    }
    if (timer.fireAtUs > nowUs) {
      this.#enqueueAtDeadline(timer);
      return false;
    }
    timer.isArmed = false;
    return true;
  }

  /** Frees the slot of a timer that is neither armed nor queued; returns whether this call freed it. */
  release(timer: Timer): boolean {
    if (timer.isArmed || timer.queuedEntries > 0 || this.#timers[timer.slot] !== timer) return false;
    this.#timers[timer.slot] = undefined;
    this.#free.push(timer.slot);
    return true;
  }

  #setFireTime(timer: Timer, fireAtUs: number): void {
    timer.fireAtUs = fireAtUs;
    if (timer.queuedUs === -1 || timer.queuedUs > fireAtUs) this.#enqueueAtDeadline(timer);
  }

  #enqueueAtDeadline(timer: Timer): void {
    if (timer.fireAtUs === Number.POSITIVE_INFINITY) return;
    timer.queuedUs = timer.fireAtUs;
    timer.queuedEntries++;
    this.#enqueue(timer, timer.fireAtUs);
  }

  #enqueue({ node, slot }: Timer, timeUs: number): void {
    this.#queue.push(timeUs, encodeEvent(QueuedEvent.timer, node), slot);
  }
}

/** The node whose process has the timers. */
interface TimerOwner {
  readonly id: NodeId;
  readonly name: string;
  readonly incarnation: number;
  readonly clock: NodeClock;
}

/** The timers of one process. */
export class ProcessTimers {
  readonly #node: TimerOwner;
  readonly #timers: Timers;
  /** A timer of `host.setTimer` has its name as its key. One of `setTimeout` is its own key. */
  readonly #byKey = new Map<string | Timer, Timer>();
  /** How often each timer has expired; part of the ids of decisions about the event order. */
  #dueCounts?: Map<string, number>;

  constructor(node: TimerOwner, timers: Timers) {
    this.#node = node;
    this.#timers = timers;
  }

  has(timer: Timer): boolean {
    return this.#byKey.get(timer.name) === timer || this.#byKey.has(timer);
  }

  set(name: string, delayUs: number, fire: () => void): void {
    let timer = this.#byKey.get(name);
    if (timer === undefined) {
      timer = this.#timers.create(this.#node.id, name);
      this.#byKey.set(name, timer);
    }
    this.#timers.arm(timer, this.#node.clock, Math.floor(delayUs), fire);
  }

  /** Adds a timer beside all others of its name. Returns a function that cancels it. */
  add(name: string, delayUs: number, fire: () => void): () => void {
    const timer = this.#timers.create(this.#node.id, name);
    this.#byKey.set(timer, timer);
    this.#timers.arm(timer, this.#node.clock, delayUs, fire);
    // Node fires its timers in order, so they take no part in the shuffle of one microsecond.
    timer.deferrals = 0;
    return this.clear.bind(this, timer);
  }

  clear(key: string | Timer): void {
    const timer = this.#byKey.get(key);
    if (timer === undefined) return;
    timer.isArmed = false;
    this.release(timer);
  }

  clearAll(): void {
    for (const timer of this.#byKey.values()) {
      timer.isArmed = false;
      this.#timers.release(timer);
    }
    this.#byKey.clear();
  }

  /** Moves the deadlines after the rate of the node's monotonic clock has changed. */
  reschedule(): void {
    for (const timer of this.#byKey.values()) if (timer.isArmed) this.#timers.reschedule(timer, this.#node.clock);
  }

  /** Forgets a timer that is neither armed nor queued. */
  release(timer: Timer): void {
    if (this.#timers.release(timer)) this.#byKey.delete(this.#byKey.get(timer.name) === timer ? timer.name : timer);
  }

  /** Whether a due timer moves behind the other events of its microsecond. If so, it is queued again. */
  isDeferred(timer: Timer): boolean {
    return this.#timers.isDeferred(timer, () => {
      this.#dueCounts ??= new Map();
      const nth = (this.#dueCounts.get(timer.name) ?? 0) + 1;
      this.#dueCounts.set(timer.name, nth);
      const { name: node, incarnation } = this.#node;
      return { about: 'timer', node, incarnation, name: timer.name, nth };
    });
  }
}
