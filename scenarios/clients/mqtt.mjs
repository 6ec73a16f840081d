// A client for an MQTT broker. Each room is a topic, with QoS 1 and a persistent session for each subscriber.
// SERVER is a URL such as mqtt://user:password@broker:1883.
//
// Guarantees: { to: subscribed, delivery: at-least-once, order: per-sender }
// MQTT leaves storage to the broker. Mosquitto with `persistence true` saves its sessions at SIGTERM and at intervals,
// so it survives a deploy, but no crash. It drops messages beyond `max_queued_messages`.
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import mqtt from 'mqtt';
import { defineClient } from 'tutti/user';

// A broker disconnects a client when another one uses its id, and needs to accept only 23 letters and digits as an id
// (MQTT 3.1.1, sections 3.1.4 and 3.1.3.1).
const clientIdOf = (...names) => `tutti${createHash('sha256').update(JSON.stringify(names)).digest('hex').slice(0, 18)}`;

function open(signal, options) {
  const client = mqtt.connect(process.env.SERVER, { reconnectPeriod: 0, keepalive: 5, ...options });
  signal.addEventListener('abort', () => client.end(true));
  return client;
}

defineClient({
  async connect({ device, signal, lost }) {
    const client = open(signal, { clientId: clientIdOf(device) }).on('error', lost).on('close', lost);
    await once(client, 'connect');
    return { client, device, lost };
  },
  send: ({ client }, { room, text }) => client.publishAsync(`tutti/${room}`, text, { qos: 1 }),
  async receive({ device, lost }, { room, signal, closed, subscribed, deliver }) {
    const session = open(signal, { clientId: clientIdOf(device, room), clean: false, connectTimeout: 5000 });
    session.on('error', lost).on('close', lost);
    session.handleMessage = ({ payload }, acknowledge) => deliver({ text: String(payload) }).then(acknowledge, lost);
    await session.subscribeAsync(`tutti/${room}`, { qos: 1 });
    subscribed();
    await closed;
  },
  close: ({ client }) => client.end(true),
  retry: true,
});
