/**
 * One room's state: message positions, members and client sessions. Messages themselves stay in the Raft log; a room
 * only knows their log indexes. A session numbers the requests of one client process, so that duplicates are recognised
 * (Raft, section 8; Ongaro's thesis, section 6.3).
 */

import { ByteWriter, continueCrc32c } from '../../../contract/bytes/index.ts';
import type { NodeId } from '../../../contract/index.ts';
import { type ClientRequest, type Member, requestFormat } from './entry.ts';

/** The membership of a client that is in the room from the start. */
export const initialMember: Member = { joinNumber: 0, since: 0, request: '' };

export interface RoomOptions {
  /** The room keeps at least this many messages; `Infinity` for all. */
  readonly retention: number;
  /** A session expires after this many uses of other sessions. Opening a session and applying a request are uses. */
  readonly sessionExpiryRequests: number;
}

/** The stored state of a room. All fields are omitted for a new room. */
export interface RoomContents {
  readonly epoch?: number;
  readonly targetShard?: number | undefined;
  readonly joinCount?: number;
  readonly members?: Iterable<readonly [NodeId, Member]>;
  readonly sessions?: Sessions;
  readonly oldest?: number;
  readonly messageIndexes?: readonly number[];
}

export class Room {
  /** How often the room has moved between shards. */
  readonly epoch: number;
  /** The shard that the room is moving to. While set, the room accepts nothing here. */
  targetShard: number | undefined;
  /** How many joins the room has had. Each join gets the next count as its `joinNumber`. */
  joinCount: number;
  readonly members: Map<NodeId, Member>;
  readonly sessions: Sessions;
  readonly #retention: number;
  /** Log indexes of the messages at positions `#oldest`, `#oldest + 1`, … */
  #messageIndexes: number[];
  #oldest: number;

  constructor(options: RoomOptions, contents: RoomContents = {}) {
    this.#retention = options.retention;
    this.epoch = contents.epoch ?? 0;
    this.targetShard = contents.targetShard;
    this.joinCount = contents.joinCount ?? 0;
    this.members = new Map(contents.members);
    this.sessions = contents.sessions ?? new Sessions(options.sessionExpiryRequests);
    this.#messageIndexes = [...(contents.messageIndexes ?? [])];
    this.#oldest = contents.oldest ?? 1;
  }

  /** Position of the newest message; 0 if there was none. */
  get head(): number {
    return this.#oldest + this.#messageIndexes.length - 1;
  }

  /** Position of the oldest message that is kept; `head + 1` if none is. */
  get oldest(): number {
    return this.#oldest;
  }

  /** Log indexes of all kept messages, in order. */
  get messageIndexes(): readonly number[] {
    return this.#messageIndexes;
  }

  /** Log indexes of the kept messages from position `from` on, at most `limit`. */
  messageIndexesFrom(from: number, limit: number): readonly number[] {
    const begin = Math.max(0, from - this.#oldest);
    return this.#messageIndexes.slice(begin, begin + Math.max(0, limit));
  }

  /** Adds the message at this log index. Returns its position. */
  add(index: number): number {
    this.#messageIndexes.push(index);
    // Drops many at once, because each removal copies the rest.
    const excess = this.#messageIndexes.length - this.#retention;
    if (excess > this.#retention) {
      this.#messageIndexes = this.#messageIndexes.slice(excess);
      this.#oldest += excess;
    }
    return this.head;
  }
}

/** The last applied request of a session. */
export interface LastRequest {
  /** Number of the newest applied request; 0 before the first. */
  last: number;
  /** Digest of all requests up to `last`. */
  digest: number;
}

export interface ClientSession extends LastRequest {
  readonly client: NodeId;
  /** Tells this process of the client from its earlier and later ones. */
  readonly nonce: number;
  /** Counts the sessions of the room, from 1. Never reused. */
  readonly number: number;
  /** The room's newest position when the session was opened. The session's messages have higher positions. */
  readonly floor: number;
  /** The value of `uses` when this session was last used. */
  lastUse: number;
}

/** The room remembers up to `expiredSessionsFactor * sessionExpiryRequests` expired sessions. */
const expiredSessionsFactor = 4;

export class Sessions {
  readonly #expiryUses: number;
  #opened: number;
  #uses: number;
  /** Keyed by client and nonce, least recently used first. */
  readonly #sessions = new Map<number, ClientSession>();
  /** Keyed by session number, oldest first. */
  readonly #expiredSessions: Map<number, LastRequest>;

