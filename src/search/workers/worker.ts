/**
 * A worker thread of `tutti explore`. Loads its scenarios, reports that it is ready, and runs tasks, such as running
 * seeds or shrinking a failure.
 */
import { parentPort, workerData } from 'node:worker_threads';
import { ignoreSandboxRejections } from '../../scenario/loader/rejections.ts';
import { openTaskRunner, type Task, type TestCaseSource } from './tasks.ts';

export interface WorkerData {
  /** The scenarios and saved failures that tasks refer to by index. */
  readonly sources: readonly TestCaseSource[];
  /** One 32-bit word. A value other than 0 ends runs and shrinking. */
  readonly stop: Int32Array<SharedArrayBuffer>;
}

const { sources, stop } = workerData as WorkerData;
const port = parentPort;
if (port === null) throw new Error('worker.ts is for worker threads');
// The sandbox records a forbidden call and throws. In async code this rejects a promise; the thread must survive it.
ignoreSandboxRejections();
const taskRunner = openTaskRunner(sources, () => Atomics.load(stop, 0) !== 0);
port.on('message', (task: Task) => port.postMessage(taskRunner.run(task, (progress) => port.postMessage(progress))));
port.postMessage('ready');
