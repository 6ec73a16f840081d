/**
 * The file system of a running machine: its system calls, and the open files of its process. Directories and inodes are
 * always in the cache, so lookups take no time and never fail. Left out: permissions and access times.
 */
import { posix } from 'node:path';
import { defined } from '../../../base/assert.ts';
import type { SimDisk } from '../../../simulator/disk/disk.ts';
import { type Failure, isFailure } from '../failure.ts';
import {
  type Answer,
  type Attributes,
  type FileCalls,
  type FileEvent,
  type FileTarget,
  type Owner,
  openFlags,
} from './calls.ts';
import { ChangeNotifier } from './changes.ts';
import type { Inode } from './inode.ts';
import type { InodeCalls } from './inode-calls.ts';
import type { MappedMemory } from './mappings.ts';
import { DirectoryCalls } from './names.ts';
import { OpenFile } from './open-file.ts';
import { type DiskImage, Overlay } from './overlay.ts';
import { DiskDispatcher, DiskWork, type Plan, replanAtCompletion } from './requests.ts';
import { find, locate } from './resolve-path.ts';
import { saveTree } from './saved-tree.ts';
import { sharedMemoryDirectory } from './source-tree.ts';

const { O_WRONLY, O_RDWR, O_CREAT, O_EXCL, O_TRUNC, O_DIRECTORY, O_NOFOLLOW } = openFlags;

const totalBytes = 2 ** 37;

interface FileSystemOptions extends DiskImage {
  readonly disk: Pick<SimDisk, 'mount'>;
  wallClockUs(): number;
  notify(event: FileEvent): void;
}

export class FileSystem {
  readonly #overlay: Overlay;
  readonly #changes: ChangeNotifier;
  readonly #directories: DirectoryCalls;
  readonly #dispatcher: DiskDispatcher;
  readonly #files = new Map<number, OpenFile>();
  #opened = 0;

