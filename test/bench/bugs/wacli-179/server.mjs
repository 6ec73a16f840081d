// A work queue with a log of jobs and completions. A job returns to the queue 30 s after a worker has taken it.
import { EventEmitter, once } from 'node:events';
import { serve } from '../shared/json-http.mjs';
import { append, messages } from '../shared/log.mjs';

const unfinished = new Map();
const leased = new Set();
const changes = new EventEmitter().setMaxListeners(0);

function apply({ id, text, isDone }) {
  if (isDone) unfinished.delete(id);
  else unfinished.set(id, { id, text });
  changes.emit('change');
}

function record(entry) {
  if (append(entry)) apply(entry);
}

function lease() {
  const job = [...unfinished.values()].find(({ id }) => !leased.has(id));
  if (job === undefined) return undefined;
  leased.add(job.id);
  setTimeout(() => {
    leased.delete(job.id);
    changes.emit('change');
  }, 30_000);
  return job;
}

messages.forEach(apply);
serve({
  add: ({ id, text }) => record({ id, text }),
  finish: ({ id }) => record({ id, text: `finished ${id}`, isDone: true }),
  /** A long poll, which may end without a job. */
  async take(_body, response) {
    const job = lease();
    if (job !== undefined) return job;
    await once(changes, 'change', { signal: AbortSignal.timeout(10_000) }).catch(() => {});
    return response.destroyed ? undefined : lease();
  },
});
