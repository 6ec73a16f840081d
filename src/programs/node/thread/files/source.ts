/**
 * Reads unchanged project files within the thread. A program loads thousands of files, and a round trip to the
 * simulator for each would be slow. The results are the same.
 */

import { toNamespacedPath } from 'node:path';
import { type FailedCall, isFailure } from '../../../machine/failure.ts';
import { find } from '../../../machine/files/resolve-path.ts';
import { childPath, type RealFiles, type SourceNode, SourceTree } from '../../../machine/files/source-tree.ts';
import { binding, processSpec, simulator, simulatorOneWay } from '../system.ts';
import type { FsCoroutine } from './work.ts';

const real = { ...binding('fs') };

/** Positions in the result of the binding's `stat`. */
const modeField = 1;
const sizeField = 8;

/** Windows limits a path without a namespace to 260 characters. */
const realFiles: RealFiles = {
  lstat(path) {
    const fields = real.lstat(toNamespacedPath(path), false, undefined, false);
    return fields && { mode: fields[modeField], size: fields[sizeField] };
  },
  readdir: (path) => real.readdir(toNamespacedPath(path), 'utf8', false),
  realpath: (path) => real.realpath(toNamespacedPath(path), 'utf8'),
  read(path) {
    const fd = real.open(toNamespacedPath(path), 0, 0);
    try {
      const bytes = Buffer.allocUnsafeSlow(real.fstat(fd, false, undefined, false)[sizeField]);
      return bytes.subarray(0, bytes.length === 0 ? 0 : real.read(fd, bytes, 0, bytes.length, 0));
    } finally {
      real.close(fd);
    }
  },
};

let tree: SourceTree | undefined;
const changedPaths = new Set<string>();
let isStale = true;
let changesInFlight = 0;

export function sourceTree(): SourceTree {
  tree ??= new SourceTree(realFiles, processSpec.sourceRoot, processSpec.mountPoint);
  return tree;
}

let onRead = (realPath: string) => simulatorOneWay.files.addFileRead(realPath);

/** Undefined if the real file cannot be read. */
export function readSourceFile(file: SourceNode): Uint8Array | undefined {
  if (file.ownFile !== undefined) onRead(file.ownFile);
  return sourceTree().read(file);
}

export function listSourceDirectory(directory: SourceNode): readonly SourceNode[] {
  for (const folder of directory.ownFolders) onRead(folder);
  return sourceTree().list(directory);
}

/** Returns the real paths that `action` reads, instead of reporting them to the simulator. */
export function withFilesRead<Value>(action: () => Value): { value: Value; filesRead: readonly string[] } {
  const outer = onRead;
  const filesRead: string[] = [];
  onRead = (realPath) => void filesRead.push(realPath);
  try {
    return { value: action(), filesRead };
  } finally {
    onRead = outer;
  }
}

/** Looks up an absolute path. Undefined if the path may have changed, so that the caller must make a system call. */
export function findIfUnchanged(path: string, followsLinks: boolean): SourceNode | FailedCall | undefined {
  const found = changesInFlight > 0 ? undefined : findWithKnownChanges(path, followsLinks);
  if (found === undefined || !isStale) return found;
  refresh();
  return findWithKnownChanges(path, followsLinks);
}

function refresh(): void {
  for (const changed of simulator.files.changedPaths(changedPaths.size)) changedPaths.add(changed);
  isStale = false;
}

/**
 * The paths that may differ from the project on the real disk. A path with a final slash covers only that directory
 * itself. Any other path also covers everything below it.
 */
export function listChangedPaths(): readonly string[] {
  if (isStale || changesInFlight > 0) refresh();
  return [...changedPaths];
}

function findWithKnownChanges(path: string, followsLinks: boolean): SourceNode | FailedCall | undefined {
  let isChanged = false;
  const child = (directory: SourceNode, name: string) => {
    isChanged = changedPaths.size > 0 && changedPaths.has(childPath(directory.path, name));
    return isChanged ? undefined : sourceTree().child(directory, name);
  };
  const found = find({ root: sourceTree().root, child }, path, followsLinks);
  return isChanged || (!isFailure(found) && changedPaths.has(`${found.path}/`)) ? undefined : found;
}

/** Call this after a system call that may have changed a path. */
export function invalidateChangedPaths(): void {
  isStale = true;
}

export function* whileFilesMayChange<Value>(work: FsCoroutine<Value>): FsCoroutine<Value> {
  changesInFlight++;
  const result = yield* work;
  changesInFlight--;
  invalidateChangedPaths();
  return result;
}
