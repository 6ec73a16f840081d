// The asynchronous file API of a protocol, and the `DiskReader` with which the checker inspects durable data.

import type { LogSlot, MessageId, NodeId, RoomId } from './values.ts';

/**
 * The reason why a disk operation failed: `missing` (no such file), `full` (no space left), `io` (the device failed) or
 * `range` (a read past the end of the file). A write, truncation, rename or removal that failed with `io` may still
 * have taken effect. After a failed `sync` the data may be readable, but is not durable: write it again, and sync
 * again.
 */
export interface DiskError {
  readonly code: 'missing' | 'full' | 'io' | 'range';
  readonly message: string;
}

/**
 * Receives the error or the result of a disk operation. It is called once, unless the process crashes first. If there
 * is an error, the value is meaningless.
 */
export type DiskCallback<Value = undefined> = (error: DiskError | undefined, value: Value) => void;

/**
 * A node's files, in one flat directory. A name has 1 to 255 characters of printable ASCII without spaces and slashes.
 * Offsets, lengths and sizes are in bytes. Invalid arguments throw a TypeError or a RangeError.
 *
 * Operations complete asynchronously and in any order, even on the same file. If the order matters, wait for
 * each result. A call without a callback returns a promise, which is rejected with an `Error` that has the `code` of a
 * `DiskError`. `write` copies its bytes at the call, so the caller may reuse the array.
 *
 * A power loss may destroy any subset of the unsynced sectors, or half of a sector. It may undo an unsynced truncation
 * together with the later changes of that file. Of the unsynced changes of the directory (creations, renames and
 * removals), it keeps some prefix and undoes the rest.
 */
export type Disk = CallbackDisk & PromiseDisk;

/** The calls of a `Disk` that take a callback. */
export interface CallbackDisk {
  /** Lists the names of all files, sorted. */
  list(done: DiskCallback<readonly string[]>): void;
  /** Gets the size of the file in bytes. Fails with `missing` if the file does not exist. */
  size(file: string, done: DiskCallback<number>): void;
  /** Reads exactly `length` bytes at `offset`. Fails with `missing`, or with `range` if the file is too short. */
  read(file: string, offset: number, length: number, done: DiskCallback<Uint8Array>): void;
  /** Writes at `offset`, and creates the file if needed. A gap reads as zeros. The bytes are durable after `sync`. */
  write(file: string, offset: number, bytes: Uint8Array, done: DiskCallback): void;
  /** Truncates the file, or extends it with zeros, to `size` bytes. Durable after `sync`. Fails with `missing`. */
  truncate(file: string, size: number, done: DiskCallback): void;
  /** Makes the writes to this file before the call durable, like fsync. A new file also needs `syncDirectory`. */
  sync(file: string, done: DiskCallback): void;
  /** Renames a file, and replaces `to` if it exists. Durable after `syncDirectory`. Fails with `missing`. */
  rename(from: string, to: string, done: DiskCallback): void;
  /** Removes the file. Durable after `syncDirectory`. Fails with `missing`. */
  remove(file: string, done: DiskCallback): void;
  /** Makes the creations, renames and removals of files durable, like fsync on a directory. */
  syncDirectory(done: DiskCallback): void;
}

/** The same calls without a callback. */
export interface PromiseDisk {
  list(): Promise<readonly string[]>;
  size(file: string): Promise<number>;
  read(file: string, offset: number, length: number): Promise<Uint8Array>;
  write(file: string, offset: number, bytes: Uint8Array): Promise<void>;
  truncate(file: string, size: number): Promise<void>;
  sync(file: string): Promise<void>;
  rename(from: string, to: string): Promise<void>;
  remove(file: string): Promise<void>;
  syncDirectory(): Promise<void>;
}

/**
 * Makes a `Disk` from its calls with callbacks, for example to replace one of them in a mutant.
 *
 * @example
 * const neverSyncs = withPromises({ ...host.disk, sync: (_file, done) => done(undefined, undefined) });
 */
export function withPromises(disk: CallbackDisk): Disk {
  type Done<Value = undefined> = DiskCallback<Value> | undefined;
  const both = {
    list: (done: Done<readonly string[]>) => call(done, (end) => disk.list(end)),
    size: (file: string, done: Done<number>) => call(done, (end) => disk.size(file, end)),
    read: (file: string, offset: number, length: number, done: Done<Uint8Array>) =>
      call(done, (end) => disk.read(file, offset, length, end)),
    write: (file: string, offset: number, bytes: Uint8Array, done: Done) =>
      call(done, (end) => disk.write(file, offset, bytes, end)),
    truncate: (file: string, size: number, done: Done) => call(done, (end) => disk.truncate(file, size, end)),
    sync: (file: string, done: Done) => call(done, (end) => disk.sync(file, end)),
    rename: (from: string, to: string, done: Done) => call(done, (end) => disk.rename(from, to, end)),
    remove: (file: string, done: Done) => call(done, (end) => disk.remove(file, end)),
    syncDirectory: (done: Done) => call(done, (end) => disk.syncDirectory(end)),
  };
  return both as Disk;
}

function call<Value>(
  done: DiskCallback<Value> | undefined,
  start: (end: DiskCallback<Value>) => void,
): Promise<Value> | undefined {
  if (done !== undefined) return void start(done);
  const { promise, resolve, reject } = Promise.withResolvers<Value>();
  // Only now does the stack have the line of the call.
  const failure = new Error('a disk call has failed');
  start((error, value) => (error === undefined ? resolve(value) : reject(Object.assign(failure, error))));
  return promise;
}

/** A message on a disk. `digest` is the hash of its bytes, computed with `digest` from `tutti/bytes`. */
export interface DurableMessage {
  readonly room: RoomId;
  readonly messageId: MessageId;
  readonly slot: LogSlot;
  readonly digest: number;
}

/**
 * Parses a node's log from its durable bytes. The protocol's author writes this parser, and the checker uses it to find
 * out which messages are durable. The parser sees no cache, no memory and no other node.
 *
 * The parser gets the disk's changes one by one. Its results must be the same as if it had got the whole disk at once.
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
  /** Returns the last slot of the log, or undefined if the log is empty. */
  head(): LogSlot | undefined;
  /** Whether the log, or the snapshot before it, covers `slot`. */
  holds(slot: LogSlot): boolean;
  /**
   * Returns the sets of voters at `slot`: one set, or two during joint consensus (Raft, section 6). A commit needs a
   * majority of each set. For index 0 it returns the initial voters, even if the log is empty.
   */
  votersAt(slot: LogSlot): readonly (readonly NodeId[])[];
  /** Returns the slot of a message, or undefined if the log does not have the message. */
  slotOf(room: RoomId, messageId: MessageId): LogSlot | undefined;
  /** Returns the messages of the log in order. With `after`, it returns only the messages after that slot. */
  contents(after?: LogSlot): Iterable<DurableMessage>;
}
