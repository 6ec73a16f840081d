/** The root, working directory and umask of each process, and the meaning of a path: path_resolution(7). */

import { posix } from 'node:path';
import { isFailure } from '../../machine/failure.ts';
import { Inode } from '../../machine/files/inode.ts';
import { childPath } from '../../machine/files/source-tree.ts';
import { OpenDescription } from '../descriptors/description.ts';
import { descriptorsOf } from '../descriptors/table.ts';
import type { Call } from '../kernel/call.ts';
import { fail, orFail } from '../kernel/errno.ts';
import type { LinuxProcess, Subsystem } from '../kernel/kernel.ts';
import { processAt } from '../system/proc.ts';
import { Terminals } from '../terminals/terminals.ts';
import { AnonymousInodes } from './anonymous-inodes.ts';
import { PathDescription } from './descriptions.ts';
import { findSynthetic, isSynthetic, SyntheticNode } from './synthetic.ts';

export const AT_FDCWD = -100;
export const AT_SYMLINK_NOFOLLOW = 0x100;
export const AT_EMPTY_PATH = 0x1000;

/**
 * The file that a path or descriptor refers to. A `SyntheticNode` is in /proc or /sys. An `OpenDescription` is a pipe,
 * a socket or another file without a path.
 */
export type ResolvedFile = Inode | SyntheticNode | OpenDescription;

interface PathContext {
  cwd: Inode | SyntheticNode;
  umask: number;
  /** The root directory after chroot(2). */
  jail?: Inode | undefined;
}

export class PathContexts implements Subsystem {
  readonly #contexts = new WeakMap<LinuxProcess, PathContext>();

  onProcessStart(process: LinuxProcess): void {
    this.of(process);
  }

  of(process: LinuxProcess): PathContext {
    const { parent, kernel } = process;
    return this.#contexts.getOrInsertComputed(process, () => {
      if (parent !== undefined) return { ...this.of(parent) };
      return { cwd: orFail(kernel.machine.inodes.find(kernel.processSpec.cwd, true)), umask: 0o022 };
    });
  }
}

export function pathContextOf(process: LinuxProcess): PathContext {
  return process.kernel.get(PathContexts).of(process);
}

/** The file behind a descriptor, or the working directory. */
export function fileOfDescriptor(process: LinuxProcess, descriptor: number): ResolvedFile {
  if (descriptor === AT_FDCWD) return pathContextOf(process).cwd;
  const description = descriptorsOf(process).get(descriptor);
  return description instanceof PathDescription ? description.node : description;
}

export function asDirectory(target: ResolvedFile): Inode | SyntheticNode {
  return target instanceof OpenDescription || target.kind !== 'directory' ? fail('ENOTDIR') : target;
}

/** The path from the root of the machine. A relative `path` starts at the descriptor `directory`. */
export function absolutePath(process: LinuxProcess, path: string, directory = AT_FDCWD): string {
  if (path === '') fail('ENOENT');
  if (path.startsWith('/')) return confined(process, (pathContextOf(process).jail?.path ?? '') + path, false);
  const start = asDirectory(fileOfDescriptor(process, directory));
  if (start instanceof Inode && start.metadata.nlink === 0) fail('ENOENT');
  return confined(process, childPath(start.path, path), false);
}

/**
 * The machine's file system knows one root. After chroot(2), this resolves `..` and symbolic links in its place. A call
 * that follows a final link must pass the result of `absolutePath` here again.
 */
export function confined(process: LinuxProcess, path: string, follows: boolean): string {
  const { jail } = pathContextOf(process);
  if (jail === undefined || isSynthetic(path)) return path;
  const { directory, name, hasFinalSlash } = orFail(process.kernel.machine.inodes.locate(path, follows, jail));
  return childPath(directory.path, directory === jail && name === '..' ? '.' : name) + (hasFinalSlash ? '/' : '');
}

/** The absolute path in an argument. */
export function pathArgument(call: Call, index: number): string {
  return absolutePath(call.process, call.string(index));
}

/** The absolute path in the two arguments of an `…at` call that begin at `index`. */
export function pathAt(call: Call, index: number): string {
  return absolutePath(call.process, call.string(index + 1), call.int(index));
}

/** The file that the first two arguments of an `…at` call name. */
export function targetAt(call: Call, flags: number): ResolvedFile {
  const path = flags & AT_EMPTY_PATH && call.pointer(1) === 0 ? '' : call.string(1);
  if (path === '' && flags & AT_EMPTY_PATH) return fileOfDescriptor(call.process, call.int(0));
  return lookUp(call.process, absolutePath(call.process, path, call.int(0)), !(flags & AT_SYMLINK_NOFOLLOW));
}

/** `path` is absolute. */
export function lookUp(process: LinuxProcess, path: string, follows = true): ResolvedFile {
  if (!isSynthetic(path)) {
    const node = process.kernel.machine.inodes.find(confined(process, path, follows || path.endsWith('/')), follows);
    const target = follows && isFailure(node) ? syntheticTargetOf(process, path) : undefined;
    return target === undefined ? orFail(node) : lookUp(process, target);
  }
  const normal = posix.resolve(path).replace(/^\/dev\/fd\b/, '/proc/self/fd');
  if (!isSynthetic(normal)) return lookUp(process, normal, follows);
  const found =
    findMagicLink(process, normal, follows) ??
    process.kernel.get(Terminals).slaveAt(normal) ??
    findSynthetic(process, normal) ??
    fail('ENOENT');
  if (!(follows && found instanceof SyntheticNode && found.kind === 'symlink')) return found;
  return lookUp(process, posix.resolve(posix.dirname(normal), found.target));
}

/**
 * The machine's file system cannot follow a symbolic link to a synthetic file, such as /etc/mtab, or a log that an image
 * links to /proc/self/fd/1. Undefined if `path` is no such link.
 */
export function syntheticTargetOf(process: LinuxProcess, path: string): string | undefined {
  const link = process.kernel.machine.inodes.find(path, false);
  if (isFailure(link) || link.kind !== 'symlink') return undefined;
  const target = posix.resolve(link.parent.path, link.target);
  // A longer path could lead back to the link.
  return isSynthetic(target) && !/\/(cwd|root|fd\/\d+)\//.test(target) ? target : undefined;
}

/** The magic links of proc(5), which lead to an open file even if it is unlinked. */
function findMagicLink(caller: LinuxProcess, path: string, follows: boolean): ResolvedFile | undefined {
  const [match, descriptor, rest] = /^\/proc\/(?:self|\d+)\/(?:cwd|fd\/(\d+))(\/.*)?$/.exec(path) ?? [];
  const process = match === undefined ? undefined : processAt(caller, path);
  if (process === undefined) return undefined;
  if (descriptor !== undefined && descriptorsOf(process).find(Number(descriptor)) === undefined) fail('ENOENT');
  const target = fileOfDescriptor(process, Number(descriptor ?? AT_FDCWD));
  if (rest !== undefined) return lookUp(caller, asDirectory(target).path + rest, follows);
  if (follows) return target;
  const inodes = caller.kernel.get(AnonymousInodes);
  const name =
    target instanceof OpenDescription ? (target.path ?? `${target.kind}:[${inodes.numberOf(target)}]`) : target.path;
  return new SyntheticNode(caller, path, { target: name });
}
