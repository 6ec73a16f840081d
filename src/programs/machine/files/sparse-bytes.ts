/** The bytes of a sparse file, in sectors. Sectors are immutable, so copies share them. */
export class SparseBytes {
  /** Invariant: each sector begins below `size`, and is zero from `size` on. */
  readonly sectors: Map<number, Uint8Array>;
  readonly #sectorBytes: number;
  #size: number;

  constructor(sectorBytes: number, sectors = new Map<number, Uint8Array>(), size = 0) {
    this.#sectorBytes = sectorBytes;
    this.sectors = sectors;
    this.#size = size;
  }

  get size(): number {
    return this.#size;
  }

  clone(): SparseBytes {
    return new SparseBytes(this.#sectorBytes, new Map(this.sectors), this.#size);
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
    const bytes = this.sectors.get(sector) ?? new Uint8Array(this.#sectorBytes);
    const length = Math.max(0, end - sector * this.#sectorBytes);
    return length < bytes.length ? new Uint8Array(bytes).fill(0, length) : bytes;
  }

  /** A copy, which is shorter at the end of the file. */
  read(offset: number, length: number): Uint8Array {
    const bytes = new Uint8Array(Math.max(0, Math.min(length, this.#size - offset)));
    for (const sector of this.sectorsOf(offset, bytes.length)) {
      const at = sector * this.#sectorBytes - offset;
      const part = this.sectors.get(sector)?.subarray(Math.max(0, -at), bytes.length - at);
      if (part !== undefined) bytes.set(part, Math.max(0, at));
    }
    return bytes;
  }

  /** Keeps references to `bytes`. */
  write(offset: number, bytes: Uint8Array): void {
    for (const sector of this.sectorsOf(offset, bytes.length)) {
      const at = sector * this.#sectorBytes - offset;
      const part = bytes.subarray(Math.max(0, at), at + this.#sectorBytes);
      const whole = part.length === this.#sectorBytes ? part : new Uint8Array(this.sector(sector));
      if (whole !== part) whole.set(part, Math.max(0, -at));
      this.sectors.set(sector, whole);
    }
    if (bytes.length > 0) this.#size = Math.max(this.#size, offset + bytes.length);
  }

  resize(size: number): void {
    for (const sector of size < this.#size ? this.sectors.keys() : []) {
      if (sector * this.#sectorBytes >= size) this.sectors.delete(sector);
      else this.sectors.set(sector, this.sector(sector, size));
    }
    this.#size = size;
  }
}
