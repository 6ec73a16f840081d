/** A producer. An email is due at once, and a reminder after a second. */
import { defineClient } from 'tutti/user';
import { Queue } from './queue.mjs';
import { connect } from './redis.mjs';

defineClient({
  reconnect: false,
  pipeline: true,
  connect() {
    const redis = connect();
    const queues = {
      emails: new Queue(redis, 'emails', { delayMs: 0 }),
      reminders: new Queue(redis, 'reminders', { delayMs: 1000 }),
    };
    return { queues, close: () => redis.disconnect() };
  },
  send: ({ queues }, { room, text }) => queues[room].add(text),
});
