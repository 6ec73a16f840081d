/**
 * The durable bytes of a file as they would be without bit rot. Disk readers get the changes of this copy, because the
 * checker asks what a protocol has synced, not what the device has kept.
 */
import { copyOf, InMemoryFile, newBytes } from '../../contract/bytes/index.ts';
import type { DurableUpdate } from './file-content.ts';
import { copyOverlap } from './sparse-bytes.ts';

/** The bytes `from` (inclusive) to `to` (exclusive) are now `bytes`. With fewer bytes, the file ends after them. */
export interface DurableChange {
  readonly from: number;
  readonly to: number;
  readonly bytes: Uint8Array;
}

export class UncorruptedCopy {
  readonly #file = new InMemoryFile();

  constructor(initial: Uint8Array) {
    this.#file.change(0, initial.length, initial);
  }

  /** The whole content, as a change of an empty file. */
  get content(): DurableChange {
    const bytes = copyOf(this.#file.bytes);
    return { from: 0, to: bytes.length, bytes };
  }

  /** Returns a change for each overwritten sector, and one for the new end of the file. So an append is an append. */
  apply({ truncatedTo, size, sectors }: DurableUpdate): readonly DurableChange[] {
    const old = this.#file.bytes;
    const keptBytes = Math.min(old.length, truncatedTo);
    const tail = newBytes(Math.max(0, size - keptBytes));
    const changes: DurableChange[] = [];
    for (const { sector, bytes } of sectors) {
      const from = sector * bytes.length;
      const overlap = Math.max(0, Math.min(bytes.length, keptBytes - from));
      const overwrite = difference(old, from, bytes, overlap);
      if (overwrite !== undefined) changes.push(overwrite);
      copyOverlap(bytes, tail, from - keptBytes);
    }
    const end = Math.max(old.length, size);
    if (keptBytes < end) changes.push({ from: keptBytes, to: end, bytes: tail });
    for (const { from, to, bytes } of changes) this.#file.change(from, to, bytes);
    return changes;
  }
}

/** Compares the first `length` of `bytes` with `old` at `offset`. Equal bytes at either end are left out. */
function difference(old: Uint8Array, offset: number, bytes: Uint8Array, length: number): DurableChange | undefined {
  let begin = 0;
  while (begin < length && old[offset + begin] === bytes[begin]) begin++;
  if (begin === length) return undefined;
  let end = length;
  while (old[offset + end - 1] === bytes[end - 1]) end--;
  return { from: offset + begin, to: offset + end, bytes: copyOf(bytes, begin, end) };
}
