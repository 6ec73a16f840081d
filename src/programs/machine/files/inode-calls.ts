/**
 * File system calls for the emulated Linux kernel and other code in the simulator's thread. They return live inodes,
 * which the caller must not change.
 */

import type { FailedCall } from '../failure.ts';
import type { Answer, Attributes, Owner } from './calls.ts';
import type { InodeListener } from './changes.ts';
import type { Inode } from './inode.ts';
import type { MappedMemory } from './mappings.ts';
import type { OpenFile } from './open-file.ts';
import type { Location } from './resolve-path.ts';
import type { SavedNode } from './saved-tree.ts';

export interface InodeCalls {
  find(path: string, follows: boolean): Inode | FailedCall;
  locate(path: string, follows: boolean, jail: Inode): Location<Inode> | FailedCall;
  /** Sorted by name. */
  entries(directory: Inode): readonly (readonly [name: string, node: Inode])[];
  /** From the page cache, without a disk operation. */
  read(file: Inode, offset: number, length: number): Uint8Array;
  /** Opens an inode without any check or truncation. */
  open(node: Inode, flags: number): number;
  /** The caller may set the position and the flags. */
  opened(file: number): Pick<OpenFile, 'node' | 'position' | 'flags'>;
  /** A file in memory without a link, for memfd_create(2). */
  createAnonymous(name: string, owner: Owner): Inode;
  setAttributes(node: Inode, attributes: Partial<Attributes>): 0 | FailedCall;
  watch(node: Inode, listener: InodeListener): number;
  mkfifo(path: string, mode: number, owner: Owner): Answer<0>;
  /** The file of a Unix socket. Returns the inode number. */
  createSocket(path: string, mode: number, owner: Owner): number | FailedCall;
  /** Reserves the space below `end`. */
  fallocate(file: number, end: number, keepsSize: boolean): Answer<0>;
  syncfs(): Answer<0>;
  /** The calling thread has died. The call has no further effect, and is still answered. */
  cancel(pending: number): void;
  /** The simulator's memory that holds the data written to files. */
  writtenBytes(): number;
  /**
   * Call this before opening a FIFO or mapping a file. It fails the run if the process of another machine uses the same
   * file of a shared volume, in a way that needs one kernel.
   */
  claim(node: Inode, use: 'fifo' | 'mapping' | 'writable mapping'): 0 | FailedCall;
  /** The inode number of a socket file. It fails the run if another machine has bound the socket. */
  findSocket(path: string): number | FailedCall;
  /** Another machine has made threads runnable that wait for this file. */
  wake(node: Inode): void;
  /** Fills `memory`, and keeps it coherent with the file until `unmapAll`. */
  map(file: Inode, memory: MappedMemory): void;
  /** Stores to the memory of a mapped file change the file from now on. */
  allowMappedWrites(file: Inode): void;
  unmapAll(): void;
  /** A snapshot of all files that differ from those that every machine starts with, including unsynced data. */
  save(): SavedNode;
}
