// Adds jobs to the queue, and works on jobs.
import { setTimeout as sleep } from 'node:timers/promises';
import { defineClient } from 'tutti/user';

async function call(method, body) {
  const response = await fetch('http://queue:3000', { method, body, signal: AbortSignal.timeout(1000) });
  return response.text();
}

defineClient({
  send: (_connection, { text }) => call('POST', text),
  async *receive(_connection, { signal }) {
    for (; ; await sleep(300, undefined, { signal })) {
      const text = await call('GET');
      if (text === '') continue;
      // With these two lines in the other order, a crash loses the job.
      yield { text };
      await call('DELETE', text);
    }
  },
  retry: true,
});
