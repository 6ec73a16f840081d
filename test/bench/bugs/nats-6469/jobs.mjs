// A work queue in a JetStream stream, with one durable consumer. Both have three replicas.
// The library reconnects by itself.
import { setTimeout as sleep } from 'node:timers/promises';
import { jetstreamManager } from '@nats-io/jetstream';
import { connect } from '@nats-io/transport-node';

export async function retry(request) {
  for (;;) {
    try {
      return await request();
    } catch {
      await sleep(500);
    }
  }
}

const servers = ['nats1', 'nats2', 'nats3'];
const options = { maxReconnectAttempts: -1, waitOnFirstConnect: true, pingInterval: 5000, timeout: 2000 };
const manager = await jetstreamManager(await connect({ servers, ...options }), { checkAPI: false, timeout: 2000 });
await retry(() => manager.streams.add({ name: 'jobs', num_replicas: 3, duplicate_window: 3600e9 }));
await retry(() => manager.consumers.add('jobs', { durable_name: 'workers', ack_policy: 'explicit', ack_wait: 10e9 }));

export const jetstream = manager.jetstream();
