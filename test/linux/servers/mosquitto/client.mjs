import { hostname } from 'node:os';
import mqtt from 'mqtt';
import { user } from 'tutti/user';

// It subscribes only once, so a broker that forgets the session delivers nothing more.
const client = mqtt.connect('mqtt://broker', { clientId: hostname(), clean: false, resubscribe: false });
client.on('error', ({ message }) => console.log(message));
client.on('message', (room, text) => user.delivered(room, text.toString()));
user.on('broadcast', ({ room, text }) => {
  client.publish(room, text, { qos: 1 }, (error) => (error ? user.unknown(text) : user.accepted(text)));
});
await client.subscribeAsync('general', { qos: 1 });
user.subscribed('general');
