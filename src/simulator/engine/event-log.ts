/**
 * The event log. Every part of the simulator reports its events here. The log numbers them and passes them on to the
 * digest, the tracer, the counters and the observer.
 */
import type {
  AnyPacket,
  ContractViolation,
  EnvironmentEvents,
  Message,
  MessageId,
  NodeId,
  Observations,
  RoomId,
} from '../../contract/index.ts';
import type { RunDigest } from '../digest/digest.ts';
import { DigestTag } from '../digest/value-hash.ts';
import { type EventKind, eventKinds } from '../events.ts';
import { hashText } from '../random/index.ts';
import type { EventQueue } from './event-queue.ts';
import type { Happening, PacketEventKind, TraceEntry, Tracer } from './trace.ts';

const eventsPerBacklogEntry = 10;

/** Receives observations and environment events. In a run, this is the checker. */
export interface RunObserver extends Observations, EnvironmentEvents {
  /** Whether a violation was found that ends the run. */
  readonly isDecided: boolean;
  /** `byUs` is negative for a step back. */
  clockStepped(node: NodeId, byUs: number): void;
  /** The failure detector has yet to report a crash to some process, until `dueUs`. Such periods may overlap. */
  detectionStarted(dueUs: number): void;
  detectionEnded(): void;
  /** An operator's command for a program. Commands may overlap. */
  commandStarted(node: NodeId): void;
  commandEnded(node: NodeId): void;
  /** The fault `handler-error` has hit this message at this client. */
  handlerFailed(node: NodeId, message: MessageId): void;
  /** The client library reports a failed callback, which ends its connection. */
  clientFailed(node: NodeId): void;
  /** A step of a program is delayed. Holds may overlap. */
  holdStarted(): void;
  holdEnded(): void;
}

type WatchedEntry = Record<'what' | 'name' | 'detail' | 'diskArguments' | 'node' | 'other' | 'atUs', unknown>;

export class EventLog {
  /** The number of the current event, which is also the count of events so far. */
  event = 0;
  /** The node of the current event; 0 if it has none. */
  node: NodeId = 0;
  /** How many observations processes have reported, not counting coverage points. */
  reports = 0;
  /** Until this event, a burst may be the backlog of a fault that has ended. */
  #backlogEndEvent = 0;
  readonly observer: RunObserver;
  readonly digest: RunDigest;
  tracer: Tracer | undefined;
  /** Gets each entry without its rarer fields. The object and its list of values are used again, so the watcher must copy what it keeps. */
  watcher: ((entry: TraceEntry) => void) | undefined;
  /** A watcher may inject a fault, which has entries of its own. So there is an object for each depth of such calls. */
  readonly #watchedEntries: WatchedEntry[] = [];
  #watchDepth = 0;
  /** One is enough, because only a handler delivers, and handlers do not nest. */
  readonly #watchedMessage: unknown[] = [];
  readonly counters = new FaultCounters(() => this.event);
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

  /** A clog or a pause has ended, and releases this many events at once. Each may cause a few more. */
  addBacklog(count: number): void {
    this.#backlogEndEvent = Math.max(this.#backlogEndEvent, this.event) + eventsPerBacklogEntry * count;
  }

  /** If so, many events without progress are neither a flood nor a loop. */
  get isDrainingBacklog(): boolean {
    return this.event < this.#backlogEndEvent;
  }

  /**
   * Begins a new event, and traces it. The digest covers `count` and `contentHash`. `cause` is the number of the event
   * that led to this one.
   */
  recordEvent(happening: Happening, node: NodeId, count: number, contentHash: number, cause = 0): void {
    this.#beginEvent(eventKinds[happening.what], node, count, contentHash);
    this.trace(happening, node, 0, cause);
  }

  /** Like `recordEvent`, for the hot path: allocates nothing unless the run is traced. */
  recordArrival(
    kind: EventKind<'receive' | 'corrupt'>,
    node: NodeId,
    from: NodeId,
    contentHash: number,
    cause: number,
    packet: AnyPacket,
  ): void {
    this.#beginEvent(kind, node, from, contentHash);
    this.tracePacket(kind.name, node, from, packet, cause);
  }

  #beginEvent(kind: EventKind, node: NodeId, other: number, contentHash: number): void {
    this.event++;
    this.node = node;
    this.digest.addEvent(this.#queue.nowUs, kind.number, node, other, contentHash);
  }

  /** Undefined if nobody reads the entries. */
  get reader(): object | undefined {
    return this.tracer ?? this.watcher;
  }

  dropFinishedTracer(): void {
    if (this.event > (this.tracer?.lastEvent ?? this.event)) this.tracer = undefined;
  }

