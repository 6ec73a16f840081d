import mqtt from 'mqtt';
import { chat } from '../shared/mqtt-client.mjs';

const client = chat(mqtt, { qos: 2 });

// Avoids the bug of `mqtt-2015`.
client._flushStoreProcessingQueue = () => {};