  constructor(options: FileSystemOptions) {
    const overlay = options.disk.mount((device) => new Overlay(device, options));
    this.#overlay = overlay;
    this.#changes = new ChangeNotifier(options.wallClockUs, options.notify);
    this.#directories = new DirectoryCalls(overlay, this.#changes);
    this.#dispatcher = new DiskDispatcher(overlay, (answer) => {
      this.#changes.flush();
      options.notify(answer);
    });
  }

  readonly calls: FileCalls = {
    open: (path, flags, mode, owner) => this.#byName(() => this.#open(path, flags, mode, owner)),
    close: (file) => this.#close(file),
    seek: (file, offset) => void this.#withFile(file, (open) => (open.position = offset)),
    read: (file, length, offset) => this.#withFile(file, (open) => open.read(length, offset)),
    write: (file, bytes, offset) => this.#withFile(file, (open) => open.write(bytes, offset)),
    ftruncate: (file, size) => this.#withFile(file, (open) => open.ftruncate(size)),
    fsync: (file, isDataOnly = false) => this.#withFile(file, (open) => open.fsync(isDataOnly)),
    stat: (target) => this.#withNode(target, (node) => node.status),
    statfs: (path) =>
      this.#withNode({ path, follows: true }, () => ({
        totalBytes,
        freeBytes: this.#overlay.device.isFull ? 0 : totalBytes / 2,
      })),
    setAttributes: (target, attributes) => this.#withNode(target, (node) => this.#setAttributes(node, attributes)),
    readdir: (path) =>
      this.#withNode({ path, follows: true }, (node) =>
        node.kind === 'directory' ? this.#overlay.list(node) : { errno: 'ENOTDIR' },
      ),
    readlink: (path) =>
      this.#withNode({ path, follows: false }, (node) => (node.kind === 'symlink' ? node.target : { errno: 'EINVAL' })),
    realpath: (path) => this.#withNode({ path, follows: true }, () => this.#realpath(path)),
    mkdir: (path, mode, owner) => this.#byName(() => this.#directories.mkdir(path, mode, owner)),
    rmdir: (path) => this.#byName(() => this.#directories.rmdir(path)),
    link: (existing, path) => this.#byName(() => this.#directories.link(existing, path)),
    symlink: (target, path, owner) => this.#byName(() => this.#directories.symlink(target, path, owner)),
    unlink: (path) => this.#byName(() => this.#directories.unlink(path)),
    rename: (from, to) => this.#byName(() => this.#directories.rename(from, to)),
    watch: (path) => this.#withNode({ path, follows: true }, (node) => this.#changes.watch(node)),
    unwatch: (watch) => this.#changes.unwatch(watch),
    // The paths that may differ from the read-only folder. The set only grows, so the caller skips those that it has.
    changedPaths: (knownCount) => [...this.#overlay.changedPaths].slice(knownCount),
    addFileRead: (realPath) => this.#overlay.addFileRead(realPath),
  };

  readonly inodes: InodeCalls = {
    find: (path, follows) => find(this.#overlay, path, follows),
    locate: (path, follows, jail) => locate(this.#overlay, path, follows, jail),
    entries: (directory) =>
      this.#overlay
        .list(directory)
        .map(({ name }) => [name, defined(this.#overlay.child(directory, name), 'a listed entry')]),
    read: (file, offset, length) => this.#overlay.read(file, offset, length),
    open: (node, flags) => this.#register(new OpenFile(node, flags, this.#overlay, this.#changes)),
    opened: (file) => defined(this.#files.get(file), 'the open file'),
    createAnonymous: (name, owner) => this.#changes.notifyAfter(() => this.#createAnonymous(name, owner)),
    createSocket: (path, mode, owner) => this.#changes.notifyAfter(() => this.#directories.bind(path, mode, owner)),
    setAttributes: (node, attributes) => this.#setAttributes(node, attributes),
    watch: (node, listener) => this.#changes.watch(node, listener),
    mkfifo: (path, mode, owner) => this.#byName(() => this.#directories.mkfifo(path, mode, owner)),
    fallocate: (file, end, keepsSize) => this.#withFile(file, (open) => open.fallocate(end, keepsSize)),
    syncfs: () => this.#dispatcher.answer(this.#syncAll()),
    cancel: (pending) => this.#dispatcher.cancel(pending),
    writtenBytes: () => this.#writtenBytes(),
    map: (file, memory) => this.#map(file, memory),
    // From now on, writes to a shared memory mapping of the file (stores) change the file.
    allowMappedWrites: (file) => {
      this.#overlay.copyUp(file);
      this.#overlay.mappings.allowMappedWrites(file);
    },
    unmapAll: () => this.#overlay.mappings.clear(),
    save: () => saveTree(this.#overlay),
  };

  /** The socket files of Unix sockets. Both functions return an inode number. */
  readonly socketFiles = {
    create: (path: string) => this.#changes.notifyAfter(() => this.#directories.bind(path, 0o755)),
    find: (path: string) => this.#withNode({ path, follows: true }, (node) => node.metadata.ino),
  };

  replaceContainer(image: DiskImage): void {
    this.#overlay.replaceContainer(image);
  }

  processEnded(): void {
    this.#dispatcher.abandon();
    for (const file of this.#files.keys()) this.#close(file);
    this.#changes.unwatchAll();
    this.#overlay.emptyTmpfsVolumes();
  }

  /** For calls that take a path. The path is resolved again when the disk completes the call. */
  #byName<Value>(plan: () => Plan<Value>): Answer<Value> {
    return this.#changes.notifyAfter(() => this.#dispatcher.answer(replanAtCompletion(plan)));
  }

  #withFile<Value>(file: number, plan: (open: OpenFile) => Plan<Value>): Answer<Value> {
    const open = this.#files.get(file);
    return open === undefined
      ? { errno: 'EBADF' }
      : this.#changes.notifyAfter(() => this.#dispatcher.answer(plan(open)));
  }

  #withNode<Value>(target: FileTarget, use: (node: Inode) => Value): Value | Failure {
    const node =
      typeof target === 'number'
        ? (this.#files.get(target)?.node ?? { errno: 'EBADF' })
        : find(this.#overlay, target.path, target.follows);
    return isFailure(node) ? node : use(node);
  }

  #open(path: string, flags: number, mode: number, owner?: Owner): Plan<number> {
    if (!(flags & O_CREAT)) {
      return this.#withNode({ path, follows: !(flags & O_NOFOLLOW) }, (node) => this.#openExisting(node, flags));
    }
    const location = locate(this.#overlay, path, !(flags & (O_EXCL | O_NOFOLLOW) || path.endsWith('/')));
    if (isFailure(location)) return location;
    if (location.hasFinalSlash) return { errno: 'EISDIR' };
    if (location.node !== undefined)
      return flags & O_EXCL ? { errno: 'EEXIST' } : this.#openExisting(location.node, flags);
    if (location.directory.isReadOnly) return { errno: 'EROFS' };
    return this.#directories.create(
      location,
      () => this.#directories.allocate(location, 'file', mode, owner),
      (node) => this.#register(new OpenFile(node, flags, this.#overlay, this.#changes)),
    );
  }

  #openExisting(node: Inode, flags: number): Plan<number> {
    if (flags & O_DIRECTORY && node.kind !== 'directory') return { errno: 'ENOTDIR' };
    if (node.kind === 'symlink') return { errno: 'ELOOP' };
    if (node.kind === 'socket') return { errno: 'ENXIO' };
    if (node.kind === 'directory' && flags & (O_WRONLY | O_RDWR | O_CREAT | O_TRUNC)) return { errno: 'EISDIR' };
    if (node.kind === 'file' && flags & (O_WRONLY | O_RDWR | O_TRUNC) && node.isReadOnly) return { errno: 'EROFS' };
    const open = new OpenFile(node, flags, this.#overlay, this.#changes);
    if (node.kind === 'file' && flags & O_TRUNC) return open.truncate(0, () => this.#register(open));
    if (node.kind === 'file' && flags & (O_WRONLY | O_RDWR)) this.#overlay.markChanged(node);
    return this.#register(open);
  }

  #close(file: number): void {
    const open = this.#files.get(file);
    if (open !== undefined) this.#overlay.ext4.close(open.node);
    this.#files.delete(file);
  }

  #createAnonymous(name: string, owner: Owner): Inode {
    const node = this.#overlay.allocate('file', 0o777, this.#changes.nowUs, owner);
    this.#withNode({ path: sharedMemoryDirectory, follows: true }, (directory) => (node.parent = directory));
    node.name = name;
    return node;
  }

  /** A failure leaves the pages dirty, and so does a lying sync. */
  #syncAll(): DiskWork<0> {
    const { device, mappings } = this.#overlay;
    mappings.collectAllMappedWrites();
    return new DiskWork<0>('sync', ['/'], (operationId) => {
      if (!device.faultInjector.isLyingSync(operationId)) this.makeDurable();
      return 0;
    });
  }

  /** Writes back all known changes, at once and without faults. */
  makeDurable(): void {
    const { journal, ext4, writeBack } = this.#overlay;
    for (const file of writeBack.files) file.makeDurable(file.snapshot());
    journal.commit(journal.lastSequence);
    ext4.commit();
  }

  #writtenBytes(): number {
    const nodes = new Set([...this.#overlay.linkedInodes(), ...Array.from(this.#files.values(), ({ node }) => node)]);
    return [...nodes].reduce((sum, { content }) => sum + (content?.writtenBytes ?? 0), 0);
  }

  #map(file: Inode, memory: MappedMemory): void {
    if (file.content === undefined) memory.write(0, this.#overlay.bytesOf(file));
    else file.content.copyTo(memory);
    this.#overlay.mappings.add(file, memory);
  }

  #register(open: OpenFile): number {
    this.#files.set(++this.#opened, open);
    return this.#opened;
  }

  /** A file with several links has no single path, so the result comes from the name that was found. */
  #realpath(path: string): string | Failure {
    const location = locate(this.#overlay, path, true);
    return isFailure(location) ? location : posix.join(location.directory.path, location.name);
  }

  #setAttributes(node: Inode, attributes: Partial<Attributes>): 0 | Failure {
    if (node.isReadOnly) return { errno: 'EROFS' };
    Object.assign(node.metadata, attributes);
    this.#overlay.ext4.addAttributeChange(node);
    this.#overlay.markChanged(node);
    this.#changes.notifyAfter(() => this.#changes.attributesChanged(node));
    return 0;
  }
}
