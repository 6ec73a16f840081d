/**
 * Atomic broadcast with `@markwylde/liferaft`, an implementation of Raft, with its log in memory. A peer submits one
 * message at a time to the leader, until that message is committed. The package has bugs, so a search fails: see the
 * manual's `bugs.md`.
 */
/// <reference path="./untyped-packages.d.ts" />
import Raft, { type RaftPacket } from '@markwylde/liferaft';
import Log from '@markwylde/liferaft/log.js';
import memdown from 'memdown';
import { messageOf } from 'tutti/bytes';
import { defineProtocol, type NodeId, type Peer, type PeerHost } from 'tutti/contract';

type Packet = { kind: 'submit'; command: string } | { kind: string; json: string };

function startPeer(host: PeerHost<Packet>): Peer<Packet> {
  const raft = new Raft(String(host.id), { Log, adapter: memdown });
  const waiting: string[] = [];
  const committed = new Set<string>();
  let appending = Promise.resolve();

  // The package passes a packet, a promise of a packet, or nothing.
  async function send(to: NodeId, reply: RaftPacket | Promise<RaftPacket> | undefined) {
    const packet = await reply;
    if (packet) host.send(to, { kind: packet.type.replace(' ', '-'), json: JSON.stringify(packet) });
  }
  for (const peer of host.others) raft.join(String(peer), (packet) => send(peer, packet));

  function submit() {
    const [command] = waiting;
    if (command !== undefined && raft.leader !== '') host.send(Number(raft.leader), { kind: 'submit', command });
  }
  setInterval(submit, 1000);

  raft.on('leader', () => host.observe.becameLeader(1, raft.term));
  raft.on('commit', (command) => {
    if (committed.has(command)) return;
    committed.add(command);
    host.deliver(messageOf(Uint8Array.fromBase64(command)));
    if (command !== waiting[0]) return;
    waiting.shift();
    submit();
  });

  return {
    broadcast({ bytes }) {
      if (waiting.push(bytes.toBase64()) === 1) submit();
    },
    receive(from, packet) {
      if ('json' in packet) return raft.emit('data', JSON.parse(packet.json), (reply) => send(from, reply));
      // Concurrent calls of `command` would take the same index.
      appending = appending.then(() => (raft.state === Raft.LEADER ? raft.command(packet.command) : undefined));
    },
  };
}

export default defineProtocol<Packet>({
  name: 'liferaft',
  // The package stores neither its term nor its vote, so a peer must not restart.
  model: { failures: 'crash-stop', faulty: 'minority' },
  guarantees: { persisted: false },
  observes: ['becameLeader'],
  heartbeats: ['append'],
  peer: startPeer,
});
