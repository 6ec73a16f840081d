import mqtt from 'mqtt';
import { chat } from '../shared/mqtt-client.mjs';

const client = chat(mqtt, { qos: 1 });

// No release has a fix. This patch keeps the waiting messages for the next connection.
if (process.env.VERSION === 'fixed') client._flushStoreProcessingQueue = () => {};
