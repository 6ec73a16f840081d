/**
 * Eager reliable broadcast: each peer delivers a new message, and relays it to all others. So if one correct peer has a
 * message, all correct peers get it, however many peers crash. It is not uniform: a peer may deliver a message, and
 * crash before anybody else has it.
 *
 * Source: Cachin, Guerraoui and Rodrigues, "Reliable and Secure Distributed Programming" (2011), algorithm 3.3. Here the
 * sender does not send its own message a second time.
 * Cost with n peers: n (n - 1) packets, and one message delay.
 */
import { defineProtocol, type Message, type MessageId } from '../../contract/index.ts';

type Packet = { readonly kind: 'data'; readonly message: Message };

export default defineProtocol<Packet>({
  name: 'eager-reliable',
  summary: 'Eager reliable broadcast: each peer relays each message, so correct peers agree.',
  model: { links: 'reliable', failures: 'crash-stop' },
  guarantees: { order: 'none', uniform: false, persisted: false },

  peer(host) {
    const delivered = new Set<MessageId>();

    function deliverAndRelay(message: Message): void {
      if (delivered.has(message.id)) return;
      delivered.add(message.id);
      host.deliver(message);
      for (const peer of host.others) host.send(peer, { kind: 'data', message });
    }

    return {
      broadcast: deliverAndRelay,
      receive: (_from, { message }) => deliverAndRelay(message),
      state: () => ({ delivered }),
    };
  },
});
