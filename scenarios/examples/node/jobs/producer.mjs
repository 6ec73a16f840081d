// Adds jobs to the queue.
import { defineClient } from 'tutti/user';

defineClient({
  send: (_connection, { text, signal }) => fetch('http://queue:3000', { method: 'POST', body: text, signal }),
  retry: true,
});
