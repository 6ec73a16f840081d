/** Passes operations of the workload to nodes, and records them. */
import type { ChangeOperation, MessageId, NodeId, Operation } from '../../contract/index.ts';
import type { Simulator } from '../../simulator/index.ts';
import type { TimedOperation } from '../../simulator/random/index.ts';

/** The clients of the user who has this client. The first has the user's name. Empty if the run has no such client. */
type DevicesOf = (client: string) => readonly NodeId[];

export class Requests {
  /** Includes operations whose node was not running. */
  readonly all: TimedOperation[] = [];
  /** The operations that reached a running node, in order. */
  readonly performed: TimedOperation[] = [];
  readonly #simulator: Simulator;
  readonly #devicesOf: DevicesOf;
  /** The messages that were sent, unless their deletion was requested. A crash or shrinking may take a message away. */
  readonly #changeable = new Set<MessageId>();

  constructor(simulator: Simulator, devicesOf: DevicesOf) {
    this.#simulator = simulator;
    this.#devicesOf = devicesOf;
  }

  perform(node: NodeId, operation: Operation): void {
    const timed = { atUs: this.#simulator.nowUs, node, operation };
    this.all.push(timed);
    if ('messageId' in operation && !this.#changeable.has(operation.messageId)) return;
    const isPerformed =
      operation.kind === 'kick' ? this.#kick(node, operation) : this.#simulator.perform(node, operation);
    if (!isPerformed) return;
    this.performed.push(timed);
    if (operation.kind === 'broadcast') this.#changeable.add(operation.message.id);
    if (operation.kind === 'delete') this.#changeable.delete(operation.messageId);
  }

  /** Each device of the member must learn of the kick. Its next login would otherwise join the room again. */
  #kick(node: NodeId, kick: Extract<ChangeOperation, { kind: 'kick' }>): boolean {
    const simulator = this.#simulator;
    const { room, request } = kick;
    const devices = this.#devicesOf(kick.member);
    const [first] = devices;
    if (first === undefined || [node, ...devices].some((id) => simulator.node(id).runsOn.state !== 'up')) return false;
    for (const device of devices) simulator.perform(device, { kind: 'leave', room, request, isRemoval: true });
    return simulator.perform(node, { ...kick, member: simulator.node(first).name });
  }
}
