/** Gateways that follow a shard. The leader sends them the effects of committed entries, in log order. */
import type { NodeId } from '../../../contract/index.ts';
import type { PacketOf } from '../wire/packets.ts';
import type { ReplicaState } from './replica-state.ts';

/** A gateway that was silent for this many heartbeats is dropped. */
const maxSilentHeartbeats = 10;

interface Subscription {
  /** Effects of entries up to here were sent; undefined before the first packet. */
  sent: number | undefined;
  heardUs: number;
}

export class Subscriptions {
  readonly #replica: ReplicaState;
  readonly #subscriptions = new Map<NodeId, Subscription>();
  /** The last packet. Most gateways get the same one. */
  #last: PacketOf<'effects'> | undefined;

  constructor(replica: ReplicaState) {
    this.#replica = replica;
  }

  /** The gateway has all effects up to the entry at `after`; undefined if it has none. Sends what follows. */
  subscribe(gateway: NodeId, after: number | undefined): void {
    const subscription = { sent: after, heardUs: this.#replica.host.monotonicUs() };
    this.#subscriptions.set(gateway, subscription);
    this.#send(gateway, subscription);
  }

  publish(): void {
    const { host, options } = this.#replica;
    for (const [gateway, subscription] of this.#subscriptions) {
      const isGone = host.monotonicUs() - subscription.heardUs > maxSilentHeartbeats * options.settings.heartbeatUs;
      if (isGone) this.#subscriptions.delete(gateway);
      else if (subscription.sent === undefined || subscription.sent < this.#replica.commitIndex)
        this.#send(gateway, subscription);
    }
  }

  #send(gateway: NodeId, subscription: Subscription): void {
    const { hardState, host, options, recentEffects } = this.#replica;
    const { sent: after } = subscription;
    const { append: maxPerPacket } = options.settings;
    const effects = after === undefined ? undefined : recentEffects.effectsAfter(after, maxPerPacket);
    if (after === undefined || effects === undefined) {
      // A reset: the gateway is new or too far behind, and starts over at the newest entry.
      subscription.sent = recentEffects.through;
      const reset = { after: recentEffects.through, through: recentEffects.through, effects: [] };
      host.send(gateway, { kind: 'effects', term: hardState.term, isReset: true, ...reset });
      return;
    }
    // A full packet may not hold all new effects.
    const lastOfFullPacket = effects[maxPerPacket - 1];
    const through = lastOfFullPacket?.index ?? Math.max(after, recentEffects.through);
    subscription.sent = through;
    if (this.#last?.after !== after || this.#last.through !== through) {
      this.#last = { kind: 'effects', term: hardState.term, isReset: false, after, through, effects };
    }
    host.send(gateway, this.#last);
  }
}
