// One person in the chat.
import { setTimeout as sleep } from 'node:timers/promises';
import { defineClient } from 'tutti/user';

/** Returns all messages. A server without power does not even say that it is gone. */
async function request(options) {
  const response = await fetch('http://server:3000', { ...options, signal: AbortSignal.timeout(1000) });
  return response.json();
}

defineClient({
  send: (_connection, { text }) => request({ method: 'POST', body: text }),
  async *receive(_connection, { after = 0, signal }) {
    for (; ; await sleep(300, undefined, { signal }))
      for (const text of (await request()).slice(after)) yield { text, cursor: ++after };
  },
  retry: true,
});
