/**
 * The operations of a disk: their latency, their effect, and their random faults. Operations complete in any order.
 * During a stall they wait, and complete afterwards in the order in which they became due. Left out: a queue in the
 * device.
 */

import type { DiskCallback, DiskError, NodeId } from '../../contract/index.ts';
import { hashAppend, hashDiskValue, hashString } from '../digest/value-hash.ts';
import type { LatencyDistribution } from '../engine/latency.ts';
import type { DiskArgument, DiskOperationKind } from '../engine/trace.ts';
import { bernoulli, type DiskDecision, diskDecision, type OperationId, uniformBelow } from '../random/index.ts';
import type { DiskCompletion, DiskContext } from './context.ts';

export interface DiskOwner {
  readonly id: NodeId;
  readonly name: string;
}

/** The operations of one kind on files that differ only in their numbers, across restarts. */
interface OperationSeries {
  readonly kind: DiskOperationKind;
  readonly maskedName: string;
  readonly kindHash: number;
  count: number;
  readonly defaultUs: number;
  /** Turns a random unsigned 32-bit word into a latency. */
  drawUs(word: number): number;
}

/** `value` is meaningless if `error` is set. */
export interface DiskResult<Value> {
  readonly error: DiskError | undefined;
  readonly value: Value;
}

export interface DiskOperation<Value> {
  readonly kind: DiskOperationKind;
  readonly maskedName: string;
  /** Its arguments without the callback, for the digest. */
  readonly diskArguments: readonly DiskArgument[];
  /** More arguments for the trace. They are no part of the digest. */
  readonly tracedOnly?: readonly DiskArgument[];
  /** The file lies on another device, so the operation neither stalls nor fails. */
  readonly isSpared?: boolean;
  /** Called at most once. */
  effect(operationId: OperationId): DiskResult<Value>;
  /** The value that goes with an error. */
  readonly valueOnError: Value;
  /**
   * Replaces `effect` when the device fails. Without this method, a failure has no effect (mode 1) or the full effect
   * (mode 2).
   */
  fail?(mode: 1 | 2): void;
}

interface InFlightOperation {
  readonly operationId: OperationId;
  readonly operation: DiskOperation<unknown>;
}

/** The duration of each kind of operation, as a multiple of half the write latency. */
const latencyHalves: Readonly<Record<DiskOperationKind, number>> = {
  list: 2,
  size: 2,
  read: 1,
  create: 2,
  write: 2,
  truncate: 2,
  sync: 20,
  rename: 2,
  remove: 2,
  syncDirectory: 20,
};

const readOnlyKinds: ReadonlySet<DiskOperationKind> = new Set(['list', 'size', 'read']);

export class DiskOperations {
  /** Divides each latency. */
  speedup = 1;
  readonly #node: DiskOwner;
  readonly #latency: LatencyDistribution;
  readonly #context: DiskContext;
  readonly #faultInjector: DiskFaultInjector;
  /** Defined while the device stalls. */
  #stalled: DiskCompletion[] | undefined;
  /** By masked name, then kind. */
  readonly #series = new Map<string, Map<DiskOperationKind, OperationSeries>>();
  /** In order of issue. */
  readonly #inFlight = new Set<InFlightOperation>();

  constructor(node: DiskOwner, latency: LatencyDistribution, context: DiskContext, faultInjector: DiskFaultInjector) {
    this.#faultInjector = faultInjector;
    this.#node = node;
    this.#latency = latency;
    this.#context = context;
  }

