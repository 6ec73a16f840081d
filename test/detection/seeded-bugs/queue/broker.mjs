// Keeps a log of jobs, and the position at which the worker resumes.
import { EventEmitter, once } from 'node:events';
import { listen } from '../chat/link.mjs';
import { finish, follow } from './results.mjs';

const jobs = [];
const news = new EventEmitter().setMaxListeners(0);
let savedPosition = 0;

listen((link) => {
  link.handlers = {
    add({ text }) {
      jobs.push(text);
      news.emit('job');
    },
    async take({ position }) {
      while (jobs.length <= position) await once(news, 'job');
      return {};
    },
    download: ({ position }) => ({ text: jobs[position] }),
    load: () => ({ position: savedPosition }),
    save({ position }) {
      savedPosition = Math.max(savedPosition, position);
    },
    finish,
    follow: (request) => follow(link, request),
  };
});
