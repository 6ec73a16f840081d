/** The pages of the manual, by the tools that their commands need. */
import { filesIn } from './transcripts.ts';

const pages = (...names: readonly string[]) => names.map((name) => `scenarios/manual/${name}.md`);

export const slowPages = pages(
  'correct-chat',
  'direct-messages',
  'node-service',
  'client',
  'failures',
  'protocol',
  'paper',
  'compare',
);
export const linuxPages = pages('broker', 'python-and-go', 'work-queue');
export const browserPages = pages('browser');
export const composePages = pages('tutorial', 'compose');

/** All others, so that no new page goes untested. */
export const quickPages = filesIn('scenarios/manual', '.md').filter(
  (page) => ![...slowPages, ...linuxPages, ...browserPages, ...composePages].includes(page),
);