  /** Whether a change or a sync is in flight. */
  get isWriting(): boolean {
    return [...this.#inFlight].some(({ operation }) => !readOnlyKinds.has(operation.kind));
  }

  /** Begins an operation. Its effect and then `done` follow, unless a crash comes first. */
  issue<Value>(incarnation: number, operation: DiskOperation<Value>, done: DiskCallback<Value>): void {
    const { kind } = operation;
    const series = this.#seriesOf(kind, operation.maskedName);
    const operationId = this.#nextIdIn(series);
    const delayUs = this.#context.decisions.decide(
      diskDecision(operationId, 'latency'),
      series.defaultUs,
      series.drawUs,
    );
    const inFlight = { operationId, operation };
    this.#inFlight.add(inFlight);
    const requestHash = hashAppend(series.kindHash, hashDiskValue(operation.diskArguments));
    const source = this.#context.sources?.lineOfCall('disk');
    const complete = () => {
      if (this.#stalled !== undefined && !operation.isSpared) {
        this.#stalled.push(completion);
        return undefined;
      }
      if (!this.#inFlight.delete(inFlight)) return undefined;
      const { error, value } = this.#perform(operation, operationId);
      const resultHash = hashAppend(hashDiskValue(error?.code), hashDiskValue(value));
      const contentHash = hashAppend(requestHash, resultHash);
      return {
        kind,
        diskArguments: operation.tracedOnly
          ? [...operation.diskArguments, ...operation.tracedOnly]
          : operation.diskArguments,
        contentHash,
        failure: error?.code,
        source,
        done: () => done(error, value),
      };
    };
    const completion: DiskCompletion = { incarnation, requestHash, complete };
    this.#context.completions.schedule(this.#node.id, Math.trunc(delayUs / this.speedup), completion, operationId);
  }

  /** The id for a change that takes effect at once. */
  nextId(kind: DiskOperationKind, maskedName: string): OperationId {
    return this.#nextIdIn(this.#seriesOf(kind, maskedName));
  }

  #nextIdIn(series: OperationSeries): OperationId {
    return { operation: series.kind, node: this.#node.name, file: series.maskedName, nth: ++series.count };
  }

  /**
   * Runs kernel work after a delay, or at the end of a stall. It belongs to no process, and is not logged as an event.
   */
  inBackground(delayUs: number, work: () => void): void {
    const complete = () => {
      if (this.#stalled === undefined) work();
      else this.#stalled.push(completion);
      return undefined;
    };
    const completion: DiskCompletion = { incarnation: 0, requestHash: 0, complete };
    this.#context.completions.schedule(this.#node.id, delayUs, completion);
  }

  stall(): void {
    this.#stalled ??= [];
  }

  resume(): void {
    const stalled = this.#stalled ?? [];
    this.#stalled = undefined;
    for (const completion of stalled) this.#context.completions.schedule(this.#node.id, 0, completion);
  }

  /** The process ends. Each operation in flight takes effect now or never, and no callback runs. */
  crash(): void {
    const inFlight = [...this.#inFlight];
    this.#inFlight.clear();
    for (const { operationId, operation } of inFlight) {
      if (readOnlyKinds.has(operation.kind)) continue;
      // `landed`: whether the operation took effect before the crash.
      if (this.#context.decisions.decide(diskDecision(operationId, 'landed'), 1, (word) => uniformBelow(word, 2)) === 1)
        operation.effect(operationId);
    }
  }

  /** Drops all operations in flight: the data is gone. */
  discardAll(): void {
    this.#inFlight.clear();
  }

  #perform<Value>(operation: DiskOperation<Value>, operationId: OperationId): DiskResult<Value> {
    const mode = operation.isSpared ? 0 : this.#faultInjector.drawFailure(operation.kind, operationId);
    if (mode === 0) return operation.effect(operationId);
    if (operation.fail !== undefined) operation.fail(mode);
    else if (mode === 2) operation.effect(operationId);
    const message = `the device failed at ${operation.kind} ${operation.maskedName}`;
    return { error: { code: 'io', message }, value: operation.valueOnError };
  }

  #seriesOf(kind: DiskOperationKind, maskedName: string): OperationSeries {
    const kinds = this.#series.getOrInsertComputed(maskedName, () => new Map<DiskOperationKind, OperationSeries>());
    let series = kinds.get(kind);
    if (series === undefined) {
      const latency = this.#latency;
      const scale = (us: number) => Math.trunc((us * latencyHalves[kind]) / 2);
      series = {
        kind,
        maskedName,
        kindHash: hashString(kind),
        count: 0,
        defaultUs: scale(latency.medianUs),
        drawUs: (word) => scale(latency.draw(word)),
      };
      kinds.set(kind, series);
    }
    return series;
  }
}

/** How often each random fault happens, in parts per million. */
export interface DiskFaults {
  /** `read`, `size` and `list` fail. */
  readonly failReadPpm: number;
  /** `create`, `write`, `truncate`, `rename` and `remove` fail, with or without their effect. */
  readonly failWritePpm: number;
  /** Syncs fail, and the sectors are never made durable unless they are written again. */
  readonly failSyncPpm: number;
  /** Syncs report success and make nothing durable. */
  readonly liePpm: number;
  /** Half of an unsynced sector survives a power loss. */
  readonly tearPpm: number;
}

export const noFaults: DiskFaults = {
  failReadPpm: 0,
  failWritePpm: 0,
  failSyncPpm: 0,
  liePpm: 0,
  tearPpm: 0,
};

type FaultClass = 'read' | 'write' | 'sync';

/** The next operation of this class fails, in one of the two modes of `DiskOperation.fail`. */
export interface PlannedFailure {
  readonly operation: FaultClass;
  readonly mode: 1 | 2;
}

const faultClasses: Readonly<Record<DiskOperationKind, FaultClass>> = {
  list: 'read',
  size: 'read',
  read: 'read',
  create: 'write',
  write: 'write',
  truncate: 'write',
  rename: 'write',
  remove: 'write',
  sync: 'sync',
  syncDirectory: 'sync',
};

export class DiskFaultInjector {
  /** Each fails one operation, the oldest first. */
  readonly plannedFailures = new Set<PlannedFailure>();
  readonly #node: DiskOwner;
  readonly #context: DiskContext;
  #faults: DiskFaults;

  constructor(node: DiskOwner, faults: DiskFaults, context: DiskContext) {
    this.#node = node;
    this.#faults = faults;
    this.#context = context;
  }

  setFaults(faults: DiskFaults): void {
    this.#faults = faults;
  }

  /** 0 for success, or one of the two modes of `DiskOperation.fail`. */
  drawFailure(operation: DiskOperationKind, operationId: OperationId): 0 | 1 | 2 {
    const kind = faultClasses[operation];
    const mode = this.#takePlannedFailure(kind) || this.#drawRandomFailure(kind, operationId);
    if (mode !== 0) this.#context.counters.count(`failed-${kind}`, this.#node.id);
    return mode;
  }

  #takePlannedFailure(kind: FaultClass): 0 | 1 | 2 {
    for (const failure of this.plannedFailures) {
      if (failure.operation !== kind) continue;
      this.plannedFailures.delete(failure);
      return failure.mode;
    }
    return 0;
  }

  #drawRandomFailure(kind: FaultClass, operationId: OperationId): 0 | 1 | 2 {
    const { failReadPpm, failWritePpm, failSyncPpm } = this.#faults;
    const ppm = kind === 'read' ? failReadPpm : kind === 'write' ? failWritePpm : failSyncPpm;
    return ppm === 0 ? 0 : this.#drawMode(diskDecision(operationId, 'failure'), ppm);
  }

  isLyingSync(operationId: OperationId): boolean {
    const { liePpm } = this.#faults;
    if (liePpm === 0) return false;
    if (
      this.#context.decisions.decide(diskDecision(operationId, 'lie'), 0, (word) =>
        bernoulli(word, liePpm) ? 1 : 0,
      ) === 0
    )
      return false;
    this.#context.counters.count('lying-sync');
    this.#context.onDamage?.(this.#node.id, 'lying-sync');
    return true;
  }

  /** The only half of a sector that survives: 1 or 2; 0 if the sector is not torn. */
  tornHalf(decision: DiskDecision): 0 | 1 | 2 {
    return this.#drawMode(decision, this.#faults.tearPpm);
  }

  /** Counts a write that failed because the disk is full. */
  countRefusedWrite(): void {
    this.#context.counters.count('refused-write', this.#node.id);
  }

  #drawMode(decision: DiskDecision, ppm: number): 0 | 1 | 2 {
    if (ppm === 0) return 0;
    const mode = this.#context.decisions.decide(decision, 0, (word) => (bernoulli(word, ppm) ? 1 + (word & 1) : 0));
    return mode === 1 || mode === 2 ? mode : 0;
  }
}
