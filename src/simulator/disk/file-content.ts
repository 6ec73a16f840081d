/**
 * The bytes of one file, in the page cache and on the disk. A power loss keeps or loses each unsynced sector. It never
 * keeps a change without the earlier truncations, because Linux journals those.
 */

import { assert, defined } from '../../base/assert.ts';
import { diskDecision, type OperationId } from '../random/index.ts';
import type { PowerLoss } from './context.ts';
import { SparseBytes } from './sparse-bytes.ts';
import { type CachedWrite, type Constraints, survivingSectors } from './surviving-sectors.ts';

/** The checker sees only this much of a file, because it needs the bytes in one piece. */
const maxContiguousBytes = 64 * 2 ** 20;

/** A write or a truncation. */
interface Change {
  /** The number of the change within its file, from 1. */
  readonly nth: number;
  /** The disk operation that made the change. Decisions about the change are named after it. */
  readonly operationId: OperationId;
  /** The file's size after the change. */
  readonly size: number;
}

type Write = Change & CachedWrite;

/** The unsynced changes at the time when a sync was issued. */
export interface SyncSnapshot {
  readonly nth: number;
  readonly size: number;
  readonly sectors: readonly { readonly sector: number; readonly write: Write; readonly bytes: Uint8Array }[];
}

/** The effect of a sync or a power loss on the durable bytes. */
export interface DurableUpdate {
  /** First the file is truncated to this size, which may be infinite. */
  readonly truncatedTo: number;
  /** Then it grows to this size, and gets these whole sectors. */
  readonly size: number;
  readonly sectors: readonly { readonly sector: number; readonly bytes: Uint8Array }[];
}

/** A second copy of the cached bytes, which gets every change. */
export interface Mirror {
  write(offset: number, bytes: Uint8Array): void;
  /** Sets all bytes from `offset` on to zero. */
  clearFrom(offset: number): void;
}

export class FileContent {
  /** The sectors that the last sync wrote. */
  lastBatch: readonly number[] = [];
  /** The latest write, whether it is synced or not. */
  lastWrite: CachedWrite | undefined;
  /** The memory of mmap(2), while the file is mapped. It gets every change of the page cache. */
  mirror: Mirror | undefined;
  /** fallocate(2) has reserved the space below this offset. */
  reservedBytes = 0;
  readonly #sectorBytes: number;
  readonly #durable: SparseBytes;
  #cache: SparseBytes;
  /** The last write to each unsynced sector. */
  readonly #dirty = new Map<number, Write>();
  #truncations: Change[] = [];
  #nth = 0;
  #durableNth = 0;
  /** The size at the last sync, or of a later truncation if that is smaller. Only assertions read it. */
  #syncedSize: number;
  /** Whether a failed sync or bit rot may have left a clean sector that differs from the disk. */
  #isDamaged = false;

  /** The `initial` bytes are durable. Keeps references to them, and to the bytes of each write. */
  constructor(sectorBytes: number, initial: Uint8Array) {
    this.#sectorBytes = sectorBytes;
    this.#durable = SparseBytes.of(sectorBytes, initial);
    this.#cache = this.#durable.clone();
    this.#syncedSize = initial.length;
  }

  get size(): number {
    return this.#cache.size;
  }

  get writtenBytes(): number {
    return this.#cache.sectors.size * this.#sectorBytes;
  }

  get allocatedBytes(): number {
    return Math.max(this.writtenBytes, this.reservedBytes);
  }

  get isDirty(): boolean {
    return this.#durableNth < this.#nth;
  }

  /** The `nth` of the last write or truncation. */
  get lastChange(): number {
    return this.#nth;
  }

  get durableSize(): number {
    return this.#durable.size;
  }

  isDurable(nth: number): boolean {
    return nth <= this.#durableNth;
  }

  hasDurableSector(offset: number, length: number): boolean {
    return this.#durable.sectorsOf(offset, length).some((sector) => this.#durable.sectors.has(sector));
  }

  read(offset: number, length: number): Uint8Array {
    return this.#cache.read(offset, length);
  }

