// The room is a Redis stream.
import { setTimeout as sleep } from 'node:timers/promises';
import Redis from 'ioredis';

const sentinels = process.env.SENTINELS?.split(' ').map((host) => ({ host }));
const address = sentinels ? { sentinels, name: 'chat', failoverDetector: true } : { host: 'redis' };
const timing = { connectTimeout: 2000, socketTimeout: 2000, retryStrategy: () => 200 };
const options = { ...address, ...timing, maxRetriesPerRequest: null };
const connect = () => new Redis(options).on('error', ({ message }) => console.log(message));
const writer = connect();

async function retry(work) {
  for (; ; await sleep(200)) {
    try {
      return await work();
    } catch ({ message }) {
      console.log(message);
    }
  }
}

// A script is atomic, so a retry adds nothing.
const addOnce = `
  if redis.call('SADD', 'seen', ARGV[1]) == 1 then redis.call('XADD', 'general', '*', 'text', ARGV[1]) end`;
writer.defineCommand('addOnce', { lua: addOnce, numberOfKeys: 0 });

export const append = (text) => retry(() => writer.addOnce(text));

export async function* messagesAfter(latest) {
  // A blocking read needs a connection of its own.
  const reader = connect();
  try {
    for (;;) {
      const streams = await retry(() => reader.xread('BLOCK', 1000, 'STREAMS', 'general', latest));
      for (const [id, [, text]] of streams?.[0][1] ?? []) {
        latest = id;
        yield { id, text };
      }
    }
  } finally {
    reader.disconnect();
  }
}
