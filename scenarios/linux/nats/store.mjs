// The room is a JetStream stream with three replicas.
import { setTimeout as sleep } from 'node:timers/promises';
import { jetstreamManager } from '@nats-io/jetstream';
import { connect } from '@nats-io/transport-node';

const connection = await connect({
  servers: ['nats1', 'nats2', 'nats3'],
  resolve: false,
  waitOnFirstConnect: true,
  maxReconnectAttempts: -1,
  reconnectTimeWait: 300,
  pingInterval: 1000,
  timeout: 1000,
});
const manager = await jetstreamManager(connection, { checkAPI: false, timeout: 1000 });
const log = ({ message }) => console.log(message);

/** Repeats the work until it has a result. Creates the stream if it is missing. */
async function retry(work) {
  for (; ; await sleep(300)) {
    try {
      const result = await work();
      if (result) return result;
    } catch (error) {
      log(error);
      if (error.message === 'stream not found') await manager.streams.add({ name: 'general', num_replicas: 3 }).catch(log);
    }
  }
}

// The id makes JetStream drop retries.
const publish = (text) => manager.jetstream().publish('general', text, { msgID: text.split(' ')[0] });
export const append = (text) => retry(() => publish(text));

export async function* messagesAfter(latest) {
  for (let seq = Number(latest) + 1; ; seq++) {
    const message = await retry(() => manager.streams.getMessage('general', { seq }));
    yield { id: seq, text: message.string() };
  }
}
