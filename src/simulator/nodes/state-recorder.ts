/**
 * Calls the `state()` of a process after its handlers, and traces each new value. The entries bypass the event log, so
 * neither the digest nor a fault that waits for an event sees them.
 */
import type { AnyPacket, Process } from '../../contract/index.ts';
import type { EventLog } from '../engine/event-log.ts';
import type { EventQueue } from '../engine/event-queue.ts';
import type { Tracer } from '../engine/trace.ts';
import { guard, runGuarded } from '../sandbox/guard.ts';
import { describeThrown } from '../sandbox/stack-trace.ts';
import type { SimNode } from './node.ts';
import { placeholder, type StateSnapshot, snapshotOf } from './state-snapshot.ts';

export class StateRecorder {
  readonly #queue: EventQueue;
  readonly #log: EventLog;
  readonly #tracer: Tracer;
  /** By process, so that each boot has an entry. */
  readonly #latest = new WeakMap<Process<AnyPacket>, StateSnapshot>();

  constructor(queue: EventQueue, log: EventLog, tracer: Tracer) {
    this.#queue = queue;
    this.#log = log;
    this.#tracer = tracer;
  }

  /** No handler may be running, so that the host rejects every call. */
  record({ id, process: running, interruption }: SimNode): void {
    const { event } = this.#log;
    if (running === undefined || event > (this.#tracer.lastEvent ?? event)) return;
    // An interrupted handler has run past its crash, to a state that the process never had.
    if (interruption !== undefined) return;
    const previous = this.#latest.get(running);
    const detail = readState(running, previous);
    if (detail === undefined || detail === previous) return;
    this.#latest.set(running, detail);
    this.#tracer.record({ event, cause: event, atUs: this.#queue.nowUs, node: id, other: 0, what: 'state', detail });
  }
}

/** An exception or a contract violation becomes the value. The copy is guarded too, because it runs getters. */
function readState(running: Process<AnyPacket>, previous: StateSnapshot | undefined): StateSnapshot | undefined {
  let snapshot: StateSnapshot | undefined;
  try {
    snapshot = runGuarded(() =>
      typeof running.state === 'function' ? snapshotOf(running.state(), previous) : undefined,
    );
  } catch (thrown) {
    snapshot = placeholder(`state() throws ${describeThrown(thrown)}`);
  }
  const [violation] = guard.contractViolations.splice(0);
  return violation === undefined ? snapshot : placeholder(`state() ${violation.description}`);
}
