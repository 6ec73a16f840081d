/**
 * The files of an image while its layers are applied, by the rules of the OCI image specification. The tree is in
 * memory and links are resolved in it, so the real machine never follows a path that a layer has chosen.
 */
import { linkSync, mkdirSync, symlinkSync } from 'node:fs';
import { posix } from 'node:path';
import { shorten } from '../../base/cut.ts';
import { DamagedImage, type FileAttributes } from './image.ts';

/** `content` is a real file. A special file is a device or a FIFO. */
export type ImageInode = { attributes: FileAttributes } & (
  | { readonly kind: 'file'; readonly content: string }
  | { readonly kind: 'symlink'; readonly target: string }
  | { readonly kind: 'special' }
  | { readonly kind: 'directory'; readonly entries: Entries }
);

/** `layer` is the last layer that has written the entry, or anything below it. */
type Entries = Map<string, { readonly inode: ImageInode; layer: number }>;

const whiteoutPrefix = '.wh.';
const opaqueWhiteout = '.wh..wh..opq';
/** The first three bounds are MAXSYMLINKS, PATH_MAX and NAME_MAX of Linux. */
const maxSymlinks = 40;
const maxPathLength = 4_096;
const maxNameBytes = 255;
const maxDepth = 256;
const maxEntries = 2_000_000;

export function newDirectory(attributes: FileAttributes = { uid: 0, gid: 0, mode: 0o755, mtimeMs: 0 }) {
  const entries: Entries = new Map();
  return { kind: 'directory', entries, attributes } satisfies ImageInode;
}

export class FileTree {
  readonly #root = newDirectory();
  #layer = 0;
  #entryCount = 0;

  /** A whiteout hides only the files of earlier layers. */
  beginLayer(): void {
    this.#layer++;
  }

  add(path: string, inode: ImageInode): void {
    const names = namesOf(path);
    const name = names.pop();
    if (name === undefined) {
      if (inode.kind !== 'directory') throw new DamagedImage('its root is not a directory');
      this.#root.attributes = inode.attributes;
      return;
    }
    const entries = this.#makeDirectories(this.#resolve(names));
    const existing = entries.get(name)?.inode;
    if (name === opaqueWhiteout) this.#hide(entries, entries.keys());
    else if (name.startsWith(whiteoutPrefix)) this.#hide(entries, [name.slice(whiteoutPrefix.length)]);
    else if (existing?.kind === 'directory' && inode.kind === 'directory')
      this.#set(entries, name, { ...existing, attributes: inode.attributes });
    else this.#set(entries, name, inode);
  }

  addHardLink(path: string, target: string): void {
    const names = namesOf(target);
    const inode = this.#inodeAt([...this.#resolve(names.slice(0, -1)), ...names.slice(-1)]);
    if (inode === undefined || inode.kind === 'directory')
      throw new DamagedImage(
        `the hard link ${quoted(path)} leads to ${quoted(target)}, which is not a file in the image`,
      );
    this.add(path, inode);
  }

  /** The real file with the content of a path. */
  contentOf(path: string): string | undefined {
    const inode = this.#inodeAt(this.#resolve(namesOf(path)));
    return inode?.kind === 'file' ? inode.content : undefined;
  }

  /** Creates the folder with the tree in it. Each name is created once, in a directory that this call has made. */
  writeTo(folder: string): ReadonlyMap<string, FileAttributes> {
    const files = new Map<string, FileAttributes>();
    const write = (path: string, inode: ImageInode) => {
      if (inode.kind === 'special') return;
      files.set(path || '/', inode.attributes);
      if (inode.kind === 'file') linkSync(inode.content, folder + path);
      else if (inode.kind === 'symlink') symlinkSync(inode.target, folder + path);
      else {
        mkdirSync(folder + path);
        for (const [name, entry] of inode.entries) write(`${path}/${name}`, entry.inode);
      }
    };
    write('', this.#root);
    return files;
  }

  /** The same path without symbolic links. As after `chroot`, the parent of the root is the root. */
  #resolve(names: readonly string[]): readonly string[] {
    const resolved: string[] = [];
    const pending = [...names];
    let symlinks = 0;
    for (let name = pending.shift(); name !== undefined; name = pending.shift()) {
      if (name === '..') resolved.pop();
      else if (name !== '' && name !== '.') resolved.push(name);
      const inode = this.#inodeAt(resolved);
      if (inode?.kind === 'symlink') {
        symlinks++;
        resolved.splice(inode.target.startsWith('/') ? 0 : -1);
        pending.unshift(...inode.target.split('/'));
      }
      if (symlinks > maxSymlinks || resolved.length > maxDepth) {
        const bounds = `${maxSymlinks} symbolic links or ${maxDepth} directories`;
        throw new DamagedImage(`the path ${quoted(names.join('/'))} leads through more than ${bounds}`);
      }
    }
    return resolved;
  }

  #inodeAt(names: readonly string[]): ImageInode | undefined {
    let inode: ImageInode | undefined = this.#root;
    for (const name of names) inode = inode?.kind === 'directory' ? inode.entries.get(name)?.inode : undefined;
    return inode;
  }

  /** A layer need not list the parents of its files. */
  #makeDirectories(names: readonly string[]): Entries {
    let { entries } = this.#root;
    for (const name of names) {
      const existing = entries.get(name)?.inode;
      const directory = existing?.kind === 'directory' ? existing : newDirectory();
      this.#set(entries, name, directory);
      entries = directory.entries;
    }
    return entries;
  }

  #set(entries: Entries, name: string, inode: ImageInode): void {
    if (Buffer.byteLength(name) > maxNameBytes) throw new DamagedImage(`the name ${quoted(name)} is too long`);
    if (!entries.has(name) && ++this.#entryCount > maxEntries)
      throw new DamagedImage(`it has more than ${maxEntries} files`);
    entries.set(name, { inode, layer: this.#layer });
  }

  #hide(entries: Entries, names: Iterable<string>): void {
    for (const name of names) {
      const entry = entries.get(name);
      if (entry?.layer !== this.#layer) entries.delete(name);
      else if (entry.inode.kind === 'directory') this.#hide(entry.inode.entries, entry.inode.entries.keys());
    }
  }
}

/** Some builders write absolute paths. They begin at the root of the image. */
function namesOf(path: string): string[] {
  const names = posix.normalize(`./${checkedPath(path)}`).split('/');
  if (names[0] === '..') throw new DamagedImage(`the path ${quoted(path)} leads out of the image`);
  return names.filter((name) => name !== '' && name !== '.');
}

export function checkedPath(path: string): string {
  if (path.length >= maxPathLength || path.includes('\0'))
    throw new DamagedImage(`${quoted(path)} is not a valid path`);
  return path;
}

/** Escapes control characters, which a terminal would obey. */
export function quoted(text: string): string {
  return JSON.stringify(shorten(text, 200));
}
