/**
 * A worker thread of `tutti explore`. Reports that it is ready, and runs tasks, such as running seeds or shrinking a
 * failure. It loads each scenario when a task first needs it.
 */

import { parentPort, workerData } from 'node:worker_threads';
import { Deadline } from '../load/deadline.ts';
import { ignoreSandboxRejections } from '../load/rejections.ts';
import { openTaskRunner, type SuiteSource, type WorkerTask } from './tasks.ts';

const port = parentPort;
if (port === null) throw new Error('worker.ts is for worker threads');
// The sandbox records a forbidden call and throws. In async code this rejects a promise; the thread must survive it.
ignoreSandboxRejections();
const taskRunner = openTaskRunner(workerData as readonly SuiteSource[]);
port.on('message', (message: WorkerTask) => {
  const task = { ...message, deadline: new Deadline(message.deadline) };
  port.postMessage(taskRunner.run(task, (status) => port.postMessage(status)));
});
port.postMessage('ready');
