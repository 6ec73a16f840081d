/** Growable arrays for millions of numbers. They use typed arrays, which are stored outside V8's heap. */

/** The value at an index that was never set. */
export const none = -1;

const chunkLength = 1024;

/** The values are stored in fixed-size chunks, so that the array can grow without being copied. */
class Column {
  readonly #type: Int32ArrayConstructor | Float64ArrayConstructor;
  readonly #chunks: (Int32Array | Float64Array | undefined)[] = [];

  constructor(type: Int32ArrayConstructor | Float64ArrayConstructor) {
    this.#type = type;
  }

  get(index: number): number {
    return this.#chunks[Math.floor(index / chunkLength)]?.[index % chunkLength] ?? none;
  }

  find(index: number): number | undefined {
    const value = this.get(index);
    return value === none ? undefined : value;
  }

  set(index: number, value = none): void {
    if (value === this.get(index)) return;
    const chunk = Math.floor(index / chunkLength);
    this.#chunks[chunk] ??= new this.#type(chunkLength).fill(none);
    this.#chunks[chunk][index % chunkLength] = value;
  }
}

export const integers = () => new Column(Int32Array);
export const doubles = () => new Column(Float64Array);