  /** Adds an entry to the trace within the current event. */
  trace(happening: Happening, node: NodeId, other: NodeId = 0, cause = this.event): void {
    this.tracer?.record({ event: this.event, cause, atUs: this.#queue.nowUs, node, other, ...happening });
    if (this.watcher === undefined) return;
    const { what, name, detail } = happening;
    this.#watch(what, name, detail, node, other, what === 'disk' ? happening.diskArguments : undefined);
  }

  /** Like `trace`, for the hot path. */
  tracePacket(what: PacketEventKind, node: NodeId, other: NodeId, detail: AnyPacket, cause = this.event): void {
    this.tracer?.record({ event: this.event, cause, atUs: this.#queue.nowUs, node, other, what, detail });
    if (this.watcher !== undefined) this.#watch(what, undefined, detail, node, other, undefined);
  }

  /** Like `trace`, for the hot path. */
  traceMessage(name: 'delivered' | 'applied', node: NodeId, room: RoomId, position: number, message: Message): void {
    const { event } = this;
    const what = 'observe';
    this.tracer?.record({
      event,
      cause: event,
      atUs: this.#queue.nowUs,
      node,
      other: 0,
      what,
      name,
      detail: [room, position, message],
    });
    if (this.watcher === undefined) return;
    const detail = this.#watchedMessage;
    detail[0] = room;
    detail[1] = position;
    detail[2] = message;
    this.#watch(what, name, detail, node, 0, undefined);
  }

  #watch(what: string, name: unknown, detail: unknown, node: NodeId, other: NodeId, diskArguments: unknown): void {
    this.#watchedEntries[this.#watchDepth] ??= { what, name, detail, diskArguments, node, other, atUs: 0 };
    const entry = this.#watchedEntries[this.#watchDepth++] as WatchedEntry;
    entry.what = what;
    entry.name = name;
    entry.detail = detail;
    entry.diskArguments = diskArguments;
    entry.node = node;
    entry.other = other;
    entry.atUs = this.#queue.nowUs;
    this.watcher?.(entry as TraceEntry);
    this.#watchDepth--;
  }

  recordContractViolation(node: NodeId, violation: ContractViolation): void {
    this.trace({ what: 'violation', detail: violation }, node);
    this.digest.addDetail(DigestTag.violation, node, 0, hashText(violation.check));
    this.observer.contractBroken(node, violation);
  }
}

/** How often each kind of fault happened in a run, by name, in order of first occurrence. */
export class FaultCounters {
  readonly #counts = new Map<string, number>();
  readonly #countsAtNodes = new Map<string, number>();
  readonly #currentEvent: () => number;

  /** The number of the event in which the first fault happened. Infinite until then. */
  firstFaultEvent = Number.POSITIVE_INFINITY;
  /** The same without restarts, which also follow when a program exits by itself. */
  firstInjectedFaultEvent = Number.POSITIVE_INFINITY;
  /** By name, the event of the first such fault. */
  readonly firstEvents = new Map<string, number>();
  #isClosed = false;
  onInstantFault: ((name: string, node: NodeId) => void) | undefined;

  constructor(currentEvent: () => number) {
    this.#currentEvent = currentEvent;
  }

  /** `affectedNode` is given for a fault without a duration, which no other event reports to the checker. */
  count(name: string, affectedNode?: NodeId, node = affectedNode): void {
    if (node !== undefined) this.#countsAtNodes.set(`${name} ${node}`, this.at(name, node) + 1);
    this.attempt(name, affectedNode);
    if (!this.#isClosed) this.#counts.set(name, this.of(name) + 1);
  }

  /** Like `count`, for a fault that may have harmed the system, but is not yet known to have been injected. */
  attempt(name: string, affectedNode?: NodeId): void {
    this.firstFaultEvent = Math.min(this.firstFaultEvent, this.#currentEvent());
    if (name !== 'restart') this.firstInjectedFaultEvent = Math.min(this.firstInjectedFaultEvent, this.#currentEvent());
    if (affectedNode !== undefined) this.onInstantFault?.(name, affectedNode);
    if (!this.#isClosed && !this.firstEvents.has(name)) this.firstEvents.set(name, this.#currentEvent());
  }

  /** Ends the counting. The final crash must not pass for a fault that the scenario has planned. */
  close(): void {
    this.#isClosed = true;
  }

  of(name: string): number {
    return this.#counts.get(name) ?? 0;
  }

  /** Only of counts that have named their node. */
  at(name: string, node: NodeId): number {
    return this.#countsAtNodes.get(`${name} ${node}`) ?? 0;
  }

  get all(): ReadonlyMap<string, number> {
    return this.#counts;
  }
}
