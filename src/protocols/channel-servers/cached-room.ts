/**
 * A room in the memory of a channel server or a gateway, with its subscribers. Invariant: the log is a prefix of the
 * room's log in the database. So any server can replace any other, and a subscriber's cursor stays valid.
 */
import type { Host, Message, NodeId, RoomId } from '../../contract/index.ts';
import { TrackedCursor } from './cursor.ts';
import { type ChannelPacket, type PositionRange, type RoomCursor, rangeAfter } from './packets.ts';

export class CachedRoom {
  readonly name: RoomId;
  readonly cursor = new TrackedCursor();
  readonly #host: Host<ChannelPacket>;
  /** The messages that have been fanned out. */
  readonly #log: Message[] = [];
  /** The messages that wait for the next fan-out. */
  readonly #batch: Message[] = [];
  /** When each subscriber last renewed its subscription, on the monotonic clock. */
  readonly #renewedUs = new Map<NodeId, number>();
  /** No entry of `renewedUs` is older, so most heartbeats need not look at the subscribers. */
  #oldestRenewalUs = 0;
  #roomCursor: RoomCursor;

  constructor(host: Host<ChannelPacket>, name: RoomId) {
    this.#host = host;
    this.name = name;
    this.#roomCursor = { room: name, cursor: 0 };
  }

  get hasSubscribers(): boolean {
    return this.#renewedUs.size > 0;
  }

  /** The cursor as packets carry it. Heartbeats repeat it, and the simulator hashes each object only once. */
  get roomCursor(): RoomCursor {
    const { position } = this.cursor;
    if (this.#roomCursor.cursor !== position) this.#roomCursor = { room: this.name, cursor: position };
    return this.#roomCursor;
  }

  /** Starts or renews a subscription, and returns the first messages that the subscriber has missed, if any. */
  subscribe(node: NodeId, cursor: number): PositionRange | undefined {
    this.#renewedUs.set(node, this.#host.monotonicUs());
    return cursor < this.#log.length ? this.read(cursor) : undefined;
  }

  read(cursor: number, limit?: number): PositionRange {
    return rangeAfter(this.name, this.#log, cursor, limit);
  }

  expireSubscriptions(maxAgeUs: number): void {
    const nowUs = this.#host.monotonicUs();
    const limitUs = nowUs - maxAgeUs;
    if (this.#oldestRenewalUs >= limitUs) return;
    this.#oldestRenewalUs = nowUs;
    for (const [node, renewedUs] of this.#renewedUs) {
      if (renewedUs < limitUs) this.#renewedUs.delete(node);
      else this.#oldestRenewalUs = Math.min(this.#oldestRenewalUs, renewedUs);
    }
  }

  append(range: PositionRange): void {
    this.#batch.push(...this.cursor.advance(range));
  }

  /** Sends one packet to each subscriber. If the batch does not fit, `head` makes them ask for the rest. */
  fanOut(): void {
    if (this.#batch.length === 0) return;
    const cursor = this.#log.length;
    for (const message of this.#batch.splice(0)) this.#log.push(message);
    const packet: ChannelPacket = { kind: 'messages', ...this.read(cursor) };
    for (const node of this.#renewedUs.keys()) this.#host.send(node, packet);
  }

  messageIds(): string[] {
    return [...this.#log, ...this.#batch].map(({ id }) => id);
  }
}

export function cursorsOf(rooms: readonly CachedRoom[]): readonly RoomCursor[] {
  return rooms.map(({ roomCursor }) => roomCursor);
}
