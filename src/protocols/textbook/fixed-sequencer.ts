/**
 * Total order with a fixed sequencer: one peer numbers the messages, and all peers deliver them by number. Nobody
 * replaces a crashed sequencer. Two messages of one sender keep their order only over FIFO links.
 *
 * Source: Défago, Schiper and Urbán, "Total Order Broadcast and Multicast Algorithms: Taxonomy and Survey" (2004),
 * section 4.1, the unicast-broadcast variant.
 * Cost with n peers: n packets, and two message delays. The sequencer's own messages save one of each.
 */
import { defineProtocol, type Message } from '../../contract/index.ts';

type Packet =
  | { readonly kind: 'request'; readonly message: Message }
  | { readonly kind: 'ordered'; readonly message: Message; readonly sequence: number };

export default defineProtocol<Packet>({
  name: 'fixed-sequencer',
  summary: 'Total order from a fixed sequencer: the first peer numbers all messages.',
  model: { links: 'fifo', failures: 'none' },
  guarantees: { persisted: false },

  peer(host) {
    const [sequencer = host.id] = host.peers;
    const pending = new Map<number, Message>();
    let nextToAssign = 1;
    let nextToDeliver = 1;

    function onRequest(message: Message): void {
      const sequence = nextToAssign++;
      for (const peer of host.peers) host.send(peer, { kind: 'ordered', message, sequence });
    }

    function onOrdered(message: Message, sequence: number): void {
      pending.set(sequence, message);
      for (let next = pending.get(nextToDeliver); next !== undefined; next = pending.get(nextToDeliver)) {
        pending.delete(nextToDeliver);
        nextToDeliver++;
        host.deliver(next);
      }
    }

    return {
      broadcast: (message) => host.send(sequencer, { kind: 'request', message }),
      receive(_from, packet) {
        if (packet.kind === 'request') onRequest(packet.message);
        else onOrdered(packet.message, packet.sequence);
      },
      state: () => ({ ...(host.id === sequencer && { nextToAssign }), nextToDeliver, pending }),
    };
  },
});
