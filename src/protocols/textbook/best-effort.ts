/**
 * Best-effort broadcast: the sender sends the message to each peer, and nobody relays it. If the sender crashes within
 * that loop, some peers deliver the message and others never do. So it is all-or-nothing only without failures.
 *
 * Source: Cachin, Guerraoui and Rodrigues, "Reliable and Secure Distributed Programming" (2011), algorithm 3.1.
 * Cost with n peers: n - 1 packets, and one message delay.
 */
import { defineProtocol, type Message } from '../../contract/index.ts';

type Packet = { readonly kind: 'data'; readonly message: Message };

export default defineProtocol<Packet>({
  name: 'best-effort',
  summary: 'Best-effort broadcast: the sender sends to each peer, and nobody relays.',
  model: { links: 'reliable', failures: 'none' },
  guarantees: { order: 'none', persisted: false },

  peer(host) {
    let deliveredCount = 0;

    return {
      broadcast(message) {
        for (const peer of host.peers) host.send(peer, { kind: 'data', message });
      },
      receive(_from, { message }) {
        deliveredCount++;
        host.deliver(message);
      },
      state: () => ({ deliveredCount }),
    };
  },
});
