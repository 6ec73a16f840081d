// The asynchronous file API of a protocol, and the `DiskReader` with which the checker inspects durable data.

import type { LogSlot, MessageId, NodeId, RoomId } from './values.ts';

/**
 * Why an operation failed: `missing` (no such file), `full`, `io` (the device failed), `range` (a read past
 * the end). A write, truncation, rename or removal that failed with `io` may have taken effect. After a
 * failed `sync` the data may still be readable, but is not durable: write it again, and sync again.
 */
export interface DiskError {
  readonly code: 'missing' | 'full' | 'io' | 'range';
  readonly message: string;
}

/** Called once, with an error or a value; never after a crash. The value is meaningless if there is an error. */
export type DiskCallback<Value = undefined> = (error: DiskError | undefined, value: Value) => void;

/**
 * A node's files, in one flat directory. A name has 1 to 255 characters of printable ASCII without spaces and slashes.
 * Invalid arguments throw a TypeError or a RangeError.
 *
 * Operations complete later and in any order, even on the same file: if the order matters, wait for the callback. Bytes
 * are copied at the call. A power loss may destroy any subset of the unsynced sectors, or half of a sector.
 * It may undo a truncation together with the later changes of that file. It keeps unsynced changes of names up to some
 * point, in order.
 */
export interface Disk {
  /** Names of all files, sorted. */
  list(done: DiskCallback<readonly string[]>): void;
  /** Size in bytes. Fails with `missing`. */
  size(file: string, done: DiskCallback<number>): void;
  /** Exactly `length` bytes from `offset`. Fails with `missing`, or `range` when the file is shorter. */
  read(file: string, offset: number, length: number, done: DiskCallback<Uint8Array>): void;
  /** Creates the file if needed. A gap before `offset` reads as zeros. Durable after `sync`. */
  write(file: string, offset: number, bytes: Uint8Array, done: DiskCallback): void;
  /** Truncates the file, or extends it with zeros, to `size` bytes. Durable after `sync`. Fails with `missing`. */
  truncate(file: string, size: number, done: DiskCallback): void;
  /** Makes everything durable that was written before the call, but not the file's name: see `syncDirectory`. */
  sync(file: string, done: DiskCallback): void;
  /** Replaces `to` if it exists. Durable after `syncDirectory`. Fails with `missing`. */
  rename(from: string, to: string, done: DiskCallback): void;
  /** Durable after `syncDirectory`. Fails with `missing`. */
  remove(file: string, done: DiskCallback): void;
  /** Makes created, renamed and removed names durable. */
  syncDirectory(done: DiskCallback): void;
}

/** A message on a disk. `digest` is the hash of its bytes, as the function `digest` in `bytes/` computes it. */
export interface DurableMessage {
  readonly room: RoomId;
  readonly messageId: MessageId;
  readonly slot: LogSlot;
  readonly digest: number;
}

/**
 * Parses a node's log from its durable bytes. The protocol's author writes it for the checker. It sees no cache, no
 * memory and no other node.
 *
 * It receives each durable change, and must return the same results as a reader that gets the whole disk at once.
 */
export interface DiskReader {
  /**
   * The durable bytes `from` (inclusive) to `to` (exclusive) of `file` are now `bytes`. If `bytes` is shorter
   * than `to - from`, the file ends after them. If `bytes` reaches past the old end, the file has grown. An
   * unknown file begins empty.
   */
  changed(file: string, from: number, to: number, bytes: Uint8Array): void;
  /** The file is durably removed. */
  removed(file: string): void;
  /** The last slot of the log; undefined for an empty log. */
  head(): LogSlot | undefined;
  /** Whether the log, or the snapshot before it, covers `slot`. */
  holds(slot: LogSlot): boolean;
  /**
   * The sets of voters at `slot`: one, or two during joint consensus. A commit needs a majority of each. Index 0 asks
   * for the initial voters, also of an empty log.
   */
  votersAt(slot: LogSlot): readonly (readonly NodeId[])[];
  /** The slot of a message; undefined if the log does not have it. */
  slotOf(room: RoomId, messageId: MessageId): LogSlot | undefined;
  /** The messages of the log in order: all, or those after a slot of the log. */
  contents(after?: LogSlot): Iterable<DurableMessage>;
}
