/** Reads tar files, plain or compressed with gzip or zstd, into a `FileTree`. */
import { createHash } from 'node:crypto';
import { closeSync, mkdtempSync, openSync, readSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Decompress } from 'fzstd';
import { Gunzip } from 'minizlib';
import { Parser } from 'tar/parse';
import type { ReadEntry } from 'tar/read-entry';
import { checkedPath, FileTree, newDirectory, quoted } from './file-tree.ts';
import { DamagedImage } from './image.ts';
import { showProgress } from './progress.ts';

export interface TarFile {
  readonly path: string;
  /** Of the file as it is. */
  readonly digest?: string | undefined;
  /** Of the tar without its compression. */
  readonly diffId?: string | undefined;
}

/** Small, because gzip expands a chunk in memory, by up to a thousand times. */
const chunkBytes = 64 * 1_024;
const tarBlockBytes = 512;
/** The bound on decompression bombs. Real images expand by two to five times. */
const maxExpansion = 100;
const spareBytes = 256 * 2 ** 20;

/** Applies the files in order. The contents go into `workFolder`, under names of our own. */
export function unpack(files: readonly TarFile[], workFolder: string, label: string): FileTree {
  const totalBytes = files.reduce((sum, { path }) => sum + statSync(path).size, 0);
  const maxBytes = spareBytes + maxExpansion * totalBytes;
  const tree = new FileTree();
  let packedBytes = 0;
  let unpackedBytes = 0;
  for (const { path, digest, diffId } of files) {
    const [packed, unpacked] = [createHash('sha256'), createHash('sha256')];
    const reader = new TarReader(tree, mkdtempSync(join(workFolder, 'contents-')));
    const onData = (data: Buffer) => {
      unpackedBytes += data.length;
      if (unpackedBytes > maxBytes) throw new DamagedImage(`it expands to more than ${maxExpansion} times its size`);
      unpacked.update(data);
      reader.write(data);
    };
    try {
      let decompress: Decompressor | undefined;
      for (const chunk of chunksOf(path)) {
        decompress ??= decompressorFor(chunk, onData);
        decompress(chunk, false);
        packed.update(chunk);
        packedBytes += chunk.length;
        showProgress(`unpacking ${label}`, packedBytes / totalBytes);
      }
      decompress?.(Buffer.alloc(0), true);
      reader.end();
    } catch (error) {
      // The libraries have no common class of errors.
      if (error instanceof DamagedImage || (error instanceof Error && 'syscall' in error)) throw error;
      throw new DamagedImage(`a tar file in it cannot be read (${error instanceof Error ? error.message : error})`);
    } finally {
      reader.close();
    }
    checkDigest('a layer', packed.digest('hex'), digest);
    checkDigest('a layer', unpacked.digest('hex'), diffId);
  }
  return tree;
}

export function checkDigest(subject: string, actualHex: string, expected: string | undefined): void {
  if (expected !== undefined && expected !== `sha256:${actualHex}`)
    throw new DamagedImage(`${subject} does not match its digest ${expected}`);
}

function* chunksOf(path: string): Generator<Buffer> {
  const descriptor = openSync(path, 'r');
  try {
    for (;;) {
      const chunk = Buffer.allocUnsafe(chunkBytes);
      const length = readSync(descriptor, chunk);
      if (length === 0) return;
      yield chunk.subarray(0, length);
    }
  } finally {
    closeSync(descriptor);
  }
}

type Decompressor = (chunk: Buffer, isLast: boolean) => void;

/** Goes by the first bytes, because Docker's archives have no media types. */
function decompressorFor(head: Buffer, onData: (data: Buffer) => void): Decompressor {
  const magic = head.toString('hex', 0, 4);
  if (magic.startsWith('1f8b')) {
    const gunzip = new Gunzip({});
    gunzip.on('data', onData).on('error', (error) => {
      throw error;
    });
    return (chunk, isLast) => (isLast ? gunzip.end() : gunzip.write(chunk));
  }
  if (magic === '28b52ffd') {
    const zstd = new Decompress((data) => onData(Buffer.from(data)));
    return (chunk, isLast) => zstd.push(chunk, isLast);
  }
  return onData;
}

/** Adds the entries of one tar file to the tree. */
class TarReader {
  /** The ratio refuses a second compression, which the parser would undo beyond our bound. */
  readonly #parser = new Parser({ strict: true, zstd: false, maxDecompressionRatio: 0 });
  readonly #tree: FileTree;
  readonly #folder: string;
  #fileCount = 0;
  #bytes = 0;
  #hasEnded = false;
  #openFile: number | undefined;

  constructor(tree: FileTree, folder: string) {
    this.#tree = tree;
    this.#folder = folder;
    tree.beginLayer();
    this.#parser.on('entry', (entry: ReadEntry) => {
      this.#add(entry);
      entry.resume();
    });
    this.#parser.on('ignoredEntry', ({ path, type }: ReadEntry) => {
      throw new DamagedImage(`${quoted(path)} has the tar type ${type}, which images do not use`);
    });
    this.#parser.on('eof', () => {
      this.#hasEnded = true;
    });
  }

  write(data: Buffer): void {
    this.#bytes += data.length;
    if (!this.#hasEnded && data.length > 0) this.#parser.write(data);
  }

  /** Docker accepts a tar file without the end marker. */
  end(): void {
    if (!this.#hasEnded && (this.#openFile !== undefined || this.#bytes % tarBlockBytes !== 0))
      throw new DamagedImage('a tar file in it is truncated');
  }

  close(): void {
    if (this.#openFile !== undefined) closeSync(this.#openFile);
    this.#openFile = undefined;
  }

  #add(entry: ReadEntry): void {
    const { path, linkpath = '', uid = 0, gid = 0, mode = 0 } = entry;
    const attributes = { uid, gid, mode, mtimeMs: entry.mtime?.getTime() || 0 };
    switch (entry.type) {
      case 'Directory':
        this.#tree.add(path, newDirectory(attributes));
        break;
      case 'Link':
        this.#tree.addHardLink(path, linkpath);
        break;
      case 'SymbolicLink':
        this.#tree.add(path, { kind: 'symlink', target: checkedPath(linkpath), attributes });
        break;
      case 'File':
      case 'OldFile':
      case 'ContiguousFile':
        this.#tree.add(path, { kind: 'file', content: this.#save(entry), attributes });
        break;
      default:
        this.#tree.add(path, { kind: 'special', attributes });
    }
  }

  #save(entry: ReadEntry): string {
    const content = join(this.#folder, String(this.#fileCount++));
    const descriptor = openSync(content, 'wx', (entry.mode ?? 0) & 0o111 ? 0o555 : 0o444);
    this.#openFile = descriptor;
    entry.on('end', () => this.close());
    entry.on('data', (data) => writeFileSync(descriptor, data));
    return content;
  }
}
