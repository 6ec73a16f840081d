/**
 * Gossip with `epidemic-broadcast-trees`, which replicates the feeds of Secure Scuttlebutt. Each peer appends to a feed
 * of its own, and has a connection to a few neighbors. The package prunes these connections to a tree for each feed.
 * It has bugs, so a search fails: see the manual's `bugs.md`.
 */
/// <reference path="./untyped-packages.d.ts" />
import createEbt, { type Entry, type Notes, type Stream } from 'epidemic-broadcast-trees';
import { defineProtocol, type Message, type NodeId, type Peer, type PeerHost } from 'tutti/contract';

type Packet = { kind: 'entry'; entry: Entry<Message> } | { kind: 'notes'; notes: Notes };

/** The peers form a ring, with shortcuts over 4, 16, 64, … places in both directions. */
function neighborsOf({ id, peers }: PeerHost<Packet>): NodeId[] {
  const place = peers.indexOf(id);
  const neighbors = new Set<NodeId | undefined>();
  for (let distance = 1; distance <= peers.length / 2; distance *= 4)
    neighbors.add(peers.at(place - distance)).add(peers.at((place + distance) % peers.length));
  return [...neighbors].filter((peer) => peer !== undefined);
}

function startPeer(host: PeerHost<Packet>, relays: boolean): Peer<Packet> {
  const self = `c${host.id}`;
  const feeds = new Map<string, Entry<Message>[]>();
  const feedOf = (author: string) => feeds.getOrInsert(author, []);
  const streams = new Map<NodeId, Stream<Message>>();

  function append(entry: Entry<Message>, done: (error?: Error) => void) {
    const feed = feedOf(entry.author);
    if (entry.sequence !== feed.length + 1) return done(new Error('out of order'));
    feed.push(entry);
    host.deliver(entry.content);
    if (relays || entry.author === self) ebt.onAppend(entry);
    done();
  }

  const ebt = createEbt<Message>({
    id: self,
    append,
    getAt: ({ id, sequence }, done) => done(null, feedOf(id)[sequence - 1]),
    getClock: (_peer, done) => done(null, {}),
    setClock() {},
  });

  for (const peer of neighborsOf(host)) {
    const stream = ebt.createStream(`c${peer}`, 3, host.id < peer);
    streams.set(peer, stream);
    stream.pipe({
      write: (data) => host.send(peer, isEntry(data) ? { kind: 'entry', entry: data } : { kind: 'notes', notes: data }),
      end() {},
    });
  }

  return {
    broadcast(content) {
      ebt.request(self, true);
      append({ author: self, sequence: feedOf(self).length + 1, content }, () => {});
    },
    receive(from, packet) {
      // A peer follows a feed once a neighbor mentions it. Following all silent peers too would cost quadratic memory.
      if (packet.kind === 'notes') for (const author in packet.notes) ebt.request(author, true);
      streams.get(from)?.write(packet.kind === 'entry' ? packet.entry : packet.notes);
    },
    crashed(peer) {
      streams.get(peer)?.end();
      streams.delete(peer);
    },
  };
}

const isEntry = (data: Entry<Message> | Notes): data is Entry<Message> => 'content' in data;

export default defineProtocol<Packet>({
  name: 'gossip',
  // The package expects connections, which keep the order and report their end. A ring survives one crash.
  model: { links: 'fifo', failures: 'crash-stop', faulty: 1, detector: 'perfect' },
  guarantees: { order: 'per-sender', uniform: false, persisted: false },
  peer: (host) => startPeer(host, true),
  mutants: {
    'does-not-relay': {
      summary: 'A peer reports only its own entries to the package, so an entry reaches only the neighbors of its author.',
      breaks: ['all-or-nothing'],
      peer: (host) => startPeer(host, false),
    },
  },
});
