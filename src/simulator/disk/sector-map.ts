/**
 * Sectors by number. The first ones may lie in one array, which costs nothing to copy: the redo log of MariaDB has
 * 200,000 sectors, and a plain `Map` of them takes longer than its boot.
 */
export class SectorMap {
  readonly #sectorBytes: number;
  readonly #base: Uint8Array;
  /** The sectors below this number exist. They come from `#base`, unless they are in `#written`. */
  #baseCount: number;
  #written = new Map<number, Uint8Array>();
  #size: number;

  /** Keeps a reference to `base`, and ignores a partial sector at its end. */
  constructor(sectorBytes: number, base: Uint8Array) {
    this.#sectorBytes = sectorBytes;
    this.#base = base;
    this.#baseCount = Math.floor(base.length / sectorBytes);
    this.#size = this.#baseCount;
  }

  get size(): number {
    return this.#size;
  }

  clone(): SectorMap {
    const copy = new SectorMap(this.#sectorBytes, this.#base);
    copy.#baseCount = this.#baseCount;
    copy.#written = new Map(this.#written);
    copy.#size = this.#size;
    return copy;
  }

  has(sector: number): boolean {
    return (sector >= 0 && sector < this.#baseCount) || this.#written.has(sector);
  }

  get(sector: number): Uint8Array | undefined {
    const written = this.#written.get(sector);
    if (written !== undefined || sector >= this.#baseCount) return written;
    return this.#base.subarray(sector * this.#sectorBytes, (sector + 1) * this.#sectorBytes);
  }

  /** Whether both have the same memory for a sector of this map. */
  shares(other: SectorMap, sector: number): boolean {
    const written = this.#written.get(sector);
    if (written !== other.#written.get(sector)) return false;
    return written !== undefined || (this.#base === other.#base && sector < other.#baseCount);
  }

  set(sector: number, bytes: Uint8Array): void {
    if (!this.has(sector)) this.#size++;
    this.#written.set(sector, bytes);
  }

  *keys(): Iterable<number> {
    for (let sector = 0; sector < this.#baseCount; sector++) yield sector;
    for (const sector of this.#written.keys()) if (sector >= this.#baseCount) yield sector;
  }

  deleteFrom(first: number): void {
    this.#baseCount = Math.min(this.#baseCount, first);
    this.#size = this.#baseCount;
    for (const sector of this.#written.keys()) {
      if (sector >= first) this.#written.delete(sector);
      else if (sector >= this.#baseCount) this.#size++;
    }
  }
}
