/**
 * A client's delivery state: one cursor per room and membership. Each message is delivered once and in order, even if
 * pages arrive late, twice or out of order. Pages that arrive early wait, up to a window. A durable client delivers a
 * message when it is on disk.
 */
import type { Message, Observer, RoomId } from '../../../contract/index.ts';
import type { DeliveryRules } from '../state/rules.ts';
import type { Cursor, Page } from '../wire/packets.ts';
import type { ClientStore, StoredState } from './store.ts';

interface RoomCursor {
  readonly room: RoomId;
  /** Identifies the membership. A later join has a higher number. */
  readonly joinNumber: number;
  /** Received without gaps up to here. */
  received: number;
  /** Delivered up to here. Less than `received` while the store is writing. */
  delivered: number;
  /** The cursor last reported to the gateway. */
  reported: number;
  /** The newest position that the client knows of. */
  head: number;
  /** The value of `received` at the last check for missing messages. */
  receivedAtCheck: number;
  /** Requests for missing messages since the last page. */
  requestCount: number;
  /** Pages after a gap. The shared `noPages` if there never were any. */
  earlyPages: Page[];
  /**
   * Whether this process has received a page. A stored cursor alone does not show that the client is still a
   * member.
   */
  hasPage: boolean;
}

export interface ClientRoomsOptions {
  readonly observe: Observer;
  readonly rules: DeliveryRules;
  /** Most messages that a gateway sends beyond the acknowledged cursor. */
  readonly window: number;
  readonly connection: {
    /** `needsRetransmission`: messages after the cursor are missing. */
    acknowledge(cursor: Cursor, needsRetransmission: boolean): void;
  };
}

/**
 * The client stops asking for missing messages after this many unanswered requests, because the room may have been
 * deleted. If the room still exists, the client's next keep-alive triggers retransmission.
 */
const maxRequests = 4;

/** Shared by all cursors, because most never need a list of their own. */
const noPages: Page[] = [];

export class ClientRooms {
  readonly #observe: Observer;
  readonly #rules: DeliveryRules;
  readonly #window: number;
  readonly #connection: ClientRoomsOptions['connection'];
  readonly #rooms = new Map<RoomId, RoomCursor>();
  /** The room of the last page. Usually the next one is for the same room. */
  #latestRoom: RoomCursor | undefined;
  #store: ClientStore | undefined;
  /** Created when the client first leaves a room. */
  #leftRooms: Set<RoomId> | undefined;

  constructor({ observe, rules, window, connection }: ClientRoomsOptions) {
    this.#observe = observe;
    this.#rules = rules;
    this.#window = window;
    this.#connection = connection;
  }

  /**
   * Continues from the stored cursors. Reports skipped messages to the checker again: the previous process may not have
   * done so.
   */
  restore(store: ClientStore | undefined, { cursors, skipped }: StoredState): void {
    this.#store = store;
    for (const { room, joinNumber, position } of cursors) {
      this.#rooms.set(room, newCursor(room, joinNumber, position));
      this.#observe.resumed(room, position);
    }
    for (const { room, from, to } of skipped) this.#observe.truncated(room, from, to);
  }

