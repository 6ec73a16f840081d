/** The system calls that change directories. They check their arguments in the order of Linux's fs/namei.c. */

import { itemAt } from '../../../base/lists.ts';
import type { OperationId } from '../../../simulator/random/index.ts';
import { type FailedCall, isFailure } from '../failure.ts';
import { type FileKind, type Owner, S_ISGID } from './calls.ts';
import type { ChangeNotifier } from './changes.ts';
import type { EntryEdit, Inode } from './inode.ts';
import { mountOf } from './mount.ts';
import type { MountTable } from './mount-table.ts';
import { type CallPlan, DiskWork } from './requests.ts';
import { find, type Location, locate } from './resolve-path.ts';
import { childPath } from './source-tree.ts';

export class DirectoryCalls {
  readonly #mounts: MountTable;
  readonly #changes: ChangeNotifier;

  constructor(mounts: MountTable, changes: ChangeNotifier) {
    this.#mounts = mounts;
    this.#changes = changes;
  }

  /** A directory with the set-group-ID bit passes on its group, and to a new directory also the bit. */
  allocate({ directory }: Location<Inode>, kind: FileKind, mode: number, owner: Owner | undefined): Inode {
    const node = this.#mounts.overlayOf(directory).allocate(kind, mode, this.#changes.nowUs, owner);
    if (directory.metadata.mode & S_ISGID) {
      node.metadata.gid = directory.metadata.gid;
      if (kind === 'directory') node.metadata.mode |= S_ISGID;
    }
    return node;
  }

