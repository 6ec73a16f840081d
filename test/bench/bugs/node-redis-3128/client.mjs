// A chat in a Redis stream. node-redis reconnects by itself, and a failed command is repeated.
import { setTimeout as sleep } from 'node:timers/promises';
import { defineClient } from 'tutti/user';

const { createClient } = (await import(process.env.VERSION)).default;
const redis = createClient({ url: 'redis://redis' }).on('error', ({ message }) => console.log(message));
await redis.connect();

// A script is atomic, so a retry adds nothing.
const addOnce = `if redis.call('SADD', KEYS[2], ARGV[1]) == 1 then redis.call('XADD', KEYS[1], '*', 'text', ARGV[2]) end`;

defineClient({
  send: (_, { room, id, text }) => redis.eval(addOnce, { keys: [room, `${room}:ids`], arguments: [id, text] }),
  async *receive(_, { room, after = 0, signal }) {
    for (let last = after; !signal.aborted; await sleep(500)) {
      for (const { id, message } of await redis.xRange(room, `(${last}`, '+')) {
        last = id;
        yield { text: message.text, cursor: last };
      }
    }
  },
  retry: true,
});
