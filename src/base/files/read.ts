// Reads files and folders. Errors of the operating system, and files that exceed a limit, become a `FileError`.

import {
  closeSync,
  type Dirent,
  fstatSync,
  lstatSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  statSync,
} from 'node:fs';
import { StringDecoder } from 'node:string_decoder';
import { getHeapStatistics } from 'node:v8';
import { formatMegabytes, inputLimits } from '../limits.ts';
import { FileError, withFileErrors } from './file-error.ts';

export interface SizeLimit {
  readonly maxBytes: number;
  readonly remedy: string;
}

/** `inputLimits` fit a heap of 512 MB. A failure file that tutti has written may need more, and must still open. */
export const hasLargeHeap: boolean = getHeapStatistics().heap_size_limit >= 2 ** 31;

const anyFile: SizeLimit = {
  maxBytes: inputLimits.fileBytes * (hasLargeHeap ? 2 : 1),
  remedy: 'check that this is the right file; a log is read by `tutti check`',
};

const logFile: SizeLimit = {
  maxBytes: inputLimits.logBytes,
  remedy: 'keep only the lines with events, or check one part at a time with --unfinished',
};

/** @throws FileError */
export function readText(path: string): string {
  // A pipe has no size, so it is measured while it is read.
  if (kindOfPath(path) === 'special')
    return Buffer.concat(Array.from(chunksOf(path, anyFile), (chunk) => Buffer.from(chunk))).toString();
  requireSize(path, anyFile);
  return withFileErrors(path, 'read', () => readFileSync(path, 'utf8'));
}

/** Checks the size of a file without reading it. A missing file is no error. @throws FileError */
export function requireSize(path: string, limit: SizeLimit): void {
  const stats = withFileErrors(path, 'read', () => statSync(path, { throwIfNoEntry: false }));
  checkSize(path, stats?.size ?? 0, limit);
}

function checkSize(path: string, sizeBytes: number, { maxBytes, remedy }: SizeLimit): void {
  if (sizeBytes <= maxBytes) return;
  const reason = `the file is larger than the limit of ${formatMegabytes(maxBytes)}`;
  throw new FileError(path, reason, reason, { remedy });
}

const chunkBytes = 1 << 18;

/**
 * Each chunk overwrites the one before. A file is refused by its size, and a pipe once it has exceeded the limit.
 * `descriptor` is the file, if it is open already.
 */
function* chunksOf(path: string, limit: SizeLimit, descriptor?: number): Generator<Buffer, void, undefined> {
  const file = descriptor ?? withFileErrors(path, 'read', () => openSync(path, 'r'));
  try {
    checkSize(path, withFileErrors(path, 'read', () => fstatSync(file)).size, limit);
    const chunk = Buffer.allocUnsafe(chunkBytes);
    const read = () => withFileErrors(path, 'read', () => readBlocking(file, chunk));
    let sizeBytes = 0;
    for (let count = read(); count > 0; count = read()) {
      sizeBytes += count;
      checkSize(path, sizeBytes, limit);
      yield chunk.subarray(0, count);
    }
  } finally {
    if (descriptor === undefined) closeSync(file);
  }
}

/** Another process, such as `npx`, may have made a shared standard input non-blocking. */
function readBlocking(file: number, chunk: Buffer): number {
  for (;;) {
    try {
      return readSync(file, chunk);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5);
    }
  }
}

/** The entries of a folder, by name. @throws FileError */
export function readFolder(path: string): readonly Dirent[] {
  const entries = withFileErrors(path, 'read', () => readdirSync(path, { withFileTypes: true }));
  return entries.sort((one, other) => (one.name < other.name ? -1 : 1));
}

/** Follows symlinks. A pipe or a device is `special`, and a dangling link is `missing`. @throws FileError */
export function kindOfPath(path: string): 'file' | 'folder' | 'special' | 'missing' {
  const stats = withFileErrors(path, 'read', () => statSync(path, { throwIfNoEntry: false }));
  if (stats === undefined) return 'missing';
  if (stats.isDirectory()) return 'folder';
  return stats.isFile() ? 'file' : 'special';
}

/** True also for a dangling symlink. @throws FileError */
export function exists(path: string): boolean {
  return withFileErrors(path, 'read', () => lstatSync(path, { throwIfNoEntry: false })) !== undefined;
}

/** Reads a log line by line, without line ends. `descriptor` is the file, if it is open already. @throws FileError */
export function* readLines(path: string, descriptor?: number): Generator<string, void, undefined> {
  const rest = yield* readCompleteLines(path, descriptor);
  if (rest !== '') yield rest;
}

/** Yields the lines that have a line end, and returns the rest, which may be incomplete. @throws FileError */
export function* readCompleteLines(path: string, descriptor?: number): Generator<string, string, undefined> {
  const decoder = new StringDecoder('utf8');
  let line = 1;
  let rest = '';
  let restBytes = 0;
  for (const chunk of chunksOf(path, logFile, descriptor)) {
    // A chunk is shorter than the limit, so only the line that it continues can be too long.
    const firstEnd = chunk.indexOf('\n');
    restBytes += firstEnd < 0 ? chunk.length : firstEnd;
    if (restBytes > inputLimits.lineBytes) {
      const reason = `the line is longer than the limit of ${formatMegabytes(inputLimits.lineBytes)}`;
      const remedy = 'write one event on each line, and log a hash in place of a long `body`';
      throw new FileError(path, reason, reason, { line, remedy });
    }
    if (firstEnd >= 0) restBytes = chunk.length - chunk.lastIndexOf('\n') - 1;
    // Splitting `rest` again with each chunk would take quadratic time.
    const lines = decoder.write(chunk).split('\n');
    lines[0] = rest + lines[0];
    rest = lines.pop() ?? '';
    line += lines.length;
    yield* lines;
  }
  return rest;
}
