/**
 * A client's unanswered requests to one room. They are numbered within a session of the room, and repeated, through any
 * gateway, until they are known to be committed. If the session has expired, the client asks which of its requests were
 * applied, and sends the others in a new session. An outcome stays unknown only if the room no longer keeps the
 * messages of that time. Acknowledgements carry a digest of the requests, because another process may have used the same
 * numbers.
 */
import { messageIdOf } from '../../../contract/bytes/index.ts';
import type { Host, Outcome, RoomId } from '../../../contract/index.ts';
import type { ClientRequest } from '../state/entry.ts';
import { nextDigest } from '../state/room.ts';
import type { DeliveryRules } from '../state/rules.ts';
import type { PacketOf, RaftChatPacket, SessionProgress } from '../wire/packets.ts';

export interface OutboxOptions {
  readonly host: Host<RaftChatPacket>;
  readonly rules: DeliveryRules;
  readonly nonce: number;
  readonly room: RoomId;
  readonly maxPerPacket: number;
  readonly send: (packet: RaftChatPacket) => void;
  readonly onOutcome: (request: ClientRequest, outcome: Outcome, reason?: string) => void;
}

interface PendingRequest {
  readonly request: ClientRequest;
  /** A position that the room had reached before the request. The request's message gets a higher one. */
  readonly floor: number;
}

export class Outbox {
  isRoomDeleted = false;
  /** The newest position of the room that the client knew at its last request. */
  positionAtLastRequest = 0;
  readonly #options: OutboxOptions;
  /** Numbered from `#first`, oldest first. */
  readonly #pending: PendingRequest[] = [];
  #first = 1;
  /** Digest of all requests of the session before `#first`. */
  #digest = 0;
  #highestSent = 0;
  /** 0 if there is none yet. */
  #session = 0;
  /** The last session that ended. Late reports about it are ignored. */
  #previousSession = 0;
  /** All messages of the session have positions above `#floor`. */
  #floor = 0;
  /** Whether the session may have expired. The client finds out before it sends anything else. */
  #isSessionUncertain = false;
  #isBusy = false;

  constructor(options: OutboxOptions) {
    this.#options = options;
  }

  get length(): number {
    return this.#pending.length;
  }

