/**
 * One file of a simulated disk: its content in the cache and its durable content, in sectors. At a power loss each
 * unsynced sector, and each unsynced truncation, is kept or lost as a whole, unless the disk tears sectors. The file
 * also keeps the uncorrupted content: the durable bytes as they would be without bit rot, misdirected writes and
 * rollbacks to an older state. Background write-back is left out: it looks like a sector that a power loss kept. An
 * `operationId` names a write or a truncation, and begins the ids of the random choices about it.
 */

import { copyOf, newBytes } from '../../contract/bytes/index.ts';
import { hashAppend, hashBytes } from '../digest/value-hash.ts';
import { type DiskDecision, diskDecision, type OperationId } from '../random/index.ts';
import type { PowerLoss } from './context.ts';
import { type CachedWrite, sectorDecision, survivingSectors } from './surviving-sectors.ts';

/** The unsynced sectors of a file, with the last write to each. An array, because a log has thousands. */
export class UnsyncedSectors {
  readonly #writes: (CachedWrite | undefined)[] = [];
  #count = 0;
  /** All unsynced sectors are in `#from` (inclusive) to `#to` (exclusive). */
  #from = 0;
  #to = 0;

  /** Undefined for a sector that is synced or was never written. */
  get(sector: number): CachedWrite | undefined {
    return this.#writes[sector];
  }

