/**
 * Extends the fault-injection phase while a fault with `after` still waits for its event. Otherwise the phase would end
 * at the very time of the last operation, and no event of that operation could trigger a fault.
 */
import type { MessageId, NodeId, Operation, Property, RoomId } from '../../contract/index.ts';
import type { Coroutine } from '../coroutine.ts';
import type { Nemesis } from './nemesis.ts';

const pollIntervalUs = 10_000;

/** Tracks the operations without an outcome. Commands, connects and disconnects have none, and are left out. */
export class OpenOperations implements Property {
  /** The ids of messages and requests, and the numbers of reads. */
  readonly #open = new Set<MessageId | number>();

  get isEmpty(): boolean {
    return this.#open.size === 0;
  }

  requested(_node: NodeId, operation: Operation): void {
    if (operation.kind === 'broadcast') this.#open.add(operation.message.id);
    else if (operation.kind === 'read') this.#open.add(operation.read);
    else if ('request' in operation) this.#open.add(operation.request);
  }

  outcome(_node: NodeId, _room: RoomId, id: MessageId): void {
    this.#open.delete(id);
  }

  readReturned(_node: NodeId, read: number): void {
    this.#open.delete(read);
  }
}

/** The wait needs `limitUs`, because a sender may crash, or may never report outcomes. */
export function* awaitTriggers(nemesis: Nemesis, operations: OpenOperations, limitUs: number): Coroutine {
  for (let leftUs = limitUs; leftUs > 0 && nemesis.awaitsTrigger; leftUs -= pollIntervalUs) {
    // Wait before the first look, because the last operation may come later in this microsecond.
    yield Math.min(leftUs, pollIntervalUs);
    if (operations.isEmpty) return;
  }
}

/**
 * A shrunk case heals right after its last fault. On changed code, the event of that fault may come a little later, and
 * the heal must not take the fault away.
 */
export function* awaitRecordedFaults(nemesis: Nemesis): Coroutine {
  if (nemesis.awaitsRecordedFault) yield pollIntervalUs;
}
