/**
 * Events for a paused or slow node wait in two queues. `inbox` holds packets that the process has not read yet, and
 * feeds `work`, which holds all events that the process has to handle. When the fault ends, the events are served at
 * once, in order. The queues end with the process. Only the nodes of a protocol queue events here: a program's node has
 * a run queue. At a node with a capacity, the pacer serves `work`.
 */
import { defined } from '../../base/assert.ts';
import type { Queue } from '../../base/queue.ts';
import type { EventLog } from '../engine/event-log.ts';
import { type EventQueue, QueuedEvent, unpackKind } from '../engine/event-queue.ts';
import type { SimNode } from './node.ts';
import type { OutgoingPacket } from './outgoing-packet.ts';
import { Pacer, type Saturation } from './pacer.ts';
import { ServiceQueue } from './service-queue.ts';

interface ServiceQueuesOptions {
  readonly queue: EventQueue;
  readonly log: EventLog;
  readonly saturation: Saturation;
  /** Handles an event at once, whatever the state of its node. */
  handle(node: SimNode, kindAndNode: number, slot: number): void;
  /** Lets the first packet of the outbox leave. */
  depart(node: SimNode, outbox: Queue<OutgoingPacket>): void;
}

export class ServiceQueues {
  readonly #queue: EventQueue;
  readonly #log: EventLog;
  readonly #saturation: Saturation;
  readonly #handle: ServiceQueuesOptions['handle'];
  readonly #depart: ServiceQueuesOptions['depart'];

  constructor({ queue, log, saturation, handle, depart }: ServiceQueuesOptions) {
    this.#queue = queue;
    this.#log = log;
    this.#saturation = saturation;
    this.#handle = handle;
    this.#depart = depart;
  }

  /** Call it before the process of a protocol's node with a capacity boots. */
  pace(node: SimNode): void {
    const work = this.#queueOf(node, 'work');
    node.mayQueueEvents = true;
    node.pacer = new Pacer({
      queue: this.#queue,
      saturation: this.#saturation,
      capacity: defined(node.capacity, 'the capacity of a paced node'),
      work,
      handle: (kindAndNode, slot) => this.#serveWork(node, work, kindAndNode, slot),
      depart: (outbox) => this.#depart(node, outbox),
    });
  }

  /** Serves an event of a node with a queue, or lets the event wait. */
  enqueue(node: SimNode, kindAndNode: number, slot: number): void {
    const inbox = unpackKind(kindAndNode) === QueuedEvent.packet ? node.inbox : undefined;
    if (inbox === undefined) this.#enqueueWork(node, kindAndNode, slot);
    else inbox.add(kindAndNode, slot);
  }

  /** An operation keeps a slow node busy for as long as an event does. */
  charge({ work }: SimNode): void {
    work?.charge(this.#queue.nowUs);
  }

  stop(node: SimNode, queue: 'work' | 'inbox'): void {
    this.#queueOf(node, queue).isStopped = true;
    node.mayQueueEvents = node.machine === undefined;
  }

  resume(node: SimNode, queue: 'work' | 'inbox'): void {
    this.#queueOf(node, queue).isStopped = false;
    this.#advance(node);
  }

  /** Slows the node down: `costUs` is the service time of each event. */
  setCost(node: SimNode, costUs: number): void {
    this.#queueOf(node, 'work').costUs = costUs;
    node.mayQueueEvents = node.machine === undefined;
  }

  clearCost(node: SimNode): void {
    this.#queueOf(node, 'work').costUs = 0;
    this.#advance(node);
  }

  #advance(node: SimNode): void {
    for (const queue of [node.inbox, node.work]) {
      if (queue === undefined || queue.isStopped) continue;
      this.#log.addBacklog(queue.length);
      if (node.pacer !== undefined && queue === node.work) node.pacer.advance();
      else if (queue.costUs === 0) queue.requeueAll(this.#queue);
      else if (!queue.isEmpty) this.#scheduleNext(node, queue);
    }
    if (node.inbox?.isPassThrough === true) node.inbox = undefined;
    if (node.work?.isPassThrough === true && node.pacer === undefined) node.work = undefined;
    node.mayQueueEvents = node.machine === undefined && (node.inbox !== undefined || node.work !== undefined);
    node.machine?.runQueue.scheduleNextTask();
  }

  #enqueueWork(node: SimNode, kindAndNode: number, slot: number): void {
    const { work, pacer } = node;
    if (work === undefined) this.#handle(node, kindAndNode, slot);
    else if (pacer !== undefined) {
      work.add(kindAndNode, slot);
      pacer.advance();
    } else if (work.isEmpty && work.isReady(this.#queue.nowUs)) this.#serveWork(node, work, kindAndNode, slot);
    else {
      work.add(kindAndNode, slot);
      if (!work.isStopped) this.#scheduleNext(node, work);
    }
  }

  /** Only an event that is handled takes time; a stale timer does not. */
  #serveWork(node: SimNode, work: ServiceQueue, kindAndNode: number, slot: number): void {
    const eventCountBefore = this.#log.event;
    this.#handle(node, kindAndNode, slot);
    if (this.#log.event !== eventCountBefore) work.charge(this.#queue.nowUs);
  }

  /** Serves the first waiting event as soon as the queue is ready. */
  #scheduleNext(node: SimNode, queue: ServiceQueue): void {
    const { nowUs } = this.#queue;
    const atUs = Math.max(queue.readyUs, nowUs);
    if (queue.wakeUs === atUs) return;
    queue.wakeUs = atUs;
    this.#queue.schedule(atUs, () => {
      if (queue.wakeUs !== atUs) return;
      queue.wakeUs = -1;
      if (queue.isEmpty || queue.isStopped) return;
      if (queue.isReady(this.#queue.nowUs))
        queue.takeFirst((kindAndNode, slot) => this.#serveWork(node, queue, kindAndNode, slot));
      if (!queue.isEmpty) this.#scheduleNext(node, queue);
    });
  }

  #queueOf(node: SimNode, queue: 'work' | 'inbox'): ServiceQueue {
    node[queue] ??= new ServiceQueue();
    return node[queue];
  }
}
