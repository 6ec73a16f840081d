/** The worker thread of an exploration. Loads its scenarios, reports that it is ready, and runs tasks. */
import { parentPort, workerData } from 'node:worker_threads';
import { ignoreReportedRejections } from '../../loader/rejections.ts';
import { openTaskRunner, type SubjectSource, type Task } from './tasks.ts';

export interface WorkerData {
  /** The scenarios and failure files that tasks refer to by index. */
  readonly sources: readonly SubjectSource[];
  /** One 32-bit word. A value other than 0 ends runs and shrinking. */
  readonly stop: Int32Array<SharedArrayBuffer>;
}

const { sources, stop } = workerData as WorkerData;
const port = parentPort;
if (port === null) throw new Error('worker.ts is for worker threads');
ignoreReportedRejections();
const taskRunner = openTaskRunner(sources, () => Atomics.load(stop, 0) !== 0);
port.on('message', (task: Task) => port.postMessage(taskRunner.run(task, (status) => port.postMessage(status))));
port.postMessage('ready');
