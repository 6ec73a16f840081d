/**
 * The pending tasks of a program's process. They wait while a fault pauses or slows the node. The node's `work` says
 * when any task may run. A network read also waits for its `inbox` and its `capacity`, so the slowest of the three
 * decides. A delayed task gets its own simulator event.
 */
import { Queue } from '../../base/queue.ts';
import type { EventLog } from '../engine/event-log.ts';
import type { EventQueue } from '../engine/event-queue.ts';
import type { ProcessTask } from './machine.ts';
import type { ServiceQueue } from './service-queue.ts';

/** Further tasks get a new event, so that the run's event limit ends a busy loop. */
const maxTasksPerEvent = 16;

interface NodeQueues {
  readonly inbox: ServiceQueue | undefined;
  readonly work: ServiceQueue | undefined;
  readonly capacity: ServiceQueue | undefined;
}

interface WaitingTask {
  readonly task: ProcessTask;
  /** The number of the event that queued the task. */
  readonly cause: number;
  readonly serial: number;
}

export class RunQueue {
  /** The number of network reads that have run. */
  handledCount = 0;
  readonly #node: NodeQueues;
  readonly #queue: EventQueue;
  readonly #log: EventLog;
  readonly #runEvent: (cause: number) => void;
  /** The tasks of one queue become ready together, so only its first task matters, however many wait. */
  #reads = new Queue<WaitingTask>();
  #others = new Queue<WaitingTask>();
  #lastSerial = 0;
  #wakeUs = Number.POSITIVE_INFINITY;

  /** `runEvent` runs an empty event on the node. Every event that the node handles ends by calling `drain`. */
  constructor(node: NodeQueues, queue: EventQueue, log: EventLog, runEvent: (cause: number) => void) {
    this.#node = node;
    this.#queue = queue;
    this.#log = log;
    this.#runEvent = runEvent;
  }

  /** How many network reads wait. */
  get readCount(): number {
    return this.#reads.length;
  }

  add(task: ProcessTask): void {
    this.#queueOf(task).push({ task, cause: this.#log.event, serial: ++this.#lastSerial });
  }

  clear(): void {
    this.#reads = new Queue();
    this.#others = new Queue();
  }

  /** Runs the tasks that are ready. */
  drain(): void {
    for (let left = maxTasksPerEvent; left > 0; left--) {
      const task = this.#firstReady()?.task;
      if (task === undefined) break;
      this.#queueOf(task).shift();
      // On a slow node each task costs time, which delays the next one.
      this.#node.work?.charge(this.#queue.nowUs);
      if (task.readsNetwork) {
        this.#node.capacity?.charge(this.#queue.nowUs);
        this.handledCount++;
      }
      task.run();
    }
  }

  /** Schedules an event for the next task. Called after each event of the node, and when a pause or slowdown ends. */
  scheduleNextTask(): void {
    const atUs = Math.min(this.#wakeUs, this.#readyUs(this.#reads.first), this.#readyUs(this.#others.first));
    if (atUs === this.#wakeUs) return;
    this.#wakeUs = atUs;
    this.#queue.schedule(atUs, () => {
      if (this.#wakeUs !== atUs) return;
      this.#wakeUs = Number.POSITIVE_INFINITY;
      const next = this.#firstReady();
      if (next === undefined) this.scheduleNextTask();
      else this.#runEvent(next.cause);
    });
  }

  #queueOf({ readsNetwork }: ProcessTask): Queue<WaitingTask> {
    return readsNetwork ? this.#reads : this.#others;
  }

  #firstReady(): WaitingTask | undefined {
    const read = this.#ifReady(this.#reads.first);
    const other = this.#ifReady(this.#others.first);
    return read === undefined || (other !== undefined && other.serial < read.serial) ? other : read;
  }

  #ifReady(waiting: WaitingTask | undefined): WaitingTask | undefined {
    return this.#readyUs(waiting) === this.#queue.nowUs ? waiting : undefined;
  }

  #readyUs(waiting: WaitingTask | undefined): number {
    if (waiting === undefined) return Number.POSITIVE_INFINITY;
    const { work, inbox, capacity } = this.#node;
    const readUs = waiting.task.readsNetwork ? Math.max(readyUsOf(inbox), readyUsOf(capacity)) : 0;
    return Math.max(this.#queue.nowUs, readyUsOf(work), readUs);
  }
}

function readyUsOf(queue: ServiceQueue | undefined): number {
  return queue?.isStopped ? Number.POSITIVE_INFINITY : (queue?.readyUs ?? 0);
}
