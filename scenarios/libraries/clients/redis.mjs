// A client for Redis streams. Each room is a stream. SERVER is a URL such as redis://:password@redis:6379.
// If SERVER is a Sentinel, SENTINEL_MASTER is the name of the primary.
//
// Guarantees: the default, which is exactly once, in total order, persisted.
// Redis keeps messages through a crash with `appendonly yes`, and through a power loss with `appendfsync always`.
// A failover may lose confirmed messages, and Redis may refuse to start after disk errors.
import Redis from 'ioredis';
import { defineClient } from 'tutti/user';

const { SERVER, SENTINEL_MASTER: name } = process.env;
const { hostname: host, port } = new URL(SERVER);
const failover = name && { name, sentinels: [{ host, port: port || 26379 }], sentinelRetryStrategy: null };

// A script is atomic, so a retry adds nothing.
const addOnce = `if redis.call('SADD', KEYS[2], ARGV[1]) == 1 then redis.call('XADD', KEYS[1], '*', 'text', ARGV[2]) end`;

async function connect({ signal }) {
  const redis = new Redis(SERVER, { ...failover, lazyConnect: true, retryStrategy: null, socketTimeout: 5000 });
  redis.on('error', ({ message }) => console.log(message));
  signal.addEventListener('abort', () => redis.disconnect());
  await redis.connect();
  return redis;
}

defineClient({
  connect,
  send: (redis, { room, id, text }) => redis.eval(addOnce, 2, `tutti:${room}`, `tutti:${room}:ids`, id, text),
  async *receive(_, { room, after = 0, signal }) {
    // A blocking read needs a connection of its own.
    for (const reader = await connect({ signal }); ; ) {
      const streams = await reader.xread('COUNT', 10, 'BLOCK', 1000, 'STREAMS', `tutti:${room}`, after);
      for (const [id, [, text]] of streams?.[0][1] ?? []) yield { text, cursor: (after = id) };
    }
  },
  close: (redis) => redis.disconnect(),
  retry: true,
});
