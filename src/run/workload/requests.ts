/** Passes operations of the workload to nodes, and records them. */
import type { NodeId, Operation } from '../../contract/index.ts';
import type { Simulator } from '../../simulator/index.ts';
import type { TimedOperation } from '../../simulator/random/index.ts';

export class Requests {
  /** Includes operations whose node was not running. */
  readonly all: TimedOperation[] = [];
  /** The operations that reached a running node, in order. */
  readonly performed: TimedOperation[] = [];
  readonly #simulator: Simulator;

  constructor(simulator: Simulator) {
    this.#simulator = simulator;
  }

  perform(node: NodeId, operation: Operation): void {
    const timed = { atUs: this.#simulator.nowUs, node, operation };
    this.all.push(timed);
    if (this.#simulator.perform(node, operation)) this.performed.push(timed);
  }
}
