/** Keeps the packets of each directed link in order, under `links: fifo`. */
import { assert, defined } from '../../base/assert.ts';
import type { NodeId } from '../../contract/index.ts';

interface Link {
  lastArrivalUs: number;
  /** The packets that the receiver has yet to handle, the oldest first. */
  readonly slots: number[];
}

/** The store of the packets in flight. */
interface Slots {
  from(slot: number): NodeId;
  swap(one: number, other: number): void;
}

export class FifoLinks {
  /** By receiver, and then by sender. One map with text keys took a fifth of a run of 1,000 peers. */
  readonly #links: (Map<NodeId, Link> | undefined)[] = [];
  readonly #inFlight: Slots;

  constructor(inFlight: Slots) {
    this.#inFlight = inFlight;
  }

  /** Call it in order of sending. Returns the time of arrival, which follows that of the link's previous packet. */
  add(slot: number, to: NodeId, earliestUs: number): number {
    const link = this.#linkOf(slot, to);
    link.slots.push(slot);
    link.lastArrivalUs = Math.max(earliestUs, link.lastArrivalUs + 1);
    return link.lastArrivalUs;
  }

  /**
   * The receiver is about to handle this slot, so the link's oldest packet moves into it. Times of arrival are not enough:
   * when a pause ends, the packets that have waited share their microsecond with new ones.
   */
  take(slot: number, to: NodeId): void {
    const { slots } = this.#linkOf(slot, to);
    const oldest = defined(slots.shift(), 'a packet of the link');
    if (oldest === slot) return;
    const index = slots.indexOf(slot);
    assert(index >= 0, 'a packet arrives on the link on which it was sent');
    this.#inFlight.swap(oldest, slot);
    slots[index] = oldest;
  }

  #linkOf(slot: number, to: NodeId): Link {
    while (this.#links.length <= to) this.#links.push(undefined);
    this.#links[to] ??= new Map();
    return this.#links[to].getOrInsertComputed(this.#inFlight.from(slot), newLink);
  }
}

function newLink(): Link {
  return { lastArrivalUs: 0, slots: [] };
}
