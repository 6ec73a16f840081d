/**
 * Writes files so that a full disk never leaves a truncated file unnoticed. A file is written atomically: to a
 * temporary file, which is synced and renamed. A stream, which others may read while it grows, throws at the first
 * error.
 */
import { randomBytes } from 'node:crypto';
import {
  accessSync,
  appendFileSync,
  closeSync,
  constants,
  fchmodSync,
  fstatSync,
  fsyncSync,
  mkdirSync,
  openSync,
  realpathSync,
  renameSync,
  statSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, resolve } from 'node:path';
import { systemError, withFileErrors } from './file-error.ts';

/** Creates the folder and its parents, unless they exist. @throws FileError */
export function createFolder(path: string): void {
  const isFolder = () => statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
  withFileErrors(path, 'written', () => {
    if (isFolder()) return;
    const parent = dirname(resolve(path));
    // Node's own `recursive` never returns for a path in /proc.
    if (parent !== resolve(path)) createFolder(parent);
    try {
      mkdirSync(path);
    } catch (error) {
      // Another process may have created it by now.
      if (!isFolder()) throw error;
    }
  });
}

/** Creates nothing. @throws FileError if {@link createFolder} cannot create this folder, or files in it. */
export function requireWritableFolder(path: string): void {
  const parent = dirname(resolve(path));
  withFileErrors(path, 'written', () => {
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats?.isDirectory() === false) throw systemError('ENOTDIR');
    if (stats === undefined && parent !== resolve(path)) requireWritableFolder(parent);
    else accessSync(path, constants.W_OK | constants.X_OK);
  });
}

/** Writes the complete file or nothing. Without `mode`, a replaced file keeps its permissions. @throws FileError */
export function writeAtomically(path: string, chunks: Iterable<string | Uint8Array>, mode?: number): void {
  withFileErrors(path, 'written', () => {
    const target = replaceableFile(path);
    if (target === undefined) return writeChunks(path, chunks);
    const temp = tempPathOf(target);
    try {
      writeChunks(temp, chunks, mode ?? statSync(target, { throwIfNoEntry: false })?.mode);
      renameSync(temp, target);
    } catch (error) {
      removeIfPossible(temp);
      throw error;
    }
  });
}

/** Changes nothing. @throws FileError if {@link writeAtomically} cannot write this file. */
export function requireWritable(path: string): void {
  withFileErrors(path, 'written', () => {
    const target = replaceableFile(path);
    if (statSync(path, { throwIfNoEntry: false })?.isDirectory()) throw systemError('EISDIR');
    if (target === undefined) return closeSync(openSync(path, 'r+'));
    const temp = tempPathOf(target);
    writeChunks(temp, []);
    removeIfPossible(temp);
  });
}

/** @throws FileError */
export function appendText(path: string, text: string, mode?: number): void {
  withFileErrors(path, 'written', () => appendFileSync(path, text, { mode }));
}

export function removeIfPossible(path: string): void {
  try {
    unlinkSync(path);
  } catch {
    // The file is missing, or useless but harmless.
  }
}

export interface FileStream {
  /** @throws FileError */
  write(data: string | Uint8Array): void;
  /** @throws FileError if the data could not be synced. */
  close(): void;
}

/** Empties the file, or creates it. @throws FileError */
export function openStream(path: string): FileStream {
  const file = withFileErrors(path, 'written', () => openSync(path, 'w'));
  return {
    write: (data) => withFileErrors(path, 'written', () => writeFileSync(file, data)),
    close: () => withFileErrors(path, 'written', () => syncAndClose(file)),
  };
}

/** The path with symlinks resolved. Undefined for a pipe or a device, which a rename cannot replace. */
function replaceableFile(path: string): string | undefined {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined) return path;
  accessSync(path, constants.W_OK);
  return stats.isFile() ? realpathSync(path) : undefined;
}

/** Unique, because several processes may write the same file. */
export function tempPathOf(target: string): string {
  return `${target}.${randomBytes(4).toString('hex')}.part`;
}

/** `writeFileSync` continues after a short write, which is the first sign of a full disk. `writeSync` does not. */
function writeChunks(path: string, chunks: Iterable<string | Uint8Array>, mode?: number): void {
  const file = openSync(path, 'w', mode);
  try {
    // The umask may have cleared bits. Checked first, because some file systems refuse every chmod.
    if (mode !== undefined && (mode & ~fstatSync(file).mode & 0o777) !== 0) fchmodSync(file, mode);
    for (const chunk of chunks) writeFileSync(file, chunk);
  } catch (error) {
    closeSync(file);
    throw error;
  }
  syncAndClose(file);
}

/** Some file systems report a full disk only when the file is synced. */
function syncAndClose(file: number): void {
  try {
    if (fstatSync(file).isFile()) fsyncSync(file);
  } finally {
    closeSync(file);
  }
}
