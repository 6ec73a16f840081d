/**
 * The read-only files that every machine starts with, like the lower layer of OverlayFS: a few standard directories,
 * and the project at its mount point. `/node_modules` merges the `node_modules` above the project, so that packages
 * resolve as they really do. A symbolic link that leaves the project appears as its target, like a bind mount. Nothing
 * else of the real disk is visible, and neither are its times, owners and inode numbers, nor tutti's own output. A
 * Linux program also gets a `SystemLayer`, whose `mounts` keep their mtime. An image takes the place of the project.
 */

import { dirname, isAbsolute, join, posix, relative, resolve, sep } from 'node:path';
import { assert, defined } from '../../../base/assert.ts';
import { markerName, tempName, wholeFolder } from '../../../base/files/output-names.ts';
import { blockBytes } from '../../../simulator/disk/blocks.ts';
import { sourceOfBytecode, withSourceTime } from './bytecode.ts';
import type { FileKind, FileStatus, Owner } from './calls.ts';
import { locate } from './resolve-path.ts';

/** Access to the real disk. The methods may throw. */
export interface RealFiles {
  lstat(path: string): { readonly mode: number; readonly size: number; readonly mtimeMs?: number } | undefined;
  readdir(path: string): readonly string[];
  realpath(path: string): string;
  read(path: string): Uint8Array;
  /** Only a `SystemLayer` needs this. */
  readlink?(path: string): string;
}

/** Installed files at other paths than on the real machine. Their times are fixed, because a copy has new times. */
export interface MovedFiles {
  readonly mounts: readonly (readonly [path: string, realPath: string])[];
  readonly links: readonly (readonly [path: string, target: string])[];
  /** Each of these directories also has a link to every entry of a system directory. */
  readonly linkFolders: readonly (readonly [path: string, systemPath: string])[];
}

/** The operating system's files. */
export interface SystemLayer {
  /** If undefined, `mounts` are those of the real machine. */
  readonly image?: {
    readonly root: string;
    readonly files: ReadonlyMap<string, Owner & { readonly mode: number; readonly mtimeMs: number }>;
  };
  /** Files, directories and symbolic links that appear unchanged at their own paths. */
  readonly mounts: readonly string[];
  readonly moved?: readonly MovedFiles[];
  readonly directories: readonly (readonly [path: string, owner: Owner])[];
  /** Paths with their text. A path that ends with a slash is a directory. */
  readonly files: readonly (readonly [path: string, text: string])[];
  readonly links: readonly (readonly [path: string, target: string])[];
  /** They hide all other files at their paths. Without a real path, the volume is a tmpfs. Parents come first. */
  readonly volumes?: readonly (readonly [path: string, realPath?: string])[];
}

/** In place of the real path of a volume: the directory of the image, even if a parent volume hides it. */
export const fromImage = 'image';

/** The bits of inode(7). */
export const kindBits = {
  file: 0o100000,
  directory: 0o040000,
  symlink: 0o120000,
  device: 0o020000,
  socket: 0o140000,
  fifo: 0o010000,
} as const;
export const kindMask = 0o170000;
const defaultModes = { file: 0o644, directory: 0o755, symlink: 0o777, device: 0o666, socket: 0o755, fifo: 0o644 };

export const rootOwner: Owner = { uid: 0, gid: 0 };

/** The timestamp of everything but system files: 2020-01-01. */
const sourceTimeUs = 1_577_836_800_000_000;

/** Every machine has this tmpfs. */
export const sharedMemoryDirectory = '/dev/shm';

const stickyMode = 0o1777;
const stickyDirectories = ['/tmp', '/var/tmp'];
const standardDirectories = ['/etc', '/home/app', '/run', '/var/lib', '/var/log'];
/** Client programs talk to the simulator through `/dev/tutti`. */
const devices = ['null', 'zero', 'random', 'urandom', 'stdin', 'stdout', 'stderr', 'tutti'];

