/** Reads the files of a machine from outside, with or without power. Reading takes no time and has no faults. */
import { defined } from '../../../base/assert.ts';
import type { FileTreeNode, MachineHost } from '../../../simulator/index.ts';
import { Inode } from './inode.ts';
import { type MachineImage, MountTable } from './mount-table.ts';
import { find } from './resolve-path.ts';

/** Follows the symbolic links in the absolute `path`, but none below it. A machine that never booted has `image`. */
export function findFileTree(disk: MachineHost['device'], image: MachineImage, path: string): FileTreeNode | undefined {
  const mounts = disk.mount((device) => new MountTable(device, image));
  const node = find(mounts, path, true);
  return node instanceof Inode ? treeOf(mounts, node) : undefined;
}

function treeOf(mounts: MountTable, node: Inode): FileTreeNode {
  const { kind, mode, size } = node.status;
  if (kind === 'file') return { kind, mode, size, read: (offset, length) => mounts.read(node, offset, length) };
  if (kind === 'symlink') return { kind, target: node.target };
  if (kind !== 'directory') return { kind };
  const childOf = (name: string) => treeOf(mounts, defined(mounts.child(node, name), 'a listed entry'));
  return { kind, mode, entries: () => new Map(mounts.list(node).map(({ name }) => [name, childOf(name)])) };
}
