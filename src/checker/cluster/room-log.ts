/** The log of one room as its replicas report it, and how far each of them has applied it. Nothing is checked here. */
import type { MessageId, NodeId, RoomId } from '../../contract/index.ts';

interface ReplicaProgress {
  /** The next position that the replica must apply. A crash resets it to 1. */
  next: number;
  /** The highest position that the replica has ever applied or restored. */
  highestPosition: number;
}

export class RoomLog {
  readonly name: RoomId;
  /** True from the start for rooms that the scenario declares. Other rooms exist from their first message or member. */
  exists = false;
  isClosed = false;
  /**
   * Whether an operator command has named this room. The checker cannot interpret commands, so it assumes that the room
   * may have moved to any shard.
   */
  isNamedByCommand = false;
  /**
   * Whether log entries were overwritten because all replicas that had them crashed. That is only allowed if the system
   * does not claim the `persisted` guarantee.
   */
  hasForgotten = false;
  /** The time at which the protocol last reported progress in this room, by calling `PropertyContext.progressed`. */
  progressedUs = 0;
  readonly replicas = new Map<NodeId, ReplicaProgress>();
  /** The message ids, indexed by log position. Positions start at 1. */
  readonly #entries: (MessageId | undefined)[] = [undefined];
  readonly #positions = new Map<MessageId, number>();

  constructor(name: RoomId) {
    this.name = name;
  }

  /** The highest position with a message. */
  get length(): number {
    return this.#entries.length - 1;
  }

  messageAt(position: number): MessageId | undefined {
    return this.#entries[position];
  }

  /** Returns the log position that was most recently assigned to the message. */
  positionOf(message: MessageId): number | undefined {
    return this.#positions.get(message);
  }

  /** Returns the messages at the log positions `from` to `to`, both inclusive. */
  messagesBetween(from: number, to: number): readonly MessageId[] {
    return this.#entries.slice(from, to + 1).filter((message) => message !== undefined);
  }

  nextPositionOf(replica: NodeId): number {
    return this.replicas.get(replica)?.next ?? 1;
  }

  /** Whether a running replica has applied the position. */
  isInMemory(position: number): boolean {
    return [...this.replicas.values()].some(({ next }) => next > position);
  }

  /** Does nothing if the position already has a message. */
  assign(position: number, message: MessageId): void {
    if (this.#entries[position] !== undefined) return;
    this.#entries[position] = message;
    this.#positions.set(message, position);
    this.exists = true;
  }

  /** Removes this position and all later ones. */
  forgetFrom(position: number): void {
    for (const message of this.#entries.splice(position)) if (message !== undefined) this.#positions.delete(message);
    this.hasForgotten = true;
  }

  /** Records that the replica has applied this log position, or restored it after a restart. */
  advance(replica: NodeId, position: number): void {
    const progress = this.replicas.get(replica) ?? { next: 1, highestPosition: 0 };
    progress.next = position + 1;
    progress.highestPosition = Math.max(progress.highestPosition, position);
    this.replicas.set(replica, progress);
  }

  crashed(replica: NodeId): void {
    const progress = this.replicas.get(replica);
    if (progress !== undefined) progress.next = 1;
  }
}

/** Formats a log position, such as `general#41`. */
export function formatPosition({ name }: RoomLog, position: number): string {
  return `${name}#${position}`;
}