  /** Skips holes, and joins adjacent sectors. */
  copyTo(mirror: Mirror): void {
    const { sectors } = this.#cache;
    for (const first of sectors.keys()) {
      if (sectors.has(first - 1)) continue;
      let count = 1;
      while (sectors.has(first + count)) count++;
      mirror.write(first * this.#sectorBytes, this.read(first * this.#sectorBytes, count * this.#sectorBytes));
    }
  }

  /** Whether a write needs no new space. */
  isAllocated(offset: number, length: number): boolean {
    const cache = this.#cache;
    if (offset + length <= this.reservedBytes) return true;
    return offset + length <= cache.size && cache.sectorsOf(offset, length).every((each) => cache.sectors.has(each));
  }

  write(offset: number, bytes: Uint8Array, operationId: OperationId): void {
    if (bytes.length === 0) return;
    this.#cache.write(offset, bytes);
    this.mirror?.write(offset, bytes);
    const firstSector = Math.floor(offset / this.#sectorBytes);
    const { size } = this;
    const write = { nth: ++this.#nth, operationId, size, firstSector };
    this.lastWrite = write;
    for (const sector of this.#cache.sectorsOf(offset, bytes.length)) this.#dirty.set(sector, write);
  }

  truncate(size: number, operationId: OperationId): void {
    if (size === this.size) return;
    const nth = ++this.#nth;
    if (size < this.size) this.reservedBytes = Math.min(this.reservedBytes, size);
    this.mirror?.clearFrom(Math.min(size, this.size));
    this.#cache.resize(size);
    this.#truncations.push({ nth, operationId, size });
    this.#syncedSize = Math.min(this.#syncedSize, size);
    for (const [sector, write] of this.#dirty) {
      if (sector * this.#sectorBytes >= size) this.#dirty.delete(sector);
      else if ((sector + 1) * this.#sectorBytes > size) this.#dirty.set(sector, { ...write, nth, size });
    }
  }

  snapshot(): SyncSnapshot {
    const sectors = [];
    for (const [sector, write] of this.#dirty) sectors.push({ sector, write, bytes: this.#cache.sector(sector) });
    return { nth: this.#nth, size: this.size, sectors };
  }

  /** Does nothing if a later snapshot is durable already. */
  makeDurable(snapshot: SyncSnapshot): DurableUpdate | undefined {
    if (snapshot.nth <= this.#durableNth) return undefined;
    const truncatedTo = this.#makeTruncationsDurable(snapshot.nth);
    this.#durable.resize(snapshot.size);
    for (const { sector, write, bytes } of snapshot.sectors) {
      this.#durable.sectors.set(sector, bytes);
      if (this.#dirty.get(sector) === write) this.#dirty.delete(sector);
    }
    this.#syncedSize = this.#truncations.reduce((least, { size }) => Math.min(least, size), snapshot.size);
    const isClean = this.#dirty.size === 0 && this.#truncations.length === 0 && this.#durable.size === this.size;
    assert(isClean || snapshot.nth < this.#nth, 'a sync leaves only later changes unsynced');
    if (snapshot.sectors.length > 0) this.lastBatch = snapshot.sectors.map(({ sector }) => sector);
    return { truncatedTo, size: snapshot.size, sectors: snapshot.sectors };
  }

  /** Makes the truncations up to `nth` durable, without any data. Only a power loss may follow. */
  commitTruncations(nth: number): void {
    if (!this.isDurable(nth)) this.#makeTruncationsDurable(nth);
  }

  /** Linux marks the pages of a failed sync as clean (fsyncgate). If they are evicted, reads show the disk again. */
  failSync({ sectors }: SyncSnapshot, isEvicted: boolean): void {
    this.#isDamaged = true;
    const validBytes = this.#truncations.reduce((least, { size }) => Math.min(least, size), this.size);
    for (const { sector, write } of sectors) {
      if (this.#dirty.get(sector) !== write) continue;
      this.#dirty.delete(sector);
      if (!isEvicted) continue;
      this.#cache.sectors.set(sector, this.#durable.sector(sector, validBytes));
      this.mirror?.write(sector * this.#sectorBytes, this.#cache.sector(sector));
    }
  }

  /** Keeps or loses each unsynced change. Afterwards the cache equals the durable bytes. */
  losePower(loss: PowerLoss, constraints?: Constraints): DurableUpdate {
    const before = this.#durable.clone();
    const firstLost =
      this.#truncations.find(({ operationId }) => !loss.isKept(diskDecision(operationId, 'kept')))?.nth ?? Infinity;
    const truncatedTo = this.#makeTruncationsDurable(firstLost - 1);
    const candidates = [...this.#dirty].filter(([, { nth }]) => nth < firstLost);
    const { kept, torn } = survivingSectors(candidates, this.#sectorBytes, loss, constraints);
    const sectors = kept.map((sector) => ({ sector, bytes: this.#survivingBytes(sector, torn.get(sector)) }));
    for (const { sector, bytes } of sectors) {
      const write = defined(this.#dirty.get(sector), 'the write of a surviving sector');
      this.#durable.resize(Math.max(this.#durable.size, Math.min((sector + 1) * this.#sectorBytes, write.size)));
      this.#durable.sectors.set(sector, bytes);
    }
    if (constraints !== undefined) this.#durable.resize(constraints.size);
    this.#assertSyncedBytes(before);
    this.#syncedSize = this.#durable.size;
    this.#isDamaged = false;
    this.#dirty.clear();
    this.#truncations = [];
    this.#durableNth = this.#nth;
    this.#cache = this.#durable.clone();
    return { truncatedTo, size: this.#durable.size, sectors };
  }

  /** Cheap, because the copy shares the sectors. */
  copyOfCache(): SparseBytes {
    return this.#cache.clone();
  }

  durableBytes(): Uint8Array {
    return this.#durable.read(0, maxContiguousBytes);
  }

  /** The byte ranges of the durable sectors, ascending. */
  durableSectors(): readonly { readonly from: number; readonly length: number }[] {
    const starts = Array.from(this.#durable.sectors.keys(), (sector) => sector * this.#sectorBytes).sort(
      (a, b) => a - b,
    );
    return starts.map((from) => ({ from, length: Math.min(this.#sectorBytes, this.#durable.size - from) }));
  }

  /** Bit rot: XORs one durable byte with `bits`. Processes see the damage at once, unless the cache holds a newer sector. */
  rot(offset: number, bits: number): void {
    this.#isDamaged = true;
    const sector = Math.floor(offset / this.#sectorBytes);
    const isClean = !this.#dirty.has(sector) && this.#truncations.every(({ size }) => offset < size);
    for (const bytes of isClean ? [this.#durable, this.#cache] : [this.#durable]) {
      const flipped = bytes.read(offset, 1).map((byte) => byte ^ bits);
      bytes.write(offset, flipped);
    }
    if (isClean) this.mirror?.write(offset, this.read(offset, 1));
  }

  /**
   * Compares the disk after a power loss with the cache before it. A byte may differ only if the disk lacked it `before`
   * too, in a sector with an unsynced write. So the synced start of a sector survives an unsynced append to it.
   */
  #assertSyncedBytes(before: SparseBytes): void {
    const after = this.#durable;
    assert(after.size >= this.#syncedSize, 'a synced size survives a power loss');
    for (const sector of this.#cache.sectors.keys()) {
      if (this.#cache.sectors.shares(after.sectors, sector)) continue;
      const cached = this.#cache.sector(sector);
      const old = this.#isDamaged || this.#dirty.has(sector) ? before.sector(sector) : cached;
      const surviving = after.sector(sector);
      const length = Math.min(this.#sectorBytes, this.#syncedSize - sector * this.#sectorBytes);
      for (let at = 0; at < length; at++)
        assert(surviving[at] === cached[at] || old[at] !== cached[at], 'a synced byte survives a power loss');
    }
  }

  /** Up to and including change `nth`. Returns the smallest of their sizes. */
  #makeTruncationsDurable(nth: number): number {
    let smallestSize = Infinity;
    while (this.#truncations[0] !== undefined && this.#truncations[0].nth <= nth) {
      const { size } = this.#truncations[0];
      this.#truncations.shift();
      this.#durable.resize(size);
      smallestSize = Math.min(smallestSize, size);
    }
    this.#durableNth = nth;
    return smallestSize;
  }

  /** `half` is set for a torn sector: only its first (1) or second (2) half is new. */
  #survivingBytes(sector: number, half: 1 | 2 | undefined): Uint8Array {
    const fresh = this.#cache.sector(sector);
    if (half === undefined) return fresh;
    const middle = this.#sectorBytes >> 1;
    const torn = new Uint8Array(this.#durable.sector(sector));
    if (half === 1) torn.set(fresh.subarray(0, middle));
    else torn.set(fresh.subarray(middle), middle);
    return torn;
  }
}
