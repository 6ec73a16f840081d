/** The bundle for browsers replaces this file with `web-worker.ts`. */
export { platform } from './node.ts';
