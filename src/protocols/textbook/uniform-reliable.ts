/**
 * Uniform reliable broadcast: each peer relays a new message, and delivers it once a majority has relayed it. Any
 * majority includes a correct peer, whose relay reaches all others. So all correct peers deliver even a message that
 * only a crashed peer has delivered so far.
 *
 * Source: Cachin, Guerraoui and Rodrigues, "Reliable and Secure Distributed Programming" (2011), algorithm 3.5,
 * "Majority-Ack".
 * Cost with n peers: n (n - 1) packets, and two message delays.
 */
import { defineProtocol, type Message, type MessageId, type NodeId } from '../../contract/index.ts';

type Packet = { readonly kind: 'data'; readonly message: Message };

export default defineProtocol<Packet>({
  name: 'uniform-reliable',
  summary: 'Uniform reliable broadcast: a peer delivers a message once a majority has relayed it.',
  model: { links: 'reliable', failures: 'crash-stop', faulty: 'minority' },
  guarantees: { order: 'none', persisted: false },

  peer(host) {
    /** For each message that this peer has relayed, the peers from which it has arrived. */
    const acks = new Map<MessageId, Set<NodeId>>();
    const delivered = new Set<MessageId>();

    function relay(message: Message): void {
      acks.set(message.id, new Set());
      for (const peer of host.peers) host.send(peer, { kind: 'data', message });
    }

    function canDeliver({ id }: Message): boolean {
      const ackCount = acks.get(id)?.size ?? 0;
      return ackCount > host.peers.length / 2 && !delivered.has(id);
    }

    return {
      broadcast: relay,
      receive(from, { message }) {
        if (!acks.has(message.id)) relay(message);
        acks.get(message.id)?.add(from);
        if (!canDeliver(message)) return;
        delivered.add(message.id);
        host.deliver(message);
      },
      state: () => ({ delivered, acks }),
    };
  },
});
