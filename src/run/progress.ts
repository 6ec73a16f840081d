/**
 * Tracks the time of the last progress after the heal: a new delivery, an answer, or a replica that catches up. A slow
 * system is not stuck while it makes progress. Repetitions do not count, so a livelock is stuck.
 */
import type { ClusterStatus } from '../checker/index.ts';
import type { LogSlot, Message, MessageId, NodeId, Property, RoomId } from '../contract/index.ts';
import type { Simulator } from '../simulator/index.ts';
import type { Checker } from './checker.ts';

export class ProgressWatch implements Property {
  readonly #simulator: Simulator;
  readonly #status: ClusterStatus;
  readonly #identify: (messageId: MessageId) => string;
  readonly #checker: Checker;
  readonly #seen = new Set<string>();
  /** Nodes that ended by themselves after heal. Each of their processes may report everything again. */
  readonly #crashed = new Set<NodeId>();
  /** The largest disk size seen so far, keyed by the replica and the last slot of its log. */
  readonly #sizesBytes = new Map<string, number>();
  /**
   * By shard, the last slot of the newest log when a node last reported something new. Only catching up to this slot is
   * progress, because a log may grow forever in a livelock.
   */
  #targetSlots: ReadonlyMap<number, LogSlot> = new Map();
  /** Whether a node has reported something new to the checker since the last poll. */
  #hasNewReport = true;
  #latestUs = 0;

  /** `identify` may give all repetitions of a probe one id, so that they count once. */
  constructor(
    simulator: Simulator,
    status: ClusterStatus,
    checker: Checker,
    identify: (messageId: MessageId) => string,
  ) {
    this.#checker = checker;
    this.#identify = identify;
    this.#simulator = simulator;
    this.#status = status;
  }

  /** The time of the latest progress, rounded up to a call of this method. */
  poll(): number {
    // Copying a room to another shard counts as progress only if deliveries are checked by position. Otherwise the run
    // keeps sending probes after heal, and copying them would look like progress forever.
    const isNew =
      this.#hasNewReport || (this.#checker.checksByPosition && this.#status.lastCopyToNewShardUs > this.#latestUs);
    this.#hasNewReport = false;
    if (isNew) this.#targetSlots = this.#status.newestSlots();
    if (isNew || this.#isAnyCatchingUp()) this.#latestUs = this.#simulator.nowUs;
    return this.#latestUs;
  }

  /**
   * If deliveries are checked by position, a repeated delivery is a violation, so every delivery before the first
   * violation is new.
   */
  delivered(node: NodeId, _room: RoomId, _position: number, message: Message): void {
    if (this.#checker.checksByPosition && !this.#checker.hasViolation) this.#hasNewReport ||= !this.#crashed.has(node);
    else this.#countOnce(`got ${node} ${this.#identify(message.id)}`);
  }

  applied(node: NodeId, room: RoomId, position: number, message: Message): void {
    this.delivered(node, room, position, message);
  }

  restored(node: NodeId, room: RoomId, position: number): void {
    this.#countOnce(`restored ${node} ${room} ${position}`);
  }

  outcome(_node: NodeId, _room: RoomId, messageId: MessageId): void {
    this.#countOnce(`answered ${this.#identify(messageId)}`);
  }

  memberJoined(_node: NodeId, _room: RoomId, _client: NodeId, request: MessageId): void {
    this.#countOnce(`answered ${request}`);
  }

  memberLeft(_node: NodeId, _room: RoomId, _client: NodeId, request: MessageId): void {
    this.#countOnce(`answered ${request}`);
  }

  roomArrived(_node: NodeId, room: RoomId, moveCount: number): void {
    this.#countOnce(`arrived ${room} ${moveCount}`);
  }

  readReturned(_node: NodeId, read: number): void {
    this.#countOnce(`read ${read}`);
  }

  connected(node: NodeId): void {
    this.#countOnce(`connected ${node}`);
  }

  subscribed(node: NodeId, room: RoomId): void {
    this.#countOnce(`subscribed ${node} ${room}`);
  }

  crashed(node: NodeId): void {
    this.#crashed.add(node);
  }

  #countOnce(key: string): void {
    this.#hasNewReport ||= !this.#seen.has(key);
    this.#seen.add(key);
  }

  /** Parts of a snapshot, and entries without messages, lead to no report. Only the disk shows them. */
  #isAnyCatchingUp(): boolean {
    let isAny = false;
    for (const { id, head } of this.#status.logsBehind(this.#targetSlots)) {
      const key = `${id} ${head?.epoch} ${head?.index}`;
      const { sizeBytes } = this.#simulator.node(id).disk;
      if (sizeBytes <= (this.#sizesBytes.get(key) ?? 0)) continue;
      this.#sizesBytes.set(key, sizeBytes);
      isAny = true;
    }
    return isAny;
  }
}
