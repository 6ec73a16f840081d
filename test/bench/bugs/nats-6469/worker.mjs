// Takes one job at a time, and repeats an acknowledgement that the server does not confirm.
import { setTimeout as sleep } from 'node:timers/promises';
import { user } from 'tutti/user';
import { jetstream, retry } from './jobs.mjs';

const workMs = 200;
const ackAttempts = 5;

// `ackAck` sends only once, so the request goes through the connection.
async function acknowledge({ reply }) {
  for (let attempt = 0; attempt < ackAttempts; attempt++) {
    if (await jetstream.nc.request(reply, '+ACK', { timeout: 2000 }).catch(() => false)) return;
    await sleep(500);
  }
}

const consumer = await retry(() => jetstream.consumers.get('jobs', 'workers'));
user.subscribed('jobs');
for (;;) {
  const job = await retry(() => consumer.next({ expires: 2000 }));
  if (!job) continue;
  await sleep(workMs);
  user.delivered('jobs', job.string());
  await acknowledge(job);
}
