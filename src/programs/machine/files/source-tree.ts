/**
 * The read-only files that every machine starts with, like the lower layer of OverlayFS: a few standard directories,
 * and the project at its mount point. `/node_modules` merges the `node_modules` above the project, so that packages
 * resolve as they really do. A symbolic link that leaves the project appears as its target, like a bind mount. Nothing
 * else of the real disk is visible, and neither are its times, owners and inode numbers, nor tutti's own output. A Linux program also gets a
 * `SystemLayer`, whose files keep their real mtime.
 */
import { dirname, isAbsolute, join, posix, relative, sep } from 'node:path';
import { markerName, tempName, wholeFolder } from '../../../scenario/files/output-names.ts';
import { sourceOfBytecode, withSourceTime } from './bytecode.ts';
import type { FileKind, FileStatus, Owner } from './calls.ts';

/** Access to the real disk. The methods may throw. */
export interface RealFiles {
  lstat(path: string): { readonly mode: number; readonly size: number; readonly mtimeMs?: number } | undefined;
  readdir(path: string): readonly string[];
  realpath(path: string): string;
  read(path: string): Uint8Array;
  /** Only a `SystemLayer` needs this. */
  readlink?(path: string): string;
}

/** The operating system's files. */
export interface SystemLayer {
  /** Real files, directories and symbolic links that appear unchanged at their own paths. */
  readonly mounts: readonly string[];
  readonly directories: readonly (readonly [path: string, owner: Owner])[];
  /** Paths with their text. A path that ends with a slash is a directory. */
  readonly files: readonly (readonly [path: string, text: string])[];
  readonly links: readonly (readonly [path: string, target: string])[];
}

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

const rootOwner: Owner = { uid: 0, gid: 0 };

export const blockBytes = 4_096;

/** The timestamp of everything but system files: 2020-01-01. */
const sourceTimeUs = 1_577_836_800_000_000;

/** A tmpfs: its files never reach the disk, get no disk faults, and are gone after a power loss. */
export const tmpfsDirectory = '/dev/shm';

export function isTmpfsPath(path: string): boolean {
  return path.startsWith(tmpfsDirectory) && (path[tmpfsDirectory.length] ?? '/') === '/';
}

