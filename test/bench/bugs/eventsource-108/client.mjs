import '../shared/outbox.mjs';
import { follow } from '../shared/sse-client.mjs';

const { default: EventSource } = await import(process.env.VERSION);
follow(EventSource);
