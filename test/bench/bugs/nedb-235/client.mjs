import EventSource from 'eventsource';
import '../shared/outbox.mjs';
import { follow } from '../shared/sse-client.mjs';

follow(EventSource);
