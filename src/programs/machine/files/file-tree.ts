/** Reads the files of a machine from outside, with or without power. Reading takes no time and has no faults. */
import { defined } from '../../../base/assert.ts';
import type { FileTree, MachineHost } from '../../../simulator/index.ts';
import { Inode } from './inode.ts';
import { type DiskImage, Overlay } from './overlay.ts';
import { find } from './resolve-path.ts';

/** Follows the symbolic links in the absolute `path`, but none below it. A machine that never booted has `image`. */
export function findFileTree(disk: MachineHost['device'], image: DiskImage, path: string): FileTree | undefined {
  const overlay = disk.mount((device) => new Overlay(device, image));
  const node = find(overlay, path, true);
  return node instanceof Inode ? treeOf(overlay, node) : undefined;
}

function treeOf(overlay: Overlay, node: Inode): FileTree {
  const { kind, mode, size } = node.status;
  if (kind === 'file') return { kind, mode, size, read: (offset, length) => overlay.read(node, offset, length) };
  if (kind === 'symlink') return { kind, target: node.target };
  if (kind !== 'directory') return { kind };
  const childOf = (name: string) => treeOf(overlay, defined(overlay.child(node, name), 'a listed entry'));
  return { kind, mode, entries: () => new Map(overlay.list(node).map(({ name }) => [name, childOf(name)])) };
}