  /** Adds a directory entry for the inode that `make` returns. The name must be unused. */
  create<Value>(location: Location<Inode>, make: () => Inode, resultOf: (node: Inode) => Value): DiskWork<Value> {
    return new DiskWork<Value>('create', [pathOf(location)], (operationId) => {
      if (this.#mounts.isFullFor(location.directory)) return { errno: 'ENOSPC' };
      const node = make();
      this.#edit(operationId, [{ ...location, node }]);
      return resultOf(mountOf(location.directory)?.inodeOf(node.original) ?? node);
    });
  }

  mkdir(path: string, mode: number, owner?: Owner): CallPlan<0> {
    const location = this.#freeName(path.replace(/(?<=[^/])\/+$/, ''));
    return isFailure(location)
      ? location
      : this.create(location, () => this.allocate(location, 'directory', mode, owner), succeed);
  }

  mkfifo(path: string, mode: number, owner?: Owner): CallPlan<0> {
    const location = this.#freeName(path);
    return isFailure(location)
      ? location
      : this.create(location, () => this.allocate(location, 'fifo', mode, owner), succeed);
  }

  symlink(target: string, path: string, owner?: Owner): CallPlan<0> {
    if (target === '') return { errno: 'ENOENT' };
    const location = this.#freeName(path);
    if (isFailure(location)) return location;
    const make = () => {
      const link = this.allocate(location, 'symlink', 0o777, owner);
      link.target = target;
      link.metadata.size = Buffer.byteLength(target);
      return link;
    };
    return this.create(location, make, succeed);
  }

  /** bind(2) of a Unix socket. It does not wait for the disk. Returns the inode number. */
  bind(path: string, mode: number, owner?: Owner): number | FailedCall {
    const location = this.#freeName(path);
    if (isFailure(location)) return location.errno === 'EEXIST' ? { errno: 'EADDRINUSE' } : location;
    const node = this.allocate(location, 'socket', mode, owner);
    this.#mounts.addWriter(pathOf(location));
    this.#edit(this.#mounts.device.operations.nextId('create', 'socket'), [{ ...location, node }]);
    this.#mounts.hold(mountOf(location.directory)?.inodeOf(node) ?? node);
    return node.metadata.ino;
  }

  link(existing: string, path: string): CallPlan<0> {
    const node = find(this.#mounts, existing, false);
    if (isFailure(node)) return node;
    const location = this.#freeName(path);
    if (isFailure(location)) return location;
    if (areOnDifferentMounts(node, location.directory)) return { errno: 'EXDEV' };
    return node.kind === 'directory' ? { errno: 'EPERM' } : this.create(location, () => node, succeed);
  }

  unlink(path: string): CallPlan<0> {
    const location = locate(this.#mounts, path, false);
    if (isFailure(location)) return location;
    if (location.node === undefined) return { errno: 'ENOENT' };
    if (location.node.kind === 'directory') return { errno: 'EISDIR' };
    return location.hasFinalSlash ? { errno: 'ENOTDIR' } : this.#change('remove', [{ ...location, node: undefined }]);
  }

  rmdir(path: string): CallPlan<0> {
    const location = locate(this.#mounts, path, false);
    if (isFailure(location)) return location;
    if (location.node === undefined) return { errno: 'ENOENT' };
    if (location.name === '.') return { errno: 'EINVAL' };
    return this.#checkEmptyDirectory(location.node) ?? this.#change('remove', [{ ...location, node: undefined }]);
  }

  rename(fromPath: string, toPath: string): CallPlan<0> {
    const from = locate(this.#mounts, fromPath, false);
    if (isFailure(from)) return from;
    const to = locate(this.#mounts, toPath, false);
    if (isFailure(to)) return to;
    if (areOnDifferentMounts(from.directory, to.directory)) return { errno: 'EXDEV' };
    if ([from, to].some(({ name }) => name === '.' || name === '..')) return { errno: 'EBUSY' };
    const { node } = from;
    if (node === undefined) return { errno: 'ENOENT' };
    if (node.kind !== 'directory' && (from.hasFinalSlash || to.hasFinalSlash)) return { errno: 'ENOTDIR' };
    if (to.directory.isWithin(node)) return { errno: 'EINVAL' };
    if (to.node === node) return 0;
    const removal = { ...from, node: undefined };
    return this.#checkReplacement(from, to.node) ?? this.#change('rename', [removal, { ...to, node }]);
  }

  #checkReplacement(from: Location<Inode>, replaced: Inode | undefined): FailedCall | undefined {
    if (replaced === undefined) return undefined;
    if (from.directory.isWithin(replaced)) return { errno: 'ENOTEMPTY' };
    if (from.node?.kind === 'directory') return this.#checkEmptyDirectory(replaced);
    return replaced.kind === 'directory' ? { errno: 'EISDIR' } : undefined;
  }

  #checkEmptyDirectory(node: Inode): FailedCall | undefined {
    if (node.kind !== 'directory') return { errno: 'ENOTDIR' };
    return this.#mounts.list(node).length > 0 ? { errno: 'ENOTEMPTY' } : undefined;
  }

  #freeName(path: string): Location<Inode> | FailedCall {
    const location = locate(this.#mounts, path, false);
    if (isFailure(location)) return location;
    if (location.node !== undefined) return { errno: 'EEXIST' };
    if (location.hasFinalSlash) return { errno: 'ENOENT' };
    return location.directory.isReadOnly ? { errno: 'EROFS' } : location;
  }

  #change(kind: 'remove' | 'rename', edits: readonly EntryEdit[]): CallPlan<0> {
    if (edits.some(({ directory }) => directory.isReadOnly)) return { errno: 'EROFS' };
    if (edits.some(({ directory, name }) => this.#mounts.isMountPoint(directory, name))) return { errno: 'EBUSY' };
    const replaced = edits.map(({ directory, name }) => this.#mounts.child(directory, name));
    if (replaced.some((node) => node?.source?.isTmpfs || node?.isReadOnly)) return { errno: 'EBUSY' };
    return new DiskWork<0>(kind, edits.map(pathOf), (operationId) => this.#edit(operationId, edits));
  }

  /** All edits lie in one mount. */
  #edit(operationId: OperationId, visible: readonly EntryEdit[]): 0 {
    const overlay = this.#mounts.overlayOf(itemAt(visible, 0).directory);
    const edits = visible.map(({ directory, name, node }) => ({
      directory: directory.original,
      name,
      node: node?.original,
    }));
    const previous = edits.map(({ directory, name }) => directory.entries.get(name));
    overlay.ext4.addEdits(operationId, edits);
    overlay.edit(operationId, edits);
    overlay.writeBack.addDirectoryChange();
    for (const [nth, edit] of edits.entries()) this.#changes.entryChanged(edit, previous[nth], edits.length > 1);
    return 0;
  }
}

const succeed = (): 0 => 0;

function areOnDifferentMounts(one: Inode, other: Inode): boolean {
  return mountOf(one) !== mountOf(other) || one.isOnTmpfs !== other.isOnTmpfs || one.isReadOnly !== other.isReadOnly;
}

function pathOf({ directory, name }: EntryEdit): string {
  return childPath(directory.path, name);
}
