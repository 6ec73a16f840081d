// A chat in a Redis stream. ioredis reconnects, and retransmits the commands that have no reply.
import { setTimeout as sleep } from 'node:timers/promises';
import { user } from 'tutti/user';

const { default: Redis } = await import(process.env.VERSION);

const appendOnce = `if redis.call('SADD', 'known', redis.sha1hex(ARGV[2])) == 1 then
  redis.call('XADD', 'chat', '*', 'room', ARGV[1], 'text', ARGV[2])
end`;

function connect() {
  const redis = new Redis({ host: 'redis', maxRetriesPerRequest: null, connectTimeout: 5000 });
  redis.on('error', (error) => console.error(error.message));
  // A connection is dead if a command waits for so long.
  redis.on('connect', () => {
    const { stream } = redis;
    stream.setTimeout(10_000).on('timeout', () => redis.commandQueue.length > 0 && stream.destroy());
  });
  return redis;
}

/** Redis refuses commands while it loads its data, or if its disk fails. */
async function retry(command) {
  for (;;) {
    try {
      return await command();
    } catch {
      await sleep(500);
    }
  }
}

const writer = connect();
let turn = Promise.resolve();
user.on('broadcast', ({ room, text }) => {
  turn = turn.then(async () => {
    await retry(() => writer.eval(appendOnce, 0, room, text));
    user.acknowledged(text);
  });
});

async function follow(reader) {
  let lastId = '0';
  for (;;) {
    const streams = await retry(() => reader.xread('BLOCK', 5000, 'STREAMS', 'chat', lastId));
    for (const [id, [, room, , text]] of streams?.[0][1] ?? []) {
      lastId = id;
      user.delivered(room, text);
    }
  }
}

follow(connect());
