/** Passes operations of the workload to nodes, and records them. */
import { makeMessage, type NodeId, type Operation, type RoomId } from '../contract/index.ts';
import type { TimedOperation } from '../random/index.ts';
import type { WorkloadPlan } from '../scenario/index.ts';
import type { Simulator } from '../simulator/index.ts';
import { messageBody } from '../workload/index.ts';

export class Requests {
  /** Includes operations whose node was not running. */
  readonly all: TimedOperation[] = [];
  /** The operations that reached a running node, in order. */
  readonly performed: TimedOperation[] = [];
  readonly #simulator: Simulator;
  #burstCount = 0;

  constructor(simulator: Simulator) {
    this.#simulator = simulator;
  }

  perform(node: NodeId, operation: Operation): void {
    const timed = { atUs: this.#simulator.nowUs, node, operation };
    this.all.push(timed);
    if (this.#simulator.perform(node, operation)) this.performed.push(timed);
  }

  /**
   * Sends one message of an injected load spike (the fault `burst`). These messages have the ids `c1-b1`, `c2-b2` and
   * so on, and the workload's smallest size.
   */
  sendInBurst(node: NodeId, room: RoomId, { sizeBytes, alphabet }: WorkloadPlan): void {
    const messageId = `${this.#simulator.node(node).name}-b${++this.#burstCount}`;
    this.perform(node, {
      kind: 'broadcast',
      room,
      message: makeMessage(messageId, messageBody(this.#burstCount, sizeBytes.min, alphabet)),
    });
  }
}
