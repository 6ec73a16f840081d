/** Releases the delayed jobs that are due, and requeues the jobs of dead workers. Several instances may run at once. */
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from './redis.mjs';
import { variant } from './variant.mjs';

const batchSize = 100;
const intervalMs = 1000;

const redis = connect();

async function promoteDueJobs(queue) {
  for (;;) {
    const [nowMs, ids] = await redis.dueJobs(queue, batchSize);
    if (ids.length === 0) return;
    const checksRemoval = variant !== 'queue-7';
    await redis.promoteJobs(queue, checksRemoval, ids);
    if (variant === 'queue-6') await redis.zremrangebyscore(`${queue}:delayed`, 0, nowMs);
  }
}

async function maintain(queue) {
  await promoteDueJobs(queue);
  await Promise.all([redis.requeueStalledJobs(queue), redis.forgetUnusedQueue(queue)]);
}

createServer((_request, response) => response.end('healthy')).listen(3000);

for (;;) {
  await sleep(intervalMs * (0.5 + Math.random()));
  try {
    for (const queue of await redis.smembers('queues')) await maintain(queue);
  } catch (error) {
    console.log(error.message);
  }
}
