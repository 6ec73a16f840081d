/** Passes operations of the workload to nodes, and records them. */
import type { ChangeOperation, MessageId, NodeId, Operation } from '../../contract/index.ts';
import type { Simulator } from '../../simulator/index.ts';
import type { TimedOperation } from '../../simulator/random/index.ts';

/**
 * Returns all clients (devices) of the user that this client belongs to. The first has the user's name. Empty if the
 * run has no such client.
 */
type DevicesOf = (client: string) => readonly NodeId[];

const pausePollUs = 10_000;

export class Requests {
  /** Includes operations whose node was not running. */
  readonly all: TimedOperation[] = [];
  /** The operations that reached a running node, in order. */
  readonly performed: TimedOperation[] = [];
  readonly #simulator: Simulator;
  readonly #devicesOf: DevicesOf;
  readonly #maxGuaranteedBytes: number;
  /**
   * The messages that can be edited or deleted: sent, and not deleted yet. A planned message may never be sent, because
   * of a crash or shrinking.
   */
  readonly #changeable = new Set<MessageId>();
  /** For each paused node, the operator commands that wait until it resumes. */
  readonly #waitingCommands = new Map<NodeId, Operation[]>();

  constructor(simulator: Simulator, devicesOf: DevicesOf, maxGuaranteedBytes = Number.POSITIVE_INFINITY) {
    this.#maxGuaranteedBytes = maxGuaranteedBytes;
    this.#simulator = simulator;
    this.#devicesOf = devicesOf;
  }

  /** Returns whether the operation has reached a running node. */
  perform(node: NodeId, operation: Operation): boolean {
    const timed = { atUs: this.#simulator.nowUs, node, operation };
    this.all.push(timed);
    if ('messageId' in operation && !this.#changeable.has(operation.messageId)) return false;
    if (!this.#pass(node, this.#withSizeMark(operation))) return false;
    this.performed.push(timed);
    if (operation.kind === 'broadcast') this.#changeable.add(operation.message.id);
    if (operation.kind === 'delete') this.#changeable.delete(operation.messageId);
    return true;
  }

  /** The bytes of a message are its id, a space, and its body. */
  #withSizeMark(operation: Operation): Operation {
    if (operation.kind !== 'broadcast' || operation.isProbe) return operation;
    const { id, bytes } = operation.message;
    return bytes.length - id.length - 1 > this.#maxGuaranteedBytes ? { ...operation, isOversized: true } : operation;
  }

  /**
   * Queues an operator command while its node is paused. If the command were dropped, a drained server might never
   * return to service.
   */
  #pass(node: NodeId, operation: Operation): boolean {
    if (operation.kind === 'kick') return this.#kick(node, operation);
    const waiting = this.#waitingCommands.get(node);
    const mustWait = operation.kind === 'command' && (waiting !== undefined || this.#willResume(node));
    if (!mustWait) return this.#simulator.perform(node, operation);
    this.#waitingCommands.set(node, [...(waiting ?? []), operation]);
    if (waiting === undefined) this.#passWaitingCommands(node);
    return true;
  }

  #passWaitingCommands(node: NodeId): void {
    const simulator = this.#simulator;
    if (this.#willResume(node)) {
      simulator.schedule(simulator.nowUs + pausePollUs, () => this.#passWaitingCommands(node));
      return;
    }
    const commands = this.#waitingCommands.get(node) ?? [];
    this.#waitingCommands.delete(node);
    for (const command of commands) this.#pass(node, command);
  }

  #willResume(node: NodeId): boolean {
    const { state, retired } = this.#simulator.node(node).runsOn;
    return state === 'paused' && !retired;
  }

  /** Notifies every device of the kicked member, because a device would otherwise rejoin the room at its next login. */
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
