/**
 * Rebuilds a log from its segment files, which hold batches of entries; used by recovery and by the checker. Bad bytes
 * at the end of the last segment are a torn write, and nobody relied on them. Bad bytes before a valid batch are
 * damage: entries or a truncation are lost. A batch after damage joins the log only if the log has the entry before it,
 * in the term that its header names. Otherwise its entries are detached: they stay outside the log, and only show how
 * far the log once reached.
 */

import { defined } from '../../../base/assert.ts';
import type { LogEntry } from '../state/entry.ts';
import { correctRules, type LogPosition, type Rules } from '../state/rules.ts';
import { type Batch, findBatch, logStart, readBatch } from './batch.ts';

export interface LogReaderOptions<Item> {
  /** The last entry that the snapshot covers. */
  readonly base: LogPosition;
  /** An entry was added to the log. Its frame (encoded bytes) begins at byte `from` of the segment. */
  readonly add: (entry: LogEntry, segment: number, from: number) => Item;
  /** The log's last entry was truncated. */
  readonly remove?: (item: Item) => void;
  /** An option so that a mutant can replace the rule. Its argument says whether a valid batch follows the bad bytes. */
  readonly isTornTail?: Rules['isTornTail'];
}

export class LogReader<Item extends { readonly term: number }> {
  /** The entries after `base`. */
  readonly items: Item[] = [];
  /** Terms of entries that are on disk but not in the log, by index. Empty if the log has no damage. */
  readonly detachedTerms = new Map<number, number>();
  /** The highest index that each segment ever held. */
  readonly maxIndexBySegment = new Map<number, number>();
  readonly #options: LogReaderOptions<Item>;
  #damagedThrough = logStart;
  #segment = 0;
  #end = 0;
  #last: Batch | undefined;
  /** The previous batch's checksum; undefined if it is unknown. */
  #expectedChecksum: number | undefined;
  #isTorn = false;
  #isEndUnknown = false;

  constructor(options: LogReaderOptions<Item>) {
    this.#options = options;
  }

  /** The segment that was read last, and the end of its last valid batch. */
  get segment(): number {
    return this.#segment;
  }

  get end(): number {
    return this.#end;
  }

  /** The last valid batch. */
  get last(): Pick<Batch, 'segment' | 'from' | 'to' | 'checksum'> | undefined {
    return this.#last;
  }

  /** The log position up to which entries were lost to damage. Its index is 0 if none were. */
  get damagedThrough(): LogPosition {
    return this.#damagedThrough;
  }

  /** Whether the last segment ends with bad bytes. */
  get isTorn(): boolean {
    return this.#isTorn;
  }

  /** Whether an earlier segment ends with bad bytes and no later batch shows how far the log reached. */
  get isEndUnknown(): boolean {
    return this.#isEndUnknown;
  }

  /** Continues in the same segment after it has grown, or reads a later one. */
  read(segment: number, bytes: Uint8Array): void {
    const { isTornTail = correctRules.isTornTail } = this.#options;
    if (segment !== this.#segment) {
      if (this.#isTorn) this.#isEndUnknown = true;
      if (this.#isTorn || segment !== this.#segment + 1) this.#expectedChecksum = undefined;
      this.#segment = segment;
      this.#end = 0;
      this.maxIndexBySegment.set(segment, 0);
    }
    while (this.#end < bytes.length) {
      let batch = readBatch(bytes, segment, this.#end);
      if (
        batch === undefined ||
        (this.#expectedChecksum !== undefined && batch.previousChecksum !== this.#expectedChecksum)
      ) {
        batch = findBatch(bytes, segment, this.#end);
        // A valid batch follows the bad bytes, so they are no torn write. Only a mutant stops here.
        if (batch === undefined || isTornTail(true)) break;
      }
      this.#addBatch(batch);
    }
    this.#isTorn = this.#end < bytes.length;
  }

  #addBatch(batch: Batch): void {
    this.#last = batch;
    this.#end = batch.to;
    this.#expectedChecksum = batch.checksum;
    this.#isEndUnknown = false;
    // Each batch records the damage that was known, and not yet repaired, when it was written.
    const { entries, damagedThrough } = batch;
    const first = defined(entries[0], 'the first entry of a batch');
    const last = defined(entries.at(-1), 'the last entry of a batch');
    this.maxIndexBySegment.set(batch.segment, Math.max(this.maxIndexBySegment.get(batch.segment) ?? 0, last.index));
    if (!this.#isContiguous(batch, first.index)) {
      for (const { index, term } of entries) this.detachedTerms.set(index, term);
      const { index, term } = last;
      this.#damagedThrough = correctRules.isUpToDate({ index, term }, damagedThrough)
        ? { index, term }
        : damagedThrough;
      return;
    }
    const { base, add } = this.#options;
    this.#damagedThrough = damagedThrough;
    if (damagedThrough.index === 0 && this.detachedTerms.size > 0) this.detachedTerms.clear();
    const keptItems = Math.max(0, first.index - base.index - 1);
    while (this.items.length > keptItems) this.#removeLast(damagedThrough.index > 0);
    let from = batch.to;
    for (const { frame } of entries) from -= frame.length;
    for (const entry of entries) {
      if (entry.index > base.index) this.items.push(add(entry, batch.segment, from));
      from += entry.frame.length;
    }
  }

  /** Whether the log has the entry before the batch, which begins at index `first`. */
  #isContiguous({ entries, previousTerm }: Batch, first: number): boolean {
    const { index, term } = this.#options.base;
    if (first <= index) return (entries[index - first]?.term ?? term) === term;
    return (first === index + 1 ? term : this.items[first - index - 2]?.term) === previousTerm;
  }

  #removeLast(isDetached: boolean): void {
    const item = defined(this.items.pop(), 'the last item');
    if (isDetached) this.detachedTerms.set(this.#options.base.index + this.items.length + 1, item.term);
    this.#options.remove?.(item);
  }
}
