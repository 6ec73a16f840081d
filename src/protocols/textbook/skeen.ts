/**
 * Skeen's algorithm: total order without a leader. Each peer proposes a timestamp for a message, and the sender makes
 * the largest one final. A peer delivers a message once no other message can end with a smaller timestamp. The sender
 * waits for all peers, so one crash blocks it. Two messages of one sender may swap their order.
 *
 * Source: Birman and Joseph, "Reliable Communication in the Presence of Failures" (1987), ABCAST; Défago, Schiper and
 * Urbán, "Total Order Broadcast and Multicast Algorithms: Taxonomy and Survey" (2004), section 4.5.
 * Cost with n peers: 3 (n - 1) packets, and three message delays.
 */
import { defineProtocol, type Message, type MessageId, type NodeId } from '../../contract/index.ts';

type Packet =
  | { readonly kind: 'data'; readonly message: Message }
  | { readonly kind: 'propose' | 'final'; readonly id: MessageId; readonly timestamp: number };

/** Invariant: the final timestamp is at least the proposed one. */
interface Pending {
  readonly message: Message;
  timestamp: number;
  isFinal: boolean;
}

/** The ids break ties in the same way at each peer. */
function byTimestamp(one: Pending, other: Pending): number {
  return one.timestamp - other.timestamp || (one.message.id < other.message.id ? -1 : 1);
}

export default defineProtocol<Packet>({
  name: 'skeen',
  summary: "Skeen's algorithm: the peers agree on a timestamp for each message, and deliver in that order.",
  model: { links: 'reliable', failures: 'none' },
  guarantees: { order: ['total', 'real-time'], persisted: false },

  peer(host) {
    const pending = new Map<MessageId, Pending>();
    /** For this peer's own messages, the timestamp that each peer has proposed. */
    const proposals = new Map<MessageId, Map<NodeId, number>>();
    let clock = 0;

    function onData(sender: NodeId, message: Message): void {
      clock++;
      pending.set(message.id, { message, timestamp: clock, isFinal: false });
      host.send(sender, { kind: 'propose', id: message.id, timestamp: clock });
    }

    function onPropose(from: NodeId, id: MessageId, proposed: number): void {
      const byPeer = proposals.get(id)?.set(from, proposed);
      if (byPeer?.size !== host.peers.length) return;
      proposals.delete(id);
      const timestamp = Math.max(...byPeer.values());
      for (const peer of host.peers) host.send(peer, { kind: 'final', id, timestamp });
    }

    function onFinal(id: MessageId, timestamp: number): void {
      const entry = pending.get(id);
      if (entry === undefined) return;
      entry.timestamp = timestamp;
      entry.isFinal = true;
      // A message that arrives later must be ordered after this one.
      clock = Math.max(clock, timestamp);
      for (const { message, isFinal } of [...pending.values()].sort(byTimestamp)) {
        if (!isFinal) break;
        pending.delete(message.id);
        host.deliver(message);
      }
    }

    return {
      broadcast(message) {
        proposals.set(message.id, new Map());
        for (const peer of host.peers) host.send(peer, { kind: 'data', message });
      },
      receive(from, packet) {
        if (packet.kind === 'data') onData(from, packet.message);
        else if (packet.kind === 'propose') onPropose(from, packet.id, packet.timestamp);
        else onFinal(packet.id, packet.timestamp);
      },
      state: () => ({
        clock,
        pending: new Map(
          Array.from(pending, ([id, { timestamp, isFinal }]) => [id, `${isFinal ? 'final' : 'proposed'} ${timestamp}`]),
        ),
      }),
    };
  },
});
