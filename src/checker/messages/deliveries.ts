/**
 * The messages that one client has received, each with the event number of its delivery. A room may have 100,000
 * members that get every message, mostly in the same order. So deliveries that advance in the room's common order are
 * run-length encoded, and only the rest are stored individually. The encoding is lossless: queries give the same
 * answers as a `Map` would.
 */

import { defined } from '../../base/assert.ts';
import { itemAt, lastOf } from '../../base/lists.ts';

export interface Ordered {
  /** The message's index in the room's common delivery order, or -1 if it has none yet. */
  readonly orderIndex: number;
}

/**
 * The number of fields in one run of the run-length encoding. A run holds consecutive messages that were delivered in
 * consecutive events. Its fields are the index of its first message, its length, and its first event number.
 */
const runFields = 3;

const maxSlabFields = 1 << 16;

/**
 * Holds a room's common delivery order, and a slab allocator for the run-length encoded deliveries. Ordinary arrays in
 * V8's heap would add 150 MB to the peak memory of a room with 100,000 members.
 */
export class RunStore<Message> {
  readonly order: readonly Message[];
  slab = new Int32Array(0);
  #usedFields = 0;

  constructor(order: readonly Message[]) {
    this.order = order;
  }

  /** Returns an offset into `slab`. Read `slab` after the call, because the call may replace it. */
  allocate(fields: number): number {
    if (this.#usedFields + fields > this.slab.length) {
      this.slab = new Int32Array(Math.max(4 * fields, Math.min(2 * this.slab.length, maxSlabFields)));
      this.#usedFields = 0;
    }
    this.#usedFields += fields;
    return this.#usedFields - fields;
  }
}

const noRuns = new Int32Array(0);

export class Deliveries<Message extends Ordered> {
  size = 0;
  /** The highest `orderIndex` of a delivered message; -1 without one. */
  cursor = -1;
  readonly #store: RunStore<Message> | undefined;
  /** The encoded runs are in `#slab`, from `#start` to `#end`. Invariant: message indices and event numbers ascend. */
  #slab = noRuns;
  #start = 0;
  #end = 0;
  #capacity = 0;
  /** The event number that the next delivery must have to extend the last encoded run. */
  #runEndSeq: number | undefined;
  #others: Map<Message, number> | undefined;

  /** Without a store, nothing is compressed. */
  constructor(store?: RunStore<Message>) {
    this.#store = store;
  }

  /**
   * A cache key that is equal for clients that received the same contiguous range of the room's common order, in that
   * order. Undefined if this client's deliveries are not such a range.
   */
  get range(): string | undefined {
    if (this.#store === undefined || this.#others !== undefined) return undefined;
    const first = this.#slab[this.#start] ?? 0;
    return this.cursor - first + 1 === this.size ? `${first} ${this.size}` : undefined;
  }

  /** Whether the message is known to come after all of this client's deliveries in the room's common delivery order. */
  isAhead({ orderIndex }: Message): boolean {
    return this.#store !== undefined && orderIndex > this.cursor;
  }

  has(message: Message): boolean {
    return !this.isAhead(message) && this.get(message) !== undefined;
  }

  get(message: Message): number | undefined {
    return this.#others?.get(message) ?? this.#findInRuns(message.orderIndex);
  }

  /** The message must not have been added before. `seq` must be an integer, and must never decrease between calls. */
  add(message: Message, seq: number): void {
    const { orderIndex } = message;
    this.size++;
    if (this.isAhead(message)) this.#addToRuns(orderIndex, seq);
    else {
      this.#others ??= new Map();
      this.#others.set(message, seq);
    }
    if (orderIndex > this.cursor) this.cursor = orderIndex;
  }

  /** Calls `visit` with each message and the event number of its delivery, in delivery order. */
  forEach(visit: (message: Message, seq: number) => void): void {
    const order = this.#store?.order ?? [];
    const others = [...(this.#others ?? [])].reverse();
    for (let run = this.#start; run < this.#end; run += runFields) {
      for (let nth = 0; nth < this.#field(run + 1); nth++) {
        const seq = this.#field(run + 2) + nth;
        while (others.length > 0 && lastOf(others)[1] < seq) visit(...defined(others.pop(), 'a delivery'));
        visit(itemAt(order, this.#field(run) + nth), seq);
      }
    }
    for (const other of others.reverse()) visit(...other);
  }

  /** In order of delivery. */
  messages(): readonly Message[] {
    const messages = new Array<Message>(this.size);
    let count = 0;
    this.forEach((message) => {
      messages[count++] = message;
    });
    return messages;
  }

  #addToRuns(index: number, seq: number): void {
    const continuesRun = index === this.cursor + 1 && seq === this.#runEndSeq;
    this.#runEndSeq = seq + 1;
    if (continuesRun) {
      const lengthOffset = this.#end - runFields + 1;
      this.#slab[lengthOffset] = this.#field(lengthOffset) + 1;
      return;
    }
    if (this.#end - this.#start === this.#capacity) this.#grow();
    this.#slab[this.#end++] = index;
    this.#slab[this.#end++] = 1;
    this.#slab[this.#end++] = seq;
  }

  #field(offset: number): number {
    return defined(this.#slab[offset], 'a field of a run');
  }

  #grow(): void {
    const store = defined(this.#store, 'the store of runs');
    const runs = this.#slab.subarray(this.#start, this.#end);
    this.#capacity = Math.max(4 * runFields, 2 * this.#capacity);
    this.#start = store.allocate(this.#capacity);
    this.#end = this.#start + runs.length;
    this.#slab = store.slab;
    this.#slab.set(runs, this.#start);
  }

  #findInRuns(index: number): number | undefined {
    let low = 0;
    let high = (this.#end - this.#start) / runFields - 1;
    if (high < 0) return undefined;
    while (low < high) {
      const middle = (low + high + 1) >>> 1;
      if (this.#field(this.#start + middle * runFields) <= index) low = middle;
      else high = middle - 1;
    }
    const run = this.#start + low * runFields;
    const offset = index - this.#field(run);
    const isInRun = offset >= 0 && offset < this.#field(run + 1);
    return isInRun ? this.#field(run + 2) + offset : undefined;
  }
}
