/**
 * A shared volume at one path of one machine. Each machine sees a file through an inode of its own, which has that
 * machine's path and mount mode. All other state lies in the `original`.
 */
import type { FileStatus } from './calls.ts';
import { Inode } from './inode.ts';
import type { Location } from './resolve-path.ts';
import type { Mounter, SharedVolume } from './shared-volume.ts';

export interface Share extends Mounter {
  readonly volume: SharedVolume;
  readonly path: string;
  /** The folder of the volume that appears at `path`. Empty for its root. */
  readonly subpath: string;
  readonly isReadOnly: boolean;
}

export class Mount {
  readonly share: Share;
  readonly root: Inode;
  readonly point: Location<Inode>;
  readonly #inodes = new Map<Inode, MountedInode>();

  constructor(share: Share, root: Inode, point: Location<Inode>) {
    this.share = share;
    this.point = point;
    this.root = this.inodeOf(root);
    this.root.mountMode = 'rw';
  }

  inodeOf(original: Inode): MountedInode {
    return this.#inodes.getOrInsertComputed(original, () => new MountedInode(original, this));
  }

  /** The path in the volume's overlay for a path of the machine. */
  originalPath(path: string): string {
    return this.root.original.path + path.slice(this.root.path.length);
  }

  /** Whether the faults of this machine's disk leave the file alone. */
  isSpared(path: string): boolean {
    return !this.share.volume.isOnlyWriter(this.share.node, this.originalPath(path));
  }
}

export class MountedInode extends Inode {
  readonly mount: Mount;
  readonly #original: Inode;

  constructor(original: Inode, mount: Mount) {
    super(original.metadata);
    this.mount = mount;
    this.target = original.target;
    this.#original = original;
  }

  override get original(): Inode {
    return this.#original;
  }

  /** Another machine may have moved the file out of the mounted folder. */
  override get parent(): Inode {
    const { root, point } = this.mount;
    if (root === this) return point.directory;
    return this.#original.isWithin(root.original) ? this.mount.inodeOf(this.#original.parent) : root;
  }

  override get name(): string {
    return this.mount.root === this ? this.mount.point.name : this.#original.name;
  }

  override get isOnTmpfs(): boolean {
    return this.#original.isOnTmpfs;
  }

  override get status(): FileStatus {
    return this.#original.status;
  }
}

/** Undefined for a file of the machine's own disk. */
export function mountOf(node: Inode): Mount | undefined {
  return node instanceof MountedInode ? node.mount : undefined;
}
