/**
 * The event queue of a run: the only place where virtual time passes. Events are ordered by time, then by insertion. An
 * event cannot be removed: the event of a cancelled timer is still popped, and then ignored.
 */
import { assert } from '../../base/assert.ts';
import type { NodeId } from '../../contract/index.ts';
import { type Decision, type Decisions, uniformBelow } from '../random/index.ts';

/**
 * A hierarchical timing wheel after Varghese & Lauck (SOSP '87). Each of three wheels of 1,024 slots covers 10 bits of
 * the time in microseconds; later events wait in an overflow list.
 *
 * An event is on the wheel of the highest 10-bit digit in which its time differs from now, and cascades down when now
 * reaches its slot. Slots are FIFO lists, and a push goes straight into a slot only after all earlier events for that
 * slot have cascaded. So events with equal times keep their order.
 */
export class TimingWheel {
  /** Virtual time in microseconds: the time of the event last popped, 0 before the first. */
  nowUs = 0;
  /** The two payload words of the event last popped. */
  a = 0;
  b = 0;
  /** How many events are pending. */
  size = 0;

  /** One record of four words per event: next index in its list (0 for none), low 30 bits of its time, `a`, `b`. */
  #events = new Int32Array(4 * 1024);
  /** Head of the list of unused records. */
  #free = 0;
  /** The first index that was never used. */
  #unused = 4;

  /** Head and tail of each slot's list, for the three wheels in turn. */
  readonly #slots = new Int32Array(2 * 3 * 1024);
  /** One bit per slot: whether it holds an event. */
  readonly #occupied = new Int32Array(3 * 32);
  /** One word per wheel, one bit per word of `#occupied`: whether that word is not zero. */
  readonly #summary = new Int32Array(3);

  /** The current time with its low 30 bits cleared. */
  #baseUs = 0;
  /** The position of the wheels, in microseconds after `#baseUs`. Equals now between calls. */
  #low = 0;

  /** The overflow list: events beyond this rotation of the wheels, in insertion order, as record indexes. */
  readonly #overflowEvents: number[] = [];
  /** The rotation (time / 2^30) of each event in that list. */
  readonly #overflowRotations: number[] = [];

