// A client for an MQTT broker. Each room is a topic, with QoS 1 and a persistent session for each subscriber.
// SERVER is a URL such as mqtt://user:password@broker:1883.
//
// Guarantees: { to: subscribed, delivery: at-least-once, order: per-sender }
// MQTT leaves storage to the broker. Mosquitto with `persistence true` saves its sessions at SIGTERM and at intervals,
// so it survives a deploy, but no crash. It drops messages beyond `max_queued_messages`.
import { once } from 'node:events';
import { hostname } from 'node:os';
import mqtt from 'mqtt';
import { defineClient } from 'tutti/user';

function open(signal, options) {
  const client = mqtt.connect(process.env.SERVER, { reconnectPeriod: 0, keepalive: 5, ...options });
  signal.addEventListener('abort', () => client.end(true));
  return client;
}

defineClient({
  async connect({ signal, lost }) {
    const client = open(signal).on('error', lost).on('close', lost);
    await once(client, 'connect');
    return { client, lost };
  },
  send: ({ client }, { room, text }) => client.publishAsync(`tutti/${room}`, text, { qos: 1 }),
  async receive({ lost }, { room, signal, closed, subscribed, deliver }) {
    const session = open(signal, { clientId: `${hostname()}-${room}`, clean: false, connectTimeout: 5000 });
    session.on('error', lost).on('close', lost);
    session.handleMessage = ({ payload }, acknowledge) => deliver({ text: String(payload) }).then(acknowledge);
    await session.subscribeAsync(`tutti/${room}`, { qos: 1 });
    subscribed();
    await closed;
  },
  close: ({ client }) => client.end(true),
  retry: true,
});
