/**
 * The tree of inodes on a machine's disk or in a shared volume. As in OverlayFS, the user's project folder is a
 * read-only lower layer: a file is copied up to the simulated disk at its first change, and its old bytes are durable
 * there.
 */
import {
  closeSync,
  lstatSync,
  openSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  readSync,
  realpathSync,
} from 'node:fs';
import { posix } from 'node:path';
import { assert, defined } from '../../../base/assert.ts';
import { blockBytes } from '../../../simulator/disk/blocks.ts';
import type { FileSystemModel, PowerLoss } from '../../../simulator/disk/context.ts';
import { FileContent } from '../../../simulator/disk/file-content.ts';
import { Journal, type Transaction } from '../../../simulator/disk/journal.ts';
import type { Device } from '../../../simulator/disk/volume.ts';
import type { OperationId } from '../../../simulator/random/index.ts';
import type { DirectoryEntry, FileKind, Owner } from './calls.ts';
import { Ext4Journal } from './ext4.ts';
import { applyEdit, type EntryEdit, Inode, type MountMode } from './inode.ts';
import { Mappings } from './mappings.ts';
import { find, locate } from './resolve-path.ts';
import { restoreTree, type SavedNode } from './saved-tree.ts';
import {
  childPath,
  isWithin,
  orUndefined,
  type RealFiles,
  rootOwner,
  SourceTree,
  type SystemLayer,
} from './source-tree.ts';
import { WriteBack } from './write-back.ts';

export interface DiskImage {
  readonly sourceRoot: string;
  readonly mountPoint: string;
  /** Absolute paths within the machine, with their text. A path that ends with a slash is a directory. */
  readonly initialFiles: readonly (readonly [path: string, text: string])[];
  /** The files of the operating system, outside the project. */
  readonly system?: SystemLayer | undefined;
  /** A mode covers the files below its path, down to the next mount. Of two for one path, the later counts. */
  readonly mountModes?: readonly (readonly [path: string, mode: MountMode])[];
  /** The files after the program's `setup` command. They include `initialFiles`. */
  readonly saved?: SavedNode | undefined;
  /** Only for a container: the paths that a deploy keeps, outer ones first, and whether `saved` is part of its image. */
  readonly container?: { readonly mounts: readonly string[]; readonly keepsSaved: boolean } | undefined;
  /** Owns the files of the image, except the installed files of the system. Default: root. */
  readonly owner?: Owner | undefined;
  /** New files get the numbers after this one. Default: 1. */
  readonly firstInodeNumber?: number;
  /** Default: `realFiles`. */
  readonly real?: RealFiles;
  /** Collects the real paths of the user's files that the machine reads, and of the folders that it lists. */
  readonly filesRead?: Set<string> | undefined;
}

export const realFiles: RealFiles = {
  lstat: (path) => lstatSync(path, { throwIfNoEntry: false }),
  readdir: readdirSync,
  realpath: realpathSync.native,
  read: readFileSync,
  readlink: readlinkSync,
};

/** The names that a program sees in a real folder. tutti's own output is not among them. */
export function visibleNamesIn(realFolder: string): readonly string[] {
  const tree = new SourceTree(realFiles, realFolder, '/folder');
  const folder = defined(tree.child(tree.root, 'folder'), 'the mounted folder');
  return tree.list(folder).map(({ name }) => name);
}

const largeFileBytes = 2 ** 17;
const noBytes = new Uint8Array(0);

/** Stands for a change that no decision is about, such as one in a tmpfs. */
export const offDiskOperation: OperationId = { operation: '', node: '', file: '', nth: 1 };

/** A path that a machine needs at its start cannot be created. */
export class InstallError extends Error {}

export class Overlay {
  readonly device: Device;
  root: Inode;
  readonly journal = new Journal<Inode>();
  readonly ext4: Ext4Journal;
  readonly writeBack: WriteBack;
  readonly mappings: Mappings;
  /** The paths that may differ from the lower layer. The set only grows. */
  readonly changedPaths = new Set<string>();
  #image: DiskImage;
  #source: SourceTree;
  #lastInodeNumber: number;

