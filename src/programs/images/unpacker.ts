/** Reads tar files, plain or compressed with gzip or zstd, into a `FileTree`. */
import { createHash } from 'node:crypto';
import { closeSync, mkdtempSync, openSync, readSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Gunzip, ZstdDecompress } from 'minizlib';
import { Header, type HeaderData, Pax } from 'tar/core/raw';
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

/** Small, because zstd expands a chunk in memory, by up to 32,768 times. */
const chunkBytes = 8 * 1_024;
const tarBlockBytes = 512;
const maxExtensionBytes = 2 ** 20;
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
    const packed = createHash('sha256');
    const unpacked = createHash('sha256');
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

/** By the first bytes of a file, because Docker's archives have no media types. */
const compressions = { '1f8b': Gunzip, '28b52ffd': ZstdDecompress };

function decompressorFor(head: Buffer, onData: (data: Buffer) => void): Decompressor {
  const [, Stream] = Object.entries(compressions).find(([magic]) => head.toString('hex', 0, 4).startsWith(magic)) ?? [];
  if (Stream === undefined) return onData;
  const stream = new Stream({});
  stream.on('data', onData).on('error', (error) => {
    throw error;
  });
  return (chunk, isLast) => (isLast ? stream.end() : stream.write(chunk));
}

/** The bytes that follow a header. */
interface Body {
  remaining: number;
  write(data: Buffer): void;
  end(): void;
}

/**
 * Adds the entries of one tar file to the tree. The library only decodes headers: its reader refuses the empty layers
 * that Docker writes, and skips entries of unknown types in silence.
 */
class TarReader {
  readonly #tree: FileTree;
  readonly #folder: string;
  #fileCount = 0;
  #incompleteBlock: Buffer = Buffer.alloc(0);
  /** Fields of the next entry that do not fit into its header. */
  #extension: HeaderData = {};
  #body: Body | undefined;
  #hasEnded = false;

  constructor(tree: FileTree, folder: string) {
    this.#tree = tree;
    this.#folder = folder;
    tree.beginLayer();
  }

  write(data: Buffer): void {
    if (this.#hasEnded) return;
    let rest = Buffer.concat([this.#incompleteBlock, data]);
    while (rest.length >= tarBlockBytes && !this.#hasEnded) {
      let length = tarBlockBytes;
      if (this.#body === undefined) this.#body = this.#begin(new Header(rest, 0, this.#extension));
      else {
        length = Math.min(this.#body.remaining, rest.length - (rest.length % tarBlockBytes));
        this.#body.write(rest.subarray(0, length));
        this.#body.remaining -= length;
      }
      if (this.#body?.remaining === 0) this.close();
      rest = rest.subarray(Math.ceil(length / tarBlockBytes) * tarBlockBytes);
    }
    this.#incompleteBlock = rest;
  }

  /** Docker accepts a tar file without the end marker. */
  end(): void {
    if (!this.#hasEnded && (this.#body !== undefined || this.#incompleteBlock.length > 0))
      throw new DamagedImage('a tar file in it is truncated');
  }

  close(): void {
    const body = this.#body;
    this.#body = undefined;
    body?.end();
  }

  #begin(header: Header): Body | undefined {
    this.#hasEnded = header.nullBlock;
    if (header.nullBlock) return undefined;
    if (!header.cksumValid) throw new DamagedImage('a tar file in it has a header with a wrong checksum');
    switch (header.type) {
      case 'ExtendedHeader':
        return this.#extend(header, (text) => Pax.parse(text, this.#extension));
      case 'NextFileHasLongPath':
        return this.#extend(header, (text) => ({ ...this.#extension, path: text.replace(/\0.*/s, '') }));
      case 'NextFileHasLongLinkpath':
        return this.#extend(header, (text) => ({ ...this.#extension, linkpath: text.replace(/\0.*/s, '') }));
      // Docker ignores it too.
      case 'GlobalExtendedHeader':
        return this.#extend(header, () => this.#extension);
      default:
        return this.#add(header);
    }
  }

  #extend({ size = 0 }: Header, parse: (text: string) => HeaderData): Body {
    if (size > maxExtensionBytes) throw new DamagedImage(`a tar header has more than ${maxExtensionBytes} bytes`);
    const chunks: Buffer[] = [];
    const end = () => {
      this.#extension = parse(Buffer.concat(chunks).toString());
    };
    return { remaining: size, write: (data) => chunks.push(data), end };
  }

  #add(header: Header): Body | undefined {
    const { type, uid = 0, gid = 0, mode = 0, size = 0 } = header;
    const { path = header.path ?? '', linkpath = header.linkpath ?? '' } = this.#extension;
    this.#extension = {};
    const attributes = { uid, gid, mode: mode & 0o7777, mtimeMs: header.mtime?.getTime() || 0 };
    if (['File', 'OldFile', 'ContiguousFile'].includes(type)) {
      const content = join(this.#folder, String(this.#fileCount++));
      this.#tree.add(path, { kind: 'file', content, attributes });
      const file = openSync(content, 'wx', mode & 0o111 ? 0o555 : 0o444);
      return { remaining: size, write: (data) => writeFileSync(file, data), end: () => closeSync(file) };
    }
    if (type === 'Directory') this.#tree.add(path, newDirectory(attributes));
    else if (type === 'Link') this.#tree.addHardLink(path, linkpath);
    else if (type === 'SymbolicLink' && linkpath !== '')
      this.#tree.add(path, { kind: 'symlink', target: checkedPath(linkpath), attributes });
    else if (['CharacterDevice', 'BlockDevice', 'FIFO'].includes(type))
      this.#tree.add(path, { kind: 'special', attributes });
    else throw new DamagedImage(`${quoted(path)} is not a valid tar entry of type ${type}`);
    return undefined;
  }
}
