// Subscribes once. The session keeps the subscriptions.
import mqtt from 'mqtt';
import { user } from 'tutti/user';
import { chat } from '../shared/mqtt-client.mjs';

const client = chat(mqtt, { qos: 2 });
const { rooms } = JSON.parse(process.env.TUTTI_CLIENT);
let isSubscribed = false;

// Avoids the bug of `mqtt-2015`.
client._flushStoreProcessingQueue = () => {};

client.on('connect', () => {
  if (isSubscribed) return;
  client.subscribe({ 'rooms/+': { qos: 2 }, resubscribe: true }, (error) => {
    if (error) return;
    isSubscribed = true;
    for (const room of rooms) user.subscribed(room);
  });
});