/** A file, directory, link or device of the read-only tree. */
export class SourceNode {
  readonly name: string;
  readonly kind: FileKind;
  readonly parent: SourceNode;
  /** As the program sees it, without symbolic links. */
  readonly path: string;
  /** The real file, or the real directories that are merged here, in order of precedence. */
  realPaths: readonly string[] = [];
  /** The user's real file behind this one. For a bytecode cache, that is its source file. */
  ownFile: string | undefined;
  /** Of a symbolic link. */
  target = '';
  size = 0;
  mode: number;
  /** `system`: it lies in one of the `mounts` of the `SystemLayer`. `volume`: in one of its `volumes`. */
  origin: 'project' | 'system' | 'volume' = 'project';
  /** Set within one of the `mounts` of these files. */
  moved: MovedFiles | undefined;
  /** See `MovedFiles.linkFolders`. */
  isLinkFolder = false;
  /** The files below a tmpfs never reach the disk, get no disk faults, and are gone after a power loss. */
  isTmpfs = false;
  /** If undefined, the owner of the disk image. */
  owner: Owner | undefined;
  mtimeUs = sourceTimeUs;
  /** The content of a generated file, which has no real path. */
  bytes: Uint8Array | undefined;
  /** The names that have been looked up. */
  readonly children = new Map<string, SourceNode | undefined>();
  /** Once it is set, `children` is complete, and a missing name needs no look at the real disk. */
  listing: readonly SourceNode[] | undefined;

  constructor(parent: SourceNode | undefined, name: string, kind: FileKind) {
    this.name = name;
    this.kind = kind;
    this.mode = defaultModes[kind];
    this.parent = parent ?? this;
    this.path = parent === undefined ? '/' : childPath(parent.path, name);
  }

  /** The real directories of the user that a listing of this directory shows. */
  get ownFolders(): readonly string[] {
    return this.origin === 'system' ? [] : this.realPaths;
  }

  get status(): FileStatus {
    const { kind } = this;
    const size = kind === 'directory' ? blockBytes : this.size;
    return {
      kind,
      ino: inodeNumberOf(this.path),
      mode: this.mode,
      nlink: 1,
      uid: 0,
      gid: 0,
      size,
      allocatedBytes: size,
      atimeUs: sourceTimeUs,
      mtimeUs: this.mtimeUs,
      ctimeUs: sourceTimeUs,
      birthtimeUs: sourceTimeUs,
    };
  }
}

export class SourceTree {
  readonly root = new SourceNode(undefined, '', 'directory');
  /** Their paths have no symbolic links. */
  readonly tmpfsRoots: SourceNode[] = [];
  readonly #real: RealFiles;
  readonly #system: SystemLayer | undefined;
  /** The project and its packages. */
  readonly #projectRoots: SourceNode[] = [];

  constructor(real: RealFiles, sourceRoot: string, mountPoint: string, system?: SystemLayer) {
    this.#real = real;
    this.#system = system;
    const image = system?.image;
    if (image === undefined) {
      for (const path of standardDirectories) this.#directory(path);
      for (const path of stickyDirectories) this.#directory(path).mode = stickyMode;
    }
    this.#applyImage(this.root);
    for (const name of system ? [...devices, 'ptmx', 'tty'] : devices) this.#add(`/dev/${name}`, 'device');
    this.#addTmpfs(sharedMemoryDirectory);
    for (const path of system?.mounts ?? []) this.#mount(path, join(image?.root ?? '/', path), 'system');
    // If two installations link the same command, the first one counts.
    for (const moved of system?.moved?.toReversed() ?? []) this.#addMoved(moved);
    for (const [path, owner] of system?.directories ?? []) this.#directory(path).owner = owner;
    for (const [path, text] of system?.files ?? []) this.#addText(path, text);
    for (const [path, target] of system?.links ?? []) this.#addLink(path, target);
    if (image === undefined) this.#addProject(real.realpath(sourceRoot), mountPoint);
    this.#addVolumes(system?.volumes ?? []);
  }

