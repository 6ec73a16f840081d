// Reads files and folders. Errors of the operating system become a `FileError`.

import { closeSync, type Dirent, lstatSync, openSync, readdirSync, readFileSync, readSync, statSync } from 'node:fs';
import { StringDecoder } from 'node:string_decoder';
import { withFileErrors } from './file-error.ts';

/** @throws FileError */
export function readText(path: string): string {
  return withFileErrors(path, 'read', () => readFileSync(path, 'utf8'));
}

/** The entries of a folder, by name. @throws FileError */
export function readFolder(path: string): readonly Dirent[] {
  const entries = withFileErrors(path, 'read', () => readdirSync(path, { withFileTypes: true }));
  return entries.sort((one, other) => (one.name < other.name ? -1 : 1));
}

/** Follows symlinks. A pipe or a device is `special`, and a dangling link is `missing`. @throws FileError */
export function kindOf(path: string): 'file' | 'folder' | 'special' | 'missing' {
  const stats = withFileErrors(path, 'read', () => statSync(path, { throwIfNoEntry: false }));
  if (stats === undefined) return 'missing';
  if (stats.isDirectory()) return 'folder';
  return stats.isFile() ? 'file' : 'special';
}

/** True also for a dangling symlink. @throws FileError */
export function exists(path: string): boolean {
  return withFileErrors(path, 'read', () => lstatSync(path, { throwIfNoEntry: false })) !== undefined;
}

const chunkBytes = 1 << 18;

/** Reads a file of any length line by line, without line ends. @throws FileError */
export function* readLines(path: string): Generator<string, void, undefined> {
  const rest = yield* readCompleteLines(path);
  if (rest !== '') yield rest;
}

/** Yields the lines that have a line end, and returns the rest, which may be incomplete. @throws FileError */
export function* readCompleteLines(path: string): Generator<string, string, undefined> {
  const file = withFileErrors(path, 'read', () => openSync(path, 'r'));
  const chunk = Buffer.alloc(chunkBytes);
  const decoder = new StringDecoder('utf8');
  const read = () => withFileErrors(path, 'read', () => readSync(file, chunk));
  let rest = '';
  try {
    for (let count = read(); count > 0; count = read()) {
      const lines = (rest + decoder.write(chunk.subarray(0, count))).split('\n');
      rest = lines.pop() ?? '';
      yield* lines;
    }
    return rest;
  } finally {
    closeSync(file);
  }
}
