/**
 * How far a channel server, a gateway or a client has got in a room. All three follow one rule: take only the next
 * position, and ask the tier above for the rest. That rule drops duplicates, restores the order and repairs gaps.
 */
import type { Message } from '../../contract/index.ts';
import type { PositionRange } from './packets.ts';

export class TrackedCursor {
  /** The node has every message up to this position. */
  position = 0;
  #lastRepairPosition = -1;

  /** Returns the messages of the range that come next, and moves past them. A range behind a gap has none. */
  advance({ from, items }: PositionRange): readonly Message[] {
    const duplicates = this.position + 1 - from;
    if (duplicates < 0) return [];
    const next = duplicates === 0 ? items : items.slice(duplicates);
    this.position += next.length;
    return next;
  }

  /**
   * Whether the node should now ask for the messages up to `head`. It asks once for each gap, however many packets show
   * that gap. If the request is lost, the next heartbeat repeats it.
   */
  startsRepair(head: number): boolean {
    if (head <= this.position || this.#lastRepairPosition === this.position) return false;
    this.#lastRepairPosition = this.position;
    return true;
  }
}