const sharedDirectories = [tmpfsDirectory, '/tmp', '/var/tmp'];
const standardDirectories = [tmpfsDirectory, '/etc', '/home/app', '/run', '/tmp', '/var/lib', '/var/log', '/var/tmp'];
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
  /** Of a symbolic link. */
  target = '';
  size = 0;
  isExecutable = false;
  /** Whether it lies in one of the `mounts` of the `SystemLayer`. */
  isSystem = false;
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
    this.parent = parent ?? this;
    this.path = parent === undefined ? '/' : childPath(parent.path, name);
  }

  get status(): FileStatus {
    const { kind } = this;
    const size = kind === 'directory' ? blockBytes : this.size;
    return {
      kind,
      ino: inodeNumberOf(this.path),
      mode: this.isExecutable ? 0o755 : sharedDirectories.includes(this.path) ? 0o1777 : defaultModes[kind],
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
  readonly #real: RealFiles;
  readonly #mounts: readonly string[];
  readonly #isLinux: boolean;
  readonly #project: SourceNode;
  readonly #packages: SourceNode;

  constructor(real: RealFiles, sourceRoot: string, mountPoint: string, system?: SystemLayer) {
    this.#real = real;
    this.#mounts = system?.mounts ?? [];
    this.#isLinux = system !== undefined;
    for (const path of standardDirectories) this.#add(path, 'directory');
    for (const name of this.#isLinux ? [...devices, 'ptmx', 'tty'] : devices) this.#add(`/dev/${name}`, 'device');
    for (const path of this.#mounts) this.#mount(path);
    for (const [path, owner] of system?.directories ?? []) this.#add(path, 'directory').owner = owner;
    for (const [path, text] of system?.files ?? []) this.#addText(path, text);
    for (const [path, target] of system?.links ?? []) this.#addLink(path, target);
    const realRoot = real.realpath(sourceRoot);
    this.#project = this.#add(mountPoint, 'directory');
    this.#project.realPaths = [realRoot];
    this.#packages = this.#add('/node_modules', 'directory');
    this.#packages.realPaths = this.#packageDirectories(dirname(realRoot));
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
    return file.bytes ?? orUndefined(() => this.#real.read(file.realPaths[0]!));
  }

  #add(path: string, kind: FileKind): SourceNode {
    if (path === '/') return this.root;
    const parent = this.#add(posix.dirname(path), 'directory');
    const name = posix.basename(path);
    const node = parent.children.get(name) ?? new SourceNode(parent, name, kind);
    parent.children.set(name, node);
    return node;
  }

  #addText(path: string, text: string): void {
    const node = this.#add(path, path.endsWith('/') ? 'directory' : 'file');
    node.bytes = new TextEncoder().encode(text);
    node.size = node.bytes.length;
  }

  #addLink(path: string, target: string): void {
    const directory = this.#add(posix.dirname(path), 'directory');
    const link = linkTo(target, directory, posix.basename(path));
    directory.children.set(link.name, link);
  }

  #mount(path: string): void {
    const directory = this.#add(posix.dirname(path), 'directory');
    const name = posix.basename(path);
    directory.children.set(name, this.#nodeOfRealPath(directory, name, path, true));
  }

  #load(directory: SourceNode, name: string): SourceNode | undefined {
    if (name.includes(sep)) return undefined;
    const found = directory.realPaths.flatMap((path) => {
      const node = this.#nodeOfRealPath(directory, name, join(path, name));
      return node === undefined || this.#isOutput(node, path) ? [] : node;
    });
    const [first] = found;
    if (first?.kind === 'file' && !first.isSystem && this.#isLinux) this.#keepBytecodeValid(first);
    // The packages of one scope may lie in several `node_modules`.
    if (first?.kind === 'directory' && name.startsWith('@')) first.realPaths = found.flatMap((each) => each.realPaths);
    return first;
  }

  #isOutput({ name, kind, path, isSystem }: SourceNode, realDirectory: string): boolean {
    if (isSystem || path.includes('/node_modules/')) return false;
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
    const source = sourceOfBytecode(file.realPaths[0]!);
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
    isSystem = directory.isSystem,
  ): SourceNode | undefined {
    const { mode = 0, size = 0, mtimeMs = 0 } = orUndefined(() => this.#real.lstat(realPath)) ?? {};
    const bits = mode & kindMask;
    if (bits === kindBits.symlink && isSystem) return linkTo(this.#real.readlink!(realPath), directory, name);
    if (bits === kindBits.symlink) return this.#nodeOfRealLink(directory, name, realPath);
    if (bits !== kindBits.file && bits !== kindBits.directory) return undefined;
    const node = new SourceNode(directory, name, bits === kindBits.file ? 'file' : 'directory');
    node.realPaths = [realPath];
    node.size = size;
    node.isExecutable = (mode & 0o100) !== 0;
    node.isSystem = isSystem;
    if (isSystem) node.owner = rootOwner;
    // Python and Java compare these times with those in their compiled files. OS packages have equal times everywhere.
    if (isSystem && node.kind === 'file') node.mtimeUs = Math.floor(mtimeMs / 1_000) * 1_000_000;
    return node;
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
    return this.#mounts.some((mount) => realPath.startsWith(`${mount}/`));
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
    const mounts = [this.#project, this.#packages];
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

function linkTo(target: string, directory: SourceNode, name: string): SourceNode {
  const link = new SourceNode(directory, name, 'symlink');
  link.target = target;
  link.size = Buffer.byteLength(target);
  return link;
}

export function childPath(directory: string, name: string): string {
  return directory === '/' ? `/${name}` : `${directory}/${name}`;
}

/** Two FNV-1a hashes give 48 bits, so that collisions are unlikely. Numbers below 2^32 are left for new files. */
export function inodeNumberOf(path: string): number {
  let low = 0x811c9dc5;
  let high = low;
  for (let at = 0; at < path.length; at++) {
    low = Math.imul(low ^ path.charCodeAt(at), 0x01000193);
    high = Math.imul(high ^ path.charCodeAt(at), 0x9e3779b1);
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
