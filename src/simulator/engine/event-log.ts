/**
 * The event log. Every part of the simulator reports its events here. The log numbers them and passes them on to the
 * digest, the tracer, the counters and the observer.
 */
import type { ContractViolation, EnvironmentEvents, NodeId, Observations } from '../../contract/index.ts';
import type { RunDigest } from '../digest/digest.ts';
import { DigestTag } from '../digest/value-hash.ts';
import { hashText } from '../random/index.ts';
import type { EventQueue } from './event-queue.ts';
import { type EventKind, eventKinds, type TraceEntry, type Tracer } from './events.ts';

/** Receives observations and environment events. In a run, this is the checker. */
export interface RunObserver extends Observations, EnvironmentEvents {
  /** Whether a violation was found that ends the run. */
  readonly isDecided: boolean;
}

export class EventLog {
  /** The number of the current event, which is also the count of events so far. */
  event = 0;
  /** How many observations processes have reported, not counting coverage points. */
  reports = 0;
  readonly observer: RunObserver;
  readonly digest: RunDigest;
  readonly tracer: Tracer | undefined;
  readonly counters = new Counters(() => this.event);
  readonly #queue: EventQueue;

  constructor(
    queue: EventQueue,
    to: { readonly observer: RunObserver; readonly digest: RunDigest; readonly tracer?: Tracer | undefined },
  ) {
    this.#queue = queue;
    this.observer = to.observer;
    this.digest = to.digest;
    this.tracer = to.tracer;
  }

  /**
   * Begins a new event. `other` is the sender of a packet, or another number that the digest should cover. `cause` is
   * the number of the event that led to it. The rest is for the trace.
   */
  recordEvent(
    kind: EventKind<TraceEntry['what']>,
    node: NodeId,
    other: number,
    contentHash: number,
    cause = 0,
    detail?: unknown,
    name?: string,
    diskArguments?: readonly unknown[],
  ): void {
    this.event++;
    this.digest.addEvent(this.#queue.nowUs, kind.number, node, other, contentHash);
    if (this.tracer === undefined) return;
    const sender = kind === eventKinds.receive || kind === eventKinds.corrupt ? other : 0;
    const atUs = this.#queue.nowUs;
    this.tracer.record({
      event: this.event,
      cause,
      atUs,
      node,
      what: kind.name,
      other: sender,
      detail,
      name,
      diskArguments,
    });
  }

  /** Adds an entry to the trace within the current event. */
  trace(what: TraceEntry['what'], node: NodeId, other: NodeId, cause: number, detail?: unknown, name?: string): void {
    this.tracer?.record({ event: this.event, cause, atUs: this.#queue.nowUs, node, what, other, detail, name });
  }

  recordContractViolation(node: NodeId, violation: ContractViolation): void {
    this.trace('violation', node, 0, this.event, violation);
    this.digest.addDetail(DigestTag.violation, node, 0, hashText(violation.check));
    this.observer.contractBroken(node, violation);
  }
}

/** How often each kind of fault happened in a run, by name, in order of first occurrence. */
export class Counters {
  readonly #counts = new Map<string, number>();
  readonly #currentEvent: () => number;

  /** The number of the event in which the first fault happened. Infinite until then. */
  firstFaultEvent = Number.POSITIVE_INFINITY;
  onCount: ((name: string) => void) | undefined;

  constructor(currentEvent: () => number) {
    this.#currentEvent = currentEvent;
  }

  count(name: string): void {
    if (this.#counts.size === 0) this.firstFaultEvent = this.#currentEvent();
    this.onCount?.(name);
    this.#counts.set(name, (this.#counts.get(name) ?? 0) + 1);
  }

  of(name: string): number {
    return this.#counts.get(name) ?? 0;
  }

  get all(): ReadonlyMap<string, number> {
    return this.#counts;
  }
}
