/**
 * The files that a program's `setup` command (such as `initdb`) changes before the run, as plain data. A restored file
 * belongs to the lower layer: it moves to the simulated disk at its first change, so all runs share its bytes.
 */
import { defined } from '../../../base/assert.ts';
import type { FileKind, Owner } from './calls.ts';
import { applyEdit, type Inode } from './inode.ts';

/** Hard links are the same object. */
export interface SavedNode {
  readonly kind: FileKind;
  readonly mode: number;
  readonly owner: Owner;
  /** The target of a symbolic link. */
  readonly target: string;
  readonly bytes: Uint8Array | undefined;
  /** A directory that also exists in the lower layer. Its entries there stay visible. */
  readonly isMerged: boolean;
  /** An undefined value is a whiteout: it hides a name of the lower layer. */
  readonly entries: Map<string, SavedNode | undefined>;
}

interface Tree {
  readonly root: Inode;
  readonly changedPaths: ReadonlySet<string>;
  child(directory: Inode, name: string): Inode | undefined;
  list(directory: Inode): readonly { readonly name: string }[];
  bytesOf(file: Inode): Uint8Array;
  allocate(kind: FileKind, mode: number, nowUs: number, owner: Owner): Inode;
  markChanged(node: Inode, name?: string): void;
}

export function saveTree(tree: Tree): SavedNode {
  const saved = new Map<Inode, SavedNode>();
  const isInPlace = (node: Inode) => node.source?.path === node.path;
  const isChanged = (node: Inode | undefined): boolean =>
    node === undefined ||
    !isInPlace(node) ||
    tree.changedPaths.has(node.kind === 'directory' ? `${node.path}/` : node.path) ||
    [...node.entries.values()].some(isChanged);
  const save = (node: Inode): SavedNode =>
    saved.getOrInsertComputed(node, () => {
      const { kind, target, metadata } = node;
      const isMerged = kind === 'directory' && isInPlace(node);
      if (kind === 'directory' && !isMerged) for (const { name } of tree.list(node)) tree.child(node, name);
      const changed = [...node.entries].filter(([, child]) => isChanged(child) && child?.isOnTmpfs !== true);
      const entries = new Map(changed.map(([name, child]) => [name, child && save(child)]));
      const bytes = kind === 'file' ? tree.bytesOf(node) : undefined;
      return {
        kind,
        mode: metadata.mode,
        owner: { uid: metadata.uid, gid: metadata.gid },
        target,
        bytes,
        isMerged,
        entries,
      };
    });
  return save(tree.root);
}

/** The restored names are durable, and have the fixed timestamp of the lower layer. */
export function restoreTree(tree: Tree, root: SavedNode): void {
  const nodes = new Map<SavedNode, Inode>();
  const fill = (directory: Inode, { mode, owner, entries }: SavedNode) => {
    Object.assign(directory.metadata, owner, { mode });
    tree.markChanged(directory);
    for (const [name, saved] of entries) {
      let node = tree.child(directory, name);
      if (saved?.isMerged !== true || node === undefined) {
        node = saved && nodes.getOrInsertComputed(saved, () => inodeOf(tree, saved));
        node?.addLink(directory, name);
        for (const view of ['entries', 'durableEntries'] as const) applyEdit({ directory, name, node }, view);
        tree.markChanged(directory, name);
      }
      if (saved?.kind === 'directory') fill(defined(node, 'the restored directory'), saved);
    }
  };
  fill(tree.root, root);
}

function inodeOf(tree: Tree, { kind, mode, owner, target, bytes }: SavedNode): Inode {
  const node = tree.allocate(kind, mode, tree.root.metadata.mtimeUs, owner);
  node.target = target;
  node.content = undefined;
  node.lowerBytes = bytes;
  if (kind !== 'directory') node.metadata.size = bytes?.length ?? Buffer.byteLength(target);
  node.metadata.allocatedBytes = node.metadata.size;
  return node;
}
