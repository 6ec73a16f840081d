/**
 * A gateway has this view of each shard: its leader, and the newest effects. The gateway subscribes at the leader
 * periodically; if the leader is silent, at all replicas. When a client connects, the gateway looks up the rooms that
 * it is a member of, and from then on follows the effects. Lookup and effects both carry a log index, so a client that
 * has left never sees later messages.
 */

import { defined } from '../../../base/assert.ts';
import type { Host, NodeId, RoomId } from '../../../contract/index.ts';
import type { Effect } from '../state/entry.ts';
import { RecentEffects } from '../state/recent-effects.ts';
import { type Settings, shardOf } from '../state/settings.ts';
import type { ClientProcess, PacketOf, RaftChatPacket } from '../wire/packets.ts';

/** The leader is considered silent after this many unanswered subscriptions. */
const maxUnanswered = 1;
/** While effects arrive, the gateway renews its subscription only after this many heartbeats (calls of `#tick`). */
const subscribeHeartbeats = 4;
/** Clients that connect within this time are looked up together. */
const lookupDelayUs = 2_000;

export interface ShardOptions {
  readonly settings: Settings;
  readonly shard: number;
  readonly replicas: readonly NodeId[];
}

export class GatewayShard {
  readonly #host: Host<RaftChatPacket>;
  readonly #options: ShardOptions;
  /** Its `through` is the log index up to which the effects are known. */
  readonly #recentEffects: RecentEffects;
  #isSubscribed = false;
  /** Clients whose memberships are not known yet. */
  readonly #pendingLookups = new Map<NodeId, ClientProcess>();
  #leader: NodeId;
  /** Packets sent to the leader since it was last heard. */
  readonly #unanswered: RaftChatPacket[] = [];
  #term = 0;
  /** Periodic subscriptions since the leader was last heard. Starts at the limit, because the leader is unknown. */
  #unansweredCount = maxUnanswered;
  /** Whether effects have arrived since the last heartbeat. */
  #hadEffects = false;
  /** Heartbeats since the last periodic subscription. */
  #heartbeats = 0;
  /** Whether it has subscribed without waiting for the next heartbeat. It does so at most once per heartbeat. */
  #hasSubscribedEarly = false;
  #isLookupScheduled = false;

  constructor(host: Host<RaftChatPacket>, options: ShardOptions) {
    const { settings, replicas } = options;
    this.#host = host;
    this.#options = options;
    const { cache: maxEffects } = settings;
    this.#recentEffects = new RecentEffects(maxEffects, 0);
    // The first replica leads a new shard; afterwards any guess is as good.
    this.#leader = defined(replicas[0], 'the first replica');
    this.#tick();
  }

