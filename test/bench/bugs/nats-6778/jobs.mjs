// A JetStream stream that removes each acknowledged job, with one durable consumer.
import { jetstreamManager } from '@nats-io/jetstream';
import { connect as connectNats } from '@nats-io/transport-node';

export async function connect({ signal }) {
  const nats = await connectNats({ servers: 'nats', reconnect: false, pingInterval: 5000, timeout: 2000 });
  signal.addEventListener('abort', () => nats.close());
  const manager = await jetstreamManager(nats, { checkAPI: false, timeout: 2000 });
  await manager.streams.add({ name: 'jobs', retention: 'workqueue' });
  await manager.consumers.add('jobs', { durable_name: 'workers', ack_policy: 'explicit', ack_wait: 10e9 });
  return { jetstream: manager.jetstream(), close: () => nats.close() };
}