  set(sector: number, write: CachedWrite): void {
    const writes = this.#writes;
    while (writes.length <= sector) writes.push(undefined);
    if (this.#count === 0) this.#from = this.#to = sector;
    if (writes[sector] === undefined) this.#count++;
    writes[sector] = write;
    if (sector < this.#from) this.#from = sector;
    if (sector >= this.#to) this.#to = sector + 1;
  }

  delete(sector: number): void {
    if (this.#writes[sector] === undefined) return;
    this.#writes[sector] = undefined;
    this.#count--;
  }

  deleteFrom(from: number): void {
    for (let sector = Math.max(from, this.#from); sector < this.#to; sector++) this.delete(sector);
  }

  /** Ascending. */
  all(): number[] {
    const sectors: number[] = [];
    if (this.#count === 0) return sectors;
    for (let sector = this.#from; sector < this.#to; sector++) {
      if (this.#writes[sector] !== undefined) sectors.push(sector);
    }
    return sectors;
  }
}

/** The unsynced changes at the time when a sync was issued. */
export interface SyncSnapshot extends Writeback {
  /** Snapshots of a file count from 1. */
  readonly number: number;
  readonly sectors: readonly number[];
  readonly writes: readonly (CachedWrite | undefined)[];
}

export class DiskFile {
  /** Undefined while no sync of the directory has made its name durable. */
  durableName: string | undefined;
  readonly #sectorBytes: number;
  readonly #durable: DiskContent;
  /** The same object as `#durable` until a fault makes them differ. */
  #uncorrupted: DiskContent;
  #cached: DiskContent;
  /** Invariant: each sector begins below the current size. */
  readonly #dirty = new UnsyncedSectors();
  /** Unsynced truncations, in order. */
  #truncations: readonly CachedTruncation[] = [];
  #snapshotCount = 0;
  #lastDurableSnapshot = 0;

  /** The `initial` bytes are durable. */
  constructor(sectorBytes: number, initial: Uint8Array) {
    this.#sectorBytes = sectorBytes;
    this.#durable = new DiskContent(initial);
    this.#uncorrupted = this.#durable;
    this.#cached = new DiskContent(initial);
  }

  /** The size in the cache. */
  get size(): number {
    return this.#cached.size;
  }

  /** Copies bytes from the cache. The range must lie within the size. */
  read(offset: number, length: number): Uint8Array {
    return this.#cached.read(offset, offset + length);
  }

  /** The durable content without silent corruption, as a diff against an empty file. */
  uncorruptedContent(): DurableChange {
    const to = this.#uncorrupted.size;
    return { from: 0, to, bytes: this.#uncorrupted.read(0, to) };
  }

  bytesForChecker(): Uint8Array {
    return this.uncorruptedContent().bytes;
  }

  cachedBytes(): Uint8Array {
    return this.read(0, this.size);
  }

  durableSectors(): readonly { readonly from: number; readonly length: number }[] {
    const { size } = this.#durable;
    const starts = Array.from({ length: Math.ceil(size / this.#sectorBytes) }, (_, nth) => nth * this.#sectorBytes);
    return starts.map((from) => ({ from, length: Math.min(this.#sectorBytes, size - from) }));
  }

  durableBytes(): Uint8Array {
    return this.#durable.read(0, this.#durable.size);
  }

  /** A digest of the cache, the durable content, and the unsynced changes. */
  get digest(): number {
    const digest = [this.#durable, this.#uncorrupted, this.#cached].reduce(
      (sum, { digest }) => hashAppend(sum, digest),
      0,
    );
    const sizes = this.#truncations.map(({ size }) => size);
    return [...this.#dirty.all(), -1, ...sizes].reduce(hashAppend, digest);
  }

  /** The decisions that a power loss would make now: whether each unsynced change is kept. */
  get powerLossDecisions(): readonly DiskDecision[] {
    const sectors = this.#dirty.all().map((sector) => sectorDecision(sector, this.#dirty.get(sector)!, 'kept'));
    return [...this.#truncations.map(({ operationId }) => diskDecision(operationId, 'kept')), ...sectors];
  }

  get unsyncedSectors(): number {
    return this.#dirty.all().length;
  }

  /** The number of sectors in the cache, including an incomplete last one. */
  get sectorCount(): number {
    return Math.ceil(this.#cached.size / this.#sectorBytes);
  }

  /** Writes to the cache. A misdirected write has a `targetSector`, where the sync puts its first sector. */
  write(offset: number, bytes: Uint8Array, operationId: OperationId, targetSector?: number): void {
    if (bytes.length === 0) return;
    this.#cached.write(offset, bytes);
    const firstSector = Math.floor(offset / this.#sectorBytes);
    const write = { operationId, firstSector, targetSector: targetSector ?? firstSector };
    const end = offset + bytes.length;
    for (let sector = firstSector; sector * this.#sectorBytes < end; sector++) this.#dirty.set(sector, write);
  }

  truncate(size: number, operationId: OperationId): void {
    if (size === this.#cached.size) return;
    this.#cached.resize(size);
    this.#truncations = [...this.#truncations, { operationId, size }];
    this.#dirty.deleteFrom(Math.ceil(size / this.#sectorBytes));
  }

  snapshot(): SyncSnapshot {
    const sectors = this.#dirty.all();
    const writes = sectors.map((sector) => this.#dirty.get(sector));
    return {
      number: ++this.#snapshotCount,
      truncations: this.#truncations,
      sectorRanges: this.#sectorRangesOf(sectors),
      size: this.#cached.size,
      sectors,
      writes,
    };
  }

  /** Makes the changes of a snapshot durable, unless a later snapshot is durable already. */
  makeDurable(snapshot: SyncSnapshot): readonly DurableChange[] {
    if (snapshot.number < this.#lastDurableSnapshot) return [];
    this.#lastDurableSnapshot = snapshot.number;
    this.#clean(snapshot);
    const { truncations } = snapshot;
    if (truncations.length > 0) this.#truncations = this.#truncations.filter((each) => !truncations.includes(each));
    return this.#writeBack(snapshot, snapshot.sectors, snapshot.writes);
  }

  /**
   * A failed sync marks the sectors of its snapshot as clean although they are not durable, as Linux does
   * (fsyncgate). The cache keeps them, or, with `evicted`, shows the durable bytes again. Truncations stay
   * unsynced, because the file's length is stored elsewhere.
   */
  failSync(snapshot: SyncSnapshot, evicted: boolean): void {
    for (const sector of this.#clean(snapshot)) {
      if (!evicted) continue;
      const from = sector * this.#sectorBytes;
      this.#cached.write(from, this.#durable.read(from, Math.min(from + this.#sectorBytes, this.#cached.size)));
    }
  }

  /** Flips bits of a durable byte. Processes see this at once, unless the cache holds a newer sector. */
  rot(offset: number, bits: number): void {
    this.#separateUncorrupted();
    const flip = (content: DiskContent): void => {
      const [byte] = content.view(offset, offset + 1);
      if (byte !== undefined) content.write(offset, Uint8Array.of(byte ^ bits));
    };
    flip(this.#durable);
    if (this.#dirty.get(Math.floor(offset / this.#sectorBytes)) === undefined) flip(this.#cached);
  }

  /** Replaces the durable bytes, but not the uncorrupted ones. Called without power, when there is no cache. */
  rollBack(bytes: Uint8Array): void {
    this.#separateUncorrupted();
    this.#durable.resize(0);
    this.#durable.write(0, bytes);
    this.#cached = new DiskContent(bytes);
  }

  /** Keeps or loses each unsynced change. Afterwards the cache equals the durable content. */
  losePower(loss: PowerLoss): readonly DurableChange[] {
    const truncations = this.#truncations.filter(({ operationId }) => loss.isKept(diskDecision(operationId, 'kept')));
    const { kept, torn } = survivingSectors(
      this.#dirty.all().map((sector) => [sector, this.#dirty.get(sector)!]),
      this.#sectorBytes,
      loss,
    );
    const writes = kept.map((sector) => this.#dirty.get(sector));
    const sectorRanges = this.#sectorRangesOf(kept);
    for (const [sector, half] of torn) this.#tear(sectorRanges, sector, half);
    let size = truncations.at(-1)?.size ?? this.#durable.size;
    for (const { from, bytes } of sectorRanges) size = Math.max(size, Math.min(from + bytes.length, this.#cached.size));
    const changes = this.#writeBack({ truncations, sectorRanges, size }, kept, writes);
    this.#dirty.deleteFrom(0);
    this.#truncations = [];
    this.#cached = new DiskContent(this.#durable.read(0, this.#durable.size));
    return changes;
  }

  /** Marks the sectors of a snapshot as clean, but not those that were written since. Returns them. */
  #clean(snapshot: SyncSnapshot): number[] {
    const { sectors, writes } = snapshot;
    const cleaned: number[] = [];
    for (let nth = 0; nth < sectors.length; nth++) {
      const sector = sectors[nth]!;
      if (this.#dirty.get(sector) !== writes[nth]) continue;
      this.#dirty.delete(sector);
      cleaned.push(sector);
    }
    return cleaned;
  }

  /** Keeps only the first half (1) or the second half (2) of a sector. */
  #tear(sectorRanges: readonly SectorRange[], sector: number, half: 1 | 2): void {
    const begin = sector * this.#sectorBytes;
    const middle = begin + Math.floor(this.#sectorBytes / 2);
    const [from, to] = half === 1 ? [middle, begin + this.#sectorBytes] : [begin, middle];
    const sectorRange = sectorRanges.find((each) => each.from <= begin && begin < each.from + each.bytes.length)!;
    sectorRange.bytes.set(this.#durable.read(from, to), from - sectorRange.from);
  }

  /** Changes the durable content, and the uncorrupted content as if no write were misdirected. */
  #writeBack(
    writeback: Writeback,
    sectors: readonly number[],
    writes: readonly (CachedWrite | undefined)[],
  ): readonly DurableChange[] {
    const isMisdirected = writes.some((write) => write !== undefined && write.targetSector !== write.firstSector);
    if (isMisdirected) this.#separateUncorrupted();
    const changes = applyWriteback(this.#uncorrupted, writeback);
    if (this.#uncorrupted === this.#durable) return changes;
    applyWriteback(
      this.#durable,
      isMisdirected
        ? { ...writeback, sectorRanges: this.#misdirectedRanges(writeback.sectorRanges, sectors, writes) }
        : writeback,
    );
    return changes;
  }

  /** The sectors at the offsets where the device really writes them. */
  #misdirectedRanges(
    sectorRanges: readonly SectorRange[],
    sectors: readonly number[],
    writes: readonly (CachedWrite | undefined)[],
  ): readonly SectorRange[] {
    const bytesByTarget = new Map<number, Uint8Array>();
    for (const [nth, sector] of sectors.entries()) {
      const from = sector * this.#sectorBytes;
      const sectorRange = sectorRanges.find((each) => each.from <= from && from < each.from + each.bytes.length)!;
      const bytes = sectorRange.bytes.subarray(from - sectorRange.from, from - sectorRange.from + this.#sectorBytes);
      const write = writes[nth];
      bytesByTarget.set(write === undefined ? sector : sector - write.firstSector + write.targetSector, bytes);
    }
    const inOrder = [...bytesByTarget].sort(([a], [b]) => a - b);
    return inOrder.map(([sector, bytes]) => ({ from: sector * this.#sectorBytes, bytes }));
  }

  /** Called before the durable and the uncorrupted content begin to differ. */
  #separateUncorrupted(): void {
    if (this.#uncorrupted === this.#durable)
      this.#uncorrupted = new DiskContent(this.#durable.read(0, this.#durable.size));
  }

  /** The cached bytes of these ascending sectors. Adjacent sectors form one range. */
  #sectorRangesOf(sectors: readonly number[]): SectorRange[] {
    const sectorRanges: SectorRange[] = [];
    let first = 0;
    for (let next = 1; next <= sectors.length; next++) {
      if (sectors[next] === sectors[next - 1]! + 1) continue;
      const from = sectors[first]! * this.#sectorBytes;
      sectorRanges.push({ from, bytes: this.#cached.read(from, (sectors[next - 1]! + 1) * this.#sectorBytes) });
      first = next;
    }
    return sectorRanges;
  }
}

/** The bytes of a file, in the cache or durable. They grow as needed, and are zero where nothing was written. */
export class DiskContent {
  /** Invariant: zero from `size` on. */
  #bytes: Uint8Array;
  #size: number;

  constructor(initial: Uint8Array) {
    this.#bytes = copyOf(initial);
    this.#size = initial.length;
  }

  get size(): number {
    return this.#size;
  }

  get digest(): number {
    return hashBytes(this.#bytes.subarray(0, this.#size));
  }

  /** A copy of `from` (inclusive) to `to` (exclusive); zeros past the end. */
  read(from: number, to: number): Uint8Array {
    const bytes = newBytes(to - from);
    bytes.set(this.#bytes.subarray(from, to));
    return bytes;
  }

  /** The existing bytes of `from` (inclusive) to `to` (exclusive); valid until the next change. */
  view(from: number, to: number): Uint8Array {
    return this.#bytes.subarray(from, Math.max(from, Math.min(to, this.#size)));
  }

  /** Grows as needed. Writing no bytes changes nothing. */
  write(offset: number, bytes: Uint8Array): void {
    if (bytes.length === 0) return;
    if (offset + bytes.length > this.#size) this.resize(offset + bytes.length);
    this.#bytes.set(bytes, offset);
  }

  /** Truncates, or extends with zeros. */
  resize(size: number): void {
    if (size < this.#size) this.#bytes.fill(0, size, this.#size);
    else if (size > this.#bytes.length) {
      const grown = newBytes(Math.max(size, 2 * this.#bytes.length));
      grown.set(this.#bytes);
      this.#bytes = grown;
    }
    this.#size = size;
  }
}

interface CachedTruncation {
  readonly operationId: OperationId;
  readonly size: number;
}

/** Adjacent sectors, with zeros past the end of the file. */
interface SectorRange {
  readonly from: number;
  readonly bytes: Uint8Array;
}

/** Changes that become durable together: truncations in order, then whole sectors. */
interface Writeback {
  readonly truncations: readonly CachedTruncation[];
  /** Ascending, without overlap. */
  readonly sectorRanges: readonly SectorRange[];
  /** The file's size afterwards. */
  readonly size: number;
}

/** The bytes `from` (inclusive) to `to` (exclusive) are now `bytes`. With fewer bytes, the file ends after them. */
export interface DurableChange {
  readonly from: number;
  readonly to: number;
  readonly bytes: Uint8Array;
}

/** Applies the changes to `content`; returns the bytes that differ. Only truncations make it shorter. */
function applyWriteback(content: DiskContent, writeback: Writeback): readonly DurableChange[] {
  const { truncations, sectorRanges } = writeback;
  const before = content.size;
  const size = truncations.length === 0 ? Math.max(before, writeback.size) : writeback.size;
  const smallestSize = truncations.reduce((least, truncation) => Math.min(least, truncation.size), before);
  const changes: DurableChange[] = [];
  const targets = changedRanges(sectorRanges, smallestSize, Math.max(before, size)).map(({ from, to }) => {
    const bytes = newContentOf(content, sectorRanges, { from, to: Math.max(from, Math.min(to, size)) }, smallestSize);
    const change = difference(from, to, content.view(from, to), bytes);
    if (change !== undefined) changes.push(change);
    return { from, bytes };
  });
  content.resize(smallestSize);
  content.resize(size);
  for (const { from, bytes } of targets) content.write(from, bytes);
  return changes;
}

/** The new bytes of a range: the sectors, around them the old bytes below `smallestSize`, and zeros elsewhere. */
function newContentOf(
  content: DiskContent,
  sectorRanges: readonly SectorRange[],
  { from, to }: { from: number; to: number },
  smallestSize: number,
): Uint8Array {
  for (const range of sectorRanges) {
    if (range.from <= from && to <= range.from + range.bytes.length)
      return range.bytes.subarray(from - range.from, to - range.from);
  }
  const bytes = newBytes(to - from);
  bytes.set(content.view(from, Math.min(to, smallestSize)));
  for (const range of sectorRanges) {
    if (range.from < from || range.from >= to) continue;
    bytes.set(range.bytes.subarray(0, to - range.from), range.from - from);
  }
  return bytes;
}

/** The sectors and everything from `smallestSize` to `end`, as ascending ranges with gaps between them. */
function changedRanges(
  sectorRanges: readonly SectorRange[],
  smallestSize: number,
  end: number,
): { from: number; to: number }[] {
  const ranges: { from: number; to: number }[] = [];
  const add = (from: number, to: number) => {
    const last = ranges.at(-1);
    if (last !== undefined && from <= last.to) last.to = Math.max(last.to, to);
    else ranges.push({ from, to });
  };
  for (const { from, bytes } of sectorRanges) if (from < smallestSize) add(from, Math.min(from + bytes.length, end));
  if (smallestSize < end) add(smallestSize, end);
  return ranges;
}

/**
 * The change from `old` to `now`, which both begin at `from`. Equal bytes at either end are left out, so
 * that an append is reported as an append. Undefined where nothing differs.
 */
function difference(from: number, to: number, old: Uint8Array, now: Uint8Array): DurableChange | undefined {
  const shared = Math.min(old.length, now.length);
  let begin = 0;
  while (begin < shared && old[begin] === now[begin]) begin++;
  if (old.length !== now.length) return { from: from + begin, to, bytes: now.subarray(begin) };
  if (begin === now.length) return undefined;
  let end = now.length;
  while (old[end - 1] === now[end - 1]) end--;
  return { from: from + begin, to: from + end, bytes: now.subarray(begin, end) };
}
