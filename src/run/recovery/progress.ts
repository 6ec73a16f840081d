/**
 * Tracks the time of the last progress in a recovery: a new delivery, an answer, or a replica that catches up. A slow
 * system is not stuck while it makes progress. Repetitions do not count, so a livelock is stuck.
 */
import type { LogSlot, Message, MessageId, NodeId, Property, RoomId } from '../../contract/index.ts';
import type { RecoveryContext } from './context.ts';
import type { Probes } from './probes.ts';

export class ProgressWatch implements Property {
  /**
   * The current probe messages, while some members have yet to send or receive one. Delivering a repeated probe then
   * counts as progress only if it reduces the number of those members.
   */
  probes: Pick<Probes, 'isRetry' | 'waitingCount'> | undefined;
  readonly #context: Pick<RecoveryContext, 'simulator' | 'checker' | 'replicas'>;
  readonly #seen = new Set<string>();
  /** The largest disk size seen so far, keyed by the replica and the last slot of its log. */
  readonly #sizesBytes = new Map<string, number>();
  /**
   * For each shard, the log position that lagging replicas must reach: the end of the longest log when real progress
   * was last seen. Log growth beyond this position is not progress, because a log may grow forever in a livelock.
   */
  #targetSlots: ReadonlyMap<number, LogSlot> = new Map();
  /** Whether a node has reported a new event, such as an acknowledgement or a reconnect, since the last poll. */
  #hasNewReport = true;
  #deliveries = { workload: 0, probes: 0 };
  #fewestWaiting = Number.POSITIVE_INFINITY;
  #latestUs = 0;

  constructor(context: Pick<RecoveryContext, 'simulator' | 'checker' | 'replicas'>) {
    this.#context = context;
  }

  reset(): void {
    this.#seen.clear();
    this.#sizesBytes.clear();
    this.#hasNewReport = true;
    this.#fewestWaiting = Number.POSITIVE_INFINITY;
  }

  /** Checks for progress, and returns the virtual time of the most recent check that found any. */
  poll(): number {
    const { simulator, checker, replicas } = this.#context;
    const hasDelivered = this.#pollDeliveries();
    const isNew = this.#hasNewReport || hasDelivered || (checker.cluster?.progressedUs ?? 0) > this.#latestUs;
    this.#hasNewReport = false;
    if (isNew && replicas !== undefined) this.#targetSlots = replicas.newestSlots();
    if (isNew || this.#isAnyCatchingUp()) this.#latestUs = simulator.nowUs;
    return this.#latestUs;
  }

  applied(node: NodeId, _room: RoomId, _position: number, { id }: Message): void {
    if (!this.probes?.isRetry(id)) this.#countOnce(`applied ${node} ${id}`);
  }

  restored(node: NodeId, room: RoomId, position: number): void {
    this.#countOnce(`restored ${node} ${room} ${position}`);
  }

  outcome(_node: NodeId, _room: RoomId, messageId: MessageId): void {
    if (!this.probes?.isRetry(messageId)) this.#countOnce(`answered ${messageId}`);
  }

  memberJoined(_node: NodeId, _room: RoomId, _client: NodeId, request: MessageId): void {
    this.#countOnce(`answered ${request}`);
  }

  memberLeft(_node: NodeId, _room: RoomId, _client: NodeId, request: MessageId): void {
    this.#countOnce(`answered ${request}`);
  }

  /** A fresh client repeats its read while the answer is incomplete, so it reports its own progress. */
  readReturned(node: NodeId, read: number): void {
    if (!this.#context.simulator.standbyNodes.some(({ id }) => id === node)) this.#countOnce(`read ${read}`);
  }

  connected(node: NodeId): void {
    this.#countOnce(`connected ${node}`);
  }

  subscribed(node: NodeId, room: RoomId): void {
    this.#countOnce(`subscribed ${node} ${room}`);
  }

  #countOnce(key: string): void {
    this.#hasNewReport ||= !this.#seen.has(key);
    this.#seen.add(key);
  }

  #pollDeliveries(): boolean {
    const before = this.#deliveries;
    const now = { ...this.#context.checker.messages.progress };
    const waiting = this.probes?.waitingCount;
    const hasProbed = waiting === undefined ? now.probes > before.probes : waiting < this.#fewestWaiting;
    this.#deliveries = now;
    this.#fewestWaiting = Math.min(this.#fewestWaiting, waiting ?? Number.POSITIVE_INFINITY);
    return hasProbed || now.workload > before.workload;
  }

  /**
   * Detects catching up by disk growth, because replicas report neither snapshot chunks nor log entries without
   * messages.
   */
  #isAnyCatchingUp(): boolean {
    const { simulator, replicas } = this.#context;
    let isAny = false;
    for (const { id, head } of replicas?.logsBehind(this.#targetSlots) ?? []) {
      const key = `${id} ${head?.epoch} ${head?.index}`;
      const { sizeBytes } = simulator.node(id).disk;
      if (sizeBytes <= (this.#sizesBytes.get(key) ?? 0)) continue;
      this.#sizesBytes.set(key, sizeBytes);
      isAny = true;
    }
    return isAny;
  }
}
