/**
 * The system calls for files, named after their manual pages. Paths are absolute. A call that needs the disk returns
 * `PendingCall`, takes effect when the disk completes it, and is answered by an event. Modes and owners are stored,
 * and not enforced. A new file belongs to `owner`, by default the owner of the disk image.
 */
import type { FailedCall } from '../failure.ts';

export interface PendingCall {
  readonly pending: number;
}

export function isPending(result: unknown): result is PendingCall {
  return typeof result === 'object' && result !== null && 'pending' in result;
}

export type Answer<Value> = Value | FailedCall | PendingCall;

export type FileEvent =
  | { readonly type: 'file-answer'; readonly pending: number; readonly result: unknown }
  /** `rename`: the name appeared or disappeared. `name` is undefined for the watched inode itself. */
  | {
      readonly type: 'file-change';
      readonly watch: number;
      readonly change: 'rename' | 'change';
      readonly name: string | undefined;
    };

/** Flags of open(2), with the values of Linux on x86-64. `O_SYNC` includes the bit of `O_DSYNC`. */
export const openFlags = {
  O_WRONLY: 0o1,
  O_RDWR: 0o2,
  O_CREAT: 0o100,
  O_EXCL: 0o200,
  O_TRUNC: 0o1000,
  O_APPEND: 0o2000,
  O_DSYNC: 0o10000,
  O_DIRECTORY: 0o200000,
  O_NOFOLLOW: 0o400000,
  O_SYNC: 0o4010000,
} as const;

export const S_ISGID = 0o2000;

export type FileKind = 'file' | 'directory' | 'symlink' | 'device' | 'socket' | 'fifo';

export interface Owner {
  uid: number;
  gid: number;
}

export interface Attributes extends Owner {
  /** Permission bits only. */
  mode: number;
  atimeUs: number;
  mtimeUs: number;
}

export interface FileStatus extends Readonly<Attributes> {
  readonly kind: FileKind;
  readonly ino: number;
  readonly nlink: number;
  readonly size: number;
  /** Holes do not count. */
  readonly allocatedBytes: number;
  readonly ctimeUs: number;
  readonly birthtimeUs: number;
}

export interface DirectoryEntry {
  readonly name: string;
  readonly kind: FileKind;
}

/** An open file or a path. `follows` says whether a final symbolic link is followed. */
export type FileTarget = number | { readonly path: string; readonly follows: boolean };

/** `file` is an open file description, not a descriptor. Without `offset` the file position is used. */
export interface FileCalls {
  open(path: string, flags: number, mode: number, owner?: Owner): Answer<number>;
  close(file: number): void;
  seek(file: number, offset: number): void;
  read(file: number, length: number, offset?: number): Answer<Uint8Array>;
  /** Takes ownership of `bytes`. */
  write(file: number, bytes: Uint8Array, offset?: number): Answer<number>;
  ftruncate(file: number, size: number): Answer<0>;
  /** With `isDataOnly`, fdatasync(2). */
  fsync(file: number, isDataOnly?: boolean): Answer<0>;
  stat(target: FileTarget): FileStatus | FailedCall;
  statfs(path: string): { readonly totalBytes: number; readonly freeBytes: number } | FailedCall;
  /** chmod(2), chown(2) and utimes(2). */
  setAttributes(target: FileTarget, attributes: Partial<Attributes>): 0 | FailedCall;
  /** Sorted by name. */
  readdir(path: string): readonly DirectoryEntry[] | FailedCall;
  readlink(path: string): string | FailedCall;
  realpath(path: string): string | FailedCall;
  mkdir(path: string, mode: number, owner?: Owner): Answer<0>;
  rmdir(path: string): Answer<0>;
  link(existing: string, path: string): Answer<0>;
  symlink(target: string, path: string, owner?: Owner): Answer<0>;
  unlink(path: string): Answer<0>;
  rename(from: string, to: string): Answer<0>;
  /** inotify(7). */
  watch(path: string): number | FailedCall;
  unwatch(watch: number): void;
  /**
   * The paths at which the files may differ from those that the machine started with, skipping the first `knownCount`.
   * The caller may read all other paths directly from the real disk. A path covers everything below it; with a final
   * slash it covers only that directory.
   */
  changedPaths(knownCount: number): readonly string[];
  /** The guest has read this file or folder of the user from the real disk, without a system call. */
  addFileRead(realPath: string): void;
}
