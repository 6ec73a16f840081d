/** Passes operations of the workload to nodes, and records them. */
import { makeMessage, type NodeId, type Operation, type RoomId } from '../contract/index.ts';
import type { WorkloadPlan } from '../scenario/index.ts';
import type { Simulator } from '../simulator/index.ts';
import type { TimedOperation } from '../simulator/random/index.ts';
import { messageBody } from './workload/index.ts';

export class Requests {
  /** Includes operations whose node was not running. */
  readonly all: TimedOperation[] = [];
  /** The operations that reached a running node, in order. */
  readonly performed: TimedOperation[] = [];
  /** The messages of the fault `burst`, by the id of the decision to send each. */
  readonly ofBursts = new Map<string, TimedOperation>();
  readonly #simulator: Simulator;

  constructor(simulator: Simulator) {
    this.#simulator = simulator;
  }

  perform(node: NodeId, operation: Operation): void {
    const timed = { atUs: this.#simulator.nowUs, node, operation };
    this.all.push(timed);
    if (this.#simulator.perform(node, operation)) this.performed.push(timed);
  }

  /**
   * Sends one message of the fault `burst`. These messages have the ids `c1-b1`, `c2-b2` and so on, and the workload's
   * smallest size.
   */
  sendInBurst(node: NodeId, room: RoomId, { sizeBytes, alphabet }: WorkloadPlan, decisionId: string): void {
    const nth = this.ofBursts.size + 1;
    const message = makeMessage(
      `${this.#simulator.node(node).name}-b${nth}`,
      messageBody(nth, sizeBytes.min, alphabet),
    );
    const operation = { kind: 'broadcast', room, message } as const;
    this.ofBursts.set(decisionId, { atUs: this.#simulator.nowUs, node, operation });
    this.perform(node, operation);
  }
}
