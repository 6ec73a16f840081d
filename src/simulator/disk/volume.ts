/** The interface between a simulated disk and the file system on it: that of protocols, or that of programs. */
import type { FileSystemModel, PowerLoss } from './context.ts';
import type { FileContent } from './file-content.ts';
import type { DamagedFiles } from './lost-data.ts';
import type { DiskFaultInjector, DiskOperations } from './operations.ts';

/** A file system as faults and reports see it. */
export interface Volume {
  /** The files that processes see, by the names that reports show. */
  cached(): ReadonlyMap<string, FileContent>;
  durable(): ReadonlyMap<string, FileContent>;
  /** The durable bytes of all files: without injected corruption, if the file system keeps such a copy. */
  bytesForChecker(): ReadonlyMap<string, Uint8Array>;
  /** The sectors of a durable file that belong to the last batch. */
  lastBatch(name: string): readonly number[];
  losePower(loss: PowerLoss, model: FileSystemModel): void;
}

/** A file or directory as a process would find it, for copying. No name of an entry is a path. */
export type FileTreeNode =
  | {
      readonly kind: 'file';
      readonly mode: number;
      readonly size: number;
      read(offset: number, length: number): Uint8Array;
    }
  | { readonly kind: 'directory'; readonly mode: number; entries(): ReadonlyMap<string, FileTreeNode> }
  | { readonly kind: 'symlink'; readonly target: string }
  | { readonly kind: 'device' | 'socket' | 'fifo' };

/** The parts of a simulated disk that a file system uses. */
export interface Device {
  readonly sectorBytes: number;
  readonly operations: DiskOperations;
  readonly faultInjector: DiskFaultInjector;
  readonly damagedFiles: DamagedFiles;
  /** While full, no file grows, and none is created. */
  isFull: boolean;
}