  child(directory: SourceNode, name: string): SourceNode | undefined {
    if (directory.listing === undefined && !directory.children.has(name))
      directory.children.set(name, this.#load(directory, name));
    return directory.children.get(name);
  }

  /** Sorted by name. */
  list(directory: SourceNode): readonly SourceNode[] {
    if (directory.listing !== undefined) return directory.listing;
    const realNames = directory.realPaths.flatMap((path) => orUndefined(() => this.#real.readdir(path)) ?? []);
    const names = new Set([...directory.children.keys(), ...realNames]);
    directory.listing = [...names].sort().flatMap((name) => this.child(directory, name) ?? []);
    return directory.listing;
  }

  /** Undefined if the real file cannot be read. */
  read(file: SourceNode): Uint8Array | undefined {
    const [realPath] = file.realPaths;
    if (file.bytes !== undefined || realPath === undefined) return file.bytes;
    return orUndefined(() => this.#real.read(realPath));
  }

  /** Follows symbolic links within this tree, also to names that do not exist. */
  #resolve(path: string): string {
    const placeholders = {
      root: this.root,
      child: (directory: SourceNode, name: string) => {
        const node = this.child(directory, name);
        return node?.kind === 'symlink' || node?.kind === 'directory'
          ? node
          : new SourceNode(directory, name, 'directory');
      },
    };
    const location = locate(placeholders, path, true);
    return 'errno' in location ? path : defined(location.node, 'the placeholder').path;
  }

  /** The directory at a path. It is created if there is none. */
  #directory(path: string): SourceNode {
    let directory = this.root;
    for (const name of this.#resolve(path).match(/[^/]+/g) ?? []) {
      const node = this.child(directory, name);
      directory = node?.kind === 'directory' ? node : this.#create(directory, name, 'directory');
    }
    return directory;
  }

  /** Replaces any node of that name. */
  #add(path: string, kind: FileKind): SourceNode {
    return this.#create(this.#directory(posix.dirname(path)), posix.basename(path), kind);
  }

  #create(directory: SourceNode, name: string, kind: FileKind): SourceNode {
    const node = new SourceNode(directory, name, kind);
    if (this.#system?.image !== undefined) node.owner = rootOwner;
    return attach(node);
  }

  #addText(path: string, text: string): void {
    const node = path.endsWith('/') ? this.#directory(path) : this.#add(path, 'file');
    node.bytes = new TextEncoder().encode(text);
    node.size = node.bytes.length;
  }

