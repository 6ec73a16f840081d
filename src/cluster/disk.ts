/**
 * The `Disk` interface on the real files of one folder. Each operation opens its file, so a rename leaves no stale
 * descriptor. Open and close normally touch only the kernel's caches, so they are synchronous: a commit then waits for
 * the thread pool twice instead of six times. Writes are asynchronous, so a stalled disk does not block the node.
 */
import fs, { constants } from 'node:fs';
import { readdir, rename, stat, unlink } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { type Disk, type DiskCallback, type DiskError, withPromises } from '../contract/index.ts';

/**
 * The limit for concurrent operations, so that a burst cannot use up the file descriptors. Reads and all other
 * operations are counted separately.
 */
const maxOpenFiles = 16;

/** Data files hold the messages of users, so only their owner may read them. */
export const privateFileMode = 0o600;
export const privateFolderMode = 0o700;

const read = promisify(fs.read);
const write = promisify(fs.write);
const fsync = promisify(fs.fsync);
const ftruncate = promisify(fs.ftruncate);

const errorCodes = new Map<unknown, DiskError['code']>([
  ['ENOENT', 'missing'],
  ['ENOSPC', 'full'],
  ['EDQUOT', 'full'],
  ['EFBIG', 'full'],
  ['ERANGE', 'range'],
]);

/** Called when an operation ends. `complete` runs the protocol's callback. */
export type OnDiskResult = (
  result: { readonly operation: keyof Disk; readonly tookMs: number; readonly error: DiskError | undefined },
  complete: () => void,
) => void;

/** No operation starts after `stopped` has aborted. */
export function realDisk(folder: string, onResult: OnDiskResult, stopped?: AbortSignal): Disk {
  // Reads have their own queue, because clients can cause any number of reads, and a commit must not wait for them.
  const newQueue = () => ({ running: 0, waiting: [] as (() => void)[] });
  const reads = newQueue();
  const others = newQueue();
  function run<Value>(
    operation: keyof Disk,
    done: DiskCallback<Value>,
    files: string[],
    action: (path: string, other: string) => Promise<unknown>,
  ): void {
    const [path = folder, other = folder] = files.map((file) => join(folder, checkedName(file)));
    const queue = operation === 'read' ? reads : others;
    const start = () => {
      if (stopped?.aborted) return;
      const startedMs = performance.now();
      const end = (error: DiskError | undefined, value?: unknown) => {
        queue.running--;
        queue.waiting.shift()?.();
        onResult({ operation, tookMs: performance.now() - startedMs, error }, () => done(error, value as Value));
      };
      queue.running++;
      action(path, other).then(
        (value) => end(undefined, value),
        ({ code, message }) =>
          end({ code: errorCodes.get(code) ?? 'io', message: `${operation} of ${path}: ${message}` }),
      );
    };
    if (queue.running < maxOpenFiles) start();
    else queue.waiting.push(start);
  }
  return withPromises({
    list: (done) => run('list', done, [], async () => (await readdir(folder)).sort()),
    size: (file, done) => run('size', done, [file], async (path) => (await stat(path)).size),
    read: (file, offset, length, done) => run('read', done, [file], (path) => readAt(path, offset, length)),
    write(file, offset, bytes, done) {
      const copy = new Uint8Array(bytes);
      run('write', done, [file], (path) => writeAt(path, offset, copy));
    },
    truncate: (file, size, done) =>
      run('truncate', done, [file], (path) => withFile(path, 'r+', (fd) => ftruncate(fd, size))),
    sync: (file, done) => run('sync', done, [file], sync),
    rename: (from, to, done) => run('rename', done, [from, to], (path, other) => rename(path, other)),
    remove: (file, done) => run('remove', done, [file], (path) => unlink(path)),
    syncDirectory: (done) => run('syncDirectory', done, [], sync),
  });
}

/** Calls fsync on a file or a directory. */
export function sync(path: string): Promise<void> {
  return withFile(path, 'r', fsync);
}

function checkedName(file: string): string {
  if (/^[!-.0-~]{1,255}$/.test(file) && !/^\.\.?$/.test(file)) return file;
  throw new RangeError(`a file's name is printable ASCII without spaces and slashes, not ${JSON.stringify(file)}`);
}

function readAt(path: string, offset: number, length: number): Promise<Uint8Array> {
  return withFile(path, 'r', async (fd) => {
    const bytes = new Uint8Array(length);
    for (let doneBytes = 0; doneBytes < length;) {
      const { bytesRead } = await read(fd, bytes, doneBytes, length - doneBytes, offset + doneBytes);
      if (bytesRead === 0)
        throw Object.assign(new Error(`the file ends before byte ${offset + length}`), { code: 'ERANGE' });
      doneBytes += bytesRead;
    }
    return bytes;
  });
}

/** Continues after a short write: a disk that fills up reports ENOSPC only for the next call. */
function writeAt(path: string, offset: number, bytes: Uint8Array): Promise<void> {
  return withFile(path, constants.O_WRONLY | constants.O_CREAT, async (fd) => {
    for (let doneBytes = 0; doneBytes < bytes.length;)
      doneBytes += (await write(fd, bytes, doneBytes, bytes.length - doneBytes, offset + doneBytes)).bytesWritten;
  });
}

async function withFile<Value>(
  path: string,
  flags: string | number,
  action: (fd: number) => Promise<Value>,
): Promise<Value> {
  const fd = fs.openSync(path, flags, privateFileMode);
  try {
    return await action(fd);
  } finally {
    fs.closeSync(fd);
  }
}
