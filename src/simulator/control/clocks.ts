import type { NodeId } from '../../contract/index.ts';
import { hashAppend, hashNumber, hashString } from '../digest/value-hash.ts';
import type { EventLog } from '../engine/event-log.ts';
import type { EventQueue } from '../engine/event-queue.ts';
import type { ClockChange, ClockName } from '../engine/trace.ts';
import { nodeWithId, type SimNode, type SimNodes } from '../nodes/node.ts';

/**
 * Injects clock faults, and records each as an event. Clocks belong to the node and survive a crash. Timers follow the
 * monotonic clock. While that clock is frozen, the node counts as degraded. A frozen wall clock is no such exemption,
 * because a protocol must not depend on it. A call that would change nothing is ignored.
 */
export class ClockControl {
  /** In either direction. */
  largestStepUs = 0;
  readonly #queue: EventQueue;
  readonly #log: EventLog;
  readonly #nodes: SimNodes;

  constructor(queue: EventQueue, log: EventLog, nodes: SimNodes) {
    this.#queue = queue;
    this.#log = log;
    this.#nodes = nodes;
  }

  /** Sets the wall clock forward, or back if `byUs` is negative. `heal` does not undo this. */
  step(id: NodeId, byUs: number): void {
    this.#log.observer.clockStepped(id, byUs);
    this.#log.counters.count('clock-step');
    this.largestStepUs = Math.max(this.largestStepUs, Math.abs(byUs));
    this.#recordChange(id, { what: 'step', byUs });
    this.#node(id).clock.step(byUs);
  }

  /** While the monotonic clock is frozen, only timers that are already due fire. */
  freeze(id: NodeId, clock: ClockName): void {
    const node = this.#node(id);
    if (node.clock.isFrozen(clock)) return;
    this.#log.counters.count('clock-freeze');
    this.#recordChange(id, { what: 'freeze', clock });
    node.clock.stop(clock, this.#queue.nowUs);
    if (clock === 'wall') return;
    node.timers?.reschedule();
    this.#log.observer.degraded(id, 'clock-freeze');
  }

  /** The clock resumes from the time at which it was frozen. */
  unfreeze(id: NodeId, clock: ClockName): void {
    const node = this.#node(id);
    if (!node.clock.isFrozen(clock)) return;
    this.#recordChange(id, { what: 'unfreeze', clock });
    node.clock.start(clock, this.#queue.nowUs);
    if (clock === 'wall') return;
    node.timers?.reschedule();
    this.#log.observer.recovered(id, 'clock-freeze');
  }

  /** Ends freezes, except on retired nodes. The offset that a clock has built up stays. */
  heal(): void {
    for (const node of this.#nodes) {
      if (node === undefined || node.retired) continue;
      for (const clock of ['wall', 'monotonic'] as const) this.unfreeze(node.id, clock);
    }
  }

  #node(id: NodeId): SimNode {
    return nodeWithId(this.#nodes, id);
  }

  #recordChange(id: NodeId, change: ClockChange): void {
    const argumentHash = change.what === 'step' ? hashNumber(change.byUs) : hashString(change.clock);
    const contentHash = hashAppend(hashString(change.what), argumentHash);
    this.#log.recordEvent({ what: 'clock', detail: change }, id, 0, contentHash);
  }
}
