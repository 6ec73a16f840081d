// The worker listens for new jobs, and then reads the stored ones. Each query takes some turns of the event loop.
import { setImmediate as nextTurn } from 'node:timers/promises';
import { listen } from '../chat/link.mjs';
import { has } from '../chat/mistake.mjs';
import { finish, follow } from './results.mjs';

const jobs = [];
let isListening = false;

function run(job) {
  job.isTaken = true;
  finish(job);
}

async function query() {
  for (let turn = 0; turn < 10; turn++) await nextTurn();
}

async function startWorker() {
  await query();
  isListening = true;
  await query();
  for (const job of jobs) if (!job.isTaken || has('races-at-the-start')) run(job);
}

listen((link) => {
  link.handlers = {
    add({ text }) {
      const job = { text, isTaken: false };
      jobs.push(job);
      if (jobs.length === 1) startWorker();
      if (isListening) run(job);
    },
    follow: (request) => follow(link, request),
  };
});
