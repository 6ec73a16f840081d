/** The worker thread of `shrinkInWorker`. */

import { parentPort, workerData } from 'node:worker_threads';
import { failureText, prepareFailure, readFailure } from '../file.ts';
import type { ShrinkMessage, ShrinkTask } from './in-worker.ts';
import { shrink } from './index.ts';

const { file, text, protocol, runs } = workerData as ShrinkTask;
const send = (message: ShrinkMessage) => parentPort?.postMessage(message);
const failure = readFailure(text, file);
if (!('schedule' in failure)) throw new Error(failure.message);
const prepared = prepareFailure({ file, text, failure }, protocol);
if ('errors' in prepared) throw new Error(prepared.errors[0]?.message);
const shrunk = shrink(prepared, failure, {
  runs,
  progress: ({ failure: smaller, ...size }) => send({ improvement: { ...size, text: failureText(smaller()) } }),
});
send({ text: shrunk && failureText(shrunk) });
