import { type ProcessHistories, RunningHash } from './digest/digest.ts';
import { hashAppend, hashString } from './digest/value-hash.ts';
import type { DiskCompletions } from './disk/context.ts';
import { type EventQueue, kindOf, nodeOf, QueuedEvent } from './engine/event-queue.ts';
import type { InFlightPackets } from './network/transport.ts';
import type { SimNodes } from './nodes/node.ts';
import type { Timers } from './nodes/timers.ts';

/**
 * A hash of the state of a run: the time, the history of each process (its inputs since it booted), each disk with its
 * pending operations, and every pending event with its time. Two runs of one scenario in the same state stay equal as
 * long as their decisions are equal. Computed from scratch at each call, so that runs that never compare states pay
 * nothing. Left out: link faults, slowed processes, changed clocks, and the order of a rescheduled timer within its
 * microsecond.
 */
export class StateHasher {
  readonly #run: RunParts;

  constructor(run: RunParts) {
    this.#run = run;
  }

  /** 53 bits. `extra` is a digest of state outside the simulator. */
  digest(extra = 0): number {
    const { queue, histories, nodes } = this.#run;
    const state = new RunningHash();
    state.add(queue.nowUs | 0);
    state.add(extra);
    state.add(histories.checkerInput.a);
    state.add(histories.checkerInput.b);
    for (const node of nodes) {
      if (node === undefined) continue;
      const { a, b } = histories.historyOf(node.id);
      state.add(a);
      state.add(b);
      // The number of boots, negated if the node is not up.
      state.add(node.state === 'up' ? node.incarnation : -node.incarnation);
      state.add(node.disk.digest);
    }
    const pending: PendingEvent[] = [];
    queue.forEach((timeUs, kindAndNode, slot) => {
      const one = this.#pendingEvent(timeUs, kindAndNode, slot);
      if (one !== undefined) pending.push(one);
    });
    // A stable sort: events of the same time keep their order.
    pending.sort((one, other) => one.timeUs - other.timeUs);
    for (const { timeUs, contentHash } of pending) {
      state.add(timeUs | 0);
      state.add(contentHash);
    }
    return (state.a >>> 0) * 2 ** 21 + (state.b >>> 11);
  }

  /** Undefined for an event that will have no effect. */
  #pendingEvent(timeUs: number, kindAndNode: number, slot: number): PendingEvent | undefined {
    const { inFlight, timers, completions, nodes } = this.#run;
    switch (kindOf(kindAndNode)) {
      case QueuedEvent.packet:
        return {
          timeUs,
          contentHash: hashAppend(hashAppend(kindAndNode, inFlight.from(slot)), inFlight.contentHash(slot)),
        };
      case QueuedEvent.timer: {
        const { isArmed, queuedUs, fireAtUs, name } = timers.get(slot);
        // A rescheduled timer may leave stale events in the queue. Only the one at `queuedUs` counts.
        if (!isArmed || queuedUs !== timeUs) return undefined;
        return { timeUs: fireAtUs, contentHash: hashAppend(kindAndNode, hashString(name)) };
      }
      case QueuedEvent.disk: {
        const { incarnation, requestHash } = completions.get(slot);
        const node = nodes[nodeOf(kindAndNode)];
        if (node?.state === 'down' || node?.incarnation !== incarnation) return undefined;
        return { timeUs, contentHash: hashAppend(kindAndNode, requestHash) };
      }
      default:
        return { timeUs, contentHash: kindAndNode };
    }
  }
}

/** The objects that hold the state of a run. */
interface RunParts {
  readonly histories: ProcessHistories;
  readonly queue: EventQueue;
  readonly nodes: SimNodes;
  readonly timers: Timers;
  readonly inFlight: InFlightPackets;
  readonly completions: DiskCompletions;
}

interface PendingEvent {
  readonly timeUs: number;
  readonly contentHash: number;
}