  /**
   * Adds an event. `timeUs` is an integer from `nowUs` to 2^53 - 1; `a` and `b` are signed 32-bit words that `pop`
   * gives back.
   */
  push(timeUs: number, a: number, b: number): void {
    const offset = timeUs - this.#baseUs;
    const low = offset & LOW_MASK;
    const isNear = low === offset && low >= this.#low;
    if (!isNear) this.#assertReachable(timeUs);
    let record = this.#free;
    if (record === 0) {
      record = this.#unused;
      this.#unused += 4;
      if (record === this.#events.length) this.#grow();
    } else {
      this.#free = this.#events[record] as number;
    }
    const events = this.#events;
    events[record] = 0;
    events[record + 1] = low;
    events[record + 2] = a;
    events[record + 3] = b;
    this.size++;
    if (isNear) {
      this.#insert(record, low);
    } else {
      this.#overflowEvents.push(record);
      this.#overflowRotations.push(Math.floor(timeUs / ROTATION_US));
    }
  }

  /** Advances to the next event and puts it into `nowUs`, `a` and `b`; false when there is none. */
  pop(): boolean {
    let summary = this.#summary[0] as number;
    if (summary === 0) {
      if (this.size === 0) return false;
      this.#cascade();
      summary = this.#summary[0] as number;
    }
    const word = 31 - Math.clz32(summary & -summary);
    const occupied = this.#occupied;
    const bits = occupied[word] as number;
    const slot = (word << 5) + 31 - Math.clz32(bits & -bits);
    const slots = this.#slots;
    const events = this.#events;
    const record = slots[2 * slot] as number;
    const next = events[record] as number;
    slots[2 * slot] = next;
    if (next === 0) {
      const rest = bits & (bits - 1);
      occupied[word] = rest;
      if (rest === 0) this.#summary[0] = summary & (summary - 1);
    }
    this.#low = events[record + 1] as number;
    const nowUs = this.#baseUs + this.#low;
    assert(nowUs >= this.nowUs, 'time only advances');
    this.nowUs = nowUs;
    this.a = events[record + 2] as number;
    this.b = events[record + 3] as number;
    events[record] = this.#free;
    this.#free = record;
    this.size--;
    return true;
  }

  /** Whether more events are pending at the time of the one last popped. */
  get hasMoreEventsNow(): boolean {
    return this.#slots[2 * (this.#low & DIGIT_MASK)] !== 0;
  }

  /** Visits all pending events, unsorted. */
  forEach(visit: (a: number, b: number) => void): void {
    const events = this.#events;
    const visitRecord = (record: number) => visit(events[record + 2] as number, events[record + 3] as number);
    for (let word = 0; word < this.#occupied.length; word++) {
      for (let bits = this.#occupied[word] as number; bits !== 0; bits &= bits - 1) {
        const slot = (word << 5) + 31 - Math.clz32(bits & -bits);
        for (let record = this.#slots[2 * slot] as number; record !== 0; record = events[record] as number)
          visitRecord(record);
      }
    }
    for (const record of this.#overflowEvents) visitRecord(record);
  }

  /** Appends a record to the list of its slot, relative to `#low`. */
  #insert(record: number, low: number): void {
    const difference = low ^ this.#low;
    let slot: number;
    if (difference < 1 << 10) slot = low & DIGIT_MASK;
    else if (difference < 1 << 20) slot = 1024 + ((low >>> 10) & DIGIT_MASK);
    else slot = 2048 + (low >>> 20);
    const slots = this.#slots;
    if (slots[2 * slot] === 0) {
      slots[2 * slot] = record;
      this.#occupied[slot >>> 5] = (this.#occupied[slot >>> 5] as number) | (1 << slot);
      this.#summary[slot >>> 10] = (this.#summary[slot >>> 10] as number) | (1 << (slot >>> 5));
    } else {
      this.#events[slots[2 * slot + 1] as number] = record;
    }
    slots[2 * slot + 1] = record;
  }

  #assertReachable(timeUs: number): void {
    if (!Number.isSafeInteger(timeUs) || timeUs < this.nowUs) {
      throw new Error(`an event's time must be an integer from now (${this.nowUs}us) to 2^53 - 1, not ${timeUs}`);
    }
  }

  /** Refills the empty lowest wheel from the next occupied slot above. */
  #cascade(): void {
    if (this.#summary[1] === 0) {
      if (this.#summary[2] === 0) this.#nextRotation();
      if (this.#summary[0] !== 0) return;
      if (this.#summary[1] === 0) this.#cascadeSlot(2);
      if (this.#summary[0] !== 0) return;
    }
    this.#cascadeSlot(1);
  }

  /** Moves the events of a wheel's first occupied slot to the wheels below. */
  #cascadeSlot(wheel: number): void {
    const summary = this.#summary[wheel] as number;
    const word = 32 * wheel + 31 - Math.clz32(summary & -summary);
    const bits = this.#occupied[word] as number;
    const slot = (word << 5) + 31 - Math.clz32(bits & -bits);
    const rest = bits & (bits - 1);
    this.#occupied[word] = rest;
    if (rest === 0) this.#summary[wheel] = summary & (summary - 1);
    let record = this.#slots[2 * slot] as number;
    this.#slots[2 * slot] = 0;
    const shift = 10 * wheel;
    const events = this.#events;
    this.#low = ((events[record + 1] as number) >>> shift) << shift;
    while (record !== 0) {
      const next = events[record] as number;
      events[record] = 0;
      this.#insert(record, events[record + 1] as number);
      record = next;
    }
  }

  /** Refills the empty wheels with the earliest rotation in the overflow list, in insertion order. */
  #nextRotation(): void {
    const overflowEvents = this.#overflowEvents;
    const overflowRotations = this.#overflowRotations;
    let rotation = overflowRotations[0] as number;
    for (const other of overflowRotations) rotation = Math.min(rotation, other);
    this.#baseUs = rotation * ROTATION_US;
    this.#low = 0;
    let kept = 0;
    for (let i = 0; i < overflowEvents.length; i++) {
      const record = overflowEvents[i] as number;
      if (overflowRotations[i] === rotation) {
        this.#insert(record, this.#events[record + 1] as number);
      } else {
        overflowEvents[kept] = record;
        overflowRotations[kept] = overflowRotations[i] as number;
        kept++;
      }
    }
    overflowEvents.length = kept;
    overflowRotations.length = kept;
  }

  #grow(): void {
    const old = this.#events;
    this.#events = new Int32Array(2 * old.length);
    this.#events.set(old);
  }
}

const DIGIT_MASK = 1023;
const ROTATION_US = 2 ** 30;
const LOW_MASK = ROTATION_US - 1;

/**
 * Kinds of queued events. Each kind has a table of details, which the event's second word, `slot`, indexes. The slot of
 * a detection is the id of the crashed node.
 */
export const QueuedEvent = { packet: 0, timer: 1, disk: 2, callback: 3, detection: 4 } as const;

/** The first word of a queued event: its kind, and its node (0 for a callback). */
export function encodeEvent(kind: number, node: NodeId): number {
  return (node << 3) | kind;
}

export function unpackKind(kindAndNode: number): number {
  return kindAndNode & 7;
}

export function nodeOf(kindAndNode: number): NodeId {
  return kindAndNode >> 3;
}

/** A slab: stores values under small integer slots, and reuses a slot once its value is taken. */
export class SlotMap<Value> {
  readonly #values: (Value | undefined)[] = [];
  readonly #free: number[] = [];

