// A client for NATS JetStream. Each room is a stream, with a replica on each server, up to five.
// SERVER is a list of URLs such as nats://user:password@nats1:4222,nats://user:password@nats2:4222.
//
// Guarantees: the default, which is exactly once, in total order, persisted.
// JetStream keeps messages through a crash, and through a power loss with `sync_interval: always` (since NATS 2.10).
import { setTimeout as sleep } from 'node:timers/promises';
import { jetstreamManager } from '@nats-io/jetstream';
import { connect } from '@nats-io/transport-node';
import { defineClient } from 'tutti/user';

const urls = process.env.SERVER.split(',').map((url) => new URL(url));
const [user, pass] = [urls[0].username, urls[0].password].map(decodeURIComponent);
const login = pass ? { user, pass } : { token: user || undefined };
// JetStream drops a retry with a known `msgID` for an hour, in nanoseconds.
const stream = { num_replicas: Math.min(urls.length, 5), duplicate_window: 3600e9 };

defineClient({
  async connect({ rooms, signal }) {
    const nats = await connect({ servers: urls.map(({ host }) => host), ...login, reconnect: false, timeout: 2000 });
    signal.addEventListener('abort', () => nats.close());
    const manager = await jetstreamManager(nats, { checkAPI: false, timeout: 2000 });
    for (const room of rooms) await manager.streams.add({ name: `tutti-${room}`, ...stream });
    return { manager, close: () => nats.close() };
  },
  send: ({ manager }, { room, id, text }) => manager.jetstream().publish(`tutti-${room}`, text, { msgID: id }),
  async *receive({ manager }, { room, after = 0 }) {
    for (;;) {
      const message = await manager.streams.getMessage(`tutti-${room}`, { seq: after + 1, next_by_subj: '>' });
      if (message) yield { text: message.string(), cursor: (after = message.seq) };
      else await sleep(200);
    }
  },
  retry: true,
});
