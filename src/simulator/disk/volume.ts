/** The interface between a simulated disk and a file system on it. A disk without a file system has one directory. */

import type { DiskDecision } from '../random/index.ts';
import type { PowerLoss } from './context.ts';
import type { DiskFaultInjector, DiskOperations } from './operations.ts';

/** A file as faults and reports see it. */
export interface StoredFile {
  readonly size: number;
  readonly digest: number;
  readonly unsyncedSectors: number;
  /** The decisions that a power loss makes about unsynced sectors and truncations. */
  readonly powerLossDecisions: readonly DiskDecision[];
  cachedBytes(): Uint8Array;
  durableBytes(): Uint8Array;
  /** The durable bytes for the checker: without injected corruption, if the file keeps a clean copy. */
  bytesForChecker(): Uint8Array;
  /** The byte ranges of the durable sectors, ascending. */
  durableSectors(): readonly { readonly from: number; readonly length: number }[];
  /** Bit rot: XORs one durable byte with `bits`. */
  rot(offset: number, bits: number): void;
  /** Replaces the durable bytes with those of an older state. */
  rollBack(bytes: Uint8Array): void;
}

/** Files by the names that reports show. */
export interface StoredFiles {
  cached(): ReadonlyMap<string, StoredFile>;
  durable(): ReadonlyMap<string, StoredFile>;
  /** The decisions that a power loss makes about unsynced directory entries. */
  readonly powerLossDecisions: readonly DiskDecision[];
}

export interface Volume extends StoredFiles {
  /** The sectors that the last sync of a durable file wrote. */
  lastBatch(name: string): readonly number[];
  losePower(loss: PowerLoss): void;
}

/** The parts of a simulated disk that a file system uses. */
export interface Device {
  readonly sectorBytes: number;
  readonly operations: Pick<DiskOperations, 'issue' | 'crash' | 'nextId' | 'inBackground'>;
  readonly faultInjector: Pick<DiskFaultInjector, 'isLyingSync' | 'misdirectedSector' | 'countRefusedWrite'>;
  readonly isFull: boolean;
}
