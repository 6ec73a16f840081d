/**
 * The files that a machine sees, across all its boots: those of its own disk, and the shared volumes that are mounted
 * over them. For faults and reports, the disk also holds the shared files that only this machine writes.
 */
import { posix } from 'node:path';
import { defined } from '../../../base/assert.ts';
import type { FileSystemModel, PowerLoss } from '../../../simulator/disk/context.ts';
import type { FileContent } from '../../../simulator/disk/file-content.ts';
import type { Device, Volume } from '../../../simulator/disk/volume.ts';
import type { OperationId } from '../../../simulator/random/index.ts';
import { isFailure } from '../failure.ts';
import type { DirectoryEntry } from './calls.ts';
import { Inode } from './inode.ts';
import { Mount, mountOf, type Share } from './mount.ts';
import { contentsBelow, type DiskImage, InstallError, Overlay } from './overlay.ts';
import { find, type Location, locate } from './resolve-path.ts';
import type { SharedVolume } from './shared-volume.ts';
import { childPath, isWithin } from './source-tree.ts';

export interface MachineImage extends DiskImage {
  readonly shares?: readonly Share[];
  /** Mounts on the machine's own disk. They stay private, even if they lie below a shared volume. */
  readonly ownMounts?: readonly string[];
}

export class MountTable implements Volume {
  readonly device: Device;
  readonly own: Overlay;
  #image: MachineImage;
  /** By directory and name: the roots of shared volumes, and of own mounts within them. */
  readonly #points = new Map<Inode, Map<string, Inode>>();
  /** The same roots, outer ones first, each with its directory. */
  readonly #roots = new Map<Inode, Inode>();

  constructor(device: Device, image: MachineImage) {
    this.device = device;
    this.own = new Overlay(device, image);
    this.#image = image;
    // The first `remount` reports a problem.
    this.#tryMountAll(image.initialFiles);
  }

  get root(): Inode {
    return this.own.root;
  }

  get volumes(): readonly SharedVolume[] {
    return [...new Set(this.#image.shares?.map(({ volume }) => volume))];
  }

  get overlays(): readonly Overlay[] {
    return [this.own, ...this.volumes.map(({ overlay }) => overlay)];
  }

  replaceContainer(image: MachineImage): void {
    if (image.container === undefined) return;
    this.own.replaceContainer(image);
    this.#image = image;
  }

  /**
   * Call this before each process. Like a container engine, it looks up the paths again, and creates missing folders.
   * Returns why that has failed, or undefined.
   */
  remount(): string | undefined {
    return this.#tryMountAll(this.#image.initialFiles.filter(([path]) => path.endsWith('/')));
  }

  #tryMountAll(files: DiskImage['initialFiles']): string | undefined {
    try {
      this.#mountAll(files);
      return undefined;
    } catch (error) {
      if (error instanceof InstallError) return error.message;
      throw error;
    }
  }

  #mountAll(files: DiskImage['initialFiles']): void {
    const { shares = [], ownMounts = [], mountModes = [] } = this.#image;
    if (shares.length === 0) return;
    this.#points.clear();
    this.#roots.clear();
    const paths = new Set([...shares.map(({ path }) => path), ...ownMounts.map((path) => posix.resolve(path))]);
    for (const path of [...paths].sort((a, b) => a.length - b.length)) {
      const share = shares.find((each) => each.path === path);
      if (share === undefined) this.#mountOwn(path);
      else this.#mountShared(share);
    }
    for (const [path, text] of files)
      if (this.#mountAt(path) !== undefined) this.#locateOrInstall(path, path.endsWith('/') ? undefined : text);
    for (const [path, mode] of mountModes) {
      const node = find(this, path, true);
      if (node instanceof Inode) node.mountMode = mode;
    }
    for (const { root, share } of this.#mounts) if (share.isReadOnly) root.mountMode = 'ro';
  }

  #mountShared(share: Share): void {
    const original = share.volume.mount(this.device, share.subpath);
    const point = this.#locateOrInstall(share.path, original.kind === 'directory' ? undefined : '');
    this.#attach(point, new Mount(share, original, point).root);
    // A Node guest must not read the project's files at this path.
    this.own.changedPaths.add(childPath(point.directory.path, point.name));
  }

  #mountOwn(path: string): void {
    const root = find(this.own, path, true);
    if (isFailure(root) || this.#mountAt(root.parent.path) === undefined) return;
    this.#attach(this.#locateOrInstall(root.path, root.kind === 'directory' ? undefined : ''), root);
  }

  #attach({ directory, name }: Location<Inode>, root: Inode): void {
    this.#points.getOrInsertComputed(directory, () => new Map()).set(name, root);
    this.#roots.set(root, directory);
  }

