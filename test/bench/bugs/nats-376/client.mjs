// A chat in a JetStream stream. An ordered consumer promises each message once and in order, and recovers by itself.
import { createHash } from 'node:crypto';
import { createRequire } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';
import { user } from 'tutti/user';

const { connect, consumerOpts, nanos } = createRequire(import.meta.url)(process.env.VERSION);

async function retry(request) {
  for (;;) {
    try {
      return await request();
    } catch (error) {
      console.error(error.message);
      await sleep(500);
    }
  }
}

function show(error, message) {
  if (error) console.error(error.message);
  else user.delivered(message.subject.slice('rooms.'.length), Buffer.from(message.data).toString());
}

async function start() {
  const options = { servers: 'nats', maxReconnectAttempts: -1, pingInterval: 5000, timeout: 5000 };
  const connection = await retry(() => connect(options));
  const stream = { name: 'chat', subjects: ['rooms.*'], duplicate_window: nanos(86_400_000) };
  await retry(async () => (await connection.jetstreamManager()).streams.add(stream));
  const jetstream = connection.jetstream();
  await retry(() => jetstream.subscribe('rooms.*', consumerOpts().orderedConsumer().callback(show)));
  return jetstream;
}

const started = start();
let turn = started;
user.on('broadcast', ({ room, text }) => {
  turn = turn.then(async () => {
    const jetstream = await started;
    const msgID = createHash('sha1').update(text).digest('hex');
    await retry(() => jetstream.publish(`rooms.${room}`, Buffer.from(text), { msgID }));
    user.acknowledged(text);
  });
});
