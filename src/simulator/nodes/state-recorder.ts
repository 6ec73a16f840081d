/**
 * Calls the `state()` of a process after its handlers, and traces each new value. The entries bypass the event log, so
 * neither the digest nor a fault that waits for an event sees them. A tracer says which handlers matter, and large states
 * have a budget. It counts items and not time, so that each run reads the same states.
 */
import type { AnyPacket, NodeId, Process } from '../../contract/index.ts';
import type { EventLog } from '../engine/event-log.ts';
import type { EventQueue } from '../engine/event-queue.ts';
import type { Tracer } from '../engine/trace.ts';
import { guard, runGuarded } from '../sandbox/guard.ts';
import { describeThrown } from '../sandbox/stack-trace.ts';
import type { SimNode } from './node.ts';
import { placeholder, type SizedSnapshot, type StateSnapshot, sizedSnapshotOf } from './state-snapshot.ts';

export interface StateTracer extends Tracer {
  /** A snapshot has these keys of a large record, beside its last ones. */
  readonly keptKeys: readonly string[];
  /** `named`: the node's handler has touched a message of the finding. Undefined if the tracer needs no state. */
  interestIn(node: NodeId, event: number): 'named' | 'near' | undefined;
}

/** The `detail` of a `state` entry from which on the state of its node is unknown, until the next such entry. */
export const unreadState = placeholder('not recorded');

/** Reading an item takes about 0.2 µs. A state of this size has no budget, so that a usual failure has all states. */
const smallStateItems = 500;

/** The items of larger states that a trace may read for each kind of interest. It bounds their cost at about a second. */
const budgetItems = 2_000_000;

export interface StateRecorder {
  /** No handler may be running, so that the host rejects every call. */
  record(node: SimNode): void;
}

export function stateRecorderOf(
  queue: EventQueue,
  log: EventLog,
  tracers: readonly StateTracer[],
): StateRecorder | undefined {
  if (tracers.length === 0) return undefined;
  const readers = tracers.map((tracer) => new StateReader(queue, log, tracer));
  return {
    record(node) {
      for (const reader of readers) reader.record(node);
    },
  };
}

interface Reading {
  /** Each boot has an entry, even if its state equals the last one. */
  readonly process: Process<AnyPacket>;
  readonly snapshot: StateSnapshot;
  readonly sizeItems: number;
}

class StateReader implements StateRecorder {
  readonly #queue: EventQueue;
  readonly #log: EventLog;
  readonly #tracer: StateTracer;
  readonly #latest = new Map<NodeId, Reading>();
  readonly #itemsLeft = { named: budgetItems, near: budgetItems };

  constructor(queue: EventQueue, log: EventLog, tracer: StateTracer) {
    this.#queue = queue;
    this.#log = log;
    this.#tracer = tracer;
  }

  record({ id, process: running, interruption }: SimNode): void {
    const { event } = this.#log;
    if (running === undefined || event > (this.#tracer.lastEvent ?? event)) return;
    // An interrupted handler has run past its crash, to a state that the process never had.
    if (interruption !== undefined || !('state' in running)) return;
    const latest = this.#latest.get(id);
    const previous = latest?.process === running ? latest.snapshot : undefined;
    const sizeItems = latest?.sizeItems ?? 0;
    const isRead = this.#pays(this.#tracer.interestIn(id, event), sizeItems);
    if (!isRead && previous === unreadState) return;
    const read = isRead ? readState(running, previous, this.#tracer.keptKeys) : { snapshot: unreadState, sizeItems };
    if (read === undefined) return;
    this.#latest.set(id, { process: running, ...read });
    const detail = read.snapshot;
    if (detail === previous) return;
    this.#tracer.record({ event, cause: event, atUs: this.#queue.nowUs, node: id, other: 0, what: 'state', detail });
  }

  /** The last size of a state stands for its next one. */
  #pays(interest: 'named' | 'near' | undefined, sizeItems: number): boolean {
    if (interest === undefined) return false;
    if (sizeItems <= smallStateItems) return true;
    this.#itemsLeft[interest] -= sizeItems;
    return this.#itemsLeft[interest] >= 0;
  }
}

/** An exception or a contract violation becomes the value. The copy is guarded too, because it runs getters. */
function readState(
  running: Process<AnyPacket>,
  previous: StateSnapshot | undefined,
  keptKeys: readonly string[],
): SizedSnapshot | undefined {
  let read: SizedSnapshot | undefined;
  try {
    read = runGuarded(() =>
      typeof running.state === 'function' ? sizedSnapshotOf(running.state(), previous, keptKeys) : undefined,
    );
  } catch (thrown) {
    read = { snapshot: placeholder(`state() throws ${describeThrown(thrown)}`), sizeItems: 0 };
  }
  const [violation] = guard.contractViolations.splice(0);
  return violation === undefined ? read : { snapshot: placeholder(`state() ${violation.description}`), sizeItems: 0 };
}
