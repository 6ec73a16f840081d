/** The batches that a restart would read from one file of `openLog`. An append costs only its own bytes. */
import { InMemoryFile } from '../contract/bytes/image.ts';
import { batchesOf, entriesOf, type LogBatch, logHeaderBytes } from '../contract/durable-log.ts';

interface DurableBatch extends LogBatch {
  /** The number of durable changes, up to and including the one that completed this batch. */
  readonly changeCount: number;
}

export class LogImage {
  readonly #file = new InMemoryFile();
  readonly #batches: DurableBatch[] = [];
  /** The number of batches that `hasUnknownBytes` has measured. */
  #measuredCount = 0;
  /** The measured batches that have any unknown bytes. */
  readonly #unknown: (DurableBatch & { readonly sizeBytes: number })[] = [];

  /** False if the protocol has written a file of this name in a format of its own. */
  get isReadable(): boolean {
    return this.#batches.length > 0 || this.#file.bytes.length <= logHeaderBytes;
  }

  /** Takes a change as `DiskReader.changed` does, and returns the encoded entries of the batches that it completes. */
  change(from: number, to: number, bytes: Uint8Array, changeCount: number): readonly Uint8Array[] {
    this.#file.change(from, to, bytes);
    for (const list of [this.#batches, this.#unknown]) list.length = list.findLastIndex(({ end }) => end <= from) + 1;
    this.#measuredCount = Math.min(this.#measuredCount, this.#batches.length);
    const added = [...batchesOf(this.#file.bytes, this.#batches.at(-1)?.end)];
    for (const { begin, end } of added) this.#batches.push({ begin, end, changeCount });
    return this.#entriesOf(added);
  }

  /** The encoded entries of each batch. */
  contents(): readonly Uint8Array[] {
    return this.#entriesOf(this.#batches);
  }

  /**
   * Whether the batches after the change `changeCount` have `minBytes` unknown bytes together. Each batch is measured
   * once, and the sum has at most `minBytes` terms.
   */
  hasUnknownBytes(changeCount: number, minBytes: number, measure: (encoded: Uint8Array) => number): boolean {
    for (const batch of this.#batches.slice(this.#measuredCount)) {
      const sizeBytes = measure(entriesOf(this.#file.bytes, batch));
      if (sizeBytes > 0) this.#unknown.push({ ...batch, sizeBytes });
    }
    this.#measuredCount = this.#batches.length;
    const recent = this.#unknown.slice(-minBytes).filter((batch) => batch.changeCount > changeCount);
    return recent.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0) >= minBytes;
  }

  #entriesOf(batches: readonly LogBatch[]): readonly Uint8Array[] {
    return batches.map((batch) => entriesOf(this.#file.bytes, batch));
  }
}
