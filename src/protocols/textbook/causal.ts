/**
 * Causal broadcast: each message carries a vector clock, and waits until the receiver has delivered everything that the
 * sender had sent or delivered before. So a reply never comes before its question. Peers may still deliver concurrent
 * messages in different orders. Eager reliable broadcast spreads the messages.
 *
 * Source: Cachin, Guerraoui and Rodrigues, "Reliable and Secure Distributed Programming" (2011), algorithm 3.15,
 * "Waiting Causal Broadcast".
 * Cost with n peers: n (n - 1) packets, and one message delay. The order costs no further packet.
 */
import { defineProtocol, type Message, type MessageId } from '../../contract/index.ts';

interface Packet {
  readonly kind: 'data';
  readonly message: Message;
  /** The sender's index in `host.peers`. */
  readonly rank: number;
  /** By rank, how many messages of each peer precede this one. */
  readonly past: readonly number[];
}

export default defineProtocol<Packet>({
  name: 'causal',
  summary: 'Causal broadcast: vector clocks hold a message back until its causes are delivered.',
  model: { links: 'reliable', failures: 'crash-stop' },
  guarantees: { order: ['per-sender', 'causal'], uniform: false, persisted: false },

  peer(host) {
    const ownRank = host.peers.indexOf(host.id);
    const relayed = new Set<MessageId>();
    const pending = new Set<Packet>();
    /** By rank, how many messages this peer has delivered. It delivers its own messages at once. */
    let clock: readonly number[] = host.peers.map(() => 0);

    function isReady({ past }: Packet): boolean {
      return past.every((count, rank) => count <= (clock[rank] ?? 0));
    }

    function deliverReady(): void {
      while (true) {
        const next = [...pending].find(isReady);
        if (next === undefined) return;
        pending.delete(next);
        clock = clock.map((count, rank) => (rank === next.rank ? count + 1 : count));
        host.deliver(next.message);
      }
    }

    function onData(packet: Packet): void {
      if (relayed.has(packet.message.id)) return;
      relayed.add(packet.message.id);
      pending.add(packet);
      deliverReady();
      for (const peer of host.others) host.send(peer, packet);
    }

    return {
      broadcast: (message) => onData({ kind: 'data', message, rank: ownRank, past: clock }),
      receive: (_from, packet) => onData(packet),
      state: () => ({ clock, pending: Array.from(pending, ({ message }) => message) }),
    };
  },
});