  /** `sessions` is ordered from least to most recently used. */
  constructor(
    expiryUses: number,
    {
      opened = 0,
      uses = 0,
      sessions = [] as readonly ClientSession[],
      expired = [] as readonly (readonly [number, LastRequest])[],
    } = {},
  ) {
    this.#expiredSessions = new Map(expired);
    this.#expiryUses = expiryUses;
    this.#opened = opened;
    this.#uses = uses;
    for (const session of sessions) this.#sessions.set(sessionKey(session), session);
  }

  /** How many sessions were ever opened. */
  get opened(): number {
    return this.#opened;
  }

  /** How often any session was used. */
  get uses(): number {
    return this.#uses;
  }

  /** Expired sessions by number, oldest first. */
  get expiredSessions(): readonly (readonly [number, LastRequest])[] {
    return [...this.#expiredSessions];
  }

  /** The last applied request of an open or expired session; undefined if the room no longer remembers it. */
  lastRequestOf(client: NodeId, nonce: number, number: number): Readonly<LastRequest> | undefined {
    const session = this.find(client, nonce);
    return session?.number === number ? session : this.#expiredSessions.get(number);
  }

  [Symbol.iterator](): Iterator<ClientSession> {
    return this.#sessions.values();
  }

  find(client: NodeId, nonce: number): ClientSession | undefined {
    return this.#sessions.get(sessionKey({ client, nonce }));
  }

  /**
   * Returns the process's session if its number is above `previousSession`, the last one that the process gave up;
   * otherwise opens one. `floor` is the position of the room's newest message.
   */
  open(
    { client, nonce }: Pick<ClientSession, 'client' | 'nonce'>,
    previousSession: number,
    floor: number,
  ): ClientSession {
    const known = this.find(client, nonce);
    const isKnown = known !== undefined && known.number > previousSession;
    if (known !== undefined && !isKnown) this.#expire(known);
    const session = isKnown ? known : { client, nonce, floor, number: ++this.#opened, last: 0, digest: 0, lastUse: 0 };
    this.touch(session);
    return session;
  }

  touch(session: ClientSession): void {
    session.lastUse = ++this.#uses;
    const key = sessionKey(session);
    this.#sessions.delete(key);
    this.#sessions.set(key, session);
    for (const idle of this.#sessions.values()) {
      if (idle.lastUse > this.#uses - this.#expiryUses) break;
      this.#expire(idle);
    }
  }

  #expire(session: ClientSession): void {
    this.#sessions.delete(sessionKey(session));
    this.#expiredSessions.set(session.number, { last: session.last, digest: session.digest });
    for (const number of this.#expiredSessions.keys()) {
      if (this.#expiredSessions.size <= expiredSessionsFactor * this.#expiryUses) break;
      this.#expiredSessions.delete(number);
    }
  }
}

/** Nonces are below 2^31, and there are fewer than 2^22 clients. */
function sessionKey({ client, nonce }: Pick<ClientSession, 'client' | 'nonce'>): number {
  return client * 0x8000_0000 + nonce;
}

/**
 * Extends the digest of a session's requests by one more. A repeated request has the same digest; another request under
 * the same number has a different one. The digest detects numbering bugs, not forgery. It is below 2^31, so that
 * JavaScript engines store it unboxed.
 */
export function nextDigest(before: number, request: ClientRequest): number {
  if (request.kind === 'message') return continueCrc32c(before, request.bytes) >>> 1;
  const writer = new ByteWriter();
  requestFormat.write(writer, request);
  return continueCrc32c(before, writer.view) >>> 1;
}

/** The digest before the first request, then the digest after each one. */
export function runningDigests(before: number, requests: readonly ClientRequest[]): readonly number[] {
  const digests = [before];
  let digest = before;
  for (const request of requests) {
    digest = nextDigest(digest, request);
    digests.push(digest);
  }
  return digests;
}
