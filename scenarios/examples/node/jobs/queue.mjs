// A work queue in memory. POST adds a job, GET leases the oldest free one, and DELETE acknowledges it.
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

const leaseMs = 2000;
/** For each job, the end of its lease. */
const jobs = new Map();

function lease() {
  const [job] = [...jobs].find(([, untilMs]) => untilMs <= performance.now()) ?? [];
  if (job !== undefined) jobs.set(job, performance.now() + leaseMs);
  return job;
}

createServer(async (request, response) => {
  const job = await text(request);
  if (request.method === 'POST') jobs.set(job, 0);
  if (request.method === 'DELETE') jobs.delete(job);
  response.end(request.method === 'GET' ? lease() : undefined);
}).listen(3000);
