/**
 * `replay --copy`: copies files from a simulated machine, like `docker compose cp`. It only creates new files and
 * folders. So it overwrites nothing, and never follows a copied symbolic link on the real disk.
 */
import { closeSync, lstatSync, mkdirSync, openSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, posix } from 'node:path';
import { InputError } from '../../api/inputs.ts';
import { assert } from '../../base/assert.ts';
import { withFileErrors } from '../../base/files/file-error.ts';
import { markOutputPath } from '../../base/files/output-marker.ts';
import { createFolder } from '../../base/files/write.ts';
import { ExitCode } from '../../judge/exit-codes.ts';
import { pluralize } from '../../report/format.ts';
import { nodeAt, type StopPoint } from '../../run/stop-point.ts';
import type { FileTreeNode, SimNode } from '../../simulator/index.ts';
import { optionsOfVisit } from '../exec-words.ts';
import { listNames } from '../open-run.ts';
import { allowOnly } from '../options.ts';
import type { Terminal } from '../terminal.ts';
import { type MachineRequest, planVisit } from './visit.ts';

const flag = '--copy';
const chunkBytes = 2 ** 20;

/** @throws InputError, FileError */
export function copyFromMachine(
  given: string,
  request: MachineRequest,
  until: StopPoint | undefined,
  terminal: Terminal,
): ExitCode {
  allowOnly(request, 'copy', optionsOfVisit);
  const [source = '', destination, ...rest] = request.copy ?? [];
  const [, name, path] = /^([^:]+):(.+)$/s.exec(source) ?? [];
  if (name === undefined || path === undefined || destination === undefined || rest.length > 0)
    throw InputError.of(flag, 'expected NODE:PATH and a destination', 'for example --copy db:/data out');
  const target = targetOf(destination, posix.basename(posix.resolve('/', path)) || name);
  const { options, node, stopPoint, when } = planVisit(given, request, { flag, name, until }, terminal);
  const stoppedNode = nodeAt(options, stopPoint, node.id);
  const tree = findFile(stoppedNode, path);
  if (tree === undefined)
    throw InputError.of(flag, `${node.name} has no ${path} ${when}`, describeNearestFolder(stoppedNode, path));
  if (!['file', 'directory'].includes(tree.kind)) throw InputError.of(flag, `${source} is a ${tree.kind}, not a file`);
  // Mark the copy as output to hide it from simulated programs. A program that saw it could behave differently in the
  // next replay.
  markOutputPath(target, options.system.code.projects ?? []);
  createFolder(dirname(target));
  const count = writeTree(tree, target, (skipped, kind) => terminal.log(`${skipped}: skipped, it is a ${kind}`));
  terminal.print(`copied ${source} ${when} to ${target}: ${pluralize(count, 'file')}`);
  return ExitCode.ok;
}

/**
 * Returns the path of the copy: inside `destination` if that is a folder, as with cp(1). @throws InputError if the path
 * exists.
 */
function targetOf(destination: string, name: string): string {
  return withFileErrors(destination, 'written', () => {
    const isFolder = destination.endsWith('/') || statSync(destination, { throwIfNoEntry: false })?.isDirectory();
    const target = isFolder ? join(destination, name) : destination;
    if (lstatSync(target, { throwIfNoEntry: false }) === undefined) return target;
    throw InputError.of(flag, `${target} exists already`, 'remove it, or give another destination');
  });
}

function findFile({ spec, disk }: SimNode, path: string): FileTreeNode | undefined {
  return spec.findFile === undefined ? disk.findFile(path) : spec.findFile(disk, path);
}

function describeNearestFolder(node: SimNode, path: string): string | undefined {
  const folder = posix.dirname(path);
  if (folder === path) return undefined;
  const tree = findFile(node, folder);
  if (tree?.kind !== 'directory') return describeNearestFolder(node, folder);
  return `${folder === '.' ? 'its working directory' : folder} has ${listNames([...tree.entries().keys()]) || 'no files'}`;
}

/**
 * Returns the number of files written. Adds owner permissions, so that the user can read and delete every copy. @throws
 * FileError
 */
function writeTree(tree: FileTreeNode, path: string, onSkip: (path: string, kind: string) => void): number {
  return withFileErrors(path, 'written', () => {
    if (tree.kind === 'file') writeFile(tree, path);
    else if (tree.kind === 'symlink') symlinkSync(tree.target, path);
    else if (tree.kind !== 'directory') onSkip(path, tree.kind);
    if (tree.kind !== 'directory') return tree.kind === 'file' ? 1 : 0;
    mkdirSync(path, (tree.mode & 0o777) | 0o700);
    let count = 0;
    for (const [name, entry] of tree.entries()) {
      assert(name === basename(name) && name !== '..', 'the name of an entry is no path');
      count += writeTree(entry, join(path, name), onSkip);
    }
    return count;
  });
}

function writeFile({ mode, size, read }: Extract<FileTreeNode, { kind: 'file' }>, path: string): void {
  const file = openSync(path, 'wx', (mode & 0o777) | 0o600);
  try {
    for (let offset = 0; offset < size; offset += chunkBytes) writeFileSync(file, read(offset, chunkBytes));
  } finally {
    closeSync(file);
  }
}
