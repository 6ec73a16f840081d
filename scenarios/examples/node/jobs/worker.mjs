// A worker that is built on a small consumer library, which calls a handler for each job.
import { setTimeout as sleep } from 'node:timers/promises';
import { defineClient } from 'tutti/user';

async function call(method, body) {
  const response = await fetch('http://queue:3000', { method, body, signal: AbortSignal.timeout(1000) });
  return response.text();
}

/** A job whose handler fails is not acknowledged, so the queue hands it out again when its lease ends. */
async function consume(handler, signal) {
  for (; ; await sleep(300, undefined, { signal })) {
    const job = await call('GET');
    if (job !== '') await handler(job).then(() => call('DELETE', job), console.log);
  }
}

defineClient({
  receive: (_connection, { deliver, signal }) => consume(async (text) => deliver({ text }), signal),
});