  #addLink(path: string, target: string): void {
    attach(linkTo(target, this.#directory(posix.dirname(path)), posix.basename(path)));
  }

  #addMoved(moved: MovedFiles): void {
    for (const [path, realPath] of moved.mounts) this.#mount(path, realPath, 'system', moved);
    for (const [path, target] of moved.links) this.#addLink(path, target);
    for (const [path, systemPath] of moved.linkFolders)
      Object.assign(this.#directory(path), {
        realPaths: [systemPath],
        origin: 'system',
        isLinkFolder: true,
        owner: rootOwner,
      });
  }

  #addVolumes(volumes: NonNullable<SystemLayer['volumes']>): void {
    const kept = volumes.map(([path, realPath]) => (realPath === fromImage ? this.#directory(path) : undefined));
    for (const [index, [path, realPath]] of volumes.entries()) {
      const node = kept[index];
      if (node !== undefined) this.#directory(posix.dirname(node.path)).children.set(node.name, node);
      else if (realPath === undefined) this.#addTmpfs(this.#resolve(path));
      else this.#mount(this.#resolve(path), realPath, 'volume');
    }
  }

  #addTmpfs(path: string): void {
    this.tmpfsRoots.push(Object.assign(this.#add(path, 'directory'), { mode: stickyMode, isTmpfs: true }));
  }

  #addProject(realRoot: string, mountPoint: string): void {
    const project = this.#directory(mountPoint);
    const packages = this.#directory('/node_modules');
    project.realPaths = [realRoot];
    packages.realPaths = this.#packageDirectories(dirname(realRoot));
    this.#projectRoots.push(project, packages);
  }

  #mount(path: string, realPath: string, origin: SourceNode['origin'], moved?: MovedFiles): void {
    const directory = this.#directory(posix.dirname(path));
    const name = posix.basename(path);
    directory.children.set(name, this.#nodeOfRealPath(directory, name, realPath, origin, moved));
  }

  #load(directory: SourceNode, name: string): SourceNode | undefined {
    if (name.includes(sep)) return undefined;
    const found = directory.realPaths.flatMap((path) => {
      const node = this.#nodeOfRealPath(directory, name, join(path, name));
      if (node !== undefined && directory.isLinkFolder) return linkTo(join(path, name), directory, name);
      return node === undefined || this.#isOutput(node, path) ? [] : node;
    });
    const [first] = found;
    const hasFixedTime = first?.origin !== 'system' || first.moved !== undefined;
    if (first?.kind === 'file' && hasFixedTime && this.#system !== undefined) this.#keepBytecodeValid(first);
    // The packages of one scope may lie in several `node_modules`.
    if (first?.kind === 'directory' && name.startsWith('@')) first.realPaths = found.flatMap((each) => each.realPaths);
    return first;
  }

  #isOutput({ name, kind, path, origin }: SourceNode, realDirectory: string): boolean {
    if (origin === 'system' || path.includes('/node_modules/')) return false;
    if (name === markerName || tempName.test(name) || this.#outputIn(realDirectory).includes(name)) return true;
    return kind === 'directory' && this.#outputIn(join(realDirectory, name)).includes(wholeFolder);
  }

  /** Not cached, because tutti may write more output during a run. */
  #outputIn(realDirectory: string): readonly string[] {
    const marker = join(realDirectory, markerName);
    const bytes = orUndefined(() => this.#real.lstat(marker) && this.#real.read(marker));
    return bytes === undefined ? [] : Buffer.from(bytes).toString().split('\n');
  }

  #keepBytecodeValid(file: SourceNode): void {
    const source = sourceOfBytecode(defined(file.realPaths[0], 'the path of a source file'));
    const mtimeMs = source && orUndefined(() => this.#real.lstat(this.#real.realpath(source)))?.mtimeMs;
    if (typeof mtimeMs !== 'number') return;
    const cache = this.read(file);
    file.bytes = cache && withSourceTime(cache, Math.floor(mtimeMs / 1_000), sourceTimeUs / 1_000_000);
    if (file.bytes !== undefined) file.realPaths = [];
  }

  #nodeOfRealPath(
    directory: SourceNode,
    name: string,
    realPath: string,
    origin = directory.origin,
    moved = directory.moved,
  ): SourceNode | undefined {
    const { mode = 0, size = 0, mtimeMs = 0 } = orUndefined(() => this.#real.lstat(realPath)) ?? {};
    const bits = mode & kindMask;
    let node: SourceNode;
    if (bits === kindBits.symlink) {
      if (origin === 'project') return this.#nodeOfRealLink(directory, name, realPath);
      assert(this.#real.readlink !== undefined, 'the links of system files can be read');
      const target = this.#real.readlink(realPath);
      const isMoved = moved !== undefined && origin === 'system';
      node = linkTo(
        isMoved ? movedTarget(moved, resolve(dirname(realPath), target), directory) : target,
        directory,
        name,
      );
    } else if (bits === kindBits.file || bits === kindBits.directory) {
      node = new SourceNode(directory, name, bits === kindBits.file ? 'file' : 'directory');
      node.realPaths = [realPath];
      node.size = size;
      if (mode & 0o100) node.mode = 0o755;
    } else return undefined;
    node.origin = origin;
    if (origin !== 'system') {
      if (node.kind === 'file') node.ownFile = sourceOfBytecode(realPath) ?? realPath;
      return node;
    }
    if (node.kind !== 'symlink') node.owner = rootOwner;
    node.moved = moved;
    // Python and Java compare these times with those in their compiled files. OS packages have equal times everywhere.
    if (node.kind === 'file' && moved === undefined) node.mtimeUs = Math.floor(mtimeMs / 1_000) * 1_000_000;
    this.#applyImage(node);
    return node;
  }

  /** The real files of an image do not have its owners, modes and times. */
  #applyImage(node: SourceNode): void {
    const attributes = this.#system?.image?.files.get(node.path);
    if (attributes === undefined) return;
    node.owner = { uid: attributes.uid, gid: attributes.gid };
    if (node.kind !== 'symlink') node.mode = attributes.mode;
    node.mtimeUs = Math.floor(attributes.mtimeMs) * 1_000;
  }

  #nodeOfRealLink(directory: SourceNode, name: string, realPath: string): SourceNode | undefined {
    const realTarget = orUndefined(() => this.#real.realpath(realPath));
    if (realTarget === undefined) return undefined;
    const target = this.#visiblePath(realTarget, directory);
    if (target === undefined && this.#isMounted(realTarget)) return linkTo(realTarget, directory, name);
    if (target === undefined || target === childPath(directory.path, name))
      return this.#bindMount(directory, name, realTarget);
    return linkTo(posix.relative(directory.path, target) || '.', directory, name);
  }

  #isMounted(realPath: string): boolean {
    return (this.#system?.mounts ?? []).some((mount) => realPath.startsWith(`${mount}/`));
  }

  /** A linked package also needs the `node_modules` above its real directory. */
  #bindMount(directory: SourceNode, name: string, realTarget: string): SourceNode | undefined {
    const node = this.#nodeOfRealPath(directory, name, realTarget);
    if (node?.kind !== 'directory' || this.child(node, 'package.json') === undefined) return node;
    const packages = new SourceNode(node, 'node_modules', 'directory');
    packages.realPaths = this.#packageDirectories(realTarget).filter((path) => !this.#visiblePath(path, directory));
    node.children.set(packages.name, packages.realPaths.length > 0 ? packages : undefined);
    return node;
  }

  /** The program's path for a real one that lies in the project, in its packages, or in a directory above `from`. */
  #visiblePath(realPath: string, from: SourceNode): string | undefined {
    const mounts = [...this.#projectRoots];
    for (let node = from; node !== this.root; node = node.parent) mounts.push(node);
    for (const mount of mounts) {
      for (const realMount of mount.realPaths) {
        const names = relative(realMount, realPath).split(sep);
        if (names[0] !== '..' && !isAbsolute(names.join(sep))) return posix.join(mount.path, ...names);
      }
    }
    return undefined;
  }

  /** The real `node_modules` in and above a directory, nearest first. */
  #packageDirectories(directory: string): readonly string[] {
    const own = orUndefined(() => this.#real.realpath(join(directory, 'node_modules')));
    const above = dirname(directory) === directory ? [] : this.#packageDirectories(dirname(directory));
    return own === undefined ? above : [own, ...above];
  }
}

