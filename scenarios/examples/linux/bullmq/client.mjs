// Adds jobs to a queue, and works on them. The job of a dead worker runs again after its lock has expired.
import { setTimeout as sleep } from 'node:timers/promises';
import { Queue, Worker } from 'bullmq';
import { user } from 'tutti/user';

const connection = { host: 'redis' };
const log = ({ message }) => console.log(message);
const queue = new Queue('general', { connection }).on('error', log);

user.on('broadcast', ({ text }) => {
  queue.add('say', text).then(() => user.acknowledged(text), () => user.unknown(text));
});

async function work(job) {
  await sleep(250);
  user.delivered('general', job.data);
}
// By default, a job that stalls twice fails for good.
const recovery = { lockDuration: 2000, stalledInterval: 2000, maxStalledCount: 100 };
new Worker('general', work, { connection, ...recovery }).on('error', log);
