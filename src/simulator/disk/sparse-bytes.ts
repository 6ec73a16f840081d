import { copyOf, newBytes } from '../../contract/bytes/index.ts';
import { SectorMap } from './sector-map.ts';

/** The bytes of a sparse file, in sectors. Sectors are immutable, so copies share them. */
export class SparseBytes {
  /** Invariant: each sector begins below `size`, and is zero from `size` on. */
  readonly sectors: SectorMap;
  readonly #sectorBytes: number;
  #size: number;

  /** Keeps a reference to `bytes`. */
  static of(sectorBytes: number, bytes: Uint8Array): SparseBytes {
    const whole = bytes.length - (bytes.length % sectorBytes);
    const file = new SparseBytes(sectorBytes, new SectorMap(sectorBytes, bytes), whole);
    file.write(whole, bytes.subarray(whole));
    return file;
  }

  private constructor(sectorBytes: number, sectors: SectorMap, size: number) {
    this.#sectorBytes = sectorBytes;
    this.sectors = sectors;
    this.#size = size;
  }

  get size(): number {
    return this.#size;
  }

  clone(): SparseBytes {
    return new SparseBytes(this.#sectorBytes, this.sectors.clone(), this.#size);
  }

  /** The numbers of the sectors that a range touches. */
  sectorsOf(offset: number, length: number): readonly number[] {
    const sectors: number[] = [];
    const end = length === 0 ? 0 : (offset + length) / this.#sectorBytes;
    for (let sector = Math.floor(offset / this.#sectorBytes); sector < end; sector++) sectors.push(sector);
    return sectors;
  }

  /** One whole sector, with zeros from the offset `end` of the file on. */
  sector(sector: number, end = Infinity): Uint8Array {
    const bytes = this.sectors.get(sector) ?? newBytes(this.#sectorBytes);
    const length = Math.max(0, end - sector * this.#sectorBytes);
    return length < bytes.length ? copyOf(bytes).fill(0, length) : bytes;
  }

  /** A copy, which is shorter at the end of the file. */
  read(offset: number, length: number): Uint8Array {
    const bytes = new Uint8Array(Math.max(0, Math.min(length, this.#size - offset)));
    for (const sector of this.sectorsOf(offset, bytes.length)) {
      const stored = this.sectors.get(sector);
      if (stored !== undefined) copyOverlap(stored, bytes, sector * this.#sectorBytes - offset);
    }
    return bytes;
  }

  /** Keeps references to `bytes`. */
  write(offset: number, bytes: Uint8Array): void {
    for (const sector of this.sectorsOf(offset, bytes.length)) {
      const targetOffset = sector * this.#sectorBytes - offset;
      if (targetOffset >= 0 && targetOffset + this.#sectorBytes <= bytes.length) {
        this.sectors.set(sector, bytes.subarray(targetOffset, targetOffset + this.#sectorBytes));
        continue;
      }
      const old = this.sectors.get(sector);
      const merged = old === undefined ? newBytes(this.#sectorBytes) : copyOf(old);
      copyOverlap(bytes, merged, -targetOffset);
      this.sectors.set(sector, merged);
    }
    if (bytes.length > 0) this.#size = Math.max(this.#size, offset + bytes.length);
  }

  resize(size: number): void {
    if (size < this.#size) {
      const last = Math.ceil(size / this.#sectorBytes) - 1;
      this.sectors.deleteFrom(last + 1);
      if (this.sectors.has(last)) this.sectors.set(last, this.sector(last, size));
    }
    this.#size = size;
  }
}

/** Copies `source` into `target` at `targetOffset`, which may be negative. Bytes outside `target` are left out. */
export function copyOverlap(source: Uint8Array, target: Uint8Array, targetOffset: number): void {
  const from = Math.max(0, -targetOffset);
  const to = Math.min(source.length, target.length - targetOffset);
  if (from < to) target.set(to - from === source.length ? source : source.subarray(from, to), targetOffset + from);
}
