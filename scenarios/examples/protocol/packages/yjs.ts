/**
 * A room as a shared array of Yjs. A peer sends each of its updates to all others. To repair losses, it regularly sends
 * its state vector to a random peer, which answers with the missing updates.
 */
import { messageOf } from 'tutti/bytes';
import { defineProtocol, type Peer, type PeerHost } from 'tutti/contract';
import * as Y from 'yjs';

type Packet = { kind: 'update'; update: Uint8Array } | { kind: 'sync'; stateVector: Uint8Array };

function startPeer(host: PeerHost<Packet>, repairsLosses: boolean): Peer<Packet> {
  const doc = new Y.Doc();
  const messages = doc.getArray<Uint8Array>('messages');

  messages.observe(({ delta }) => {
    for (const { insert } of delta) if (Array.isArray(insert)) insert.map(messageOf).forEach(host.deliver);
  });
  doc.on('update', (update, _origin, _doc, { local }) => {
    if (local) for (const peer of host.others) host.send(peer, { kind: 'update', update });
  });

  function sync() {
    const peer = host.others[Math.floor(Math.random() * host.others.length)];
    if (peer !== undefined) host.send(peer, { kind: 'sync', stateVector: Y.encodeStateVector(doc) });
  }
  if (repairsLosses) setInterval(sync, 500);

  return {
    broadcast: ({ bytes }) => messages.push([bytes]),
    receive(from, packet) {
      if (packet.kind === 'update') return Y.applyUpdate(doc, packet.update);
      const update = Y.encodeStateAsUpdate(doc, packet.stateVector);
      if (Y.decodeUpdate(update).structs.length > 0) host.send(from, { kind: 'update', update });
    },
  };
}

export default defineProtocol<Packet>({
  name: 'yjs',
  model: { failures: 'crash-stop', faulty: 'minority' },
  // All arrays end equal, but peers learn of concurrent messages in different orders.
  guarantees: { order: 'per-sender', uniform: false, persisted: false },
  heartbeats: ['sync'],
  peer: (host) => startPeer(host, true),
  mutants: {
    'never-syncs': {
      summary: 'Peers never compare their state vectors, so a lost update stays lost.',
      breaks: ['all-or-nothing'],
      peer: (host) => startPeer(host, false),
    },
  },
});