  /** Without `text`, a missing file becomes a directory. */
  #locateOrInstall(path: string, text: string | undefined): Location<Inode> {
    if (path !== '/') this.#locateOrInstall(posix.dirname(path), undefined);
    const location = locate(this, path, true);
    if (isFailure(location)) throw new InstallError(`cannot create ${path} (${location.errno})`);
    const { directory, name, node } = location;
    if (node === undefined) this.overlayOf(directory).findOrInstall(childPath(directory.original.path, name), text);
    return location;
  }

  get #mounts(): readonly Mount[] {
    return [...this.#roots.keys()].flatMap((root) => mountOf(root) ?? []);
  }

  /** Undefined for a path of the machine's own disk. The path has no symbolic links. */
  #mountAt(path: string): Mount | undefined {
    if (this.#roots.size === 0) return undefined;
    const root = [...this.#roots.keys()].findLast((each) => isWithin(path, each.path));
    return root && mountOf(root);
  }

  /** The overlay that holds `node.original`. */
  overlayOf(node: Inode): Overlay {
    return mountOf(node)?.share.volume.overlay ?? this.own;
  }

  isMountPoint(directory: Inode, name: string): boolean {
    return this.#points.get(directory)?.has(name) === true;
  }

  child(directory: Inode, name: string): Inode | undefined {
    const mounted = this.#points.get(directory)?.get(name);
    if (mounted !== undefined) return mounted;
    const original = this.overlayOf(directory).child(directory.original, name);
    return original && (mountOf(directory)?.inodeOf(original) ?? original);
  }

  parentOf(directory: Inode): Inode {
    return this.#roots.get(directory) ?? directory.parent;
  }

  list(directory: Inode): readonly DirectoryEntry[] {
    this.#addRead(directory);
    return this.overlayOf(directory).list(directory.original);
  }

  read(file: Inode, offset: number, length: number): Uint8Array {
    this.#addRead(file);
    return this.overlayOf(file).read(file.original, offset, length);
  }

  #addRead(node: Inode): void {
    const share = mountOf(node)?.share;
    share?.volume.addRead(node.original.path, share.node);
  }

  isTmpfsPath(path: string): boolean {
    return this.#mountAt(path)?.root.isOnTmpfs ?? this.own.isTmpfsPath(path);
  }

  /** Call this before each change of a file or directory entry. */
  addWriter(path: string): void {
    const mount = this.#mountAt(path);
    mount?.share.volume.addWriter(mount.originalPath(path), mount.share, this.device);
  }

  /** The program has ended for good. */
  stopWriting(): void {
    for (const { volume, node } of this.#image.shares ?? []) volume.removeWriter(node);
  }

  /** Whether the path lies in a shared volume that the faults of this disk do not reach. */
  isSpared(path: string): boolean {
    return this.#mountAt(path)?.isSpared(path) ?? false;
  }

  takesFaults(node: Inode): boolean {
    return !node.isOnTmpfs && mountOf(node)?.isSpared(node.path) !== true;
  }

  isFullFor(node: Inode): boolean {
    return this.device.isFull && this.takesFaults(node);
  }

  isLyingSync(node: Inode, operationId: OperationId): boolean {
    return this.takesFaults(node) && this.device.faultInjector.isLyingSync(operationId);
  }

  /** Records that the process keeps kernel state for this file, such as a mapping, which other machines cannot see. */
  hold(node: Inode): void {
    const share = mountOf(node)?.share;
    if (share !== undefined) share.volume.holders.getOrInsertComputed(node.original, () => new Set()).add(share.node);
  }

  otherHolderOf(node: Inode): string | undefined {
    const share = mountOf(node)?.share;
    return [...(share?.volume.holders.get(node.original) ?? [])].find((holder) => holder !== share?.node);
  }

  releaseHeld(): void {
    for (const { volume, node } of this.#image.shares ?? [])
      for (const holders of volume.holders.values()) holders.delete(node);
  }

  cached(): ReadonlyMap<string, FileContent> {
    return this.#contents('entries', false);
  }

  durable(): ReadonlyMap<string, FileContent> {
    return this.#contents('durableEntries', false);
  }

  /** They include any injected corruption. */
  bytesForChecker(): ReadonlyMap<string, Uint8Array> {
    const contents = this.#contents('durableEntries', true);
    return new Map(Array.from(contents, ([name, content]) => [name, content.durableBytes()]));
  }

  /** The sectors that the file's last sync wrote. */
  lastBatch(name: string): readonly number[] {
    return this.durable().get(name)?.lastBatch ?? [];
  }

  losePower(loss: PowerLoss, model: FileSystemModel): void {
    this.own.losePower(loss, model);
    for (const volume of this.volumes) volume.losePower(defined(this.#image.shares?.[0], 'a share').node, loss, model);
  }

  #contents(view: 'entries' | 'durableEntries', withSpared: boolean): ReadonlyMap<string, FileContent> {
    const own = contentsBelow(this.root, view, '').filter(([path]) => !this.own.isTmpfsPath(path));
    const shared = this.#mounts.flatMap((mount) =>
      contentsBelow(mount.root.original, view, mount.root.path).filter(([path]) => withSpared || !mount.isSpared(path)),
    );
    return new Map([...own, ...shared].map(([path, content]) => [this.own.nameOf(path), content]));
  }
}