  constructor(device: Device, image: DiskImage) {
    this.#image = image;
    this.#lastInodeNumber = image.firstInodeNumber ?? 1;
    this.device = device;
    this.ext4 = new Ext4Journal(device);
    this.writeBack = new WriteBack(device, this.journal, this.ext4);
    this.mappings = new Mappings(device, this.writeBack);
    this.#source = sourceTreeOf(image);
    this.root = this.#newRoot();
    this.#populate(image.saved);
  }

  get #owner(): Owner {
    return this.#image.owner ?? rootOwner;
  }

  /**
   * Discards all changes outside of the mounts that the old and the new container share. Unsynced changes inside them
   * stay unsynced.
   */
  replaceContainer(image: DiskImage): void {
    const { container, saved } = image;
    if (container === undefined) return;
    const oldMounts = this.#image.container?.mounts.map((path) => posix.resolve(path));
    const mounts = container.mounts
      .filter((path) => oldMounts?.includes(posix.resolve(path)))
      .map((path) => ({ path, node: find(this, path, true) }));
    if (image.system !== this.#image.system) this.#source = sourceTreeOf(image);
    this.#image = image;
    this.root = this.#newRoot();
    this.#populate(container.keepsSaved ? saved : undefined);
    for (const { path, node } of mounts) {
      const location = locate(this, path, true);
      // Unlike Linux, the simulation lets a program remove a mount point.
      if ('errno' in node || 'errno' in location || location.node === node) continue;
      node.metadata.nlink--;
      this.#linkDurably({ ...location, node });
    }
  }

  #newRoot(): Inode {
    const { root } = this.#source;
    return new Inode({ ...root.status, ...(root.owner ?? this.#owner) }, root);
  }

  #populate(saved: SavedNode | undefined): void {
    const { initialFiles, mountModes = [] } = this.#image;
    if (saved !== undefined) restoreTree(this, saved);
    else for (const [path, text] of initialFiles) this.#install(path, path.endsWith('/') ? undefined : text);
    for (const [path, mode] of mountModes) {
      const node = find(this, path, true);
      if (node instanceof Inode) node.mountMode = mode;
    }
  }

  child(directory: Inode, name: string): Inode | undefined {
    const known = directory.entries.get(name);
    if (known !== undefined || directory.entries.has(name)) return known;
    const source = directory.source && this.#source.child(directory.source, name);
    if (source === undefined) return undefined;
    const node = new Inode({ ...source.status, ...(source.owner ?? this.#owner), nlink: 0 }, source);
    node.addLink(directory, name);
    directory.entries.set(name, node);
    directory.durableEntries.set(name, node);
    return node;
  }

  list({ source, entries }: Inode): readonly DirectoryEntry[] {
    for (const folder of source?.ownFolders ?? []) this.addFileRead(folder);
    const lower = source === undefined ? [] : this.#source.list(source).map((node) => [node.name, node] as const);
    return [...new Map<string, { kind: FileKind } | undefined>([...lower, ...entries])]
      .flatMap(([name, node]) => (node === undefined ? [] : { name, kind: node.kind }))
      .sort((a, b) => (a.name < b.name ? -1 : 1));
  }

  /** Creates an inode without a link. */
  allocate(kind: FileKind, mode: number, nowUs: number, { uid, gid } = this.#owner): Inode {
    const size = kind === 'directory' ? blockBytes : 0;
    const node = new Inode({
      kind,
      ino: ++this.#lastInodeNumber,
      mode: mode & 0o7777,
      nlink: 0,
      uid,
      gid,
      size,
      allocatedBytes: size,
      atimeUs: nowUs,
      mtimeUs: nowUs,
      ctimeUs: nowUs,
      birthtimeUs: nowUs,
    });
    if (kind === 'file') node.content = new FileContent(this.device.sectorBytes, noBytes);
    return node;
  }

  /**
   * Changes directory entries in the cache, as one transaction. Each name must have been looked up. `operationId` names
   * the transaction's decision at a power loss.
   */
  edit(operationId: OperationId, edits: readonly EntryEdit[]): void {
    if (!defined(edits[0], 'the first edit').directory.isOnTmpfs) this.journal.add(transactionOf(operationId, edits));
    for (const edit of edits) this.#editCache(edit);
  }

  #editCache(edit: EntryEdit): void {
    const { directory, name, node } = edit;
    const replaced = directory.entries.get(name);
    if (replaced !== undefined) replaced.metadata.nlink--;
    node?.addLink(directory, name);
    applyEdit(edit, 'entries');
    for (const changed of [directory, node ?? directory]) this.markChanged(changed);
    this.markChanged(directory, name);
  }

  /** Bypasses the journal. A tmpfs has no durable entries. */
  #linkDurably(edit: EntryEdit): void {
    this.#editCache(edit);
    if (!edit.directory.isOnTmpfs) applyEdit(edit, 'durableEntries');
  }

  /** Adds an inode, or one entry of a directory, to `changedPaths`. */
  markChanged({ source }: Inode, name?: string): void {
    if (source === undefined) return;
    if (name !== undefined) this.changedPaths.add(childPath(source.path, name));
    else this.changedPaths.add(source.kind === 'directory' ? `${source.path}/` : source.path);
  }

  /** The result must not be changed. */
  bytesOf(file: Inode): Uint8Array {
    this.mappings.collectMappedWrites(file);
    if (file.content !== undefined) return file.content.read(0, Infinity);
    this.addFileRead(file.source?.ownFile);
    file.lowerBytes ??= (file.source && this.#source.read(file.source)) ?? noBytes;
    return file.lowerBytes;
  }

  /** Reads from the page cache. ld.so reads only the header of a library, so large real files are read in parts. */
  read(file: Inode, offset: number, length: number): Uint8Array {
    this.mappings.collectMappedWrites(file, offset, length);
    if (file.content !== undefined) return file.content.read(offset, length);
    this.addFileRead(file.source?.ownFile);
    const available = Math.max(0, Math.min(length, file.metadata.size - offset));
    if (file.source !== undefined && file.source.bytes === undefined && file.metadata.size > largeFileBytes)
      return readPart(defined(file.source.realPaths[0], 'the path of a source file'), offset, available);
    return new Uint8Array(this.bytesOf(file).subarray(offset, offset + length));
  }

  addFileRead(realPath: string | undefined): void {
    if (realPath !== undefined) this.#image.filesRead?.add(realPath);
  }

  linkedInodes(): readonly Inode[] {
    return linksBelow(this.root, 'entries').map(({ node }) => node);
  }

  isTmpfsPath(path: string): boolean {
    return this.#source.tmpfsRoots.some((root) => isWithin(path, root.path));
  }

  /** As in a container, each process gets new ones. The machine's own tmpfs, the first, lasts until a power loss. */
  emptyTmpfsVolumes(): void {
    for (const { path } of this.#source.tmpfsRoots.slice(1)) {
      const root = find(this, path, true);
      if (root instanceof Inode) root.entries = new Map(root.durableEntries);
    }
  }

  copyUp(file: Inode): FileContent {
    this.markChanged(file);
    file.content ??= new FileContent(this.device.sectorBytes, this.bytesOf(file));
    this.mappings.attach(file);
    return file.content;
  }

  /** The path for reports: relative to the project, if the file lies in it. */
  nameOf(path: string): string {
    const { mountPoint } = this.#image;
    return path.startsWith(`${mountPoint}/`) ? path.slice(mountPoint.length + 1) : path;
  }

  /** Writes back these files and all names, at once and without faults. */
  makeDurable(files = this.writeBack.files): void {
    for (const file of files) file.makeDurable(file.snapshot());
    this.journal.commit(this.journal.lastSequence);
    this.ext4.commit();
  }

  losePower(anyLoss: PowerLoss, model: FileSystemModel): void {
    const recovery = model === 'ext4' ? this.ext4.losePower(anyLoss) : undefined;
    const loss = recovery?.loss ?? anyLoss;
    this.ext4.clear();
    this.journal.losePower(loss);
    const links = linksBelow(this.root, 'durableEntries');
    this.root.entries = new Map(this.root.durableEntries);
    for (const node of new Set(links.map((link) => link.node))) {
      node.metadata.nlink = 0;
      node.entries = new Map(node.durableEntries);
      node.content?.losePower(loss, recovery?.recover(node.content));
    }
    for (const { directory, name, node } of links) node.addLink(directory, name);
  }

  /** A missing file is durable at once. Without `text`, it is a directory. @throws InstallError */
  findOrInstall(path: string, text?: string): Inode {
    if (!(find(this, path, true) instanceof Inode)) this.#install(path, text);
    const node = find(this, path, true);
    assert(node instanceof Inode, 'an installed file exists');
    return node;
  }

  /** Adds a file, or without `text` a directory, and the directories above it. */
  #install(path: string, text: string | undefined): void {
    if (path !== '/') this.#install(posix.dirname(path), undefined);
    const location = locate(this, path, true);
    if ('errno' in location) throw new InstallError(`cannot create ${path} (${location.errno})`);
    if (text === undefined && location.node?.kind === 'directory') return;
    const { mtimeUs } = this.root.metadata;
    const node =
      text === undefined ? this.allocate('directory', 0o755, mtimeUs) : this.allocate('file', 0o644, mtimeUs);
    if (text !== undefined) node.content = new FileContent(this.device.sectorBytes, new TextEncoder().encode(text));
    this.#linkDurably({ ...location, node });
  }
}

function sourceTreeOf({ real = realFiles, sourceRoot, mountPoint, system }: DiskImage): SourceTree {
  return new SourceTree(real, sourceRoot, mountPoint, system);
}

/** Call this before the edits take effect in the cache. */
function transactionOf(operationId: OperationId, edits: readonly EntryEdit[]): Transaction<Inode> {
  const directories = edits
    .flatMap(({ directory, name, node }) => [directory, directory.entries.get(name), node])
    .filter((node): node is Inode => node?.kind === 'directory');
  const isBarrier = edits.some(
    ({ directory, node }) => node?.kind === 'directory' && directory !== edits[0]?.directory,
  );
  const makeDurable = () => {
    for (const edit of edits) applyEdit(edit, 'durableEntries');
  };
  return { operationId, directories, isBarrier, makeDurable };
}

/** A real file that cannot be read is empty. */
function readPart(path: string, offset: number, length: number): Uint8Array {
  const descriptor = orUndefined(() => openSync(path, 'r'));
  if (descriptor === undefined) return noBytes;
  try {
    const bytes = new Uint8Array(length);
    return bytes.subarray(0, readSync(descriptor, bytes, 0, length, offset));
  } finally {
    closeSync(descriptor);
  }
}

type Link = EntryEdit & { readonly node: Inode; readonly path: string };

/** The files on the simulated disk, by their paths if `root` is at `rootPath`. `root` may be a file. */
export function contentsBelow(root: Inode, view: 'entries' | 'durableEntries', rootPath: string) {
  const links = [{ path: rootPath, node: root }, ...linksBelow(root, view, rootPath)];
  return links.flatMap(({ path, node }) => (node.content ? [[path, node.content] as const] : []));
}

/** Leaves out the parts of the lower layer that were never looked up. */
function linksBelow(directory: Inode, view: 'entries' | 'durableEntries', prefix = '', links: Link[] = []): Link[] {
  for (const [name, node] of directory[view]) {
    if (node === undefined) continue;
    const path = `${prefix}/${name}`;
    links.push({ directory, name, node, path });
    linksBelow(node, view, path, links);
  }
  return links;
}