  get pendingIds(): readonly string[] {
    return this.#pending.map(({ request }) =>
      request.kind === 'message' ? messageIdOf(request.bytes) : request.request,
    );
  }

  /** Whether the leader last rejected requests because it is overloaded. */
  get isBusy(): boolean {
    return this.#isBusy;
  }

  onBusy(): void {
    this.#isBusy = true;
  }

  /** Replaces the session if it may have expired. Without unanswered requests, a new one costs little. */
  renewSession(): void {
    if (this.#session === 0 || !this.#options.rules.mayReplaceSession(this.#pending.length)) return;
    this.#endSession(this.#options.rules.sessionAfter(this.#session));
  }

  /** `floor`: a position that the room has reached. */
  add(request: ClientRequest, floor: number): void {
    this.#pending.push({ request, floor });
    this.positionAtLastRequest = floor;
    if (this.#session === 0 ? this.#pending.length === 1 : this.#canSendMore) this.send();
  }

  /** Sends all unanswered requests in one packet, so that the order of packets does not matter. */
  send(): void {
    const [oldest] = this.#pending;
    if (oldest === undefined) return;
    const { host, nonce, room, send } = this.#options;
    const sender = { client: host.id, nonce, room };
    const session = this.#session;
    if (this.#isSessionUncertain)
      send({ kind: 'sessionStatus', ...sender, session, floor: Math.max(oldest.floor, this.#floor) });
    else if (session === 0) send({ kind: 'openSession', ...sender, previousSession: this.#previousSession });
    else {
      const requests = this.#nextBatch().map(({ request }) => request);
      this.#highestSent = Math.max(this.#highestSent, this.#first + requests.length - 1);
      send({
        kind: 'submit',
        client: host.id,
        nonce,
        room,
        session,
        first: this.#first,
        digest: this.#digest,
        requests,
      });
    }
  }

  /** Requests of the session are committed up to `through`. */
  onProgress(progress: SessionProgress): void {
    const { session, floor, through } = progress;
    if (session <= this.#previousSession) return;
    if (this.#session === 0) {
      this.#session = session;
      this.#floor = floor;
    } else if (session !== this.#session) {
      // A newer session only exists if this one has expired.
      this.checkSession(this.#session);
      return;
    } else if (through < this.#first) return;
    if (!this.#acknowledgeThrough(progress)) this.#endSession();
    if (this.#canSendMore) this.send();
  }

  /**
   * Settles the requests up to `through`. Returns false if the digest shows that other requests were applied
   * under these numbers: then none of the client's own were, and none will be.
   */
  #acknowledgeThrough({ through, digest }: Pick<SessionProgress, 'through' | 'digest'>): boolean {
    const count = through + 1 - this.#first;
    if (count <= 0) return true;
    const requests = this.#pending.slice(0, count).map(({ request }) => request);
    const own = requests.reduce(nextDigest, this.#digest);
    const isOwn = this.#options.rules.isSameDigest(digest, own);
    if (isOwn) this.#settle(count, 'acknowledged');
    else this.#settle(this.#messagesInFlight, 'rejected', 'another request has its number');
    this.#digest = own;
    return isOwn;
  }

  /** The room does not exist, so no session can be opened. Joins wait until it is created. */
  onRoomNotFound(): void {
    if (this.#session !== 0) return;
    for (const pending of this.#pending.splice(0)) {
      if (pending.request.kind !== 'message') this.#pending.push(pending);
      // The message was never sent, so it cannot be committed later.
      else this.#options.onOutcome(pending.request, 'rejected', 'there is no such room');
    }
  }

  /** A leader does not know the session. */
  checkSession(session: number): void {
    if (session !== this.#session || this.#isSessionUncertain || this.#pending.length === 0) return;
    this.#isSessionUncertain = true;
    this.send();
  }

  /**
   * Learns the state of the session from a linearizable read. `isExact`: no request after `through` was applied.
   * `isComplete` is weaker: no message after `through` was applied, but a join or leave may have been.
   */
  onSessionStatus(packet: PacketOf<'sessionStatusResponse'>): void {
    const { session, isOpen, isExact, isComplete, through, joinRequest } = packet;
    if (!this.#isSessionUncertain || session !== this.#session) return;
    this.#isSessionUncertain = false;
    if (!isOpen) {
      const { observe } = this.#options.host;
      observe.sometimes('session-expired');
      if (through >= this.#first) observe.sometimes('found-applied');
      else if (this.#inFlight > 0) observe.sometimes('found-not-applied');
      this.#acknowledgeThrough(packet);
      // The room no longer keeps the messages that would show what was applied. If it keeps one of the session
      // (`through > 0`), it also keeps all later ones.
      if (!isComplete && through === 0) this.#settle(this.#messagesInFlight, 'unknown');
      if (!isExact) this.#settleMembership(joinRequest);
      this.#endSession();
    }
    this.send();
  }

  /** The room is deleted. Requests that were not applied by then never will be. */
  onRoomDeleted({ session, through, digest }: Pick<PacketOf<'roomDeleted'>, 'session' | 'through' | 'digest'>): void {
    if (session !== this.#session) return;
    if (through !== undefined) this.#acknowledgeThrough({ through, digest });
    else if (session > 0) this.#settle(this.#inFlight, 'unknown');
    this.#settle(this.#pending.length, 'rejected');
    this.isRoomDeleted = true;
  }

  /** `next`: the session that follows; 0 to open a new one. */
  #endSession(next = 0): void {
    if (next === 0) this.#previousSession = this.#session;
    this.#session = next;
    this.#isSessionUncertain = false;
    this.#first = 1;
    this.#digest = 0;
    this.#highestSent = 0;
  }

  /** How many requests were sent and are unanswered. */
  get #inFlight(): number {
    return this.#highestSent + 1 - this.#first;
  }

  /** Like `#inFlight`, without a join or leave at the end. */
  get #messagesInFlight(): number {
    const last = this.#pending[this.#inFlight - 1];
    return last === undefined || last.request.kind === 'message' ? this.#inFlight : this.#inFlight - 1;
  }

  /** Whether the next packet would include a request that was never sent. */
  get #canSendMore(): boolean {
    return this.#nextBatch().length > this.#inFlight;
  }

  /**
   * The requests for one packet. A join or leave ends the packet: if the session expires, only the current membership
   * shows whether it was applied.
   */
  #nextBatch(): readonly PendingRequest[] {
    const batch = this.#pending.slice(0, this.#options.maxPerPacket);
    const membership = batch.findIndex(({ request }) => request.kind !== 'message');
    return membership < 0 ? batch : batch.slice(0, membership + 1);
  }

  /**
   * Settles a single pending join or leave by the client's current membership. A client that is no member need
   * not leave. `joinId` is the id of the join request that made it a member.
   */
  #settleMembership(joinId: string | undefined): void {
    const [next] = this.#pending;
    if (this.#inFlight !== 1 || next === undefined || next.request.kind === 'message') return;
    const isApplied = next.request.kind === 'join' ? joinId === next.request.request : joinId === undefined;
    if (isApplied) this.#settle(1, 'acknowledged');
  }

  #settle(count: number, outcome: Outcome, reason?: string): void {
    if (count > 0) this.#isBusy = false;
    const settled = this.#pending.splice(0, count);
    this.#first += settled.length;
    for (const { request } of settled) this.#options.onOutcome(request, outcome, reason);
  }
}