  cursors(): readonly Cursor[] {
    return [...this.#rooms.values()].map((room) => this.#reportedCursor(room));
  }

  deliveredPositions(): ReadonlyMap<RoomId, number> {
    return new Map(Array.from(this.#rooms, ([room, { delivered }]) => [room, delivered]));
  }

  /** A position that the room has reached. */
  lastKnownPosition(room: RoomId): number {
    return this.#rooms.get(room)?.head ?? 0;
  }

  /** Whether the client receives the room's messages. */
  isFollowing(room: RoomId): boolean {
    return this.#rooms.get(room)?.hasPage === true && !this.#leftRooms?.has(room);
  }

  markLeft(name: RoomId): void {
    this.#leftRooms ??= new Set();
    this.#leftRooms.add(name);
  }

  markJoined(name: RoomId): void {
    this.#leftRooms?.delete(name);
  }

  /**
   * Returns whether more messages are missing. The page's membership began after position `since`, and the room retains
   * the positions `oldest` to `head`.
   */
  takePage(page: Page): boolean {
    const { room: name, joinNumber, since, from, head, oldest } = page;
    let room = this.#latestRoom?.room === name ? this.#latestRoom : this.#rooms.get(name);
    if (room === undefined || room.joinNumber < joinNumber) {
      room = newCursor(name, joinNumber, since, room?.head);
      this.#rooms.set(name, room);
    }
    this.#latestRoom = room;
    room.hasPage = true;
    room.requestCount = 0;
    if (head > room.head) room.head = head;
    if (room.joinNumber !== joinNumber) return false;
    if (oldest > room.received + 1) this.#skip(room, oldest - 1);
    if (from > room.received + 1) this.#keepEarly(room, page);
    else this.#deliver(room, page);
    return room.received < room.head;
  }

  /** Whether messages are missing in any room, and worth a request. */
  get isBehind(): boolean {
    return [...this.#rooms.values()].some((room) => this.#shouldRequest(room));
  }

  /** Requests missing messages in rooms without progress since the last call. */
  requestMissing(): void {
    for (const room of this.#rooms.values()) {
      if (!this.#shouldRequest(room)) continue;
      if (room.receivedAtCheck === room.received) this.#requestFrom(room);
      else room.receivedAtCheck = room.received;
    }
  }

  #shouldRequest({ room, received, head, requestCount }: RoomCursor): boolean {
    return received < head && requestCount < maxRequests && !this.#leftRooms?.has(room);
  }

  #requestFrom(room: RoomCursor): void {
    room.requestCount++;
    room.receivedAtCheck = room.received;
    this.#connection.acknowledge(this.#reportedCursor(room), true);
  }

  /** The room no longer keeps the messages up to `to`. */
  #skip(room: RoomCursor, to: number): void {
    const from = room.received + 1;
    room.received = to;
    const report = () => {
      this.#observe.sometimes('truncated-reader');
      this.#observe.truncated(room.room, from, to);
      room.delivered = to;
    };
    if (this.#store === undefined) report();
    else {
      const { room: name, joinNumber } = room;
      const ends = [from - 1, to].map((position) => ({ room: name, joinNumber, position }));
      this.#store.append(ends, report);
    }
  }

  /** Keeps a page after a gap. The missing pages may only be late, so nothing is requested yet. */
  #keepEarly(room: RoomCursor, page: Page): void {
    room.receivedAtCheck = room.received;
    const isNear = page.from + page.items.length - 1 <= room.received + this.#window;
    if (!isNear || room.earlyPages.some(({ from }) => from === page.from)) return;
    if (room.earlyPages === noPages) room.earlyPages = [page];
    else room.earlyPages.push(page);
  }

  /** Delivers the page, and early pages that follow it. */
  #deliver(room: RoomCursor, page: Page): void {
    for (let next: Page | undefined = page; next !== undefined; next = takeNextPage(room)) {
      const duplicateCount = room.received + 1 - next.from;
      this.#take(room, duplicateCount === 0 ? next.items : next.items.slice(duplicateCount));
    }
  }

  #take(room: RoomCursor, items: readonly Message[]): void {
    if (items.length === 0) return;
    const before = room.received;
    const cursorAfter = this.#rules.cursorAfterPage(before + items.length, room.head);
    room.received = cursorAfter;
    if (this.#store === undefined) this.#report(room, before, items, cursorAfter);
    else {
      const { room: name, joinNumber } = room;
      const kept = items.map(({ bytes }, nth) => ({ room: name, joinNumber, position: before + nth + 1, bytes }));
      this.#store.append(kept, () => this.#report(room, before, items, cursorAfter));
    }
  }

  /** Reports deliveries to the checker. The first has position `before + 1`. */
  #report(room: RoomCursor, before: number, items: readonly Message[], cursorAfter: number): void {
    // Iterators over frozen arrays are slow.
    for (let nth = 0; nth < items.length; nth++)
      this.#observe.delivered(room.room, before + nth + 1, items[nth] as Message);
    room.delivered = cursorAfter;
    if (room.delivered - room.reported >= this.#window / 2)
      this.#connection.acknowledge(this.#reportedCursor(room), false);
  }

  #reportedCursor(room: RoomCursor): Cursor {
    room.reported = room.delivered;
    let newest = room.delivered;
    for (const { from, items } of room.earlyPages) newest = Math.max(newest, from + items.length - 1);
    const position = this.#rules.resumeCursor(room.delivered, newest);
    return { room: room.room, joinNumber: room.joinNumber, position };
  }
}

/** Removes and returns an early page that continues without a gap. */
function takeNextPage({ earlyPages, received }: RoomCursor): Page | undefined {
  if (earlyPages.length === 0) return undefined;
  const nth = earlyPages.findIndex(({ from }) => from <= received + 1);
  return nth < 0 ? undefined : earlyPages.splice(nth, 1)[0];
}

function newCursor(room: RoomId, joinNumber: number, cursor: number, head = 0): RoomCursor {
  return {
    room,
    joinNumber,
    received: cursor,
    delivered: cursor,
    reported: cursor,
    head,
    receivedAtCheck: -1,
    requestCount: 0,
    earlyPages: noPages,
    hasPage: false,
  };
}
