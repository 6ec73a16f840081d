/** The files of /proc, /sys and /dev/fd. They are read-only, and their content is fixed when they are opened. */
import { posix } from 'node:path';
import type { FileKind, FileStatus } from '../../machine/files/calls.ts';
import { childPath, inodeNumberOf } from '../../machine/files/source-tree.ts';
import type { LinuxProcess } from '../kernel/kernel.ts';
import { type Content, procContent, processAt } from '../system/proc.ts';

export class SyntheticNode {
  readonly path: string;
  readonly kind: 'file' | 'directory' | 'symlink' = 'file';
  readonly bytes: Uint8Array = new Uint8Array(0);
  readonly target: string = '';
  readonly #names: readonly string[] = [];
  readonly #reader: LinuxProcess;

  constructor(reader: LinuxProcess, path: string, content: Content) {
    this.path = path;
    this.#reader = reader;
    if (typeof content === 'string') {
      this.bytes = Buffer.from(content);
    } else if ('target' in content) {
      this.kind = 'symlink';
      this.target = content.target;
    } else {
      this.kind = 'directory';
      this.#names = content;
    }
  }

  get name(): string {
    return posix.basename(this.path);
  }

  get status(): FileStatus {
    const status = emptyStatus(this.kind, inodeNumberOf(this.path), this.kind === 'file' ? 0o444 : 0o555);
    const credentials = processAt(this.#reader, this.path)?.credentials;
    // Chromium counts its threads by the links of this directory.
    const nlink = /^\/proc\/\w+\/task$/.test(this.path) ? 2 + this.#names.length : status.nlink;
    return { ...status, nlink, uid: credentials?.uid.effective ?? 0, gid: credentials?.gid.effective ?? 0 };
  }

  children(): readonly SyntheticNode[] {
    return this.#names.flatMap((name) => findSynthetic(this.#reader, childPath(this.path, name)) ?? []);
  }
}

export function emptyStatus(kind: FileKind, ino: number, mode: number): FileStatus {
  return {
    kind,
    ino,
    mode,
    nlink: 1,
    uid: 0,
    gid: 0,
    size: 0,
    allocatedBytes: 0,
    atimeUs: 0,
    mtimeUs: 0,
    ctimeUs: 0,
    birthtimeUs: 0,
  };
}

export function isSynthetic(path: string): boolean {
  return /^\/+(proc|sys|dev\/fd|dev\/pts)(\/|$)/.test(path);
}

/** `path` is absolute and normalized. */
export function findSynthetic(reader: LinuxProcess, path: string): SyntheticNode | undefined {
  const content = procContent(reader, path);
  return content === undefined ? undefined : new SyntheticNode(reader, path, content);
}