  add(value: Value): number {
    const slot = this.#free.pop() ?? this.#values.length;
    this.#values[slot] = value;
    return slot;
  }

  get(slot: number): Value {
    return this.#values[slot] as Value;
  }

  take(slot: number): Value {
    const value = this.#values[slot];
    assert(value !== undefined, 'a slot is taken once');
    this.#values[slot] = undefined;
    this.#free.push(slot);
    return value;
  }
}

/** Three deferrals are enough to bring a few events into any order. */
const maxDeferrals = 3;

/** Turns a random unsigned 32-bit word into the number of times that an event is deferred. */
export function drawDeferrals(word: number): number {
  return uniformBelow(word, maxDeferrals + 1);
}

/**
 * The timing wheel with the events of nodes and the callbacks of the simulator, such as the start of a fault.
 *
 * Events of the same microsecond are handled in insertion order, unless the run randomizes that order. Then each
 * packet, timer and disk completion may be deferred: it moves behind the other events of its microsecond, up to three
 * times. This can produce any order of up to four events, from independent random decisions about single events.
 * Callbacks, and events that wait for a paused or slow node, are not deferred.
 */
export class EventQueue extends TimingWheel {
  /** Whether the order within a microsecond is random. */
  readonly hasRandomOrder: boolean;
  readonly #decisions: Decisions;
  readonly #callbacks = new SlotMap<() => void>();

  constructor(decisions: Decisions, hasRandomOrder: boolean) {
    super();
    this.#decisions = decisions;
    this.hasRandomOrder = hasRandomOrder;
  }

  /** Calls `callback` at `timeUs`, which is not in the past. */
  schedule(timeUs: number, callback: () => void): void {
    this.push(timeUs, QueuedEvent.callback, this.#callbacks.add(callback));
  }

  runCallback(slot: number): void {
    this.#callbacks.take(slot)();
  }

  /** Adds an event; `kindAndNode` comes from `encodeEvent`. */
  enqueue(timeUs: number, kindAndNode: number, slot: number, deferrals: number): void {
    if (deferrals <= 0) this.push(timeUs, kindAndNode, slot);
    else this.schedule(timeUs, () => this.enqueue(timeUs, kindAndNode, slot, deferrals - 1));
  }

  /** How often an event is deferred. */
  decideDeferrals(decision: Decision): number {
    return this.hasRandomOrder ? this.#decisions.decide(decision, 0, drawDeferrals) : 0;
  }
}
