/**
 * The pending tasks of a program's process. They wait while a fault pauses or slows the node. The node's `work` says
 * when any task may run, and its `inbox` when a network read may. A delayed task gets its own simulator event.
 */
import { defined } from '../../base/assert.ts';
import type { EventLog } from '../engine/event-log.ts';
import type { EventQueue } from '../engine/event-queue.ts';
import type { ProcessTask } from './machine.ts';
import type { ServiceQueue } from './service-queue.ts';

/** Further tasks get a new event, so that the run's event limit ends a busy loop. */
const maxTasksPerEvent = 16;

interface NodeQueues {
  readonly inbox: ServiceQueue | undefined;
  readonly work: ServiceQueue | undefined;
}

export class RunQueue {
  readonly #node: NodeQueues;
  readonly #queue: EventQueue;
  readonly #log: EventLog;
  readonly #runEvent: (cause: number) => void;
  /** `cause` is the number of the event that queued the task. */
  #waiting: { readonly task: ProcessTask; readonly cause: number }[] = [];
  #wakeUs = Number.POSITIVE_INFINITY;

  /** `runEvent` runs an empty event on the node. Every event that the node handles ends by calling `drain`. */
  constructor(node: NodeQueues, queue: EventQueue, log: EventLog, runEvent: (cause: number) => void) {
    this.#node = node;
    this.#queue = queue;
    this.#log = log;
    this.#runEvent = runEvent;
  }

  add(task: ProcessTask): void {
    this.#waiting.push({ task, cause: this.#log.event });
  }

  clear(): void {
    this.#waiting = [];
  }

  /** Runs the tasks that are ready. */
  drain(): void {
    for (let left = maxTasksPerEvent; left > 0; left--) {
      const index = this.#firstReady();
      if (index < 0) break;
      const { task } = defined(this.#waiting.splice(index, 1)[0], 'the ready task');
      // On a slow node each task costs time, which delays the next one.
      this.#node.work?.charge(this.#queue.nowUs);
      if (task.readsNetwork) this.#node.inbox?.charge(this.#queue.nowUs);
      task.run();
    }
  }

  /** Schedules an event for the next task. Called after each event of the node, and when a pause or slowdown ends. */
  scheduleNextTask(): void {
    const atUs = this.#waiting.reduce((us, { task }) => Math.min(us, this.#readyUs(task)), this.#wakeUs);
    if (atUs === this.#wakeUs) return;
    this.#wakeUs = atUs;
    this.#queue.schedule(atUs, () => {
      if (this.#wakeUs !== atUs) return;
      this.#wakeUs = Number.POSITIVE_INFINITY;
      const next = this.#waiting[this.#firstReady()];
      if (next === undefined) this.scheduleNextTask();
      else this.#runEvent(next.cause);
    });
  }

  #firstReady(): number {
    return this.#waiting.findIndex(({ task }) => this.#readyUs(task) === this.#queue.nowUs);
  }

  #readyUs({ readsNetwork }: ProcessTask): number {
    const { work, inbox } = this.#node;
    return Math.max(this.#queue.nowUs, readyUsOf(work), readsNetwork ? readyUsOf(inbox) : 0);
  }
}

function readyUsOf(queue: ServiceQueue | undefined): number {
  return queue?.isStopped ? Number.POSITIVE_INFINITY : (queue?.readyUs ?? 0);
}
