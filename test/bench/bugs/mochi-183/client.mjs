// A live chat on MQTT with clean sessions. A client gets the messages that are sent while it is subscribed.
import { once } from 'node:events';
import { hostname } from 'node:os';
import mqtt from 'mqtt';
import { defineClient } from 'tutti/user';

defineClient({
  async connect({ signal, lost }) {
    const client = mqtt.connect('mqtt://broker', { clientId: hostname(), reconnectPeriod: 0, keepalive: 10 });
    signal.addEventListener('abort', () => client.end(true));
    client.on('error', lost).on('close', lost);
    await once(client, 'connect');
    return client;
  },
  send: (client, { room, text }) => client.publishAsync(room, text, { qos: 1 }),
  async receive(client, { room, closed, subscribed, deliver }) {
    client.on('message', (_topic, payload) => deliver({ text: String(payload) }));
    await client.subscribeAsync(room);
    subscribed();
    await closed;
  },
  close: (client) => client.end(true),
});
