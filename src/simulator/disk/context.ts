// The interfaces between a simulated disk and the rest of the simulator, and the table of pending completions.

import type { DiskError, NodeId } from '../../contract/index.ts';
import { DigestTag } from '../digest/value-hash.ts';
import type { EventLog, FaultCounters } from '../engine/event-log.ts';
import { type EventQueue, encodeEvent, QueuedEvent, SlotMap } from '../engine/event-queue.ts';
import type { DiskArgument, DiskOperationKind, SourceFinder, SourceLine } from '../engine/trace.ts';
import { type Decisions, type DiskDecision, diskDecision, type OperationId } from '../random/index.ts';

/** The services that all simulated disks of a run share. */
export interface DiskContext {
  readonly decisions: Pick<Decisions, 'decide'>;
  readonly counters: Pick<FaultCounters, 'count'>;
  readonly completions: Pick<DiskCompletions, 'schedule'>;
  readonly sources?: SourceFinder | undefined;
  readonly durableChangeListener?: DurableChangeListener | undefined;
  /** Called when data is silently corrupted or never written. `file` is set for bit rot. */
  readonly onDamage?: ((node: NodeId, damage: DiskDamage, file?: string) => void) | undefined;
}

/** Is notified of all data that becomes durable, by a successful sync or by surviving a power loss. */
export interface DurableChangeListener {
  /**
   * The bytes `from` (inclusive) to `to` (exclusive) are now `bytes`. With fewer bytes, the file ends after them. The
   * listener may keep the bytes.
   */
  changed(node: NodeId, file: string, from: number, to: number, bytes: Uint8Array): void;
  /** The file is durably removed. */
  removed(node: NodeId, file: string): void;
  /** All changes of one sync, or of one file at a power loss, have been reported. */
  synced(node: NodeId): void;
}

/**
 * Damage that the process gets no error for. A lying sync reports success and makes nothing durable. `wipe` loses
 * the whole disk.
 */
export type DiskDamage = 'lying-sync' | 'rot' | 'rot-of-last-batch' | 'wipe';

/** The outcome of a disk operation, for the process that issued it. */
export interface DiskOutcome {
  readonly kind: DiskOperationKind;
  /** The arguments of the operation. */
  readonly diskArguments: readonly DiskArgument[];
  /** Digest of the operation and of its outcome. */
  readonly contentHash: number;
  /** Why the operation failed; undefined on success. */
  readonly failure: DiskError['code'] | undefined;
  readonly source: SourceLine | undefined;
  /** Calls the process's callback. */
  readonly done: () => void;
}

export interface DiskCompletion {
  readonly incarnation: number;
  /** Digest of the operation. */
  readonly requestHash: number;
  /** Applies the operation's effect; undefined while the disk stalls, and after a crash. */
  readonly complete: () => DiskOutcome | undefined;
}

/**
 * Disk operations that have been issued and are not complete, by slot: the index that their event in the queue carries.
 * `cause` is the number of the event during which the operation was issued.
 */
export class DiskCompletions extends SlotMap<Omit<DiskCompletion, 'requestHash'> & { readonly cause: number }> {
  readonly #queue: EventQueue;
  readonly #log: EventLog;

  constructor(queue: EventQueue, log: EventLog) {
    super();
    this.#queue = queue;
    this.#log = log;
  }

  /** With an `operationId`, a random choice named after it may reorder the completion within its microsecond. */
  schedule(node: NodeId, delayUs: number, completion: DiskCompletion, operationId?: OperationId): void {
    // How many times the completion moves behind the other events of its microsecond.
    const deferrals = operationId === undefined ? 0 : this.#queue.decideDeferrals(diskDecision(operationId, 'order'));
    this.#log.digest.addDetail(DigestTag.disk, node, 0, completion.requestHash);
    const { incarnation, complete } = completion;
    const slot = this.add({ incarnation, complete, cause: this.#log.event });
    this.#queue.enqueue(this.#queue.nowUs + delayUs, encodeEvent(QueuedEvent.disk, node), slot, deferrals);
  }
}

/** The rules of a power loss for the files of programs: those of ext4, or only the guarantees of fsync(2). */
export type FileSystemModel = 'ext4' | 'posix';

/** Which unsynced changes a power loss takes. The key `loses` of the fault describes each. */
export const unsyncedLosses = ['some', 'all', 'data', 'tail'] as const;

export type UnsyncedLoss = (typeof unsyncedLosses)[number];

/** The counters of the unsynced changes that a power loss has taken. `kept-sector` counts those that it has left. */
export const lostDataCounters = ['lost-sector', 'torn-sector', 'lost-directory-entry'] as const;

/** Decides which unsynced changes survive a power loss, one by one, and counts the outcomes. */
export interface PowerLoss {
  /** Called once per change. */
  isKept(decision: DiskDecision): boolean;
  /** Whether only the first half (1) or the second (2) of a sector is new, or all or nothing (0). */
  tornHalf(decision: DiskDecision): 0 | 1 | 2;
  /** `torn-write`: only a part of a write survives. */
  count(counter: (typeof lostDataCounters)[number] | 'kept-sector' | 'torn-write'): void;
}