  state() {
    const leader = `r${this.#options.replicas.indexOf(this.#leader) + 1}`;
    return { leader, term: this.#term, index: this.#recentEffects.through };
  }

  /** Sends to the leader. If the next effects come from a new leader, the packet is resent to that leader. */
  send(packet: RaftChatPacket): void {
    const { cache: maxKept } = this.#options.settings;
    if (this.#unanswered.length < maxKept) this.#unanswered.push(packet);
    this.#host.send(this.#leader, packet);
  }

  learnLeader(from: NodeId, leader: NodeId): void {
    if (from !== this.#leader || leader === from || !this.#options.replicas.includes(leader)) return;
    this.#leader = leader;
    this.#subscribeEarly();
  }

  /**
   * The packet has the effects of the log indexes above `after`, up to `through`. Returns the new effects, or undefined
   * after a reset: the gateway is new or too far behind, skips to `through`, and has to look up the memberships of all
   * clients again.
   */
  addEffects(
    from: NodeId,
    { term, isReset, after, through, effects }: PacketOf<'effects'>,
  ): readonly Effect[] | undefined {
    if (term >= this.#term) {
      const unanswered = this.#unanswered.splice(0);
      const isNew = from !== this.#leader || term > this.#term;
      this.#term = term;
      this.#leader = from;
      this.#unansweredCount = 0;
      this.#hadEffects ||= effects.length > 0;
      if (isNew) for (const packet of unanswered) this.#host.send(from, packet);
    }
    const known = this.#recentEffects.through;
    if (this.#isSubscribed && through <= known) return [];
    if (isReset) {
      if (this.#isSubscribed) this.#host.observe.sometimes('effects-restarted');
      this.#isSubscribed = true;
      this.#recentEffects.resetTo(through);
      return undefined;
    }
    if (!this.#isSubscribed || after > known) {
      this.#subscribeEarly();
      return [];
    }
    const newEffects = effects.filter(({ index }) => index > known);
    this.#recentEffects.add(through, newEffects);
    // A full packet: the leader may have more effects.
    const { append: maxPerPacket } = this.#options.settings;
    if (effects.length === maxPerPacket) this.#subscribe();
    return newEffects;
  }

  lookUpRoomsOfClient({ client, nonce }: ClientProcess): void {
    this.#pendingLookups.set(client, { client, nonce });
    if (this.#isLookupScheduled) return;
    this.#isLookupScheduled = true;
    this.#host.setTimer(`memberships s${this.#options.shard}`, lookupDelayUs, () => this.#sendLookups());
  }

  /**
   * Returns the effects since the lookup's log index. Undefined if they are not known, or if a room has moved to this
   * shard since, because the lookup does not show its members. Then the clients are looked up again.
   */
  onMemberships({ index, clients }: PacketOf<'membershipsResponse'>): readonly Effect[] | undefined {
    const known = index > this.#recentEffects.through ? undefined : this.#recentEffects.effectsAfter(index);
    const since = known?.some(({ change }) => change.kind === 'movedIn') === true ? undefined : known;
    for (const lookup of clients) {
      if (this.#pendingLookups.get(lookup.client)?.nonce !== lookup.nonce) continue;
      if (since === undefined) this.lookUpRoomsOfClient(lookup);
      else this.#pendingLookups.delete(lookup.client);
    }
    return since;
  }

  #tick(): void {
    const { settings, replicas, shard } = this.#options;
    const isSilent = this.#unansweredCount >= maxUnanswered;
    this.#hasSubscribedEarly = false;
    if (!this.#hadEffects || ++this.#heartbeats >= subscribeHeartbeats) {
      this.#unansweredCount++;
      this.#heartbeats = 0;
      // If the leader is silent, asks all replicas: the new leader will answer.
      for (const replica of isSilent ? replicas : [this.#leader]) this.#subscribe(replica);
    }
    this.#hadEffects = false;
    this.#sendLookups();
    const waitUs = isSilent ? Math.ceil(settings.heartbeatUs / 4) : settings.heartbeatUs;
    this.#host.setTimer(`subscribe s${shard}`, waitUs, () => this.#tick());
  }

  #subscribeEarly(): void {
    if (this.#hasSubscribedEarly) return;
    this.#hasSubscribedEarly = true;
    this.#subscribe();
  }

  #subscribe(replica = this.#leader): void {
    this.#host.send(replica, {
      kind: 'subscribe',
      after: this.#isSubscribed ? this.#recentEffects.through : undefined,
    });
  }

  #sendLookups(): void {
    this.#isLookupScheduled = false;
    if (this.#pendingLookups.size > 0)
      this.#host.send(this.#leader, { kind: 'memberships', clients: [...this.#pendingLookups.values()] });
  }
}

interface Route {
  readonly shard: GatewayShard;
  /** How often the room has moved between shards. */
  readonly epoch: number;
}

/**
 * Maps rooms to shards. A room starts on the shard given by a hash of its name. After moves, the route with the
 * highest `epoch` counts, whichever shard announces it.
 */
export class RoutingTable {
  readonly #shards: readonly GatewayShard[];
  readonly #routes = new Map<RoomId, Route>();

  constructor(shards: readonly GatewayShard[]) {
    this.#shards = shards;
  }

  /** The room's current shard, as far as known. */
  to(room: RoomId): GatewayShard {
    return this.#routeOf(room).shard;
  }

  epochOf(room: RoomId): number {
    return this.#routeOf(room).epoch;
  }

  /** Returns whether the route is newer than the known one. */
  update(room: RoomId, shard: GatewayShard, epoch: number): boolean {
    if (epoch <= this.epochOf(room)) return false;
    this.#routes.set(room, { shard, epoch });
    return true;
  }

  #routeOf(room: RoomId): Route {
    return this.#routes.getOrInsertComputed(room, () => {
      const shard = defined(this.#shards[shardOf(room, this.#shards.length) - 1], 'the shard of the room');
      return { shard, epoch: 0 };
    });
  }
}