/** The target of a link in `directory`. A link that leaves the moved files still leads to its real target. */
function movedTarget({ mounts }: MovedFiles, realTarget: string, directory: SourceNode): string {
  const mount = mounts.find(([, realPath]) => isWithin(realTarget, realPath));
  if (mount === undefined) return realTarget;
  const [path, realPath] = mount;
  return posix.relative(directory.path, path + realTarget.slice(realPath.length)) || '.';
}

function attach(node: SourceNode): SourceNode {
  node.parent.children.set(node.name, node);
  return node;
}

function linkTo(target: string, directory: SourceNode, name: string): SourceNode {
  const link = new SourceNode(directory, name, 'symlink');
  link.target = target;
  link.size = Buffer.byteLength(target);
  return link;
}

export function childPath(directory: string, name: string): string {
  return directory === '/' ? `/${name}` : `${directory}/${name}`;
}

/** Also true for the folder itself, which must not be the root. */
export function isWithin(path: string, folder: string): boolean {
  return path.startsWith(folder) && (path[folder.length] ?? '/') === '/';
}

/** Two FNV-1a hashes give 48 bits, so that collisions are unlikely. Numbers below 2^32 are left for new files. */
export function inodeNumberOf(path: string): number {
  let low = 0x811c9dc5;
  let high = low;
  for (let index = 0; index < path.length; index++) {
    low = Math.imul(low ^ path.charCodeAt(index), 0x01000193);
    high = Math.imul(high ^ path.charCodeAt(index), 0x9e3779b1);
  }
  return (1 + (high >>> 16)) * 2 ** 32 + (low >>> 0);
}

/** A real file that cannot be reached does not exist for the program. */
export function orUndefined<Value>(access: () => Value): Value | undefined {
  try {
    return access();
  } catch {
    return undefined;
  }
}
