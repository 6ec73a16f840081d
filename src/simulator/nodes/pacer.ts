/**
 * Paces the process of a protocol whose node has a `capacity`. Each packet that the process receives or sends takes the
 * same time, and the process does one thing at a time. With a cost of 50 µs:
 *
 * 1. A packet arrives at 0 µs. Its handler runs at 50 µs, and sends to three nodes.
 * 2. A timer is due at 120 µs, and waits.
 * 3. The three packets leave at 100, 150 and 200 µs. A crash at 160 µs would take the third.
 * 4. The timer fires at 200 µs.
 *
 * Timers and disk completions take no time. An operation of the workload does not wait, but its packets do. Left out:
 * several processors, the size of a packet, and a limit of the queues.
 */
import { Queue } from '../../base/queue.ts';
import { type EventQueue, QueuedEvent, unpackKind } from '../engine/event-queue.ts';
import type { OutgoingPacket } from './outgoing-packet.ts';
import type { ServiceQueue } from './service-queue.ts';

/** What all paced processes of a run have in common. */
export class Saturation {
  /** No process has work that ends later; -1 if none ever had work. */
  busyUntilUs = -1;
}

interface PacerParts {
  readonly queue: EventQueue;
  readonly saturation: Saturation;
  /** Has the cost of a packet, and accounts for the busy time. */
  readonly capacity: ServiceQueue;
  /** The events that wait. A pause stops this queue, and the fault `slow` gives it a cost of its own. */
  readonly work: ServiceQueue;
  handle(kindAndNode: number, slot: number): void;
  /** Must take the first packet of the outbox, unless the process crashes. */
  depart(outbox: Queue<OutgoingPacket>): void;
}

export class Pacer {
  /** The number of incoming packets and other events that the process has handled. */
  handledCount = 0;
  /** The packets that the process has sent, and that have not left yet. */
  readonly #outbox = new Queue<OutgoingPacket>();
  readonly #parts: PacerParts;
  #state: 'idle' | 'sending' | 'receiving' | 'ended' = 'idle';

  constructor(parts: PacerParts) {
    this.#parts = parts;
  }

  /** The number of incoming packets, outgoing packets and other events that wait. */
  get backlog(): number {
    return this.#parts.work.length + this.#outbox.length;
  }

  send(packet: OutgoingPacket): void {
    this.#outbox.push(packet);
    this.advance();
  }

  /** Begins the next task, unless one is under way. Call it when an event joins `work`, and when a pause ends. */
  advance(): void {
    const { queue, saturation, capacity, work } = this.#parts;
    if (this.#state !== 'idle' || work.isStopped) return;
    const isSending = this.#outbox.length > 0;
    if (!isSending && work.isEmpty) return;
    const { nowUs } = queue;
    if (isSending || unpackKind(work.firstKindAndNode) === QueuedEvent.packet) capacity.charge(nowUs);
    const endUs = Math.max(nowUs, capacity.readyUs);
    saturation.busyUntilUs = Math.max(saturation.busyUntilUs, endUs);
    const isSlowed = !isSending && work.costUs > 0;
    this.#state = isSending ? 'sending' : 'receiving';
    queue.schedule(isSlowed ? Math.max(endUs, work.readyUs) : endUs, this.#completeTask);
  }

  /** The process has ended. Returns the packets that have not left. */
  end(): readonly OutgoingPacket[] {
    this.#state = 'ended';
    this.#parts.capacity.cancel(this.#parts.queue.nowUs);
    return this.#outbox.toArray();
  }

  /** A task that a pause has interrupted begins again after the pause. */
  readonly #completeTask = (): void => {
    const { work, handle, depart } = this.#parts;
    if (!work.isStopped && this.#state === 'sending') depart(this.#outbox);
    else if (!work.isStopped && this.#state === 'receiving') {
      this.handledCount++;
      work.takeFirst(handle);
    }
    if (this.#state === 'ended') return;
    this.#state = 'idle';
    this.advance();
  };
}
