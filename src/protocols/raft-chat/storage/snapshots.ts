/**
 * Takes snapshots while the replica keeps working. A snapshot is due when the log after the previous one is larger than
 * both `snapshotBytes` and that previous snapshot. Each snapshot copies all messages that rooms retain; the second
 * condition keeps that cost proportional to the log.
 */
import { ByteWriter } from '../../../contract/bytes/index.ts';
import { type State, writeState } from '../state/state.ts';
import { type DiskOptions, snapshotFile } from './files.ts';
import type { Log } from './log.ts';
import {
  extendChecksum,
  headerFrames,
  PartialSnapshot,
  type SnapshotHeader,
  type StoredEntry,
  type StoredSnapshot,
  trailerFrame,
} from './snapshot.ts';

export interface SnapshotTakerOptions extends DiskOptions {
  readonly log: Log;
  /** The log grows by at least this much between snapshots. */
  readonly snapshotBytes: number;
  /** Entries that are copied at a time. */
  readonly chunkEntries: number;
  readonly onTaken: () => void;
}

export class SnapshotTaker {
  readonly #options: SnapshotTakerOptions;
  #isBusy = false;

  constructor(options: SnapshotTakerOptions) {
    this.#options = options;
  }

  takeIfDue(state: State): void {
    const { log, snapshotBytes } = this.#options;
    const { applied } = state;
    if (this.#isBusy || log.isDamaged || log.durable < applied || applied <= log.base.index) return;
    if (log.sizeBytes < Math.max(snapshotBytes, log.snapshotBytes)) return;
    this.#isBusy = true;
    this.#write(log.snapshotHeaderAt(applied), writeState(state), state.keptMessageIndexes());
  }

  #write(header: SnapshotHeader, stateBytes: Uint8Array, indexes: readonly number[]): void {
    const { log, chunkEntries } = this.#options;
    // The file is called `taken.partial` until it is complete.
    const partial = new PartialSnapshot(this.#options, 'taken');
    const kept = new Map<number, StoredEntry>();
    const file = snapshotFile(header.base.index);
    let checksum = 0;
    const write = (frames: readonly Uint8Array[], then: () => void): void => {
      const writer = new ByteWriter(frames.reduce((sum, { length }) => sum + length, 0));
      for (const frame of frames) {
        checksum = extendChecksum(checksum, frame);
        writer.raw(frame);
      }
      partial.write(writer.view, then);
    };
    const copy = (nth: number): void => {
      const chunk = indexes.slice(nth, nth + chunkEntries);
      if (chunk.length === 0) {
        write([trailerFrame(checksum)], () =>
          partial.finish(header.base.index, () => this.#finish({ sizeBytes: partial.sizeBytes, kept, ...header })),
        );
        return;
      }
      log.read(chunk, (entries) => {
        if (entries === undefined) {
          partial.discard(() => {
            this.#isBusy = false;
          });
          return;
        }
        let from = partial.sizeBytes;
        for (const { index, term, frame } of entries) {
          kept.set(index, { term, entry: undefined, range: { file, from, sizeBytes: frame.length } });
          from += frame.length;
        }
        write(
          entries.map(({ frame }) => frame),
          () => copy(nth + chunkEntries),
        );
      });
    };
    write(headerFrames(header, stateBytes, indexes.length), () => copy(0));
  }

  /** Skips a snapshot that is older than one received from the leader meanwhile. */
  #finish(snapshot: StoredSnapshot): void {
    const { log, onTaken } = this.#options;
    this.#isBusy = false;
    if (snapshot.base.index <= log.base.index) return;
    log.compact(snapshot);
    onTaken();
  }
}
