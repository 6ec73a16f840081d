// A user with a persistent MQTT session. MQTT.js stores each message, and retransmits it until the broker acknowledges it.
import { hostname } from 'node:os';
import { user } from 'tutti/user';

export function chat(mqtt, { qos, keepalive = 10 }) {
  const options = { clientId: hostname(), clean: false, keepalive, connectTimeout: 5000, reconnectPeriod: 500 };
  const client = mqtt.connect('mqtt://server:1883', options);
  client.on('error', (error) => console.error(error.message));
  client.on('message', (topic, body) => user.delivered(topic.slice('rooms/'.length), String(body)));
  user.on('broadcast', ({ room, text }) => {
    client.publish(`rooms/${room}`, text, { qos }, (error) => {
      if (error) console.error(`publish failed: ${error.message}`);
      else user.acknowledged(text);
    });
  });
  return client;
}
