import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import amqp from 'amqplib';
import { user } from 'tutti/user';

const queue = 'jobs';
const log = ({ message }) => console.log(message);
let channel;

async function send(text) {
  for (; ; await sleep(200)) {
    try {
      return await promisify(channel.sendToQueue).call(channel, queue, Buffer.from(text), { persistent: true });
    } catch (error) {
      log(error);
    }
  }
}

let sending = Promise.resolve();
user.on('broadcast', ({ text }) => {
  sending = sending.then(() => send(text)).then(() => user.accepted(text));
});

async function serve(connection) {
  const opened = await connection.createConfirmChannel();
  opened.on('error', log);
  await opened.assertQueue(queue, { durable: true, arguments: { 'x-queue-type': 'quorum' } });
  channel = opened;
  if (process.argv.includes('consume')) {
    await opened.consume(queue, (message) => {
      user.delivered(queue, message.content.toString());
      opened.ack(message);
    });
  }
  await once(opened, 'close');
}

for (; ; await sleep(200)) {
  const connection = await amqp.connect('amqp://rabbit?heartbeat=2', { timeout: 2000 }).catch(log);
  if (connection === undefined) continue;
  await serve(connection.on('error', log)).catch(log);
  await connection.close().catch(log);
}
