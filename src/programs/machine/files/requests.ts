/** Turns the system calls of one process into operations of the simulated disk, and their outcomes into events. */

import type { DiskOperation, DiskResult } from '../../../simulator/disk/operations.ts';
import type { DiskArgument, DiskOperationKind } from '../../../simulator/engine/trace.ts';
import type { OperationId } from '../../../simulator/random/index.ts';
import { type FailedCall, isFailure } from '../failure.ts';
import type { Answer, FileEvent } from './calls.ts';
import type { MountTable } from './mount-table.ts';
import { offDiskOperation } from './overlay.ts';

/** The part of a system call that needs the disk. */
export class DiskWork<Value> {
  readonly kind: DiskOperationKind;
  readonly paths: readonly string[];
  readonly effect: (operationId: OperationId) => Value | FailedCall;
  /** More arguments for the trace, and for the digest. */
  tracedArguments: readonly DiskArgument[] = [];
  /** The size after a truncation, only for the trace. */
  newSize: number | undefined;
  /** Applies an I/O error. The disk chooses `variant`: with 2, a failed sync also evicts the dirty pages. */
  fail: (variant: 1 | 2) => void = () => undefined;
  /** More work before the call returns. */
  next: ((value: Value) => CallPlan<Value>) | undefined;

  constructor(
    kind: DiskOperationKind,
    paths: readonly string[],
    effect: (operationId: OperationId) => Value | FailedCall,
  ) {
    this.kind = kind;
    this.paths = paths;
    this.effect = effect;
  }
}

/** The outcome of a call's checks: its result, or the work that is left. */
export type CallPlan<Value> = Value | FailedCall | DiskWork<Value>;

/** Directories may change while a call waits for the disk, so its paths are resolved again at completion. */
export function replanAtCompletion<Value>(plan: () => CallPlan<Value>): CallPlan<Value> {
  const first = plan();
  if (!(first instanceof DiskWork)) return first;
  const work = new DiskWork(first.kind, first.paths, (operationId) => {
    const second = plan();
    return second instanceof DiskWork ? second.effect(operationId) : second;
  });
  work.newSize = first.newSize;
  return work;
}

/** The disk tags each operation with the incarnation of its caller. System calls carry none. */
const noIncarnation = 0;

const writingKinds: readonly DiskOperationKind[] = ['create', 'write', 'truncate', 'rename', 'remove'];

export class DiskDispatcher {
  readonly #mounts: MountTable;
  readonly #beforeDiskCall: (() => void) | undefined;
  readonly #notify: (event: FileEvent) => void;
  readonly #cancelled = new Set<number>();
  #count = 0;
  #isPolling = false;

  constructor(mounts: MountTable, beforeDiskCall: (() => void) | undefined, notify: (event: FileEvent) => void) {
    this.#mounts = mounts;
    this.#beforeDiskCall = beforeDiskCall;
    this.#notify = notify;
  }

  /** The result, or a `pending` id if the call must wait for the disk. An event with that id brings the result. */
  answer<Value>(plan: CallPlan<Value>): Answer<Value> {
    if (!(plan instanceof DiskWork)) return plan;
    if (plan.paths.every((path) => this.#mounts.isTmpfsPath(path))) return plan.effect(offDiskOperation);
    this.#beforeDiskCall?.();
    if (writingKinds.includes(plan.kind)) for (const path of plan.paths) this.#mounts.addWriter(path);
    const pending = ++this.#count;
    this.#start(pending, plan);
    return { pending };
  }

  /**
   * Another machine has changed a shared volume at `path`. Calls `done` in an event of this machine, once for all
   * changes until then.
   */
  poll(path: string, done: () => void): void {
    if (this.#isPolling) return;
    this.#isPolling = true;
    const name = this.#mounts.own.nameOf(path);
    const operation: DiskOperation<undefined> = {
      kind: 'list',
      maskedName: maskedNameOf(name),
      diskArguments: [name],
      isSpared: true,
      valueOnError: undefined,
      effect: () => ({ error: undefined, value: undefined }),
    };
    this.#mounts.device.operations.issue(noIncarnation, operation, () => {
      this.#isPolling = false;
      done();
    });
  }

  cancel(pending: number): void {
    this.#cancelled.add(pending);
  }

  /** Each call of the ended process takes effect now or never, so none completes during the next process. */
  abandon(): void {
    this.#mounts.device.operations.crash();
    this.#isPolling = false;
  }

  #start<Value>(pending: number, work: DiskWork<Value>): void {
    const names = work.paths.map((path) => this.#mounts.own.nameOf(path));
    const operation: DiskOperation<Value | FailedCall> = {
      kind: work.kind,
      // The operation's id is built from this: `log-#`, or `old>new` for a rename.
      maskedName: names.map(maskedNameOf).join('>'),
      diskArguments: [...names, ...work.tracedArguments],
      ...(work.newSize !== undefined && { tracedOnly: [work.newSize] }),
      isSpared: work.paths.every((path) => this.#mounts.isSpared(path)),
      valueOnError: { errno: 'EIO' },
      effect: (operationId) =>
        this.#resultOf(this.#cancelled.has(pending) ? { errno: 'EINTR' } : work.effect(operationId)),
      fail: work.fail,
    };
    this.#mounts.device.operations.issue(noIncarnation, operation, (_, value) => {
      const result = isFailure(value) || work.next === undefined ? value : work.next(value);
      if (result instanceof DiskWork) return this.#start(pending, result);
      this.#notify({ type: 'file-answer', pending, result });
    });
  }

  #resultOf<Value>(value: Value | FailedCall): DiskResult<Value | FailedCall> {
    if (!isFailure(value)) return { error: undefined, value };
    if (value.errno === 'ENOSPC') this.#mounts.device.faultInjector.countRefusedWrite();
    // The disk has no codes for the other errors, so they all count as `missing`, its ENOENT.
    const code = value.errno === 'ENOSPC' ? 'full' : value.errno === 'EIO' ? 'io' : 'missing';
    return { error: { code, message: value.errno }, value };
  }
}

/**
 * Normalizes a path for use in the id of a disk operation. A replay finds its faults by these ids, which cannot contain
 * spaces. Numbers and random words such as `vM7qM3Yk` become `#`: they change during shrinking, and a fault must still
 * hit the same file.
 */
export function maskedNameOf(path: string): string {
  const looksRandom = (word: string) => /.[A-Z]/.test(word) && /[a-z]/.test(word);
  return path
    .replace(/[a-z\d]{6,}/gi, (word) => (looksRandom(word) ? '#' : word))
    .replace(/\d+/g, '#')
    .replace(/\s/g, '_');
}
