/**
 * Decides how long a wait goes on while a protocol's nodes are at their capacity. A finite burst can show no progress
 * for longer than `heal.within`, and its queues can even grow:
 *
 * 1. Five peers send 100 messages at once, and each handles 20 packets a second.
 * 2. Each peer relays each message to all others. Those packets queue behind the remaining messages.
 * 3. A message needs the relays of a majority, so none is delivered until the queues have turned over once.
 *
 * So the wait counts turnovers instead of seconds. In one turnover, each node handles all that was in its queue.
 */
import type { SimNode, Simulator } from '../../simulator/index.ts';

/** A message needs one turnover for each hop through a busy node. */
const maxTurnovers = 5;

/**
 * Each turnover of a queue that grows without end takes longer than the last, so that needs bounds of its own. Such a
 * queue is fed by timers, as in a retry storm, or by packets that multiply.
 */
const maxTimers = 10_000;
const maxGrowth = 20;

export class QueueTurnovers {
  readonly #simulator: Simulator;
  readonly #firstTimerCount: number;
  readonly #nodes: readonly SimNode[];
  readonly #firstBacklog: number;
  /** The nodes that have yet to finish the current turnover, each with the `handledCount` that finishes it. */
  #targets: (readonly [SimNode, number])[] = [];
  #begunCount = 0;

  constructor(simulator: Simulator) {
    this.#simulator = simulator;
    this.#firstTimerCount = simulator.firedTimerCount;
    this.#nodes = simulator.participants.filter(({ pacer }) => pacer !== undefined);
    this.#firstBacklog = this.#backlog;
  }

  /** Whether the queues may still hold what the wait is for. */
  mayStillDrain(): boolean {
    this.#targets = this.#targets.filter(([node, target]) => isBefore(node, target));
    if (this.#targets.length === 0) {
      this.#begunCount++;
      this.#targets = this.#nodes.map((node) => [node, (node.pacer?.handledCount ?? 0) + (node.work?.length ?? 0)]);
    }
    const isFedByTimers = this.#simulator.firedTimerCount - this.#firstTimerCount > maxTimers;
    const isMultiplying = this.#backlog > maxGrowth * this.#firstBacklog;
    return this.#begunCount <= maxTurnovers && !isFedByTimers && !isMultiplying;
  }

  get #backlog(): number {
    return this.#nodes.reduce((sum, { pacer }) => sum + (pacer?.backlog ?? 0), 0);
  }
}

/** A node sends all its packets before it handles the next event, so those belong to the turnover too. */
function isBefore({ pacer, state }: SimNode, target: number): boolean {
  return state === 'up' && pacer !== undefined && pacer.backlog > 0 && pacer.handledCount <= target;
}
