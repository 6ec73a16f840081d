/**
 * Keeps the memory behind mmap(2) coherent with the page cache. A change of a file is copied to the memory at once.
 * Stores to the memory are found by comparison: at a read, a sync, a write-back, and the end of the process.
 */

import { defined } from '../../../base/assert.ts';
import type { FileContent, Mirror } from '../../../simulator/disk/file-content.ts';
import type { Device } from '../../../simulator/disk/volume.ts';
import type { Inode } from './inode.ts';
import type { WriteBack } from './write-back.ts';

/** The real memory of one file. It begins as zeros. */
export interface MappedMemory extends Mirror {
  read(offset: number, length: number): Buffer;
  /** The first offset from `offset` on that may have been written, or `Infinity`. */
  skipHole(offset: number): number;
}

const sectorsPerComparison = 512;

export class Mappings {
  readonly #device: Device;
  readonly #writeBack: WriteBack;
  /** By file and machine. Invariant: a writable file has one memory. */
  readonly #memories = new Map<Inode, Map<object, MappedMemory>>();
  readonly #writable = new Set<Inode>();

  constructor(device: Device, writeBack: WriteBack) {
    this.#device = device;
    this.#writeBack = writeBack;
  }

  /** `memory` must already hold the bytes of the file. */
  add(file: Inode, machine: object, memory: MappedMemory): void {
    this.#memories.getOrInsertComputed(file, () => new Map()).set(machine, memory);
    this.attach(file);
  }

  /** Call this once a file is on the simulated disk. Its `content` then copies each change to the mapped memory. */
  attach(file: Inode): void {
    const memories = this.#memories.get(file);
    if (file.content !== undefined) file.content.mirror = memories && mirrorOf(memories);
  }

  /** Call this after a power loss of another machine, which has replaced the cache of a shared volume. */
  reload(): void {
    for (const { content } of this.#memories.keys()) {
      if (content?.mirror === undefined) continue;
      content.mirror.clearFrom(0);
      content.copyTo(content.mirror);
    }
  }

  isWritable(file: Inode): boolean {
    return this.#writable.has(file);
  }

  /** Call this for a writable shared mapping. The file must be on the simulated disk. */
  allowMappedWrites(file: Inode): void {
    this.#writable.add(file);
    if (!file.isOnTmpfs) this.#writeBack.beforeEachFlush(() => this.collectAllMappedWrites());
  }

  /** Moves the stores within a range into the page cache. */
  collectMappedWrites(file: Inode, offset = 0, length = Infinity): void {
    if (!this.#writable.has(file)) return;
    const content = defined(file.content, 'the content of a mapped file');
    const { sectorBytes } = this.#device;
    const strideBytes = sectorBytes * sectorsPerComparison;
    const end = Math.min(offset + length, content.size);
    const memory = defined(this.#memories.get(file)?.values().next().value, 'the memory of a mapped file');
    for (let from = memory.skipHole(offset); from < end; from = memory.skipHole(from + strideBytes)) {
      from -= from % sectorBytes;
      this.#compare(content, from, memory.read(from, Math.min(strideBytes, end - from)));
    }
  }

  collectAllMappedWrites(): void {
    for (const file of this.#writable) if (file.metadata.nlink > 0) this.collectMappedWrites(file);
  }

  /** Call this when the process of the machine ends. Its mapped memory is not accessed afterwards. */
  clear(machine: object): void {
    this.collectAllMappedWrites();
    for (const [file, memories] of this.#memories) {
      if (!memories.delete(machine) || memories.size > 0) continue;
      this.#memories.delete(file);
      this.#writable.delete(file);
      this.attach(file);
    }
    if (this.#writable.size === 0) this.#writeBack.beforeEachFlush(undefined);
  }

  #compare(content: FileContent, offset: number, mapped: Buffer): void {
    const cached = content.read(offset, mapped.length);
    if (mapped.equals(cached)) return;
    const { sectorBytes, operations } = this.#device;
    this.#writeBack.addFile(content);
    for (let start = 0; start < mapped.length; start += sectorBytes) {
      const sector = mapped.subarray(start, start + sectorBytes);
      if (sector.equals(cached.subarray(start, start + sectorBytes))) continue;
      content.write(offset + start, new Uint8Array(sector), operations.nextId('write', 'mapping'));
    }
  }
}

function mirrorOf(memories: ReadonlyMap<object, Mirror>): Mirror {
  return {
    write(offset, bytes) {
      for (const memory of memories.values()) memory.write(offset, bytes);
    },
    clearFrom(offset) {
      for (const memory of memories.values()) memory.clearFrom(offset);
    },
  };
}
