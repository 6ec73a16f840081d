// The only writer of a JetStream stream. It uses nats2 and makes nats1 the leader, so that faults can name both roles.
import { setTimeout as sleep } from 'node:timers/promises';
import { jetstreamManager } from '@nats-io/jetstream';
import { connect } from '@nats-io/transport-node';
import { user } from 'tutti/user';

const connection = await connect({
  servers: 'nats2',
  ignoreClusterUpdates: true,
  resolve: false,
  waitOnFirstConnect: true,
  maxReconnectAttempts: -1,
  reconnectTimeWait: 300,
});
const manager = await jetstreamManager(connection, { checkAPI: false, timeout: 500 });

async function retry(work) {
  for (; ; await sleep(200)) {
    try {
      return await work();
    } catch ({ message }) {
      console.log(message);
    }
  }
}

async function moveLeader(preferred) {
  const { cluster } = await manager.streams.info('general');
  if (cluster.leader === preferred) return;
  const request = JSON.stringify({ placement: { preferred } });
  await connection.request('$JS.API.STREAM.LEADER.STEPDOWN.general', request);
  throw new Error(`${preferred} does not lead yet`);
}

async function send(text) {
  // The id makes JetStream drop retries.
  const { seq } = await retry(() => manager.jetstream().publish('general', text, { msgID: text.split(' ')[0] }));
  user.acknowledged(text);
  const stored = await retry(() => manager.streams.getMessage('general', { seq }));
  if (stored) user.delivered('general', stored.string());
}

async function history() {
  if (process.env.READ_FROM) await moveLeader(process.env.READ_FROM);
  const { state } = await manager.streams.info('general');
  const texts = [];
  for (let seq = 1; seq <= state.last_seq; seq++) {
    const stored = await manager.streams.getMessage('general', { seq });
    if (stored) texts.push(stored.string());
  }
  return texts;
}

let sending = retry(async () => {
  await manager.streams.add({ name: 'general', num_replicas: 3, ...JSON.parse(process.env.STREAM ?? '{}') });
  await moveLeader('nats1');
});
user.on('broadcast', ({ text }) => {
  sending = sending.then(() => send(text));
});
user.on('read', async ({ read, from, limit }) => {
  const texts = await retry(history);
  user.returned(read, texts.slice(from - 1, from - 1 + limit), texts.length);
});
