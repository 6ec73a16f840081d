// A chat on MQTT 5, with QoS 1 and persistent sessions. A notice "is typing" precedes each message, and expires.
import { once } from 'node:events';
import { hostname } from 'node:os';
import mqtt from 'mqtt';
import { defineClient } from 'tutti/user';

const typing = { qos: 1, properties: { messageExpiryInterval: 30 } };
const persistent = { clean: false, properties: { sessionExpiryInterval: 0xffffffff } };

// A session can exist without its subscription, if the first connection has ended early.
const subscribedRooms = new Set();

function open(signal, lost, options) {
  const defaults = { protocolVersion: 5, reconnectPeriod: 0, keepalive: 5, connectTimeout: 5000 };
  const client = mqtt.connect('mqtt://broker', { ...defaults, ...options });
  signal.addEventListener('abort', () => client.end(true));
  return client.on('error', lost).on('close', lost);
}

defineClient({
  async connect({ signal, lost }) {
    const client = open(signal, lost);
    await once(client, 'connect');
    return { client, lost };
  },
  async send({ client }, { room, text }) {
    await client.publishAsync(`${room}/typing`, hostname(), typing);
    await client.publishAsync(`${room}/text`, text, { qos: 1 });
  },
  async receive({ lost }, { room, signal, closed, subscribed, deliver }) {
    const session = open(signal, lost, { clientId: `${hostname()}-${room}`, ...persistent });
    session.handleMessage = ({ topic, payload }, acknowledge) => {
      if (topic.endsWith('/typing')) acknowledge();
      else deliver({ text: String(payload) }).then(() => acknowledge());
    };
    const [{ sessionPresent }] = await once(session, 'connect');
    if (!sessionPresent || !subscribedRooms.has(room)) await session.subscribeAsync(`${room}/+`, { qos: 1 });
    subscribedRooms.add(room);
    subscribed();
    await closed;
  },
  close: ({ client }) => client.end(true),
  retry: true,
});
