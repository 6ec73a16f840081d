/**
 * Events for a paused or slow node wait in two queues. `inbox` holds packets that the process has not read yet, and
 * feeds `work`, which holds all events that the process has to handle. When the fault ends, the events are served at
 * once, in order. The queues end with the process. Programs use `RunQueue` instead. An event is two integers: `word`
 * (its kind and node) and `slot` (the index of its details).
 */
import type { EventLog } from '../engine/event-log.ts';
import { type EventQueue, kindOf, QueuedEvent } from '../engine/event-queue.ts';
import type { SimNode } from './node.ts';
import { ServiceQueue } from './service-queue.ts';

type HandleEvent = (node: SimNode, word: number, slot: number) => void;

export class ServiceQueues {
  readonly #queue: EventQueue;
  readonly #log: EventLog;
  readonly #handle: HandleEvent;

  /** `handle` handles an event at once, whatever the state of its node. */
  constructor(queue: EventQueue, log: EventLog, handle: HandleEvent) {
    this.#queue = queue;
    this.#log = log;
    this.#handle = handle;
  }

  /** Serves an event of a node with a queue, or lets the event wait. */
  enqueue(node: SimNode, word: number, slot: number): void {
    const inbox = kindOf(word) === QueuedEvent.packet ? node.inbox : undefined;
    if (inbox === undefined) this.#enqueueWork(node, word, slot);
    else
      this.#serveOrWait(inbox, word, slot, (nextWord, nextSlot) => this.#serveInbox(node, inbox, nextWord, nextSlot));
  }

  /** Accounts for an operation of the workload, which takes as long as an event. */
  charge({ work }: SimNode): void {
    work?.charge(this.#queue.nowUs);
  }

  stop(node: SimNode, queue: 'work' | 'inbox'): void {
    this.#queueOf(node, queue).isStopped = true;
    node.hasQueue = node.machine === undefined;
  }

  resume(node: SimNode, queue: 'work' | 'inbox'): void {
    this.#queueOf(node, queue).isStopped = false;
    this.#advance(node);
  }

  setCost(node: SimNode, queue: 'work' | 'inbox', costUs: number): void {
    this.#queueOf(node, queue).costUs = costUs;
    node.hasQueue = node.machine === undefined;
  }

  clearCost(node: SimNode, queue: 'work' | 'inbox'): void {
    this.#queueOf(node, queue).costUs = 0;
    this.#advance(node);
  }

  #advance(node: SimNode): void {
    for (const queue of [node.inbox, node.work]) {
      if (queue === undefined || queue.isStopped) continue;
      if (queue.costUs === 0) queue.requeueAll(this.#queue);
      else if (!queue.isEmpty) this.#scheduleNext(queue, (word, slot) => this.#serve(node, queue, word, slot));
    }
    if (node.inbox?.isPassThrough === true) node.inbox = undefined;
    if (node.work?.isPassThrough === true) node.work = undefined;
    node.hasQueue = node.machine === undefined && (node.inbox !== undefined || node.work !== undefined);
    node.machine?.runQueue.wake();
  }

  #serve(node: SimNode, queue: ServiceQueue, word: number, slot: number): void {
    if (queue === node.inbox) this.#serveInbox(node, queue, word, slot);
    else this.#serveWork(node, queue, word, slot);
  }

  #serveInbox(node: SimNode, inbox: ServiceQueue, word: number, slot: number): void {
    inbox.charge(this.#queue.nowUs);
    this.#enqueueWork(node, word, slot);
  }

  #enqueueWork(node: SimNode, word: number, slot: number): void {
    const { work } = node;
    if (work === undefined) this.#handle(node, word, slot);
    else this.#serveOrWait(work, word, slot, (nextWord, nextSlot) => this.#serveWork(node, work, nextWord, nextSlot));
  }

  /** Only an event that is handled takes time; a stale timer does not. */
  #serveWork(node: SimNode, work: ServiceQueue, word: number, slot: number): void {
    const { event } = this.#log;
    this.#handle(node, word, slot);
    if (this.#log.event !== event) work.charge(this.#queue.nowUs);
  }

  #serveOrWait(queue: ServiceQueue, word: number, slot: number, serve: (word: number, slot: number) => void): void {
    if (queue.isEmpty && queue.isReady(this.#queue.nowUs)) {
      serve(word, slot);
      return;
    }
    queue.add(word, slot);
    if (!queue.isStopped) this.#scheduleNext(queue, serve);
  }

  /** Serves the first waiting event as soon as the queue is ready. */
  #scheduleNext(queue: ServiceQueue, serve: (word: number, slot: number) => void): void {
    const { nowUs } = this.#queue;
    const atUs = Math.max(queue.readyUs, nowUs);
    if (queue.wakeUs === atUs) return;
    queue.wakeUs = atUs;
    this.#queue.schedule(atUs, () => {
      if (queue.wakeUs !== atUs) return;
      queue.wakeUs = -1;
      if (queue.isEmpty || queue.isStopped) return;
      if (queue.isReady(this.#queue.nowUs)) queue.takeFirst(serve);
      if (!queue.isEmpty) this.#scheduleNext(queue, serve);
    });
  }

  #queueOf(node: SimNode, queue: 'work' | 'inbox'): ServiceQueue {
    node[queue] ??= new ServiceQueue();
    return node[queue];
  }
}
