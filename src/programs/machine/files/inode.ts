/** A file, directory, symbolic link or device, as in inode(7). Modes, owners and times are durable without a sync. */

import type { FileContent } from '../../../simulator/disk/file-content.ts';
import type { FileKind, FileStatus } from './calls.ts';
import { childPath, type SourceNode } from './source-tree.ts';

export type MountMode = 'ro' | 'rw';

export class Inode {
  readonly kind: FileKind;
  /** A directory has one link, as on Btrfs and OverlayFS. `size` is only valid without `content`. */
  readonly metadata: { -readonly [Key in keyof FileStatus]: FileStatus[Key] };
  /** The original in the lower layer: the read-only files that the machine starts with, as in OverlayFS. */
  readonly source: SourceNode | undefined;
  /** Only for a symbolic link. */
  target: string;
  /** Set once the file is on the simulated disk. */
  content: FileContent | undefined;
  /** The cached content of a file in the lower layer. */
  lowerBytes: Uint8Array | undefined;
  /** Only for a directory. An undefined value is a whiteout: it hides a name of the lower layer. */
  entries = new Map<string, Inode | undefined>();
  readonly durableEntries = new Map<string, Inode | undefined>();
  /** Each open file reports a failed sync once (errseq_t in Linux). */
  failedSyncs = 0;
  /** Only for the root of a mount. */
  mountMode: MountMode | undefined;
  #parent: Inode = this;
  #name = '';

  constructor(status: FileStatus, source?: SourceNode) {
    this.kind = status.kind;
    this.metadata = status;
    this.source = source;
    this.target = source?.target ?? '';
  }

  /** `parent` and `name` are those of the newest hard link. The root is its own parent. */
  get parent(): Inode {
    return this.#parent;
  }

  get name(): string {
    return this.#name;
  }

  /** The inode that has the content and the entries. It is another one only for a file in a shared volume. */
  get original(): Inode {
    return this;
  }

  get path(): string {
    return this.parent === this ? '/' : childPath(this.parent.path, this.name);
  }

  get isOnTmpfs(): boolean {
    return this.source?.isTmpfs === true || (this.parent !== this && this.parent.isOnTmpfs);
  }

  get isReadOnly(): boolean {
    return this.mountMode === undefined ? this.parent !== this && this.parent.isReadOnly : this.mountMode === 'ro';
  }

  get status(): FileStatus {
    const { size, allocatedBytes } = this.content ?? this.metadata;
    return { ...this.metadata, size, allocatedBytes };
  }

  /** Also true for the directory itself. */
  isWithin(directory: Inode): boolean {
    return this === directory || (this.parent !== this && this.parent.isWithin(directory));
  }

  addLink(directory: Inode, name: string): void {
    this.setPath(directory, name);
    this.metadata.nlink++;
  }

  setPath(directory: Inode, name: string): void {
    this.#parent = directory;
    this.#name = name;
  }
}

/** Sets a directory entry, or removes it if `node` is undefined. */
export interface EntryEdit {
  readonly directory: Inode;
  readonly name: string;
  readonly node: Inode | undefined;
}

/** `entries` is the directory in the cache, and `durableEntries` is the directory on the disk. */
export function applyEdit({ directory, name, node }: EntryEdit, view: 'entries' | 'durableEntries'): void {
  if (node === undefined && directory.source?.children.get(name) === undefined) directory[view].delete(name);
  else directory[view].set(name, node);
}
